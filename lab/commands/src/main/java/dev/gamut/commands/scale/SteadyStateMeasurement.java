package dev.gamut.commands.scale;

import dev.gamut.bench.ClosedLoop;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.host.ThreadCpu;
import dev.gamut.bench.host.ThreadCpu.Role;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/// Measures the nodes' CPU time for a single get and put of a random key, once the compaction of
/// the load has finished. The time includes the compaction that the requests cause, and excludes
/// the JIT compilers. The puts write the values that the items already have.
final class SteadyStateMeasurement {
  private static final int CLIENTS = 64;

  /// With the default memory, so many puts fill level 0 once, so that its compaction is included.
  private static final int REQUESTS_MAX = 1_000_000;

  /// The cost of a get is stable after this fraction of the requests.
  private static final int GETS_DIVISOR = 4;

  private static final long TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

  private final ScaleTestCluster testbed;
  private final ScaleTestReport report;
  private final String table;
  private final int items;
  private final Duration round;
  private long seed;

  private record Workload(String name, IntFunction<Call> calls, Predicate<Reply> isSuccess) {}

  SteadyStateMeasurement(
      ScaleTestCluster testbed, ScaleTestReport report, String table, int items) {
    this.testbed = testbed;
    this.report = report;
    this.table = table;
    this.items = items;
    round = Duration.ofMillis(Math.clamp(items / 500, 200, 2_000));
  }

  void run() throws IOException, InterruptedException {
    testbed.usage().awaitIdle();
    int requests = Math.min(items, REQUESTS_MAX);
    Workload gets =
        new Workload(
            "steady get",
            key -> new Call.Get(table, ScaleTestDataset.key(key), ReadTerms.within(TIMEOUT_NANOS)),
            reply -> reply instanceof Reply.Read(var item, _) && item != null);
    Workload puts =
        new Workload(
            "steady put",
            key ->
                new Call.Put(
                    table,
                    ScaleTestDataset.key(key),
                    ScaleTestDataset.value(key),
                    new Condition.Always(),
                    TIMEOUT_NANOS),
            reply -> reply instanceof Reply.Written(Outcome.Applied _, _));
    // Compaction has left the block cache without the indexes and filters of its new files.
    send(gets, requests / GETS_DIVISOR / 2);
    measure(gets, requests / GETS_DIVISOR);
    measure(puts, requests);
  }

  private void measure(Workload workload, int requests) throws IOException, InterruptedException {
    String name = workload.name();
    testbed.report().progress(table + ": " + name);
    ThreadCpu before = testbed.usage().threads();
    long began = System.nanoTime();
    long sent = send(workload, requests);
    report.add(table, name + ": throughput", sent * 1e9 / (System.nanoTime() - began), "per s");
    testbed.usage().awaitIdle();
    Map<Role, Double> seconds = testbed.usage().threads().secondsSince(before);
    seconds.remove(Role.JIT);
    double total = seconds.values().stream().mapToDouble(Double::doubleValue).sum();
    report.add(table, name + ": CPU per request", total * 1e6 / sent, "µs");
    for (Role role : List.of(Role.STORE, Role.COMPACTION)) {
      report.add(
          table,
          name + ": of that, " + role.label(),
          seconds.getOrDefault(role, 0.0) * 1e6 / sent,
          "µs");
    }
  }

  /// Sends at least so many requests, and returns their number.
  private long send(Workload workload, int requests) throws IOException, InterruptedException {
    long sent = 0;
    while (sent < requests) {
      LoadResult result =
          ClosedLoop.run(
              new LoadPlan(CLIENTS, items, ScaleTestDataset.VALUE_BYTES_MEAN, round, seed++),
              (_, key) ->
                  testbed
                      .gamut()
                      .send(workload.calls().apply(key))
                      .thenApply(workload.isSuccess()::test));
      if (result.failures() > 0) {
        throw new IOException(table + ": " + workload.name() + " failed: " + result);
      }
      sent += result.operations();
    }
    return sent;
  }
}
