package dev.gamut.simulation.world;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import dev.gamut.simulation.event.Event;
import dev.gamut.simulation.event.EventHeap;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.FaultReport;
import dev.gamut.simulation.event.ProcessEnded;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.event.SimulationFailure;
import dev.gamut.simulation.event.SimulationTrace;
import dev.gamut.simulation.event.TraceEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The deterministic simulator: machines that run on virtual time and one thread, with simulated
/// implementations of all interfaces of `dev.gamut.io`. The same seed, scenario and code produce
/// the same events on every JVM, which [#traceHash] verifies.
///
/// Each step takes the earliest event from a queue, advances the time to it, and runs it. Time does
/// not pass during an event, and the seed determines the order of simultaneous events.
///
///     var world = new SimulatedWorld(seed, FaultMix.drawn(RandomSource.seeded(seed)));
///     var node = world.addNode(new NodeId(1), 2);            // two loops
///     node.start(process -> new ToyNode(process));           // runs again at every restart
///     world.runFor(60_000_000_000L);                         // safety, under faults
///     world.runUntil(() -> everybodyAgrees(), limitNanos);   // liveness, without
///
/// To remain reproducible, a run must not depend on the wall clock, identity hash codes, other
/// threads, the iteration order of hash maps or `Set.of`, or floating-point functions outside
/// `StrictMath`. Each purpose has its own source of random numbers.
///
/// `ClusterRun` runs a whole cluster in this world. See `lab/simulation/README.md`.
public final class SimulatedWorld {
  // A livelock can slow simulated time so much that a run never reaches a deadline.
  private static final long EVENTS_MAX = 10_000_000;
  private static final long STREAM_BYTES_MAX = 256 << 20;

  private final long seed;
  private final FaultMix mix;
  private final SeededRandom draws;
  private final SeededRandom ties;
  private final EventHeap<Event> events = new EventHeap<>();
  private final List<String> names = new ArrayList<>(List.of("world"));
  private final List<SimulatedMachine> machines = new ArrayList<>();
  private final Map<NodeId, SimulatedMachine> nodes = new HashMap<>();
  final SimulationTrace trace = new SimulationTrace(names);
  private final FaultCounters faults = new FaultCounters(this::nowNanos);
  private final SimulatedNetwork network;
  private final MessageFaults messageFaults;
  private final double[] chances = new double[FaultKind.values().length];
  private Predicate<Throwable> endsOnlyTheNode = _ -> false;
  private boolean isInjectingFaults;
  private boolean hasInternalChecks;
  private long now;
  private long eventCount;
  private long streamBytes;
  private @Nullable SimulatedLoop currentLoop;
  private @Nullable SimulatedMachine acting;

  /// Time of day that was passed over.
  private long skippedMillis;

  /// @param mix of which the network and the workers take the chances; its faults that come by the
  ///   minute are a [Nemesis]'s
  public SimulatedWorld(long seed, FaultMix mix) {
    this.seed = seed;
    this.mix = mix;
    this.draws = new SeededRandom(seed);
    this.ties = draws.purpose("ties");
    this.network = new SimulatedNetwork(this, draws.purpose("network"));
    this.messageFaults = new MessageFaults(this, draws.purpose("messages"));
    takeChances(true);
  }

  public long seed() {
    return seed;
  }

  public FaultMix mix() {
    return mix;
  }

  public long nowNanos() {
    return now;
  }

  /// The true time of day, which no clock shows exactly.
  public long wallMillis() {
    return SimulatedClock.EPOCH_MILLIS + skippedMillis + nowNanos() / 1_000_000;
  }

  /// It is so much later for everybody at once, and nothing happened meanwhile: what waits for a
  /// time of day need not be simulated until then.
  public void skip(long millis) {
    Invariant.require(millis >= 0, "time goes back by %d ms", -millis);
    skippedMillis += millis;
  }

  /// Adds a machine that is a node of the cluster, with so many loops; it does not run yet.
  public SimulatedMachine addNode(NodeId id, int loops) {
    Invariant.require(!nodes.containsKey(id), "%s exists", id);
    SimulatedMachine machine = add(id.toString(), id, loops);
    nodes.put(id, machine);
    return machine;
  }

  /// Adds a machine that is no node: a client, which has the same interfaces but no peers.
  public SimulatedMachine addClient(String name, int loops) {
    return add(name, null, loops);
  }

  private SimulatedMachine add(String name, @Nullable NodeId id, int loops) {
    Invariant.require(!names.contains(name), "a machine named %s exists", name);
    Invariant.require(loops > 0, "no loops: %s", loops);
    names.add(name);
    var identity = new SimulatedMachine.Identity(machines.size() + 1, name, id, loops);
    SimulatedMachine machine = new SimulatedMachine(this, identity, draws.purpose(name));
    machines.add(machine);
    network.grow(machines);
    return machine;
  }

  /// In the order of their addition.
  public List<SimulatedMachine> machines() {
    return Collections.unmodifiableList(machines);
  }

  public @Nullable SimulatedMachine node(NodeId id) {
    return nodes.get(id);
  }

  public SimulatedNetwork network() {
    return network;
  }

  public MessageFaults messageFaults() {
    return messageFaults;
  }

  /// Randomness for a scenario, apart from everything else's.
  public RandomSource entropy(String purpose) {
    return draws.purpose("scenario").purpose(purpose);
  }

  /// Errors that end only the node that threw them, as an operator would expect it to stop; every
  /// other thing thrown fails the run.
  public void endsOnlyTheNode(Predicate<Throwable> condition) {
    endsOnlyTheNode = condition;
  }

