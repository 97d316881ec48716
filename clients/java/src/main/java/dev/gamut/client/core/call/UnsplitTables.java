package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles calls to a range table that has no partitions yet, and therefore no items.
///
/// The table may have been split and written since the catalog was cached, so a read checks with
/// the catalog's Raft group. A write first gives the table a single partition, because the
/// distribution of its keys is unknown.
final class UnsplitTables {
  private final ClientCore core;
  private final CatalogRefresh refresh;
  private final CatalogCalls changes;
  private final OperationDispatcher dispatcher;

  UnsplitTables(ClientCore core, CatalogCalls changes, OperationDispatcher dispatcher) {
    this.changes = changes;
    this.core = core;
    this.refresh = new CatalogRefresh(dispatcher);
    this.dispatcher = dispatcher;
  }

  void handle(ClientCore.CallContext context, Call.OfTable call, Table table) {
    switch (call) {
      case Call.Explain unused ->
          context.reply(new Reply.Explained(ClientErrorMessages.unsplitTables(table)));
      case Call.CutTable(var unused, List<Bytes> splitAt, var unused2) ->
          changes.execute(context, new CatalogChange.PreSplitTable(table.id(), splitAt));
      case Call.GetTable unused -> context.reply(new Reply.TableIs(table));
      case Call.RecallTable unused -> context.reply(new Reply.TableIs(table));
      case Call.Get unused -> readUnsplit(context, table, new Reply.Read(null, null));
      case Call.GetMany(var unused, List<Key> keys, var unused2) -> {
        Reply none = new Reply.Read(null, null);
        readUnsplit(context, table, new Reply.Many(Collections.nCopies(keys.size(), none)));
      }
      case Call.Scan unused -> readUnsplit(context, table, new Reply.Page(List.of(), null));
      case SelectiveRead selective -> handle(context, selective.read(), table);
      case SliceScan unused -> readUnsplit(context, table, new Reply.Page(List.of(), null));
      case MigrationCall.ScanStored unused ->
          readUnsplit(context, table, new Reply.Page(List.of(), null));
      case Call.Query(var unused, IndexRange range, var unused2, var unused3)
          when table.index(range.index()) == null ->
          context.reply(ClientErrorMessages.noSuchIndex(range.index(), table));
      case Call.Query(var unused, IndexRange range, var unused2, var unused3)
          when requireNonNull(table.index(range.index())).scope() != IndexSpec.Scope.LOCAL
              && IndexRows.range(range) == null ->
          context.reply(GlobalQuery.firstValueRequired(requireNonNull(table.index(range.index()))));
      case Call.Query unused ->
          readUnsplit(context, table, new Reply.Queried(List.of(), null, List.of()));
      case Call.ReadChanges read when read.waitMillis() == ConfirmedRead.WAIT ->
          readUnsplit(
              context, table, new Reply.PartitionChanges(List.of(), read.after(), false, ""));
      case Call.ReadChanges read ->
          context.reply(ChangeFeedPageRead.noPartition(table, read.partition()));
      case MigrationCall.SendRequest(
              var unused,
              var partition,
              var unused2,
              var unused3,
              var unused4) ->
          context.reply(ChangeFeedPageRead.noPartition(table, partition));
      case Call.ChooseLeader unused -> readUnsplit(context, table, new Reply.Changed(0));
      case MigrationCall.RefreshLoss unused ->
          readUnsplit(context, table, new Reply.Conflicts(List.of(), List.of(), List.of()));
      case Call.GetConflicts unused ->
          readUnsplit(context, table, new Reply.Conflicts(List.of(), List.of(), List.of()));
      case Call.Transact transact -> transact(context, table, transact);
      case Call.ItemWrite unused -> preSplit(context, table, List.of(), null);
      case IndexCall unused -> throw Invariant.unreachable("needs no partitions: " + call);
      case ConfinedCall unused -> throw Invariant.unreachable("not unwrapped: " + call);
      case Call.Named(Call.Transact transact, var unused, var unused2) ->
          transact(context, table, transact);
      case Call.Named unused -> preSplit(context, table, List.of(), null);
    }
  }

  /// Splits the table for a transaction that writes. A read-only one runs on its other tables: if
  /// this table still has no partitions afterward, it was empty throughout.
  private void transact(ClientCore.CallContext context, Table table, Call.Transact transact) {
    if (!ReadsOfEmptyTable.applies(transact, table)) {
      preSplit(context, table, List.of(), null);
      return;
    }
    ReadsOfEmptyTable reads = new ReadsOfEmptyTable(transact, table);
    Call.Transact rest = reads.withoutTable();
    CatalogView view = requireNonNull(dispatcher.catalog().view());
    Outcome.Aborted abort = reads.abort(table, view.catalog());
    if (abort != null) {
      preSplit(context, table, null, new Reply.Written(abort, null));
    } else if (rest == null) {
      preSplit(context, table, null, reads.result());
    } else {
      core.restart(
          context.part(rest, reply -> preSplit(context, table, null, reads.result(reply))));
    }
  }

  private void readUnsplit(ClientCore.CallContext context, Table table, Reply nothing) {
    if (!(context.call() instanceof Call.ItemRead read)
        || read.terms().level().rungs().getFirst().kind() != Level.Kind.EVENTUAL) {
      preSplit(context, table, null, nothing);
      return;
    }
    // An eventual read needs no majority, so the catalog of any node suffices.
    refresh.find(
        context,
        unused -> {
          var current = context.findTable(requireNonNull(dispatcher.catalog().view()));
          if (current == null || current.table().isCut()) {
            core.restart(context);
          } else {
            context.reply(nothing);
          }
        });
  }

  /// Asks the catalog to create the partitions of a range table that has none, and then completes
  /// or restarts the call.
  ///
  /// @param splitAt the split points; null only to check that the table still has no partitions
  /// @param unchanged the reply if that check succeeds; null to restart the call in any case
  private void preSplit(
      ClientCore.CallContext context,
      Table table,
      @Nullable List<Bytes> splitAt,
      @Nullable Reply unchanged) {
    dispatcher.sendToCatalog(
        new CatalogChange.PreSplitTable(table.id(), splitAt),
        context.deadlineNanos(),
        reply -> {
          if (reply instanceof Reply.Changed && unchanged != null) {
            context.reply(unchanged);
            return;
          }
          if (reply instanceof Reply.Changed(long version)) {
            dispatcher.catalog().wantVersion(version);
          }
          boolean isOtherFailure =
              reply instanceof Reply.Failed(Failure failure)
                  && failure.reason() != Failure.Reason.TABLE_EXISTS
                  && failure.reason() != Failure.Reason.NO_SUCH_TABLE;
          if (isOtherFailure) {
            context.reply(reply);
          } else {
            core.restart(context);
          }
        });
  }
}
