package dev.gamut.replication.raft.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An event of a replica.
public sealed interface RaftEvent {
  /// Commands in the order in which they should be appended. Answered one by one, with
  /// [RaftEffect.ProposalAppended] or [RaftEffect.ProposalRefused].
  record Propose(List<Proposal> proposals) implements RaftEvent {}

  record Received(NodeId from, RaftMessage message) implements RaftEvent {}

  /// Every [RaftEffect.Persist] up to this sequence is durable in this node's journal.
  record Persisted(long sequence) implements RaftEvent {}

  record TimerFired(RaftTimer timer) implements RaftEvent {}

  /// A linearizable read wants to know from which applied index on it may be served (Raft §6.4).
  /// One round of messages confirms every read that arrived before it began.
  ///
  /// @param isUrgent whether its round starts immediately, even if another is in progress
  record ReadRequested(long id, boolean isUrgent) implements RaftEvent {
    public ReadRequested(long id) {
      this(id, false);
    }
  }

  /// Somebody wants to read what this replica has applied: what it knows to be committed gathers no
  /// longer.
  record ApplyGathered() implements RaftEvent {}

  /// The node has applied everything up to this index.
  record Applied(long index) implements RaftEvent {}

  /// The log up to here, which is applied, may be dropped from sight.
  record Compact(long index) implements RaftEvent {}

  /// The answer to [RaftEffect.LoadEntries]: consecutive entries from `from` on, as many as the
  /// journal gave; none when they are no longer there.
  record EntriesLoaded(long from, List<Entry> entries) implements RaftEvent {}

  /// The answer to [RaftEffect.ReadSnapshotChunk]. `point` is the same for every chunk of a
  /// snapshot, `data` may be empty.
  ///
  /// @param estimatedBytes see [RaftMessage.InstallSnapshot]
  record SnapshotChunkRead(
      NodeId to,
      long snapshotId,
      SnapshotPoint point,
      long chunk,
      Bytes data,
      boolean last,
      long estimatedBytes)
      implements RaftEvent {}

  /// The view behind a snapshot being sent is gone.
  record SnapshotFailed(NodeId to, long snapshotId) implements RaftEvent {}

  /// The answer to [RaftEffect.InstallChunk]; for the last chunk it means that the whole snapshot
  /// is durably installed and the journal begins after it.
  record ChunkInstalled(long snapshotId, long chunk) implements RaftEvent {}

  /// Hands leadership over (Raft §3.10); without effect unless this replica leads and `to` votes.
  record TransferLeadership(NodeId to) implements RaftEvent {}

  /// Changes what a node is in the group, if this replica leads (Raft §4.1): adds it as a learner,
  /// promotes that to a voter, demotes or removes it. Answered with [RaftEffect.ChangeRefused], or
  /// with an entry that holds the new list (`Raft.members()`); with nothing if it is so already.
  ///
  /// Older releases cannot read that entry: all nodes must run one that can. A replica that is to
  /// join begins before it is added, as [InitialState.Standing#BLANK].
  ///
  /// @param replaced see [Membership#toward]
  record ChangeMember(NodeId node, MemberRole role, @Nullable NodeId replaced)
      implements RaftEvent {
    public ChangeMember(NodeId node, MemberRole role) {
      this(node, role, null);
    }
  }

  /// Asks for leadership at once instead of waiting for a timeout; for the replica that should lead
  /// a new group.
  record Campaign() implements RaftEvent {}

  /// A hint that the process of this peer has ended: what was sent to it last is probably lost, and
  /// if it led, it does not any more.
  record PeerEnded(NodeId peer) implements RaftEvent {}

  /// A hint that this peer has been silent for longer than one that works: as a follower's election
  /// timeout, it may be wrong.
  record PeerSilent(NodeId peer) implements RaftEvent {}

  /// A command that wants to be in the log.
  ///
  /// @param id chosen by the node, unique for this replica until it restarts
  record Proposal(long id, Bytes payload) {}
}
