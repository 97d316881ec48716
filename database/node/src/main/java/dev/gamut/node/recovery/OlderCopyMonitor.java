package dev.gamut.node.recovery;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.environment.NodeEnvironment;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.JournalMetrics;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Detects that this node's disk is outdated: a file system snapshot, or a directory that another
/// one has superseded. Such a disk is intact, but lacks votes and acknowledged writes. Runs on the
/// first loop.
///
///     report    each node periodically sends its [JournalPosition], which the others store
///     ask       a starting node identifies its disk to each peer, and queries its own last report;
///               the peer responds once it has durably recorded the disk
///     confirm   replicas communicate with a peer only after it has reported no later state
///     recover   otherwise, the node records that it is outdated and starts a new generation; if
///               its replicas already run, it restarts first
///
/// An empty replica recovers from enough peers to intersect every quorum. Each of them has recorded
/// the new disk, so the superseded one cannot complete a quorum of that partition.
///
/// File system snapshots of a cluster are not simultaneous, so after a rollback of all nodes most
/// appear outdated. That looks the same as if only some disks were reverted and the other nodes
/// restarted. A node therefore first runs a [DiskRollbackSurvey] if it appears outdated only by
/// reports that its peers have read from their journals. [RecoveredReplicas] then lets just enough
/// outdated replicas vote to form a majority that includes all intact ones.
///
/// Messages, and the store's record of a rollback, are:
///
///     report    0 · number i64 · position
///     query     1 · number i64 · position; older nodes omit the position
///     response  2 · number i64 · known u8 · position, if known · flags u8; older nodes omit flags
///     record    generation varint · first current origin varint · Rollback
public final class OlderCopyMonitor {
  /// The reserved partition id under which journal positions are exchanged.
  public static final PartitionId CHANNEL = new PartitionId(Long.MAX_VALUE - 2);

  /// How long a starting node waits for its peers to confirm its disk before it starts its
  /// replicas. The wait is not needed for safety: it avoids a restart if the disk proves outdated.
  private static final Limit PEER_WAIT_NANOS =
      new Limit("recovery.peer-wait", Duration.ofMillis(300), Duration.ZERO, Duration.ofMillis(20));

  /// For how long after startup a node rejects requests if no peer has confirmed that its disk is
  /// current. This gives distant peers time to connect.
  private static final long ISOLATION_NANOS = 4_000_000_000L;

  private static final int REPORT = 0;
  private static final int QUERY = 1;
  private static final int RESPONSE = 2;

  private static final int STORED_REPORT = 1;
  private static final int RECOVERING = 2;
  private static final int SURVEYING = 4;

  private final NodeId self;
  private final Supplier<Catalog> catalog;
  private final NodeEnvironment world;
  private final Shard first;
  private final RecoveredReplicas replicas;
  private final PeerAdmission admission;
  private final DiskReports reports;
  private final long nonce;
  private final boolean startedEmpty;

  /// The peers that have confirmed that they know of no later state of this node's disk.
  private final Set<NodeId> confirmed = new TreeSet<>();

  /// The peers that this node has asked, since the last call of [#queryPeers], whether they know a
  /// later state of its disk, which would show that the disk is an outdated copy. A message from a
  /// peer that has yet to answer triggers that question, and this set keeps further messages from
  /// repeating it.
  private final Set<NodeId> prompted = new TreeSet<>();

  /// Where the journal ended when this node started.
  private JournalPosition startPosition;

  /// Whether this node knows the generation of its disk (see `JournalPosition`), and may query its
  /// peers. False until the generation is loaded, and while a new one is being saved.
  private boolean isIdentified;

  private @Nullable DiskRollbackSurvey survey;

  /// The highest generation of this node's disk that a peer has reported. The generation rises
  /// whenever the node continues from an empty or outdated disk.
  private long reportedGeneration;

  /// Whether this node's disk was outdated, and its replicas have not all recovered.
  private boolean isRecovering;

  private boolean isRestarting;
  private long isolatedFromNanos = Long.MIN_VALUE;
  private Consumer<Boolean> doubtListener = _ -> {};
  private Consumer<NodeId> startListener = _ -> {};
  private long reportedRecords = -1;
  private long reportedPosition;

  /// Whether the journal position that this node reports to its peers must be read again. It is set
  /// when new records were written, because they may not have been durable yet when the position
  /// was read.
  private boolean isSyncPending;

  private @Nullable Runnable pendingStart;
  private Loop.@Nullable Timer timer;

