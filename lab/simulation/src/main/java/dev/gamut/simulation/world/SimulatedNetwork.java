package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.io.Caller;
import dev.gamut.io.Network;
import dev.gamut.simulation.event.Event;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.event.SimulationTrace;
import dev.gamut.simulation.event.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// All links between the machines of a world: the peers' frames, which may get lost, doubled, late
/// and out of order, and the streams of clients, which stay in order but may stall or be reset.
public final class SimulatedNetwork {
  private static final long REORDER_NANOS_MEAN = 5_000_000;
  private static final long HELD_BACK_NANOS_MIN = 10_000_000;
  private static final long HELD_BACK_NANOS_MAX = 5_000_000_000L;
  private static final long UNKNOWN_HOST_NANOS = 1_000_000;

  private final SimulatedWorld world;
  private final SeededRandom draws;
  private final ExitNotifications endNotices;
  private final FrameDelayFault lateFrames;
  private final ProtocolSteps steps = new ProtocolSteps();
  private final Map<String, List<SimulatedProcess.Listener>> listeners = new TreeMap<>();
  private final List<SimulatedConnection> connections = new ArrayList<>();
  private SimulatedLink[][] links = new SimulatedLink[0][0];
  private long connectionCount;
  private Caller clients = Caller.ANYBODY;
  private long sentBytes;
  private @Nullable FrameDelays frameDelays;
  private Predicate<Bytes> isDropped = _ -> false;
  private @Nullable Consumer<SimulatedMachine> trap;
  private FaultKind trapped = FaultKind.DECISION_LATE;

  SimulatedNetwork(SimulatedWorld world, SeededRandom draws) {
    this.world = world;
    this.draws = draws;
    this.endNotices = new ExitNotifications(world, draws.purpose("ends"));
    this.lateFrames = new FrameDelayFault(world, draws.purpose("late"));
  }

  /// How long a frame between nodes takes, drawn for each one by itself.
  @FunctionalInterface
  public interface FrameDelays {
    /// Called when the frame is sent.
    long nanos(SimulatedMachine from, SimulatedMachine to);
  }

  /// Knows what frames between nodes carry.
  @FunctionalInterface
  public interface Contents {
    /// Whether a frame carries what this kind of fault holds back.
    boolean carries(Bytes frame, FaultKind kind);

    /// The event that a frame waits for which is held back; null when it is only late.
    default @Nullable BooleanSupplier event(Bytes frame, SimulatedMachine to) {
      return null;
    }
  }

  public ProtocolSteps steps() {
    return steps;
  }

  /// Without this, no frame is held back for what it carries.
  public void inspect(Contents contents) {
    lateFrames.inspect(contents);
  }

  /// From now on each frame between nodes takes what is drawn for it, whatever the profile of its
  /// link says, and overtakes those that take longer. What a machine does by itself, turns of its
  /// loops and jobs of its workers, takes no time any more: the delays are all there is.
  public void delayFrames(FrameDelays delays) {
    frameDelays = delays;
  }

  /// Drops the matching frames between nodes from now on.
  public void dropFrames(Predicate<Bytes> matching) {
    isDropped = matching;
  }

  /// What so much work of a machine takes.
  long workNanos(long nanos) {
    return frameDelays == null ? nanos : 0;
  }

  /// Says what one direction is like.
  public void profile(SimulatedMachine from, SimulatedMachine to, LinkProfile profile) {
    link(from, to).profile(profile);
  }

  /// Says what both directions are like.
  public void between(SimulatedMachine left, SimulatedMachine right, LinkProfile profile) {
    profile(left, right, profile);
    profile(right, left, profile);
  }

  /// Cuts one direction until the cut is mended.
  public NetworkPartition cutOneWay(SimulatedMachine from, SimulatedMachine to) {
    return cut(newCut(FaultKind.LINK_CUT_ONE_WAY).oneWay(from, to));
  }

  /// Cuts every link between the machines of one side and those of the other.
  public NetworkPartition partition(List<SimulatedMachine> left, List<SimulatedMachine> right) {
    NetworkPartition cut = newCut(FaultKind.PARTITION_PARTIAL);
    left.forEach(l -> right.forEach(r -> cut.bothWays(l, r)));
    return cut(cut);
  }

  public void mend(NetworkPartition cut) {
    cut.directions().forEach(d -> link(d.from(), d.to()).mend(cut));
  }

