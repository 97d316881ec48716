package dev.gamut.simulation.redis;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.io.BatonSteps;
import dev.gamut.io.Loop;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.Node;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.cluster.SubmittedRedisJob;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedStore;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three simulated nodes with the Redis service and no faults, for a test that scripts its own.
final class RedisScenario implements SimulatedServerCluster.Setup {
  static final String TABLE = RedisRun.TABLE;
  static final String OTHER_TABLE = "other";
  static final long SECOND = 1_000_000_000L;
  private static final RedisSizeLimits TUNING =
      new RedisSizeLimits(
          RedisDatabaseInfo.Layout.DEFAULT,
          1 << 20,
          128 << 10,
          RedisDatabaseInfo.COMMAND_BYTES_MAX);

  final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  final SimulatedServerCluster cluster;
  final SimulatedApplicationClient admin;

  /// Starts the Redis services that [#restartWithoutRedis] has held back; null if there are none.
  private @Nullable List<Runnable> heldBack;

  private final Map<NodeId, Gateway> gateways = new TreeMap<>();
  private long lastConnection;

  private final ClusterVersion version;

  private RedisScenario(ClusterVersion version) {
    this.version = version;
    cluster = new SimulatedServerCluster(world, 3, this);
    cluster.start();
    world.runFor(3 * SECOND);
    admin =
        new SimulatedApplicationClient(
            world, "admin", ClientConfig.of(cluster.addresses()), _ -> {});
    SimulatedProcess process = requireNonNull(admin.machine().process());
    Loop loop = process.loops().getFirst();
    JobContext surroundings =
        new JobContext(
            admin::submit,
            loop,
            process.clock(),
            process.entropy(),
            "admin",
            10_000,
            JobContext.ENTRY_BYTES);
    loop.post(() -> new TableJobSupervisor(surroundings).start());
  }

  @Override
  public NodeSettings settings(NodeSettings usual) {
    return usual.supporting(version);
  }

  static void run(Consumer<RedisScenario> test) {
    run(ClusterVersion.LATEST, test);
  }

  static void run(ClusterVersion version, Consumer<RedisScenario> test) {
    BatonSteps.onVirtualThread(
        () -> {
          RedisScenario scenario = new RedisScenario(version);
          try {
            test.accept(scenario);
            return true;
          } finally {
            scenario.world.end();
          }
        });
  }

  @Override
  public void started(SimulatedProcess process, Node node) {
    if (heldBack == null) {
      startRedis(process, node);
    } else {
      heldBack.add(() -> process.loops().getFirst().post(() -> startRedis(process, node)));
    }
  }

  private void startRedis(SimulatedProcess process, Node node) {
    SimulatedRedisHost host = new SimulatedRedisHost(process, node, cluster.addresses());
    RedisCommandTable commands = new RedisCommandTable();
    RedisService service = new RedisService(host, commands, TUNING, 1, List.of(TABLE, OTHER_TABLE));
    host.start(service);
    gateways.put(node.self(), new Gateway(host, commands, service));
  }

  /// The Redis service of one node.
  final class Gateway {
    final SimulatedRedisHost host;
    final RedisCommandTable commands;
    final RedisService service;

    private Gateway(SimulatedRedisHost host, RedisCommandTable commands, RedisService service) {
      this.host = host;
      this.commands = commands;
      this.service = service;
    }

    SimulatedMachine machine() {
      return requireNonNull(world.node(host.self()));
    }

    /// Returns a command as a connection of this node receives it.
    Job.Command command(String... words) {
      return commands.scripts().prepare(commands.job(Stream.of(words).map(Bytes::utf8).toList()));
    }

    /// Submits a job over a connection of its own.
    Sent send(String principal, Job job) {
      return send(TABLE, principal, job);
    }

    Sent send(String table, String principal, Job job) {
      Sent sent = new Sent(this, table, principal, job);
      host.loop().post(() -> service.submit(sent.ticket));
      return sent;
    }

    Sent send(String... words) {
      return send(RedisHost.NODE, command(words));
    }

    /// Runs a command, and returns its reply as text.
    String ask(String... words) {
      return send(words).received();
    }
  }

  /// A submitted job.
  final class Sent implements SubmittedRedisJob.Listener {
    SubmittedRedisJob.Hold hold = SubmittedRedisJob.Hold.NONE;
    private final Gateway gateway;
    private final SubmittedRedisJob ticket;
    private @Nullable Resp reply;

    private Sent(Gateway gateway, String table, String principal, Job job) {
      this.gateway = gateway;
      this.ticket = new SubmittedRedisJob(table, ++lastConnection, principal, job, 100, this);
    }

    @Override
    public void replied(Resp answer, SubmittedRedisJob.Hold held) {
      reply = answer;
      hold = held;
    }

    @Override
    public void blocked() {}

    @Override
    public void rerouted() {
      reply = new Resp.Status("rerouted");
    }

    /// Waits for the reply, without releasing it.
    Resp reply() {
      await(() -> reply != null);
      return requireNonNull(reply);
    }

