package dev.gamut.tutorial.fallacies;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;

/// A program is 20 ms away from the nodes, and reads a hundred items: one after the other, or as a
/// batch, or by a hundred callers at once.
final class LatencyExperiment extends Trial {
  private static final long ONE_WAY_NANOS = 20 * MILLI;
  private static final int KEYS = 100;

  /// Three times there and back.
  private static final double LIMIT_MILLIS = 6 * ONE_WAY_NANOS / 1e6;

  private final List<String> keys = new ArrayList<>();

  private LatencyExperiment(long seed) {
    super(seed, 3, FaultMix.quiet());
    open(TableSpec.consensus(TABLE).withPartitions(1).forNodes(3));
    for (int i = 0; i < KEYS; i++) {
      keys.add("k" + i);
      time(program, put("k" + i, "v"));
    }
    for (SimulatedMachine node : cluster.machines()) {
      world.network().between(program.machine(), node, LinkProfile.remote(ONE_WAY_NANOS));
    }
  }

  static List<ExperimentMetric> measure(long seed) {
    LatencyExperiment run = new LatencyExperiment(seed);
    long single = 0;
    for (String key : run.keys) {
      single += run.time(run.program, get(key));
    }
    long batch =
        run.time(
            run.program,
            new Call.GetMany(
                TABLE, run.keys.stream().map(Key::of).toList(), ReadTerms.within(PATIENT_NANOS)));
    return List.of(
        ExperimentMetric.nanos("100 reads, as one batch", batch)
            .beside(ExperimentMetric.nanos("", single))
            .atMost(LIMIT_MILLIS),
        ExperimentMetric.nanos("100 reads, by 100 concurrent callers", run.together())
            .atMost(LIMIT_MILLIS));
  }

  /// Until the last of them has its answer.
  private long together() {
    long from = world.nowNanos();
    int[] ended = new int[1];
    for (String key : keys) {
      program.submit(get(key), reply -> ended[0] += isDone(reply) ? 1 : 0);
    }
    world.runUntil(() -> ended[0] == KEYS, from + PATIENT_NANOS);
    return world.nowNanos() - from;
  }
}