  /// How long nothing has come through in one direction because it is cut; 0 when it is not.
  public long cutNanos(SimulatedMachine from, SimulatedMachine to) {
    return link(from, to).cutNanos();
  }

  public NetworkPartition newCut(FaultKind kind) {
    return new NetworkPartition(world.fault(kind));
  }

  public NetworkPartition cut(NetworkPartition cut) {
    cut.directions().forEach(d -> link(d.from(), d.to()).cut(cut));
    return cut;
  }

  public SimulatedLink link(SimulatedMachine from, SimulatedMachine to) {
    return links[from.number() - 1][to.number() - 1];
  }

  /// A process has ended, and its machine has not.
  void ended(SimulatedMachine machine) {
    endNotices.ended(machine);
  }

  void grow(List<SimulatedMachine> machines) {
    int count = machines.size();
    SimulatedLink[][] grown = new SimulatedLink[count][count];
    for (int from = 0; from < count; from++) {
      for (int to = 0; to < count; to++) {
        boolean isOld = from < links.length && to < links.length;
        grown[from][to] = isOld ? links[from][to] : new SimulatedLink(world, LinkProfile.local());
      }
    }
    links = grown;
  }

  /// Bytes that nodes have sent to each other, lost ones among them.
  public long sentBytes() {
    return sentBytes;
  }

  /// Runs something right before the next frame is sent that carries what this kind of fault holds
  /// back.
  ///
  /// @param newTrap hears who sends it
  public void setTrap(FaultKind kind, Consumer<SimulatedMachine> newTrap) {
    trapped = kind;
    trap = newTrap;
  }

  public void removeTrap() {
    trap = null;
  }

  void send(SimulatedMachine from, NodeId to, Bytes frame) {
    if (isDropped.test(frame)) {
      return;
    }
    Consumer<SimulatedMachine> set = trap;
    if (set != null && lateFrames.carries(frame, trapped)) {
      trap = null;
      set.accept(from);
    }
    sentBytes += frame.length();
    SimulatedMachine target = world.node(to);
    if (target == null) {
      return;
    }
    steps.peerFrame(from, target, frame);
    SimulatedLink link = link(from, target);
    if (link.isCut()) {
      blocked(link, from, target, frame);
    } else if (!link.hasRoomFor(frame.length())) {
      world.record(TraceEvent.FRAME_LOST, from, target.number(), frame.length(), 0);
    } else if (target.isRunning() && draws.chance(world.chance(FaultKind.FRAME_LOST))) {
      world.faultCounters().count(FaultKind.FRAME_LOST);
      world.record(TraceEvent.FRAME_LOST, from, target.number(), frame.length(), 1);
    } else {
      long hash = SimulationTrace.hash(frame);
      launch(new FrameEvent(link, from, target, frame, hash));
      if (draws.chance(world.chance(FaultKind.FRAME_DUPLICATED))) {
        FrameEvent copy = new FrameEvent(link, from, target, frame, hash);
        copy.isCopy = true;
        launch(copy);
      }
    }
  }

  boolean isWritable(SimulatedMachine from, NodeId to) {
    SimulatedMachine target = world.node(to);
    return target != null && link(from, target).isWritable();
  }

  void listen(String address, SimulatedProcess.Listener listener) {
    List<SimulatedProcess.Listener> all =
        listeners.computeIfAbsent(address, _ -> new ArrayList<>());
    all.removeIf(other -> !other.process().isAlive());
    Invariant.check(
        all.stream().allMatch(l -> l.process() == listener.process()), "address in use");
    all.add(listener);
  }

  /// What clients prove of themselves that say nothing else.
  public void clients(Caller proven) {
    clients = proven;
  }

  Caller clients() {
    return clients;
  }

  /// @param end the client's, not connected yet
  void dial(SimulatedConnection end, Caller proven) {
    String address = end.remote();
    List<SimulatedProcess.Listener> found = listeners.get(address);
    ConnectionAttempt dialling = new ConnectionAttempt(world, end, proven);
    if (found == null) {
      dialling.failAfter(UNKNOWN_HOST_NANOS, "nobody has the address " + address);
    } else {
      dialling.reach(found, draws);
    }
  }

  /// A connection has been made; both ends are open, or are about to be.
  long opened(SimulatedConnection clientEnd) {
    connections.add(clientEnd);
    return ++connectionCount;
  }

