package dev.gamut.node;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Completes the removal of dropped tables on the catalog leader. Such a table may store the
/// decision to commit or abort a transaction, which other tables need until they have finished it.
/// The leader therefore has each partition close its transactions, and removes the table from the
/// catalog once all have done so. Runs on the first loop.
final class DroppedTableCleanup {
  private static final long TIMEOUT_NANOS = 1_000_000_000;

  /// How long a partition may have no leader before it counts as having lost its majority. A Raft
  /// group with a running majority elects a leader well within this time.
  private static final long NO_LEADER_NANOS = 60_000_000_000L;

  /// If the removal of dropped tables was not advanced for this long, this node has not led the
  /// catalog continuously. It then restarts its measurement of how long each partition has had no
  /// leader.
  private static final long INTERRUPTED_NANOS = 10_000_000_000L;

  private static final RarePath CLOSE_RETRIED = new RarePath("catalog.close-retried");

  private final Shard first;
  private final CatalogProposals proposals;
  private final MemberLiveness liveness;

  /// For each dropped table, the partitions that may still have open transactions.
  private final Map<TableId, Set<PartitionId>> openPartitions = new HashMap<>();

  private final Set<PartitionId> closing = new HashSet<>();

  /// For each partition that may have lost its majority, since when it has had no leader although
  /// all its remaining nodes are running.
  private final Map<PartitionId, Long> noLeaderSince = new HashMap<>();

  private long advancedNanos;

  DroppedTableCleanup(Shard first, CatalogProposals proposals, MemberLiveness liveness) {
    this.liveness = liveness;
    this.first = first;
    this.proposals = proposals;
  }

  /// Asks the partitions of dropped tables to close their transactions, and removes the tables that
  /// are done. Called on the catalog leader after each catalog change, and periodically.
  void advance(Catalog catalog) {
    if (!catalog.dropped().isEmpty() && Defect.NEVER_FORGET_DROPPED_TABLE.isPlanted()) {
      return;
    }
    long now = first.monotonicNanos();
    if (catalog.dropped().isEmpty() || now - advancedNanos > INTERRUPTED_NANOS) {
      noLeaderSince.clear();
    }
    advancedNanos = now;
    for (Table table : catalog.dropped()) {
      Set<PartitionId> partitions = openPartitions.get(table.id());
      if (partitions == null) {
        partitions = new HashSet<>();
        openPartitions.put(table.id(), partitions);
        table.partitions().stream().map(PartitionDescriptor::id).forEach(partitions::add);
      }
      for (PartitionDescriptor partition : table.partitions()) {
        if (isLost(catalog, partition)) {
          partitions.remove(partition.id());
        } else if (partitions.contains(partition.id()) && closing.add(partition.id())) {
          closeTransactions(table.id(), partition);
        }
      }
      if (partitions.isEmpty()) {
        proposals.submit(new CatalogChange.ForgetTable(table.id()));
      }
    }
    openPartitions.keySet().retainAll(catalog.dropped().stream().map(Table::id).toList());
  }

  /// Returns whether a partition has permanently lost its majority.
  ///
  /// If a replica was moving when the table was dropped, the catalog does not know which voters the
  /// Raft group has now. If only some of the possible sets of voters have lost their majority, the
  /// partition counts as lost once it has long had no leader although all its remaining nodes are
  /// running.
  private boolean isLost(Catalog catalog, PartitionDescriptor partition) {
    List<List<NodeId>> groups = possibleGroups(partition);
    long lost = groups.stream().filter(group -> !hasMajority(catalog, group)).count();
    if (lost == 0 || lost == groups.size()) {
      return lost > 0;
    }
    if (remaining(catalog, partition.participants()).anyMatch(liveness::isDown)) {
      noLeaderSince.remove(partition.id());
      return false;
    }
    long now = first.monotonicNanos();
    return now - noLeaderSince.computeIfAbsent(partition.id(), _ -> now) >= NO_LEADER_NANOS;
  }

  /// Returns the voters before, during and after the partition's move, if it has one.
  private static List<List<NodeId>> possibleGroups(PartitionDescriptor partition) {
    Move move = partition.peers().move();
    if (move == null) {
      return List.of(partition.replicas());
    }
    List<NodeId> all = partition.participants();
    NodeId optional = move.resizes() ? move.guest() : move.from();
    return List.of(
        partition.replicas(), all, all.stream().filter(node -> !node.equals(optional)).toList());
  }

  private static boolean hasMajority(Catalog catalog, List<NodeId> group) {
    return 2 * remaining(catalog, group).count() > group.size();
  }

  private static Stream<NodeId> remaining(Catalog catalog, List<NodeId> nodes) {
    return nodes.stream()
        .map(catalog::member)
        .filter(member -> member != null && member.state() != Member.State.LOST)
        .map(Member::id);
  }

  private void closeTransactions(TableId table, PartitionDescriptor partition) {
    Envelope envelope =
        Envelope.own(
            Priority.CONTROL,
            first.time().withRoundTrips(TIMEOUT_NANOS, 6),
            partition.id(),
            partition.epoch(),
            OperationId.NONE,
            true);
    first.route(
        new InternalCall(
            new Request(envelope, new Operation.OfTransaction(new TransactionRequest.Close())),
            first.monotonicNanos() + first.time().withRoundTrips(TIMEOUT_NANOS, 6),
            (result, _) -> first.run(() -> handleResponse(table, partition.id(), result))));
  }

  private void handleResponse(TableId table, PartitionId partition, Result result) {
    closing.remove(partition);
    if (result instanceof Result.Refused refused && refused.reason() == Result.Reason.RECOVERING) {
      // The partition may still have a majority: either its leader waits for the participants of a
      // transaction, or a replica is starting.
      noLeaderSince.remove(partition);
    }
    Set<PartitionId> partitions = openPartitions.get(table);
    if (partitions != null && result instanceof Result.Missing && !CLOSE_RETRIED.isTaken()) {
      partitions.remove(partition);
      if (partitions.isEmpty()) {
        proposals.submit(new CatalogChange.ForgetTable(table));
      }
    }
  }
}
