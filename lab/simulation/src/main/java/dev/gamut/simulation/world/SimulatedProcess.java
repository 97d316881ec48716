package dev.gamut.simulation.world;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.BatonSteps;
import dev.gamut.io.Caller;
import dev.gamut.io.Clock;
import dev.gamut.io.Connection;
import dev.gamut.io.Disk;
import dev.gamut.io.Loop;
import dev.gamut.io.Network;
import dev.gamut.io.Worker;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.storage.Store;
import dev.gamut.world.Steps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One run of a process on a machine, and the interfaces that it is given. All of them go dead with
/// it: what holds on to an interface of a dead process reaches nothing and is never called.
public final class SimulatedProcess implements Network {
  private final SimulatedMachine machine;
  private final SimulatedWorld world;
  private final Map<NodeId, NodeId> relays = new TreeMap<>();
  private final SeededRandom draws;
  private final List<SimulatedLoop> loops = new ArrayList<>();
  private final List<SimulatedWorker> workers = new ArrayList<>();
  private final List<SimulatedStore> stores = new ArrayList<>();
  final List<SimulatedConnection> connections = new ArrayList<>();
  private @Nullable ProcessDisk disk;
  private Network.@Nullable Receiver receiver;
  private final BatonSteps steps = new BatonSteps();
  private Runnable shutdown = () -> {};
  private boolean alive = true;
  private boolean isDraining;

  SimulatedProcess(SimulatedMachine machine, int loopCount, SeededRandom draws) {
    this.machine = machine;
    this.world = machine.world();
    this.draws = draws;
    for (int i = 0; i < loopCount; i++) {
      loops.add(new SimulatedLoop(this, i, draws.purpose("loop").purpose(i)));
    }
  }

  public SimulatedMachine machine() {
    return machine;
  }

  /// The first loop is the one that hears the peers' frames.
  public List<Loop> loops() {
    return Collections.unmodifiableList(loops);
  }

  /// For work of several steps, which ends with the process.
  public Steps steps() {
    return steps;
  }

  void endSteps() {
    steps.end();
  }

  public Clock clock() {
    return machine.clock();
  }

  public RandomSource entropy() {
    return draws;
  }

  /// The machine's disk, through an interface that closes when the process ends.
  public Disk disk() {
    ProcessDisk opened = disk;
    if (opened == null) {
      opened = new ProcessDisk(machine.disk(), world.trace);
      disk = opened;
    }
    return opened;
  }

  /// The store of one of the loops, as the last process left it; each loop has at most one.
  public Store openStore(Loop loop) {
    SimulatedLoop owner = own(loop);
    SimulatedStore store =
        new SimulatedStore(
            world,
            owner,
            draws.purpose("store").purpose(owner.number()),
            machine.openStore(owner.number(), owner));
    stores.add(store);
    if (machine.disk().isFull()) {
      store.become(new Store.Condition.Full("no room"));
    }
    return store;
  }

  /// Starts another thread for work that blocks.
  public Worker newWorker() {
    SimulatedWorker worker =
        new SimulatedWorker(this, workers.size(), draws.purpose("worker").purpose(workers.size()));
    workers.add(worker);
    return worker;
  }

  /// The interface to the other nodes, on a machine that is a node.
  public Network network() {
    Invariant.check(machine.id() != null, "not a node");
    return this;
  }

  /// Says who hears the peers' frames, and of their end; those that come earlier are lost.
  public void listenToPeers(Network.Receiver newReceiver) {
    receiver = newReceiver;
  }

  /// Accepts connections to an address, on a loop; when several loops listen at one address, each
  /// connection goes to one of them.
  public void listen(String address, Loop loop, Connection.Handler handler) {
    world.network().listen(address, new Listener(this, own(loop), handler));
  }

  /// Refuses new connections, and asks the connected clients to disconnect.
  public void drainClients() {
    isDraining = true;
    connections.stream()
        .filter(each -> !each.isClientEnd())
        .forEach(each -> each.outgoing().announceDrain());
  }

