package dev.gamut.simulation.world;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.event.TraceEvent;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.disk.MemoryDisk;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A machine: what stays when a process ends (its disk, its stores, its clocks) and at most one
/// running process. A process that ended never runs again, not even a task of it; a restart is a
/// new process with new loops, from the same boot function and the same disk.
public final class SimulatedMachine {
  private static final long SUPERVISOR_NANOS_MIN = 50_000_000;
  private static final long SUPERVISOR_NANOS_MAX = 2_000_000_000;

  private final SimulatedWorld world;
  private final Identity identity;
  final SeededRandom draws;
  private final SimulatedClock clock;
  private final SimulatedDisk disk;
  private final Map<Integer, MemoryStore> stores = new TreeMap<>();
  private @Nullable Boot boot;
  private @Nullable SimulatedProcess process;
  private int loops;
  private int processes;
  private boolean powered = true;
  private boolean retired;
  private boolean supervised = true;
  private long pausedUntil;
  private @Nullable SimulatedFault pause;

  SimulatedMachine(SimulatedWorld world, Identity identity, SeededRandom draws) {
    this.world = world;
    this.identity = identity;
    this.loops = identity.loops();
    this.draws = draws;
    this.clock = new SimulatedClock(world, draws.purpose("clock"));
    this.disk = new SimulatedDisk(world, draws.purpose("disk"));
  }

  record Identity(int number, String name, @Nullable NodeId id, int loops) {}

  /// Builds a node or client in a fresh process, as `main` does, before its loops run.
  @FunctionalInterface
  public interface Boot {
    /// What it throws ends the process; an error fails the run, unless the world was told not to.
    void boot(SimulatedProcess process) throws Exception;
  }

  public String name() {
    return identity.name();
  }

  public @Nullable NodeId id() {
    return identity.id();
  }

  public SimulatedWorld world() {
    return world;
  }

  /// Whether a process that ends itself is started again after a while; true at first.
  public void supervise(boolean newSupervised) {
    supervised = newSupervised;
  }

  /// Starts the first process, now.
  public void start(Boot newBoot) {
    boot = newBoot;
    restart();
  }

  /// It is gone for good.
  public void retire() {
    retired = true;
    kill();
  }

  /// Starts a process when none is running.
  public void restart() {
    Boot toRun = Objects.requireNonNull(boot, "never started");
    if (process != null || retired) {
      return;
    }
    powered = true;
    processes++;
    pausedUntil = 0;
    clock.restart();
    world.record(TraceEvent.STARTED, this, 0, processes, 0);
    SimulatedProcess started =
        new SimulatedProcess(this, loops, draws.purpose("process").purpose(processes));
    process = started;
    cloneStores(started);
    try {
      toRun.boot(started);
    } catch (Exception e) {
      started.exit(e.toString());
    } catch (Error e) {
      world.thrownIn(started, e);
    }
  }

  /// Returns the number of loops with which its next process starts.
  public int loops() {
    return loops;
  }

  public void multiplyLoops(int factor) {
    loops *= factor;
  }

  /// Gives added loops their stores, as a server does before it opens any.
  private void cloneStores(SimulatedProcess started) {
    int previous = stores.size();
    for (int loop = previous; previous > 0 && id() != null && loop < loops; loop++) {
      MemoryStore source = Objects.requireNonNull(stores.get(loop % previous));
      stores.put(loop, StorageImage.copy(source, started.loop(loop)));
    }
  }

  /// The power goes: all that runs is gone, and the disk loses what was not synced. Nobody is told.
  public void crash() {
    crash(FaultKind.POWER_LOST);
  }

  public void crash(FaultKind kind) {
    world.record(TraceEvent.POWER_LOST, this, 0, 0, 0);
    SimulatedProcess ended = process;
    process = null;
    if (ended != null) {
      world.faultCounters().count(kind);
      ended.end(false);
    }
    if (powered) {
      disk.losePower();
    }
    powered = false;
  }

  /// The process ends, as by `kill -9`: files keep what was written, and peers hear of it.
  public void kill() {
    if (process != null) {
      world.record(TraceEvent.KILLED, this, 0, 0, 0);
      world.faultCounters().count(FaultKind.PROCESS_KILLED);
      endProcess(process);
    }
  }

  /// Stops every thread of the process for a while, as SIGSTOP does; what became due runs late.
  public void pause(long nanos) {
    pauseUntil(world.nowNanos() + nanos, world.fault(FaultKind.PAUSED));
  }

