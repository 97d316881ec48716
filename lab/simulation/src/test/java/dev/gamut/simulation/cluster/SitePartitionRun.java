package dev.gamut.simulation.cluster;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Node;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.invariant.UniqueDotInvariant;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// Two sites of three nodes and a multi-leader table, whose keys are written and read in both while
/// the link between them is cut. Each call is judged: a site must show what it acknowledged, at its
/// own speed. Then the link is back, all must become equal, and every value that lost be in the
/// conflict ledger.
public final class SitePartitionRun {
  private static final String TABLE = "profiles";
  private static final int REPLICAS = 3;
  private static final int PARTITIONS = 4;
  private static final int KEYS = 200;
  private static final long SECOND = 1_000_000_000L;
  private static final long SETUP_NANOS = 60 * SECOND;
  private static final long LOOK_NANOS = SECOND / 10;
  private static final long EQUAL_NANOS = 600 * SECOND;
  private static final int READ_ONE_IN = 3;

  private final SimulatedWorld world;
  private final RunParameters shape;

  /// For each site, the latest version of each key that it has acknowledged.
  private final List<Map<String, Version>> acknowledged = List.of(new TreeMap<>(), new TreeMap<>());

  private final SimulatedCluster cluster;
  private final RandomSource draws;
  private final List<SimulatedColocatedClient> clients = new ArrayList<>();
  private final int writes;
  private final long spacingNanos;
  private int begun;
  private int ended;
  private long reads;
  private long failed;
  private long slowestNanos;

  /// What came of it.
  ///
  /// @param failed of the writes and reads
  /// @param slowestNanos of them that succeeded
  /// @param equalNanos from the end of the cut until nothing was wrong any more
  /// @param wrong what is wrong still after ten minutes; null for nothing
  public record Report(
      long writes,
      long reads,
      long failed,
      long slowestNanos,
      long equalNanos,
      @Nullable String wrong) {}

  /// @param writes in both sites together, while the link is cut
  /// @param seconds that it is cut for
  /// @param oneWayNanos how far the sites are from each other
  public SitePartitionRun(long seed, int writes, long seconds, long oneWayNanos) {
    this.writes = writes;
    this.spacingNanos = seconds * SECOND / writes;
    this.world = new SimulatedWorld(seed, FaultMix.quiet());
    Quorums quorums = Quorums.majorities(REPLICAS).with(ConflictPolicy.LAST_WRITER_WINS);
    this.shape = RunParameters.toMeasureSites(REPLICAS, quorums);
    this.cluster = new SimulatedCluster(world, shape, new UniqueDotInvariant());
    this.draws = world.entropy("sites");
    for (SimulatedMachine node : cluster.machines()) {
      clients.add(new SimulatedColocatedClient(world, node, cluster.addresses()));
    }
    for (SimulatedMachine near : site(0)) {
      for (SimulatedMachine far : site(1)) {
        world.network().between(near, far, LinkProfile.remote(oneWayNanos));
      }
    }
  }

  /// Its nodes, and a client beside each.
  private List<SimulatedMachine> site(int number) {
    List<SimulatedMachine> all = new ArrayList<>();
    for (int i = number * REPLICAS; i < (number + 1) * REPLICAS; i++) {
      all.add(cluster.machines().get(i));
      all.add(clients.get(i).machine());
    }
    return all;
  }

  public Report run() {
    begin();
    NetworkPartition cut = world.network().partition(site(0), site(1));
    beginNext();
    Invariant.check(
        world.runUntil(
            () -> ended == writes, world.nowNanos() + 2L * writes * spacingNanos + SETUP_NANOS),
        "%d of %d writes have ended",
        ended,
        writes);
    world.network().mend(cut);
    long mended = world.nowNanos();
    String wrong;
    do {
      world.runFor(LOOK_NANOS);
      wrong = wrong();
    } while (wrong != null && world.nowNanos() - mended < EQUAL_NANOS);
    return new Report(writes, reads, failed, slowestNanos, world.nowNanos() - mended, wrong);
  }

