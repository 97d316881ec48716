package dev.gamut.node.strategy.consensus;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.node.strategy.replica.NodeCall;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Decides which reads a Raft replica can serve from its applied state, whether or not it is the
/// leader.
///
/// An eventual read always qualifies, and a session read qualifies once everything that the session
/// has seen is applied. Bounded staleness needs no synchronized clocks: a replica that requests a
/// confirmed position from the leader and applies it has every write that was acknowledged before
/// the request, by its own clock.
final class RaftReplicaReads {
  private final PartitionDescriptor descriptor;
  private final LongSupplier suspendedNanos;

  /// The time, on this node's monotonic clock, up to which the replica is known to be current: it
  /// has applied every write that was acknowledged before then.
  private long freshAsOfNanos = Long.MIN_VALUE;

  /// A log position that the leader has confirmed as current, but that this replica may not have
  /// applied yet. Once it is applied, the replica has every write that was acknowledged before
  /// `nextNanos`.
  private long nextPosition;

  private long nextNanos = Long.MIN_VALUE;

  /// Creates the read rules of one replica.
  ///
  /// @param suspendedNanos returns a monotonic time at or after the machine's latest suspension
  RaftReplicaReads(PartitionDescriptor descriptor, LongSupplier suspendedNanos) {
    this.descriptor = descriptor;
    this.suspendedNanos = suspendedNanos;
  }

  /// Returns whether the read's consistency level allows a replica other than the leader to serve
  /// it.
  static boolean allowsAnyReplica(NodeCall call) {
    return switch (call.request().envelope().level().rungs().getFirst().kind()) {
      case EVENTUAL, SESSION, BOUNDED -> true;
      case LINEARIZABLE, CAUSAL, REGULAR, OF_TABLE, ATOMIC -> false;
    };
  }

  static boolean isEventual(NodeCall call) {
    return call.request().envelope().level().rungs().getFirst().kind() == Level.Kind.EVENTUAL;
  }

  /// Records the leader's confirmation that every write acknowledged before `requestedNanos` is in
  /// the log at or before `position`. This bounds the staleness of local reads.
  ///
  /// @param requestedNanos a time before the confirmation was requested
  void confirmed(long position, long requestedNanos, long applied) {
    advance(applied);
    if (position <= applied) {
      freshAsOfNanos = Math.max(freshAsOfNanos, requestedNanos);
    } else if (nextNanos <= freshAsOfNanos) {
      nextPosition = position;
      nextNanos = requestedNanos;
    }
  }

  /// Forgets how fresh the applied state is, because a Raft snapshot that may be older is replacing
  /// that state.
  void reset() {
    freshAsOfNanos = Long.MIN_VALUE;
    nextPosition = 0;
    nextNanos = Long.MIN_VALUE;
  }

  private void advance(long applied) {
    if (nextPosition <= applied) {
      freshAsOfNanos = Math.max(freshAsOfNanos, nextNanos);
    }
  }

  /// Returns the level at which this replica can serve a read, or null if it needs the leader.
  Level.@Nullable Kind satisfiedLevel(NodeCall call, long applied, long nowNanos) {
    Level.Rung requested = call.request().envelope().level().rungs().getFirst();
    boolean isSatisfied =
        switch (requested.kind()) {
          case EVENTUAL -> true;
          case SESSION -> hasSeen(call.sessionNeed(), applied);
          case BOUNDED -> {
            advance(applied);
            boolean isFresh =
                freshAsOfNanos > suspendedNanos.getAsLong()
                    && nowNanos - freshAsOfNanos <= requested.stalenessNanos();
            yield (isFresh || Defect.TRUST_ANY_BOUND.isPlanted())
                && hasSeen(call.sessionNeed(), applied);
          }
          case LINEARIZABLE, CAUSAL, REGULAR, OF_TABLE, ATOMIC -> false;
        };
    DefensiveBranch.REPLICA_TOO_STALE_FOR_READ.takenIf(!isSatisfied);
    return isSatisfied ? requested.kind() : null;
  }

  private boolean hasSeen(@Nullable SessionNeed session, long applied) {
    if (session == null || Defect.SKIP_SESSION_MARK.isPlanted()) {
      return true;
    }
    SessionMark mark = session.mark();
    return mark != null && mark.sequenceOf(descriptor.origin()) <= applied;
  }
}
