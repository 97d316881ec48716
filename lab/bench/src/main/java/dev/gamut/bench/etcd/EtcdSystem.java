package dev.gamut.bench.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.api.GrpcChannels;
import dev.gamut.bench.api.Protobuf;
import dev.gamut.bench.comparison.ClientSystem;
import dev.gamut.bench.comparison.SystemUnderTest.LockService;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.iosystem.program.ExternalPrograms;
import dev.gamut.iosystem.program.ExternalPrograms.DebianPackages;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Three etcd nodes on loopback with etcd's own defaults (every write synced) and a gRPC client.
/// The channels go to the leader: a follower would pass each write on to it, and asks it before
/// each linearizable read.
public final class EtcdSystem extends ClientSystem {
  private static final int NODES = 3;
  private static final ByteString COUNTER = ByteString.copyFromUtf8("counter");
  private static final long START_SECONDS = 60;

  private final PeerSettings settings;
  private final NodeProcesses nodes = new NodeProcesses();
  private final GrpcChannels channels = new GrpcChannels();
  private final LockService locks = new EtcdLocks(this);
  private String version = "not started";

  public EtcdSystem(PeerSettings settings) {
    this.settings = settings;
  }

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public String version() {
    return version;
  }

  @Override
  public String setting() {
    return "three nodes, every write synced, defaults; gRPC, "
        + settings.channels()
        + (settings.spread() ? " channels to each node" : " channels to the leader")
        + (settings.memoryMebibytes() == 0
            ? ""
            : "; GOMEMLIMIT=" + settings.memoryMebibytes() + "MiB, which excludes its mapped file");
  }

  @Override
  public void start() throws IOException, InterruptedException {
    Path etcd = new EtcdInstall(settings.cache(), settings.progress()).find();
    Files.createDirectories(settings.folder());
    List<Integer> ports = NodeProcesses.freePorts(2 * NODES);
    for (int i = 0; i < NODES; i++) {
      Path log = settings.folder().resolve("etcd" + i + ".log");
      nodes.start(command(etcd, i, ports), environment(), log);
    }
    List<Integer> clientPorts = ports.subList(0, NODES);
    int leader = awaitLeader(clientPorts);
    for (int i = 0; i < settings.channels(); i++) {
      for (int node = 0; node < NODES; node++) {
        if (settings.spread() || node == leader) {
          channels.connect(clientPorts.get(node));
        }
      }
    }
  }

  private Map<String, String> environment() {
    int memory = settings.memoryMebibytes();
    return memory == 0 ? Map.of() : Map.of("GOMEMLIMIT", memory + "MiB");
  }

