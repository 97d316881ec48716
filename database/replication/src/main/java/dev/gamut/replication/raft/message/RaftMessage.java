package dev.gamut.replication.raft.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Messages between replicas of a group. Any of them may be lost, repeated or overtaken.
public sealed interface RaftMessage {
  long term();

  /// Returns whether only a leader sends this type of message.
  default boolean isFromLeader() {
    return this instanceof AppendEntries
        || this instanceof Heartbeat
        || this instanceof InstallSnapshot
        || this instanceof TimeoutNow
        || this instanceof LeaseRequest
        || this instanceof LostTailTaken;
  }

  /// A follower's response to its leader, which reports its replication progress.
  sealed interface FollowerResponse extends RaftMessage {
    /// Returns the heartbeat round of the message to which this responds; 0 if there is none.
    default long round() {
      return 0;
    }
  }

  /// Asks whether the receiver would vote for the sender in `term`, which the sender has not
  /// started yet (Raft §9.6).
  record PreVote(long term, long lastIndex, long lastTerm, Electorate electorate)
      implements RaftMessage {}

  /// A voter's response to a [PreVote]: whether it would vote for the sender.
  ///
  /// @param term the requested term if the pre-vote is granted; otherwise the voter's own term
  record PreVoteResponse(long term, boolean granted) implements RaftMessage {}

  /// A candidate's request for a vote (Raft §3.4).
  ///
  /// @param transfer whether the leader requested this election (Raft §3.10), so that recent
  ///   contact with that leader is no reason to reject it
  record RequestVote(
      long term, long lastIndex, long lastTerm, boolean transfer, Electorate electorate)
      implements RaftMessage {}

  record RequestVoteResponse(long term, boolean granted) implements RaftMessage {}

  /// Entries of the leader's log (Raft §3.5).
  ///
  /// @param commit the leader's commit index, which may exceed the follower's log
  /// @param round the latest heartbeat round that the leader has started; used to confirm reads
  /// @param closedTime see [Heartbeat]
  record AppendEntries(
      long term,
      long prevIndex,
      long prevTerm,
      long commit,
      long round,
      HybridTime closedTime,
      List<Entry> entries)
      implements RaftMessage {}

  /// Reports that the follower's log is durable and matches the leader's up to `matchIndex`.
  record AppendEntriesAccepted(long term, long matchIndex, long round)
      implements FollowerResponse {}

  /// The follower does not have the entry before those of an [AppendEntries].
  ///
  /// @param prevIndex the `prevIndex` of the rejected message
  /// @param hintIndex the last index at which the logs may agree, as far as the follower can tell
  /// @param hintTerm the term of the follower's entry at `hintIndex`
  /// @param needsSnapshot whether the follower accepts no entries until it has a complete snapshot
  record AppendEntriesRejected(
      long term, long prevIndex, long hintIndex, long hintTerm, boolean needsSnapshot, long round)
      implements FollowerResponse {}

  /// Asserts the sender's leadership, and carries its commit index.
  ///
  /// @param closedTime a time by the leader's clock such that every write acknowledged before it is
  ///   in the log at or below `commit`
  /// @param firstRetained the first entry that some replica needs after its snapshot; 0 for none
  record Heartbeat(long term, long commit, long round, HybridTime closedTime, long firstRetained)
      implements RaftMessage {
    /// Creates a heartbeat of a group in which no replica receives a snapshot.
    public Heartbeat(long term, long commit, long round, HybridTime closedTime) {
      this(term, commit, round, closedTime, 0);
    }
  }

  /// A follower's response to a [Heartbeat].
  ///
  /// @param receivedIndex the last index, durable or not, up to which the follower's log is known
  ///   to match the leader's
  /// @param matchIndex the last index up to which it matches and is durable
  record HeartbeatResponse(long term, long round, long receivedIndex, long matchIndex)
      implements FollowerResponse {}

  /// One chunk of a snapshot of the sender's applied state (Raft §5).
  ///
  /// @param term the term in which the transfer started; the sender may no longer be the leader
  /// @param members in the first chunk, if the membership has ever changed: the latest committed
  ///   list, which may be newer than `point`
  /// @param estimatedBytes with the first of several chunks: the approximate size of the snapshot,
  ///   at least 1. It is 0 otherwise, and if the sender does not support [SnapshotDeferred]
  record InstallSnapshot(
      long term,
      long snapshotId,
      SnapshotPoint point,
      long chunk,
      Bytes data,
      boolean last,
      RaftMemberLists.@Nullable Listed members,
      long estimatedBytes)
      implements RaftMessage {
    /// Creates a chunk without a member list or a size estimate, which only a first chunk can have.
    public InstallSnapshot(
        long term, long snapshotId, SnapshotPoint point, long chunk, Bytes data, boolean last) {
      this(term, snapshotId, point, chunk, data, last, null, 0);
    }
  }

