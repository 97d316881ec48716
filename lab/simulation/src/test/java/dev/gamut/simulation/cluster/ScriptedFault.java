package dev.gamut.simulation.cluster;

import dev.gamut.base.RandomSource;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedFault;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.function.Consumer;

/// A fault with an exact duration, which a [BugScenario] injects into one machine. The faults of
/// the nemesis last for up to half a minute, which is too long for a run of a few seconds.
@FunctionalInterface
interface ScriptedFault {
  long MILLI = 1_000_000;

  /// The run into which faults are injected.
  record Stage(SimulatedWorld world, Nemesis.Targets targets, RandomSource entropy) {
    SimulatedMachine anyOf(List<SimulatedMachine> machines) {
      return machines.get(entropy.below(machines.size()));
    }

    List<SimulatedMachine> nodesExcept(SimulatedMachine machine) {
      return targets.nodes().stream().filter(node -> node != machine).toList();
    }

    void after(long millis, Runnable task) {
      world.after(millis * MILLI, task);
    }

    void delay(List<SimulatedMachine> senders, SimulatedMachine to, long latency, long millis) {
      for (SimulatedMachine sender : senders) {
        var link = world.network().link(sender, to);
        link.delayBy(latency * MILLI, null);
        after(millis, () -> link.delayBy(0, null));
      }
    }

    void cut(long millis, Consumer<NetworkPartition> links) {
      NetworkPartition cut = world.network().newCut(FaultKind.PARTITION_ONE);
      links.accept(cut);
      world.network().cut(cut);
      after(millis, () -> world.network().mend(cut));
    }
  }

  void inject(Stage stage, SimulatedMachine machine);

  /// Cuts the power of a node, which loses its unsynced writes, and restarts it later.
  static ScriptedFault powerLoss(long millis) {
    return stop(millis, SimulatedMachine::crash);
  }

  /// Kills the process of a node and restarts it later.
  static ScriptedFault kill(long millis) {
    return stop(millis, SimulatedMachine::kill);
  }

  private static ScriptedFault stop(long millis, Consumer<SimulatedMachine> how) {
    return (stage, machine) -> {
      if (machine.id() != null && machine.isRunning()) {
        how.accept(machine);
        stage.after(millis, machine::restart);
      }
    };
  }

  /// Suspends the process, as SIGSTOP does.
  static ScriptedFault pause(long millis) {
    return (_, machine) -> machine.pause(millis * MILLI);
  }

  /// Partitions the machine from all other nodes. Clients still reach it.
  static ScriptedFault isolate(long millis) {
    return (stage, machine) ->
        stage.cut(millis, cut -> stage.nodesExcept(machine).forEach(n -> cut.bothWays(machine, n)));
  }

  /// Blocks what the other nodes send to the machine. For a client, these are the responses.
  static ScriptedFault blockIncoming(long millis) {
    return (stage, machine) ->
        stage.cut(millis, cut -> stage.nodesExcept(machine).forEach(n -> cut.oneWay(n, machine)));
  }

  /// Partitions the machine from one client.
  static ScriptedFault cutOneClient(long millis) {
    return (stage, machine) ->
        stage.cut(millis, cut -> cut.bothWays(machine, stage.anyOf(stage.targets().clients())));
  }

  /// Adds latency to what the other nodes send to the machine.
  static ScriptedFault lag(long latencyMillis, long millis) {
    return (stage, machine) ->
        stage.delay(stage.nodesExcept(machine), machine, latencyMillis, millis);
  }

  /// Isolates a node while the others compact their logs, so that it needs a snapshot. The others
  /// are restarted, because a leader retains the entries that a follower is missing.
  static ScriptedFault requireSnapshot(long millis) {
    return isolate(millis).and(kill(10).onOtherNodes().after(millis - 500));
  }

  /// Makes the stores of a node reject writes, so that it applies no log entries.
  static ScriptedFault stallStore(long millis) {
    return (stage, machine) -> {
      SimulatedProcess process = machine.process();
      if (process != null) {
        SimulatedFault fault = stage.world().fault(FaultKind.STORE_STALLED);
        process.stores().forEach(store -> store.stall(fault));
        stage.after(millis, () -> process.stores().forEach(store -> store.stall(null)));
      }
    };
  }

  /// Blocks the disk of a node, so that nothing becomes durable in its journal.
  static ScriptedFault stallDisk(long millis) {
    return (stage, machine) -> {
      machine.disk().stall(stage.world().fault(FaultKind.DISK_STALLED));
      stage.after(millis, machine::releaseDisk);
    };
  }

  /// Injects both faults into the same machine.
  default ScriptedFault and(ScriptedFault other) {
    return (stage, machine) -> {
      inject(stage, machine);
      other.inject(stage, machine);
    };
  }

  /// Injects this fault after a delay.
  default ScriptedFault after(long millis) {
    return (stage, machine) -> stage.after(millis, () -> inject(stage, machine));
  }

  /// Redirects this fault to every node.
  default ScriptedFault onAllNodes() {
    return (stage, _) -> List.copyOf(stage.targets().nodes()).forEach(node -> inject(stage, node));
  }

  /// Redirects this fault to every other node.
  default ScriptedFault onOtherNodes() {
    return (stage, machine) -> stage.nodesExcept(machine).forEach(node -> inject(stage, node));
  }

  /// Redirects this fault to a random other node.
  default ScriptedFault onAnotherNode() {
    return (stage, machine) -> inject(stage, stage.anyOf(stage.nodesExcept(machine)));
  }

  /// Redirects this fault to a random client.
  default ScriptedFault onAnyClient() {
    return (stage, _) -> inject(stage, stage.anyOf(stage.targets().clients()));
  }
}
