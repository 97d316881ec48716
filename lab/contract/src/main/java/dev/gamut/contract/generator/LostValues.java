package dev.gamut.contract.generator;

import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.TableHistory;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the values that a table lost, and tries to restore one over later writes. No read may
/// follow, because a restored value is not unique.
record LostValues(ScratchTable table, String name, Draws draws) {
  private static final long TTL_MILLIS = Duration.ofHours(1).toMillis();

  void run() {
    if (table.history().mayHaveBeenAsync()) {
      Exchange losses = list(Request.LOSSES);
      if (table.current.isAsync()) {
        restoreOverLaterWrites(losses);
      }
    }
    if (table.current.hasConflictLog()) {
      restoreOverLaterWrites(list(Request.CONFLICTS));
    }
  }

  private Exchange list(String list) {
    Request read = new Request.Read(name, Request.Path.LOST_VALUES, List.of(), list, "", 0, null);
    Exchange log = table.call(draws.pick(table.target.drivers()), read, 0, null);
    for (Driver driver : table.target.drivers()) {
      if (log.result().status() == Status.UNAVAILABLE
          || log.result().status() == Status.UNSUPPORTED) {
        log = table.call(driver, read, 0, null);
      }
    }
    return log;
  }

  private void restoreOverLaterWrites(Exchange log) {
    List<Result.Item> documents =
        log.result().items().stream()
            .filter(
                item ->
                    !item.key().startsWith(TableHistory.COUNTER_PREFIX) && !item.values().isEmpty())
            .toList();
    if (documents.isEmpty()) {
      return;
    }
    Result.Item lost = draws.pick(documents);
    Result.Value value = lost.values().getFirst();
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

  private Result write(Driver driver, Request.Mutation mutation, @Nullable Exchange basis) {
    return table
        .call(
            driver,
            new Request.Write(name, Request.Form.SINGLE, List.of(mutation), 0, null, null),
            0,
            basis)
        .result();
  }
}
