package dev.gamut.node.request;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.DurationHistogram;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.Request;
import dev.gamut.wire.SlowRequest;
import dev.gamut.wire.SlowRequestDetails;
import dev.gamut.wire.SlowRequestTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records the request latencies of each table, and the slowest requests of the last ten minutes.
/// Confined to one event loop.
public final class TableLatencies {
  /// The number of tables with a latency histogram of their own. Further tables share [#OTHERS],
  /// because each histogram enlarges every response of the metrics endpoint.
  private static final Limit TABLES_MAX = new Limit("request.timed-tables", 50, 0, 2);

  /// The id under which the tables without their own histogram are recorded. No table has this id.
  public static final TableId OTHERS = new TableId(Integer.MAX_VALUE);

  /// Slow requests retained per table, so that one table cannot hide the others.
  private static final int SLOW_PER_TABLE_MAX = 10;

  private static final int SLOW_MAX = 50;

  /// The minimum latency of a slow request.
  public static final long SLOW_NANOS_MIN = 10_000_000;

  private static final Limit SLOW_RETENTION_NANOS =
      new Limit(
          "request.slow-retention",
          Duration.ofSeconds(600),
          Duration.ofSeconds(1),
          Duration.ofSeconds(10));

  private final Map<TableId, DurationHistogram> times = new TreeMap<>();

  /// The histogram of each table, indexed by table id because every request looks it up.
  private final List<@Nullable DurationHistogram> byTableId = new ArrayList<>();

  private final List<Slow> slowest = new ArrayList<>(SLOW_MAX);

  /// For each table, the latency of the request that was last evicted from the list of its slowest
  /// requests. A faster request is not added, because it would be evicted too. This saves work
  /// under overload, when every request is slow.
  private final Map<TableId, Long> evictedNanos = new TreeMap<>();

  private Map<TableId, TableSpec> specs = Map.of();

  /// A slow request.
  ///
  /// @param endedNanos when it completed, on the monotonic clock
  public record Slow(
      TableId id,
      SlowRequestTable table,
      SlowRequest request,
      SlowRequestDetails details,
      long nanos,
      long endedNanos) {}

  /// Records the latency of a completed request in its table's histogram.
  ///
  /// @param table null if the table is unknown, or the request is for the catalog
  void answered(@Nullable TableId table, Request request, long nanos) {
    if (table == null || !request.operation().kind().isTimed()) {
      return;
    }
    int number = table.value();
    DurationHistogram known = number < byTableId.size() ? byTableId.get(number) : null;
    (known == null ? find(table) : known).add(nanos);
  }

  private DurationHistogram find(TableId table) {
    boolean isOwn = times.containsKey(table) || !TABLES_MAX.isReachedBy(times.size());
    DurationHistogram known =
        times.computeIfAbsent(isOwn ? table : OTHERS, _ -> new DurationHistogram());
    while (byTableId.size() <= table.value()) {
      byTableId.add(null);
    }
    byTableId.set(table.value(), known);
    return known;
  }

  /// Records a request that took at least [#SLOW_NANOS_MIN].
  ///
  /// @param table null if the table is unknown, or the request is for the catalog
  public void slow(
      @Nullable TableId table,
      Request request,
      SlowRequestDetails details,
      long startNanos,
      long nowNanos) {
    TableSpec spec = table == null ? null : specs.get(table);
    if (table == null || spec == null || !request.operation().kind().isTimed()) {
      return;
    }
    long nanos = nowNanos - startNanos;
    expireSlow(nowNanos);
    if (nanos <= evictedNanos.getOrDefault(table, 0L)) {
      return;
    }
    SlowRequest slow =
        new SlowRequest(
            request.operation().kind(),
            request.envelope().partition(),
            ReportedKeySelector.of(table, request.operation()).copy());
    // The status shows each operation and key once, so repetitions must not fill the list.
    slowest.removeIf(each -> each.request.equals(slow) && each.nanos < nanos);
    if (slowest.stream().noneMatch(each -> each.request.equals(slow))) {
      SlowRequestTable named = new SlowRequestTable(visibleName(spec), spec.partitionBy());
      slowest.add(new Slow(table, named, slow, details, nanos, nowNanos));
      slowest.sort(Comparator.comparingLong(Slow::nanos).reversed());
      evict();
    }
  }

  /// Returns the name by which users know a table. For a table that a migration has replaced, this
  /// is the name of its successor. That matters for a request that waited for the cutover, because
  /// its own table has an internal name by the time it completes.
  private String visibleName(TableSpec table) {
    TableId successor = TableState.of(table).successor();
    TableSpec current = successor == null ? null : specs.get(successor);
    return current == null ? table.name() : visibleName(current);
  }

  /// Limits the recorded slow requests. If one table, or all tables together, have too many, drops
  /// the fastest one of the table that has the most.
  private void evict() {
    Map<TableId, Integer> counts = new TreeMap<>();
    Slow surplus = slowest.getFirst();
    int most = 0;
    for (Slow each : slowest) {
      int count = counts.merge(each.id, 1, Integer::sum);
      if (count >= most) {
        most = count;
        surplus = each;
      }
    }
    if (most > SLOW_PER_TABLE_MAX || slowest.size() > SLOW_MAX) {
      slowest.remove(surplus);
      evictedNanos.put(surplus.id, surplus.nanos);
    }
  }

  public void expireSlow(long nowNanos) {
    if (slowest.removeIf(slow -> SLOW_RETENTION_NANOS.isExceededBy(nowNanos - slow.endedNanos))) {
      evictedNanos.clear();
    }
  }

  /// Sets the tables of the current catalog. Dropped tables lose their histograms but keep their
  /// slow requests.
  public void setTables(Map<TableId, TableSpec> tables) {
    specs = tables;
    times.keySet().removeIf(table -> !table.equals(OTHERS) && !tables.containsKey(table));
    byTableId.clear();
  }

  void add(TableLatencies other) {
    other.times.forEach(
        (table, more) -> times.computeIfAbsent(table, _ -> new DurationHistogram()).add(more));
    slowest.addAll(other.slowest);
  }

  public Map<TableId, DurationHistogram> byTable() {
    return times;
  }

  public List<Slow> slowest() {
    return slowest;
  }
}