    void release(boolean wasDelivered) {
      gateway.host.loop().post(() -> gateway.service.release(ticket, wasDelivered));
    }

    /// Waits for the reply, releases it, and returns it as text.
    String received() {
      String text = text(reply());
      release(true);
      return text;
    }
  }

  private static String text(Resp reply) {
    return switch (reply) {
      case Resp.Bulk(Bytes bytes) -> bytes.toUtf8();
      case Resp.Status(String text) -> text;
      case Resp.Fault(String text) -> text;
      case Resp.Int(long value) -> Long.toString(value);
      case Resp.Nil _ -> "nil";
      case Resp.Aggregate(_, List<Resp> parts) ->
          parts.stream().map(RedisScenario::text).toList().toString();
      case Resp.Real _, Resp.Bool _ -> reply.toString();
    };
  }

  void await(BooleanSupplier condition) {
    assertTrue(world.runUntil(condition, world.nowNanos() + 60 * SECOND), "it never happened");
  }

  Gateway gateway(int node) {
    return requireNonNull(gateways.get(new NodeId(node)));
  }

  /// Returns the node that executes the database, which is created if necessary.
  Gateway leader() {
    assertEquals("OK", gateway(1).ask("set", "created", "1"));
    return gateway(requireNonNull(gateway(1).service.master(TABLE)).node().value());
  }

  Gateway after(Gateway gateway) {
    return gateway(gateway.host.self().value() % 3 + 1);
  }

  /// Returns the list to which the running services add their problems, instead of failing.
  List<String> collectReports() {
    List<String> reports = new ArrayList<>();
    gateways.values().forEach(each -> each.host.reports = reports);
    return reports;
  }

  /// Makes all stores report a full disk, and continue on their reserves.
  void fillDisks() {
    fill(stores().toList());
  }

  void fillDisk(Gateway node) {
    SimulatedMachine machine = cluster.machines().get(node.host.self().value() - 1);
    fill(requireNonNull(machine.process()).stores());
  }

  private void fill(List<SimulatedStore> stores) {
    stores.forEach(store -> store.become(new Store.Condition.Full("no room")));
    world.runFor(SECOND / 100);
    stores.forEach(store -> store.stall(null));
    world.runFor(SECOND);
  }

  void freeDisks() {
    stores().forEach(store -> store.become(new Store.Condition.Healthy()));
  }

  private Stream<SimulatedStore> stores() {
    return cluster.machines().stream()
        .flatMap(each -> requireNonNull(each.process()).stores().stream());
  }

  /// Kills all nodes, and starts them with free disks and no Redis service.
  void restartWithoutRedis() {
    heldBack = new ArrayList<>();
    cluster.machines().forEach(SimulatedMachine::kill);
    cluster.machines().forEach(SimulatedMachine::restart);
    world.runFor(5 * SECOND);
  }

  void startRedis() {
    requireNonNull(heldBack).forEach(Runnable::run);
    heldBack = null;
    world.runFor(2 * SECOND);
  }

  /// Reads an item through the native interface; null if there is none.
  @Nullable Bytes get(Key key) {
    Reply reply = admin.await(new Call.Get(TABLE, key, ReadTerms.within(10 * SECOND)));
    Item item = assertInstanceOf(Reply.Read.class, reply).item();
    return item == null ? null : item.single().value().bytes();
  }

  void write(Call.ItemWrite call) {
    Reply reply = admin.await(call);
    assertNotNull(
        assertInstanceOf(Reply.Written.class, reply).outcome().written(), reply::toString);
  }

  void put(Key key, Value value) {
    write(new Call.Put(TABLE, key, value, new Condition.Always(), WriteTerms.within(10 * SECOND)));
  }

  void delete(Key key) {
    write(new Call.Delete(TABLE, key, new Condition.Always(), WriteTerms.within(10 * SECOND)));
  }

  TableSpec spec() {
    Reply reply = admin.await(new Call.GetTable(TABLE, 10 * SECOND));
    return assertInstanceOf(Reply.TableIs.class, reply).table().spec();
  }

  /// Changes the table's size limit for values.
  void limitValues(int bytes) {
    TableAlteration change = TableAlteration.parse(Map.of("maxValueSize", bytes));
    assertInstanceOf(
        Reply.Changed.class,
        admin.await(new Call.Change(new CatalogChange.AlterTable(TABLE, change), 10 * SECOND)));
    world.runFor(2 * SECOND);
  }

  /// Starts a conversion to a number of partitions, and gives it twenty seconds.
  void convert(int partitions) {
    var _ = admin.await(new Call.CreateTable(LocksTable.spec().withReplicas(3), 10 * SECOND));
    TableSpec wanted = TableSpec.consensus(TABLE).withPartitions(partitions).withReplicas(3);
    assertInstanceOf(
        Reply.Changed.class,
        admin.await(new Call.Change(new CatalogChange.MigrateTable(wanted), 10 * SECOND)));
    world.runFor(20 * SECOND);
  }
}