  private List<String> command(Path etcd, int node, List<Integer> ports) {
    List<String> members = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      members.add("etcd" + i + "=" + url(ports.get(NODES + i)));
    }
    String client = url(ports.get(node));
    String peer = url(ports.get(NODES + node));
    return List.of(
        etcd.toString(),
        "--name=etcd" + node,
        "--data-dir=" + settings.folder().resolve("etcd" + node),
        "--listen-client-urls=" + client,
        "--advertise-client-urls=" + client,
        "--listen-peer-urls=" + peer,
        "--initial-advertise-peer-urls=" + peer,
        "--initial-cluster=" + String.join(",", members),
        "--initial-cluster-state=new",
        "--quota-backend-bytes=" + (8L << 30),
        "--log-level=warn");
  }

  private static String url(int port) {
    return "http://127.0.0.1:" + port;
  }

  /// The place of the leader among the nodes, once all three agree on one.
  private int awaitLeader(List<Integer> ports) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_SECONDS);
    List<ManagedChannel> asking = ports.stream().map(GrpcChannels::channel).toList();
    try {
      while (System.nanoTime() < deadline) {
        if (nodes.ended().isPresent()) {
          throw new SystemUnavailableException(
              "an etcd node exited during startup; its log is in " + settings.folder());
        }
        int leader = agreedLeader(asking);
        if (leader >= 0) {
          return leader;
        }
        Thread.sleep(100);
      }
    } finally {
      asking.forEach(ManagedChannel::shutdownNow);
    }
    throw new SystemUnavailableException(
        "etcd had no leader after " + START_SECONDS + " s; logs are in " + settings.folder());
  }

  private int agreedLeader(List<ManagedChannel> asking) {
    List<UnknownFieldSet> statuses = new ArrayList<>();
    for (ManagedChannel channel : asking) {
      try {
        CallOptions soon = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS);
        statuses.add(
            ClientCalls.blockingUnaryCall(channel, EtcdProtocol.STATUS, soon, Protobuf.message()));
      } catch (StatusRuntimeException _) {
        return -1;
      }
    }
    long leader = Protobuf.number(statuses.getFirst(), 4);
    version = Protobuf.bytes(statuses.getFirst(), 2).toStringUtf8();
    boolean agreed =
        leader != 0 && statuses.stream().allMatch(s -> Protobuf.number(s, 4) == leader);
    List<Long> members =
        statuses.stream().map(s -> Protobuf.number(Protobuf.part(s, 1), 2)).toList();
    return agreed ? members.indexOf(leader) : -1;
  }

  @Override
  protected CompletableFuture<@Nullable Void> put(int client, byte[] key, byte[] value) {
    return call(client, EtcdProtocol.PUT, Protobuf.message(key, value)).thenApply(_ -> null);
  }

  @Override
  protected CompletableFuture<@Nullable Void> putAll(int client, List<KeyValue> items) {
    UnknownFieldSet puts = Protobuf.message();
    for (KeyValue item : items) {
      puts = withPut(puts, ByteString.copyFrom(item.key()), ByteString.copyFrom(item.value()));
    }
    return call(client, EtcdProtocol.TXN, puts).thenApply(_ -> null);
  }

  @Override
  protected CompletableFuture<byte @Nullable []> get(int client, byte[] key) {
    return call(client, EtcdProtocol.RANGE, Protobuf.message(key))
        .thenApply(
            found ->
                found.hasField(2)
                    ? Protobuf.bytes(Protobuf.part(found, 2), 5).toByteArray()
                    : null);
  }

  @Override
  protected CompletableFuture<@Nullable Void> transact(
      OperationType work, int client, byte[] key, byte[] value) {
    if (work == OperationType.CHANGE) {
      return count(client);
    }
    UnknownFieldSet puts = Protobuf.message();
    for (int item = 0; item < TRANSACTION_ITEMS; item++) {
      puts = withPut(puts, itemKey(key, item), ByteString.copyFrom(value));
    }
    return call(client, EtcdProtocol.TXN, puts).thenApply(_ -> null);
  }

  @Override
  protected CompletableFuture<byte @Nullable []> getTransacted(
      OperationType work, byte[] key, int item) {
    return get(0, itemKey(key, item).toByteArray());
  }

  private static ByteString itemKey(byte[] key, int item) {
    return ByteString.copyFrom(key).concat(ByteString.copyFromUtf8(Integer.toString(item + 1)));
  }

  /// etcd does not add. As its clients do, this writes the next number if nobody has written since
  /// the last one was read, and begins anew otherwise.
  private CompletableFuture<@Nullable Void> count(int client) {
    return call(client, EtcdProtocol.RANGE, Protobuf.message(COUNTER.toByteArray()))
        .thenCompose(
            found -> {
              UnknownFieldSet item = Protobuf.part(found, 2);
              String count = "0" + Protobuf.bytes(item, 5).toStringUtf8();
              ByteString next = ByteString.copyFromUtf8("" + (1 + Long.parseLong(count)));
              UnknownFieldSet unchanged = Protobuf.with(Protobuf.message(), 2, 2);
              unchanged = Protobuf.with(unchanged, 3, COUNTER);
              unchanged = Protobuf.with(unchanged, 6, Protobuf.number(item, 3));
              UnknownFieldSet transaction =
                  Protobuf.with(Protobuf.message(), 1, unchanged.toByteString());
              return call(client, EtcdProtocol.TXN, withPut(transaction, COUNTER, next));
            })
        .thenCompose(
            answer ->
                Protobuf.number(answer, 2) == 1
                    ? CompletableFuture.completedFuture(null)
                    : count(client));
  }

  private static UnknownFieldSet withPut(
      UnknownFieldSet transaction, ByteString key, ByteString value) {
    UnknownFieldSet put = Protobuf.message(key.toByteArray(), value.toByteArray());
    UnknownFieldSet call = Protobuf.with(Protobuf.message(), 2, put.toByteString());
    return Protobuf.with(transaction, 2, call.toByteString());
  }

  @Override
  public LockService locks() {
    return locks;
  }

  <Q, A> CompletableFuture<A> call(int client, MethodDescriptor<Q, A> method, Q request) {
    return channels.call(client, method, request);
  }

  @Override
  public List<Long> processes() {
    return nodes.ids();
  }

  @Override
  public void requireRunning() throws IOException {
    if (nodes.ended().isPresent()) {
      throw new SystemUnavailableException("an etcd node exited during the benchmark");
    }
  }

  @Override
  public double cpuSeconds() {
    return nodes.cpuSeconds();
  }

  @Override
  public void close() {
    channels.close();
    nodes.close();
    Folders.delete(settings.folder());
  }

  /// etcd's own lock service, as its clients use it: a lease that is granted once a client, then a
  /// call for each lock and unlock.
  static final class EtcdLocks implements LockService {
    private final EtcdSystem etcd;
    private final Map<Integer, Lease> leases = new ConcurrentHashMap<>();
    private final Map<Integer, byte[]> held = new ConcurrentHashMap<>();

    EtcdLocks(EtcdSystem etcd) {
      this.etcd = etcd;
    }

    private record Lease(long id, long halfNanos) {}

    @Override
    public CompletableFuture<@Nullable Void> acquire(int client, String lock, Duration lease) {
      byte[] name = lock.getBytes(StandardCharsets.UTF_8);
      return lease(client, lease)
          .thenCompose(
              id ->
                  etcd.call(
                      client, EtcdProtocol.LOCK, Protobuf.with(Protobuf.message(name), 2, id)))
          .thenApply(
              locked -> {
                held.put(client, Protobuf.bytes(locked, 2).toByteArray());
                return null;
              });
    }

    /// The client's own, until half of it has passed.
    private CompletableFuture<Long> lease(int client, Duration duration) {
      Lease known = leases.get(client);
      if (known != null && System.nanoTime() - known.halfNanos() < 0) {
        return CompletableFuture.completedFuture(known.id());
      }
      long half = System.nanoTime() + duration.toNanos() / 2;
      long seconds = Math.max(1, duration.toSeconds());
      return etcd.call(client, EtcdProtocol.GRANT, Protobuf.with(Protobuf.message(), 1, seconds))
          .thenApply(
              granted -> {
                long id = Protobuf.number(granted, 2);
                leases.put(client, new Lease(id, half));
                return id;
              });
    }

    @Override
    public CompletableFuture<@Nullable Void> release(int client, String lock) {
      byte[] key = held.remove(client);
      if (key == null) {
        throw new IllegalStateException("client " + client + " does not have " + lock);
      }
      return etcd.call(client, EtcdProtocol.UNLOCK, Protobuf.message(key)).thenApply(_ -> null);
    }
  }

  /// Finds or makes an etcd: one built before, else the newest one built from Go's module proxy,
  /// else one on PATH, else Debian's package unpacked beside the cache. Nothing is installed into
  /// the system.
  static final class EtcdInstall {
    /// `go install` refuses etcd's own module (it has replace directives), so a module of three
    /// lines imports its main.
    private static final String MAIN = ExternalPrograms.resource(EtcdSystem.class, "main.go");

    private final Path cache;
    private final Consumer<String> progress;
    private final List<String> tried = new ArrayList<>();

    EtcdInstall(Path cache, Consumer<String> progress) {
      this.cache = cache;
      this.progress = progress;
    }

    Path find() throws IOException, InterruptedException {
      Path built = cache.resolve("etcd-go").resolve("etcd");
      Path unpacked = cache.resolve("etcd-debian").resolve("usr/bin/etcd");
      if (works(built)) {
        return built;
      }
      if (build(built)) {
        return built;
      }
      Path onPath = ExternalPrograms.onPath("etcd");
      if (onPath != null && works(onPath)) {
        return onPath;
      }
      tried.add("no etcd on PATH");
      if (works(unpacked) || (unpack(unpacked) && works(unpacked))) {
        return unpacked;
      }
      throw new SystemUnavailableException(
          "etcd was not found and could not be installed: "
              + String.join("; ", tried)
              + ". Put etcd on PATH, or install Go 1.27 or newer to build it.");
    }

    private boolean build(Path etcd) throws IOException, InterruptedException {
      Path go = ExternalPrograms.onPath("go");
      if (go == null) {
        tried.add("Go is not on PATH");
        return false;
      }
      progress.accept("building the newest etcd with Go, once (about a minute)");
      Path folder = etcd.resolveSibling("source");
      if (ExternalPrograms.build(go, folder, MAIN, "go.etcd.io/etcd/server/v3", etcd)
          && works(etcd)) {
        return true;
      }
      tried.add("Go could not build it (log: " + folder.resolve("log") + ")");
      return false;
    }

    private boolean unpack(Path etcd) throws IOException, InterruptedException {
      progress.accept("unpacking Debian's etcd-server");
      DebianPackages packages = new DebianPackages(cache.resolve("etcd-debian"));
      String trouble = packages.fetch(List.of("etcd-server"));
      if (trouble != null) {
        tried.add(trouble);
      }
      return Files.isExecutable(etcd);
    }

    private static boolean works(Path etcd) throws IOException, InterruptedException {
      if (!Files.isExecutable(etcd)) {
        return false;
      }
      Process process =
          new ProcessBuilder(etcd.toString(), "--version")
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      return ExternalPrograms.succeeds(process, 20);
    }
  }
}
