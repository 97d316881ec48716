package dev.gamut.replication.raft.message;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Invariant;

/// Settings of a group. Every member should have the same.
///
/// @param electionTimeoutMinNanos a follower that heard its leader this recently votes for nobody
///   else (Raft §4.2.3), and a leader that has not heard from a quorum for this long steps down;
///   smaller finds a dead leader sooner and a busy one dead
/// @param electionTimeoutMaxNanos a follower waits a random time between the two
/// @param heartbeatNanos how often an idle leader speaks; a lost message is noticed within two
/// @param commitNoticeNanos after so long without an entry that would carry it, followers are told
///   of a commit
/// @param appendBytesMax entries in one message, and in one load from the journal; one entry may be
///   larger
/// @param inflightBytesMax entries sent to one follower and not yet acknowledged by it
/// @param inflightMessagesMax messages with entries sent to one follower, not yet acknowledged
/// @param cachedBytesMax entries kept in memory; an entry that is not yet durable stays in any
///   case. A follower further behind is sent entries from the journal. What is kept outlives the
///   young generation, and a node has hundreds of groups, so more than a moment's worth costs
///   pauses
/// @param uncommittedBytesMax proposals beyond it are refused until earlier ones are committed and
///   durable here
/// @param gatheringNanos how long a follower lets committed entries gather at most before it
///   applies them; it looks whenever its leader speaks. 0 applies each at once
/// @param gatheredEntriesMax how many; fewer when somebody reads there, or when they take half of
///   `cachedBytesMax`. More costs less
/// @param applyBytesMax entries given to the node to apply and not yet applied by it
/// @param snapshotChunksMax chunks of a snapshot read or sent but not yet installed, a follower
/// @param reportsTails whether writes may be acknowledged before they are committed: what a replica
///   has beyond the log of a new leader is then told to that one before it is given up
/// @param persistsCommit whether the commit index is durable before entries are applied, so that a
///   restarted replica regains its state without a leader; costs one more sync per commit
public record RaftConfig(
    long electionTimeoutMinNanos,
    long electionTimeoutMaxNanos,
    long heartbeatNanos,
    long commitNoticeNanos,
    int appendBytesMax,
    int inflightBytesMax,
    int inflightMessagesMax,
    int cachedBytesMax,
    int uncommittedBytesMax,
    long gatheringNanos,
    int gatheredEntriesMax,
    int applyBytesMax,
    int snapshotChunksMax,
    boolean reportsTails,
    boolean persistsCommit) {
  private static final long MILLISECOND = 1_000_000;
  private static final int MEBIBYTE = 1 << 20;
  private static final Limit SNAPSHOT_TIMEOUTS = new Limit("raft.snapshot-timeouts", 75, 4, 12);

  public RaftConfig {
    Invariant.require(
        0 < heartbeatNanos && heartbeatNanos * 3 <= electionTimeoutMinNanos,
        "two heartbeats may be lost before an election: heartbeat %d ns, election %d ns",
        heartbeatNanos,
        electionTimeoutMinNanos);
    Invariant.require(
        electionTimeoutMinNanos + heartbeatNanos <= electionTimeoutMaxNanos,
        "election timeouts must be spread: from %d to %d ns, heartbeat %d ns",
        electionTimeoutMinNanos,
        electionTimeoutMaxNanos,
        heartbeatNanos);
    Invariant.require(
        0 < commitNoticeNanos && commitNoticeNanos <= heartbeatNanos,
        "commit notice %d ns, heartbeat %d ns",
        commitNoticeNanos,
        heartbeatNanos);
    Invariant.require(
        0 < appendBytesMax && appendBytesMax <= inflightBytesMax,
        "a message of %d bytes, %d bytes in flight",
        appendBytesMax,
        inflightBytesMax);
    Invariant.require(inflightMessagesMax > 0, "%d messages in flight", inflightMessagesMax);
    Invariant.require(
        appendBytesMax <= uncommittedBytesMax && appendBytesMax <= applyBytesMax,
        "a message of %d bytes, %d uncommitted, %d to be applied",
        appendBytesMax,
        uncommittedBytesMax,
        applyBytesMax);
    Invariant.require(
        gatheredEntriesMax > 0 && gatheringNanos >= 0,
        "%d entries gather for %d ns",
        gatheredEntriesMax,
        gatheringNanos);
    Invariant.require(cachedBytesMax >= 0, "%d bytes cached", cachedBytesMax);
    Invariant.require(snapshotChunksMax > 0, "%d chunks", snapshotChunksMax);
  }

  /// When an idle leader speaks next. The groups of a node share its clock, so all its leaders
  /// speak at the same moments, and what they say to one peer leaves as one frame.
  public long nextBeat(long nowNanos) {
    return nowNanos - Math.floorMod(nowNanos, heartbeatNanos) + heartbeatNanos;
  }

  /// Returns how long a snapshot transfer keeps its position while its peer is unresponsive.
  public long snapshotTimeoutNanos() {
    return SNAPSHOT_TIMEOUTS.getInt() * electionTimeoutMinNanos;
  }

  /// For simulations: limits so small that everything that they cause happens soon.
  ///
  /// @param tight smaller still, so that nearly every step comes to one
  public static RaftConfig tiny(boolean tight) {
    RaftConfig server = defaults();
    return new RaftConfig(
        server.electionTimeoutMinNanos,
        server.electionTimeoutMaxNanos,
        server.heartbeatNanos,
        server.commitNoticeNanos,
        tight ? 128 : 4 << 10,
        tight ? 256 : 16 << 10,
        tight ? 2 : 16,
        tight ? 512 : 8 << 10,
        tight ? 16 << 10 : 64 << 10,
        server.gatheringNanos,
        tight ? 2 : 8,
        tight ? 512 : 16 << 10,
        tight ? 1 : 2,
        false,
        false);
  }

  /// The same limits at another pace.
  public RaftConfig withTimes(
      long electionMinNanos, long electionMaxNanos, long beatNanos, long noticeNanos) {
    return withTimes(
        electionMinNanos,
        electionMaxNanos,
        beatNanos,
        noticeNanos,
        gatheringNanos,
        reportsTails,
        persistsCommit);
  }

  /// Returns the settings of the catalog's group, whose replicas apply each entry without delay.
  /// From release 0.6.0 on, they never return to an earlier state.
  public RaftConfig forCatalog(ClusterVersion release) {
    return with(0, reportsTails, release.isAtLeast(ClusterVersion.V0_6));
  }

  /// The same for a group whose leader may acknowledge writes before they are committed.
  public RaftConfig reportingTails() {
    return with(gatheringNanos, true, persistsCommit);
  }

  private RaftConfig with(long gatherNanos, boolean reports, boolean persists) {
    return withTimes(
        electionTimeoutMinNanos,
        electionTimeoutMaxNanos,
        heartbeatNanos,
        commitNoticeNanos,
        gatherNanos,
        reports,
        persists);
  }

  private RaftConfig withTimes(
      long electionMinNanos,
      long electionMaxNanos,
      long beatNanos,
      long noticeNanos,
      long gatherNanos,
      boolean reports,
      boolean persists) {
    return new RaftConfig(
        electionMinNanos,
        electionMaxNanos,
        beatNanos,
        noticeNanos,
        appendBytesMax,
        inflightBytesMax,
        inflightMessagesMax,
        cachedBytesMax,
        uncommittedBytesMax,
        gatherNanos,
        gatheredEntriesMax,
        applyBytesMax,
        snapshotChunksMax,
        reports,
        persists);
  }

  /// For members in one region: a write outage of less than three seconds when a leader dies.
  public static RaftConfig defaults() {
    return new RaftConfig(
        1000 * MILLISECOND,
        2000 * MILLISECOND,
        200 * MILLISECOND,
        50 * MILLISECOND,
        MEBIBYTE,
        8 * MEBIBYTE,
        256,
        MEBIBYTE / 4,
        32 * MEBIBYTE,
        500 * MILLISECOND,
        64,
        8 * MEBIBYTE,
        4,
        false,
        false);
  }
}
