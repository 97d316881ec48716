package dev.gamut.simulation.contract;

import dev.gamut.base.RandomSource;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.simulation.nemesis.DamagePolicy;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedStore;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// Injects one episode of faults after another, and records them for the checker.
final class FaultSchedule {
  private static final long SECOND = 1_000_000_000L;

  /// The time within which delayed messages arrive after the last fault.
  private static final long DRAIN_NANOS = 10 * SECOND;

  private final SimulatedWorld world;
  private final List<SimulatedNodeLocation> places;
  private final long delayNanos;
  private final FaultMode mode;
  private final RandomSource random;
  private final List<ContractFault> ended = new ArrayList<>();
  private final List<Runnable> active = new ArrayList<>();
  private boolean isOver;

  /// Whether the next write or command starts an episode at its entry node.
  private boolean isArmed;

  /// Whether that episode waits for a value that its caller can resend through another node.
  private boolean awaitsResendable;

  FaultSchedule(
      SimulatedWorld world, List<SimulatedNodeLocation> places, FaultMode mode, long delayNanos) {
    this.world = world;
    this.places = places;
    this.mode = mode;
    this.delayNanos = delayNanos;
    random = world.entropy("faults");
  }

  void start() {
    switch (mode) {
      case NONE -> {}
      case NEMESIS -> later(0, this::startNemesis);
      case OUTDATED_DISK -> later(seconds(1, 4), this::outdateDisk);
      case DISKS_IN_TURN -> later(seconds(5, 15), () -> emptyDisks(random.below(places.size())));
      // A late start lets the first writes converge before the fault.
      case LONG -> later(random.chance(0.25) ? seconds(38, 45) : seconds(1, 8), this::nextEpisode);
      case SHORT, VERY_LONG, DAYS, DISK_LOSS -> later(seconds(1, 8), this::nextEpisode);
    }
    if (mode == FaultMode.DISK_LOSS) {
      later(
          seconds(1, 12),
          () ->
              replaceDisk(
                  shuffled().getFirst().node(), StorageImage.EMPTY, ContractEnvironment.NEVER));
    } else if (mode == FaultMode.DAYS) {
      later(seconds(20, 30), this::suspend);
    }
  }

  void record(ContractFault fault) {
    ended.add(fault);
  }

  void restart(SimulatedMachine node) {
    later(0, () -> stop(node, SECOND / 10));
  }

  /// A fault at a random time would rarely interrupt a fast call.
  void beforeCall(String node, Request request) {
    if (isArmed
        && (awaitsResendable ? isResendable(request) : !(request instanceof Request.Read))) {
      trigger(node, awaitsResendable);
    }
  }

  /// Announces a write of the constraint test.
  void beforeWrite(String node) {
    if (isArmed) {
      trigger(node, false);
    }
  }

  private void trigger(String node, boolean isolates) {
    isArmed = false;
    List<SimulatedNodeLocation> order = shuffled();
    order.sort(Comparator.comparing(place -> !place.node().name().equals(node)));
    if (isolates) {
      later(0, () -> isolate(order));
    } else {
      later(random.below(4 * delayNanos) >> random.below(12), () -> episode(order));
    }
  }

  /// Isolates another node, because force matters only while some nodes are unreachable.
  void beforeForce(String node) {
    if ((mode == FaultMode.SHORT || mode == FaultMode.LONG) && active.isEmpty()) {
      List<SimulatedNodeLocation> order = shuffled();
      order.sort(Comparator.comparing(place -> place.node().name().equals(node)));
      later(0, () -> cut(order.subList(0, 1), order.subList(1, order.size()), seconds(10, 30)));
    }
  }

  private static boolean isResendable(Request request) {
    return request instanceof Request.Write write
        && write.attempt() != null
        && write.mutations().getFirst().action() != Request.Action.DELETE
        && write.mutations().getFirst().guard() == Request.Guard.NONE;
  }

