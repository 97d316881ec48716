package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Markers;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OwnCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.UnaryOperator;

/// Converts pages of stored items for backup clients of release 0.5.0, which cannot read markers.
final class ReplicaPages {
  private ReplicaPages() {}

  /// Returns a call that converts its result if the client needs that.
  static NodeCall readableBy(NodeCall call, TableSpec table) {
    if (!(call.request().operation() instanceof Operation.ScanReplica scan) || scan.withMarkers()) {
      return call;
    }
    UnaryOperator<Item> convert =
        ItemConversion.counts(table) ? CounterTotal::withResetsApplied : Markers::foldIntoContext;
    return OwnCall.of(call, (result, receipt) -> call.answer(converted(result, convert), receipt));
  }

  private static Result converted(Result result, UnaryOperator<Item> convert) {
    if (!(result instanceof Result.ReplicaPage stored)) {
      return result;
    }
    List<Result.EncodedItem> items =
        stored.page().items().stream()
            .map(each -> new Result.EncodedItem(each.encodedKey(), convert.apply(each.item())))
            .toList();
    return new Result.ReplicaPage(
        new Result.Page(items, stored.page().next()), stored.known(), stored.isSettled());
  }
}
