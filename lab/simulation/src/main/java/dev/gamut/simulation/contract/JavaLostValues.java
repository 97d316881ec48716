package dev.gamut.simulation.contract;

import dev.gamut.backup.item.LostWrite;
import dev.gamut.backup.item.LostWrite.Ledger;
import dev.gamut.backup.item.LostWrite.Restoration;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.model.Catalog;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import java.time.Duration;
import java.util.List;

/// Lists and restores lost values with the requests of `gamut losses` and `gamut conflicts`.
record JavaLostValues(Gamut gamut, Duration deadline) {
  private static final int COUNT_MAX = 10_000;

  ContractResult list(String name, String list) {
    Catalog catalog = gamut.catalog();
    Table table = catalog.table(name);
    if (table == null) {
      return ContractResult.of(ContractStatus.NO_TABLE, "");
    }
    List<Table> sources =
        (list.equals(Request.LOSSES) ? Ledger.LOSSES : Ledger.CONFLICTS).sources(catalog, table);
    if (sources.isEmpty()) {
      return ContractResult.of(ContractStatus.REJECTED, "the table has no " + list);
    }
    Reply.Conflicts lost = gamut.conflicts(sources.getFirst().name(), COUNT_MAX);
    if (!lost.silent().isEmpty()) {
      return ContractResult.of(ContractStatus.UNAVAILABLE, lost.silent().toString());
    }
    return ContractResult.ok(
        lost.conflicts().stream()
            .map(each -> ContractReplyConverter.row(each.key(), List.of(each.lost())))
            .toList(),
        "");
  }

  ContractResult restore(String name, Request.Mutation mutation, long nowMillis) {
    Table table = gamut.catalog().table(name);
    if (table == null) {
      return ContractResult.of(ContractStatus.NO_TABLE, "");
    }
    Ledger ledger = table.spec().strategy().ordersWrites() ? Ledger.LOSSES : Ledger.CONFLICTS;
    Key key = ContractKeyConverter.parse(mutation.key());
    Reply reply =
        gamut.call(new Call.Get(name, key, LostWrite.readTerms(table.spec(), deadline.toNanos())));
    if (!(reply instanceof Reply.Read read)) {
      return ContractReplyConverter.failure(reply);
    }
    Reply listed = gamut.call(new Call.GetConflicts(name, key, COUNT_MAX, deadline.toNanos()));
    if (!(listed instanceof Reply.Conflicts lost)) {
      return ContractReplyConverter.failure(listed);
    }
    return lost.conflicts().stream()
        .filter(each -> each.lost().version().token().equals(mutation.token()))
        .findFirst()
        .map(
            each ->
                apply(
                    table,
                    LostWrite.of(ledger, each, table).restorationAfter(read, false, nowMillis)))
        .orElseGet(() -> ContractResult.of(ContractStatus.REJECTED, "the value is not listed"));
  }

  private ContractResult apply(Table table, Restoration restoration) {
    return switch (restoration) {
      case Restoration.Write write ->
          ContractReplyConverter.ofKeys(
              List.of(ContractKeyConverter.text(write.key())),
              gamut.call(write.call(table.spec(), new WriteTerms(true, 0, deadline.toNanos()))));
      case Restoration.Needless _ -> ContractResult.of(ContractStatus.OK, "");
      default -> ContractResult.of(ContractStatus.CONDITION_FAILED, "");
    };
  }
}