  /// Isolates the first place until the load ends, by when the others have forgotten the attempt.
  private void isolate(List<SimulatedNodeLocation> order) {
    cut(order.subList(0, 1), order.subList(1, order.size()), true, mode.loadNanos);
  }

  private long seconds(int min, int max) {
    return random.between(min * SECOND, max * SECOND);
  }

  private List<SimulatedNodeLocation> shuffled() {
    List<SimulatedNodeLocation> order = new ArrayList<>();
    places.forEach(place -> order.add(random.below(order.size() + 1), place));
    return order;
  }

  private void suspend() {
    world.machines().forEach(machine -> machine.pause(mode.suspendedNanos()));
    ended.add(ContractFault.other(world.nowNanos(), world.nowNanos() + mode.suspendedNanos()));
  }

  private void startNemesis() {
    List<SimulatedMachine> nodes = places.stream().map(SimulatedNodeLocation::node).toList();
    Nemesis nemesis =
        new Nemesis(
            world,
            new Nemesis.Targets(
                nodes,
                places.stream().map(SimulatedNodeLocation::clients).toList(),
                nodes::getFirst,
                DamagePolicy.nobody()));
    nemesis.start();
    long fromNanos = world.nowNanos();
    active.add(
        () -> {
          nemesis.heal();
          ended.add(ContractFault.other(fromNanos, world.nowNanos() + DRAIN_NANOS));
        });
  }

  private void emptyDisks(int index) {
    long recoveryNanos = 10 * SECOND + 40 * delayNanos;
    replaceDisk(places.get(index % places.size()).node(), StorageImage.EMPTY, recoveryNanos);
    later(
        recoveryNanos + ContractEnvironment.CONVERGENCE_NANOS + SECOND,
        () -> emptyDisks(index + 1));
  }

  /// Saves a disk, runs on it or on an empty one until all peers know of a later state (trade-off
  /// 11), and returns to the saved one when the running majority changes.
  private void outdateDisk() {
    List<SimulatedNodeLocation> order = shuffled();
    SimulatedMachine node = order.getLast().node();
    StorageImage former = Objects.requireNonNull(StorageImage.of(node));
    if (random.chance(0.5)) {
      replaceDisk(node, StorageImage.EMPTY, ContractEnvironment.NEVER);
    }
    later(
        seconds(8, 12) + 20 * delayNanos,
        () -> {
          long nanos = seconds(6, 12);
          changeMajority(order, nanos);
          later(nanos + SECOND / 2, () -> replaceDisk(node, former, ContractEnvironment.NEVER));
        });
  }

  /// Stops a minority for some time. After a power failure, another minority stays down as long.
  private void changeMajority(List<SimulatedNodeLocation> order, long nanos) {
    int minority = (order.size() - 1) / 2;
    order.subList(0, minority).forEach(place -> stop(place.node(), nanos + SECOND / 4));
    later(
        nanos,
        () -> {
          for (int i = minority; i < order.size(); i++) {
            stop(order.get(i).node(), SECOND + (i < 2 * minority ? nanos : 0));
          }
        });
  }

  /// The node counts as unavailable for `recoveryNanos`.
  private void replaceDisk(SimulatedMachine node, StorageImage image, long recoveryNanos) {
    boolean wasRunning = node.isRunning();
    node.kill();
    node.restore(image);
    if (wasRunning) {
      node.restart();
    }
    track(
        new ContractFault(
            ContractFault.Kind.DISK_LOSS,
            world.nowNanos(),
            world.nowNanos() + recoveryNanos,
            List.of(node.name()),
            List.of()),
        () -> {});
  }

  List<ContractFault> end() {
    isOver = true;
    active.forEach(Runnable::run);
    return ended;
  }

  private void nextEpisode() {
    isArmed = random.chance(0.6);
    awaitsResendable = mode == FaultMode.LONG && random.chance(0.4);
    if (!isArmed) {
      episode(shuffled());
    }
  }

