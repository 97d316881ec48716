package dev.gamut.node.strategy.leaderless.state;

/// Records whether a joining node still depends on this replica to complete its move.
///
/// After copying the items, that node requests the state of every replica, and catches up with each
/// response. Until this replica responds, the next epoch cannot start, and whatever it stores will
/// reach the joining node. Its quorums therefore need only the current replicas. It locks durably
/// before it responds, and uses joint quorums from then on.
///
/// See `docs/internals/protocols/leaderless-moves.md`.
public final class CutoverLock {
  private static final long NONE = -1;

  private long openEpoch = NONE;
  private long runningEpoch;
  private Runnable log = () -> {};

  /// Sets the action that logs the replica's marker, which contains this state.
  public void logWith(Runnable action) {
    log = action;
  }

  /// Sets the state of an epoch that the replica is about to enter.
  public void prepare(long epoch, boolean isOpen) {
    openEpoch = isOpen ? epoch : NONE;
  }

  public void enter(long epoch) {
    runningEpoch = epoch;
  }

  /// Returns whether a node is joining in the current epoch, and has not locked this replica.
  public boolean isOpen() {
    return isOpenIn(runningEpoch);
  }

  public boolean isOpenIn(long epoch) {
    return openEpoch == epoch;
  }

  /// Locks the replica for the rest of the current epoch. The caller waits for the journal.
  public void lock() {
    if (isOpen()) {
      openEpoch = NONE;
    }
    log.run();
  }
}
