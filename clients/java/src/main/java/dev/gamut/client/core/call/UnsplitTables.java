package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.operation.ErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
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

  void handle(ClientCore.Asked asked, Call.OfTable call, Table table) {
    switch (call) {
      case Call.Explain unused ->
          asked.answer(new Reply.Explained(ErrorMessages.unsplitTables(table)));
      case Call.CutTable(var unused, List<Bytes> splitAt, var unused2) ->
          changes.make(asked, new CatalogChange.PreSplitTable(table.id(), splitAt));
      case Call.GetTable unused -> asked.answer(new Reply.TableIs(table));
      case Call.RecallTable unused -> asked.answer(new Reply.TableIs(table));
      case Call.Get unused -> readUncut(asked, table, new Reply.Read(null, null));
      case Call.GetMany(var unused, List<Key> keys, var unused2) -> {
        Reply none = new Reply.Read(null, null);
        readUncut(asked, table, new Reply.Many(Collections.nCopies(keys.size(), none)));
      }
      case Call.Scan unused -> readUncut(asked, table, new Reply.Page(List.of(), null));
      case SliceScan unused -> readUncut(asked, table, new Reply.Page(List.of(), null));
      case MigrationCall.ScanStored unused ->
          readUncut(asked, table, new Reply.Page(List.of(), null));
      case Call.Query(var unused, IndexRange range, var unused2, var unused3)
          when table.index(range.index()) == null ->
          asked.answer(ErrorMessages.noSuchIndex(range.index(), table));
      case Call.Query unused ->
          readUncut(asked, table, new Reply.Queried(List.of(), null, List.of()));
      case Call.ReadChanges read when read.waitMillis() == ConfirmedRead.WAIT ->
          readUncut(asked, table, new Reply.PartitionChanges(List.of(), read.after(), false, ""));
      case Call.ReadChanges read -> asked.answer(ChangesRun.noPartition(table, read.partition()));
      case MigrationCall.SendRequest(
              var unused,
              var partition,
              var unused2,
              var unused3,
              var unused4) ->
          asked.answer(ChangesRun.noPartition(table, partition));
      case Call.ChooseLeader unused -> readUncut(asked, table, new Reply.Changed(0));
      case MigrationCall.RefreshLoss unused ->
          readUncut(asked, table, new Reply.Conflicts(List.of(), List.of(), List.of()));
      case Call.GetConflicts unused ->
          readUncut(asked, table, new Reply.Conflicts(List.of(), List.of(), List.of()));
      case Call.ItemWrite unused -> preSplit(asked, table, List.of(), null);
      case ConfinedCall unused -> throw Invariant.unreachable("not unwrapped: " + call);
      case Call.Named unused -> preSplit(asked, table, List.of(), null);
    }
  }

  private void readUncut(ClientCore.Asked asked, Table table, Reply nothing) {
    if (!(asked.call() instanceof Call.ItemRead read)
        || read.terms().level().rungs().getFirst().kind() != Level.Kind.EVENTUAL) {
      preSplit(asked, table, null, nothing);
      return;
    }
    // An eventual read needs no majority, so the catalog of any node suffices.
    refresh.find(
        asked,
        unused -> {
          var current = asked.in(requireNonNull(dispatcher.catalog().view()));
          if (current == null || current.table().isCut()) {
            core.startAnew(asked);
          } else {
            asked.answer(nothing);
          }
        });
  }

  /// @param splitAt the split points; null only to check that the table still has no partitions
  /// @param unchanged the reply if that check succeeds; null to restart the call in any case
  private void preSplit(
      ClientCore.Asked asked,
      Table table,
      @Nullable List<Bytes> splitAt,
      @Nullable Reply unchanged) {
    dispatcher.askCatalog(
        new CatalogChange.PreSplitTable(table.id(), splitAt),
        asked.deadlineNanos(),
        reply -> {
          if (reply instanceof Reply.Changed && unchanged != null) {
            asked.answer(unchanged);
            return;
          }
          if (reply instanceof Reply.Changed(long version)) {
            dispatcher.catalog().wantVersion(version);
          }
          boolean isElse =
              reply instanceof Reply.Failed(Failure failure)
                  && failure.reason() != Failure.Reason.TABLE_EXISTS
                  && failure.reason() != Failure.Reason.NO_SUCH_TABLE;
          if (isElse) {
            asked.answer(reply);
          } else {
            core.startAnew(asked);
          }
        });
  }
}
