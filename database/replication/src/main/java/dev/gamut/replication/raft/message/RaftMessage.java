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

  /// Whether only a leader says it.
  default boolean isFromLeader() {
    return this instanceof AppendEntries
        || this instanceof Heartbeat
        || this instanceof InstallSnapshot
        || this instanceof TimeoutNow
        || this instanceof LostTailTaken;
  }

  /// The answer of a follower to its leader: how far it is.
  sealed interface FollowerResponse extends RaftMessage {
    /// The latest round of read confirmation that the follower had heard of; 0 for none.
    default long round() {
      return 0;
    }
  }

  /// Would you elect me in this term, which I have not begun yet? (Raft §9.6)
  record PreVote(long term, long lastIndex, long lastTerm, Electorate electorate)
      implements RaftMessage {}

  /// @param term the one asked for when granted, else the voter's own
  record PreVoteResponse(long term, boolean granted) implements RaftMessage {}

  /// Elect me (Raft §3.4).
  ///
  /// @param transfer the leader asked me to (Raft §3.10), so that hearing from it is no reason to
  ///   refuse
  record RequestVote(
      long term, long lastIndex, long lastTerm, boolean transfer, Electorate electorate)
      implements RaftMessage {}

  record RequestVoteResponse(long term, boolean granted) implements RaftMessage {}

  /// Entries of the leader's log (Raft §3.5).
  ///
  /// @param commit of the leader, whether or not the follower has that much
  /// @param round the latest round of read confirmation that had begun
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

  /// The follower's log is durable, and the leader's, up to `matchIndex`.
  record AppendEntriesAccepted(long term, long matchIndex, long round)
      implements FollowerResponse {}

  /// The follower does not have the entry before those of an [AppendEntries].
  ///
  /// @param prevIndex of the message refused
  /// @param hintIndex the last index at which the logs may agree, as far as the follower can tell
  /// @param hintTerm the term of its entry there
  /// @param needsSnapshot whether only a whole snapshot helps
  record AppendEntriesRejected(
      long term, long prevIndex, long hintIndex, long hintTerm, boolean needsSnapshot, long round)
      implements FollowerResponse {}

  /// I lead.
  ///
  /// @param closedTime every write that was acknowledged before this leader's clock showed it is in
  ///   the log at or below `commit`
  /// @param firstRetained the first entry that some replica needs after its snapshot; 0 for none
  record Heartbeat(long term, long commit, long round, HybridTime closedTime, long firstRetained)
      implements RaftMessage {
    /// Creates a heartbeat of a group in which no replica receives a snapshot.
    public Heartbeat(long term, long commit, long round, HybridTime closedTime) {
      this(term, commit, round, closedTime, 0);
    }
  }

  /// @param receivedIndex up to where the follower's log, durable or not, is known to be the
  ///   leader's
  record HeartbeatResponse(long term, long round, long receivedIndex, long matchIndex)
      implements FollowerResponse {}

  /// A part of the leader's applied state (Raft §5).
  ///
  /// @param term in which the transfer started; the sender may no longer be the leader
  /// @param members with the first chunk, if they ever changed: the latest list that is committed,
  ///   which may lie behind `point`
  /// @param estimatedBytes with the first of several chunks: the approximate size of the snapshot,
  ///   at least 1. It is 0 otherwise, and if the sender does not support [SnapshotDeferred]
  record InstallSnapshot(
      long term,
      long snapshotId,
      SnapshotPoint point,
      long chunk,
      Bytes data,
      boolean last,
      MemberLists.@Nullable Listed members,
      long estimatedBytes)
      implements RaftMessage {
    /// Any but the first of a group whose members have changed.
    public InstallSnapshot(
        long term, long snapshotId, SnapshotPoint point, long chunk, Bytes data, boolean last) {
      this(term, snapshotId, point, chunk, data, last, null, 0);
    }
  }

  /// All chunks before `nextChunk` are installed; 0 when the follower does not know this snapshot.
  /// A snapshot that is wholly installed is answered with [AppendEntriesAccepted]; only a former
  /// leader gets this response to its last chunk.
  ///
  /// @param term of the chunks
  record InstallSnapshotResponse(long term, long snapshotId, long nextChunk)
      implements FollowerResponse {}

  /// Asks the leader to abandon a snapshot of which it has sent only the first chunk, and to start
  /// another after `waitNanos`. The follower's node repeats it until it has capacity, and then
  /// sends it with a wait of 0.
  record SnapshotDeferred(long term, long snapshotId, long waitNanos) implements RaftMessage {}

  /// Entries that the follower has and the leader's log contradicts, where writes may have been
  /// acknowledged before they were committed ([RaftConfig#reportsTails]).
  record LostTail(long term, List<Entry> entries) implements FollowerResponse {}

  /// The leader has the entries of a [LostTail], up to this one, durably in its own log as lost.
  record LostTailTaken(long term, long index, long indexTerm) implements RaftMessage {}

  /// Asks any replica for the committed entries after `commit`. Its node responds from the journal.
  ///
  /// @param needsSnapshot whether the sender cannot append, because its snapshot is incomplete
  record CommitRequest(long term, long commit, boolean needsSnapshot) implements RaftMessage {}

  /// A chunk from a replica that is not the leader, and that lacks the requested entries.
  record RelayedSnapshot(InstallSnapshot chunk) implements RaftMessage {
    @Override
    public long term() {
      return chunk.term();
    }
  }

  /// One or more consecutive entries that were committed in this term or an earlier one.
  record CommitResponse(long term, List<Entry> entries) implements RaftMessage {}

  /// Campaign now (Raft §3.10).
  record TimeoutNow(long term) implements RaftMessage {}

  /// I lost something that I had acknowledged: what do you know? (Viewstamped Replication
  /// Revisited, §4.3)
  ///
  /// @param nonce never used before, so that no answer to an earlier question counts
  record Recovery(long term, long nonce) implements RaftMessage {}

  /// @param behind this replica is recovering itself, and cannot vouch for anything
  /// @param blank it has never voted in the group as far as it knows, and holds nothing of it
  /// @param leads in this term
  /// @param commit of a leader that has committed an entry of its own term; else 0
  /// @param members if they ever changed: the latest list that is committed, since whoever asks may
  ///   go by an older one
  record RecoveryResponse(
      long term,
      long nonce,
      boolean behind,
      boolean blank,
      boolean leads,
      long commit,
      MemberLists.@Nullable Listed members)
      implements RaftMessage {
    /// Of a group whose members never changed.
    public RecoveryResponse(
        long term, long nonce, boolean behind, boolean blank, boolean leads, long commit) {
      this(term, nonce, behind, blank, leads, commit, null);
    }
  }

  /// An answer of a replica that is recovering: it says how far the replica is, and counts in no
  /// quorum.
  record NonVotingResponse(FollowerResponse answer) implements FollowerResponse {
    @Override
    public long term() {
      return answer.term();
    }
  }

  /// The voters that elect a candidate, by the list of members that it goes by. A voter that lost
  /// its log has forgotten the list, too; and whether it may vote depends on this.
  enum Electorate {
    /// The candidate knows of no change of members.
    UNCHANGED,
    /// Members have changed, and a majority does.
    MAJORITY,
    /// Members have changed, and all voters do: so the candidate has all that is committed.
    ALL
  }
}
