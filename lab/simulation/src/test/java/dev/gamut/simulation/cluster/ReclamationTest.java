package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Idle nodes remove deleted and expired items from their stores at a rate that the maintenance
/// interval does not limit. The tables have an index, and most have a change feed.
@Tag("slow")
final class ReclamationTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long TIMEOUT_NANOS = 30 * SECOND;
  private static final long POLL_NANOS = SECOND / 20;

  /// Twelve pages of background work.
  private static final int ITEMS = 3_072;

  private static final int CONCURRENT_WRITES = 64;

  static List<TableSpec> strategies() {
    List<TableSpec> all = new ArrayList<>(strategiesWithTombstones());
    all.add(TableSpec.consensus("t").withReplicas(3));
    all.add(TableSpec.singleLeader("t").withReplicas(3).with(Acknowledgement.ASYNC));
    all.add(TableSpec.local("t"));
    return all;
  }

  static List<TableSpec> strategiesWithTombstones() {
    return List.of(
        TableSpec.leaderless("t").withReplicas(3).lastWriterWins(),
        TableSpec.multiLeader("t").withReplicas(1).lastWriterWins());
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void deletedItemsAreRemoved(TableSpec spec) {
    Run run = new Run(withFeed(spec), true);
    run.fill(0);
    run.deleteAll();
    if (spec.strategy().isOfSites()) {
      // Reclamation starts once the sites have converged, for which guarantee 10 allows 30 seconds.
      run.assertWithin(30, "unreplicated deletes", run::derivedEntries);
    }
    run.assertWithin(2, "items", run::items);
    run.assertWithin(0, "index entries", run::derivedEntries);
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void expiredItemsAreRemoved(TableSpec spec) {
    Run run = new Run(spec.strategy().hasQuorums() ? spec : withFeed(spec), true);
    run.fill(15_000);
    run.world.runFor(15 * SECOND);
    // Leaderless replicas keep expired values for five seconds.
    run.assertWithin(spec.strategy().hasQuorums() ? 8 : 3, "items", run::items);
    run.assertWithin(3, "index entries and expiration notes", run::derivedEntries);
  }

  /// With a change feed, an expiration leaves a marker, which is replicated like a delete.
  @ParameterizedTest
  @MethodSource("strategiesWithTombstones")
  void expirationMarkersAreRemoved(TableSpec spec) {
    Run run = new Run(withFeed(spec), true);
    run.fill(15_000);
    run.world.runFor(15 * SECOND);
    run.assertWithin(8, "index entries and expiration notes", run::derivedEntries);
    // Guarantee 10 allows 30 seconds for sites to converge.
    run.assertWithin(spec.strategy().isOfSites() ? 30 : 3, "markers", run::items);
  }

  /// The dot logs of this cluster have room for a few hundred writes, and maintenance runs five
  /// times a second.
  @ParameterizedTest
  @MethodSource("strategiesWithTombstones")
  void tombstonesAreSweptWhenAReplicaReturns(TableSpec spec) {
    Run run = new Run(withFeed(spec), false);
    SimulatedMachine absent = run.cluster.machines().getLast();
    absent.supervise(false);
    absent.kill();
    run.deleteAll();
    run.await(120, "unreplicated deletes", () -> run.items() == 2 * ITEMS);
    run.world.runFor(10 * SECOND);
    assertEquals(2 * ITEMS, run.items(), "tombstones wait for every replica");
    absent.restart();
    run.await(120, "all tombstones", () -> run.itemsOnFirstNode() < ITEMS);
    run.assertWithin(1, "tombstones", run::itemsOnFirstNode);
    run.assertWithin(8, "tombstones on other nodes", run::items);
  }

  private static TableSpec withFeed(TableSpec spec) {
    return spec.withChanges(Duration.ofHours(1));
  }

  private static final class Run {
    final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
    final SimulatedCluster cluster;
    private final SimulatedApplicationClient client;
    private final PartitionDescriptor partition;
    private final int replicationSeconds;

    Run(TableSpec spec, boolean serverTimes) {
      // Another site may drop part of a burst and fetch it later, here in pages of 4 KiB.
      replicationSeconds = spec.strategy().isOfSites() ? 3 : 1;
      RunParameters shape =
          new RunParameters(
              3,
              1,
              1,
              1,
              1,
              1,
              1,
              spec.replicaCount(),
              spec.strategy(),
              PartitionBy.HASH,
              spec.quorums(),
              false,
              serverTimes);
      cluster = new SimulatedCluster(world, shape, (_, _, _) -> {}, RandomLimits.USUAL);
      cluster.start();
      client =
          new SimulatedApplicationClient(
              world, "client", ClientConfig.of(cluster.addresses()), _ -> {});
      world.runFor(5 * SECOND);
      TableSpec table = spec.withPartitions(1);
      change(new Call.CreateTable(table, TIMEOUT_NANOS));
      IndexSpec index = IndexSpec.local("by-n", "n");
      change(new Call.Change(new CatalogChange.CreateIndex("t", index), TIMEOUT_NANOS));
      world.runFor(3 * SECOND);
      partition = requireNonNull(cluster.latest().table("t")).partitions().getFirst();
    }

    private void change(Call call) {
      Reply reply = client.await(call);
      assertInstanceOf(Reply.Changed.class, reply, reply::toString);
    }

    void fill(long ttlMillis) {
      Value value = Value.document("{\"n\":1}").withTtl(ttlMillis);
      write(i -> new Call.Put("t", Key.of("k" + i), value, new Condition.Always(), TIMEOUT_NANOS));
      world.runFor(SECOND / 2);
      // Until a read arrives, a follower applies entries in batches: see RaftConfig.gatheringNanos.
      await(
          replicationSeconds,
          "unreplicated writes",
          () -> items() == ITEMS * partition.replicas().size());
    }

    void deleteAll() {
      write(i -> new Call.Delete("t", Key.of("k" + i), new Condition.Always(), TIMEOUT_NANOS));
    }

    private void write(IntFunction<Call> calls) {
      for (int from = 0; from < ITEMS; from += CONCURRENT_WRITES) {
        List<Reply> replies = new ArrayList<>();
        for (int i = from; i < from + CONCURRENT_WRITES; i++) {
          client.submit(calls.apply(i), replies::add);
        }
        assertTrue(
            world.runUntil(
                () -> replies.size() == CONCURRENT_WRITES, world.nowNanos() + TIMEOUT_NANOS));
        replies.forEach(
            reply -> assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString));
      }
    }

    void assertWithin(int seconds, String what, IntSupplier remaining) {
      await(seconds, what, () -> remaining.getAsInt() == 0);
    }

    void await(int seconds, String what, BooleanSupplier isRemoved) {
      long start = world.nowNanos();
      while (!isRemoved.getAsBoolean()) {
        assertTrue(
            world.nowNanos() - start < seconds * SECOND, what + " remain after " + seconds + " s");
        world.runFor(POLL_NANOS);
      }
    }

    int items() {
      return count(
          cluster.machines(), StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition));
    }

    int itemsOnFirstNode() {
      List<SimulatedMachine> first = cluster.machines().subList(0, 1);
      return count(first, StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition));
    }

    /// Counts without the records of build progress, which come last.
    int derivedEntries() {
      Bytes from = StoreKeys.derived(partition);
      return count(cluster.machines(), from, Bytes.concat(from, Bytes.wrap(new byte[] {-1})));
    }

    private int count(List<SimulatedMachine> machines, Bytes from, Bytes to) {
      Store.Range range = new Store.Range(from, to, Integer.MAX_VALUE, Integer.MAX_VALUE);
      int count = 0;
      for (SimulatedMachine machine : machines) {
        MemoryStore store = machine.storeOf(partition.id());
        count += store == null ? 0 : store.look(range).entries().size();
      }
      return count;
    }
  }
}
