package dev.gamut.simulation.nemesis;

import dev.gamut.base.Invariant;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the faults that come by the minute, as the world's mix says, each at moments, targets and
/// lengths drawn from the seed; and ends all of them for the phase in which the cluster must make
/// progress again.
///
/// Lengths and sizes follow Jepsen's nemeses and TigerBeetle's simulator where they name them.
public final class Nemesis {
  private static final double MINUTE_NANOS = 60e9;
  private static final long SECOND = 1_000_000_000L;

  /// For so long the other replicas hear of a new list of members one after the other.
  private static final long MOVE_NANOS = 50_000_000L;

  private final SimulatedWorld world;
  private final Targets targets;
  private final SeededRandom draws;
  private final TargetSelector victims;
  private final ActiveFaults lastings;
  private final NetworkNemesis network;
  private final ProcessNemesis processes;
  private final DiskNemesis disks;
  private final ClockNemesis clocks;
  private final LeaderNemesis leaders;
  private final CutoverNemesis switches;
  private final StepNemesis steps;
  private List<String> preferredSteps = List.of();
  private final SlowNodeNemesis slowNodes;
  private final ClientNemesis clients;
  private int generation;

  /// Whether the next leader that changes its group loses its power.
  private boolean awaitsMove;

  public Nemesis(SimulatedWorld world, Targets targets) {
    this.world = world;
    this.targets = targets;
    this.draws = new SeededRandom(world.entropy("nemesis").nextLong());
    this.victims = new TargetSelector(targets, draws);
    this.lastings = new ActiveFaults(world, draws);
    this.network = new NetworkNemesis(world, world.network(), victims, draws, lastings);
    this.processes = new ProcessNemesis(world, victims, draws, lastings);
    this.disks = new DiskNemesis(world, draws, lastings);
    this.leaders = new LeaderNemesis(world, world.network(), victims, draws, lastings);
    this.switches = new CutoverNemesis(world, victims, draws, lastings);
    this.steps = new StepNemesis(world, targets, lastings);
    this.slowNodes = new SlowNodeNemesis(world, victims, draws, lastings);
    this.clients = new ClientNemesis(world, lastings);
    this.clocks = new ClockNemesis(world, draws, lastings);
  }

  /// @param nodes of the time: some may join
  /// @param clients that a partition may put on one of its sides
  /// @param leader whom to hit where it hurts; null when there is none just now
  public record Targets(
      List<SimulatedMachine> nodes,
      List<SimulatedMachine> clients,
      Supplier<@Nullable SimulatedMachine> leader,
      DamagePolicy damage) {
    public Targets {
      Invariant.require(!nodes.isEmpty(), "nobody to torment");
      nodes = Collections.unmodifiableList(nodes);
      clients = List.copyOf(clients);
    }
  }

  /// Aims most faults at steps whose names have one of these prefixes. Call it before [#start].
  public void preferSteps(List<String> prefixes) {
    preferredSteps = prefixes;
  }

  /// Sets the victims of [FaultKind#CLIENT_KILLED]. The list may grow later.
  public void allowKills(List<? extends ClientNemesis.Victim> killable) {
    clients.setVictims(killable);
  }

  /// Begins to send faults, and turns the chances on if they were off; after a healing, again.
  public void start() {
    generation++;
    world.takeChances(true);
    steps.start(preferredSteps);
    for (FaultKind kind : FaultKind.values()) {
      if (kind.measure() == FaultKind.Measure.PER_MINUTE && world.mix().rate(kind) > 0) {
        scheduleNext(kind);
      }
    }
  }

  /// Ends every fault, the chances too, and starts every node that is down. What was damaged stays
  /// damaged, and what is late arrives within some seconds.
  public void heal() {
    generation++;
    world.note("everything heals");
    world.takeChances(false);
    steps.disarm();
    clients.disarm();
    lastings.endAll();
    targets.nodes().forEach(SimulatedMachine::heal);
  }

  /// Returns the faults that workloads may inject until [#heal] is called.
  public DirectedFaults directedFaults() {
    return new DirectedFaults(world, targets, lastings, processes);
  }

