package dev.gamut.replication.raft.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntries;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesAccepted;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesRejected;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import dev.gamut.replication.raft.message.RaftMessage.Heartbeat;
import dev.gamut.replication.raft.message.RaftMessage.HeartbeatResponse;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshot;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshotResponse;
import dev.gamut.replication.raft.message.RaftMessage.LostTail;
import dev.gamut.replication.raft.message.RaftMessage.LostTailTaken;
import dev.gamut.replication.raft.message.RaftMessage.NonVotingResponse;
import dev.gamut.replication.raft.message.RaftMessage.PreVote;
import dev.gamut.replication.raft.message.RaftMessage.PreVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.Recovery;
import dev.gamut.replication.raft.message.RaftMessage.RecoveryResponse;
import dev.gamut.replication.raft.message.RaftMessage.RequestVote;
import dev.gamut.replication.raft.message.RaftMessage.RequestVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.SnapshotDeferred;
import dev.gamut.replication.raft.message.RaftMessage.TimeoutNow;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes Raft messages. Format 1: a kind (u8), the term (varint), then the fields in
/// the order of the record. Counts and indexes are varints, and times are i64. The entries of an
/// [AppendEntries] are a count and then each entry without its index, which follows from
/// `prevIndex`. A [NonVotingResponse] is its kind followed by the wrapped response. Decoded
/// payloads are slices of the input. The framing layer verifies checksums.
///
/// In a group whose membership has changed, a vote request, the first chunk of a snapshot and a
/// [RecoveryResponse] are prefixed with an additional kind and membership data: whether all voters
/// must vote (u8), or a member list.
///
/// A [Heartbeat] and an [InstallSnapshot] end with an optional field, which is omitted if it is 0.
/// Releases before 0.5.0 ignore it.
///
/// The kinds that extend Raft have these fields:
///
///     16  lost tail          count · entry…
///     17  lost tail taken    index · its term
///     18  prefix of 1 or 3   all voters must agree u8; no term
///     19  prefix of 10, 14   index · term · Membership, the last committed one; no term
///     20  snapshot deferred  snapshot number · nanoseconds, or 0 to request it now
///     21  commit request     commit index · needs a snapshot u8; from cluster version 1
///     22  commit response    count · entry…
///     23  relayed snapshot   a message of kind 10; no term
///     24  lease request      start i64; from cluster version 1
///     25  lease grant        the request's start i64
///
/// The optional field of a heartbeat is the first log index to retain. That of the first of several
/// snapshot chunks is the snapshot's estimated size; only such a chunk can be deferred.
public final class RaftCodec {
  private static final int PRE_VOTE = 1;
  private static final int PRE_VOTE_RESPONSE = 2;
  private static final int VOTE = 3;
  private static final int VOTE_RESPONSE = 4;
  private static final int APPEND = 5;
  private static final int APPENDED = 6;
  private static final int APPEND_REFUSED = 7;
  private static final int HEARTBEAT = 8;
  private static final int HEARTBEAT_RESPONSE = 9;
  private static final int SNAPSHOT_CHUNK = 10;
  private static final int SNAPSHOT_CHUNK_RESPONSE = 11;
  private static final int TIMEOUT_NOW = 12;
  private static final int RECOVERY = 13;
  private static final int RECOVERY_RESPONSE = 14;
  private static final int UNCOUNTED = 15;
  private static final int LOST_TAIL = 16;
  private static final int LOST_TAIL_TAKEN = 17;
  private static final int VOTE_AFTER_CHANGE = 18;
  private static final int WITH_MEMBERS = 19;
  private static final int SNAPSHOT_DEFERRED = 20;
  private static final int COMMIT_REQUEST = 21;
  private static final int COMMIT_RESPONSE = 22;
  private static final int RELAYED_SNAPSHOT = 23;
  private static final int LEASE_REQUEST = 24;
  private static final int LEASE_GRANT = 25;

  /// The minimum encoded size of an entry in a message: its term, time, kind and payload length.
  private static final int ENTRY_SIZE_MIN = 11;

  private RaftCodec() {}

