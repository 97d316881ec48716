package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.LossReports;
import dev.gamut.model.LostValue;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableState;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lists a table's lost values by merging the conflict ledgers of its replicas and handoff nodes. A
/// ledger is a node's record of values that lost to concurrent writes or in a failover. Most
/// conflicts are recorded by several nodes, but even a short ledger may have entries that no other
/// has. The list includes the tables that migrations have replaced by this one; see [LossReports].
///
/// Every ledger is read newest first, so a merge needs only one page of each in memory. A conflict
/// that several nodes have recorded is listed with the latest time.
final class ConflictListingRun {
  private static final int PAGES_BYTES_MAX = 8 << 20;
  private static final int PAGE_BYTES_MIN = 4 << 10;
  private static final int PAGE_BYTES_MAX = 256 << 10;

  /// An unresponsive node can use at most the remaining time divided by this.
  private static final int PATIENCE_PARTS = 4;

  private static final Limit FIRST_PAGE_BYTES_MAX =
      new Limit("client.conflicts-short-page", PAGE_BYTES_MAX, 1, 200);

  private final OperationDispatcher dispatcher;
  private final Catalog catalog;
  private final List<Table> tables;
  private final long deadlineNanos;
  private final @Nullable Key wanted;
  private final int countMax;
  private final List<Source> sources = new ArrayList<>();
  private final Map<Loss, Reply.Conflict> found = new LinkedHashMap<>();
  private final TreeMap<NodeId, String> silent = new TreeMap<>();
  private final List<Reply.Shortage> shortages = new ArrayList<>();
  private final Map<TableId, Optional<Version>> laterWrites =
      new TreeMap<>(Comparator.comparingInt(TableId::value));

  /// Whether any node has permitted the caller to read its ledger.
  private boolean isAllowed;

  /// A missing privilege, which fails the call unless some node has permitted the read.
  private Reply.@Nullable Failed forbidden;

  /// Identifies a lost value across ledgers.
  private record Loss(Bytes encodedKey, Dot dot) {}

  /// The read position and current page of one replica's ledger.
  private static final class Source {
    final NodeId node;
    final PartitionId partition;
    final PartitionBy order;
    final Table table;
    final ArrayDeque<Result.ConflictEntry> page = new ArrayDeque<>();

    /// The cursor for the next page; 0 after the last page.
    long below = Long.MAX_VALUE;

    Source(NodeId node, PartitionId partition, Table table) {
      this.table = table;
      this.order = table.spec().partitionBy();
      this.node = node;
      this.partition = partition;
    }

    boolean needsPage() {
      return page.isEmpty() && below > 0;
    }
  }

  private ConflictListingRun(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      Call.GetConflicts call,
      List<Table> tables) {
    this.dispatcher = dispatcher;
    this.deadlineNanos = context.deadlineNanos();
    this.catalog = requireNonNull(dispatcher.catalog().view()).catalog();
    this.tables = tables;
    this.countMax = call.countMax();
    this.wanted = call.key();
  }

  static void start(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      Call.GetConflicts call,
      TableView table) {
    start(dispatcher, context, call, table, null);
  }

  static void refresh(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      MigrationCall.RefreshLoss call,
      TableView table) {
    var list =
        new Call.GetConflicts(
            call.table(), call.known().key(), Integer.MAX_VALUE, call.timeoutNanos());
    start(dispatcher, context, list, table, call.known());
  }

  private static void start(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      Call.GetConflicts call,
      TableView table,
      Reply.@Nullable Conflict known) {
    Catalog catalog = requireNonNull(dispatcher.catalog().view()).catalog();
    List<Table> tables = LossReports.ofNewestKind(catalog, table.table());
    Reply.Failed wrong =
        tables.isEmpty() ? ClientErrorMessages.noLedger(table.table().spec()) : null;
    if (wrong == null) {
      ConflictListingRun run = new ConflictListingRun(dispatcher, context, call, tables);
      dispatcher
          .steps()
          .start(() -> known == null ? run.merge() : run.update(known), context.done());
    } else {
      context.reply(wrong);
    }
  }