  public OlderCopyMonitor(NodeContext node, RecoveredReplicas replicas, PeerAdmission admission) {
    this.self = node.settings().self();
    this.catalog = node.catalog();
    this.world = node.world();
    this.first = node.shards().first();
    this.replicas = replicas;
    this.admission = admission;
    this.reports = new DiskReports(first, world.recovered().groups().get(DiskReports.GROUP));
    this.nonce = world.entropy().nextLong();
    this.startedEmpty = replicas.isEmpty();
    this.startPosition =
        new JournalPosition(world.recovered().journalId(), 0, world.recovered().durable());
  }

  /// Sets the listener that learns whether the node must reject requests, because the data, users
  /// and settings on its disk may be outdated. That is so while it waits for the first peer to
  /// confirm its disk, and once a peer has reported a later state of it.
  public void reportDoubtTo(Consumer<Boolean> listener) {
    doubtListener = listener;
  }

  /// Sets the listener that learns of each peer that has started, possibly more than once.
  public void reportStartsTo(Consumer<NodeId> listener) {
    startListener = listener;
  }

  private void reportDoubt() {
    boolean awaitsResponse =
        confirmed.isEmpty() && first.monotonicNanos() < isolatedFromNanos && !others().isEmpty();
    doubtListener.accept(survey != null || isRestarting || awaitsResponse);
  }

  /// Checks whether the disk is an older copy, and records the result in [RecoveredReplicas].
  ///
  /// @param done called when replicas may start
  public void check(Runnable done) {
    first.store().get(StoreKeys.diskRollbacks(), note -> first.run(() -> loaded(note, done)));
  }

  private void loaded(@Nullable Bytes encoded, Runnable done) {
    OlderCopyRecord note = OlderCopyRecord.decode(encoded);
    long generation = Math.max(note.generation(), reports.generation());
    startPosition =
        new JournalPosition(startPosition.journal(), generation, startPosition.durable());
    replicas.olderBelow(note.olderBelow());
    replicas.setRollback(note.rollback());
    if (note.isRecovering()) {
      isRecovering = true;
      replicas.markOlderCopy();
    }
    if (startedEmpty) {
      supersede();
    } else {
      isolatedFromNanos = first.monotonicNanos() + ISOLATION_NANOS;
      identified();
    }
    if (startedEmpty || replicas.isOlder() || others().isEmpty()) {
      done.run();
    } else {
      pendingStart = done;
      timer =
          first
              .loop()
              .schedule(first.monotonicNanos() + PEER_WAIT_NANOS.get(), this::startReplicas);
    }
  }

  private List<NodeId> others() {
    return catalog.get().members().stream().map(Member::id).filter(id -> !id.equals(self)).toList();
  }

  private void startReplicas() {
    Runnable due = pendingStart;
    pendingStart = null;
    close();
    if (due != null) {
      due.run();
    }
  }

  private void identified() {
    isIdentified = true;
    queryPeers();
  }

  /// Asks the members that have not confirmed this node's disk, or all of them during a
  /// `DiskRollbackSurvey`, for the latest state of it that they know. Called with every heartbeat.
  public void queryPeers() {
    if (survey != null && survey.isComplete(others(), first.monotonicNanos())) {
      recoverFromOlderCopy(survey.result());
    }
    prompted.clear();
    others().stream().filter(this::needsResponse).forEach(this::query);
    reportDoubt();
  }

  /// Asks a node that has sent a message to confirm this node's disk, if necessary. `queryPeers`
  /// would miss a node that this node's catalog does not list yet.
  public void contacted(NodeId from) {
    if (needsResponse(from) && prompted.add(from)) {
      query(from);
    }
  }

  private boolean needsResponse(NodeId peer) {
    return isIdentified && (survey != null || !confirmed.contains(peer));
  }

  private void query(NodeId peer) {
    admission.announceTo(peer);
    first.send(peer, CHANNEL, 0, out -> startPosition.at(0).write(out.u8(QUERY).i64(nonce)));
  }

  /// Reports how far this node's journal has reached to the peers that have confirmed its disk as
  /// current. Other peers get no report, because they could return the new position in their
  /// confirmation, which would make the disk appear outdated.
  ///
  /// @param isCaughtUp whether all replicas have started and recovered
  public void runMaintenance(boolean isCaughtUp) {
    if (isCaughtUp && replicas.isOlder()) {
      isRecovering = false;
    }
    reports.runMaintenance();
    JournalMetrics journal = world.recovered().journal().stats();
    // Do not count the records that store peers' reports, or idle nodes would keep each other
    // writing.
    long records = journal.records() - reports.records();
    if (records > reportedRecords || isSyncPending) {
      isSyncPending = records > reportedRecords;
      reportedRecords = Math.max(records, reportedRecords);
      reportedPosition = journal.durable();
    }
    for (NodeId peer : others()) {
      if (confirmed.contains(peer)) {
        first.send(
            peer,
            CHANNEL,
            0,
            out -> startPosition.at(reportedPosition).write(out.u8(REPORT).i64(1)));
      }
    }
  }