  public static void write(ByteWriter out, RaftMessage message) {
    switch (message) {
      case PreVote m ->
          head(electorate(out, m.electorate()), PRE_VOTE, m)
              .varint(m.lastIndex())
              .varint(m.lastTerm());
      case PreVoteResponse m -> head(out, PRE_VOTE_RESPONSE, m).bool(m.granted());
      case RequestVote m ->
          head(electorate(out, m.electorate()), VOTE, m)
              .varint(m.lastIndex())
              .varint(m.lastTerm())
              .bool(m.transfer());
      case RequestVoteResponse m -> head(out, VOTE_RESPONSE, m).bool(m.granted());
      case AppendEntries m -> writeAppend(out, m);
      case AppendEntriesAccepted m ->
          head(out, APPENDED, m).varint(m.matchIndex()).varint(m.round());
      case AppendEntriesRejected m -> writeAppendRefused(out, m);
      case Heartbeat m -> writeHeartbeat(out, m);
      case HeartbeatResponse m ->
          head(out, HEARTBEAT_RESPONSE, m)
              .varint(m.round())
              .varint(m.receivedIndex())
              .varint(m.matchIndex());
      case InstallSnapshot m -> writeChunk(out, m);
      case InstallSnapshotResponse m ->
          head(out, SNAPSHOT_CHUNK_RESPONSE, m).varint(m.snapshotId()).varint(m.nextChunk());
      case SnapshotDeferred m ->
          head(out, SNAPSHOT_DEFERRED, m).varint(m.snapshotId()).varint(m.waitNanos());
      case RaftMessage.CommitRequest m ->
          head(out, COMMIT_REQUEST, m).varint(m.commit()).bool(m.needsSnapshot());
      case RaftMessage.RelayedSnapshot m -> writeChunk(out.u8(RELAYED_SNAPSHOT), m.chunk());
      case RaftMessage.CommitResponse m ->
          head(out, COMMIT_RESPONSE, m).list(m.entries(), entry -> entry.write(out));
      case TimeoutNow m -> head(out, TIMEOUT_NOW, m);
      case RaftMessage.LeaseRequest m -> head(out, LEASE_REQUEST, m).i64(m.startNanos());
      case RaftMessage.LeaseGrant m -> head(out, LEASE_GRANT, m).i64(m.startNanos());
      case Recovery m -> head(out, RECOVERY, m).i64(m.nonce());
      case RecoveryResponse m ->
          head(members(out, m.members()), RECOVERY_RESPONSE, m)
              .i64(m.nonce())
              .bool(m.behind())
              .bool(m.blank())
              .bool(m.leads())
              .varint(m.commit());
      case NonVotingResponse m -> write(out.u8(UNCOUNTED), m.answer());
      case LostTail m -> head(out, LOST_TAIL, m).list(m.entries(), entry -> entry.write(out));
      case LostTailTaken m -> head(out, LOST_TAIL_TAKEN, m).varint(m.index()).varint(m.indexTerm());
    }
  }

