package dev.gamut.tutorial.fallacies;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Nodes are connected at 10 Mbit/s. One of them is cut off for a while and misses some writes.
/// Then it catches up, or has everything copied to it.
final class BandwidthExperiment extends Trial {
  private static final LinkProfile NARROW = new LinkProfile(MILLI, MILLI / 10, 1_250_000, 64 << 20);

  private static final int KEYS = 4_000;
  private static final int BATCH = 200;

  /// One key in so many is written while the node is away.
  private static final int MISSED_ONE_IN = 100;

  private static final Value OLD = Value.text("o".repeat(500));
  private static final Value NEW = Value.text("n".repeat(500));
  private static final long LOOK_NANOS = 20 * MILLI;
  private static final long LIMIT_NANOS = 300 * SECOND;

  private final SimulatedMachine away;
  private final List<SimulatedMachine> others;

  /// Reaches only the node that was away.
  private final SimulatedApplicationClient beside;

  private final List<Key> missed = new ArrayList<>();

  private BandwidthExperiment(long seed) {
    super(seed, 3, FaultMix.quiet());
    away = cluster.machines().getLast();
    others = cluster.machines().subList(0, 2);
    open(TableSpec.leaderless(TABLE).withPartitions(1).withReplicas(3).lastWriterWins());
    for (int from = 0; from < KEYS; from += BATCH) {
      List<Call.Entry> entries = new ArrayList<>();
      for (int i = from; i < from + BATCH; i++) {
        entries.add(Call.Entry.of(Key.of("k" + i), OLD));
      }
      WriteTerms terms = WriteTerms.within(PATIENT_NANOS);
      time(program, new Call.PutMany(TABLE, entries, terms));
    }
    SimulatedNetwork network = world.network();
    others.forEach(other -> network.between(away, other, NARROW));
    network.between(others.getFirst(), others.getLast(), NARROW);
    beside = client("beside", ClientConfig.of(cluster.addresses()));
    network.partition(List.of(beside.machine()), others);
  }

  static List<ExperimentMetric> measure(long seed) {
    BandwidthExperiment run = new BandwidthExperiment(seed);
    run.miss();
    Spent repair = run.spendUntil(run::hasMissed);
    run.copy();
    Spent copy = run.spendUntil(run::isCopied);
    return List.of(
        ExperimentMetric.bytes("sent to repair 40 of 4,000 items", repair.bytes)
            .beside(ExperimentMetric.bytes("", copy.bytes))
            .atMost(copy.bytes / 10),
        ExperimentMetric.nanos("time until they were repaired", repair.nanos)
            .beside(ExperimentMetric.nanos("", copy.nanos)));
  }

  /// By nodes to each other.
  private record Spent(double bytes, long nanos) {}

  private Spent spendUntil(BooleanSupplier condition) {
    long sent = world.network().sentBytes();
    long from = world.nowNanos();
    while (!condition.getAsBoolean()) {
      world.runFor(LOOK_NANOS);
      Invariant.check(world.nowNanos() - from < LIMIT_NANOS, "not repaired in time%s", "");
    }
    double bytes = (double) world.network().sentBytes() - sent;
    return new Spent(bytes, world.nowNanos() - from);
  }

  private void miss() {
    NetworkPartition cut = world.network().partition(List.of(away), others);
    for (int i = 0; i < KEYS; i += MISSED_ONE_IN) {
      missed.add(Key.of("k" + i));
      time(program, put("k" + i, NEW));
    }
    Invariant.check(!hasMissed(), "it missed nothing%s", "");
    world.network().mend(cut);
  }

  /// Whether the node shows them to somebody who wants no other node asked.
  private boolean hasMissed() {
    ReadTerms own = new ReadTerms(Level.OF_TABLE, false, 1, PATIENT_NANOS);
    return beside.await(new Call.GetMany(TABLE, missed, own)) instanceof Reply.Many(var found)
        && found.stream().allMatch(reply -> text(reply).equals(NEW.asText()));
  }

  private void copy() {
    PartitionDescriptor partition = partition();
    var node = Objects.requireNonNull(away.id());
    long origin = partition.originOf(node);
    Reply begun =
        program.await(new Call.RebuildReplica(partition.id(), node, origin, true, PATIENT_NANOS));
    Invariant.check(begun instanceof Reply.Changed, "not rebuilt: %s", begun);
  }

  private boolean isCopied() {
    return partition().peers().rebuilding().isEmpty();
  }

  private PartitionDescriptor partition() {
    return partitionAt(others.getFirst());
  }
}
