package dev.gamut.replication.raft.message;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Invariant;

/// Settings of a group. Every member should have the same.
///
/// @param electionTimeoutMinNanos a follower that had a message from its leader this recently votes
///   for no other candidate (Raft §4.2.3), and a leader without responses from a quorum for this
///   long steps down. A lower value detects failures sooner, but may depose a busy leader
/// @param electionTimeoutMaxNanos the upper bound of a follower's random election timeout
/// @param heartbeatNanos the heartbeat interval; a lost message is detected within two intervals
/// @param commitNoticeNanos the delay after which a heartbeat announces a new commit index, if no
///   entries have carried it
/// @param appendBytesMax entries in one message, and in one load from the journal; one entry may be
///   larger
/// @param inflightBytesMax entries sent to one follower and not yet acknowledged by it
/// @param inflightMessagesMax messages with entries sent to one follower, not yet acknowledged
/// @param cachedBytesMax the size of the entries cached in memory; entries that are not yet durable
///   always stay. Older entries are read from the journal. Cached entries outlive the young
///   generation, and a node has hundreds of groups, so a large cache causes collection pauses
/// @param uncommittedBytesMax proposals beyond it are refused until earlier ones are committed and
///   durable here
/// @param gatheringNanos how long a follower batches committed entries before it applies them;
///   checked on each message from the leader. 0 applies each entry at once
/// @param gatheredEntriesMax the number of entries at which that batch is applied; a read, or a
///   cache at half of `cachedBytesMax`, applies it sooner. Larger batches cost less
/// @param applyBytesMax entries given to the node to apply and not yet applied by it
/// @param snapshotChunksMax the snapshot chunks per follower that are read or sent but not
///   installed
/// @param reportsTails whether writes may be acknowledged before they are committed. A replica then
///   reports entries that conflict with a new leader's log to that leader before discarding them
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

  /// Returns the time of the next heartbeat. Heartbeats are aligned to the node's clock, so that
  /// all leaders on a node send them together, in one frame per peer.
  public long nextBeat(long nowNanos) {
    return nowNanos - Math.floorMod(nowNanos, heartbeatNanos) + heartbeatNanos;
  }

  /// Returns how long a snapshot transfer keeps its position while its peer is unresponsive.
  public long snapshotTimeoutNanos() {
    return SNAPSHOT_TIMEOUTS.getInt() * electionTimeoutMinNanos;
  }

  /// Returns settings for simulations, with limits so small that they are reached quickly.
  ///
  /// @param tight whether to reduce the limits further, so that nearly every step reaches one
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

  /// Returns these settings with other election timeouts, heartbeat interval and commit notice
  /// delay.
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

  /// Returns these settings for a group whose leader may acknowledge uncommitted writes.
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

  /// Returns the settings for members in one region. A leader failure interrupts writes for less
  /// than three seconds.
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
