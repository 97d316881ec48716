package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds the latest write of a key in the tables that have replaced a given table through
/// migrations. The replaced table's record of lost values does not know of such writes.
record MigratedWriteLookup(
    OperationDispatcher dispatcher, Catalog catalog, Key key, Nodes nodes, long deadlineNanos) {
  /// How often to search for a current replica of the key. A replica that was found can leave the
  /// partition before it is queried.
  private static final int READS_MAX = 2;

  /// Sends a request to one node.
  interface Nodes {
    void ask(NodeId node, Operation.NodeRead request, Consumer<Reply> done);
  }

  /// Returns the version of the latest write in a table's successors, or null if it is unknown.
  @Nullable Version after(Table table) {
    TableId id = TableState.of(table).successor();
    if (id == null) {
      return Version.NONE;
    }
    Table successor = catalog.table(id);
    if (successor == null) {
      return null;
    }
    Version own = in(successor);
    Version later = after(successor);
    return own == null || later == null ? null : Collections.max(List.of(own, later));
  }

  private @Nullable Version in(Table table) {
    Bytes encodedKey = key.encodedKey(table.spec().partitionBy());
    PartitionDescriptor partition =
        table.partitions().stream()
            .filter(each -> each.holds(encodedKey))
            .findFirst()
            .orElseThrow();
    FindLatestWrite request = new FindLatestWrite(partition.id(), encodedKey);
    List<NodeId> complete =
        partition.replicas().stream().filter(node -> !partition.isRebuilding(node)).toList();
    Version latest = ask(complete, request, partition);
    for (int i = 0; i < READS_MAX && latest == null && !TableState.of(table).isReplaced(); i++) {
      latest = ask(currentReplica(table, encodedKey), request, partition);
    }
    return latest;
  }

  /// Returns the replica that serves a strong read of a key, if any. Unlike a request to a node,
  /// the read follows moves and failovers.
  private List<NodeId> currentReplica(Table table, Bytes encodedKey) {
    long timeoutNanos = Math.max(1, (deadlineNanos - dispatcher.now()) / 2);
    var read =
        new PendingOperation.Spec(
            new Operation.Get(encodedKey),
            new ReadTerms(Level.OF_TABLE, true, timeoutNanos)
                .withIntent(RequestIntent.ALL_ACKNOWLEDGED)
                .resolvedFor(table.spec(), true),
            dispatcher.now() + timeoutNanos,
            new PendingOperation.Where(
                table.name(), table.id(), table.spec().partitionBy(), encodedKey));
    Reply reply = dispatcher.steps().sequence().await(done -> dispatcher.submit(read, done));
    Receipt receipt = reply instanceof Reply.Read found ? found.receipt() : null;
    return receipt == null ? List.of() : List.of(receipt.servedBy());
  }

  private @Nullable Version ask(
      List<NodeId> replicas, FindLatestWrite request, PartitionDescriptor partition) {
    List<Reply> replies =
        dispatcher
            .steps()
            .sequence()
            .awaitAll(replicas, (node, done) -> nodes.ask(node, request, done));
    List<Version> versions = new ArrayList<>();
    for (Reply reply : replies) {
      if (reply instanceof Reply.Part(Result.MigrationState state)) {
        versions.add(state.at());
      } else if (reply instanceof Reply.Failed && !partition.isLeaderless()) {
        // Without this replica the result is unreliable, because the others may lag. In a
        // leaderless table that is harmless: a tombstone is retained while any replica lags.
        return null;
      }
    }
    return versions.isEmpty() ? null : Collections.max(versions);
  }
}