  public boolean isDraining() {
    return isDraining;
  }

  /// Returns whether a connection that this process has accepted is still open.
  public boolean hasClients() {
    return connections.stream().anyMatch(each -> !each.isClientEnd());
  }

  record Listener(SimulatedProcess process, SimulatedLoop loop, Connection.Handler handler) {}

  /// The interface to nodes for a client on this process; its calls come from a loop, and that loop
  /// hears of the connection.
  public Connection.Dialer dialer() {
    return dialer(machine.id() == null ? world.network().clients() : Caller.NODE);
  }

  /// The same for a client that proves this of itself.
  public Connection.Dialer dialer(Caller proven) {
    return (address, handler) -> {
      SimulatedLoop loop =
          Objects.requireNonNull(world.currentLoop(), "dialled outside of any loop");
      world.network().dial(new SimulatedConnection(this, loop, handler, address), proven);
    };
  }

  /// Returns a [#dialer] that bypasses a cut link through a member, as that of a real client does.
  public Connection.Dialer relayingDialer() {
    return new RelayingDialer(this, world, dialer());
  }

  /// Returns a [#relayingDialer] that authenticates as a caller.
  public Connection.Dialer relayingDialer(Caller proven) {
    return new RelayingDialer(this, world, dialer(proven));
  }

  @Override
  public void relayConnections(NodeId peer, @Nullable NodeId via) {
    relays.compute(peer, (_, _) -> via);
  }

  /// Returns the machine that relays new connections to another, or null if they are direct.
  @Nullable SimulatedMachine relayTo(SimulatedMachine target) {
    NodeId via = target.id() == null ? null : relays.get(target.id());
    return via == null ? null : world.node(via);
  }

  /// Ends this process from within, as a node does that must not go on.
  public void exit(String reason) {
    if (alive) {
      machine.exited(this, reason);
    }
  }

  /// Sets the task that [#requestShutdown] runs on the first loop.
  public void onShutdown(Runnable task) {
    shutdown = task;
  }

  /// Asks the process to stop its work, as SIGTERM does. The caller must kill it afterward.
  public void requestShutdown() {
    firstLoop().post(shutdown);
    shutdown = () -> {};
  }

  public boolean isAlive() {
    return alive;
  }

  @Override
  public void send(NodeId to, Bytes frame) {
    if (alive) {
      world.messageFaults().sendToPeer(machine, to, frame.copy());
    }
  }

  @Override
  public boolean isWritable(NodeId to) {
    return world.network().isWritable(machine, to);
  }

  Network.@Nullable Receiver receiver() {
    return receiver;
  }

  SimulatedLoop firstLoop() {
    return loops.getFirst();
  }

  public SimulatedLoop loop(int number) {
    return loops.get(number);
  }

  public List<SimulatedStore> stores() {
    return stores;
  }

  @Nullable ProcessDisk openedDisk() {
    return disk;
  }

  void rearm() {
    loops.forEach(SimulatedLoop::rearm);
    workers.forEach(SimulatedWorker::rearm);
  }

  /// Nothing of this process runs any more, except that a job under way may have reached the disk
  /// with some of its operations.
  ///
  /// @param told whether the kernel lives on and tells the other ends of the connections
  void end(boolean told) {
    alive = false;
    endSteps();
    loops.forEach(SimulatedLoop::clear);
    workers.forEach(SimulatedWorker::end);
    if (disk != null) {
      disk.close();
    }
    stores.forEach(SimulatedStore::crash);
    for (SimulatedConnection connection : List.copyOf(connections)) {
      connection.ownerEnded(told);
    }
    connections.clear();
  }

  private static SimulatedLoop own(Loop loop) {
    if (loop instanceof SimulatedLoop simulated) {
      return simulated;
    }
    throw new IllegalArgumentException("a loop of another world");
  }
}
