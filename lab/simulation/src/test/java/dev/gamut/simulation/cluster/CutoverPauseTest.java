package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Condition;
import dev.gamut.model.Cutover;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange.AdvanceMigration;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.MigrationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A migration under load completes, and delays no write longer than guarantee 30 allows.
final class CutoverPauseTest {
  private static final long ROUND_TRIP_NANOS = 800_000_000;

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final List<String> failures = new ArrayList<>();
  private int sent;
  private double due;
  private int attempts;

  @ParameterizedTest
  @CsvSource({"consensus, leaderless", "leaderless, consensus", "single-leader, single-leader"})
  void betweenDistantSites(String from, String to) {
    cluster.create(table(from, 2));
    cluster.setRoundTrip(ROUND_TRIP_NANOS);
    assertMigratesUnderLoad(to);
  }

  /// The catalog leader measures only half of the longest round trip if it is the central node.
  @Tag("slow")
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void withANodeHalfwayBetweenDistantSites(int central) {
    createAround(central);
    assertMigratesUnderLoad("consensus");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void theLimitCountsTheLongestRoundTrip(int central) {
    createAround(central);
    cluster.world.runFor(15 * SECOND);
    var _ = cluster.begin(table("consensus", 4));
    cluster.world.runFor(5 * SECOND);

    long limitMillis = requireNonNull(Cutover.of(cluster.table("t").spec())).limitMillis();
    assertTrue(limitMillis * 1_000_000 >= 3 * SECOND + 12 * ROUND_TRIP_NANOS, limitMillis + " ms");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void theLimitIgnoresADistantNodeThatIsDown(int distant) {
    cluster.create(table("consensus", 3));
    LinkProfile far = new LinkProfile(ROUND_TRIP_NANOS / 2, 0, 1L << 30, 1L << 26);
    SimulatedMachine remote = cluster.machine(new NodeId(distant));
    cluster.cluster.machines().stream()
        .filter(machine -> machine != remote)
        .forEach(machine -> cluster.world.network().between(remote, machine, far));
    cluster.world.runFor(15 * SECOND);
    cluster.stop(new NodeId(distant));
    cluster.world.runFor(30 * SECOND);
    // Prevents the cutover.
    cluster.copier.machine().pause(60 * SECOND);
    var _ = cluster.begin(table("consensus", 4));
    cluster.world.runFor(5 * SECOND);

    assertEquals(3_500, requireNonNull(Cutover.of(cluster.table("t").spec())).limitMillis());
  }

  private void createAround(int central) {
    cluster.create(table("consensus", 3));
    cluster.setRoundTrip(ROUND_TRIP_NANOS);
    LinkProfile half = new LinkProfile(ROUND_TRIP_NANOS / 4, 0, 1L << 30, 1L << 26);
    SimulatedMachine center = cluster.machine(new NodeId(central));
    for (SimulatedMachine machine : cluster.world.machines()) {
      if (machine != center) {
        cluster.world.network().between(center, machine, half);
      }
    }
  }

  @Test
  @Tag("slow")
  void aBacklogThatShrinksSlowlyIsCopiedBeforeTheLock() {
    cluster.create(table("consensus", 1));
    cluster.setWorkerRoundTrip(SECOND / 10);
    cluster.workerReplies =
        (call, reply) -> {
          if (TableBoundCall.unbound(call) instanceof MigrationCall.SendRequest ask
              && !(reply instanceof Reply.Failed)) {
            planWrites(ask.request());
          }
          return reply;
        };
    Table before = cluster.begin(table("consensus", 2));
    cluster.change(new AdvanceMigration(before.id(), MigrationStep.LIMIT_BUDGET, 1_500));
    cluster.change(new AdvanceMigration(before.id(), MigrationStep.EXTEND_BUDGET, 1_500));
    writeDue();

    assertTrue(cluster.isReplacedWithin(before, 300));
    assertEquals(1, attempts);
    assertEquals(List.of(), failures);
  }

  /// Plans a burst just before the first attempt, and then 85% of the rate of the copy.
  private void planWrites(MigrationRequest request) {
    switch (request) {
      case MigrationRequest.ReadLosses _ when due == 0 -> due = 600;
      case MigrationRequest.Adopt(_, var items) when attempts == 0 -> due += 0.85 * items.size();
      case MigrationRequest.LockAll _ -> attempts++;
      default -> {}
    }
  }

  private void writeDue() {
    if (sent + 1 <= due) {
      write("v".repeat(4_000), 60 * SECOND);
    }
    cluster.world.after(SECOND / 2_000, this::writeDue);
  }

  private void assertMigratesUnderLoad(String strategy) {
    cluster.world.runFor(15 * SECOND);
    long limitNanos = 5 * SECOND + 20 * ROUND_TRIP_NANOS;
    writeContinuously(limitNanos);
    assertTrue(cluster.isReplacedWithin(cluster.begin(table(strategy, 4)), 200));
    cluster.world.runFor(limitNanos);
    assertEquals(List.of(), failures);
  }

  private static TableSpec table(String strategy, int partitions) {
    return TableOptions.create("t", Map.of("strategy", strategy, "partitions", "" + partitions))
        .forNodes(3);
  }

  private void writeContinuously(long timeoutNanos) {
    write("v", timeoutNanos);
    cluster.world.after(SECOND / 2, () -> writeContinuously(timeoutNanos));
  }

  private void write(String text, long timeoutNanos) {
    Key key = Key.of("k" + sent++);
    cluster.client.submit(
        new Call.Put("t", key, Value.text(text), new Condition.Always(), timeoutNanos),
        reply -> {
          if (!SimulatedColocatedClient.isApplied(reply)) {
            failures.add(key + ": " + reply);
          }
        });
  }
}
