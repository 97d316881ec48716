package dev.gamut.node.strategy.leaderless.state;

/// Records whether a joining node may have finished copying from this replica, which determines
/// whether this replica's quorums must include that node.
///
/// After copying the items, that node requests the state of every replica, and catches up with each
/// response. Until this replica responds, the lock is *open*: the next epoch cannot start, and
/// whatever this replica stores will reach the joining node. Its quorums therefore need only the
/// current replicas. It locks durably before it responds, and from then on needs a quorum of both
/// the old and the new set of replicas.
///
/// If the joining node is unreachable and blocks a quorum for three seconds, the move is canceled.
/// Reads in flight restart at an epoch change, because that node may have responded before it
/// caught up.
///
/// See `docs/internals/protocols/leaderless-moves.md`.
public final class CutoverLock {
  private static final long NONE = -1;

  private long openEpoch = NONE;
  private long runningEpoch;
  private Runnable log = () -> {};

  /// Sets the action that makes a change of this lock durable, by writing the replica's
  /// [ReplicaIdentity.ReplicaMarker], which includes the lock's state, to the journal.
  public void logWith(Runnable action) {
    log = action;
  }

  /// Sets whether the lock is open at the start of an epoch that the replica is about to enter.
  /// While it is open, the replica's quorums need not include the joining node.
  public void prepare(long epoch, boolean isOpen) {
    openEpoch = isOpen ? epoch : NONE;
  }

  public void enter(long epoch) {
    runningEpoch = epoch;
  }

  /// Returns whether a node is joining the partition in the current epoch, and has not yet
  /// requested this replica's state. Until it does, this replica's quorums need not include it.
  public boolean isOpen() {
    return isOpenIn(runningEpoch);
  }

  public boolean isOpenIn(long epoch) {
    return openEpoch == epoch;
  }

  /// Makes this replica's quorums include the joining node for the rest of the current epoch, and
  /// logs that. The caller must wait until the journal is durable before it responds to the joining
  /// node.
  public void lock() {
    if (isOpen()) {
      openEpoch = NONE;
    }
    log.run();
  }
}
