package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.ProtocolStep;
import dev.gamut.simulation.world.SimulatedFault;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;

/// One fault injected into a participant of a protocol step.
///
/// It affects the sender, the receiver or a random node, before the message leaves or within the
/// next few round trips. It lasts from 5 ms to 12 s, which exceeds the transaction timeouts, the
/// leases in the simulator and the default limit of a cutover. A client machine has the history of
/// its workloads in memory, so it is paused or isolated where a node would be stopped.
final class StepFault {
  private static final long MILLI = 1_000_000;

  /// What happens to the victim. A client machine keeps the history of its workloads in memory, so
  /// it is paused or isolated where a node would be stopped. [ClientNemesis] kills single clients.
  enum Action {
    PAUSE,
    /// From the nodes only, so that clients can still read stale state.
    ISOLATE,
    ISOLATE_OUTGOING,
    ISOLATE_INCOMING,
    /// Sender and receiver reach only each other, so the step takes effect on a minority.
    ISOLATE_BOTH,
    /// The victim cannot reach the other participant.
    CUT_LINK,
    KILL,
    POWER_OFF,
    /// Restarts at once after a power failure, so the operation continues without volatile state.
    REBOOT,
    /// The same, and the victim cannot learn from other nodes what it has forgotten.
    REBOOT_ISOLATED,
    REBOOT_ALL,
    /// The disk completes no write, and then the power fails.
    STALL_DISK_AND_REBOOT,
    /// The same on all nodes, so whatever is acknowledged before it is durable is lost everywhere.
    STALL_DISKS_AND_REBOOT_ALL,
    STALL_DISK,
    /// Entries are logged and committed, but not applied.
    STALL_STORES;

    /// Whether the victims run again at once, however long the fault was meant to last.
    boolean isBrief() {
      return switch (this) {
        case REBOOT, REBOOT_ALL, STALL_DISK_AND_REBOOT, STALL_DISKS_AND_REBOOT_ALL -> true;
        default -> false;
      };
    }
  }

  private final SimulatedWorld world;
  private final List<SimulatedMachine> nodes;
  private final List<SimulatedMachine> clients;
  private final SeededRandom draws;
  private final FaultKind kind;
  private final ProtocolStep step;
  private final SimulatedMachine victim;
  private final List<Runnable> repairs = new ArrayList<>();
  private boolean isOver;

  StepFault(TargetSelector targets, FaultKind kind, ProtocolStep step, SimulatedMachine victim) {
    this.world = victim.world();
    this.nodes = targets.nodes();
    this.clients = targets.clients();
    this.draws = targets.draws();
    this.kind = kind;
    this.step = step;
    this.victim = victim;
  }

  /// Whether this fault is in force and its victim takes part in a step.
  boolean affects(ProtocolStep other) {
    return !isOver && (other.from() == victim || other.to() == victim);
  }

  /// Starts the fault, unless it has been ended already.
  void inject(Action action) {
    if (isOver) {
      return;
    }
    world.note(kind + ": " + action + " " + victim + " at " + step);
    world.faultCounters().count(kind);
    switch (victim.id() == null ? forClient(action) : action) {
      case PAUSE -> pause();
      case ISOLATE -> isolate(true, true);
      case ISOLATE_OUTGOING -> isolate(true, false);
      case ISOLATE_INCOMING -> isolate(false, true);
      case ISOLATE_BOTH -> isolateBoth();
      case CUT_LINK -> cutLink();
      case KILL -> stop(victim, victim::kill);
      case POWER_OFF -> stop(victim, victim::crash);
      case REBOOT -> reboot(victim);
      case REBOOT_ISOLATED -> {
        reboot(victim);
        isolate(true, true);
      }
      case REBOOT_ALL -> nodes.forEach(this::reboot);
      case STALL_DISK_AND_REBOOT -> stallDisksAndReboot(List.of(victim));
      case STALL_DISKS_AND_REBOOT_ALL -> stallDisksAndReboot(List.copyOf(nodes));
      case STALL_DISK -> stallDisk(victim);
      case STALL_STORES -> stallStores();
    }
  }

  /// Ends the fault. Further calls have no effect.
  void end() {
    if (!isOver) {
      isOver = true;
      repairs.forEach(Runnable::run);
    }
  }

  private static Action forClient(Action action) {
    return switch (action) {
      case KILL, POWER_OFF, REBOOT_ISOLATED -> Action.ISOLATE;
      case REBOOT, STALL_DISK_AND_REBOOT, STALL_DISK, STALL_STORES -> Action.PAUSE;
      default -> action;
    };
  }

  private void pause() {
    victim.pauseUntil(world.nowNanos() + StepNemesis.NANOS_MAX, world.fault(FaultKind.PAUSED));
    repairs.add(victim::resume);
  }

  private void isolate(boolean outgoing, boolean incoming) {
    NetworkPartition cut = world.network().newCut(FaultKind.PARTITION_ONE);
    NetworkPartitionShapes.isolate(cut, victim, nodes, outgoing, incoming);
    if (victim.id() != null && clients.size() > 1 && draws.chance(0.4)) {
      // Otherwise every client would soon turn to another node, and none would see stale state.
      List<SimulatedMachine> others = nodes.stream().filter(node -> node != victim).toList();
      NetworkPartitionShapes.split(cut, List.of(clients.getLast()), others);
    }
    apply(cut);
  }

  private void isolateBoth() {
    List<SimulatedMachine> pair = List.of(step.from(), step.to());
    NetworkPartition cut = world.network().newCut(FaultKind.PARTITION_PARTIAL);
    NetworkPartitionShapes.split(
        cut, pair, nodes.stream().filter(node -> !pair.contains(node)).toList());
    apply(cut);
  }

  private void cutLink() {
    SimulatedMachine other = victim == step.from() ? step.to() : step.from();
    apply(world.network().newCut(FaultKind.LINK_CUT_ONE_WAY).oneWay(victim, other));
  }

  private void apply(NetworkPartition cut) {
    world.network().cut(cut);
    repairs.add(() -> world.network().mend(cut));
  }

  /// A process cannot be ended from within its own event.
  private void stop(SimulatedMachine node, Runnable how) {
    world.after(
        0,
        () -> {
          if (!isOver && node.isRunning()) {
            how.run();
            repairs.add(node::restart);
          }
        });
  }

  private void reboot(SimulatedMachine node) {
    stop(
        node,
        () -> {
          node.crash();
          world.after(draws.between(MILLI, 50 * MILLI), () -> unlessOver(node::restart));
        });
  }

  private void stallDisksAndReboot(List<SimulatedMachine> stalled) {
    stalled.forEach(this::stallDisk);
    long nanos = draws.between(MILLI, 200 * MILLI);
    world.after(nanos, () -> stalled.forEach(this::reboot));
    world.after(nanos + 1, () -> stalled.forEach(SimulatedMachine::releaseDisk));
  }

  private void unlessOver(Runnable task) {
    if (!isOver) {
      task.run();
    }
  }

  private void stallDisk(SimulatedMachine node) {
    node.disk().stall(world.fault(FaultKind.DISK_STALLED));
    repairs.add(node::releaseDisk);
  }

  private void stallStores() {
    SimulatedProcess process = victim.process();
    if (process != null) {
      SimulatedFault fault = world.fault(FaultKind.STORE_STALLED);
      world.after(0, () -> unlessOver(() -> process.stores().forEach(each -> each.stall(fault))));
      repairs.add(() -> process.stores().forEach(each -> each.stall(null)));
    }
  }
}
