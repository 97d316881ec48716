package dev.gamut.node;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.NameChangePrerequisites;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.catalog.FormerWrites;
import dev.gamut.node.catalog.NameDeparture;
import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.wire.CatalogChange.ReportSequences;
import dev.gamut.wire.FindFormerWrite;
import dev.gamut.wire.FindFormerWrite.Verdict;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Result;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Prevents a retried write from being applied twice after its table is dropped, renamed or
/// replaced. This node reports the write numbers that it has seen in such a table to the catalog's
/// group ([FormerWrites]). It also tells clients whether the former table may have applied a given
/// write. Runs on the first loop, except for [#record].
final class SequenceReports {
  private static final int PAGE_BYTES = 64 << 10;
  private static final long RESEND_NANOS = 500_000_000;
  private static final long LAST_ATTEMPT_NANOS = 1_000_000_000;

  private static final RarePath SHORT_PAGE = new RarePath("catalog.short-sequence-report");

  private final NodeContext node;
  private final Shard first;
  private final CatalogProposals proposals;
  private final MemberLiveness liveness;
  private final Collection<RegisteredReplica> replicas;
  private final List<ReceivedWriteNumbers> received;
  private final Map<Long, Report> reports = new TreeMap<>();
  private final RetainedTables retained;
  private final Runnable whenReleased;
  private @Nullable FormerWrites former;
  private Loop.@Nullable Timer timer;
  private boolean isServing;

  private static final class Report {
    final SortedMap<Long, SequenceWindow> clients = new TreeMap<>();
    int waitingLoops;

    /// Whether the report has all write numbers that this node applied in the table. It is false if
    /// a replica was read before it had reapplied its log after a restart.
    boolean isComplete;

    /// By client, the numbers of the writes that were still in flight when this node collected its
    /// report for a dropped, renamed or replaced table. Unless the table was locked, it can still
    /// apply them, so its replicas are read a second time before the report's last page is sent.
    /// Writes that are in flight even then are reported as applied.
    final SortedMap<Long, SequenceWindow> pending = new TreeMap<>();

    boolean isRepeated;
  }

  /// Creates the component that reports this node's write numbers to the catalog.
  ///
  /// @param replicas a live view of this node's replicas
  /// @param whenReleased called when the replicas of a table in `retained` may be removed
  SequenceReports(
      NodeContext node,
      CatalogProposals proposals,
      MemberLiveness liveness,
      Collection<RegisteredReplica> replicas,
      RetainedTables retained,
      Runnable whenReleased) {
    this.retained = retained;
    this.whenReleased = whenReleased;
    this.node = node;
    this.first = node.shards().first();
    this.proposals = proposals;
    this.liveness = liveness;
    this.replicas = replicas;
    this.received = node.shards().all().stream().map(_ -> new ReceivedWriteNumbers()).toList();
  }

  void start(FormerWrites state) {
    former = state;
  }

  /// Records that all replicas have started after this node's startup. Reports of write numbers
  /// that were collected before then count as incomplete, because they may have missed a replica.
  void serve() {
    isServing = true;
  }

  /// Records the write number of a client's request that is passed to a replica. Call on that
  /// replica's loop.
  ///
  /// @return the call to pass to the replica
  NodeCall record(NodeCall call, Replica replica, Shard shard) {
    return WriteName.of(call.request().envelope().operation()).isOfCaller()
            && replica.coordinatesWrites()
        ? received.get(shard.index()).record(call, replica.descriptor().table())
        : call;
  }

  void answer(NodeCall call, FindFormerWrite write) {
    Catalog catalog = node.catalog().get();
    Verdict verdict =
        former == null || former.isLoading() || catalog.version() < write.catalogVersion()
            ? null
            : former.find(
                write, catalog, each -> catalog.member(each) == null || cannotReport(each, call));
    if (verdict == null) {
      call.refuseForNow(
          Result.Reason.RECOVERING,
          "the nodes have not yet reported the writes to the previous table named " + write.name());
    } else {
      call.answer(new Result.Changed(verdict.ordinal()), null);
    }
  }

  /// Returns whether to stop waiting for a peer to report the write numbers that it saw in a
  /// dropped or renamed table, and respond to the client that asks about one of them. That is so if
  /// the peer is down, or is unreachable and the request is about to time out. The client must
  /// learn before its deadline that the former table may have applied its write, and that it needs
  /// a new ID.
  private boolean cannotReport(NodeId peer, NodeCall call) {
    long leftNanos = call.deadlineNanos() - first.monotonicNanos();
    return liveness.isDown(peer)
        || (leftNanos < first.time().withRoundTrips(LAST_ATTEMPT_NANOS, 2)
            && !peer.equals(node.settings().self())
            && first.reachability().isUnreachable(peer, Long.MAX_VALUE));
  }

  /// Starts to report to the catalog which write numbers this node has seen in each dropped,
  /// renamed or replaced table that awaits such a report. Must be called before the table's
  /// replicas are removed, because it reads them.
  void follow() {
    for (NameDeparture departure : awaited()) {
      retained.add(departure);
      if (!reports.containsKey(departure.number())) {
        collect(departure);
      }
    }
    if (timer == null && !(reports.isEmpty() && retained.tables().isEmpty())) {
      long dueNanos = first.monotonicNanos() + first.time().withRoundTrips(RESEND_NANOS, 2);
      timer = first.loop().schedule(dueNanos, this::retry);
    }
  }

