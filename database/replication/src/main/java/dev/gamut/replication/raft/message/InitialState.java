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
/// @param membership the members that the group began with, or, if this replica holds nothing,
///   those that are known to be committed; without this one, or with it as a learner, if it is to
///   join. What `hardState` and the log say of members counts before that. A replica that holds
///   nothing and was the only voter must be given whoever was to become the next one as a voter,
///   too: it would take the group for new, and the other one may have it all
/// @param snapshot the log begins after it
/// @param terms the runs of the entries in the journal, the first at `snapshot.index() + 1`
/// @param lastIndex of the journal; `snapshot.index()` when it holds no entry
/// @param lastTime of the entry at `lastIndex`
/// @param appliedIndex what the store holds, at least `snapshot.index()`
/// @param standing what this is worth
/// @param givenUp of a replica that is installing: the end of the log that it gave up for that, by
///   which it votes; null if it was behind then, or nothing is known any more
/// @param seed of the randomness of its timeouts; different on every replica and at every start
public record InitialState(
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
  public InitialState {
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

  /// The trust that the state deserves with which a replica starts.
  public enum Standing {
    /// All that the replica ever said it had.
    WHOLE,
    /// True as far as it goes, but the replica lost something that it had acknowledged: it does not
    /// vote until it has what its leader has committed in its own term, see [RaftEffect.CaughtUp].
    BEHIND,
    /// A part of a snapshot whose installation did not end, or nothing. The log must be given as
    /// empty, and the replica refuses entries until a leader has sent it a whole one. If it does
    /// not know what it gave up it does not vote either, and is behind after that.
    INSTALLING,
    /// Nothing. Either the group is new, or this replica is, or it lost all that it had, its votes
    /// too: the others know. One that was a member before is no different, since it has forgotten.
    /// Until they have told, it does neither vote nor count, see [Recovery].
    BLANK
  }

  /// A replica that never ran.
  public static InitialState empty(
      NodeId self, Membership membership, RaftConfig config, long seed) {
    return new InitialState(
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