  /// A connection that is open, drawn among all; null when there is none.
  @Nullable
  public SimulatedConnection drawConnection(SeededRandom chooser) {
    connections.removeIf(SimulatedConnection::isOver);
    return connections.isEmpty() ? null : connections.get(chooser.below(connections.size()));
  }

  private void launch(FrameEvent frame) {
    SimulatedLink link = frame.link;
    int length = frame.bytes.length();
    FrameDelays drawn = frameDelays;
    long delay = drawn == null ? link.delay(length, draws) : drawn.nanos(frame.from, frame.to);
    long arrival = world.nowNanos() + delay;
    FaultKind late = lateFrames.reason(frame.bytes);
    if (late != null) {
      frame.heldBack = late;
      frame.awaited = lateFrames.event(frame.bytes, frame.to);
      frame.latest = arrival + FrameDelayFault.NANOS_MAX;
      arrival += frame.awaited == null ? lateFrames.nanos() : 0;
    } else if (draws.chance(world.chance(FaultKind.FRAME_DELAYED))) {
      frame.heldBack = FaultKind.FRAME_DELAYED;
      arrival += draws.between(HELD_BACK_NANOS_MIN, HELD_BACK_NANOS_MAX);
    } else if (draws.chance(world.chance(FaultKind.FRAME_REORDERED))) {
      arrival += draws.exponential(REORDER_NANOS_MEAN);
    } else if (drawn == null) {
      arrival = link.inOrder(arrival);
    }
    frame.number = link.sent(length);
    world.schedule(arrival, frame);
  }

  private void blocked(
      SimulatedLink link, SimulatedMachine from, SimulatedMachine to, Bytes frame) {
    if (to.isRunning()) {
      link.blocked();
    }
    world.record(TraceEvent.FRAME_LOST, from, to.number(), frame.length(), 2);
  }

  /// A frame under way; then, as a task, its receiver's work.
  private final class FrameEvent implements Event, Runnable {
    private final SimulatedLink link;
    private final SimulatedMachine from;
    private final SimulatedMachine to;
    private final Bytes bytes;
    private final long hash;
    private long number;
    private boolean isCopy;
    private @Nullable FaultKind heldBack;

    /// It comes when this has happened, and at the latest so late.
    private @Nullable BooleanSupplier awaited;

    private long latest;
    private Network.@Nullable Receiver receiver;

    FrameEvent(
        SimulatedLink link, SimulatedMachine from, SimulatedMachine to, Bytes bytes, long hash) {
      this.link = link;
      this.from = from;
      this.to = to;
      this.bytes = bytes;
      this.hash = hash;
    }

    @Override
    public boolean fire() {
      if (waits()) {
        world.schedule(world.nowNanos() + FrameDelayFault.LOOK_NANOS, this);
        return false;
      }
      boolean overtaken = link.arrived(number, bytes.length());
      if (link.isCut()) {
        blocked(link, from, to, bytes);
        return true;
      }
      SimulatedProcess process = to.process();
      receiver = process == null ? null : process.receiver();
      if (process == null || receiver == null) {
        world.record(TraceEvent.FRAME_DROPPED, to, from.number(), bytes.length(), hash);
        return true;
      }
      count(overtaken);
      world.record(TraceEvent.FRAME_RECEIVED, to, from.number(), bytes.length(), hash);
      process.firstLoop().post(this);
      return true;
    }

    @Override
    public void run() {
      assert SimulationTrace.hash(bytes) == hash
          : "a frame was changed after it was sent by " + from;
      Network.Receiver hearing = receiver;
      if (hearing != null) {
        hearing.receive(fromId(), bytes);
      }
    }

    private boolean waits() {
      BooleanSupplier event = awaited;
      return event != null && world.nowNanos() < latest && !event.getAsBoolean();
    }

    private NodeId fromId() {
      return Objects.requireNonNull(from.id(), "frames come from nodes");
    }

    private void count(boolean overtaken) {
      if (awaited != null && world.nowNanos() < latest) {
        world.faultCounters().count(FaultKind.FRAME_OVERTAKEN);
      }
      if (isCopy) {
        world.faultCounters().count(FaultKind.FRAME_DUPLICATED);
      } else if (heldBack != null) {
        world.faultCounters().count(heldBack);
      } else if (overtaken) {
        world.faultCounters().count(FaultKind.FRAME_REORDERED);
      }
    }
  }
}
