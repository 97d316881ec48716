package dev.gamut.replication.raft.message;

import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.log.TermRuns.TermRun;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state with which a replica starts: what its journal and its store hold.
///
/// @param membership the group's initial members or, if this replica is empty, the members that are
///   known to be committed. A replica that is about to join is absent or a learner. Lists in
///   `hardState` and in the log take precedence. An empty replica that was the only voter must also
///   be given its intended successor as a voter; otherwise it would assume a new group, although
///   the successor may have all the data
/// @param snapshot the point after which the log starts
/// @param terms the runs of the entries in the journal, the first at `snapshot.index() + 1`
/// @param lastIndex the last index in the journal; `snapshot.index()` if it has no entry
/// @param lastTime the timestamp of the entry at `lastIndex`
/// @param appliedIndex the last index applied to the store, at least `snapshot.index()`
/// @param standing whether this state is complete, or part of it was lost
/// @param givenUp for a replica that is installing a snapshot, the end of the log that it
///   discarded, by which it votes; null if it had already lost state, or if that end is unknown
/// @param seed the seed for random timeouts; must differ between replicas and between starts
public record RaftInitialState(
    NodeId self,
    Membership membership,
    HardState hardState,
    SnapshotPoint snapshot,
    List<TermRun> terms,
    long lastIndex,
    HybridTime lastTime,
    long appliedIndex,
    Standing standing,
    @Nullable SnapshotPoint givenUp,
    RaftConfig config,
    long seed) {
  public RaftInitialState {
    terms = List.copyOf(terms);
    Invariant.require(
        snapshot.index() <= appliedIndex && appliedIndex <= lastIndex,
        "snapshot %d, applied %d, last %d",
        snapshot.index(),
        appliedIndex,
        lastIndex);
    Invariant.require(
        terms.isEmpty() == (lastIndex == snapshot.index()),
        "%d runs for the entries after %d up to %d",
        terms.size(),
        snapshot.index(),
        lastIndex);
    Invariant.require(
        terms.isEmpty() || terms.getFirst().firstIndex() == snapshot.index() + 1,
        "the log does not begin after its snapshot: %s",
        terms);
    Invariant.require(
        (standing != Standing.INSTALLING && standing != Standing.BLANK) || lastIndex == 0,
        "%s with a log up to %d",
        standing,
        lastIndex);
    Invariant.require(
        givenUp == null || standing == Standing.INSTALLING, "%s gave up a log", standing);
  }

  /// How complete a replica's stored state is at startup, which determines whether it may vote.
  public enum Standing {
    /// The replica has every entry and vote that it ever acknowledged.
    WHOLE,
    /// The replica may have lost its latest entries, but votes because its group has at most two
    /// voters. A group that acknowledges uncommitted writes records the possible loss in its log.
    SUSPECT,
    /// The state is valid, but the replica has lost something that it had acknowledged. It does not
    /// vote until it has what the leader has committed in its own term; see [RaftEffect.CaughtUp].
    BEHIND,
    /// A snapshot installation did not finish. The log must be given as empty, and the replica
    /// rejects entries until it has received a complete snapshot. If the end of its discarded log
    /// is unknown, it does not vote either, and must recover like a `BEHIND` replica afterward.
    INSTALLING,
    /// The replica has no state. Only the other replicas know whether the group is new, the replica
    /// is new, or it has lost everything including its votes. A former member that rejoins is
    /// treated the same. Until the others respond, it neither votes nor counts toward a majority;
    /// see [Recovery].
    BLANK
  }

  /// Returns whether the replica must recover from the other voters before it votes.
  public boolean mustRecover() {
    return standing != Standing.WHOLE && standing != Standing.SUSPECT && givenUp == null;
  }

  /// Returns the state of a replica that has never run.
  public static RaftInitialState empty(
      NodeId self, Membership membership, RaftConfig config, long seed) {
    return new RaftInitialState(
        self,
        membership,
        HardState.INITIAL,
        SnapshotPoint.ZERO,
        List.of(),
        0,
        HybridTime.ZERO,
        0,
        Standing.WHOLE,
        null,
        config,
        seed);
  }
}
