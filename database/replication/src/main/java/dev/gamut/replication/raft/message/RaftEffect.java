package dev.gamut.replication.raft.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An action that a Raft replica asks its node to perform. The node must process effects in the
/// order in which they are emitted. Lists in effects are immutable.
///
/// The node must also ensure the following:
///
/// - The hard state and the entries of one [Persist] become durable together. If a crash can
///   separate them, a state with a pending configuration is written before the entries, and any
///   other state after them.
/// - The journal can return all unapplied entries. The node should retain those from
///   `Raft.firstRetainedIndex()` on.
/// - For entries that were delivered before an [InstallChunk], [RaftEvent.Applied] arrives before
///   the response to the last chunk, or not at all.
/// - A replica that has been removed is stopped. It usually receives the configuration that removes
///   it, but not always; until then, pre-vote prevents disruption.
///
/// At most `applyBytesMax`, and one more [Apply], await confirmation. A timer that fires early is
/// set again.
public sealed interface RaftEffect {
  /// Writes entries, and the hard state if present, to the journal. Writes are numbered
  /// consecutively by `sequence`, and must occur in that order. An entry at an index that the
  /// journal already has replaces all entries from that index on.
  record Persist(long sequence, @Nullable HardState state, List<Entry> entries)
      implements RaftEffect {}

  /// Sends a message without waiting for earlier journal writes to be durable. It may be lost.
  record Send(NodeId to, RaftMessage message) implements RaftEffect {}

  /// Sends a message once every [Persist] that this replica emitted before it is durable.
  record SendOncePersisted(NodeId to, RaftMessage message) implements RaftEffect {}

  /// Applies committed entries, which are durable in this node's journal, to the state machine.
  /// Each entry is passed once and in order. The node responds with [RaftEvent.Applied].
  record Apply(List<Entry> entries) implements RaftEffect {}

  /// Reads entries from the journal: at least one, if the entry at `from` still exists. The node
  /// always responds with [RaftEvent.EntriesLoaded].
  record LoadEntries(long from, long toExclusive, int bytesMax) implements RaftEffect {}

  /// Reports that a proposal is in this leader's log, but is neither durable nor committed yet. It
  /// takes effect if and only if the entry that is eventually applied at `index` has this term.
  record ProposalAppended(long id, long index, long term, HybridTime time) implements RaftEffect {}

  /// The proposal is not in the log and never will be.
  record ProposalRefused(long id, ProposalRefusal reason, @Nullable NodeId leader)
      implements RaftEffect {}

  /// Reports that the membership change requested by [RaftEvent.ChangeMember] was rejected.
  record ChangeRefused(NodeId node, MemberRole role, ChangeRefusal reason) implements RaftEffect {}

  /// The read may be served once this node has applied the index.
  record ReadReady(long id, long index) implements RaftEffect {}

  /// The read was not served and will not be: this replica does not lead.
  record ReadRefused(long id, @Nullable NodeId leader) implements RaftEffect {}

  /// Replaces the outstanding timer of this kind.
  record SetTimer(RaftTimer timer, long atNanos) implements RaftEffect {}

  /// Reports that a replica which had lost data again has every entry that it may have
  /// acknowledged, and so may vote again. The node records that for the next start (as the standing
  /// `WHOLE`), but only once every earlier [Persist] is durable.
  record CaughtUp() implements RaftEffect {}

  record RoleChanged(RaftRole role, long term, @Nullable NodeId leader) implements RaftEffect {}

  /// Reads the next chunk of a snapshot of the applied state. Chunk 0 opens a consistent view of
  /// the store. The node responds with [RaftEvent.SnapshotChunkRead] or [RaftEvent.SnapshotFailed].
  record ReadSnapshotChunk(NodeId to, long snapshotId, long chunk) implements RaftEffect {}

  /// Releases the view of the store from which a snapshot was being read.
  record CloseSnapshot(NodeId to, long snapshotId) implements RaftEffect {}

  /// Installs a chunk of another replica's snapshot. For chunk 0, the node first records durably
  /// that an installation has started, and then wipes the state and the log, including any earlier
  /// installation. For the last chunk, it records durably that the installation has ended and that
  /// the log starts after `point`. Chunks arrive in order, and several may be outstanding. This
  /// replica never reuses a `snapshotId`.
  ///
  /// The node stores `givenUp`, the end of the discarded log or null, with the record of the start,
  /// for [RaftInitialState#givenUp]. If the snapshot ends before it ([SnapshotPoint#leavesBehind]),
  /// the node records that the replica has lost entries atomically with the end of the
  /// installation.
  record InstallChunk(
      long snapshotId,
      SnapshotPoint point,
      long chunk,
      Bytes data,
      boolean last,
      @Nullable SnapshotPoint givenUp)
      implements RaftEffect {}

  /// Why a proposal was not appended to the log. A rejected proposal is certainly never applied.
  enum ProposalRefusal {
    NOT_LEADER,
    TOO_MUCH_UNCOMMITTED,
    /// A leadership transfer is in progress. Soon another replica leads, or this one resumes.
    TRANSFERRING
  }

  /// Why a leader rejected a membership change. Nothing was appended to the log.
  enum ChangeRefusal {
    NOT_LEADER("this replica does not lead"),
    TRANSFERRING("the leader is handing over: ask again soon"),
    /// The leader has not committed an entry of its term, so an earlier leader's membership change
    /// could still be committed (Ongaro, *bug in single-server membership changes*, 2015).
    OWN_TERM_UNCOMMITTED("the leader is new and has committed nothing yet: ask again soon"),
    CHANGE_PENDING("another change of members is not committed yet: ask again soon"),
    IS_LEADER("it leads: transfer the leadership first"),
    NO_LEARNER("only a learner becomes a voter: add it as one first"),
    LEARNER_BEHIND("the learner does not have nearly everything yet: ask again later"),
    NO_LIVE_MAJORITY("too few of the voters that would remain answer: start them first"),
    VOTER_RECOVERING("a voter recovers what it lost, and the group needs all: ask again later"),
    TOO_MANY("the group has as many members as it can have");

    private final String text;

    ChangeRefusal(String text) {
      this.text = text;
    }

    /// Returns a message for users that gives the reason and the remedy.
    public String text() {
      return text;
    }
  }
}
