package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.Level;
import dev.gamut.wire.Operation;
import java.util.function.Consumer;

/// Handles reads of range tables whose split points the cached catalog hides from its user. A plan
/// made from the placeholders would read the wrong partitions once the user is granted the table.
final class HiddenTables {
  private HiddenTables() {}

  /// Returns whether a call needs split points that are hidden.
  static boolean blocks(Call call, TableView table) {
    return table.table().hidesKeys()
        && (call instanceof Call.Scan
            || call instanceof SliceScan
            || call instanceof Call.Query
            || call instanceof Call.ReadChanges
            || call instanceof MigrationCall.RefreshLoss
            || call instanceof Call.GetConflicts);
  }

  /// Sends a minimal read, which a node either forbids, or serves only after the client has fetched
  /// the real split points. The call then fails or restarts.
  static void probe(
      OperationDispatcher dispatcher,
      ClientCore.CallContext context,
      TableView table,
      Consumer<ClientCore.CallContext> restart) {
    Operation scan = new Operation.Scan(Bytes.EMPTY, null, Bytes.EMPTY, 1, 1, true);
    ReadTerms terms = new ReadTerms(Level.eventual(), false, context.call().timeoutNanos());
    dispatcher.submit(
        table.spec(Bytes.EMPTY, scan, terms, context.deadlineNanos()),
        reply -> {
          if (reply instanceof Reply.Failed && !OperationDispatcher.TABLE_DROPPED.equals(reply)) {
            context.reply(reply);
          } else {
            dispatcher.steps().run(context.done(), () -> restart.accept(context));
          }
        });
  }
}
