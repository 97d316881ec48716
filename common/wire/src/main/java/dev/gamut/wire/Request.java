package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.lock.LockRequest;

/// One operation on its way to a node.
public record Request(Envelope envelope, Operation operation) {
  /// How long a client waits for a response before it may send an unconditional write to a second
  /// replica of a leaderless table. Nodes look up writes that were delayed for as long.
  public static final long SENT_AGAIN_NANOS = 150_000_000;

  /// The same request after it was on its way for so long. A write without a condition may have
  /// been carried out elsewhere since, and replaced; with one it is judged again anyway.
  public Request late(long nanos) {
    return late(nanos, 0);
  }

  /// Adds a delay to a request whose envelope already accounts for `earlierNanos` of delay.
  public Request late(long nanos, long earlierNanos) {
    boolean isOvertaken =
        operation.isUnconditionalWrite() && earlierNanos + nanos >= SENT_AGAIN_NANOS;
    Envelope sent =
        operation instanceof Operation.OfLocks(LockRequest.Acquire unused)
            ? envelope.timed()
            : envelope;
    return new Request(sent.late(nanos, isOvertaken), operation);
  }

  /// Returns another operation in the same envelope.
  public Request with(Operation other) {
    return new Request(envelope, other);
  }

  public void write(ByteWriter out) {
    envelope.write(out);
    operation.write(out);
  }

  public static Request read(ByteReader in) throws MalformedException {
    Request request = new Request(Envelope.read(in), Operation.read(in));
    in.finish();
    return request;
  }
}
