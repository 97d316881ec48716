package dev.gamut.replication.raft.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Effects that a replica wants carried out, in this order. Lists in effects are immutable.
public sealed interface RaftEffect {
  /// Writes to the journal, in the order of the sequences, which rise by one. An entry with an
  /// index that the journal already has replaces everything from there on.
  record Persist(long sequence, @Nullable HardState state, List<Entry> entries)
      implements RaftEffect {}

  /// May be lost, and overtakes everything that is not yet durable.
  record Send(NodeId to, RaftMessage message) implements RaftEffect {}

  /// Leaves when every [Persist] emitted before it by this replica is durable.
  record SendOncePersisted(NodeId to, RaftMessage message) implements RaftEffect {}

  /// Committed entries that are durable in this node's own journal, in order, each exactly once.
  /// Answered with [RaftEvent.Applied].
  record Apply(List<Entry> entries) implements RaftEffect {}

  /// Reads entries back from the journal, at least one if the first is there. Answered with
  /// [RaftEvent.EntriesLoaded], always.
  record LoadEntries(long from, long toExclusive, int bytesMax) implements RaftEffect {}

  /// The proposal is in this leader's log: neither durable nor committed yet. It took effect when
  /// the entry applied at this index is of this term, and did not when it is of another.
  record ProposalAppended(long id, long index, long term, HybridTime time) implements RaftEffect {}

  /// The proposal is not in the log and never will be.
  record ProposalRefused(long id, ProposalRefusal reason, @Nullable NodeId leader)
      implements RaftEffect {}

  /// The members stay as they are: the answer to [RaftEvent.ChangeMember].
  record ChangeRefused(NodeId node, MemberRole role, ChangeRefusal reason) implements RaftEffect {}

  /// The read may be served once this node has applied the index.
  record ReadReady(long id, long index) implements RaftEffect {}

  /// The read was not served and will not be: this replica does not lead.
  record ReadRefused(long id, @Nullable NodeId leader) implements RaftEffect {}

  /// Replaces the outstanding timer of this kind.
  record SetTimer(RaftTimer timer, long atNanos) implements RaftEffect {}

  /// A replica that was behind has everything that it may have acknowledged before: once every
  /// [Persist] emitted before is durable, and not sooner, it may start as whole again.
  record CaughtUp() implements RaftEffect {}

  record RoleChanged(Role role, long term, @Nullable NodeId leader) implements RaftEffect {}

  /// Reads a chunk of a view of the applied state: chunk 0 opens the view, then one after the
  /// other. Answered with [RaftEvent.SnapshotChunkRead] or [RaftEvent.SnapshotFailed].
  record ReadSnapshotChunk(NodeId to, long snapshotId, long chunk) implements RaftEffect {}

  /// The view is not needed any more.
  record CloseSnapshot(NodeId to, long snapshotId) implements RaftEffect {}

  /// Installs a chunk of another replica's applied state: with chunk 0, first makes durable that an
  /// installation is under way, and wipes state and log, whatever was under way before; with the
  /// last one, makes durable that it ended and that the log begins after `point`. Chunks come in
  /// order; several may be outstanding. `snapshotId` is never used twice by this replica.
  ///
  /// `givenUp` belongs to the mark that an installation is under way, for [InitialState#givenUp],
  /// null too; and if the whole snapshot leaves the replica behind it
  /// ([SnapshotPoint#leavesBehind]), that this is so becomes durable together with its end.
  record InstallChunk(
      long snapshotId,
      SnapshotPoint point,
      long chunk,
      Bytes data,
      boolean last,
      @Nullable SnapshotPoint givenUp)
      implements RaftEffect {}

  /// Why a proposal was not appended. A refused one certainly never takes effect.
  enum ProposalRefusal {
    NOT_LEADER,
    TOO_MUCH_UNCOMMITTED,
    /// The leader is handing over; a moment later somebody else leads, or it does again.
    TRANSFERRING
  }

  /// Why a leader does not change the members of its group as asked. Nothing was appended.
  enum ChangeRefusal {
    NOT_LEADER("this replica does not lead"),
    TRANSFERRING("the leader is handing over: ask again soon"),
    /// A list before it may still be on its way to a majority (Ongaro, *bug in single-server
    /// membership changes*, 2015).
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

    /// For users: why, and what to do.
    public String text() {
      return text;
    }
  }
}
