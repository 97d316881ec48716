package dev.gamut.client.core.call;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Move;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks that the replicas from which the client read a leaderless partition were still the
/// current ones.
///
/// While a replica joins, the next epoch can begin without the knowledge of the replica that it
/// replaces, and its write quorums exclude that replica. A read that depends on that replica is
/// therefore valid only if the catalog leader confirms the epoch afterward.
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

  /// Ignores the generation, which also changes when another table is altered or renamed.
  boolean isAt(long epoch) {
    return NameGeneration.partitionEpoch(latest().epoch()) == NameGeneration.partitionEpoch(epoch);
  }

  /// Asks the catalog leader, and then runs exactly one of the actions.
  void confirm(long deadlineNanos, Runnable valid, Runnable changed, Consumer<Reply> failed) {
    CatalogRefresh.askLeader(
        dispatcher,
        deadlineNanos,
        isNewest -> {
          if (hasChanged()) {
            changed.run();
          } else if (isNewest) {
            valid.run();
          } else {
            failed.accept(
                Reply.Failed.of(
                    Failure.Reason.UNAVAILABLE,
                    "a replica of "
                        + partition.id()
                        + " is being moved, and the catalog leader could not be reached to confirm"
                        + " that the replicas that responded are current; try again later"));
          }
        });
  }
}
