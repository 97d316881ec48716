package dev.gamut.simulation.contract;

import dev.gamut.base.RandomSource;
import dev.gamut.contract.driver.Fault;
import dev.gamut.simulation.nemesis.DamagePolicy;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Injects one episode of faults after another, and records them for the checker.
final class FaultSchedule {
  private static final long SECOND = 1_000_000_000L;

  /// The time within which delayed messages arrive after the last fault.
  private static final long DRAIN_NANOS = 10 * SECOND;

  private final SimulatedWorld world;
  private final List<SimulatedMachine> nodes;
  private final List<SimulatedDriver> drivers;
  private final FaultMode mode;
  private final RandomSource random;
  private final List<Fault> ended = new ArrayList<>();
  private final List<Runnable> active = new ArrayList<>();
  private boolean isOver;

  FaultSchedule(
      SimulatedWorld world,
      List<SimulatedMachine> nodes,
      List<SimulatedDriver> drivers,
      FaultMode mode) {
    this.world = world;
    this.nodes = nodes;
    this.drivers = drivers;
    this.mode = mode;
    random = world.entropy("faults");
  }

  void start() {
    if (mode == FaultMode.NEMESIS) {
      startNemesis();
    } else if (mode != FaultMode.NONE) {
      later(random.between(SECOND, 8 * SECOND), this::episode);
    }
    if (mode == FaultMode.DISK_LOSS) {
      later(random.between(SECOND, 12 * SECOND), this::loseDisk);
    }
  }

  private void startNemesis() {
    Nemesis nemesis =
        new Nemesis(
            world,
            new Nemesis.Targets(
                nodes,
                drivers.stream().map(driver -> driver.machine).toList(),
                nodes::getFirst,
                DamagePolicy.nobody()));
    nemesis.start();
    long fromNanos = world.nowNanos();
    active.add(
        () -> {
          nemesis.heal();
          ended.add(Fault.other(fromNanos, world.nowNanos() + DRAIN_NANOS));
        });
  }

  /// A node may refuse to start on its former disk, so that disk is emptied in the end.
  private void loseDisk() {
    SimulatedMachine node = nodes.get(random.below(nodes.size()));
    StorageImage former = StorageImage.of(node);
    if (former == null) {
      return;
    }
    replaceDisk(node, StorageImage.EMPTY);
    boolean returns = random.chance(0.5);
    if (returns) {
      later(random.between(3 * SECOND, 12 * SECOND), () -> replaceDisk(node, former));
    }
    track(
        new Fault(
            Fault.Kind.DISK_LOSS,
            world.nowNanos(),
            world.nowNanos() + mode.loadNanos,
            List.of(node.name()),
            List.of()),
        () -> {
          if (returns) {
            replaceDisk(node, StorageImage.EMPTY);
          }
        });
  }

  private void replaceDisk(SimulatedMachine node, StorageImage image) {
    node.kill();
    node.restore(image);
    node.restart();
    ended.add(
        new Fault(
            Fault.Kind.DISK_LOSS,
            world.nowNanos(),
            world.nowNanos(),
            List.of(node.name()),
            List.of()));
  }

  List<Fault> end() {
    isOver = true;
    active.forEach(Runnable::run);
    return ended;
  }

  private void episode() {
    long nanos =
        switch (mode) {
          case VERY_LONG -> mode.loadNanos - 30 * SECOND;
          case LONG -> random.between(30 * SECOND, 70 * SECOND);
          default -> random.between(SECOND / 5, 8 * SECOND);
        };
    List<Integer> order = new ArrayList<>();
    IntStream.range(0, nodes.size()).forEach(node -> order.add(random.below(node + 1), node));
    int split = 1 + random.below(nodes.size() / 2);
    switch (random.below(5)) {
      case 0 -> stop(order.getFirst(), nanos);
      case 1 -> cut(order.subList(0, 1), order.subList(1, 2), nanos);
      default -> cut(order.subList(0, split), order.subList(split, order.size()), nanos);
    }
    int restarted = random.chance(0.7) ? order.getFirst() : order.getLast();
    if (random.chance(0.4)) {
      later(random.below(nanos / 2), () -> stop(restarted, random.between(1, SECOND)));
    }
    if (random.chance(0.4)) {
      later(random.below(nanos), drivers.get(restarted)::replaceClient);
    }
    later(nanos + random.between(SECOND, 6 * SECOND), this::episode);
  }

  private void cut(List<Integer> left, List<Integer> right, long nanos) {
    boolean cutsClients = random.chance(0.7);
    NetworkPartition cut =
        world.network().partition(side(left, cutsClients), side(right, cutsClients));
    List<List<String>> links = new ArrayList<>();
    left.forEach(
        one ->
            right.forEach(
                other -> links.add(List.of(nodes.get(one).name(), nodes.get(other).name()))));
    if (cutsClients) {
      links.add(List.of("clients", "other side"));
    }
    track(
        new Fault(Fault.Kind.NETWORK, world.nowNanos(), world.nowNanos() + nanos, List.of(), links),
        () -> world.network().mend(cut));
  }

  private List<SimulatedMachine> side(List<Integer> members, boolean withClients) {
    List<SimulatedMachine> machines = new ArrayList<>();
    for (int member : members) {
      machines.add(nodes.get(member));
      if (withClients) {
        machines.add(drivers.get(member).machine);
      }
    }
    return machines;
  }

  private void stop(int index, long nanos) {
    SimulatedMachine node = nodes.get(index);
    if (!node.isRunning()) {
      return;
    }
    if (random.chance(0.5)) {
      node.crash();
    } else {
      node.kill();
    }
    track(
        new Fault(
            Fault.Kind.NETWORK,
            world.nowNanos(),
            world.nowNanos() + nanos,
            List.of(node.name()),
            List.of()),
        node::restart);
  }

  /// Repairs a fault at its planned end, or at the end of the load if that comes first.
  private void track(Fault planned, Runnable repair) {
    Runnable end =
        () -> {
          repair.run();
          ended.add(
              new Fault(
                  planned.kind(),
                  planned.fromNanos(),
                  world.nowNanos(),
                  planned.nodes(),
                  planned.cuts()));
        };
    active.add(end);
    later(
        planned.toNanos() - world.nowNanos(),
        () -> {
          active.remove(end);
          end.run();
        });
  }

  private void later(long nanos, Runnable task) {
    world.after(
        nanos,
        () -> {
          if (!isOver) {
            task.run();
          }
        });
  }
}
