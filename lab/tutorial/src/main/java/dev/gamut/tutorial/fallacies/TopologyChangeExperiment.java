package dev.gamut.tutorial.fallacies;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A machine has to go. Its replica moves to another one while a program writes and reads, or it
/// does not; then the machine is gone, and soon after it a second one.
final class TopologyChangeExperiment extends Trial {
  private static final int NODES = 5;
  private static final int KEYS = 500;
  private static final long SPACING_NANOS = 2 * MILLI;
  private static final long DEADLINE_NANOS = 5 * SECOND;
  private static final long LIMIT_NANOS = 120 * SECOND;

  private final SeededRandom draws;
  private final List<String> written = new ArrayList<>();
  private boolean working = true;
  private long begun;
  private long ended;
  private long failed;

  private TopologyChangeExperiment(long seed) {
    super(seed, NODES, FaultMix.quiet());
    draws = new SeededRandom(seed).purpose("keys");
    open(TableSpec.leaderless(TABLE).withPartitions(1).withReplicas(3));
    for (int i = 0; i < KEYS; i++) {
      write();
    }
    settle();
  }

  static List<ExperimentMetric> measure(long seed) {
    TopologyChangeExperiment bare = new TopologyChangeExperiment(seed);
    bare.working = false;
    bare.loseTwo(bare.partition().replicas());
    TopologyChangeExperiment run = new TopologyChangeExperiment(seed);
    List<NodeId> before = run.partition().replicas();
    run.work();
    long nanos = run.move();
    run.working = false;
    run.settle();
    ExperimentMetric meanwhile = ExperimentMetric.count("of them, failed", run.failed);
    ExperimentMetric calls =
        ExperimentMetric.count("reads and writes while the replica moved", run.ended - KEYS);
    long slowest = run.loseTwo(before);
    return List.of(
        ExperimentMetric.count("writes failed with two machines down, of 100", run.failed)
            .beside(ExperimentMetric.count("", bare.failed))
            .atMost(0),
        ExperimentMetric.nanos("latency of the slowest of them", slowest),
        calls.atLeast(1),
        meanwhile.atMost(0),
        ExperimentMetric.nanos("duration of the move", nanos),
        ExperimentMetric.count(
                Text.format("acknowledged writes lost, of %,d", run.written.size()),
                run.missing(run.program, run.written))
            .atMost(0));
  }

  private PartitionDescriptor partition() {
    return partitionAt(cluster.machines().getLast());
  }

  /// A write or a read every 2 ms, whatever becomes of those before.
  private void work() {
    if (working) {
      if (draws.chance(0.5)) {
        write();
      } else {
        submit(get(written.get(draws.below(written.size())), DEADLINE_NANOS), () -> {});
      }
      world.after(SPACING_NANOS, this::work);
    }
  }

  private void write() {
    String key = "k" + begun;
    submit(put(key, filled(100), DEADLINE_NANOS), () -> written.add(key));
  }

  private void submit(Call call, Runnable done) {
    begun++;
    program.submit(
        call,
        reply -> {
          ended++;
          if (isDone(reply)) {
            done.run();
          } else {
            failed++;
          }
        });
  }

  private void settle() {
    Invariant.check(
        world.runUntil(() -> ended == begun, world.nowNanos() + LIMIT_NANOS),
        "%d of %d calls have ended",
        ended,
        begun);
  }

  /// Takes the first replica to a node without one.
  private long move() {
    PartitionDescriptor partition = partition();
    NodeId from = partition.replicas().getFirst();
    NodeId to =
        cluster.machines().stream()
            .map(SimulatedMachine::id)
            .filter(id -> !partition.replicas().contains(id))
            .findFirst()
            .orElseThrow();
    long began = world.nowNanos();
    Reply reply =
        program.await(new Call.MoveReplica(partition.id(), from, to, false, PATIENT_NANOS));
    Invariant.check(reply instanceof Reply.Changed, "not moved: %s", reply);
    Invariant.check(
        world.runUntil(
            () -> partition().peers().move() == null && partition().replicas().contains(to),
            began + LIMIT_NANOS),
        "a replica has not moved in time%s",
        "");
    return world.nowNanos() - began;
  }

  /// The two first replicas' machines, as they were before any move.
  ///
  /// @return how long the slowest of a hundred writes takes that begin then
  private long loseTwo(List<NodeId> replicas) {
    for (NodeId node : replicas.subList(0, 2)) {
      Objects.requireNonNull(world.node(node)).crash();
      world.runFor(SECOND);
    }
    long from = world.nowNanos();
    failed = 0;
    for (int i = 0; i < 100; i++) {
      write();
    }
    settle();
    return world.nowNanos() - from;
  }
}
