package dev.gamut.bench.loadtool;

import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.bench.ycsb.YcsbBinding;
import dev.gamut.iosystem.program.ExternalPrograms;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three Cassandra nodes on loopback that sync the commit log before they acknowledge, a table with
/// three replicas, and `CassandraLoad.java`, which stays one process: a JVM is slow at first.
public final class CassandraSystem extends LoadToolSystem {
  private static final MavenArtifact CASSANDRA =
      new MavenArtifact("cassandra", "org.apache.cassandra", "cassandra-all", "5.0.9");

  private static final long START_SECONDS = 300;

  /// Starting takes over a minute of CPU time for all nodes, and far longer on a busy machine.
  private static final Duration NODES_TIMEOUT = Duration.ofMinutes(15);

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(15);
  private static final int FILL_STEP = 50_000;

  /// Of each node: three of them fit beside Gamut's into a small machine, and the figures of a load
  /// of 10,000 keys need no more.
  private static final int HEAP_MEBIBYTES = 2048;

  /// With a smaller heap, garbage collection limits Cassandra, and a comparison favors Gamut.
  public static final int HEAP_MEBIBYTES_MIN = 1536;

  /// The part of `file_cache_size` that Cassandra does not use for its chunk cache.
  private static final int RESERVED_CACHE_MEBIBYTES = 32;

  /// A third of the ring each. Where all nodes hold everything, more would only be looked through.
  private static final List<Long> TOKENS =
      List.of(-9223372036854775808L, -3074457345618258603L, 3074457345618258602L);

  private final PeerSettings settings;
  private final int heapMebibytes;
  private final int chunkCacheMebibytes;
  private @Nullable Process client;
  private int clientPort;

  public CassandraSystem(PeerSettings settings) {
    super("cassandra", settings);
    version = CASSANDRA.version();
    this.settings = settings;
    // Half is left for off-heap memtables, Bloom filters, buffers and the JVM itself.
    heapMebibytes =
        settings.memoryMebibytes() == 0 ? HEAP_MEBIBYTES : settings.memoryMebibytes() / 2;
    // By default, Cassandra caches data only in the page cache, which a memory limit takes away.
    chunkCacheMebibytes = settings.memoryMebibytes() / 6;
  }

  @Override
  public String setting() {
    return Text.format(
        "three nodes, commitlog_sync batch, 1 token, a heap of %d MiB and a chunk cache of %d MiB"
            + " each; 3 replicas, reads and writes at QUORUM; its Java driver, prepared statements,"
            + " connections to %s: %d%s",
        heapMebibytes,
        chunkCacheMebibytes,
        settings.spread() ? "each node" : "one node",
        connections(),
        heapMebibytes < HEAP_MEBIBYTES_MIN
            ? "; warning: a heap below " + HEAP_MEBIBYTES_MIN + " MiB slows it down"
            : "");
  }