  /// How replicas differ; or which write they lack, or no conflict ledger has though it lost.
  private @Nullable String wrong() {
    String difference = cluster.divergence();
    return difference == null ? lostWrite() : difference;
  }

  private @Nullable String lostWrite() {
    Map<Bytes, Item> held = cluster.held(TABLE);
    List<Version> logged = cluster.conflicts(TABLE).stream().map(Item.Sibling::version).toList();
    for (Map<String, Version> site : acknowledged) {
      for (Map.Entry<String, Version> write : site.entrySet()) {
        Version winner = versionOf(held.get(Key.of(write.getKey()).encodedKey(PartitionBy.HASH)));
        int order = winner.compareTo(write.getValue());
        if (order < 0 || (order > 0 && !logged.contains(write.getValue()))) {
          return "the write " + write + " was lost silently; the replicas have " + winner;
        }
      }
    }
    return null;
  }

  private void begin() {
    cluster.start();
    TableSpec table =
        TableSpec.multiLeader(TABLE)
            .withPartitions(PARTITIONS)
            .withReplicas(REPLICAS)
            .with(shape.quorums());
    Call create = new Call.CreateTable(table, SECOND);
    clients.getFirst().await(create, reply -> reply instanceof Reply.Changed);
    Invariant.check(
        world.runUntil(this::everyNodeKnowsTheTable, world.nowNanos() + SETUP_NANOS),
        "not every node knows the table");
    clients.forEach(
        client -> client.await(put("way of " + client, 0), SimulatedColocatedClient::isApplied));
  }

  private boolean everyNodeKnowsTheTable() {
    for (SimulatedMachine machine : cluster.machines()) {
      Node node = machine.id() == null ? null : cluster.node(machine.id());
      if (node == null || node.catalog().table(TABLE) == null) {
        return false;
      }
    }
    return true;
  }

  private static Call put(String key, int number) {
    WriteTerms terms = new WriteTerms(true, 0, SimulatedColocatedClient.TIMEOUT_NANOS);
    return new Call.Put(
        TABLE, Key.of(key), Value.text("v" + number), new Condition.Always(), terms);
  }

  private static Version versionOf(@Nullable Item item) {
    return item == null ? Version.NONE : item.single().version();
  }

  private void beginNext() {
    if (begun == writes) {
      return;
    }
    int number = begun++;
    int at = draws.below(clients.size());
    String key = "k" + draws.below(KEYS);
    long from = world.nowNanos();
    clients
        .get(at)
        .submit(
            put(key, number),
            reply -> {
              ended++;
              boolean applied = reply instanceof Reply.Written(Outcome.Applied _, _);
              note(applied, from);
              if (reply instanceof Reply.Written(Outcome.Applied(var version), _)) {
                acknowledged
                    .get(at / REPLICAS)
                    .merge(key, version, BinaryOperator.maxBy(Version::compareTo));
              }
              if (ended % READ_ONE_IN == 0) {
                read(at / REPLICAS, key);
              }
            });
    world.after(draws.between(1, 2 * spacingNanos), this::beginNext);
  }

  /// By any client of the site.
  private void read(int site, String key) {
    long from = world.nowNanos();
    reads++;
    Version least = acknowledged.get(site).getOrDefault(key, Version.NONE);
    clients
        .get(site * REPLICAS + draws.below(REPLICAS))
        .submit(
            new Call.Get(
                TABLE,
                Key.of(key),
                new ReadTerms(Level.OF_TABLE, false, 0, SimulatedColocatedClient.TIMEOUT_NANOS)),
            reply -> {
              note(reply instanceof Reply.Read, from);
              if (reply instanceof Reply.Read(var item, _)) {
                Invariant.check(
                    versionOf(item).compareTo(least) >= 0,
                    "a read of %s misses %s, which its site had acknowledged",
                    key,
                    least);
              }
            });
  }

  private void note(boolean succeeded, long from) {
    if (succeeded) {
      slowestNanos = Math.max(slowestNanos, world.nowNanos() - from);
    } else {
      failed++;
    }
  }
}
