package dev.gamut.tutorial.fallacies;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;

/// One of three nodes is a thousand times as far away as the others: reads and writes with majority
/// quorums, and with quorums of all replicas.
final class SlowNodeExperiment extends Trial {
  private static final long SLOW_NANOS = 80 * MILLI;
  private static final LinkProfile SLOW = LinkProfile.remote(SLOW_NANOS);
  private static final TableSpec QUORUMS = TableSpec.leaderless(TABLE).lastWriterWins();
  private static final TableSpec CONSENSUS = TableSpec.consensus(TABLE);
  private static final int CALLS = 300;

  private SlowNodeExperiment(long seed, TableSpec table) {
    super(seed, 3, FaultMix.quiet());
    open(table.withPartitions(1).withReplicas(3));
  }

  static List<ExperimentMetric> measure(long seed) {
    SlowNodeExperiment run = new SlowNodeExperiment(seed, QUORUMS);
    long before = run.slowest(0);
    SimulatedMachine coordinator = run.server();
    run.slowDown(
        run.cluster.machines().stream()
            .filter(node -> node != coordinator)
            .findFirst()
            .orElseThrow());
    long during = run.slowest(0);
    long all = run.slowest(3);
    return List.of(
        ExperimentMetric.nanos("p99 of reads and writes with one slow node", during)
            .beside(ExperimentMetric.nanos("", all))
            .atMost(SLOW_NANOS / 1e6),
        ExperimentMetric.nanos("p99 before the node slowed down", before),
        ExperimentMetric.nanos(
                "p99 with the slow node as first coordinator", slowServer(seed, QUORUMS))
            .atMost(SLOW_NANOS / 1e6),
        ExperimentMetric.nanos(
            "p99 with the slow node as consensus leader", slowServer(seed, CONSENSUS)));
  }

  private static long slowServer(long seed, TableSpec table) {
    SlowNodeExperiment run = new SlowNodeExperiment(seed, table);
    run.slowDown(run.server());
    return run.slowest(0);
  }

  private void slowDown(SimulatedMachine slow) {
    for (SimulatedMachine other : world.machines()) {
      if (other != slow) {
        world.network().between(slow, other, SLOW);
      }
    }
  }

  private long slowest(int quorum) {
    List<Long> nanos = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      Key key = Key.of("k" + i % 10);
      Call call =
          i % 2 == 0
              ? new Call.Put(
                  TABLE,
                  key,
                  filled(100),
                  new Condition.Always(),
                  new WriteTerms(false, quorum, PATIENT_NANOS))
              : new Call.Get(
                  TABLE, key, new ReadTerms(Level.OF_TABLE, false, quorum, PATIENT_NANOS));
      nanos.add(time(program, call));
    }
    return percentile(nanos, 99);
  }
}