  @Override
  public void start() throws IOException, InterruptedException {
    Path java = Java17.find();
    Path jars = CASSANDRA.jars(settings.cache(), settings.progress());
    Files.createDirectories(folder());
    for (String name : List.of("cassandra-jvm.options", "cassandra-logback.xml")) {
      Files.writeString(folder().resolve(name), resource(name));
    }
    Path load = folder().resolve("CassandraLoad.java");
    Files.writeString(load, resource("CassandraLoad.java.txt"));
    // Which methods to inline. Cassandra's build makes the script's copy of this from the jar's.
    try (FileSystem jar = FileSystems.newFileSystem(jar(jars, "cassandra-all"))) {
      Files.copy(jar.getPath("META-INF", "hotspot_compiler"), folder().resolve("hotspot_compiler"));
    }
    List<Integer> ports = freePorts();
    clientPort = ports.getLast();
    for (int i = 0; i < TOKENS.size(); i++) {
      serve("node" + i, node(java, jars, i, ports));
    }
    awaitNodes();
    settings.progress().accept("creating Cassandra's keyspace");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "--sun-misc-unsafe-memory-access=allow"));
    command.addAll(List.of("-Dlogback.configurationFile=cassandra-logback.xml"));
    command.addAll(List.of("-cp", jars.resolve("*").toString(), load.toString()));
    command.addAll(List.of("" + ports.getLast(), "" + connections(), "" + settings.spread()));
    Process started =
        new ProcessBuilder(command)
            .directory(folder().toFile())
            .redirectError(folder().resolve("client.log").toFile())
            .start();
    client = started;
    answer(started, START_SECONDS);
  }

  /// Waits until all nodes accept clients. The driver's own attempts would compete with them for
  /// the CPU.
  private void awaitNodes() throws IOException, InterruptedException {
    long began = System.nanoTime();
    Duration reported = Duration.ZERO;
    int ready = 0;
    while (ready < TOKENS.size()) {
      requireRunning();
      if (acceptsClients(ready)) {
        ready++;
        continue;
      }
      Duration waited = Duration.ofNanos(System.nanoTime() - began);
      if (waited.compareTo(NODES_TIMEOUT) > 0) {
        throw new SystemUnavailableException(
            Text.format(
                "Cassandra's node%d did not start within %d minutes. The logs end with:%s",
                ready, NODES_TIMEOUT.toMinutes(), lastWords()));
      }
      if (waited.minus(reported).compareTo(PROGRESS_INTERVAL) > 0) {
        reported = waited;
        String status =
            Text.format(
                "  waiting for node%d after %d s; the nodes have used %.0f s of CPU time",
                ready, waited.toSeconds(), cpuSeconds());
        settings.progress().accept(status);
      }
      Thread.sleep(250);
    }
  }

  private boolean acceptsClients(int node) throws IOException {
    try (Socket _ = new Socket(InetAddress.getByName(address(node)), clientPort)) {
      return true;
    } catch (ConnectException _) {
      return false;
    }
  }

  /// Compiles and returns the YCSB binding for the running nodes. YCSB's own Cassandra binding is
  /// not on Maven Central.
  ///
  /// @param ycsb the directory of YCSB's jars
  public YcsbBinding ycsbBinding(Path ycsb) throws IOException, InterruptedException {
    Path classes = Files.createDirectories(folder().resolve("ycsb")).toAbsolutePath();
    Path source = classes.resolve("CassandraBinding.java");
    Files.writeString(source, resource("CassandraBinding.java.txt"));
    Files.writeString(classes.resolve("logback.xml"), resource("cassandra-logback.xml"));
    Path jars = CASSANDRA.jars(settings.cache(), settings.progress());
    String classPath = classes + File.pathSeparator + jars.resolve("*");
    String javac = Path.of(System.getProperty("java.home"), "bin", "javac").toString();
    String all = classPath + File.pathSeparator + ycsb.resolve("*");
    Ended ended = run(List.of(javac, "-proc:none", "-cp", all, source.toString()), LONG);
    if (!ended.isDone()) {
      throw new SystemUnavailableException(
          "cannot compile the YCSB binding for Cassandra: " + ended.output());
    }
    return new YcsbBinding("CassandraBinding", classPath, Map.of("port", "" + clientPort));
  }

  private List<String> node(Path java, Path jars, int number, List<Integer> ports)
      throws IOException {
    Path home = Files.createDirectories(folder().resolve("node" + number));
    Files.createDirectories(home.resolve("triggers"));
    Path yaml = home.resolve("cassandra.yaml");
    Files.writeString(yaml, configuration(number, ports));
    int cores = Runtime.getRuntime().availableProcessors();
    List<String> command = new ArrayList<>();
    // The script sets it so that many threads do not each keep an arena of memory.
    command.addAll(List.of("env", "MALLOC_ARENA_MAX=4", java.toString()));
    command.add("@" + folder().resolve("cassandra-jvm.options"));
    command.addAll(List.of("-Xms" + heapMebibytes + "m", "-Xmx" + heapMebibytes + "m"));
    if (heapMebibytes < HEAP_MEBIBYTES) {
      // Cassandra's regions of 16 MiB would leave the collector too few of them.
      command.add("-XX:G1HeapRegionSize=4m");
    }
    command.addAll(List.of("-XX:ParallelGCThreads=" + cores, "-XX:ConcGCThreads=" + cores));
    command.add("-XX:CompileCommandFile=" + folder().resolve("hotspot_compiler"));
    // Measures how much memory a write takes, which is guessed without it.
    command.add("-javaagent:" + jar(jars, "jamm"));
    command.add("-Dlogback.configurationFile=" + folder().resolve("cassandra-logback.xml"));
    command.add("-Dcassandra.config=" + yaml.toUri());
    command.add("-Dcassandra.storagedir=" + home);
    command.add("-Dcassandra.triggers_dir=" + home.resolve("triggers"));
    command.addAll(List.of("-cp", jars.resolve("*").toString()));
    command.add("org.apache.cassandra.service.CassandraDaemon");
    return command;
  }

  /// Returns the `cassandra.yaml` of a node.
  String configuration(int number, List<Integer> ports) {
    return resource("cassandra.yaml")
        .replace("@TOKEN@", "" + TOKENS.get(number))
        .replace("@ADDRESS@", address(number))
        .replace("@STORAGE_PORT@", "" + ports.getFirst())
        .replace("@PORT@", "" + ports.getLast())
        .replace("@CACHES_CHUNKS@", "" + (chunkCacheMebibytes > 0))
        .replace("@FILE_CACHE@", (chunkCacheMebibytes + RESERVED_CACHE_MEBIBYTES) + "MiB");
  }

  private static String resource(String name) {
    return ExternalPrograms.resource(CassandraSystem.class, name);
  }

  private static Path jar(Path jars, String name) throws IOException {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(jars, name + "-[0-9]*.jar")) {
      for (Path jar : found) {
        return jar;
      }
    }
    throw new IOException("no " + name + " among Cassandra's jars in " + jars);
  }

  /// Nodes have an address each, and the same ports: Cassandra knows them by it.
  private static String address(int node) {
    return "127.0.0." + (1 + node);
  }

  /// Two ports that are free at all three addresses.
  private static List<Integer> freePorts() throws IOException {
    TreeSet<Integer> free = new TreeSet<>();
    for (int attempt = 0; free.size() < 2 && attempt < 100; attempt++) {
      try (ServerSocket first = bind(0, 0);
          ServerSocket _ = bind(1, first.getLocalPort());
          ServerSocket _ = bind(2, first.getLocalPort())) {
        free.add(first.getLocalPort());
      } catch (BindException _) {
        // Somebody else's at one of the others, or there is no such address.
      }
    }
    if (free.size() < 2) {
      throw new SystemUnavailableException(
          "Each Cassandra node needs an address, but 127.0.0.2 and 127.0.0.3 are unavailable."
              + " On macOS: sudo ifconfig lo0 alias 127.0.0.2, and the same for 127.0.0.3.");
    }
    return List.copyOf(free);
  }

  private static ServerSocket bind(int node, int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getByName(address(node)));
  }

  @Override
  public void fill(LoadPlan load, LongConsumer loaded) throws IOException, InterruptedException {
    for (long from = 0; from < load.keys(); from += FILL_STEP) {
      long to = Math.min(load.keys(), from + FILL_STEP);
      ask(Text.format("fill %d %d %d", from, to, load.valueSize()), START_SECONDS);
      loaded.accept(to);
    }
  }

  @Override
  public LoadResult load(OperationType work, LoadPlan load)
      throws IOException, InterruptedException {
    long millis = load.duration().toMillis();
    String line =
        Text.format(
            "%s %d %d %d %d %d",
            work.label(), load.clients(), load.keys(), millis, load.perSecond(), load.seed());
    return result(ask(line, millis / 1000 + START_SECONDS));
  }

  private String ask(String line, long seconds) throws IOException, InterruptedException {
    Process asked = Objects.requireNonNull(client);
    asked.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
    return answer(asked, seconds);
  }

  private String answer(Process asked, long seconds) throws IOException, InterruptedException {
    BufferedReader answers = asked.inputReader(StandardCharsets.UTF_8);
    long begun = System.nanoTime();
    while (!answers.ready()) {
      requireRunning();
      if (!asked.isAlive() || System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(seconds)) {
        throw new SystemUnavailableException(
            "Cassandra's client did not respond: "
                + NodeProcesses.lastWords(folder().resolve("client.log"))
                + lastWords());
      }
      Thread.sleep(20);
    }
    return answers.readLine();
  }

  @Override
  public double clientCpuSeconds() {
    return NodeProcesses.cpuSeconds(Objects.requireNonNull(client).toHandle());
  }

  @Override
  public void close() {
    if (client != null) {
      client.destroyForcibly();
    }
    super.close();
  }

  /// @param line operations, failures, and microseconds: p50, p99, p99.9, highest, and the duration
  static LoadResult result(String line) {
    String[] words = line.split(" ", -1);
    long failures = Long.parseLong(words[1]);
    return new LoadResult(
        Long.parseLong(words[0]),
        failures,
        Double.parseDouble(words[6]) / 1e6,
        Double.parseDouble(words[2]),
        Double.parseDouble(words[3]),
        Double.parseDouble(words[4]),
        Double.parseDouble(words[5]),
        failures == 0 ? Optional.empty() : Optional.of("rejected or incorrect"));
  }

  /// Finds a Java 17, the newest that Cassandra 5 supports: it sets a security manager, which newer
  /// ones refuse.
  static final class Java17 {
    private Java17() {}

    /// Looks where Java usually lies.
    static Path find() throws IOException {
      List<Path> homes = new ArrayList<>();
      Stream.of("JAVA17_HOME", "JAVA_HOME_17_X64", "JAVA_HOME")
          .map(System::getenv)
          .filter(home -> home != null && !home.isBlank())
          .forEach(home -> homes.add(Path.of(home)));
      Path onPath = ExternalPrograms.onPath("java");
      if (onPath != null) {
        homes.add(onPath.toRealPath().resolveSibling("..").normalize());
      }
      Path user = Path.of(System.getProperty("user.home"));
      return find(
          homes,
          List.of(
              Path.of("/usr/lib/jvm"),
              Path.of("/Library/Java/JavaVirtualMachines"),
              user.resolve(".sdkman/candidates/java"),
              user.resolve(".jdks"),
              Path.of("/opt")));
    }

    /// The `java` of the first that is one.
    ///
    /// @param homes of Javas, if they are there
    /// @param folders that may hold such homes
    static Path find(List<Path> homes, List<Path> folders) throws IOException {
      List<Path> candidates = new ArrayList<>(homes);
      for (Path folder : folders) {
        candidates.addAll(within(folder));
      }
      for (Path home : candidates) {
        Path java = home.resolve("bin/java");
        if (Files.isExecutable(java) && isJava17(home.resolve("release"))) {
          return java;
        }
      }
      throw new SystemUnavailableException(
          "Cassandra 5 needs Java 17, which was not found in JAVA17_HOME or JAVA_HOME, on"
              + " PATH, or in "
              + String.join(", ", folders.stream().map(Path::toString).toList())
              + ". Install one, for example openjdk-17-jre-headless, or set JAVA17_HOME.");
    }

    private static List<Path> within(Path folder) throws IOException {
      List<Path> homes = new ArrayList<>();
      if (Files.isDirectory(folder)) {
        try (DirectoryStream<Path> inside = Files.newDirectoryStream(folder)) {
          for (Path home : inside) {
            homes.add(home);
            homes.add(home.resolve("Contents/Home"));
          }
        }
      }
      return homes.stream().sorted().toList();
    }

    private static boolean isJava17(Path release) throws IOException {
      return Files.isReadable(release)
          && Files.readAllLines(release).stream()
              .anyMatch(line -> line.matches("JAVA_VERSION=\"17[.\"+-].*"));
    }
  }
}
