package dev.gamut.node.causal;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.CausalPast;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Key;
import dev.gamut.model.Origins;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Token;
import dev.gamut.node.causal.Dependency.Scope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.TransactionRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Relates origins and requests to the tables of one catalog.
final class CatalogIndex {
  final Catalog catalog;
  private final Map<TableId, Table> tables = new HashMap<>();
  private final Map<PartitionId, TableId> tableIds = new HashMap<>();
  private final Map<Long, PartitionDescriptor> byOrigin = new HashMap<>();

  /// The partitions whose writes can be unconfirmed. A cutover copies all writes to every replica.
  final Map<PartitionId, PartitionDescriptor> partitions = new TreeMap<>();

  CatalogIndex(Catalog catalog) {
    this.catalog = catalog;
    for (Table table : catalog.tables().values()) {
      TableSpec spec = table.spec();
      tables.put(table.id(), table);
      for (PartitionDescriptor partition : table.partitions()) {
        tableIds.put(partition.id(), table.id());
        if (CausalPast.appliesTo(spec) && !TableCopy.isReplaced(spec)) {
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
    return Origins.owner(dot.origin()) < catalog.counters().origin();
  }

  /// Returns the one of [#partitions] that a dot belongs to, if any.
  @Nullable PartitionDescriptor partitionOf(Dot dot) {
    return byOrigin.get(Origins.owner(dot.origin()));
  }

  TableSpec specOf(PartitionDescriptor partition) {
    return requireNonNull(tables.get(partition.table())).spec();
  }

  /// Returns whether a request is for the table of a global index.
  boolean isForIndex(Request request) {
    Table table = tables.get(tableIds.get(request.envelope().partition()));
    return table != null && GlobalIndex.isTable(table.spec());
  }

  /// Returns the keys that a request reads or writes.
  List<Scope> scopesOf(Request request) {
    TableId table = tableIds.getOrDefault(request.envelope().partition(), TableId.CATALOG);
    return switch (request.operation()) {
      case Operation.Get get -> List.of(scope(table, get.encodedKey()));
      case Operation.Write write -> List.of(scope(table, write.encodedKey()));
      case Operation.OfTransaction(TransactionRequest.Submitted all) -> scopesOf(all.steps());
      case Operation.OfTransaction(TransactionRequest.Prepare part) -> scopesOf(part.steps());
      case Operation.PagedRead _, Operation.ReadChanges _, Operation.OfCopy _ ->
          List.of(scope(table, Bytes.EMPTY));
      default -> List.of();
    };
  }

  private List<Scope> scopesOf(List<TransactionRequest.Step> steps) {
    return steps.stream().map(step -> scope(step.table(), step.encodedKey())).toList();
  }

  /// Returns a scope that survives renames and migrations. A global index reflects its whole table.
  private Scope scope(TableId id, Bytes encodedKey) {
    Table table = tables.get(id);
    Table owner = table == null ? null : catalog.table(GlobalIndex.ownerOf(table.name()));
    if (owner == null) {
      return Scope.EVERYTHING;
    }
    long hash =
        owner.id().equals(id) && !encodedKey.isEmpty() ? hash(owner.spec(), encodedKey) : Scope.ANY;
    return new Scope(TableIdentity.of(owner).table().value(), hash);
  }

  private static long hash(TableSpec table, Bytes encodedKey) {
    try {
      return 1
          + (Token.of(Key.atPlace(table.partitionBy(), encodedKey).place(PartitionBy.RANGE)) >>> 2);
    } catch (MalformedException _) {
      // The router rejects the request.
      return Scope.ANY;
    }
  }
}
