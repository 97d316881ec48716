package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.driver.Fault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import dev.gamut.contract.history.TableHistory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Builds a history on three nodes in three sites. By default, each call follows the previous one
/// and succeeds. Times are in milliseconds.
final class Script {
  private static final long MILLI = 1_000_000;

  String key = "k";
  String node = "n1";
  String driver = "test";
  long session;
  long time;
  long duration = 1;
  OptionalLong roundTripNanos = OptionalLong.empty();
  int quorum;
  String version = "";
  Status status = Status.OK;
  Result.@Nullable Receipt receipt;
  Request.@Nullable Attempt attempt;

  private final Settings settings;
  private final List<Exchange> calls = new ArrayList<>();
  private final List<Fault> faults = new ArrayList<>();

  Script(String... options) {
    Map<String, String> all = new TreeMap<>(Map.of("replicas", "3", "changes", "30d"));
    for (String option : options) {
      all.put(option.split("=", 2)[0], option.split("=", 2)[1]);
    }
    settings = new Settings(all);
  }

  Exchange add(Request request, Result result, @Nullable Exchange basis) {
    calls.add(
        new Exchange(
            driver,
            node,
            session,
            request,
            result,
            time * MILLI,
            (time + duration) * MILLI,
            basis));
    time += duration + 1;
    status = Status.OK;
    attempt = null;
    return calls.getLast();
  }

  void write(Action action, String value, Guard guard, String token, @Nullable Exchange basis) {
    Request.Mutation mutation = new Request.Mutation(key, action, value, guard, token, 0);
    add(
        new Request.Write("t", Request.Form.SINGLE, List.of(mutation), quorum, null, attempt),
        version.isEmpty() ? Result.of(status, "") : Result.ok(List.of(item("")), ""),
        basis);
  }

  /// Sends later calls to a node that serves them at a level.
  void use(String server, String level) {
    node = server;
    receipt = new Result.Receipt(level, server, 1);
  }

  void put(String value) {
    write(key.equals("c") ? Action.INCREMENT : Action.PUT, value, Guard.NONE, "", null);
  }

  void delete() {
    write(Action.DELETE, "", Guard.NONE, "", null);
  }

  void command(Request.Verb verb, Map<String, String> options) {
    add(new Request.Command("t", verb, options), Result.of(status, ""), null);
  }

  /// Records the nodes of the table's only partition.
  void describe(String... nodes) {
    add(
        new Request.Command("t", Request.Verb.DESCRIBE, Map.of()),
        Result.ok(List.of(item(nodes)), ""),
        null);
  }

  Result.Item item(String... values) {
    return new Result.Item(
        key,
        status,
        Arrays.stream(values).map(text -> new Result.Value(text, version)).toList(),
        "",
        receipt);
  }

  Exchange get(String level, String... values) {
    return add(
        new Request.Read("t", Path.GET, List.of(key), "", level, quorum, null),
        Result.ok(List.of(item(values)), ""),
        null);
  }

  Exchange readAll(Path path, String token, Result.Item... items) {
    return add(
        new Request.Read("t", path, List.of(), "", "", 0, null),
        new Result(status, "", List.of(items), null, token),
        null);
  }

  Exchange list(String list, Result.Item... items) {
    return add(
        new Request.Read("t", Path.LOST_VALUES, List.of(), list, "", 0, null),
        Result.ok(List.of(items), ""),
        null);
  }

  /// Decommissions n2.
  void drain() {
    faults.add(
        new Fault(Fault.Kind.MAINTENANCE, time * MILLI, ++time * MILLI, List.of("n2"), List.of()));
  }

  /// Upgrades the cluster for a minute.
  void upgrade() {
    faults.add(
        new Fault(
            Fault.Kind.MAINTENANCE, time * MILLI, (time + 60_000) * MILLI, List.of(), List.of()));
  }

  /// Restarts n1.
  void restart() {
    faults.add(
        new Fault(Fault.Kind.NETWORK, time * MILLI, ++time * MILLI, List.of("n1"), List.of()));
  }

  /// Empties the disk of n2.
  void loseDisk() {
    faults.add(
        new Fault(Fault.Kind.DISK_LOSS, time * MILLI, ++time * MILLI, List.of("n2"), List.of()));
  }

  /// Cuts the links from n1 to other nodes for an hour.
  void cutFrom(String... others) {
    faults.add(
        new Fault(
            Fault.Kind.NETWORK,
            time * MILLI,
            (time + 3_600_000) * MILLI,
            List.of(),
            Arrays.stream(others).map(other -> List.of("n1", other)).toList()));
  }

  Report check() {
    calls.sort(Comparator.comparingLong(Exchange::start));
    return ContractChecker.check(
        new TableHistory("t", settings, calls),
        new Environment(
            new TreeMap<>(Map.of("n1", "a", "n2", "b", "n3", "c")),
            faults,
            1000 * MILLI,
            roundTripNanos));
  }

  /// Asserts that the history is correct so far, and that the given calls violate a guarantee.
  void assertViolatedBy(Guarantee guarantee, Runnable lastCalls) {
    assertEquals(List.of(), check().violations());
    lastCalls.run();
    assertEquals(Report.Verdict.VIOLATED, check().verdict(guarantee));
  }
}
