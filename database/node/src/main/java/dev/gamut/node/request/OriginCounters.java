package dev.gamut.node.request;

import dev.gamut.model.Catalog;
import dev.gamut.model.Priority;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestOrigin;
import dev.gamut.wire.TableUse;
import dev.gamut.wire.TransactionRequest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the requests of applications to each table by the site that they come from
/// ([RequestOrigin]), so that a home site can be suggested. Not thread-safe.
///
/// Only requests that need a leader are counted, because no others depend on its location. The
/// counts cover the current and the previous window of five minutes. Memory is bounded by the
/// catalog: four counters for each table and site, and none in a cluster with one site.
public final class OriginCounters {
  static final long WINDOW_NANOS = 300_000_000_000L;

  private List<String> sites = List.of();
  private Map<TableId, TableCounts> tables = Map.of();

  /// Numbers the transactions, so that each counts once for a table in which it has several keys.
  private long transaction;

  /// The counters of one table: for each origin, its reads and then its writes.
  private static final class TableCounts {
    private final long[] current;
    private final long[] previous;
    private long window;
    private long transaction;

    TableCounts(int origins) {
      current = new long[2 * origins];
      previous = new long[2 * origins];
    }

    void add(int origin, boolean isRead, long nowNanos) {
      rotate(nowNanos);
      int slot = 2 * (2 * origin < current.length ? origin : RequestOrigin.UNKNOWN);
      current[isRead ? slot : slot + 1]++;
    }

    void rotate(long nowNanos) {
      long now = Math.floorDiv(nowNanos, WINDOW_NANOS);
      if (now == window) {
        return;
      }
      if (now == window + 1) {
        System.arraycopy(current, 0, previous, 0, current.length);
      } else {
        Arrays.fill(previous, 0);
      }
      Arrays.fill(current, 0);
      window = now;
    }

    RequestOrigin.Counts of(int origin) {
      int slot = 2 * origin;
      return new RequestOrigin.Counts(
          current[slot] + previous[slot], current[slot + 1] + previous[slot + 1]);
    }
  }

  /// Adapts to the tables and sites of a catalog. A change of the sites resets all counts.
  public void follow(Catalog catalog) {
    List<String> changed = RequestOrigin.sites(catalog);
    Map<TableId, TableCounts> retained = changed.equals(sites) ? tables : Map.of();
    sites = changed;
    tables = new HashMap<>();
    for (Table table : catalog.tables().values()) {
      StrategyKind strategy = table.spec().strategy();
      if (!sites.isEmpty() && strategy.ordersWrites() && strategy.isReplicated()) {
        TableCounts counts = retained.get(table.id());
        tables.put(table.id(), counts == null ? new TableCounts(sites.size() + 1) : counts);
      }
    }
  }

  /// Counts a request that this node has served, unless it is internal.
  void served(TableId table, Request request, long nowNanos) {
    Operation operation = request.operation();
    int origin = RequestOrigin.of(request.envelope());
    if (tables.isEmpty()
        || origin == RequestOrigin.NOT_COUNTED
        || !RequestOrigin.isCounted(operation)
        || !isOfApplication(request)) {
      return;
    }
    if (operation instanceof Operation.OfTransaction(TransactionRequest.Submitted submitted)) {
      transaction++;
      for (TransactionRequest.Step step : submitted.steps()) {
        TableCounts counts = tables.get(step.table());
        if (counts != null && counts.transaction != transaction) {
          counts.transaction = transaction;
          counts.add(origin, false, nowNanos);
        }
      }
      return;
    }
    boolean isRead = operation instanceof Operation.Read;
    if (!isRead || needsLeader(request.envelope())) {
      add(table, origin, isRead, nowNanos);
    }
  }

  private static boolean isOfApplication(Request request) {
    long use = request.envelope().use();
    return use == 0
        ? request.operation() instanceof Operation.OfLocks
            || request.envelope().priority() != Priority.CONTROL
        : TableUse.isOfApplication(use);
  }

  /// Returns whether the leader serves a read. Its client has applied the table's default level.
  private static boolean needsLeader(Envelope envelope) {
    return switch (envelope.level().rungs().getFirst().kind()) {
      case LINEARIZABLE, OF_TABLE, CAUSAL -> true;
      case ATOMIC, REGULAR, BOUNDED, SESSION, EVENTUAL -> false;
    };
  }

  /// Counts a request of an application that needs a leader of the table.
  public void add(TableId table, int origin, boolean isRead, long nowNanos) {
    TableCounts counts = tables.get(table);
    if (counts != null) {
      counts.add(origin, isRead, nowNanos);
    }
  }

  /// Adds the recent counts to the figures of a node's status.
  public void addFigures(Map<String, Long> figures, long nowNanos) {
    figures.put(RequestOrigin.COUNTED_FIGURE, 1L);
    tables.forEach(
        (table, counts) -> {
          counts.rotate(nowNanos);
          for (int origin = 0; origin <= sites.size(); origin++) {
            String site = origin == RequestOrigin.UNKNOWN ? "" : sites.get(origin - 1);
            RequestOrigin.put(table, site, counts.of(origin), figures);
          }
        });
  }
}
