package dev.gamut.node;

import dev.gamut.base.Defect;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.OwnCall;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The work of the catalog's leader for dropped tables: a transaction that was decided there must
/// be finished elsewhere before the decision goes. So it has each partition end its transactions,
/// and the catalog forget the table once none has any left. On the first loop.
final class DroppedTables {
  private static final long ANSWER_NANOS = 1_000_000_000;

  private final Shard first;
  private final CatalogProposals proposals;

  /// The partitions of each table that have yet to say that nothing is left there.
  private final Map<TableId, Set<PartitionId>> left = new HashMap<>();

  private final Set<PartitionId> asked = new HashSet<>();

  DroppedTables(Shard first, CatalogProposals proposals) {
    this.first = first;
    this.proposals = proposals;
  }

  /// Called by the leader of the catalog when that has changed, and now and then.
  void proceed(Catalog catalog) {
    if (!catalog.dropped().isEmpty() && Defect.NEVER_FORGET_DROPPED_TABLE.isPlanted()) {
      return;
    }
    for (Table table : catalog.dropped()) {
      Set<PartitionId> partitions = left.get(table.id());
      if (partitions == null) {
        partitions = new HashSet<>();
        left.put(table.id(), partitions);
        table.partitions().stream().map(PartitionDescriptor::id).forEach(partitions::add);
      }
      for (PartitionDescriptor partition : table.partitions()) {
        if (isLost(catalog, partition)) {
          partitions.remove(partition.id());
        } else if (partitions.contains(partition.id()) && asked.add(partition.id())) {
          ask(table.id(), partition);
        }
      }
      if (partitions.isEmpty()) {
        proposals.make(new CatalogChange.ForgetTable(table.id()));
      }
    }
    left.keySet().retainAll(catalog.dropped().stream().map(Table::id).toList());
  }

  /// Whether so many of its nodes are given up for lost that it will never decide anything again.
  private static boolean isLost(Catalog catalog, PartitionDescriptor partition) {
    long left =
        partition.replicas().stream()
            .map(catalog::member)
            .filter(member -> member != null && member.state() != Member.State.LOST)
            .count();
    return 2 * left <= partition.replicas().size();
  }

  private void ask(TableId table, PartitionDescriptor partition) {
    Envelope envelope =
        Envelope.own(
            Priority.CONTROL,
            ANSWER_NANOS,
            partition.id(),
            partition.epoch(),
            OperationId.NONE,
            true);
    first.route(
        new OwnCall(
            new Request(envelope, new Operation.OfTransaction(new TransactionRequest.Close())),
            first.monotonicNanos() + ANSWER_NANOS,
            (result, _) -> first.run(() -> answered(table, partition.id(), result))));
  }

  private void answered(TableId table, PartitionId partition, Result result) {
    asked.remove(partition);
    Set<PartitionId> partitions = left.get(table);
    if (partitions != null && result instanceof Result.Missing) {
      partitions.remove(partition);
      if (partitions.isEmpty()) {
        proposals.make(new CatalogChange.ForgetTable(table));
      }
    }
  }
}
