package dev.gamut.tutorial.levels;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.Outcome;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedNetwork;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongFunction;

/// Three nodes that are far from each other, one situation and one table: somebody at the second
/// node writes rising numbers, and a program at the first reads them at each level. For a
/// multi-leader table each node is a site of its own.
public final class LevelExperimentRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  /// Between nodes, there and back.
  private static final long ROUND_TRIP_NANOS = 20 * MILLI;

  private static final int READS = 60;
  private static final String TABLE = "numbers";
  private static final String WRITE = "write";
  private static final List<String> LEVELS =
      List.of("linearizable", "causal", "session", "bounded=2s", "eventual");

  private static final List<TableSpec> TABLES =
      List.of(
          TableSpec.consensus(TABLE).withPartitions(1),
          TableSpec.leaderless(TABLE).withPartitions(1).lastWriterWins(),
          TableSpec.multiLeader(TABLE).withPartitions(1).withReplicas(1).lastWriterWins());

  /// How many situations there are to measure.
  public static final int COUNT = TABLES.size() * LevelExperimentScenario.values().length;

  private final TableSpec table;
  private final LevelExperimentScenario situation;
  private final SimulatedWorld world;
  private final SimulatedApplicationClient writer;
  private final SimulatedApplicationClient reader;
  private final RandomSource entropy;

  /// When each number was acknowledged; of those after it the earliest tells how stale it is.
  private final TreeMap<Long, Long> acknowledged = new TreeMap<>();

  private long written;

  private LevelExperimentRun(TableSpec table, LevelExperimentScenario situation, long seed) {
    this.table = table;
    this.situation = situation;
    world = new SimulatedWorld(seed, FaultMix.quiet());
    world.takeChances(false);
    entropy = world.entropy("levels");
    SimulatedServerCluster cluster = new SimulatedServerCluster(world, 3, setup(table));
    cluster.start();
    ClientConfig config = ClientConfig.of(cluster.addresses());
    writer = new SimulatedApplicationClient(world, "writer", config, _ -> {});
    reader = new SimulatedApplicationClient(world, "reader", config, _ -> {});
    if (table.strategy().isOfSites()) {
      // Each node has to tell the catalog first where it is.
      world.runFor(5 * SECOND);
    }
    Reply made = writer.await(new Call.CreateTable(table.forNodes(3), 60 * SECOND));
    Invariant.check(made instanceof Reply.Changed, "no table: %s", made);
    Invariant.check(put(60 * SECOND), "%s takes no writes", table);
    writeOn();
    world.runFor(2 * SECOND);
    place(cluster.machines());
    world.runFor(5 * SECOND);
  }

  private static SimulatedServerCluster.Setup setup(TableSpec table) {
    return new SimulatedServerCluster.Setup() {
      @Override
      public String siteOf(NodeId node) {
        return table.strategy().isOfSites() ? "s" + node.value() : "";
      }
    };
  }

  /// Every strategy at every level, in every situation.
  public static List<LevelExperimentResult> all(long seed, Runnable eachEnds) {
    List<LevelExperimentResult> all = new ArrayList<>();
    for (TableSpec table : TABLES) {
      for (LevelExperimentScenario situation : LevelExperimentScenario.values()) {
        all.addAll(new LevelExperimentRun(table, situation, seed).measure());
        eachEnds.run();
      }
    }
    return all;
  }

  private void place(List<SimulatedMachine> nodes) {
    SimulatedMachine first = nodes.get(0);
    SimulatedMachine second = nodes.get(1);
    SimulatedMachine third = nodes.get(2);
    SimulatedNetwork network = world.network();
    LinkProfile far = LinkProfile.remote(ROUND_TRIP_NANOS / 2);
    for (SimulatedMachine node : nodes) {
      for (SimulatedMachine other : nodes) {
        if (node != other) {
          network.profile(node, other, far);
        }
      }
      if (node != first) {
        network.between(reader.machine(), node, far);
      }
      if (node != second) {
        network.between(writer.machine(), node, far);
      }
    }
    switch (situation) {
      case HEALTHY -> {}
      case MINORITY ->
          network.partition(
              List.of(first, reader.machine()), List.of(second, third, writer.machine()));
      case MAJORITY ->
          network.partition(
              List.of(first, second, reader.machine(), writer.machine()), List.of(third));
      case WRONG_CLOCK -> first.setClock(3_600_000);
    }
  }

  private boolean put(long timeoutNanos) {
    long number = ++written;
    return acknowledged(number, writer.await(write(number, timeoutNanos)));
  }

  private static Call write(long number, long timeoutNanos) {
    return new Call.Put(
        TABLE,
        Key.of("n"),
        Value.text(Long.toString(number)),
        new Condition.Always(),
        WriteTerms.within(timeoutNanos));
  }

  private boolean acknowledged(long number, Reply reply) {
    boolean isDone = reply instanceof Reply.Written(Outcome.Applied _, _);
    if (isDone) {
      acknowledged.put(number, world.nowNanos());
    }
    return isDone;
  }

  /// All the time, whoever reads.
  private void writeOn() {
    long number = ++written;
    writer.submit(
        write(number, SECOND),
        reply -> {
          acknowledged(number, reply);
          world.after(entropy.between(1, 40 * MILLI), this::writeOn);
        });
  }

  private List<LevelExperimentResult> measure() {
    List<LevelExperimentResult> measured = new ArrayList<>();
    measured.add(
        ofCalls(
            "write",
            _ ->
                new Call.Put(
                    TABLE,
                    Key.of("mine"),
                    Value.text("1"),
                    new Condition.Always(),
                    WriteTerms.within(SECOND))));
    for (String level : LEVELS) {
      Level.Kind kind = Level.parse(level).rungs().getFirst().kind();
      if (!LevelOffer.of(table.strategy(), table.quorums(), kind).isOffered()) {
        continue;
      }
      SessionMarks session = new SessionMarks(SessionToken.EMPTY);
      ReadTerms terms = new ReadTerms(Level.parse(level), true, SECOND);
      ReadTerms ofLevel =
          level.equals("session") || level.equals("causal") ? terms.in(session) : terms;
      measured.add(ofCalls(level, _ -> new Call.Get(TABLE, Key.of("n"), ofLevel)));
    }
    return measured;
  }

  private LevelExperimentResult ofCalls(String name, LongFunction<Call> calls) {
    List<Long> nanos = new ArrayList<>();
    long staleNanos = 0;
    long latest = 0;
    int backwards = 0;
    for (int i = 0; i < READS; i++) {
      long begun = world.nowNanos();
      Reply reply = reader.await(calls.apply(i));
      if (!name.equals(WRITE) && reply instanceof Reply.Read(Item item, _)) {
        long found = item == null ? 0 : Long.parseLong(item.siblings().getFirst().value().asText());
        staleNanos = Math.max(staleNanos, staleNanos(found, begun));
        backwards += found < latest ? 1 : 0;
        latest = Math.max(latest, found);
      }
      if (reply instanceof Reply.Read || reply instanceof Reply.Written(Outcome.Applied _, _)) {
        nanos.add(world.nowNanos() - begun);
      }
      world.runFor(entropy.between(1, 30 * MILLI));
    }
    Collections.sort(nanos);
    double median = nanos.isEmpty() ? Double.NaN : nanos.get(nanos.size() / 2);
    return new LevelExperimentResult(
        table.strategy().label(),
        name,
        situation,
        (double) nanos.size() / READS,
        median / ROUND_TRIP_NANOS,
        staleNanos / MILLI,
        backwards);
  }

  /// How long a later number had been acknowledged when the read began.
  private long staleNanos(long found, long begun) {
    long earliest = begun;
    for (long time : acknowledged.tailMap(found, false).values()) {
      earliest = Math.min(earliest, time);
    }
    return begun - earliest;
  }
}