  /// Sends one fault now. Does nothing when the world offers no target for it.
  public void strike(FaultKind kind) {
    switch (kind) {
      case CONNECTION_RESET -> network.resetConnection();
      case CONNECTION_STALLED -> network.stallConnection();
      case LINK_CUT_ONE_WAY -> network.cutOneWay();
      case CLIENT_CUT_OFF -> network.cutClientOff();
      case DECIDER_CUT_OFF -> network.cutDeciderOff();
      case LINK_SLOW -> network.slowLinks();
      case LINK_FLAPPING -> network.flap();
      case PARTITION_ONE -> network.isolate(kind, victims.anyNode());
      case PARTITION_LEADER -> network.isolate(kind, victims.leader());
      case PARTITION_HALVES,
          PARTITION_MAJORITY_RING,
          PARTITION_BRIDGE,
          PARTITION_CHAIN,
          PARTITION_PARTIAL ->
          network.partition(kind);
      case LEADER_OUTLIVED -> leaders.outlive();
      case LEADER_CHASED -> leaders.chase();
      case POWER_LOST -> processes.crash(kind, victims.running());
      case POWER_LOST_BY_LEADER -> processes.crashLeader();
      case POWER_LOST_BY_SEVERAL -> processes.crashSeveral();
      case POWER_LOST_BY_ALL -> processes.crashAll();
      case POWER_LOST_AT_DISK -> processes.crashAtDisk(victims.anyNode());
      case POWER_LOST_IN_WRITE -> processes.crashInWrite(victims.anyNode());
      case POWER_LOST_IN_MOVE -> awaitMove();
      case STEP_INTERRUPTED, STEP_REPEATED -> steps.arm(kind);
      case DISK_REPLACED -> processes.replaceDisk(victims.damageable());
      case DIRECTORY_RETURNED -> processes.failMount(victims.damageable());
      case DISK_ROLLED_BACK -> processes.rollDiskBack(victims.damageable());
      case PROCESS_KILLED -> processes.terminate(victims.running());
      case CLIENT_KILLED -> clients.strike(preferredSteps);
      case PAUSED -> processes.pause(kind, victims.running());
      case LEADER_PAUSED -> processes.pause(kind, victims.leader());
      case LOOP_STALLED -> processes.stallLoop(victims.running());
      case LOOPS_INCREASED -> processes.increaseLoops(victims.running());
      case STORE_STALLED -> processes.stallStores(victims.running());
      case READS_SLOW -> processes.slowReads(victims.running());
      case COMPACTION_SLOW -> processes.slowCompaction(victims.running());
      case REPLICA_LAGGING -> slowNodes.lag();
      case NODE_OVERLOADED -> slowNodes.overload();
      case CLOCK_JUMPED -> clocks.jump(victims.anyNode());
      case CLOCK_MISSET -> clocks.misset(victims.anyNode());
      case CLOCK_STROBED -> clocks.strobe(victims.anyNode());
      case CLOCK_DRIFTED -> clocks.drift(victims.anyNode());
      case DISK_STALLED -> disks.stall(victims.anyNode());
      case DISK_FULL -> disks.fill(victims.anyNode());
      case SYNC_FAILED, WRITE_FAILED -> disks.fail(kind, victims.anyNode());
      case READ_FAILED, WRITE_MISDIRECTED, WRITE_LOST, SECTOR_UNREADABLE -> damageDisk(kind);
      case BITS_ROTTED -> processes.rot(victims.damageable());
      case BIT_FLIPPED -> disks.flipBits(victims.damageable());
      default -> throw new IllegalArgumentException(kind + " comes by chance or as a consequence");
    }
  }

  /// A running node rarely reads its journal, so most of these faults are followed by a restart.
  private void damageDisk(FaultKind kind) {
    SimulatedMachine node = victims.damageable();
    disks.fail(kind, node);
    if (node != null && draws.chance(0.7)) {
      lastings.then(() -> processes.killAndRestart(node), SECOND / 10, 3 * SECOND);
    }
  }

  private void awaitMove() {
    awaitsMove = true;
    lastings.add(() -> awaitsMove = false, SECOND, 20 * SECOND);
  }

  /// A leader has logged another list of its group's members.
  public void groupChanges(SimulatedMachine leader) {
    if (awaitsMove) {
      awaitsMove = false;
      world.after(
          draws.below(MOVE_NANOS), () -> processes.crash(FaultKind.POWER_LOST_IN_MOVE, leader));
    }
  }

  /// Whoever copies a table is about to ask the catalog for this step.
  public void copyProceeds(CatalogChange.MigrationStep step) {
    double chance = world.chance(FaultKind.SWITCH_DISTURBED);
    if (chance > 0 && draws.chance(chance)) {
      switch (step) {
        case SWITCH -> switches.disturbBegin();
        case REPLACE, REPLACE_AND_KEEP -> switches.disturbDecision();
        default -> {}
      }
    }
  }

  private void scheduleNext(FaultKind kind) {
    long delay = 1 + draws.exponential((long) (MINUTE_NANOS / world.mix().rate(kind)));
    int begun = generation;
    world.after(
        delay,
        () -> {
          if (generation == begun) {
            strike(kind);
            scheduleNext(kind);
          }
        });
  }
}
