package dev.gamut.simulation.contract;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.client.Gamut;
import dev.gamut.client.Row;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.jobs.migration.StagedTable;
import dev.gamut.model.Catalog;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableRestore;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result.MigrationState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/// A snapshot in memory, which is restored with the same requests as `gamut restore --replace`
/// sends. That command itself needs real threads and clocks.
record MemoryBackup(String name, List<Row> rows) {
  private static final int ENTRY_BYTES = 64 << 10;
  private static final long BUILD_NANOS = 30_000_000_000L;

  /// Replaces the table, by sending the last step with `swap`. `id` must differ between restores.
  ContractResult restore(
      JavaCommands commands, String id, Function<CatalogChange, ContractResult> swap) {
    Gamut gamut = commands.gamut();
    // Unlike GetCatalog, this never returns an isolated node's outdated settings.
    Reply latest = gamut.call(new Call.GetUsers(commands.deadline().toNanos()));
    if (!(latest instanceof Reply.CatalogIs(Catalog catalog))) {
      return unpublished(ContractReplyConverter.failure(latest));
    }
    Table current = catalog.table(name);
    if (current == null
        || catalog.indexTables(current).size() > SynchronousIndex.tablesOf(catalog, current).size()
        || TableRestore.stagedFor(catalog, name) != null) {
      return ContractResult.UNSUPPORTED;
    }
    ContractResult result =
        take(
            commands,
            new RestoreStep.Stage(TableCopy.forNew(current.spec()), null, id + "/" + name));
    Table staged = TableRestore.stagedFor(gamut.catalog(), name);
    if (!result.isOk() || staged == null) {
      return unpublished(result);
    }
    for (IndexSpec index : current.indexes()) {
      result =
          result.isOk()
              ? take(
                  commands,
                  new RestoreStep.AddIndex(
                      staged.id(), new IndexSpec(index.name(), index.fields())))
              : result;
    }
    result =
        result.isOk()
            ? load(gamut, new StagedTable(staged, ENTRY_BYTES, commands.deadline().toNanos()))
            : result;
    result = result.isOk() ? build(commands, staged, indexesOf(catalog, current)) : result;
    result =
        result.isOk()
            ? swap.apply(new CatalogChange.OfRestore(new RestoreStep.Swap(List.of(staged.id()))))
            : unpublished(result);
    take(commands, new RestoreStep.End(List.of(staged.id())));
    return result;
  }

  private static List<SynchronousIndex> indexesOf(Catalog catalog, Table table) {
    return SynchronousIndex.tablesOf(catalog, table).stream()
        .map(rows -> Objects.requireNonNull(SynchronousIndex.of(rows.spec())))
        .map(
            index ->
                new SynchronousIndex(
                    index.index(), index.isUnique(), SynchronousIndex.State.BUILDING))
        .toList();
  }

  /// Builds the synchronous indexes of a loaded table. They were ready when the backup was taken,
  /// so it cannot have duplicates.
  private static ContractResult build(
      JavaCommands commands, Table staged, List<SynchronousIndex> indexes) {
    ContractResult result =
        indexes.isEmpty()
            ? ContractResult.of(ContractStatus.OK, "")
            : take(commands, new RestoreStep.SetSynchronousIndexes(staged.id(), indexes));
    for (int i = 0; i < indexes.size() && result.isOk(); i++) {
      IndexCall wait =
          new IndexCall.GetStatus(
              staged.name(),
              indexes.get(i).index().name(),
              BUILD_NANOS,
              BUILD_NANOS + commands.deadline().toNanos());
      Reply reply = commands.gamut().call(new TableBoundCall(staged.id(), wait));
      if (!(reply instanceof Reply.IndexIs(IndexStatus status))) {
        return ContractReplyConverter.failure(reply);
      }
      Invariant.check(status.conflict() == null, "a backup has duplicates: %s", status);
      if (!status.isReady()) {
        return ContractResult.of(ContractStatus.UNAVAILABLE, "an index was not built in time");
      }
    }
    return result;
  }

  private static ContractResult unpublished(ContractResult cause) {
    return ContractResult.of(
        cause.status() == ContractStatus.REJECTED
            ? ContractStatus.REJECTED
            : ContractStatus.UNAVAILABLE,
        cause.message());
  }

  private static ContractResult take(JavaCommands commands, RestoreStep step) {
    return commands.change(new CatalogChange.OfRestore(step));
  }

  private ContractResult load(Gamut gamut, StagedTable staged) {
    for (Call call : staged.load(items(staged))) {
      Reply reply = gamut.call(call);
      if (reply instanceof Reply.Failed || reply instanceof Reply.Written(Outcome.Unknown _, _)) {
        return ContractReplyConverter.failure(reply);
      }
    }
    for (PartitionDescriptor partition : staged.table().partitions()) {
      Set<Bytes> hashes = new HashSet<>();
      for (Call call : staged.open(partition)) {
        Reply reply = gamut.call(call);
        if (!(reply instanceof Reply.Part(MigrationState state))) {
          return ContractReplyConverter.failure(reply);
        }
        hashes.add(state.state());
      }
      if (hashes.size() > 1) {
        return ContractResult.of(ContractStatus.UNAVAILABLE, "the restored replicas differ");
      }
    }
    return ContractResult.of(ContractStatus.OK, "");
  }

  private Map<Key, Item> items(StagedTable staged) {
    Map<Key, Item> items = new LinkedHashMap<>();
    long number = 0;
    for (Row row : rows) {
      List<Item.Sibling> siblings = new ArrayList<>();
      for (Item.Sibling saved : row.siblings()) {
        if (saved.deadlineMillis() > staged.millis()) {
          Value value =
              ItemConversion.counts(staged.table().spec())
                  ? Objects.requireNonNull(CounterTotal.ofSum(saved.value()))
                  : saved.value();
          siblings.add(staged.sibling(value, saved.deadlineMillis(), ++number));
        }
      }
      if (!siblings.isEmpty()) {
        items.put(row.key(), new Item(siblings, Frontier.EMPTY));
      }
    }
    return items;
  }
}
