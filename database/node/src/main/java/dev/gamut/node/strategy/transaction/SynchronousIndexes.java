package dev.gamut.node.strategy.transaction;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.IndexDefinitions;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.IndexDefinition;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A leader's view of the synchronous indexes in its catalog. It copies those of its own table into
/// the partition's log before it accepts a write.
final class SynchronousIndexes {
  private final TransactionCoordinator coordinator;
  private final Map<TableId, Index> byRows = new HashMap<>();
  private final Set<TableId> indexedTables = new HashSet<>();
  private long catalogVersion = -1;

  /// The definitions that the catalog has for this partition; null if it no longer has the table.
  private @Nullable List<IndexDefinition> wanted;

  /// The requests that wait until the definitions are logged.
  private List<Waiting> waiting = new ArrayList<>();

  /// A synchronous index and the table that stores it.
  record Index(Table rows, SynchronousIndex definition) {
    static Index of(Table rows) {
      return new Index(rows, requireNonNull(SynchronousIndex.of(rows.spec())));
    }

    /// Returns the key of the document that a row belongs to.
    Key documentOf(Key row) {
      try {
        return SynchronousRows.documentOf(row, definition.index().fields().size());
      } catch (MalformedException e) {
        throw new IllegalStateException("a row of " + rows.name() + " cannot be read", e);
      }
    }

    Bytes entryOf(Key row) {
      return SynchronousRows.entryOf(row, definition.index().fields().size());
    }

    /// Returns the bounds by which a partition of the indexed table evaluates a range of entries.
    RangeLock.IndexBounds bounds(Bytes from, @Nullable Bytes to, boolean isDescending) {
      IndexSpec spec = new IndexSpec(definition.index().name(), definition.index().fields());
      return new RangeLock.IndexBounds(spec, from, to, null, isDescending);
    }

    static Key decodeRow(Bytes encodedKey) {
      try {
        return Key.fromEncodedKey(PartitionBy.HASH, encodedKey);
      } catch (MalformedException e) {
        throw new IllegalStateException("the key of an index row cannot be read", e);
      }
    }
  }

  private record Waiting(NodeCall call, Runnable then) {}

  SynchronousIndexes(TransactionCoordinator coordinator) {
    this.coordinator = coordinator;
  }

  /// Returns the index whose rows a table stores, or null if the catalog does not have it.
  @Nullable Index find(TableId rows) {
    refresh();
    return byRows.get(rows);
  }

  /// Returns whether an index that [#find] does not return was dropped, rather than is too new.
  boolean isDropped(TableId rows) {
    Catalog catalog = coordinator.host.catalog();
    return rows.value() < catalog.counters().table() && catalog.table(rows) == null;
  }

  /// Returns whether any step writes to a table that has a synchronous index.
  boolean areWrittenBy(List<Step> steps) {
    refresh();
    return !indexedTables.isEmpty()
        && steps.stream()
            .anyMatch(step -> step.write() != null && indexedTables.contains(step.table()));
  }

  /// Returns whether a request must wait until the partition's log has the current definitions. If
  /// so, `then` runs when it has, or the request is rejected.
  boolean delays(NodeCall call, Runnable then) {
    refresh();
    IndexDefinitions logged = coordinator.state.indexes();
    if (wanted == null
        || logged.catalogVersion() >= catalogVersion
        || wanted.equals(logged.all())) {
      return false;
    }
    waiting.add(new Waiting(call, then));
    if (waiting.size() == 1) {
      coordinator.log.submitEnding(
          OperationId.NONE,
          new TransactionRequest.DefineIndexes(catalogVersion, wanted),
          this::defined);
    }
    return true;
  }

  private void defined(Result result) {
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    for (Waiting each : all) {
      if (result instanceof Result.Missing) {
        each.then().run();
      } else {
        each.call()
            .answer(result instanceof Result.Refused ? result : TransactionResults.UNDECIDED, null);
      }
    }
  }

  private void refresh() {
    Catalog catalog = coordinator.host.catalog();
    if (catalog.version() == catalogVersion) {
      return;
    }
    catalogVersion = catalog.version();
    byRows.clear();
    indexedTables.clear();
    for (Table table : catalog.tables().values()) {
      if (SynchronousIndex.isTable(table.spec())) {
        byRows.put(table.id(), Index.of(table));
      }
    }
    if (!byRows.isEmpty()) {
      catalog.tables().values().stream()
          .filter(table -> !SynchronousIndex.tablesOf(catalog, table).isEmpty())
          .forEach(table -> indexedTables.add(table.id()));
    }
    Table own = catalog.table(coordinator.descriptor.table());
    wanted = own == null || TableState.of(own).isReplaced() ? null : definitions(catalog, own);
  }

  /// Returns the definitions of a table's indexes, in an order that a rename does not change.
  private static List<IndexDefinition> definitions(Catalog catalog, Table table) {
    return SynchronousIndex.tablesOf(catalog, table).stream()
        .sorted(Comparator.comparingInt(rows -> rows.id().value()))
        .map(Index::of)
        .map(
            each ->
                new IndexDefinition(
                    each.rows().id(),
                    each.definition().index(),
                    each.definition().isUnique(),
                    table.spec().partitionBy()))
        .toList();
  }
}
