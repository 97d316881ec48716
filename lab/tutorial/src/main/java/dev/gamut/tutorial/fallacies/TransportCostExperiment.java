package dev.gamut.tutorial.fallacies;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;

/// A thousand writes of 100 bytes, one after the other or in batches: how much is sent for them, by
/// the program and by the nodes to each other.
final class TransportCostExperiment extends Trial {
  private static final int WRITES = 1_000;
  private static final int BATCH = 100;
  private static final int IDLE_SECONDS = 10;
  private static final int VALUE_BYTES = 100;

  private final SimulatedApplicationClient client;
  private long clientBytes;
  private long clientFrames;

  private TransportCostExperiment(long seed) {
    super(seed, 3, FaultMix.quiet());
    open(TableSpec.consensus(TABLE).withPartitions(1).forNodes(3));
    ClientConfig config = ClientConfig.of(cluster.addresses());
    client = new SimulatedApplicationClient(world, "writing", config, this::sent);
    time(client, put("known", ""));
  }

  private void sent(Bytes frame) {
    clientBytes += frame.length();
    clientFrames++;
  }

  static List<ExperimentMetric> measure(long seed) {
    TransportCostExperiment run = new TransportCostExperiment(seed);
    Traffic single = run.measure(run::single);
    Traffic batches = run.measure(run::batches);
    return List.of(
        ExperimentMetric.count("messages for 1,000 writes", batches.frames)
            .beside(ExperimentMetric.count("", single.frames))
            .atMost(single.frames / 10.0),
        ExperimentMetric.bytes("sent for each write of 100 bytes", batches.perWrite())
            .beside(ExperimentMetric.bytes("", single.perWrite()))
            .atMost(single.perWrite()),
        ExperimentMetric.bytes("sent per second while idle", run.idle()));
  }

  private record Traffic(long frames, long bytes) {
    double perWrite() {
      return (double) bytes / WRITES;
    }
  }

  private Traffic measure(Runnable writes) {
    long bytes = clientBytes + world.network().sentBytes();
    long frames = frames();
    writes.run();
    return new Traffic(frames() - frames, clientBytes + world.network().sentBytes() - bytes);
  }

  /// Bytes a second.
  private double idle() {
    long sent = world.network().sentBytes();
    world.runFor(IDLE_SECONDS * SECOND);
    return (double) (world.network().sentBytes() - sent) / IDLE_SECONDS;
  }

  /// Of the program, and of all nodes to all others.
  private long frames() {
    long frames = clientFrames;
    for (SimulatedMachine from : cluster.machines()) {
      for (SimulatedMachine to : cluster.machines()) {
        frames += world.network().link(from, to).sentCount();
      }
    }
    return frames;
  }

  private void single() {
    for (int i = 0; i < WRITES; i++) {
      time(client, put("k" + i, filled(VALUE_BYTES)));
    }
  }

  private void batches() {
    for (int from = 0; from < WRITES; from += BATCH) {
      List<Call.Entry> entries = new ArrayList<>();
      for (int i = from; i < from + BATCH; i++) {
        entries.add(Call.Entry.of(Key.of("k" + i), filled(VALUE_BYTES)));
      }
      time(client, new Call.PutMany(TABLE, entries, WriteTerms.within(PATIENT_NANOS)));
    }
  }
}
