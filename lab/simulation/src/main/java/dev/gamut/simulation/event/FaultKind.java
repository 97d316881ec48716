package dev.gamut.simulation.event;

/// Everything that a hostile world does, one counter each. A counter counts what really happened to
/// somebody: a frame lost on its way to a node that was up, a partition that stopped a frame, a
/// clock jump that was read.
public enum FaultKind {
  /// A frame between nodes is dropped.
  FRAME_LOST(Measure.CHANCE, 0.3),
  /// A frame between nodes is delivered twice.
  FRAME_DUPLICATED(Measure.CHANCE, 0.5),
  /// A frame between nodes is overtaken by later ones.
  FRAME_REORDERED(Measure.CHANCE, 0.3),
  /// A frame is held back for up to five seconds.
  FRAME_DELAYED(Measure.CHANCE, 0.02),
  /// A connection is closed abruptly.
  CONNECTION_RESET(Measure.PER_MINUTE, 60),
  /// One direction of a connection carries nothing for a while, though nobody is told.
  CONNECTION_STALLED(Measure.PER_MINUTE, 20),
  /// A link delivers nothing in one direction.
  LINK_CUT_ONE_WAY(Measure.PER_MINUTE, 12),
  /// A link is slow for a while.
  LINK_SLOW(Measure.PER_MINUTE, 12),
  /// A link fails and recovers repeatedly.
  LINK_FLAPPING(Measure.PER_MINUTE, 6),
  /// One node is cut off from all others.
  PARTITION_ONE(Measure.PER_MINUTE, 8),
  /// A leader is partitioned from the other nodes.
  PARTITION_LEADER(Measure.PER_MINUTE, 8),
  /// The nodes are partitioned into two groups.
  PARTITION_HALVES(Measure.PER_MINUTE, 8),
  /// Every node hears a majority, and no two the same one.
  PARTITION_MAJORITY_RING(Measure.PER_MINUTE, 8),
  /// Two halves that only one node in the middle connects.
  PARTITION_BRIDGE(Measure.PER_MINUTE, 8),
  /// Each node reaches only its neighbours in a row.
  PARTITION_CHAIN(Measure.PER_MINUTE, 8),
  /// Some pairs are cut, in some direction or both.
  PARTITION_PARTIAL(Measure.PER_MINUTE, 8),
  /// A leader hears its followers late, and then they hear it no more: for a while it believes that
  /// it leads, though another may have been elected. Some clients reach only it.
  LEADER_OUTLIVED(Measure.PER_MINUTE, 12),
  /// Every new leader is cut off soon after it was elected, and the one before comes back.
  LEADER_CHASED(Measure.PER_MINUTE, 6),
  /// The machine stops at once: what was not synced may be lost.
  POWER_LOST(Measure.PER_MINUTE, 12),
  /// Several machines lose power together.
  POWER_LOST_BY_SEVERAL(Measure.PER_MINUTE, 6),
  /// All machines lose power together.
  POWER_LOST_BY_ALL(Measure.PER_MINUTE, 4),
  /// The machine of a leader loses power.
  POWER_LOST_BY_LEADER(Measure.PER_MINUTE, 10),
  /// The power goes right before some operation of a disk, within a job or a recovery.
  POWER_LOST_AT_DISK(Measure.PER_MINUTE, 20),
  /// The process is killed, and its files retain what was written. Half of the random kills follow
  /// or interrupt a graceful shutdown.
  PROCESS_KILLED(Measure.PER_MINUTE, 12),
  /// A process is frozen for a while.
  PAUSED(Measure.PER_MINUTE, 10),
  /// The process of a leader is frozen for a while.
  LEADER_PAUSED(Measure.PER_MINUTE, 8),
  /// One loop of a node stands still while the others go on.
  LOOP_STALLED(Measure.PER_MINUTE, 20),
  /// A job of a worker thread is delayed.
  WORKER_DELAYED(Measure.CHANCE, 0.05),
  /// The wall clock of a machine jumps.
  CLOCK_JUMPED(Measure.PER_MINUTE, 6),
  /// The wall clock of a machine jumps back and forth.
  CLOCK_STROBED(Measure.PER_MINUTE, 4),
  /// Monotonic time runs too fast or too slowly.
  CLOCK_DRIFTED(Measure.PER_MINUTE, 4),
  /// A disk completes no operation for a while.
  DISK_STALLED(Measure.PER_MINUTE, 6),
  /// A disk has no free space for a while.
  DISK_FULL(Measure.PER_MINUTE, 6),
  /// A sync returns an error.
  SYNC_FAILED(Measure.PER_MINUTE, 5),
  /// A disk read returns an error.
  READ_FAILED(Measure.PER_MINUTE, 10),
  /// Some bits flip on a disk while its process is down.
  BITS_ROTTED(Measure.PER_MINUTE, 10),
  /// A bit is corrupted as it is written.
  BIT_FLIPPED(Measure.PER_MINUTE, 10),
  /// A disk write returns an error.
  WRITE_FAILED(Measure.PER_MINUTE, 5),
  /// A write reports success, but lands at the wrong position.
  WRITE_MISDIRECTED(Measure.PER_MINUTE, 10),
  /// A write reports success, but is not stored. Unless rollbacks are requested, this affects at
  /// most half of the writes, because losing all of them equals [#DISK_ROLLED_BACK].
  WRITE_LOST(Measure.PER_MINUTE, 10),
  /// A sector cannot be read.
  SECTOR_UNREADABLE(Measure.PER_MINUTE, 10),
  /// A store takes no writes for a while.
  STORE_STALLED(Measure.PER_MINUTE, 8),
  /// A client reaches a few nodes only, which all reach the others: of some partitions no replica,
  /// or not the one that leads.
  CLIENT_CUT_OFF(Measure.PER_MINUTE, 12),
  /// The power goes within a write of several sectors, before it is synced.
  POWER_LOST_IN_WRITE(Measure.PER_MINUTE, 20, Mixed.SELDOM),
  /// The first part of a snapshot arrives late, behind later ones.
  SNAPSHOT_START_LATE(Measure.CHANCE, 0.5, Mixed.SELDOM),
  /// That a proposal was decided is heard late, after later rounds.
  DECISION_LATE(Measure.CHANCE, 0.3, Mixed.SELDOM),
  /// A write of a leaderless table travels to a replica for long, while others delete the item.
  WRITE_LATE(Measure.CHANCE, 0.2, Mixed.SELDOM),
  /// A disk is replaced by an empty one.
  DISK_REPLACED(Measure.PER_MINUTE, 10),
  /// A disk is replaced by an older copy of itself, whether or not the peers know its later state.
  /// This is outside the guarantees (trade-off 11), so such a run can fail.
  DISK_ROLLED_BACK(Measure.PER_MINUTE, 4, Mixed.WHEN_ASKED),
  /// Wall time is wrong by hours, and put right later.
  CLOCK_MISSET(Measure.PER_MINUTE, 10, Mixed.SELDOM),
  /// A node is cut off when it is about to tell the others what Paxos decided, and now and then
  /// another one with it.
  DECIDER_CUT_OFF(Measure.PER_MINUTE, 20, Mixed.SELDOM),
  /// The power of a leader goes while it changes who belongs to its group.
  POWER_LOST_IN_MOVE(Measure.PER_MINUTE, 20, Mixed.SELDOM),
  /// A part of what one replica copies to another comes late, perhaps while they are at the next
  /// copy.
  TRANSFER_LATE(Measure.CHANCE, 0.1, Mixed.SELDOM),
  /// A link or a node fails just when a copy is about to take the place of its table.
  SWITCH_DISTURBED(Measure.CHANCE, 0.8, Mixed.SELDOM),
  /// A participant of a protocol is paused, isolated, stalled or stopped at one of its steps.
  STEP_INTERRUPTED(Measure.PER_MINUTE, 120),
  /// The same fault is injected up to six times in one partition: whenever the step recurs, or
  /// whenever a new leader replicates the first entry of its term. This produces consecutive
  /// failovers without a commit, and overwritten membership changes.
  STEP_REPEATED(Measure.PER_MINUTE, 12),
  /// A request of a client, a worker or a node arrives after its retry, after later requests, or
  /// after its timeout.
  REQUEST_LATE(Measure.CHANCE, 0.7, Mixed.INDEPENDENTLY),
  /// A response arrives late, or is lost with its connection.
  RESPONSE_LATE(Measure.CHANCE, 0.7, Mixed.INDEPENDENTLY),
  /// A message between nodes, selected by type and sender, arrives late or a second time.
  PEER_MESSAGE_LATE(Measure.CHANCE, 0.5, Mixed.INDEPENDENTLY),
  /// The catalog of a node, some of its replicas, or both fall behind for 3 to 25 s: their messages
  /// are dropped or delayed, or their stores stall. The node continues to serve requests, and one
  /// client is usually restricted to it for half of the time.
  REPLICA_LAGGING(Measure.PER_MINUTE, 30, Mixed.INDEPENDENTLY),
  /// For 3 to 25 s, a node takes up to 120 ms longer for each event loop iteration, rejects
  /// requests of random types as overloaded, or both.
  NODE_OVERLOADED(Measure.PER_MINUTE, 20, Mixed.INDEPENDENTLY),
  /// A client or background worker dies with requests in flight, and a new instance replaces it.
  CLIENT_KILLED(Measure.PER_MINUTE, 30, Mixed.INDEPENDENTLY),
  /// For 2 to 15 s, writes add to a compaction debt that the stores of a node pay off at a fixed
  /// rate. The stores report rising pressure, and stall when the debt reaches its limit.
  COMPACTION_SLOW(Measure.PER_MINUTE, 20, Mixed.WHEN_ASKED),
  /// A node loses power and restarts with a multiple of its event loops, up to eight.
  LOOPS_INCREASED(Measure.PER_MINUTE, 20, Mixed.SELDOM),
  /// For 1 to 15 s, point reads from the stores of a node take a mean of 1 to 32 ms. They complete
  /// out of order, and return the value from when they started.
  READS_SLOW(Measure.PER_MINUTE, 30, Mixed.SELDOM),
  /// A node runs on an empty directory for a while, and then on its original one again.
  DIRECTORY_RETURNED(Measure.PER_MINUTE, 30, Mixed.SELDOM),

