package dev.gamut.node.strategy.leaderless.state;

/// Tracks, during the move of a leaderless replica, whether this replica's quorums must include the
/// joining node. It is unrelated to the cutover of a migration. The steps are:
///
///     copy      the joining node copies the items. The lock is *open*: this replica's quorums
///               need only the current replicas
///     request   the joining node requests the state of every replica
///     lock      this replica durably closes the lock, and then responds. From then on, it
///               needs a quorum of both the old and the new set of replicas
///     catch up  the joining node fetches the writes that each response lists
///
/// The open lock is safe because the next epoch cannot start before this replica responds, so
/// whatever it stores until then will reach the joining node.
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

  /// Sets whether this replica, in the epoch that it is about to enter, may form quorums without
  /// the node that is joining the partition. It may while the lock is open, that is, until that
  /// node has requested this replica's state.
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
