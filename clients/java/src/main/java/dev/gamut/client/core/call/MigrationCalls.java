package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes the calls with which an online migration addresses single partitions.
final class MigrationCalls {
  private MigrationCalls() {}

  static void ask(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      MigrationCall.SendRequest call,
      TableView table) {
    for (PartitionDescriptor partition : table.table().partitions()) {
      if (partition.id().equals(call.partition())) {
        Operation step = new Operation.MigrationOperation(call.request());
        dispatcher.submit(
            at(
                call.replica(),
                table.spec(partition.from(), step, ReadTerms.NONE, context.deadlineNanos())),
            reply -> context.reply(isGone(reply) ? gone(call.table()) : reply));
        return;
      }
    }
    context.reply(ChangeFeedPageRead.noPartition(table.table(), call.partition()));
  }

  static void scan(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      MigrationCall.ScanStored call,
      TableView table) {
    PartitionDescriptor partition = table.table().locate(call.from());
    NodeId replica =
        partition.replicas().stream()
            .filter(node -> partition.isLeaderless() && partition.originOf(node) == call.origin())
            .findFirst()
            .orElse(null);
    if (partition.isLeaderless() && replica == null) {
      context.reply(Reply.Failed.of(Failure.Reason.UNAVAILABLE, "the replica no longer exists"));
      return;
    }
    Level level = replica == null ? Level.linearizable() : Level.eventual();
    ReadTerms terms = new ReadTerms(level, false, call.timeoutNanos());
    Operation scan = new Operation.ScanStored(call.from(), call.countMax(), call.sizeMax());
    dispatcher.submit(
        at(replica, table.spec(call.from(), scan, terms, context.deadlineNanos())),
        reply ->
            context.reply(
                switch (reply) {
                  case Reply.Part(Result.Page page) -> page(page, table.table(), partition);
                  case Reply.Part unused -> gone(call.table());
                  default -> reply;
                }));
  }

  private static PendingOperation.Spec at(@Nullable NodeId replica, PendingOperation.Spec spec) {
    return replica == null ? spec : spec.at(replica);
  }

  private static Reply page(Result.Page page, Table table, PartitionDescriptor partition) {
    List<Reply.Row> rows = new ArrayList<>(page.items().size());
    try {
      for (Result.EncodedItem each : page.items()) {
        Key key = Key.fromEncodedKey(table.spec().partitionBy(), each.encodedKey());
        rows.add(new Reply.Row(key, each.item()));
      }
    } catch (MalformedException e) {
      return Reply.Failed.of(
          Failure.Reason.UNAVAILABLE, "a node sent an invalid key: " + e.getMessage());
    }
    Bytes next = page.next();
    return new Reply.Page(rows, next == null ? partition.to() : next);
  }

  private static boolean isGone(Reply reply) {
    return OperationDispatcher.TABLE_DROPPED.equals(reply);
  }

  private static Reply gone(String table) {
    return Reply.Failed.of(
        Failure.Reason.NO_SUCH_TABLE, "table " + table + " was dropped or replaced");
  }
}
