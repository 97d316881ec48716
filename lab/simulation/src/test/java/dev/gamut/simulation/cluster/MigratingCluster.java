package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.io.Loop;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.peer.PeerRelay;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.MessageBatch;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated cluster without faults, a client, and a worker that carries out conversions.
class MigratingCluster {
  static final long SECOND = 1_000_000_000L;
  static final long TIMEOUT_NANOS = 10 * SECOND;

  final SimulatedWorld world;
  final SimulatedCluster cluster;
  final SimulatedApplicationClient client;
  final SimulatedApplicationClient copier;

  /// Can replace the reply to a call of the worker, after the call has been executed.
  BiFunction<Call, Reply, Reply> workerReplies = (_, reply) -> reply;

  MigratingCluster(int nodes) {
    this(nodes, 1, FaultMix.quiet());
  }

  MigratingCluster(int nodes, long seed, FaultMix mix) {
    this(
        new SimulatedWorld(seed, mix),
        new RunParameters(
            nodes,
            1,
            1,
            1,
            1,
            1,
            1,
            3,
            StrategyKind.CONSENSUS,
            PartitionBy.HASH,
            Quorums.NONE,
            false,
            true));
  }

  MigratingCluster(RunParameters shape) {
    this(new SimulatedWorld(1, FaultMix.quiet()), shape);
  }

  private MigratingCluster(SimulatedWorld world, RunParameters shape) {
    this.world = world;
    cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
    cluster.start();
    client =
        new SimulatedApplicationClient(
            world, "client", ClientConfig.of(cluster.addresses()), _ -> {});
    copier =
        new SimulatedApplicationClient(
            world, "copier", ClientConfig.of(cluster.addresses()), ClientApi.NODE, _ -> {});
    setRoundTrip(200_000);
    world.runFor(5 * SECOND);
    create(LocksTable.spec().withReplicas(3));
    SimulatedProcess process = requireNonNull(copier.machine().process());
    Loop loop = process.loops().getFirst();
    JobContext surroundings =
        new JobContext(
            this::submitForWorker,
            loop,
            process.clock(),
            process.entropy(),
            "copier",
            10_000,
            2 << 10);
    loop.post(() -> new TableJobSupervisor(surroundings).start());
  }

  private void submitForWorker(Call call, Consumer<Reply> done) {
    copier.submit(call, reply -> done.accept(workerReplies.apply(call, reply)));
  }

  /// Sets the latency between any two machines.
  void setRoundTrip(long nanos) {
    LinkProfile link = new LinkProfile(nanos / 2, 0, 1L << 30, 1L << 26);
    List<SimulatedMachine> machines = world.machines();
    for (int i = 0; i < machines.size(); i++) {
      for (int j = 0; j < i; j++) {
        world.network().between(machines.get(i), machines.get(j), link);
      }
    }
  }

  /// Sets the latency between the worker and every other machine.
  void setWorkerRoundTrip(long nanos) {
    LinkProfile link = new LinkProfile(nanos / 2, 0, 1L << 30, 1L << 26);
    for (SimulatedMachine machine : world.machines()) {
      if (machine != copier.machine()) {
        world.network().between(copier.machine(), machine, link);
      }
    }
  }

  /// Drops all relayed frames, so that a cut link separates its two nodes.
  void disableRelays() {
    world.network().dropFrames(MigratingCluster::isRelayed);
  }

  private static boolean isRelayed(Bytes frame) {
    try {
      return new ByteReader(MessageBatch.next(new ByteReader(frame))).varint()
          == PeerRelay.CHANNEL.value();
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  /// Returns whether a frame between nodes has a message for a partition of the table.
  static boolean hasMessageOf(Table table, Bytes frame) {
    try {
      for (ByteReader in = new ByteReader(frame); in.remaining() > 0; ) {
        long channel = new ByteReader(MessageBatch.next(in)).varint();
        if (table.partitions().stream().anyMatch(each -> each.id().value() == channel)) {
          return true;
        }
      }
      return false;
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  Reply call(Call call) {
    return client.await(call);
  }

  void create(TableSpec table) {
    assertInstanceOf(Reply.Changed.class, call(new Call.CreateTable(table, TIMEOUT_NANOS)));
  }

  Reply tryChange(CatalogChange change) {
    return call(new Call.Change(change, TIMEOUT_NANOS));
  }

  void change(CatalogChange change) {
    Reply reply = tryChange(change);
    assertInstanceOf(Reply.Changed.class, reply, reply::toString);
  }

  Catalog catalog() {
    return assertInstanceOf(Reply.CatalogIs.class, call(new Call.GetCatalog(TIMEOUT_NANOS)))
        .catalog();
  }

  Table table(String name) {
    return requireNonNull(catalog().table(name));
  }

  /// Starts a conversion, and returns the table as it was.
  Table begin(TableSpec wanted) {
    Table before = table(wanted.name());
    change(new CatalogChange.MigrateTable(wanted));
    return before;
  }

  void convert(TableSpec wanted) {
    assertTrue(isReplacedWithin(begin(wanted), 60), () -> "no cutover to " + wanted);
  }

  boolean isReplacedWithin(Table before, int seconds) {
    return holdsWithin(() -> !table(before.name()).id().equals(before.id()), seconds);
  }

  boolean holdsWithin(BooleanSupplier condition, int seconds) {
    long untilNanos = world.nowNanos() + seconds * SECOND;
    while (!condition.getAsBoolean()) {
      if (world.nowNanos() >= untilNanos) {
        return false;
      }
      world.runFor(SECOND / 5);
    }
    return true;
  }

  SimulatedMachine machine(NodeId node) {
    return requireNonNull(world.node(node));
  }

  /// Kills a node, which stays down until it is restarted.
  void stop(NodeId node) {
    machine(node).supervise(false);
    machine(node).kill();
  }

  /// Returns the text of an item, or null if there is none.
  @Nullable String read(String table, String key) {
    Call get = new Call.Get(table, Key.of(key), ReadTerms.within(TIMEOUT_NANOS));
    Item item = assertInstanceOf(Reply.Read.class, call(get)).item();
    return item == null ? null : item.single().value().asText();
  }

  static Call.Put put(String table, String key, String text, Condition condition) {
    return new Call.Put(table, Key.of(key), Value.text(text), condition, TIMEOUT_NANOS);
  }
}
