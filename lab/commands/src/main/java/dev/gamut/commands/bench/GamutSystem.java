package dev.gamut.commands.bench;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.api.ApiClient.Target;
import dev.gamut.bench.application.ApplicationDatabase;
import dev.gamut.bench.comparison.ClientSystem;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.bench.comparison.SystemUnderTest.LockService;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.commands.bench.GamutVariants.Variant;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.wire.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Three Gamut nodes with their defaults, one client on one loop, and the tables of one [Variant].
/// All works are on one table, but for transactions across partitions, which write to three, and
/// for [GamutApplication]. Further variants share the nodes and the client: see [#with].
final class GamutSystem extends ClientSystem {
  static final String TABLE = "bench";
  private static final List<String> TABLES = List.of(TABLE, "bench2", "bench3");
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final long LEADER_POLL_MILLIS = 20;
  private static final int BASELINE_KEYS_MAX = 10_000;

  private final Path folder;
  private final Variant variant;
  private final int memoryMebibytes;
  private final String table;
  private final List<Target> inOneTable;
  private final List<Target> inThreeTables;

  /// The system that starts and stops the nodes; null if this one does.
  private final @Nullable GamutSystem owner;

  private boolean isBaseline;
  private @Nullable ScratchCluster cluster;
  private @Nullable TcpClient client;
  private @Nullable LockService locks;
  private @Nullable GamutApplication application;

  /// @param memoryMebibytes of each node; 0 for the default
  GamutSystem(Path folder, Variant variant, int memoryMebibytes) {
    this(folder, variant, memoryMebibytes, null);
  }

  private GamutSystem(
      Path folder, Variant variant, int memoryMebibytes, @Nullable GamutSystem owner) {
    this.folder = folder;
    this.variant = variant;
    this.memoryMebibytes = memoryMebibytes;
    this.owner = owner;
    table = TABLE + variant.suffix();
    inOneTable = TABLES.stream().map(name -> new Target(TABLE + variant.suffix(), name)).toList();
    inThreeTables = TABLES.stream().map(name -> new Target(name + variant.suffix(), name)).toList();
  }

  /// Returns a system for another variant on the same nodes. Start it after this one.
  GamutSystem with(Variant other) {
    return new GamutSystem(folder, other, memoryMebibytes, this);
  }

  /// Makes this the system that another Gamut cluster is compared with. Call before [#start()].
  GamutSystem asBaseline() {
    isBaseline = true;
    return this;
  }

  @Override
  protected int keys(LoadPlan load) {
    return isBaseline ? Math.min(load.keys(), BASELINE_KEYS_MAX) : load.keys();
  }

  @Override
  public String name() {
    return isBaseline ? "baseline" : "gamut" + suffix();
  }

  String suffix() {
    return variant.suffix();
  }

  /// Returns the name of the table that puts and gets use.
  String table() {
    return table;
  }

  @Override
  public boolean runs(OperationType work) {
    return variant.works().contains(work);
  }

  @Override
  public SystemUnderTest cluster() {
    return owner == null ? this : owner;
  }

  @Override
  public String version() {
    String version = GamutSystem.class.getPackage().getImplementationVersion();
    return version == null ? "from sources" : version;
  }

  @Override
  public String setting() {
    TableSpec spec = variant.tables().apply(table);
    int partitions = spec.partitionCount();
    Quorums quorums = spec.quorums();
    String feed =
        TableOptions.CHANGE_VALUES.of(spec) == null
            ? ", with a change feed"
            : ", with a change feed without old values";
    return Text.format(
        "three nodes of %d MiB, %s, every write synced, defaults; a %s table of %d" + " %s%s%s%s%s",
        nodes().cluster().file().memoryMebibytes(),
        describeJvm(
            processes().stream()
                .flatMap(id -> ProcessHandle.of(id).flatMap(p -> p.info().commandLine()).stream())
                .findFirst()
                .orElse("")),
        spec.strategy().label(),
        partitions,
        partitions == 1 ? "partition" : "partitions",
        spec.strategy().hasQuorums()
            ? Text.format(
                ", N=%d R=%d W=%d, %s",
                spec.replicaCount(), quorums.read(), quorums.write(), quorums.conflict().label())
            : spec.strategy() == StrategyKind.SINGLE_LEADER
                ? ", acknowledged " + spec.acknowledgement().mode().label()
                : "",
        TableOptions.READS.of(spec) == null ? "" : ", with lease reads",
        spec.changesMillis() > 0 ? feed : "",
        isBaseline ? ", at most " + BASELINE_KEYS_MAX + " keys, no indexes" : "");
  }

