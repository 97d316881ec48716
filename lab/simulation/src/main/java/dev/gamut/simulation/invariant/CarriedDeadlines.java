package dev.gamut.simulation.invariant;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Connection;
import dev.gamut.model.OperationId;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.TappedConnections;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.FrameSendTime;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.OperationKind;
import dev.gamut.wire.Request;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// A request that a node passes on has no more time left than its caller gave it: whoever restarts
/// the time at each hop lets nodes work for callers that gave up long ago.
public final class CarriedDeadlines implements TappedConnections.Tap {
  /// A frame is some time on its way.
  private static final long TOLERANCE_NANOS = 100_000_000;

  private final SimulatedWorld world;

  /// The latest deadline of each write, by [#slowestNanos].
  private final Map<OperationId, Long> deadlines = new HashMap<>();

  /// The writes of which at least one attempt allowed forwarding.
  private final Set<OperationId> forwardable = new HashSet<>();

  public CarriedDeadlines(SimulatedWorld world) {
    this.world = world;
  }

  /// What the slowest clock shows, which runs at 0.9.
  private long slowestNanos() {
    return world.nowNanos() / 10 * 9;
  }

  /// A client asks this of a node.
  @Override
  public void receives(Bytes requests) {
    read(requests, this::asked);
  }

  @Override
  public void sends(Connection connection, Bytes answers) {
    connection.send(answers);
  }

  /// What hears of each request in a frame.
  private interface Listener {
    void hears(Request request);
  }

  private static void read(Bytes frame, Listener listener) {
    ByteReader in = FrameSendTime.messages(frame);
    try {
      while (in.remaining() > 0) {
        listener.hears(Request.read(new ByteReader(MessageBatch.next(in))));
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("what is no request was sent", e);
    }
  }

  private void asked(Request asking) {
    Envelope request = asking.envelope();
    if (request.operation().equals(OperationId.NONE)) {
      return;
    }
    // Every attempt extends the deadline, including one sent directly to a transaction's
    // coordinator before or after the attempt that may be forwarded.
    deadlines.merge(request.operation(), slowestNanos() + request.remainingNanos(), Math::max);
    if (request.passOn()) {
      forwardable.add(request.operation());
    }
  }

  /// A node passes these requests on.
  public void passedOn(Bytes frame) {
    read(frame, this::passedOn);
  }

  /// What ends a transaction others wait for, whether its caller does or not.
  private void passedOn(Request passed) {
    Envelope request = passed.envelope();
    Long deadline = deadlines.get(request.operation());
    if (deadline == null
        || !forwardable.contains(request.operation())
        || passed.operation().kind() == OperationKind.END_TRANSACTION) {
      return;
    }
    long left = Math.max(0, deadline - slowestNanos());
    Invariant.check(
        request.remainingNanos() <= left + TOLERANCE_NANOS,
        "%s of %s was passed on with %d ms left, and its caller waits for %d ms more",
        passed.operation().kind(),
        request.operation(),
        request.remainingNanos() / 1_000_000,
        left / 1_000_000);
  }
}
