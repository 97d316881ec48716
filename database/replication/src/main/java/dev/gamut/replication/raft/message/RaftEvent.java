package dev.gamut.replication.raft.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An input to a Raft replica: a request, a message, a timer, or the completion of an effect.
public sealed interface RaftEvent {
  /// Asks the leader to append commands to the log, in order. Each gets its own
  /// [RaftEffect.ProposalAppended] or [RaftEffect.ProposalRefused].
  record Propose(List<Proposal> proposals) implements RaftEvent {}

  record Received(NodeId from, RaftMessage message) implements RaftEvent {}

  /// Every [RaftEffect.Persist] up to this sequence is durable in this node's journal.
  record Persisted(long sequence) implements RaftEvent {}

  record TimerFired(RaftTimer timer) implements RaftEvent {}

  /// Requests the index that must be applied before a linearizable read is served (Raft §6.4). One
  /// heartbeat round confirms every read that arrived before the round started.
  ///
  /// @param isUrgent whether its round starts immediately, even if another is in progress
  record ReadRequested(long id, boolean isUrgent) implements RaftEvent {
    public ReadRequested(long id) {
      this(id, false);
    }
  }

  /// Like [ReadRequested], but needs no heartbeat round if the leader holds a lease.
  ///
  /// @param bootNanos the node's boot clock, read after the read arrived
  record LeaseReadRequested(long id, long bootNanos) implements RaftEvent {}

  /// Makes a leader request or extend its lease.
  ///
  /// @param bootNanos the time on a monotonic clock that keeps counting during suspension
  record RenewLease(long bootNanos) implements RaftEvent {}

  /// Makes a follower apply its batched committed entries now, because a read is waiting for them.
  record ApplyGathered() implements RaftEvent {}

  /// The node has applied everything up to this index.
  record Applied(long index) implements RaftEvent {}

  /// Allows the replica to drop its log up to `index`, which must already be applied.
  record Compact(long index) implements RaftEvent {}

  /// The response to [RaftEffect.LoadEntries]: consecutive entries from index `from` on, as many as
  /// the journal returned. Empty if the journal has discarded them.
  record EntriesLoaded(long from, List<Entry> entries) implements RaftEvent {}

  /// The node's response to [RaftEffect.ReadSnapshotChunk]: one chunk of a snapshot to send to the
  /// replica `to`.
  ///
  /// @param point the last log entry that the snapshot covers; the same for all its chunks
  /// @param data the chunk's contents, which may be empty
  /// @param estimatedBytes the approximate size of the whole snapshot; see
  ///   [RaftMessage.InstallSnapshot]
  record SnapshotChunkRead(
      NodeId to,
      long snapshotId,
      SnapshotPoint point,
      long chunk,
      Bytes data,
      boolean last,
      long estimatedBytes)
      implements RaftEvent {}

  /// Reports that the node has lost the view of the store from which a snapshot was being sent.
  record SnapshotFailed(NodeId to, long snapshotId) implements RaftEvent {}

  /// The answer to [RaftEffect.InstallChunk]; for the last chunk it means that the whole snapshot
  /// is durably installed and the journal begins after it.
  record ChunkInstalled(long snapshotId, long chunk) implements RaftEvent {}

  /// Transfers leadership (Raft §3.10). Ignored unless this replica leads and `to` is a voter.
  record TransferLeadership(NodeId to) implements RaftEvent {}

  /// Asks the leader to add a node as a learner, or to promote, demote or remove it (Raft §4.1).
  /// The result is [RaftEffect.ChangeRefused], or a log entry with the new membership
  /// (`Raft.members()`). Nothing happens if the node already has the role.
  ///
  /// All nodes must run a release that can read that entry. A joining replica is started before it
  /// is added, as [RaftInitialState.Standing#BLANK].
  ///
  /// @param replaced see [Membership#toward]
  record ChangeMember(NodeId node, MemberRole role, @Nullable NodeId replaced)
      implements RaftEvent {
    public ChangeMember(NodeId node, MemberRole role) {
      this(node, role, null);
    }
  }

  /// Starts an election without waiting for a timeout. Used for the preferred leader of a new
  /// group.
  record Campaign() implements RaftEvent {}

  /// A hint that a peer's process has exited. The latest messages to the peer are probably lost,
  /// and it is no longer the leader if it was.
  record PeerEnded(NodeId peer) implements RaftEvent {}

  /// A hint that a peer has been silent for longer than a healthy one would be. Like an election
  /// timeout, it may be a false alarm.
  record PeerSilent(NodeId peer) implements RaftEvent {}

  /// A command that the node asks the leader to append to the log.
  ///
  /// @param id chosen by the node, unique for this replica until it restarts
  record Proposal(long id, Bytes payload) {}
}