  /// A frame or stream stopped by a cut or partition.
  FRAME_BLOCKED(Measure.CONSEQUENCE, 0),
  /// A frame that was held back came once its receiver no longer expected it.
  FRAME_OVERTAKEN(Measure.CONSEQUENCE, 0),
  /// A worker died within a job, after some of its disk operations.
  JOB_CUT_SHORT(Measure.CONSEQUENCE, 0),
  /// A write that was not synced was lost with the power.
  UNSYNCED_WRITE_LOST(Measure.CONSEQUENCE, 0),
  /// A change to a directory that was not synced was lost with the power.
  NAME_CHANGE_LOST(Measure.CONSEQUENCE, 0),
  /// Only a part of a write survived a power failure.
  WRITE_TORN(Measure.CONSEQUENCE, 0),
  /// A node ended itself, because of what it met.
  PROCESS_EXITED(Measure.CONSEQUENCE, 0);

  private final Measure measure;
  private final double rateMax;
  private final Mixed mixed;

  FaultKind(Measure measure, double rateMax) {
    this(measure, rateMax, Mixed.OFTEN);
  }

  FaultKind(Measure measure, double rateMax, Mixed mixed) {
    this.measure = measure;
    this.rateMax = rateMax;
    this.mixed = mixed;
  }

  public Measure measure() {
    return measure;
  }

