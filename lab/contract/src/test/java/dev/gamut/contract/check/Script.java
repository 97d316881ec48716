package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.TableCallHistory;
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
  ContractStatus status = ContractStatus.OK;
  ContractResult.@Nullable Receipt receipt;
  Request.@Nullable Attempt attempt;

  private final ContractTableSettings settings;
  private final List<ContractExchange> calls = new ArrayList<>();
  private final List<ContractFault> faults = new ArrayList<>();

  Script(String... options) {
    Map<String, String> all = new TreeMap<>(Map.of("replicas", "3", "changes", "30d"));
    for (String option : options) {
      all.put(option.split("=", 2)[0], option.split("=", 2)[1]);
    }
    settings = new ContractTableSettings(all);
  }

  ContractExchange add(Request request, ContractResult result, @Nullable ContractExchange basis) {
    calls.add(
        new ContractExchange(
            driver,
            node,
            session,
            request,
            result,
            time * MILLI,
            (time + duration) * MILLI,
            basis));
    time += duration + 1;
    status = ContractStatus.OK;
    attempt = null;
    return calls.getLast();
  }

  void write(
      Action action, String value, Guard guard, String token, @Nullable ContractExchange basis) {
    Request.Mutation mutation = new Request.Mutation(key, action, value, guard, token, 0);
    add(
        new Request.Write("t", Request.Form.SINGLE, List.of(mutation), quorum, null, attempt),
        version.isEmpty()
            ? ContractResult.of(status, "")
            : ContractResult.ok(List.of(item("")), ""),
        basis);
  }

  /// Sends later calls to a node that serves them at a level.
  void use(String server, String level) {
    node = server;
    receipt = new ContractResult.Receipt(level, server, 1);
  }

  void put(String value) {
    write(key.equals("c") ? Action.INCREMENT : Action.PUT, value, Guard.NONE, "", null);
  }

  void delete() {
    write(Action.DELETE, "", Guard.NONE, "", null);
  }

  void command(Request.Verb verb, Map<String, String> options) {
    add(new Request.Command("t", verb, options), ContractResult.of(status, ""), null);
  }

  /// Records the nodes of the table's only partition.
  void describe(String... nodes) {
    add(
        new Request.Command("t", Request.Verb.DESCRIBE, Map.of()),
        ContractResult.ok(List.of(item(nodes)), ""),
        null);
  }

  ContractResult.Item item(String... values) {
    return new ContractResult.Item(
        key,
        status,
        Arrays.stream(values).map(text -> new ContractResult.Value(text, version)).toList(),
        "",
        receipt);
  }

  ContractExchange get(String level, String... values) {
    return add(
        new Request.Read("t", Path.GET, List.of(key), "", level, quorum, null),
        ContractResult.ok(List.of(item(values)), ""),
        null);
  }

  ContractExchange readAll(Path path, String token, ContractResult.Item... items) {
    return add(
        new Request.Read("t", path, List.of(), "", "", 0, null),
        new ContractResult(status, "", List.of(items), null, token),
        null);
  }

  ContractExchange list(String list, ContractResult.Item... items) {
    return add(
        new Request.Read("t", Path.LOST_VALUES, List.of(), list, "", 0, null),
        ContractResult.ok(List.of(items), ""),
        null);
  }

  /// Decommissions n2.
  void drain() {
    faults.add(
        new ContractFault(
            ContractFault.Kind.MAINTENANCE,
            time * MILLI,
            ++time * MILLI,
            List.of("n2"),
            List.of()));
  }

  /// Upgrades the cluster for a minute.
  void upgrade() {
    faults.add(
        new ContractFault(
            ContractFault.Kind.MAINTENANCE,
            time * MILLI,
            (time + 60_000) * MILLI,
            List.of(),
            List.of()));
  }

  /// Restarts n1.
  void restart() {
    faults.add(
        new ContractFault(
            ContractFault.Kind.NETWORK, time * MILLI, ++time * MILLI, List.of("n1"), List.of()));
  }

  /// Empties the disk of n2.
  void loseDisk() {
    faults.add(
        new ContractFault(
            ContractFault.Kind.DISK_LOSS, time * MILLI, ++time * MILLI, List.of("n2"), List.of()));
  }

  /// Cuts the links from n1 to other nodes for an hour.
  void cutFrom(String... others) {
    faults.add(
        new ContractFault(
            ContractFault.Kind.NETWORK,
            time * MILLI,
            (time + 3_600_000) * MILLI,
            List.of(),
            Arrays.stream(others).map(other -> List.of("n1", other)).toList()));
  }

  ContractReport check() {
    calls.sort(Comparator.comparingLong(ContractExchange::start));
    return ContractChecker.check(
        new TableCallHistory("t", settings, calls),
        new ContractEnvironment(
            new TreeMap<>(Map.of("n1", "a", "n2", "b", "n3", "c")),
            faults,
            1000 * MILLI,
            roundTripNanos));
  }

  /// Asserts that the history is correct so far, and that the given calls violate a guarantee.
  void assertViolatedBy(Guarantee guarantee, Runnable lastCalls) {
    assertEquals(List.of(), check().violations());
    lastCalls.run();
    assertEquals(ContractReport.Verdict.VIOLATED, check().verdict(guarantee));
  }
}
