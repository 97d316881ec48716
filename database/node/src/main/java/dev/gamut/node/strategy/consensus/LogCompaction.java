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
import dev.gamut.replication.raft.message.MemberLists;
import dev.gamut.replication.raft.message.Role;

/// Keeps the record beside a group's log in the journal, and decides where the log may be cut:
/// below what the store has flushed, and not before slow followers have the entries, unless the
/// journal presses; then they get a snapshot.
final class LogCompaction {
  private static final RarePath FOLLOWERS_IGNORED = new RarePath("consensus.early-compaction");

  /// In the place of the number of the last loss that was made up for: the replica has left its
  /// group, and so lacks all that it had, whatever the store says.
  static final long LEFT = -1;

  /// Entries kept behind the flushed position, so that a follower that was away briefly needs none.
  private final long entriesKept;

  private final ReplicaHost host;
  private Kept kept;

  /// The record that is kept beside the log. Format 1: `format u8 = 1 · hard state · index varint ·
  /// term varint · time i64`, the last three being the point after which the log begins. Format 2,
  /// of a replica that has recovered something it had lost: the same with `format u8 = 2`, and
  /// `recovered varint` behind it. Format 3, of a group whose members have changed: the same with
  /// `format u8 = 3`, and their lists ([MemberLists]) behind that.
  ///
  /// @param recovered the number of the last loss that was made up for, see [NonVotingMarker]; 0
  ///   for none, and [#LEFT] for less than that
  record Kept(HardState state, SnapshotPoint point, long recovered) {
    private static final int FORMAT = 1;
    private static final int FORMAT_RECOVERED = 2;
    private static final int FORMAT_MEMBERS = 3;

    Kept(HardState state, SnapshotPoint point) {
      this(state, point, 0);
    }

    Kept with(HardState next) {
      return new Kept(next, point, recovered);
    }

    Kept with(SnapshotPoint next) {
      return new Kept(state, next, recovered);
    }

    Bytes encode() {
      MemberLists members = state.members();
      int format = members != null ? FORMAT_MEMBERS : recovered == 0 ? FORMAT : FORMAT_RECOVERED;
      ByteWriter out = new ByteWriter(56).u8(format);
      state.write(out);
      out.varint(point.index()).varint(point.term()).i64(point.time().value());
      if (format != FORMAT) {
        out.varint(recovered);
      }
      if (members != null) {
        members.write(out);
      }
      return out.take();
    }

    static Kept decode(Bytes bytes) throws MalformedException {
      ByteReader in = new ByteReader(bytes);
      int format = in.u8();
      if (format < FORMAT || format > FORMAT_MEMBERS) {
        throw new MalformedException("group state format " + format + " is not known here");
      }
      HardState state = HardState.read(in);
      SnapshotPoint point = new SnapshotPoint(in.varint(), in.varint(), new HybridTime(in.i64()));
      long recovered = format == FORMAT ? 0 : in.varint();
      MemberLists members = format == FORMAT_MEMBERS ? MemberLists.read(in) : null;
      in.finish();
      return new Kept(state.withMembers(members), point, recovered);
    }
  }

  LogCompaction(ReplicaHost host, Kept kept, long entriesKept) {
    this.host = host;
    this.kept = kept;
    this.entriesKept = entriesKept;
  }

  void keep(HardState state) {
    kept = kept.with(state);
    host.logState(kept.encode());
  }

  /// The number that the next loss would have.
  long nextLoss() {
    return kept.recovered() + 1;
  }

  /// The replica has again all that it may have lost.
  ///
  /// @param isNewGroup whether that is nothing, because the group is new
  void recovered(boolean isNewGroup) {
    if (isNewGroup) {
      host.groupIsNew();
    }
    kept = new Kept(kept.state(), kept.point(), nextLoss());
    host.logState(kept.encode());
  }

  /// The highest index that nobody should need from the log any more.
  long limit(Raft raft) {
    long limit = raft.appliedIndex() - Math.min(entriesKept, host.entriesKeptMax());
    if (raft.role() == Role.LEADER && !FOLLOWERS_IGNORED.isTaken()) {
      for (FollowerStatus follower : raft.followers()) {
        limit = Math.min(limit, follower.matchIndex());
      }
    }
    return Math.max(limit, host.logPressure());
  }

  /// Drops the log up to a position.
  void truncate(AppliedPosition at) {
    point(new SnapshotPoint(at.index(), at.term(), at.time()));
    host.logStart(at.index() + 1);
  }

  /// Drops the whole log, because a snapshot begins to be installed.
  void wipe() {
    host.logReset();
    point(SnapshotPoint.ZERO);
  }

  /// The log begins behind a snapshot that was installed.
  void restart(SnapshotPoint at) {
    host.logStart(at.index() + 1);
    point(at);
  }

  private void point(SnapshotPoint at) {
    kept = kept.with(at);
    host.logState(kept.encode());
  }
}
