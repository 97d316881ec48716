package dev.gamut.simulation.late;

import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;

/// Callers over HTTP, who do not number their writes: each write goes through one of several
/// clients, as through the node that a caller happens to ask, and is a new operation there. When
/// its time is up, the caller writes the next higher number through another one. Meanwhile links
/// hold back what was sent for seconds and then deliver it, and nodes stand still with requests in
/// their buffers.
///
/// A number must never be read after a higher one was acknowledged: it would have been written when
/// its caller had long given it up.
public final class LateWritesRun {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long PATIENT_NANOS = 60 * SECOND;
  private static final int CALLERS = 10;
  private static final int CLIENTS = 4;

  /// By which clocks may order a write before one that was given up earlier.
  private static final long CLOCK_NANOS = 100 * MILLI;

  private final SimulatedWorld world;
  private final SeededRandom draws;
  private final SimulatedServerCluster cluster;
  private final List<SimulatedApplicationClient> clients = new ArrayList<>();
  private final TableSpec table;
  private final List<String> failures = new ArrayList<>();
  private long abandoned;
  private boolean isOver;

  public LateWritesRun(long seed, TableSpec table) {
    this.table = table;
    world = new SimulatedWorld(seed, FaultMix.quiet());
    draws = new SeededRandom(seed).purpose("late writes");
    cluster = new SimulatedServerCluster(world, 3, SimulatedServerCluster.Setup.USUAL);
    cluster.start();
    for (int i = 0; i < CLIENTS; i++) {
      ClientConfig config = ClientConfig.of(cluster.addresses());
      clients.add(new SimulatedApplicationClient(world, "gateway" + i, config, _ -> {}));
    }
  }

  /// What came back, in words; empty if nothing did.
  public List<String> run(long nanos) {
    clients.getFirst().await(new Call.CreateTable(table, PATIENT_NANOS));
    for (int i = 0; i < CALLERS; i++) {
      new Caller("k" + i).write();
    }
    disturb();
    world.runFor(nanos);
    isOver = true;
    world.runFor(PATIENT_NANOS);
    return failures;
  }

  /// Writes whose callers gave them up. A run without any has proved nothing.
  public long abandoned() {
    return abandoned;
  }

  private SimulatedApplicationClient anyClient() {
    return clients.get(draws.below(CLIENTS));
  }

  private void disturb() {
    if (isOver) {
      return;
    }
    SimulatedMachine node = cluster.machines().get(draws.below(3));
    long nanos = draws.between(300 * MILLI, 4 * SECOND);
    if (draws.chance(0.3)) {
      node.pause(nanos);
    } else {
      NetworkPartition cut = world.network().cutOneWay(anyClient().machine(), node);
      world.after(nanos, () -> world.network().mend(cut));
    }
    world.after(draws.between(100 * MILLI, 2 * SECOND), this::disturb);
  }

  /// One key, which nobody else writes.
  private final class Caller {
    private final String key;
    private long last;
    private long acknowledged;

    Caller(String key) {
      this.key = key;
    }

    void write() {
      if (isOver) {
        read();
        return;
      }
      long number = ++last;
      Call put =
          new Call.Put(
              table.name(),
              Key.of(key),
              Value.text(Long.toString(number)),
              new Condition.Always(),
              WriteTerms.within(draws.between(100 * MILLI, SECOND)));
      anyClient().submit(put, reply -> written(number, reply));
    }

    private void written(long number, Reply reply) {
      if (reply instanceof Reply.Written(Outcome.Applied _, _)) {
        acknowledged = number;
        read();
      } else {
        abandoned++;
        world.after(CLOCK_NANOS, this::write);
      }
    }

    private void read() {
      long least = acknowledged;
      Call get = new Call.Get(table.name(), Key.of(key), ReadTerms.within(PATIENT_NANOS));
      anyClient().submit(get, reply -> found(least, reply));
    }

    private void found(long least, Reply reply) {
      if (reply instanceof Reply.Read(Item item, _) && item != null) {
        long number = Long.parseLong(item.siblings().getFirst().value().asText());
        if (number < least) {
          failures.add(Text.format("%s: %d came back after %d", key, number, least));
        }
      }
      if (!isOver) {
        world.after(
            draws.between(MILLI, 500 * MILLI), draws.chance(0.3) ? this::read : this::write);
      }
    }
  }
}
