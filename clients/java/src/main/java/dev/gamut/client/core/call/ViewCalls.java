package dev.gamut.client.core.call;

import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Key;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadViewChanges;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads and closes views at the nodes that have them, see [SnapshotRun].
final class ViewCalls {
  private static final long CLOSE_NANOS = 2_000_000_000;

  private ViewCalls() {}

  static void read(
      OperationDispatcher dispatcher, ClientCore.CallContext context, BackupCall.ReadView call) {
    read(
        dispatcher,
        context,
        new BackupCall.ReadViewAt(
            ViewAddress.of(call.view()),
            call.from(),
            call.countMax(),
            call.sizeMax(),
            call.timeoutNanos()));
  }

  static void read(
      OperationDispatcher dispatcher, ClientCore.CallContext context, BackupCall.ReadViewAt call) {
    ViewAddress view = call.view();
    ask(
        dispatcher,
        context,
        view,
        new Operation.ReadView(
            view.partition(), view.view(), call.from(), call.countMax(), call.sizeMax()));
  }

  static void readChanges(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      BackupCall.ReadChangedItems call) {
    ViewAddress view = ViewAddress.of(call.view());
    ask(
        dispatcher,
        context,
        view,
        new ReadViewChanges(
            view.partition(),
            view.view(),
            call.after(),
            call.from(),
            call.countMax(),
            call.sizeMax()));
  }

  private static void ask(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      ViewAddress view,
      Operation.NodeRead read) {
    new ViewRead(
            dispatcher,
            view,
            read,
            context.deadlineNanos(),
            reply -> context.reply(page(view, reply)))
        .start();
  }

  private static Reply page(ViewAddress view, Reply reply) {
    return switch (reply) {
      case Reply.Part(Result.Page page) -> {
        List<Reply.Row> rows = new ArrayList<>(page.items().size());
        try {
          for (Result.EncodedItem each : page.items()) {
            Key key = Key.fromEncodedKey(view.order(), each.encodedKey());
            rows.add(new Reply.Row(key, each.item()));
          }
        } catch (MalformedException e) {
          yield Reply.Failed.of(
              Failure.Reason.UNAVAILABLE, "a node sent an invalid key: " + e.getMessage());
        }
        yield new Reply.Page(rows, page.next());
      }
      case Reply.Part(Result.Refused refused) ->
          Reply.Failed.of(Failure.Reason.BAD_REQUEST, refused.message());
      default -> reply;
    };
  }

  /// Closes a view without waiting for the response. A view that remains open expires.
  static void close(OperationDispatcher dispatcher, Reply.PartitionView view) {
    ViewAddress.replicasOf(view).forEach(replica -> close(dispatcher, replica));
  }

  private static void close(OperationDispatcher dispatcher, ViewAddress view) {
    RequestChannel node = node(dispatcher, view.node());
    if (node != null) {
      var unused =
          dispatcher.sendToNode(
              node,
              new Operation.CloseView(view.partition(), view.view()),
              dispatcher.now() + CLOSE_NANOS,
              unused2 -> {});
    }
  }

  static @Nullable RequestChannel node(OperationDispatcher dispatcher, NodeId node) {
    CatalogView catalog = dispatcher.catalog().view();
    return catalog == null ? null : catalog.nodeOrNull(node);
  }
}