  /// Reports that the receiver has installed all chunks of a snapshot before `nextChunk`, which is
  /// 0 if it does not know the snapshot. The current leader receives [AppendEntriesAccepted] for
  /// the last chunk instead; only a former leader receives this response to it.
  ///
  /// @param term the term in the chunks
  record InstallSnapshotResponse(long term, long snapshotId, long nextChunk)
      implements FollowerResponse {}

  /// Asks the leader to abandon a snapshot of which it has sent only the first chunk, and to start
  /// another after `waitNanos`. The follower's node repeats it until it has capacity, and then
  /// sends it with a wait of 0.
  record SnapshotDeferred(long term, long snapshotId, long waitNanos) implements RaftMessage {}

  /// Reports to the leader the follower's entries that conflict with the leader's log, in a group
  /// that may have acknowledged them before they were committed ([RaftConfig#reportsTails]).
  record LostTail(long term, List<Entry> entries) implements FollowerResponse {}

  /// Confirms that the leader has durably recorded the entries of a [LostTail] up to `index` as
  /// lost, so that the follower may discard them.
  record LostTailTaken(long term, long index, long indexTerm) implements RaftMessage {}

  /// Asks any replica for the committed entries after `commit`. Its node responds from the journal.
  ///
  /// @param needsSnapshot whether the sender cannot append, because its snapshot is incomplete
  record CommitRequest(long term, long commit, boolean needsSnapshot) implements RaftMessage {}

  /// A snapshot chunk that a non-leader sends in response to a `CommitRequest` that it cannot serve
  /// from its log.
  record RelayedSnapshot(InstallSnapshot chunk) implements RaftMessage {
    @Override
    public long term() {
      return chunk.term();
    }
  }

  /// One or more consecutive entries that were committed in this term or an earlier one.
  record CommitResponse(long term, List<Entry> entries) implements RaftMessage {}

  /// Asks the target of a leadership transfer to start an election immediately (Raft §3.10).
  record TimeoutNow(long term) implements RaftMessage {}

  /// Asks a follower to promise neither to vote nor to campaign for the duration of a lease.
  ///
  /// @param startNanos the leader's boot clock before it sent this request
  record LeaseRequest(long term, long startNanos) implements RaftMessage {}

  /// Reports that a follower has made the promise that a [LeaseRequest] asked for.
  record LeaseGrant(long term, long startNanos) implements RaftMessage {}

  /// Requests a voter's state on behalf of a replica that may have lost acknowledged entries or
  /// votes (Viewstamped Replication Revisited, §4.3).
  ///
  /// @param nonce a fresh value, so that responses to earlier requests can be ignored
  record Recovery(long term, long nonce) implements RaftMessage {}

  /// A voter's response to a `Recovery` request.
  ///
  /// @param behind whether the responder is recovering too, so that its state may be incomplete
  /// @param blank whether the responder has no entries, and no record of having voted
  /// @param leads whether the responder is the leader of `term`
  /// @param commit the index that the requester must reach, from a leader that has committed an
  ///   entry of its own term; otherwise 0
  /// @param members the latest committed membership, because the requester may have an older one;
  ///   null if it has never changed
  record RecoveryResponse(
      long term,
      long nonce,
      boolean behind,
      boolean blank,
      boolean leads,
      long commit,
      RaftMemberLists.@Nullable Listed members)
      implements RaftMessage {
    /// Creates a response in a group whose membership has never changed.
    public RecoveryResponse(
        long term, long nonce, boolean behind, boolean blank, boolean leads, long commit) {
      this(term, nonce, behind, blank, leads, commit, null);
    }
  }

  /// Wraps the response of a replica that is recovering lost state. It reports the replica's
  /// progress, but counts toward no quorum.
  record NonVotingResponse(FollowerResponse answer) implements FollowerResponse {
    @Override
    public long term() {
      return answer.term();
    }
  }

  /// Which voters a candidate needs, according to its own membership. A voter that has lost its log
  /// has lost the membership too, and relies on this value to decide whether it may vote.
  enum Electorate {
    /// The candidate knows of no change of members.
    UNCHANGED,
    /// The membership has changed, and a majority of the voters suffices.
    MAJORITY,
    /// The membership has changed, and a majority requires all voters. The candidate therefore has
    /// every committed entry.
    ALL
  }
}