  /// Has the scenario act at a moment.
  public void at(long timeNanos, Runnable task) {
    Invariant.require(timeNanos >= now, "%s is past", SimulationTrace.seconds(timeNanos));
    schedule(
        timeNanos,
        Event.of(
            () -> {
              trace.record(now, TraceEvent.WORLD_TASK, 0, 0, 0, 0);
              task.run();
            }));
  }

  public void after(long delayNanos, Runnable task) {
    at(now + delayNanos, task);
  }

  /// Runs all events up to a moment, and stands at it afterwards.
  public void runUntil(long timeNanos) {
    while (step(timeNanos)) {
      // Every event is a step.
    }
    now = Math.max(now, timeNanos);
  }

  public void runFor(long nanos) {
    runUntil(now + nanos);
  }

  /// Runs until the condition holds after an event, or a moment has passed; returns whether it
  /// held.
  public boolean runUntil(BooleanSupplier condition, long limitNanos) {
    while (!condition.getAsBoolean()) {
      if (!step(limitNanos)) {
        now = Math.max(now, limitNanos);
        return condition.getAsBoolean();
      }
    }
    return true;
  }

  /// Gives up what still waits for an answer, so that nothing is left of this world.
  public void end() {
    for (SimulatedMachine machine : machines) {
      SimulatedProcess process = machine.process();
      if (process != null) {
        process.endSteps();
      }
    }
  }

  /// The number of events that really happened.
  public long events() {
    return eventCount;
  }

  /// A hash of everything that happened so far.
  public long traceHash() {
    return trace.hash();
  }

  /// The last few thousand events, in words.
  public List<String> recentTrace() {
    return trace.recent();
  }

  /// Writes every event from now on in words, a line each; null to stop.
  public void writeTrace(@Nullable Appendable output) {
    trace.writeTo(output);
  }

  /// Tells what scenarios, the nemesis and the logs of nodes put into the trace.
  public void onNote(Consumer<String> listener) {
    trace.onNote(listener);
  }

  /// Puts a sentence into the trace.
  public void note(String sentence) {
    trace.note(now, 0, sentence);
  }

  /// The faults that happened so far, those of the machines' disks among them.
  public FaultReport faults() {
    FaultCounters all = faults.copy();
    for (SimulatedMachine machine : machines) {
      all.add(machine.disk());
    }
    return all.report();
  }

  /// Lets the faults that strike single frames and jobs happen, as the mix says, or not.
  public void takeChances(boolean on) {
    isInjectingFaults = on;
    for (FaultKind kind : FaultKind.values()) {
      boolean isChance = kind.measure() == FaultKind.Measure.CHANCE;
      chances[kind.slot()] = on && isChance ? mix.rate(kind) : 0;
    }
  }

  /// Returns the last argument of [#takeChances].
  public boolean isInjectingFaults() {
    return isInjectingFaults;
  }

  /// Makes the nodes that start later subject to the checks that all seeds of a campaign share.
  public void enableInternalChecks() {
    hasInternalChecks = true;
  }

  public boolean hasInternalChecks() {
    return hasInternalChecks;
  }

  public double chance(FaultKind kind) {
    return chances[kind.slot()];
  }

  public SimulatedFault fault(FaultKind kind) {
    return new SimulatedFault(kind, faults);
  }

  public FaultCounters faultCounters() {
    return faults;
  }

  void record(TraceEvent kind, SimulatedMachine machine, int other, long first, long second) {
    acting = machine;
    streamBytes += kind == TraceEvent.STREAM_RECEIVED ? first : 0;
    trace.record(now, kind, machine.number(), other, first, second);
  }

  void schedule(long time, Event event) {
    events.add(time, ties.nextLong(), event);
  }

  /// Returns the machine whose code is executing, or null between events.
  public @Nullable SimulatedMachine executingMachine() {
    return currentLoop == null ? acting : currentLoop.process().machine();
  }

  @Nullable SimulatedLoop currentLoop() {
    return currentLoop;
  }

  void setCurrentLoop(@Nullable SimulatedLoop loop) {
    currentLoop = loop;
  }

  /// Something was thrown inside a process: it ends, or the run fails.
  void thrownIn(SimulatedProcess process, Throwable thrown) {
    if (thrown instanceof ProcessEnded && !process.isAlive()) {
      return;
    }
    if (!endsOnlyTheNode.test(thrown)) {
      throw failure(process.machine(), thrown);
    }
    process.exit(thrown.toString());
  }

  private boolean step(long limit) {
    while (events.firstTime() <= limit) {
      now = events.firstTime();
      acting = null;
      if (happens(events.poll())) {
        return true;
      }
    }
    return false;
  }

  private boolean happens(Event event) {
    try {
      if (!event.fire()) {
        return false;
      }
      eventCount++;
      if (hasInternalChecks && (eventCount > EVENTS_MAX || streamBytes > STREAM_BYTES_MAX)) {
        throw new IllegalStateException(
            Text.format(
                "probable livelock: %d events, %d bytes on connections", eventCount, streamBytes));
      }
      return true;
    } catch (SimulationFailure e) {
      throw e;
    } catch (RuntimeException | Error e) {
      throw failure(acting, e);
    }
  }

  private SimulationFailure failure(@Nullable SimulatedMachine machine, Throwable cause) {
    return new SimulationFailure(
        Text.format(
            "seed %d, at %s, %s: %s",
            seed, SimulationTrace.seconds(now), machine == null ? "world" : machine.name(), cause),
        cause);
  }
}
