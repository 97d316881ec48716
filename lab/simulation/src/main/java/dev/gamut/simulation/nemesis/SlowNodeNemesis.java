package dev.gamut.simulation.nemesis;

import dev.gamut.base.PartitionId;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.MessageFaults;
import dev.gamut.simulation.world.MessageFormat.Message;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedFault;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Makes a node lag or overloads it while it remains reachable. These faults last long enough to
/// span migrations, replica moves and failovers. Each affects one node at a time, so that the
/// others can complete such operations.
final class SlowNodeNemesis {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final long NANOS_MIN = 3 * SECOND;
  private static final long NANOS_MAX = 25 * SECOND;
  private static final long CATALOG = PartitionId.CATALOG.value();

  private final SimulatedWorld world;
  private final TargetSelector victims;
  private final SeededRandom draws;
  private final ActiveFaults active;
  private boolean isLagging;
  private boolean isOverloaded;

  SlowNodeNemesis(
      SimulatedWorld world, TargetSelector victims, SeededRandom draws, ActiveFaults active) {
    this.world = world;
    this.victims = victims;
    this.draws = draws;
    this.active = active;
  }

  void lag() {
    SimulatedMachine node = victims.running();
    if (node == null || isLagging) {
      return;
    }
    long nanos = draws.between(NANOS_MIN, NANOS_MAX);
    SimulatedFault fault = world.fault(FaultKind.REPLICA_LAGGING);
    Runnable end = draws.chance(0.15) ? stallApply(node, fault) : holdMessages(node, fault);
    isLagging = true;
    active.add(
        () -> {
          isLagging = false;
          end.run();
        },
        nanos,
        nanos);
    if (!victims.clients().isEmpty() && draws.chance(0.7)) {
      divertClient(node, nanos);
    }
  }

  /// The node continues to log and acknowledge entries, but cannot apply them.
  private Runnable stallApply(SimulatedMachine node, SimulatedFault fault) {
    SimulatedProcess process = Objects.requireNonNull(node.process());
    world.note(node + " lags: its stores accept no writes");
    process.stores().forEach(store -> store.stall(fault));
    return () -> process.stores().forEach(store -> store.stall(null));
  }

  /// A replica that misses only data still receives heartbeats and answers reads and votes.
  private Runnable holdMessages(SimulatedMachine node, SimulatedFault fault) {
    Scope scope = Scope.values()[draws.below(Scope.values().length)];
    int parity = draws.below(2);
    boolean onlyData = draws.chance(0.65);
    long delayNanos = draws.chance(0.35) ? draws.between(SECOND / 2, 6 * SECOND) : 0;
    world.note(
        node
            + " lags in "
            + scope
            + (onlyData ? ": data is " : ": all messages are ")
            + (delayNanos == 0 ? "lost" : delayNanos / MILLI + " ms late"));
    Predicate<Message> affects =
        message ->
            (message.carriesData() || !onlyData) && scope.contains(message.partition(), parity);
    MessageFaults messages = world.messageFaults();
    messages.setLag(
        new MessageFaults.Lag(Objects.requireNonNull(node.id()), affects, delayNanos, fault));
    return () -> messages.setLag(null);
  }

  /// The replicas of a node that lag.
  private enum Scope {
    CATALOG_ONLY,
    ALL_TABLES,
    HALF_OF_THE_PARTITIONS,
    EVERYTHING;

    boolean contains(long partition, int parity) {
      return partition != Message.NO_PARTITION
          && switch (this) {
            case CATALOG_ONLY -> partition == CATALOG;
            case ALL_TABLES -> partition != CATALOG;
            case HALF_OF_THE_PARTITIONS -> partition % 2 == parity;
            case EVERYTHING -> true;
          };
    }
  }

  /// A client alternately reaches only this node and all nodes, so it brings recent versions,
  /// sessions and catalogs to a node that has not seen them.
  private void divertClient(SimulatedMachine node, long nanos) {
    SimulatedMachine client = victims.clients().get(draws.below(victims.clients().size()));
    List<SimulatedMachine> others = victims.nodes().stream().filter(n -> n != node).toList();
    NetworkPartition cut = world.network().newCut(FaultKind.CLIENT_CUT_OFF);
    NetworkPartitionShapes.isolate(cut, client, others, true, true);
    active.alternate(
        draws.between(SECOND, 5 * SECOND),
        isCut -> {
          if (isCut) {
            world.network().cut(cut);
          } else {
            world.network().mend(cut);
          }
        },
        nanos,
        nanos);
  }

  /// Slows the event loops of a node, makes it reject requests, or both.
  void overload() {
    SimulatedMachine node = draws.chance(0.5) ? victims.leader() : victims.running();
    SimulatedProcess process = node == null ? null : node.process();
    if (process == null || isOverloaded) {
      return;
    }
    SimulatedFault fault = world.fault(FaultKind.NODE_OVERLOADED);
    int symptoms = draws.below(3);
    long turnNanos = symptoms == 0 ? 0 : draws.between(5 * MILLI, 120 * MILLI);
    world.note(node + " is overloaded: loop iterations take up to " + turnNanos / MILLI + " ms");
    slowDown(process, turnNanos, fault);
    if (symptoms != 1) {
      world
          .messageFaults()
          .setOverload(new MessageFaults.Overload(process.machine(), drawRejections(), fault));
    }
    isOverloaded = true;
    active.add(
        () -> {
          isOverloaded = false;
          slowDown(process, 0, null);
          world.messageFaults().setOverload(null);
        },
        NANOS_MIN,
        NANOS_MAX);
  }

  private static void slowDown(
      SimulatedProcess process, long turnNanos, @Nullable SimulatedFault fault) {
    for (int i = 0; i < process.loops().size(); i++) {
      process.loop(i).slowDown(turnNanos, fault);
    }
  }

  /// A node rejects requests by priority and size, so some types pass while others never do.
  private Predicate<Message> drawRejections() {
    Map<String, Double> chances = new HashMap<>();
    return request ->
        draws.chance(chances.computeIfAbsent(request.type(), _ -> draws.below(4) / 3.0));
  }
}