  private void addSources(Table table) {
    PartitionBy order = table.spec().partitionBy();
    for (PartitionDescriptor partition : table.partitions()) {
      if (wanted == null || partition.holds(wanted.encodedKey(order))) {
        partition.participants().forEach(n -> sources.add(new Source(n, partition.id(), table)));
      }
    }
  }

  /// Refreshes a known lost value. If it belongs to a table that a migration has replaced, only the
  /// later writes of its key are looked up, because that table's list of losses has no index by
  /// key. Otherwise the ledgers are merged as usual.
  private Reply update(Reply.Conflict known) {
    long origin = known.lost().dot().origin();
    for (Table table : tables) {
      if (TableState.of(table).isReplaced()
          && table.partitions().stream().anyMatch(each -> each.origin() == origin)) {
        Bytes encodedKey = known.key().encodedKey(table.spec().partitionBy());
        LostValue value =
            withLaterWrites(table, new LostValue(encodedKey, known.lost(), known.winner()));
        Reply.Conflict updated =
            new Reply.Conflict(known.key(), value.lost(), known.winner(), known.foundMillis());
        return new Reply.Conflicts(List.of(updated), List.of(), List.of());
      }
    }
    return merge();
  }

  private Reply merge() {
    tables.forEach(this::addSources);
    while (found.size() < countMax || needsOtherCopies()) {
      // A page that is filtered by key can be empty and have a successor.
      while (sources.stream().anyMatch(Source::needsPage)) {
        readPages();
      }
      Source newest = null;
      for (Source source : sources) {
        if (!source.page.isEmpty() && (newest == null || isNewer(source, newest))) {
          newest = source;
        }
      }
      if (newest == null) {
        break;
      }
      take(newest);
    }
    return answer();
  }

  /// Returns whether a listing of one key must continue beyond its count limit. Another node's
  /// entry for a listed value may show that the key was written again later, which affects whether
  /// the value can be restored.
  private boolean needsOtherCopies() {
    return wanted != null
        && !tables.getFirst().spec().strategy().ordersWrites()
        && found.values().stream()
            .anyMatch(each -> LostValue.Absence.of(each.lost()) != LostValue.Absence.LATER_WRITE);
  }

  /// Reads the next page of each ledger that has nothing left to compare.
  private void readPages() {
    List<Source> empty = sources.stream().filter(Source::needsPage).toList();
    List<Reply> replies = dispatcher.steps().sequence().awaitAll(empty, this::ask);
    for (int i = 0; i < replies.size(); i++) {
      answered(empty.get(i), replies.get(i));
    }
  }

  private void ask(Source source, Consumer<Reply> answer) {
    int bytes = Math.clamp(PAGES_BYTES_MAX / sources.size(), PAGE_BYTES_MIN, PAGE_BYTES_MAX);
    Operation.GetConflicts question =
        new Operation.GetConflicts(
            source.partition,
            wanted == null ? null : wanted.encodedKey(source.order),
            source.below,
            found.size() < countMax
                ? Math.min(countMax, Limits.PAGE_COUNT_MAX)
                : Limits.PAGE_COUNT_MAX,
            source.below == Long.MAX_VALUE ? FIRST_PAGE_BYTES_MAX.cap(bytes) : bytes);
    askNode(source.node, question, answer);
  }

  private void askNode(NodeId node, Operation.NodeRead question, Consumer<Reply> answer) {
    CatalogView view = dispatcher.catalog().view();
    RequestChannel peer = view == null ? null : view.nodeOrNull(node);
    if (peer == null) {
      answer.accept(
          Reply.Failed.of(
              Failure.Reason.UNAVAILABLE, "the node is no longer a member of the cluster"));
      return;
    }
    long now = dispatcher.now();
    long share = Math.max(1, (deadlineNanos - now) / PATIENCE_PARTS);
    // A new TLS connection and its first response take four round trips.
    long deadline = Math.min(deadlineNanos, dispatcher.channels().withRoundTrips(now + share, 4));
    dispatcher.sendToNode(peer, question, deadline, answer);
  }