  public static RaftMessage read(ByteReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case UNCOUNTED -> readUncounted(in);
      case VOTE_AFTER_CHANGE -> readVoteAfterChange(in);
      case WITH_MEMBERS -> readWithMembers(in);
      case RELAYED_SNAPSHOT -> readRelayed(in);
      default -> read(kind, in);
    };
  }

  private static RaftMessage readRelayed(ByteReader in) throws MalformedException {
    int kind = in.u8();
    RaftMessage inner = kind == WITH_MEMBERS ? readWithMembers(in) : read(kind, in);
    if (inner instanceof InstallSnapshot chunk) {
      return new RaftMessage.RelayedSnapshot(chunk);
    }
    throw new MalformedException("a relayed snapshot has no chunk");
  }

  private static RaftMessage read(int kind, ByteReader in) throws MalformedException {
    long term = number(in);
    return switch (kind) {
      case PRE_VOTE -> new PreVote(term, number(in), number(in), Electorate.UNCHANGED);
      case PRE_VOTE_RESPONSE -> new PreVoteResponse(term, in.bool());
      case VOTE -> new RequestVote(term, number(in), number(in), in.bool(), Electorate.UNCHANGED);
      case VOTE_RESPONSE -> new RequestVoteResponse(term, in.bool());
      case APPEND -> readAppend(term, in);
      case APPENDED -> new AppendEntriesAccepted(term, number(in), number(in));
      case APPEND_REFUSED ->
          new AppendEntriesRejected(
              term, number(in), number(in), number(in), in.bool(), number(in));
      case HEARTBEAT -> new Heartbeat(term, number(in), number(in), time(in), optional(in));
      case HEARTBEAT_RESPONSE -> new HeartbeatResponse(term, number(in), number(in), number(in));
      case SNAPSHOT_CHUNK -> readChunk(term, in);
      case SNAPSHOT_CHUNK_RESPONSE -> new InstallSnapshotResponse(term, number(in), number(in));
      case SNAPSHOT_DEFERRED -> new SnapshotDeferred(term, number(in), number(in));
      case TIMEOUT_NOW -> new TimeoutNow(term);
      case LEASE_REQUEST -> new RaftMessage.LeaseRequest(term, in.i64());
      case LEASE_GRANT -> new RaftMessage.LeaseGrant(term, in.i64());
      case RECOVERY -> new Recovery(term, in.i64());
      case RECOVERY_RESPONSE ->
          new RecoveryResponse(term, in.i64(), in.bool(), in.bool(), in.bool(), number(in));
      case COMMIT_REQUEST -> new RaftMessage.CommitRequest(term, number(in), in.bool());
      case COMMIT_RESPONSE -> readCommitResponse(term, in);
      case LOST_TAIL -> new LostTail(term, readEntries(in));
      case LOST_TAIL_TAKEN -> new LostTailTaken(term, number(in), number(in));
      default -> throw new MalformedException("unknown kind of message " + kind);
    };
  }

  private static RaftMessage readCommitResponse(long term, ByteReader in)
      throws MalformedException {
    List<Entry> entries = readEntries(in);
    for (int i = 0; i < entries.size(); i++) {
      Entry entry = entries.get(i);
      long termMax = i + 1 < entries.size() ? entries.get(i + 1).term() : term;
      if (entry.index() != entries.getFirst().index() + i || entry.term() > termMax) {
        throw new MalformedException("committed entry " + entry.index() + " is out of order");
      }
    }
    return new RaftMessage.CommitResponse(term, entries);
  }

  private static List<Entry> readEntries(ByteReader in) throws MalformedException {
    Entry[] entries = new Entry[in.count(ENTRY_SIZE_MIN)];
    for (int i = 0; i < entries.length; i++) {
      entries[i] = Entry.read(in);
    }
    if (entries.length == 0) {
      throw new MalformedException("an empty list of entries");
    }
    return Collections.unmodifiableList(Arrays.asList(entries));
  }

  private static NonVotingResponse readUncounted(ByteReader in) throws MalformedException {
    if (!(read(in.u8(), in) instanceof RaftMessage.FollowerResponse answer)) {
      throw new MalformedException("what does not count is no answer to a leader");
    }
    return new NonVotingResponse(answer);
  }

  private static ByteWriter electorate(ByteWriter out, Electorate electorate) {
    return electorate == Electorate.UNCHANGED
        ? out
        : out.u8(VOTE_AFTER_CHANGE).bool(electorate == Electorate.ALL);
  }

  private static RaftMessage readVoteAfterChange(ByteReader in) throws MalformedException {
    Electorate electorate = in.bool() ? Electorate.ALL : Electorate.MAJORITY;
    return switch (read(in.u8(), in)) {
      case PreVote m -> new PreVote(m.term(), m.lastIndex(), m.lastTerm(), electorate);
      case RequestVote m ->
          new RequestVote(m.term(), m.lastIndex(), m.lastTerm(), m.transfer(), electorate);
      case RaftMessage m -> throw new MalformedException("no request for votes: " + m);
    };
  }

  private static ByteWriter members(ByteWriter out, RaftMemberLists.@Nullable Listed members) {
    if (members != null) {
      members.write(out.u8(WITH_MEMBERS));
    }
    return out;
  }

  private static RaftMessage readWithMembers(ByteReader in) throws MalformedException {
    RaftMemberLists.Listed members = RaftMemberLists.Listed.read(in);
    return switch (read(in.u8(), in)) {
      case InstallSnapshot m ->
          new InstallSnapshot(
              m.term(),
              m.snapshotId(),
              m.point(),
              m.chunk(),
              m.data(),
              m.last(),
              members,
              m.estimatedBytes());
      case RecoveryResponse m ->
          new RecoveryResponse(
              m.term(), m.nonce(), m.behind(), m.blank(), m.leads(), m.commit(), members);
      case RaftMessage m -> throw new MalformedException("members with " + m);
    };
  }

  private static ByteWriter head(ByteWriter out, int kind, RaftMessage message) {
    return out.u8(kind).varint(message.term());
  }

  private static void writeAppend(ByteWriter out, AppendEntries message) {
    head(out, APPEND, message)
        .varint(message.prevIndex())
        .varint(message.prevTerm())
        .varint(message.commit())
        .varint(message.round())
        .i64(message.closedTime().value());
    List<Entry> entries = message.entries();
    int count = entries.size();
    out.varint(count);
    for (int i = 0; i < count; i++) {
      entries.get(i).writeBody(out);
    }
  }

  private static AppendEntries readAppend(long term, ByteReader in) throws MalformedException {
    long prevIndex = number(in);
    long prevTerm = number(in);
    long commit = number(in);
    long round = number(in);
    HybridTime closedTime = time(in);
    Entry[] entries = new Entry[in.count(ENTRY_SIZE_MIN)];
    long termBefore = prevTerm;
    for (int i = 0; i < entries.length; i++) {
      Entry entry = Entry.readBody(prevIndex + 1 + i, in);
      if (entry.term() < termBefore || entry.term() > term) {
        throw new MalformedException(
            "term " + entry.term() + " after " + termBefore + " in a message of " + term);
      }
      termBefore = entry.term();
      entries[i] = entry;
    }
    List<Entry> list = Collections.unmodifiableList(Arrays.asList(entries));
    return new AppendEntries(term, prevIndex, prevTerm, commit, round, closedTime, list);
  }

  private static void writeAppendRefused(ByteWriter out, AppendEntriesRejected message) {
    head(out, APPEND_REFUSED, message)
        .varint(message.prevIndex())
        .varint(message.hintIndex())
        .varint(message.hintTerm())
        .bool(message.needsSnapshot())
        .varint(message.round());
  }

  private static void writeChunk(ByteWriter out, InstallSnapshot message) {
    head(members(out, message.members()), SNAPSHOT_CHUNK, message)
        .varint(message.snapshotId())
        .varint(message.point().index())
        .varint(message.point().term())
        .i64(message.point().time().value())
        .varint(message.chunk())
        .bytes(message.data())
        .bool(message.last());
    writeOptional(out, message.estimatedBytes());
  }

  private static InstallSnapshot readChunk(long term, ByteReader in) throws MalformedException {
    long snapshotId = number(in);
    SnapshotPoint point = new SnapshotPoint(number(in), number(in), time(in));
    return new InstallSnapshot(
        term, snapshotId, point, number(in), in.bytes(), in.bool(), null, optional(in));
  }

  private static void writeHeartbeat(ByteWriter out, Heartbeat message) {
    head(out, HEARTBEAT, message)
        .varint(message.commit())
        .varint(message.round())
        .i64(message.closedTime().value());
    writeOptional(out, message.firstRetained());
  }

  private static void writeOptional(ByteWriter out, long value) {
    if (value != 0) {
      out.varint(value);
    }
  }

  private static long optional(ByteReader in) throws MalformedException {
    return in.remaining() == 0 ? 0 : number(in);
  }

  private static long number(ByteReader in) throws MalformedException {
    long value = in.varint();
    if (value < 0) {
      throw new MalformedException("number above 63 bits");
    }
    return value;
  }

  private static HybridTime time(ByteReader in) throws MalformedException {
    return new HybridTime(in.i64());
  }
}
