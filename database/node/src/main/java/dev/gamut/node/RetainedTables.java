package dev.gamut.node;

import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.catalog.NameDeparture;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Tracks the dropped or replaced tables whose replicas this node retains until the catalog has its
/// report of their write numbers ([SequenceReports]). No other node may know those numbers, and a
/// node that was down or crashes meanwhile must read them from its disk. Runs on the first loop.
final class RetainedTables {
  /// How long a table's replicas may take to reapply their logs. Writes to the next table of that
  /// name may be waiting for the report.
  private static final long REPLAY_NANOS = 30_000_000_000L;

  private final BooleanSupplier isDiskUnwritable;
  private final Map<TableId, Retention> retentions = new TreeMap<>();

  private static final class Retention {
    /// The table, or null once its replicas may be removed.
    @Nullable Table table;

    /// When the time to reapply the logs ends, or null until the first call of [#release].
    @Nullable Long endNanos;

    boolean lacksReplica;

    Retention(Table table) {
      this.table = table;
    }
  }

  RetainedTables(BooleanSupplier isDiskUnwritable) {
    this.isDiskUnwritable = isDiskUnwritable;
  }

  /// Retains the table of a departure that awaits this node's report, if it has a definition.
  void add(NameDeparture departure) {
    Table table = departure.definition();
    if (table != null) {
      retentions.computeIfAbsent(table.id(), _ -> new Retention(table));
    }
  }

  /// Ends the retention of the tables that are reported, or that could not be read in time. An
  /// unwritable disk also ends it, because the report may need the table's space. Returns whether
  /// any ended.
  ///
  /// @param awaited the departures that still await this node's report
  /// @param isRead whether a table's write numbers have been read completely
  boolean release(List<NameDeparture> awaited, Predicate<TableId> isRead, long nowNanos) {
    int before = tables().size();
    Set<TableId> unreported =
        awaited.stream().map(NameDeparture::table).collect(Collectors.toSet());
    retentions.keySet().retainAll(unreported);
    for (Map.Entry<TableId, Retention> entry : retentions.entrySet()) {
      Retention each = entry.getValue();
      if (each.endNanos == null) {
        each.endNanos = nowNanos + REPLAY_NANOS;
      } else if (isDiskUnwritable.getAsBoolean()
          || (nowNanos >= each.endNanos && !isRead.test(entry.getKey()))) {
        each.table = null;
      }
    }
    return tables().size() < before;
  }

  List<Table> tables() {
    return retentions.values().stream().flatMap(each -> Stream.ofNullable(each.table)).toList();
  }

  /// Returns a table if it is retained, or else null.
  @Nullable Table get(TableId table) {
    Retention retention = retentions.get(table);
    return retention == null ? null : retention.table;
  }

  /// Records that one of this node's replicas of a retained table is damaged or already removed.
  void markReplicaGone(TableId table) {
    Retention retention = retentions.get(table);
    if (retention != null) {
      retention.lacksReplica = true;
    }
  }

  /// Returns whether [#markReplicaGone] was called, so that the table's report is incomplete.
  boolean lacksReplica(TableId table) {
    Retention retention = retentions.get(table);
    return retention != null && retention.lacksReplica;
  }
}
