package dev.gamut.node.strategy.consensus;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftRole;

/// Maintains a group's state record in the journal, and decides how far its log may be truncated.
/// Entries are retained until the store has flushed them and slow followers have received them. If
/// the journal needs the space, slow followers get a snapshot instead.
///
/// The state record is:
///
///     format u8 · term varint · vote varint, or 0 · commit varint
///     · index varint · term varint · time i64       the entry after which the log starts
///     · recovered varint                            from format 2
///     · RaftMemberLists                             in format 3, once the members have changed
///     · members follow u8 · [RaftMemberLists]       in format 4, while a lease is promised
///
/// `recovered` counts how often the replica has recovered lost data. All 64 bits are set if it has
/// left its group.
final class LogCompaction {
  private static final RarePath FOLLOWERS_IGNORED = new RarePath("consensus.early-compaction");

  /// The value of [GroupState#recovered] that marks a replica as having left its Raft group. If it
  /// starts again, it counts as having lost all its data, whatever the store contains.
  static final long LEFT = -1;

  /// How many applied entries the log retains, so that a follower can catch up after a short outage
  /// without a snapshot.
  private final long retainedEntries;

  private final ReplicaHost host;
  private GroupState groupState;

  /// The state record that the journal stores with a group's log.
  ///
  /// Format 1 is `format u8 = 1 · hard state · index varint · term varint · time i64`. The last
  /// three fields are the point after which the log starts. Format 2, for a replica that has
  /// recovered from data loss, appends `recovered varint`. Format 3, for a group whose membership
  /// has changed, appends the [RaftMemberLists] to format 2.
  ///
  /// @param recovered the number of the last data loss that the replica recovered from (see
  ///   [NonVotingMarker]); 0 for none, or [#LEFT]
  record GroupState(HardState state, SnapshotPoint point, long recovered) {
    private static final int FORMAT = 1;
    private static final int FORMAT_RECOVERED = 2;
    private static final int FORMAT_MEMBERS = 3;
    private static final int FORMAT_LEASE = 4;

    GroupState(HardState state, SnapshotPoint point) {
      this(state, point, 0);
    }

    GroupState with(HardState next) {
      return new GroupState(next, point, recovered);
    }

    GroupState with(SnapshotPoint next) {
      return new GroupState(state, next, recovered);
    }

    Bytes encode() {
      RaftMemberLists members = state.members();
      int format = format();
      ByteWriter out = new ByteWriter(56).u8(format);
      state.write(out);
      out.varint(point.index()).varint(point.term()).i64(point.time().value());
      if (format != FORMAT) {
        out.varint(recovered);
      }
      if (format == FORMAT_LEASE) {
        out.bool(members != null);
      }
      if (members != null) {
        members.write(out);
      }
      return out.take();
    }

    private int format() {
      if (state.promisesLease()) {
        return FORMAT_LEASE;
      }
      return state.members() != null ? FORMAT_MEMBERS : recovered == 0 ? FORMAT : FORMAT_RECOVERED;
    }

    static GroupState decode(Bytes bytes) throws MalformedException {
      ByteReader in = new ByteReader(bytes);
      int format = in.u8();
      if (format < FORMAT || format > FORMAT_LEASE) {
        throw new MalformedException("group state format " + format + " is not known here");
      }
      HardState state = HardState.read(in);
      SnapshotPoint point = new SnapshotPoint(in.varint(), in.varint(), new HybridTime(in.i64()));
      long recovered = format == FORMAT ? 0 : in.varint();
      boolean isPromised = format == FORMAT_LEASE;
      boolean hasMembers = isPromised ? in.bool() : format == FORMAT_MEMBERS;
      RaftMemberLists members = hasMembers ? RaftMemberLists.read(in) : null;
      in.finish();
      return new GroupState(
          state.withMembers(members).withLeasePromise(isPromised), point, recovered);
    }
  }

  LogCompaction(ReplicaHost host, GroupState groupState, long retainedEntries) {
    this.host = host;
    this.groupState = groupState;
    this.retainedEntries = retainedEntries;
  }

  void persist(HardState state) {
    groupState = groupState.with(state);
    host.logState(groupState.encode());
  }

  /// Returns the number for this replica's next data loss. Losses are numbered consecutively, so
  /// that a `NonVotingMarker` that remains from an earlier, recovered loss can be ignored.
  long nextLoss() {
    return groupState.recovered() + 1;
  }

  /// Records that the replica has recovered everything that it may have lost.
  ///
  /// @param isNewGroup whether nothing was lost, because the group is new
  void recovered(boolean isNewGroup) {
    if (isNewGroup) {
      host.groupIsNew();
    }
    groupState = new GroupState(groupState.state(), groupState.point(), nextLoss());
    host.logState(groupState.encode());
  }

  /// Returns the highest index that may be dropped from the log.
  long limit(Raft raft) {
    long limit = raft.appliedIndex() - Math.min(retainedEntries, host.entriesKeptMax());
    if (raft.role() == RaftRole.LEADER && !FOLLOWERS_IGNORED.isTaken()) {
      for (FollowerStatus follower : raft.followers()) {
        limit = Math.min(limit, follower.matchIndex());
      }
    }
    return Math.max(limit, host.logPressure());
  }

  /// Drops the log up to a position.
  void truncate(AppliedPosition at) {
    persistPoint(new SnapshotPoint(at.index(), at.term(), at.time()));
    host.logStart(at.index() + 1);
  }

  /// Drops the entire log at the start of a snapshot installation.
  void wipe() {
    host.logReset();
    persistPoint(SnapshotPoint.ZERO);
  }

  /// Starts a new, empty log that continues after the position of an installed snapshot.
  void restart(SnapshotPoint at) {
    host.logStart(at.index() + 1);
    persistPoint(at);
  }

  private void persistPoint(SnapshotPoint at) {
    groupState = groupState.with(at);
    host.logState(groupState.encode());
  }
}
