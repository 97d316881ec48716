package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.io.Loop;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.Value;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Without faults, each call succeeds within five seconds plus 20 round trips.
@Tag("slow")
final class DistantSitesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final List<String> KEYS = List.of("a", "m", "x");

  private final MigratingCluster cluster = new MigratingCluster(4);
  private final SimulatedApplicationClient client =
      new SimulatedApplicationClient(
          cluster.world, "app", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
  private final List<String> failures = new ArrayList<>();
  private long timeout;

  /// @param sites the sites of the four nodes, the application and the job worker
  @ParameterizedTest
  @CsvSource({"800, abcdaa", "800, abcdee", "800, abbbab", "1500, abbbab", "1500, abbbba"})
  void everyKindOfCallSucceeds(long roundTripMillis, String sites) {
    place(roundTripMillis * 1_000_000, sites);
    for (TableSpec table :
        List.of(
            TableSpec.consensus("consensus"),
            TableSpec.singleLeader("async").with(Acknowledgement.ASYNC),
            TableSpec.singleLeader("sync").with(Acknowledgement.SYNC),
            TableSpec.leaderless("leaderless"))) {
      use(table.withReplicas(3).byRange("g", "t").withChanges(Duration.ofHours(1)));
    }
    call(new BackupCall.OpenViews(null, 1, timeout));
    ClaimId claim = new ClaimId(1, 1);
    call(new LockCall.Acquire(new Claim(claim, "lock", "app", 1, 10_000), 0, timeout));
    call(new LockCall.Renew(claim, timeout));
    call(new LockCall.Release(claim, timeout));
    administer();
    assertEquals("", String.join("\n", failures));
  }

  private void place(long roundTripNanos, String sites) {
    timeout = 5 * SECOND + 20 * roundTripNanos;
    List<SimulatedMachine> machines = new ArrayList<>();
    IntStream.rangeClosed(1, 4).forEach(node -> machines.add(cluster.machine(new NodeId(node))));
    machines.addAll(List.of(client.machine(), cluster.copier.machine()));
    for (int i = 0; i < machines.size(); i++) {
      for (int j = 0; j < i; j++) {
        long delay = sites.charAt(i) == sites.charAt(j) ? 100_000 : roundTripNanos / 2;
        cluster
            .world
            .network()
            .between(
                machines.get(i), machines.get(j), new LinkProfile(delay, 0, 1L << 30, 1L << 26));
      }
    }
    cluster.world.runFor(10 * SECOND);
  }

  private void use(TableSpec table) {
    String name = table.name();
    call(new Call.CreateTable(table, timeout));
    for (String key : KEYS) {
      call(put(name, key, ALWAYS));
      call(put(name, key + "2", new Condition.Absent()));
      call(new Call.Get(name, Key.of(key), new ReadTerms(Level.linearizable(), false, timeout)));
      call(new Call.Delete(name, Key.of(key), ALWAYS, WriteTerms.within(timeout)));
    }
    call(
        new Call.Scan(
            name,
            new ScanRange.All(),
            new PageRequest(10, 1000, null),
            ReadTerms.allAcknowledged(timeout)));
    for (int i = 0; i < 3 && TransactionTables.fault(table) == null; i++) {
      List<Call.Part> parts =
          Stream.of(i, (i + 1) % 3)
              .map(key -> Call.Part.of(put(name, KEYS.get(key), ALWAYS)))
              .toList();
      call(new Call.Transact(parts, WriteTerms.within(timeout)));
    }
    readFeed(name);
  }

  private void readFeed(String table) {
    SimulatedProcess process = requireNonNull(client.machine().process());
    Loop loop = process.loops().getFirst();
    ChangeReader reader =
        new ChangeReader(client::submit, loop, process.clock(), table, ChangePosition.START, -1);
    List<Reply> pages = new ArrayList<>();
    do {
      pages.clear();
      loop.post(() -> reader.nextOrNone(0, pages::add));
      assertTrue(
          cluster.world.runUntil(() -> !pages.isEmpty(), cluster.world.nowNanos() + timeout));
      check("the feed of " + table, pages.getFirst());
    } while (pages.getFirst() instanceof Reply.Changes page && !page.isCaughtUp());
    loop.post(reader::close);
  }

  private void administer() {
    change(new CatalogChange.CreateIndex("sync", IndexSpec.global("names", "name")));
    call(
        new Call.Query(
            "sync",
            IndexRange.equalTo("names", List.of("x")),
            new PageRequest(10, 1000, null),
            ReadTerms.within(4 * timeout)));
    for (String name : List.of("async", "leaderless")) {
      for (PartitionDescriptor partition : cluster.table(name).partitions()) {
        NodeId to =
            IntStream.rangeClosed(1, 4)
                .mapToObj(NodeId::new)
                .filter(node -> !partition.replicas().contains(node))
                .findFirst()
                .orElseThrow();
        call(
            new Call.MoveReplica(
                partition.id(), partition.replicas().getFirst(), to, false, timeout));
      }
      await(
          "the moves of " + name,
          () ->
              cluster.table(name).partitions().stream()
                  .allMatch(each -> each.peers().move() == null));
    }
    Table before = cluster.table("consensus");
    change(new CatalogChange.MigrateTable(before.spec().byRange("k")));
    await("the migration", () -> !cluster.table("consensus").id().equals(before.id()));
    change(new CatalogChange.RenameTable("async", "renamed"));
    call(new Call.DropTable("sync", timeout));
    await("the removal of a dropped table", () -> cluster.catalog().dropped().isEmpty());
  }

  private Call.Put put(String table, String key, Condition condition) {
    return new Call.Put(table, Key.of(key), Value.text("v"), condition, timeout);
  }

  private void change(CatalogChange change) {
    call(new Call.Change(change, timeout));
  }

  private void call(Call call) {
    check(
        call.getClass().getSimpleName()
            + (call instanceof Call.OfTable of ? " on " + of.table() : ""),
        client.await(call));
  }

  private void check(String step, Reply reply) {
    switch (reply) {
      case Reply.Failed(Failure failure) -> failures.add(step + ": " + failure.message());
      case Reply.Written(Outcome outcome, _) when outcome.written() == null ->
          failures.add(step + ": " + outcome);
      case Reply.Views views ->
          views.gaps().forEach(gap -> failures.add(step + ": " + gap.reason()));
      default -> {}
    }
  }

  private void await(String step, BooleanSupplier isDone) {
    if (!cluster.holdsWithin(isDone, (int) (8 * timeout / SECOND))) {
      failures.add(step + " did not finish");
    }
  }
}