  private void episode(List<SimulatedNodeLocation> order) {
    long nanos =
        switch (mode) {
          case VERY_LONG, DAYS -> mode.loadNanos - 10 * SECOND;
          case LONG -> seconds(30, 70);
          default -> random.between(SECOND / 5, 8 * SECOND);
        };
    long total = nanos + mode.suspendedNanos();
    int split = 1 + random.below(order.size() / 2);
    switch (random.below(mode == FaultMode.DAYS ? 6 : 8)) {
      case 0 -> stop(order.getFirst().node(), total);
      case 1 -> cut(order.subList(0, 1), order.subList(1, 2), total);
      case 7 -> pause(order.getFirst().node(), total);
      case 6 -> changeMajority(order, nanos / 2);
      default -> cut(order.subList(0, split), order.subList(split, order.size()), total);
    }
    SimulatedNodeLocation restarted = random.chance(0.7) ? order.getFirst() : order.getLast();
    // A machine that restarted during the suspension would run alone for days.
    long earliest = mode == FaultMode.DAYS ? total - nanos + 30 * SECOND : 0;
    if (random.chance(0.5)) {
      later(
          earliest + random.below(nanos / 3),
          () -> stop(restarted.node(), random.between(1, SECOND)));
    }
    if (random.chance(0.5)) {
      later(
          earliest + random.below(nanos / 2),
          () -> restarted.drivers().forEach(SimulatedDriver::replaceClient));
    }
    later(total + seconds(1, 6), this::nextEpisode);
  }

  private void cut(
      List<SimulatedNodeLocation> left, List<SimulatedNodeLocation> right, long nanos) {
    cut(left, right, random.chance(0.6), nanos);
  }

  private void cut(
      List<SimulatedNodeLocation> left,
      List<SimulatedNodeLocation> right,
      boolean cutsClients,
      long nanos) {
    NetworkPartition cut =
        world.network().partition(side(left, cutsClients), side(right, cutsClients));
    List<List<String>> links = new ArrayList<>();
    for (SimulatedMachine one : side(left, false)) {
      side(right, false).forEach(other -> links.add(List.of(one.name(), other.name())));
    }
    if (cutsClients) {
      links.add(ContractFault.CLIENTS);
    }
    track(
        new ContractFault(
            ContractFault.Kind.NETWORK,
            world.nowNanos(),
            world.nowNanos() + nanos,
            List.of(),
            links),
        () -> world.network().mend(cut));
  }

  private static List<SimulatedMachine> side(
      List<SimulatedNodeLocation> members, boolean withClients) {
    List<SimulatedMachine> machines = new ArrayList<>();
    for (SimulatedNodeLocation member : members) {
      machines.addAll(member.nodes());
      if (withClients) {
        machines.add(member.clients());
      }
    }
    return machines;
  }

  /// Freezes a node, whose connections stay open.
  private void pause(SimulatedMachine node, long nanos) {
    node.pause(nanos);
    trackOutage(node, nanos, node::resume);
  }

  private void stop(SimulatedMachine node, long nanos) {
    if (!node.isRunning()) {
      return;
    }
    if (random.chance(0.5)) {
      // Otherwise it loses a random suffix, which rarely includes an early change of the catalog.
      Objects.requireNonNull(node.process()).stores().forEach(SimulatedStore::loseUnflushed);
    }
    if (random.chance(0.5)) {
      node.crash();
    } else {
      node.kill();
    }
    trackOutage(node, nanos, node::restart);
  }

  private void trackOutage(SimulatedMachine node, long nanos, Runnable repair) {
    track(
        new ContractFault(
            ContractFault.Kind.NETWORK,
            world.nowNanos(),
            world.nowNanos() + nanos,
            List.of(node.name()),
            List.of()),
        repair);
  }

  /// Repairs a fault at its planned end, or at the end of the load if that comes first.
  private void track(ContractFault planned, Runnable repair) {
    Runnable end =
        () -> {
          repair.run();
          ended.add(
              new ContractFault(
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