  /// Describes the options in a node's command line on which its warm-up and peak depend.
  static String describeJvm(String command) {
    if (command.isEmpty()) {
      return "unknown JVM options";
    }
    String compiler =
        command.contains("-XX:TieredStopAtLevel=1")
            ? "c1"
            : command.contains("-XX:FreqInlineSize=") ? "limited" : "full";
    return Text.format(
        "%s class cache, compiler mode %s",
        command.contains("-XX:AOTCache=") ? "with a" : "without a", compiler);
  }

  @Override
  public void start() throws IOException, InterruptedException {
    if (owner == null) {
      cluster =
          memoryMebibytes == 0
              ? ScratchCluster.start(folder)
              : ScratchCluster.start(folder, 3, memoryMebibytes);
      client = cluster.connect();
    } else {
      cluster = owner.nodes();
      client = owner.client();
    }
    locks = new GamutLocks(client);
    // Other works are not to pay for tables that they do not use.
    List<Target> used = runs(OperationType.TRANSACTION_ACROSS) ? inThreeTables : inOneTable;
    for (String name : used.stream().map(Target::table).distinct().toList()) {
      Reply reply = client.ask(new Call.CreateTable(variant.tables().apply(name), TIMEOUT_NANOS));
      if (!(reply instanceof Reply.Changed)) {
        throw new IOException("cannot create the benchmark table: " + reply);
      }
    }
  }

  /// Returns the addresses of the running nodes.
  List<MemberAddress> members() {
    return nodes().cluster().nodes().stream().map(LocalNode::member).toList();
  }

  /// Returns whether one node leads the whole table.
  boolean hasOneLeader() {
    TableSpec spec = variant.tables().apply(table);
    return spec.partitionCount() == 1 && spec.strategy().ordersWrites();
  }

  /// Waits until a table that [#hasOneLeader()] has elected it, and returns it.
  MemberAddress leader() throws IOException, InterruptedException {
    Table found =
        client().ask(new Call.GetTable(table, TIMEOUT_NANOS), Reply.TableIs.class).table();
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    while (System.nanoTime() - deadline < 0) {
      for (Reply.MemberStatus member : client().members(TIMEOUT_NANOS)) {
        NodeStatus status = member.status();
        if (status != null && leads(status, found)) {
          return members().stream()
              .filter(address -> address.id().equals(status.node()))
              .findAny()
              .orElseThrow();
        }
      }
      Thread.sleep(LEADER_POLL_MILLIS);
    }
    throw new SystemUnavailableException("table " + table + " has no leader");
  }

  private static boolean leads(NodeStatus node, Table table) {
    return node.replicas().stream()
        .anyMatch(replica -> replica.table().equals(table.id()) && replica.role().equals("leader"));
  }

  private ScratchCluster nodes() {
    return Objects.requireNonNull(cluster, "not started");
  }

  private TcpClient client() {
    return Objects.requireNonNull(client, "not started");
  }

  @Override
  protected CompletableFuture<@Nullable Void> put(int number, byte[] key, byte[] value) {
    return write(put(table, Key.of(Bytes.wrap(key)), value));
  }

  @Override
  protected CompletableFuture<@Nullable Void> putAll(int number, List<KeyValue> items) {
    List<Call.Entry> entries = new ArrayList<>();
    for (KeyValue item : items) {
      Value value = Value.bytes(Bytes.wrap(item.value()));
      entries.add(new Call.Entry(Key.of(Bytes.wrap(item.key())), value, new Condition.Always()));
    }
    return write(new Call.PutMany(table, entries, WriteTerms.within(TIMEOUT_NANOS)));
  }

  private static Call.Put put(String table, Key key, byte[] value) {
    Value bytes = Value.bytes(Bytes.wrap(value));
    return new Call.Put(table, key, bytes, new Condition.Always(), TIMEOUT_NANOS);
  }

  @Override
  protected CompletableFuture<@Nullable Void> transact(
      OperationType work, int number, byte[] key, byte[] value) {
    WriteTerms terms = WriteTerms.within(TIMEOUT_NANOS);
    if (work == OperationType.CHANGE) {
      DocumentChange change = Change.add("count", 1).orCreate("{}");
      return write(
          new Call.Update(table, Key.of("counter"), change, new Condition.Always(), terms));
    }
    List<Call.Part> parts = new ArrayList<>();
    for (Target target : targets(work)) {
      parts.add(Call.Part.of(put(target.table(), key(key, target), value)));
    }
    return write(new Call.Transact(parts, terms));
  }

  /// Returns the items that a transaction of the workload writes.
  List<Target> targets(OperationType work) {
    return work == OperationType.TRANSACTION_ACROSS ? inThreeTables : inOneTable;
  }

