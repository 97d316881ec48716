package dev.gamut.client.core.call;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Level;
import dev.gamut.model.Move;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks that the replicas from which the client read a leaderless partition were still the
/// current ones.
///
/// An *epoch* is one version of a partition's replica set. While a node joins, the next epoch can
/// begin without the knowledge of the replica that the node replaces, and write quorums then
/// exclude that replica. A read that depends on that replica is therefore valid only if the epoch
/// is confirmed afterward: by the joining node, by a replica that is not locked for the cutover, or
/// by the catalog leader. The same applies to a read that has too few replicas because one is being
/// rebuilt.
///
/// @param partition the description with which the read started
record EpochCheck(OperationDispatcher dispatcher, PartitionDescriptor partition) {
  /// Returns the replica that a joining node replaces, or null if no node is joining.
  @Nullable NodeId replaced() {
    Move move = partition.peers().move();
    return move != null && move.stage() == Move.Stage.JOINING ? move.from() : null;
  }

  /// Returns the partition in the latest epoch that the client knows.
  PartitionDescriptor latest() {
    CatalogView view = dispatcher.catalog().view();
    Table table = view == null ? null : view.catalog().table(partition.table());
    PartitionDescriptor known = table == null ? partition : table.locate(partition.from());
    return known.epoch() > partition.epoch() ? known : partition;
  }

  boolean hasChanged() {
    return !isAt(partition.epoch());
  }

  /// Returns whether the partition's replica set is still that of the given epoch, as far as the
  /// client knows. The upper bits of an epoch contain the name generation. They are ignored,
  /// because they also change when another table is altered or renamed.
  boolean isAt(long epoch) {
    return NameGeneration.partitionEpoch(latest().epoch()) == NameGeneration.partitionEpoch(epoch);
  }

  /// Asks the catalog leader and the partition's nodes whether the epoch is still current. Runs
  /// exactly one action: `valid` if it is, `changed` if it is not, or `failed` if that is unknown.
  ///
  /// @param needsRebuilt whether the read had too few replicas because of a rebuild
  void confirm(
      boolean needsRebuilt,
      long deadlineNanos,
      Runnable valid,
      Runnable changed,
      Consumer<Reply> failed) {
    List<PendingOperation> pending = new ArrayList<>();
    Consumer<Boolean> finish =
        isConfirmed -> {
          pending.forEach(dispatcher::cancel);
          if (hasChanged()) {
            changed.run();
          } else if (isConfirmed) {
            valid.run();
          } else {
            failed.accept(
                Reply.Failed.of(
                    Failure.Reason.UNAVAILABLE,
                    "a replica of "
                        + partition.id()
                        + " is being replaced, and neither the new replica nor the catalog leader"
                        + " could be reached to confirm the result; try again later"));
          }
        };
    PendingOperation leader = CatalogRefresh.fetchFromLeader(dispatcher, deadlineNanos, finish);
    pending.add(leader);
    CatalogView view = dispatcher.catalog().view();
    Table table = view == null ? null : view.catalog().table(partition.table());
    CatalogView.TableView routes = view == null || table == null ? null : view.table(table.name());
    ReadTerms terms =
        new ReadTerms(Level.eventual(), false, Math.max(1, deadlineNanos - dispatcher.now()));
    List<List<NodeId>> awaited = witnesses(needsRebuilt);
    for (NodeId node : awaited.stream().flatMap(List::stream).toList()) {
      if (routes != null && !leader.isDone()) {
        PendingOperation request =
            dispatcher.prepare(
                routes
                    .spec(partition.from(), new Operation.NewestCatalog(0), terms, deadlineNanos)
                    .at(node),
                reply -> {
                  awaited.removeIf(group -> reply instanceof Reply.Read && group.contains(node));
                  if (awaited.isEmpty() || hasChanged()) {
                    finish.accept(true);
                  }
                });
        pending.add(request);
        dispatcher.submit(request);
      }
    }
  }

  /// Returns the nodes that can confirm that the partition's epoch is still current: one list for a
  /// rebuild and one for a replica move, where each applies. One node of each list must confirm,
  /// because the two end independently. A rebuilding replica can confirm only that its own rebuild
  /// is incomplete.
  private List<List<NodeId>> witnesses(boolean needsRebuilt) {
    List<NodeId> rebuilding = partition.peers().rebuilding();
    List<List<NodeId>> groups = new ArrayList<>();
    if (needsRebuilt) {
      groups.add(rebuilding.size() == 1 ? rebuilding : List.of());
    }
    if (replaced() != null) {
      groups.add(
          partition.participants().stream().filter(node -> !rebuilding.contains(node)).toList());
    }
    return groups;
  }
}
