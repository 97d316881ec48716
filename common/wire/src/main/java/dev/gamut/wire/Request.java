package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.lock.LockRequest;

/// An operation with its envelope, as sent to a node.
public record Request(Envelope envelope, Operation operation) {
  /// How long a client waits for a response before it may send an unconditional write to a second
  /// replica of a leaderless table. If a write was delayed in transit for this long, the receiving
  /// node therefore checks whether another attempt has already been applied.
  public static final long SENT_AGAIN_NANOS = 150_000_000;

  /// Returns a copy that accounts for a delay in transit. After a long delay, an unconditional
  /// write is marked for a duplicate check, because a retry may have been applied elsewhere and
  /// then overwritten. A conditional write needs no such check, because its condition is evaluated
  /// again.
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

  /// Returns a request with the same envelope and another operation.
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
