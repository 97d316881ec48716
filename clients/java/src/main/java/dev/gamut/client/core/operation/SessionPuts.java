package dev.gamut.client.core.operation;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.SessionView;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.NameDots;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Finds the puts in a response whose operation IDs its session must record.
final class SessionPuts {
  private SessionPuts() {}

  private record Found(Bytes encodedKey, Item.Sibling value) {}

  static void record(OperationAttempt attempt, Result result, SessionView session) {
    PendingOperation pending = attempt.pending;
    if (attempt.route == null || !attempt.route.isLeaderless() || !session.isSession()) {
      return;
    }
    if (pending.operation instanceof Operation.Put put) {
      // A client's own ID is never sent again after its only attempt has succeeded.
      boolean mayRepeat =
          attempt.name.isOfCaller() || attempt.earlier != null || !attempt.equals(pending.latest);
      if (mayRepeat
          && result instanceof Result.Written written
          && written.outcome() instanceof Outcome.Applied
          && replacesByDots(pending)) {
        session.sawPut(pending.table(), put.encodedKey(), attempt.name);
      }
      return;
    }
    List<Found> found = new ArrayList<>();
    if (result instanceof Result.Found(Item item)
        && pending.operation instanceof Operation.Get get) {
      collect(get.encodedKey(), item, found);
    } else if (result instanceof Result.Page page) {
      page.items().forEach(each -> collect(each.encodedKey(), each.item(), found));
    } else if (result instanceof Result.Matches matches) {
      matches.items().forEach(each -> collect(each.encodedKey(), each.item(), found));
    }
    found.sort(Comparator.comparing(each -> each.value().version()));
    found.forEach(each -> session.sawPut(pending.table(), each.encodedKey(), each.value().name()));
  }

  /// The context lists the ID of a value unless every node has it.
  private static void collect(Bytes encodedKey, Item item, List<Found> found) {
    for (Item.Sibling value : item.siblings()) {
      if (NameDots.covers(item.context(), value.name())) {
        found.add(new Found(encodedKey, value));
      }
    }
  }

  private static boolean replacesByDots(PendingOperation pending) {
    CatalogView view = pending.dispatcher.catalog().view();
    Table table = view == null ? null : view.catalog().table(pending.table());
    return table != null
        && (ItemConversion.keepsSiblings(table.spec()) || ItemConversion.hidesValues(table.spec()));
  }
}
