package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// One clock of three is wrong by hours, from the start or from some moment on. Everybody can write
/// all the time, also by that node, also when it is gone, and no write is stamped by its clock.
final class WrongClockTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final int SEEDS = 8;
  private static final int PARTITIONS = 3;
  private static final Quorums TWO = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);

  @Test
  void consensusTablesTakeAllWritesAtTheRightTime() {
    for (long seed = 0; seed < SEEDS; seed++) {
      new Scenario(seed, StrategyKind.CONSENSUS, Quorums.NONE).run();
    }
  }

  @Test
  void leaderlessTablesTakeAllWritesAtTheRightTime() {
    for (long seed = 0; seed < SEEDS; seed++) {
      new Scenario(seed, StrategyKind.LEADERLESS, TWO).run();
    }
  }

  @Test
  void quorumWritesLeaveNoFutureTimestampOnANodeThatRestartsInIsolation() {
    ThreeSites sites = new ThreeSites();
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(TWO));
    NodeId node = new NodeId(1);
    SimulatedApplicationClient client = sites.clientOf(node);
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    ThreeSites.write(client, put);
    NetworkPartition cut = sites.isolate(node, client);
    sites.machine(node).setClock(HOUR_MILLIS);
    sites.restart(node);
    for (int i = 0; i < 50; i++) {
      client.submit(put, _ -> {});
      sites.world.runFor(SECOND / 5);
    }
    sites.heal(cut);
    ThreeSites.write(client, put);
  }

  @Test
  void aReplicaWithAFutureTimestampAcceptsWrites() {
    ThreeSites sites = new ThreeSites();
    Quorums one = TWO.with(3, 1);
    List<TableSpec> tables =
        List.of(
            TableSpec.leaderless("latest").with(one),
            TableSpec.leaderless("siblings").with(one.with(ConflictPolicy.SIBLINGS)),
            TableSpec.leaderless("sloppy").with(one.orSloppy()).addWins());
    tables.forEach(table -> sites.create(table.withReplicas(3).withPartitions(1)));
    NodeId node = new NodeId(1);
    SimulatedApplicationClient client = sites.clientOf(node);
    BiConsumer<String, Condition> putInAll =
        (key, condition) -> {
          for (TableSpec table : tables) {
            ThreeSites.write(client, MigratingCluster.put(table.name(), key, "v", condition));
          }
        };
    putInAll.accept("before", new Condition.Always());
    NetworkPartition cut = sites.isolate(node, client);
    sites.machine(node).setClock(HOUR_MILLIS);
    sites.restart(node);
    sites.world.runFor(10 * SECOND);
    ReadTerms local = new ReadTerms(Level.eventual(), false, 5 * SECOND);
    ThreeSites.expect(Reply.Read.class, client, new Call.Get("latest", Key.of("before"), local));
    putInAll.accept("future", new Condition.Always());
    sites.heal(cut);

    putInAll.accept("plain", new Condition.Always());
    putInAll.accept("conditional", new Condition.Absent());
    assertEquals("v", sites.read("latest", "plain"));
    assertEquals("v", sites.read("latest", "future"));
  }

  @Test
  void aNodeThatRestartsInIsolationWithASlowClockAcceptsWrites() {
    ThreeSites sites = new ThreeSites();
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(TWO.with(3, 1)));
    NodeId node = new NodeId(1);
    SimulatedApplicationClient client = sites.clientOf(node);
    ThreeSites.write(client, MigratingCluster.put("t", "k", "old", new Condition.Always()));
    NetworkPartition cut = sites.isolate(node, client);
    sites.machine(node).setClock(-HOUR_MILLIS);
    sites.restart(node);
    sites.world.runFor(10 * SECOND);
    ReadTerms local = new ReadTerms(Level.eventual(), false, 5 * SECOND);
    ThreeSites.expect(Reply.Read.class, client, new Call.Get("t", Key.of("k"), local));

    ThreeSites.write(client, MigratingCluster.put("t", "k", "new", new Condition.Always()));
    sites.heal(cut);
    assertEquals("new", sites.read("t", "k"));
  }

  @Tag("slow")
  @Test
  void aNodeThatRestartsInIsolationWithAFastClockDoesNotExpireClientIds() {
    ThreeSites sites = new ThreeSites();
    sites.setRoundTrip(SECOND / 1_000);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(TWO));
    HybridTime expires = OperationId.expiry(sites.world.wallMillis(), HOUR_MILLIS);
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    // A partition evicts expired clients only if it has more than 16,384.
    for (int client = 1; client <= 16_400; client++) {
      sites.client.submit(
          new Call.Named(put, new OperationId(client, 1, 1, expires), AttemptAge.first(0)),
          _ -> {});
      sites.world.runFor(SECOND / 10_000);
    }
    sites.world.runFor(5 * SECOND);

    NodeId node = new NodeId(1);
    NetworkPartition cut = sites.isolate(node);
    sites.machine(node).setClock(2 * HOUR_MILLIS);
    sites.restart(node);
    sites.world.runFor(10 * SECOND);
    sites.machine(node).setClock(0);
    sites.heal(cut);
    sites.world.runFor(10 * SECOND);

    OperationId next = new OperationId(1, 2, 1, expires);
    Reply reply = sites.call(new Call.Named(put, next, AttemptAge.UNKNOWN));
    assertInstanceOf(Outcome.Applied.class, ((Reply.Written) reply).outcome());
  }

  @Test
  void aWriteSucceedsWhileItsSessionIsAheadOfTheClock() {
    ThreeSites sites = new ThreeSites();
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(TWO));
    HybridTime ahead = HybridTime.ofMillis(sites.world.wallMillis() + 3_000);
    var session = new SessionMarks(new SessionToken(ahead, new LinkedHashMap<>(), false, false));
    WriteTerms terms = WriteTerms.within(10 * SECOND).in(session);

    ThreeSites.write(
        sites.client,
        new Call.Put("t", Key.of("k"), Value.text("v"), new Condition.Always(), terms));

    assertEquals("v", sites.read("t", "k"));
  }

  private static final class Scenario {
    private final long seed;
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final TableSpec table;
    private final SimulatedMachine wrong;
    private final List<SimulatedColocatedClient> clients = new ArrayList<>();

    Scenario(long seed, StrategyKind strategy, Quorums quorums) {
      this.seed = seed;
      world = new SimulatedWorld(seed, FaultMix.quiet());
      cluster =
          new SimulatedCluster(
              world,
              new RunParameters(
                  3,
                  1 + (int) (seed % 2),
                  1,
                  1,
                  1,
                  1,
                  PARTITIONS,
                  3,
                  strategy,
                  PartitionBy.HASH,
                  quorums,
                  false,
                  true),
              (_, _, _) -> {});
      table = new TableSpec("t", strategy, PartitionBy.HASH, PARTITIONS, 3, List.of(), quorums);
      wrong = cluster.machines().get((int) (seed % 3));
    }

    void run() {
      long offset = (seed % 4 < 2 ? 1 : -1) * (1 + seed) * HOUR_MILLIS;
      boolean atOnce = seed % 8 < 4;
      if (atOnce) {
        wrong.setClock(offset);
      }
      cluster.start();
      for (SimulatedMachine machine : cluster.machines()) {
        clients.add(new SimulatedColocatedClient(world, machine, cluster.addresses()));
      }
      clients
          .getFirst()
          .await(new Call.CreateTable(table, SECOND), reply -> reply instanceof Reply.Changed);
      world.runFor(3 * SECOND);
      writeByAll();
      wrong.setClock(offset);
      writeByAll();
      wrong.setClock(-offset);
      writeByAll();
      wrong.crash();
      wrong.restart();
      world.runFor(5 * SECOND);
      writeByAll();
      wrong.crash();
      world.runFor(5 * SECOND);
      writeByAll();
    }

    private void writeByAll() {
      for (int i = 0; i < 4 * PARTITIONS; i++) {
        for (SimulatedColocatedClient client : clients) {
          write(client, "k" + i);
        }
        world.runFor(SECOND / 8);
      }
    }

    private void write(SimulatedColocatedClient client, String key) {
      List<Reply> replies = new ArrayList<>();
      client.submit(
          new Call.Put(
              "t",
              Key.of(key),
              Value.bytes(Bytes.utf8("v")),
              new Condition.Always(),
              new WriteTerms(true, 0, 5 * SECOND)),
          replies::add);
      assertTrue(world.runUntil(() -> !replies.isEmpty(), world.nowNanos() + 6 * SECOND));
      if (replies.getFirst() instanceof Reply.Written(Outcome.Applied(var version), _)) {
        long apart = version.time().millis() - world.wallMillis();
        assertEquals(0, apart / 1_000, "seed " + seed + ", " + version);
      } else {
        throw new AssertionError("seed " + seed + ": " + replies);
      }
    }
  }
}
