package dev.gamut.simulation.contract;

import dev.gamut.backup.item.LostWrite;
import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.backup.item.LostWrite.Restoration;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import java.time.Duration;
import java.util.List;

/// Lists and restores lost values with the requests of `gamut losses` and `gamut conflicts`.
record JavaLostValues(Gamut gamut, Duration deadline) {
  private static final int COUNT_MAX = 10_000;

  Result list(String name, String list) {
    Catalog catalog = gamut.catalog();
    Table table = catalog.table(name);
    if (table == null) {
      return Result.of(Status.NO_TABLE, "");
    }
    List<Table> sources =
        (list.equals(Request.LOSSES) ? Ledger.LOSSES : Ledger.CONFLICTS).sources(catalog, table);
    if (sources.isEmpty()) {
      return Result.of(Status.REJECTED, "the table has no " + list);
    }
    Reply.Conflicts lost = gamut.conflicts(sources.getFirst().name(), COUNT_MAX);
    if (!lost.silent().isEmpty()) {
      return Result.of(Status.UNAVAILABLE, lost.silent().toString());
    }
    return Result.ok(
        lost.conflicts().stream()
            .map(each -> Replies.row(each.key(), List.of(each.lost())))
            .toList(),
        "");
  }

  Result restore(String name, Request.Mutation mutation, long nowMillis) {
    Table table = gamut.catalog().table(name);
    if (table == null) {
      return Result.of(Status.NO_TABLE, "");
    }
    Ledger ledger = table.spec().strategy().ordersWrites() ? Ledger.LOSSES : Ledger.CONFLICTS;
    Key key = Keys.parse(mutation.key());
    Reply reply =
        gamut.call(new Call.Get(name, key, LostWrite.readTerms(table.spec(), deadline.toNanos())));
    if (!(reply instanceof Reply.Read read)) {
      return Replies.failure(reply);
    }
    Reply listed = gamut.call(new Call.GetConflicts(name, key, COUNT_MAX, deadline.toNanos()));
    if (!(listed instanceof Reply.Conflicts lost)) {
      return Replies.failure(listed);
    }
    return lost.conflicts().stream()
        .filter(each -> each.lost().version().token().equals(mutation.token()))
        .findFirst()
        .map(
            each ->
                apply(
                    table,
                    LostWrite.of(ledger, each, table).restorationAfter(read, false, nowMillis)))
        .orElseGet(() -> Result.of(Status.REJECTED, "the value is not listed"));
  }

  private Result apply(Table table, Restoration restoration) {
    return switch (restoration) {
      case Restoration.Write write ->
          Replies.ofKeys(
              List.of(Keys.text(write.key())),
              gamut.call(write.call(table.spec(), new WriteTerms(true, 0, deadline.toNanos()))));
      case Restoration.Needless _ -> Result.of(Status.OK, "");
      default -> Result.of(Status.CONDITION_FAILED, "");
    };
  }
}
