package dev.gamut.node.causal;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.causal.CausalDependency.Scope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Looks up, in one version of the catalog, the partition that a dot belongs to and the keys that a
/// request reads or writes, for the tracking of causal dependencies.
final class CatalogIndex {
  final Catalog catalog;
  private final Map<TableId, Table> tables = new HashMap<>();
  private final Map<PartitionId, TableId> tableIds = new HashMap<>();
  private final Map<Long, PartitionDescriptor> byOrigin = new HashMap<>();

  /// The partitions whose writes may not have reached a write quorum yet. Replaced tables are
  /// omitted, because a migration's cutover copies all their writes to every replica.
  final Map<PartitionId, PartitionDescriptor> partitions = new TreeMap<>();

  CatalogIndex(Catalog catalog) {
    this.catalog = catalog;
    for (Table table : catalog.tables().values()) {
      TableSpec spec = table.spec();
      tables.put(table.id(), table);
      for (PartitionDescriptor partition : table.partitions()) {
        tableIds.put(partition.id(), table.id());
        if (CausalPast.appliesTo(spec) && !TableState.of(spec).isReplaced()) {
          partitions.put(partition.id(), partition);
          partition
              .participants()
              .forEach(node -> byOrigin.put(partition.originOf(node), partition));
          partition.peers().former().forEach(origin -> byOrigin.put(origin, partition));
        }
      }
    }
  }

  /// Returns false if the origin of a dot is newer than this catalog.
  boolean knows(Dot dot) {
    return ReplicaOrigins.owner(dot.origin()) < catalog.counters().origin();
  }

  /// Returns the partition whose replica assigned a dot, or null if it is not in [#partitions].
  @Nullable PartitionDescriptor partitionOf(Dot dot) {
    return byOrigin.get(ReplicaOrigins.owner(dot.origin()));
  }

  TableSpec specOf(PartitionDescriptor partition) {
    return requireNonNull(tables.get(partition.table())).spec();
  }

  /// Returns whether a request is for the table that stores a global index.
  boolean isForIndex(Request request) {
    Table table = tables.get(tableIds.get(request.envelope().partition()));
    return table != null && TableState.of(table).isGlobalIndex();
  }

  private TableId tableOf(Request request) {
    return tableIds.getOrDefault(request.envelope().partition(), TableId.CATALOG);
  }

  /// Returns the keys that a request can change.
  List<Scope> writtenBy(Request request) {
    return scopesOf(request, step -> step.write() != null);
  }

  /// Returns the keys on which the result of a request can depend.
  List<Scope> observedBy(Request request) {
    if (request.operation() instanceof Operation.OfTransaction(TransactionRequest.Prepare part)
        && !part.ranges().isEmpty()) {
      return List.of(scope(tableOf(request), Bytes.EMPTY));
    }
    return request.operation() instanceof Operation.Write write && !write.isConditional()
        ? List.of()
        : scopesOf(request, CatalogIndex::observes);
  }

  private static boolean observes(TransactionRequest.Step step) {
    Operation.Write write = step.write();
    return write == null || write.isConditional() || !(step.read() instanceof Condition.Always);
  }

  /// Returns the range of keys that a scan's page of results covers. Returns null for any other
  /// request, and for a scan of a global index.
  @Nullable ScannedRange scannedBy(Request request, Result result) {
    Table table = tables.get(tableOf(request));
    if (!(request.operation() instanceof Operation.Scan scan && result instanceof Result.Page page)
        || table == null
        || !GlobalIndex.ownerOf(table.name()).equals(table.name())) {
      return null;
    }
    Bytes next = page.next();
    boolean isDescending = scan.selection().isDescending();
    return new ScannedRange(
        TableIdentity.of(table).table().value(),
        table.spec().partitionBy(),
        next != null && isDescending ? next : scan.from(),
        next != null && !isDescending ? next : scan.to(),
        Key.encodedPrefix(scan.prefix()));
  }

  private List<Scope> scopesOf(Request request, Predicate<TransactionRequest.Step> filter) {
    TableId table = tableOf(request);
    return switch (request.operation()) {
      case Operation.Get get -> List.of(scope(table, get.encodedKey()));
      case Operation.Write write -> List.of(scope(table, write.encodedKey()));
      case Operation.OfTransaction(TransactionRequest.Submitted all) ->
          scopesOf(all.steps(), filter);
      case Operation.OfTransaction(TransactionRequest.Prepare part) ->
          scopesOf(part.steps(), filter);
      case Operation.PagedRead _, Operation.ReadChanges _, Operation.MigrationOperation _ ->
          List.of(scope(table, Bytes.EMPTY));
      default -> List.of();
    };
  }

  private List<Scope> scopesOf(
      List<TransactionRequest.Step> steps, Predicate<TransactionRequest.Step> filter) {
    return steps.stream()
        .filter(filter)
        .map(step -> scope(step.table(), step.encodedKey()))
        .toList();
  }

  /// Returns the scope (key or whole table) under which a key's dependencies are recorded. It
  /// identifies the table in a way that survives renames and migrations. A row of a synchronous
  /// index maps to its document, and any other key of a global index to the whole indexed table.
  private Scope scope(TableId id, Bytes encodedKey) {
    Table table = tables.get(id);
    Table owner = table == null ? null : catalog.table(GlobalIndex.ownerOf(table.name()));
    if (owner == null) {
      return Scope.EVERYTHING;
    }
    Scope all = new Scope(TableIdentity.of(owner).table().value(), Bytes.EMPTY);
    try {
      SynchronousIndex index = table == null ? null : SynchronousIndex.of(table.spec());
      Key row =
          index == null || encodedKey.isEmpty()
              ? null
              : Key.fromEncodedKey(PartitionBy.HASH, encodedKey);
      if (index != null
          && row != null
          && SynchronousRows.isRow(row, index.index().fields().size())) {
        return Scope.of(
            all.table(), SynchronousRows.documentOf(row, index.index().fields().size()));
      }
      return owner.id().equals(id) && !encodedKey.isEmpty()
          ? Scope.of(all.table(), Key.fromEncodedKey(owner.spec().partitionBy(), encodedKey))
          : all;
    } catch (MalformedException _) {
      // The router rejects the request.
      return all;
    }
  }
}