  private static Key key(byte[] key, Target target) {
    return new Key(Bytes.wrap(key), Bytes.utf8(target.sortKey()));
  }

  @Override
  protected CompletableFuture<byte @Nullable []> getTransacted(
      OperationType work, byte[] key, int item) {
    Target target = targets(work).get(item);
    Call.Get get = new Call.Get(target.table(), key(key, target), ReadTerms.within(TIMEOUT_NANOS));
    return client().submit(get).thenApply(GamutSystem::value);
  }

  private CompletableFuture<@Nullable Void> write(Call write) {
    return client().submit(write).thenApply(GamutSystem::requireApplied);
  }

  private static @Nullable Void requireApplied(Reply reply) {
    if (reply instanceof Reply.Many(List<Reply> replies)) {
      replies.forEach(GamutSystem::requireApplied);
      return null;
    }
    if (reply instanceof Reply.Written(Outcome.Applied _, _)
        || reply instanceof Reply.Written(Outcome.Changed _, _)) {
      return null;
    }
    throw new IllegalStateException("not applied: " + reply);
  }

  @Override
  protected CompletableFuture<byte @Nullable []> get(int number, byte[] key) {
    return get(key, ReadTerms.within(TIMEOUT_NANOS));
  }

  @Override
  protected CompletableFuture<byte @Nullable []> getOne(int number, byte[] key) {
    return get(key, new ReadTerms(Level.OF_TABLE, false, 1, TIMEOUT_NANOS));
  }

  private CompletableFuture<byte @Nullable []> get(byte[] key, ReadTerms terms) {
    Call.Get get = new Call.Get(table, Key.of(Bytes.wrap(key)), terms);
    return client().submit(get).thenApply(GamutSystem::value);
  }

  private static byte @Nullable [] value(Reply reply) {
    if (reply instanceof Reply.Read(Item item, _)) {
      return item == null ? null : item.single().value().bytes().toByteArray();
    }
    throw new IllegalStateException("not read: " + reply);
  }

  @Override
  public LockService locks() {
    return Objects.requireNonNull(locks, "not started");
  }

  @Override
  public ApplicationDatabase application() {
    if (application == null) {
      String[] addresses =
          members().stream().map(MemberAddress::frameAddress).toArray(String[]::new);
      application = new GamutApplication(Gamut.connect(addresses), variant.tables(), !isBaseline);
    }
    return application;
  }

  @Override
  public void requireRunning() throws IOException {
    if (processes().size() < members().size()) {
      throw new SystemUnavailableException("a node of " + name() + " exited during the benchmark");
    }
  }

  @Override
  public double cpuSeconds() {
    return NodeProcesses.cpuSeconds(processes());
  }

  @Override
  public List<Long> processes() {
    ScratchCluster running = cluster;
    return running == null ? List.of() : running.processes();
  }

  @Override
  public void close() {
    if (application != null) {
      application.close();
    }
    if (owner != null) {
      return;
    }
    if (client != null) {
      client.close();
    }
    if (cluster != null) {
      cluster.close();
    }
    Folders.delete(folder);
  }

  /// Gamut's locks: a call for each acquire and release.
  static final class GamutLocks implements LockService {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final TcpClient client;
    private final AtomicLong claims = new AtomicLong();
    private final Map<Integer, ClaimId> held = new ConcurrentHashMap<>();

    GamutLocks(TcpClient client) {
      this.client = client;
    }

    @Override
    public CompletableFuture<@Nullable Void> acquire(int number, String lock, Duration lease) {
      ClaimId id = new ClaimId(ProcessHandle.current().pid(), claims.incrementAndGet());
      Claim claim = new Claim(id, lock, "bench", 1, lease.toMillis());
      return client
          .submit(new LockCall.Acquire(claim, TIMEOUT_NANOS, TIMEOUT_NANOS))
          .thenApply(
              reply -> {
                held.put(number, id);
                return require(reply, LockAnswer.State.HELD);
              });
    }

    @Override
    public CompletableFuture<@Nullable Void> release(int number, String lock) {
      ClaimId id = held.remove(number);
      if (id == null) {
        throw new IllegalStateException("client " + number + " does not hold " + lock);
      }
      return client
          .submit(new LockCall.Release(id, TIMEOUT_NANOS))
          .thenApply(reply -> require(reply, LockAnswer.State.RELEASED));
    }

    private static @Nullable Void require(Reply reply, LockAnswer.State state) {
      if (reply instanceof Reply.LockIs(LockAnswer answer, _) && answer.state() == state) {
        return null;
      }
      throw new IllegalStateException("not " + state + ": " + reply);
    }
  }
}
