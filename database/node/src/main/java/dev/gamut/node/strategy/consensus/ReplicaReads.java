package dev.gamut.node.strategy.consensus;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.node.strategy.replica.NodeCall;
import org.jspecify.annotations.Nullable;

/// Which reads a replica of a consensus table answers from what it has applied, leader or not.
///
/// An eventual one always; one of a session when all that the session has seen is applied. A read
/// with a bound needs no clocks that agree: whoever asks the leader for a confirmed position, and
/// has applied it, has everything that was acknowledged before it asked, by its own clock.
final class ReplicaReads {
  private final PartitionDescriptor descriptor;

  /// Everything that was acknowledged before this is applied.
  private long newAsOfNanos = Long.MIN_VALUE;

  /// The same once this position is applied.
  private long nextPosition;

  private long nextNanos = Long.MIN_VALUE;

  ReplicaReads(PartitionDescriptor descriptor) {
    this.descriptor = descriptor;
  }

  /// Whether it may be answered without the leader.
  static boolean mayAnyAnswer(NodeCall call) {
    return switch (call.request().envelope().level().rungs().getFirst().kind()) {
      case EVENTUAL, SESSION, BOUNDED -> true;
      case LINEARIZABLE, CAUSAL, REGULAR, OF_TABLE, ATOMIC -> false;
    };
  }

  static boolean isEventual(NodeCall call) {
    return call.request().envelope().level().rungs().getFirst().kind() == Level.Kind.EVENTUAL;
  }

  /// The leader has confirmed a position.
  ///
  /// @param askedNanos before it was asked to
  void confirmed(long position, long askedNanos, long applied) {
    advance(applied);
    if (position <= applied) {
      newAsOfNanos = Math.max(newAsOfNanos, askedNanos);
    } else if (nextNanos <= newAsOfNanos) {
      nextPosition = position;
      nextNanos = askedNanos;
    }
  }

  /// What is applied is given up for a snapshot, which may hold less.
  void forget() {
    newAsOfNanos = Long.MIN_VALUE;
    nextPosition = 0;
    nextNanos = Long.MIN_VALUE;
  }

  private void advance(long applied) {
    if (nextPosition <= applied) {
      newAsOfNanos = Math.max(newAsOfNanos, nextNanos);
    }
  }

  /// The level at which a read can be answered from here; null when the leader must.
  Level.@Nullable Kind given(NodeCall call, long applied, long nowNanos) {
    Level.Rung asked = call.request().envelope().level().rungs().getFirst();
    boolean isGiven =
        switch (asked.kind()) {
          case EVENTUAL -> true;
          case SESSION -> hasSeen(call.sessionNeed(), applied);
          case BOUNDED -> {
            advance(applied);
            boolean isNew =
                newAsOfNanos != Long.MIN_VALUE && nowNanos - newAsOfNanos <= asked.stalenessNanos();
            yield (isNew || Defect.TRUST_ANY_BOUND.isPlanted())
                && hasSeen(call.sessionNeed(), applied);
          }
          case LINEARIZABLE, CAUSAL, REGULAR, OF_TABLE, ATOMIC -> false;
        };
    DefensiveBranch.REPLICA_TOO_STALE_FOR_READ.takenIf(!isGiven);
    return isGiven ? asked.kind() : null;
  }

  private boolean hasSeen(@Nullable SessionNeed session, long applied) {
    if (session == null || Defect.SKIP_SESSION_MARK.isPlanted()) {
      return true;
    }
    SessionMark mark = session.mark();
    return mark != null && mark.sequenceOf(descriptor.origin()) <= applied;
  }
}