  private void answered(Source source, Reply reply) {
    switch (reply) {
      case Reply.Part(Result.ConflictsResult page) -> {
        isAllowed = true;
        boolean isFirst = source.below == Long.MAX_VALUE;
        source.page.addAll(page.conflicts());
        source.below = page.below();
        if (isFirst && page.dropped() > 0) {
          shortages.add(new Reply.Shortage(source.node, page.dropped(), page.droppedMillis()));
        }
      }
      case Reply.Failed failed -> {
        if (failed.failure().reason() == Failure.Reason.FORBIDDEN) {
          forbidden = failed;
        }
        fail(source, failed.failure().message());
      }
      default -> fail(source, "the node sent an unexpected response");
    }
  }

  private void fail(Source source, String lastError) {
    source.below = 0;
    silent.putIfAbsent(source.node, lastError);
  }

  private static boolean isNewer(Source one, Source other) {
    return one.page.element().millis() > other.page.element().millis();
  }

  private void take(Source source) {
    Result.ConflictEntry noted = source.page.remove();
    Bytes at = noted.value().encodedKey();
    Loss loss = new Loss(at, noted.value().lost().dot());
    Reply.Conflict known = found.get(loss);
    if (known == null && found.size() >= countMax) {
      return;
    }
    try {
      Key key = Key.fromEncodedKey(source.order, at);
      Reply.Conflict conflict =
          new Reply.Conflict(
              key,
              withLaterWrites(source.table, noted.value()).lost(),
              noted.value().winner(),
              noted.millis());
      // Prefer an entry that shows a later delete of the key, which a lagging replica's entry
      // lacks.
      if (known == null || conflict.wasDeletedSince()) {
        found.put(loss, conflict);
      } else if (isMoreExact(conflict, known)) {
        found.put(
            loss, new Reply.Conflict(key, conflict.lost(), known.winner(), known.foundMillis()));
      }
    } catch (MalformedException e) {
      fail(source, "the node sent an invalid key: " + e.getMessage());
    }
  }

  /// Returns whether ledger entry `one` should replace `other` because it says more about later
  /// writes of the key. A replica knows those writes, but a handoff node does not.
  private static boolean isMoreExact(Reply.Conflict one, Reply.Conflict other) {
    return LostValue.Absence.of(one.lost()) == LostValue.Absence.LATER_WRITE
        || LostValue.Absence.of(other.lost()) == LostValue.Absence.UNKNOWN;
  }

  /// Records in a lost value of a replaced table whether its key was written again in the tables
  /// that succeeded it. Only restoring a value needs this, and that lists a single key, so listings
  /// of all keys skip the lookup.
  private LostValue withLaterWrites(Table table, LostValue value) {
    if (!TableState.of(table).isReplaced()
        || LostValue.Absence.of(value.lost()) == LostValue.Absence.LATER_WRITE
        || !catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return value;
    }
    Version latest =
        laterWrites.computeIfAbsent(table.id(), unused -> findLaterWrite(table)).orElse(null);
    if (table.spec().strategy().ordersWrites()) {
      return latest == null
          ? value
          : value.with(
              latest.compareTo(value.lost().version()) > 0
                  ? LostValue.Absence.LATER_WRITE
                  : LostValue.Absence.UNCHANGED_IN_SUCCESSORS);
    }
    if (latest == null) {
      return value.with(LostValue.Absence.UNKNOWN);
    }
    return latest.compareTo(value.winner()) > 0 ? value.with(LostValue.Absence.LATER_WRITE) : value;
  }

  private Optional<Version> findLaterWrite(Table table) {
    return Optional.ofNullable(wanted)
        .map(
            key ->
                new MigratedWriteLookup(dispatcher, catalog, key, this::askNode, deadlineNanos)
                    .after(table));
  }

  private Reply answer() {
    if (forbidden != null && !isAllowed) {
      return forbidden;
    }
    List<Reply.Silence> silences = new ArrayList<>();
    silent.forEach((node, lastError) -> silences.add(new Reply.Silence(node, lastError)));
    List<Reply.Conflict> latestFirst = new ArrayList<>(found.values());
    latestFirst.sort(Comparator.comparing(Reply.Conflict::winner).reversed());
    return new Reply.Conflicts(latestFirst, silences, shortages);
  }
}