  public void receive(NodeId from, Bytes body) {
    try {
      ByteReader in = new ByteReader(body);
      int kind = in.u8();
      long number = in.i64();
      switch (kind) {
        case REPORT -> handleReport(from, JournalPosition.read(in), number != 0);
        case QUERY ->
            handleQuery(from, number, in.remaining() > 0 ? JournalPosition.read(in) : null);
        case RESPONSE -> {
          JournalPosition last = in.bool() ? JournalPosition.read(in) : null;
          if (last != null
              && confirmed.contains(from)
              && last.generation() > startPosition.generation()) {
            superseded(from, last);
          } else if (number == nonce && needsResponse(from)) {
            boolean storesReports = in.remaining() > 0;
            handleResponse(from, last, storesReports, storesReports ? in.u8() : 0);
          }
          reportDoubt();
        }
        default -> throw new MalformedException("kind " + kind + " is not known here");
      }
    } catch (MalformedException e) {
      first.event(LogLine.of("journal-position-dropped", "from", from, "reason", e.getMessage()));
    }
  }

  /// Records how far a peer's journal has reached, unless a later position is already known. If the
  /// report comes from a disk that a newer one has replaced, responds with the later position, so
  /// that the peer learns that its disk is outdated.
  ///
  /// @param ordersDisks whether the peer's generation numbers show which of two disks is newer.
  ///   False for release 0.5.0, whose empty disks all start at generation 0
  private void handleReport(NodeId from, JournalPosition now, boolean ordersDisks) {
    JournalPosition last = reports.of(from);
    if (last == null || !now.isBefore(last) || (!ordersDisks && last.journal() != now.journal())) {
      reports.put(from, now, () -> {});
    } else if (ordersDisks && now.generation() < last.generation()) {
      respond(from, 0);
    }
  }

  /// Responds to a starting peer with the latest known state of its disk, once the disk that it
  /// identifies is durably recorded.
  ///
  /// @param disk the peer's disk; null from release 0.5.0
  private void handleQuery(NodeId from, long queryId, @Nullable JournalPosition disk) {
    startListener.accept(from);
    JournalPosition last = reports.of(from);
    if (disk != null && (last == null || last.generation() < disk.generation())) {
      reports.put(from, disk, () -> respond(from, queryId));
    } else if (reports.isSaved(from)) {
      respond(from, queryId);
    }
  }

  private void respond(NodeId to, long queryId) {
    JournalPosition last = reports.of(to);
    int flags =
        (reports.isLive(to) ? 0 : STORED_REPORT)
            | (isRecovering ? RECOVERING : 0)
            | (survey != null ? SURVEYING : 0);
    admission.announceTo(to);
    first.send(
        to,
        CHANNEL,
        0,
        out -> out.u8(RESPONSE).i64(queryId).optional(last, each -> each.write(out)).u8(flags));
  }

  private void handleResponse(
      NodeId from, @Nullable JournalPosition last, boolean storesReports, int flags) {
    boolean isTrusted = confirmed.contains(from);
    if (last != null && !isTrusted && startPosition.isBefore(last)) {
      contradicted(from, last, (flags & STORED_REPORT) != 0);
    } else if (survey == null
        && (isTrusted || !storesReports || (last != null && startPosition.isOfSameDisk(last)))) {
      confirmed.add(from);
      admission.confirm(from);
      if (confirmed.containsAll(others())) {
        startReplicas();
      }
    }
    if (survey != null) {
      survey.record(
          from, (flags & SURVEYING) != 0, (flags & RECOVERING) != 0, first.monotonicNanos());
    }
  }

  /// Handles a peer's report that, while this process was running, another process has started as
  /// the same node from a different disk. This disk is then outdated, so the node starts to recover
  /// from its peers.
  private void superseded(NodeId from, JournalPosition later) {
    reportedGeneration = Math.max(reportedGeneration, later.generation());
    recoverFromOlderCopy(new DiskRollback(List.of(), List.of(from)));
  }