  /// The highest rate that a drawn mix gives it.
  public double rateMax() {
    return rateMax;
  }

  /// Whether drawn mixes can have it.
  public boolean isDrawn() {
    return measure != Measure.CONSEQUENCE && mixed != Mixed.WHEN_ASKED;
  }

  /// Whether only some seeds can have it.
  boolean isSeldom() {
    return mixed == Mixed.SELDOM;
  }

  /// Whether mixes include it regardless of how many other kinds they have.
  public boolean isIndependent() {
    return mixed == Mixed.INDEPENDENTLY;
  }

  /// Its place in an array of one element for each kind.
  @SuppressWarnings("EnumOrdinal") // It never leaves a run.
  public int slot() {
    return ordinal();
  }

  /// How many of the drawn mixes have a kind.
  enum Mixed {
    OFTEN,
    /// A fixed share of the mixes that can have several kinds, and never at a low rate.
    INDEPENDENTLY,
    /// See [FaultMix#withSeldom].
    SELDOM,
    /// None: it strikes only who asks for it.
    WHEN_ASKED
  }

  /// What the rate of a kind means.
  public enum Measure {
    /// The probability for each frame or job.
    CHANCE,
    /// How often a minute of simulated time, on average, in the whole world.
    PER_MINUTE,
    /// Follows from other kinds; it has no rate.
    CONSEQUENCE
  }
}