  private List<NameDeparture> awaited() {
    long version = node.catalog().get().version();
    return requireNonNull(former).awaiting(node.settings().self()).stream()
        .filter(each -> each.version() <= version)
        .toList();
  }

  private void retry() {
    timer = null;
    if (!requireNonNull(former).isLoading()) {
      List<NameDeparture> awaited = awaited();
      reports.keySet().retainAll(awaited.stream().map(NameDeparture::number).toList());
      awaited.forEach(this::retry);
      if (isServing
          && retained.release(awaited, table -> isRead(table, awaited), first.monotonicNanos())) {
        whenReleased.run();
      }
    }
    follow();
  }

  private void retry(NameDeparture departure) {
    Report report = reports.get(departure.number());
    if (report == null || report.waitingLoops > 0) {
      return;
    }
    TableId table = departure.table();
    if (!report.isComplete
        && (!isServing || retained.get(table) != null || !replicasOf(table).isEmpty())) {
      collect(departure);
    } else if (needsRepeat(departure, report)) {
      report.isRepeated = true;
      collect(departure, report);
    } else {
      send(departure, report);
    }
  }

  private boolean isRead(TableId table, List<NameDeparture> awaited) {
    return awaited.stream()
        .filter(departure -> departure.table().equals(table))
        .map(departure -> reports.get(departure.number()))
        .allMatch(report -> report != null && report.isComplete && report.waitingLoops == 0);
  }

  private boolean needsRepeat(NameDeparture departure, Report report) {
    Table current = node.catalog().get().table(departure.table());
    Table table = current == null ? retained.get(departure.table()) : current;
    return !report.pending.isEmpty()
        && !report.isRepeated
        && table != null
        && !NameChangePrerequisites.isLockable(table.spec());
  }

  private List<RegisteredReplica> replicasOf(TableId table) {
    return replicas.stream().filter(each -> each.descriptor.table().equals(table)).toList();
  }

  private void collect(NameDeparture departure) {
    Report report = new Report();
    report.isComplete = isServing;
    reports.put(departure.number(), report);
    collect(departure, report);
  }

  private void collect(NameDeparture departure, Report report) {
    report.waitingLoops = received.size();
    for (Shard shard : node.shards().all()) {
      Map<PartitionId, RegisteredReplica> ofLoop = new TreeMap<>();
      replicasOf(departure.table()).forEach(each -> ofLoop.put(each.descriptor.id(), each));
      ofLoop.keySet().removeIf(partition -> node.shards().of(partition) != shard);
      shard.run(
          () -> {
            Report part = read(shard, departure.table(), ofLoop);
            first.loop().post(() -> collected(departure, report, part));
          });
    }
  }

  /// Collects one shard's part of the report of a table's write numbers. Runs on that shard's loop.
  private Report read(Shard shard, TableId table, Map<PartitionId, RegisteredReplica> ofLoop) {
    Report part = new Report();
    part.isComplete = true;
    received.get(shard.index()).listPending(table, addingTo(part.pending));
    BiConsumer<Long, SequenceWindow> add = addingTo(part.clients);
    received
        .get(shard.index())
        .list(table, (client, used) -> add.accept(MigratedWriteOutcomes.ATTEMPTED + client, used));
    ofLoop.forEach(
        (partition, registered) -> {
          registered.machine.listSequences(add);
          Replica replica = shard.replicas().get(partition);
          if (replica != null) {
            NodeStatus.ReplicaStatus status = replica.status();
            part.isComplete &=
                !replica.isReplaying()
                    && status.applied() >= Math.min(registered.recoveredIndex, status.last());
          }
        });
    return part;
  }

  private static BiConsumer<Long, SequenceWindow> addingTo(Map<Long, SequenceWindow> clients) {
    return (client, used) -> clients.merge(client, used, SequenceWindow::union);
  }

  private void collected(NameDeparture departure, Report report, Report part) {
    part.clients.forEach(addingTo(report.clients));
    report.isComplete &= part.isComplete;
    part.pending.forEach(addingTo(report.isRepeated ? report.clients : report.pending));
    if (--report.waitingLoops == 0 && report.isComplete) {
      send(departure, report);
    }
  }

  private void send(NameDeparture departure, Report report) {
    departure.retainNew(report.clients, node.catalog().get().instance());
    SortedMap<Long, SequenceWindow> page = new TreeMap<>();
    int left = SHORT_PAGE.isTaken() ? 1 : PAGE_BYTES;
    for (Map.Entry<Long, SequenceWindow> each : report.clients.entrySet()) {
      if (left > 0) {
        SequenceWindow head = each.getValue().head(left);
        page.put(each.getKey(), head);
        left -= head.sizeBytes();
      }
    }
    ReportSequences.Page last =
        report.isComplete && !retained.lacksReplica(departure.table())
            ? ReportSequences.Page.LAST
            : ReportSequences.Page.LOST;
    boolean hasMore = !page.equals(report.clients) || needsRepeat(departure, report);
    proposals.submit(
        new ReportSequences(
            departure.number(),
            node.settings().self(),
            hasMore ? ReportSequences.Page.MORE : last,
            page));
  }

  void close() {
    if (timer != null) {
      timer.cancel();
    }
  }
}
