package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.TableCallHistory;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the values that a table lost, and tries to restore one over later writes. No read may
/// follow, because a restored value is not unique.
record LostValueCallGenerator(ScratchTable table, String name, ContractRandomChoices draws) {
  private static final long TTL_MILLIS = Duration.ofHours(1).toMillis();

  void run() {
    if (table.history().mayHaveBeenAsync()) {
      ContractExchange losses = list(Request.LOSSES);
      if (table.current.isAsync()) {
        restoreOverLaterWrites(losses);
      }
    }
    if (table.current.hasConflictLog()) {
      restoreOverLaterWrites(list(Request.CONFLICTS));
    }
  }

  private ContractExchange list(String list) {
    Request read = new Request.Read(name, Request.Path.LOST_VALUES, List.of(), list, "", 0, null);
    ContractExchange log = table.call(draws.pick(table.target.drivers()), read, 0, null);
    for (Driver driver : table.target.drivers()) {
      if (log.result().status() == ContractStatus.UNAVAILABLE
          || log.result().status() == ContractStatus.UNSUPPORTED) {
        log = table.call(driver, read, 0, null);
      }
    }
    return log;
  }

  private void restoreOverLaterWrites(ContractExchange log) {
    List<ContractResult.Item> documents =
        log.result().items().stream()
            .filter(
                item ->
                    !item.key().startsWith(TableCallHistory.COUNTER_PREFIX)
                        && !item.values().isEmpty())
            .toList();
    if (documents.isEmpty()) {
      return;
    }
    ContractResult.Item lost = draws.pick(documents);
    ContractResult.Value value = lost.values().getFirst();
    Request.Mutation restore =
        new Request.Mutation(
            lost.key(), Action.RESTORE, value.text(), Request.Guard.NONE, value.version(), 0);
    for (Request.Mutation later :
        List.of(
            new Request.Mutation(lost.key(), Action.PUT, "{}", Request.Guard.NONE, "", TTL_MILLIS),
            new Request.Mutation(lost.key(), Action.DELETE, "", Request.Guard.NONE, "", 0))) {
      Driver writer = draws.pick(table.target.drivers());
      write(writer, later, null);
      // Other sites need not see the write yet (trade-off 2).
      String node =
          (table.current.isMultiLeader() ? writer : draws.pick(table.target.drivers())).node();
      for (Driver driver : table.target.drivers()) {
        if (driver.node().equals(node) && write(driver, restore, log).isOk()) {
          return;
        }
      }
    }
  }

  private ContractResult write(
      Driver driver, Request.Mutation mutation, @Nullable ContractExchange basis) {
    return table
        .call(
            driver,
            new Request.Write(name, Request.Form.SINGLE, List.of(mutation), 0, null, null),
            0,
            basis)
        .result();
  }
}