  /// Suspends the machine: like a pause, except that the monotonic clock stops too.
  public void suspend(long nanos) {
    if (process != null && !isPaused()) {
      clock.suspend(nanos);
      pause(nanos);
    }
  }

  public void resume() {
    if (isPaused()) {
      pausedUntil = world.nowNanos();
      clock.resume();
      proceed();
    }
  }

  /// Replaces everything stored, by nothing when a disk is lost; only while nothing runs.
  public void restore(StorageImage image) {
    Invariant.check(process == null, "another disk while running");
    disk.replace(image.files());
    stores.clear();
    stores.putAll(image.stores());
  }

  /// How often its disk was replaced.
  public int diskReplacements() {
    return disk.replacements();
  }

  /// The disk itself, for damage at a chosen place.
  public MemoryDisk hardware() {
    return disk.hardware();
  }

  /// The store of a loop, as the process that runs or ran last left it; null for none.
  public @Nullable MemoryStore store(int loopNumber) {
    return stores.get(loopNumber);
  }

  /// Returns the store that owns a partition, or null if no store was opened yet.
  public @Nullable MemoryStore storeOf(PartitionId partition) {
    return stores.isEmpty() ? null : stores.get((int) (partition.value() % stores.size()));
  }

  /// The running process, or null.
  public @Nullable SimulatedProcess process() {
    return process;
  }

  public boolean isRunning() {
    return process != null;
  }

  public boolean isPaused() {
    return world.nowNanos() < pausedUntil;
  }

  /// When the last pause ended, or will; 0 when there was none since the process began.
  public long pausedUntil() {
    return pausedUntil;
  }

  /// Whether its kernel runs, and can refuse a connection.
  public boolean isPowered() {
    return powered;
  }

  int number() {
    return identity.number();
  }

  /// The latest time of day that its clock has shown.
  public long shownMillis() {
    return clock.shownMillis();
  }

  /// Sets its time of day so far ahead of the true one, or behind.
  public void setClock(long aheadMillis) {
    clock.jumpTo(aheadMillis, null);
  }

  public SimulatedClock clock() {
    return clock;
  }

  void exited(SimulatedProcess ended, String reason) {
    world.note(name() + " ends itself: " + reason);
    world.record(TraceEvent.EXITED, this, 0, 0, 0);
    world.faultCounters().count(FaultKind.PROCESS_EXITED);
    endProcess(ended);
    if (supervised) {
      world.after(
          draws.between(SUPERVISOR_NANOS_MIN, SUPERVISOR_NANOS_MAX), this::restartIfPowered);
    }
  }

  public void pauseUntil(long time, SimulatedFault fault) {
    if (process != null && time > pausedUntil) {
      world.record(TraceEvent.PAUSED, this, 0, time - world.nowNanos(), 0);
      pausedUntil = time;
      pause = fault;
      world.at(time, this::proceed);
    }
  }

  /// Whether a pause holds back something that is due.
  boolean holdsBack() {
    if (!isPaused()) {
      return false;
    }
    if (pause != null) {
      pause.fire();
    }
    return true;
  }

  /// Ends whatever is wrong with this machine, and starts it if it is down.
  public void heal() {
    clock.jumpTo(0, null);
    runClockAt(1, null);
    disk.heal();
    resume();
    rearm();
    if (boot != null) {
      restart();
    }
  }

  /// Lets monotonic time run at another rate; timers look again when they are due.
  public void runClockAt(double rate, @Nullable SimulatedFault fault) {
    clock.runAt(rate, fault);
    rearm();
  }

  public void releaseDisk() {
    disk.release();
    rearm();
  }

  public SimulatedDisk disk() {
    return disk;
  }

  /// The store of a loop: the one that the last process left, or else an empty one.
  MemoryStore openStore(int loopNumber, Loop loop) {
    return stores.compute(
        loopNumber, (_, last) -> last == null ? SimulatedStore.newMemory(loop) : last.reopen(loop));
  }

  private void rearm() {
    if (process != null) {
      process.rearm();
    }
  }

  private void proceed() {
    if (process != null && !isPaused()) {
      world.record(TraceEvent.RESUMED, this, 0, 0, 0);
      process.rearm();
    }
  }

  private void restartIfPowered() {
    if (powered && supervised) {
      restart();
    }
  }

  private void endProcess(SimulatedProcess ended) {
    if (process == ended) {
      process = null;
      ended.end(true);
      world.network().ended(this);
    }
  }

  @Override
  public String toString() {
    return name();
  }
}