  private void contradicted(NodeId from, JournalPosition later, boolean isStored) {
    reportedGeneration = Math.max(reportedGeneration, later.generation());
    if (startedEmpty || replicas.isOlder()) {
      supersede();
    } else if (!isStored) {
      recoverFromOlderCopy(new DiskRollback(List.of(), List.of(from)));
    } else {
      if (survey == null) {
        survey = new DiskRollbackSurvey(self, first.monotonicNanos());
        admission.suspend();
        close();
      }
      survey.addWitness(from);
    }
  }

  private void supersede() {
    startGeneration();
    reports.saveGeneration(startPosition.generation(), this::identified);
  }

  /// Starts a new generation of this node's disk, to distinguish it from the states that it had
  /// before. Every peer must then confirm the disk again. The generation number is at least the
  /// current time, so that it also exceeds generations that only unreachable peers know.
  private void startGeneration() {
    long next = Math.max(startPosition.generation(), reportedGeneration) + 1;
    startPosition =
        new JournalPosition(
            startPosition.journal(),
            Math.max(next, world.clock().wall().latestMillis()),
            startPosition.durable());
    isIdentified = false;
    survey = null;
    confirmed.clear();
    admission.suspend();
    close();
  }

  private void recoverFromOlderCopy(DiskRollback rollback) {
    String reason =
        "this node's disk was reverted to an older copy or has lost its latest writes: "
            + (rollback.witnesses().isEmpty() ? "another node" : rollback.witnesses().getFirst())
            + " has seen a later state";
    first.event(
        LogLine.of(
            "older-copy",
            "reason",
            reason,
            "help",
            "the missing writes are recovered from the other nodes; partitions without"
                + " another replica are served from the older copy"));
    if (!rollback.recovering().isEmpty()) {
      first.event(
          LogLine.of(
              "cluster-rolled-back",
              "reason",
              "the disks of "
                  + rollback.recovering()
                  + " are older copies too; the latest state is used"));
    }
    isRecovering = true;
    startGeneration();
    isRestarting = pendingStart == null;
    // No replica may start before the record that the disk is outdated is durable.
    write(
        new OlderCopyRecord(startPosition.generation(), OlderCopyRecord.RECOVERING, rollback),
        () -> {
          if (pendingStart != null) {
            replicas.markOlderCopy();
            replicas.setRollback(rollback);
            identified();
            startReplicas();
          } else {
            world.fatal().accept(new OlderCopyException(reason));
          }
        });
  }

  /// Called once all replicas have started. If the disk is an outdated copy, records in the store
  /// which leaderless replicas come from that copy, so that they still count as outdated after a
  /// restart, until they are rebuilt.
  public void replicasStarted() {
    reportDoubt();
    if (replicas.isOlder() && !isRestarting) {
      write(
          new OlderCopyRecord(
              startPosition.generation(), replicas.olderBelow(), replicas.rollback()),
          () -> {});
    }
  }

  private void write(OlderCopyRecord note, Runnable done) {
    Store store = first.store();
    if (store.write(new Store.Batch().put(StoreKeys.diskRollbacks(), note.encode()))
        == Store.STALLED) {
      store.onWritable(() -> write(note, done));
    } else {
      store.flush(done);
    }
  }

  public void close() {
    if (timer != null) {
      timer.cancel();
    }
  }

  /// Records in the store that the node's disk was an older copy: `generation varint · olderBelow
  /// varint · rollback`. Release 0.5.0 omits and ignores the last field.
  ///
  /// @param generation see [JournalPosition#generation]
  /// @param olderBelow leaderless replicas with an origin below this come from the older copy,
  ///   until they are rebuilt; 0 while it is not known which replicas the node had
  private record OlderCopyRecord(long generation, long olderBelow, DiskRollback rollback) {
    static final long RECOVERING = 0;
    private static final OlderCopyRecord NONE = new OlderCopyRecord(0, 1, DiskRollback.NONE);

    static OlderCopyRecord decode(@Nullable Bytes encoded) {
      if (encoded == null) {
        return NONE;
      }
      try {
        ByteReader in = new ByteReader(encoded);
        return new OlderCopyRecord(
            in.varint(),
            in.varint(),
            in.remaining() > 0 ? DiskRollback.read(in) : DiskRollback.NONE);
      } catch (MalformedException e) {
        throw new IllegalStateException("the note of an older copy cannot be read", e);
      }
    }

    Bytes encode() {
      ByteWriter out = new ByteWriter().varint(generation).varint(olderBelow);
      rollback.write(out);
      return out.take();
    }

    boolean isRecovering() {
      return olderBelow == RECOVERING;
    }
  }
}
