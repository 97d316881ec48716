package dev.gamut.bench.loadtool;

import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.application.ApplicationDatabase;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A PostgreSQL primary and one synchronous standby on loopback: a commit is acknowledged once both
/// have synced it. `pgbench` upserts and reads single rows with prepared statements. The
/// application workloads use the JDBC driver, which is downloaded on first use.
public final class PostgresSystem extends LoadToolSystem {
  private static final String USER = "bench";
  private static final String KEY = "'key' || lpad(:key, 13, '0')";
  private static final String PUT = put(KEY);
  private static final String CHANGE =
      "INSERT INTO items VALUES ('counter', '1')"
          + " ON CONFLICT (k) DO UPDATE SET v = items.v::bigint + 1;\n";

  /// What is sent at once is one transaction.
  private static final String TRANSACTION =
      "\\startpipeline\n"
          + put(KEY + " || '1'")
          + put(KEY + " || '2'")
          + put(KEY + " || '3'")
          + "\\endpipeline\n";

  private static final String GET = "SELECT v FROM items WHERE k = " + KEY + ";\n";
  private static final String FILL =
      "INSERT INTO items SELECT 'key' || lpad(i::text, 13, '0'), :value"
          + " FROM generate_series(1, :keys) AS i;\n";

  /// The value is an argument of a program, and Linux takes 128 KiB for one.
  private static final int VALUE_SIZE_MAX = 100_000;

  private int port;
  private @Nullable Driver driver;
  private @Nullable PostgresApplication application;

  /// What runs a program as a user whom PostgreSQL accepts.
  private List<String> asUser = List.of();

  public PostgresSystem(PeerSettings settings) {
    super("postgres", settings);
  }

  @Override
  public String setting() {
    return "a primary and one synchronous standby, every commit synced on both, 512 MB of shared"
        + " buffers; "
        + (application == null ? "pgbench" : "pgbench or JDBC")
        + ", prepared statements, connections: "
        + connections();
  }

  @Override
  public void start() throws IOException, InterruptedException {
    findPrograms(
        List.of("postgres", "initdb", "pg_basebackup", "pgbench"),
        "usr/lib/postgresql",
        IntStream.of(18, 17, 16, 15, 14, 13)
            .mapToObj(v -> List.of("postgresql-" + v, "postgresql-client-" + v, "libpq5"))
            .toList());
    Files.createDirectories(folder());
    asUser = asUser();
    String said = run(command("postgres", List.of("--version")), SOON).output();
    version = said.replaceAll("(?s)\\D*([0-9.]+).*", "$1");
    List<Integer> ports = NodeProcesses.freePorts(2);
    port = ports.getFirst();
    Path primary = folder().resolve("primary");
    Path standby = folder().resolve("standby");
    String make = "--auth=trust --encoding=UTF8 --no-locale --username=" + USER;
    Ended made = run(command("initdb", words(make, "--pgdata=" + primary)), LONG);
    if (!made.isDone()) {
      throw new SystemUnavailableException(
          "initdb failed; if it cannot access the directory, choose another with --data: "
              + made.output().strip());
    }
    serve("primary", server(primary, port, "synchronous_standby_names=standby"));
    String from = "host=127.0.0.1 port=" + port + " application_name=standby user=" + USER;
    String copy = "--write-recovery-conf --checkpoint=fast --wal-method=stream";
    runOnceServed(command("pg_basebackup", words(copy, "--pgdata=" + standby, "--dbname=" + from)));
    serve("standby", server(standby, ports.getLast(), "hot_standby=on"));
    // Its commit waits until the standby has synced it.
    runOnceServed(script("CREATE TABLE items (k text PRIMARY KEY, v text);", "-t1"));
  }

  /// PostgreSQL's programs refuse the superuser, so for that one it is `postgres` or `nobody`, who
  /// gets the folder.
  private List<String> asUser() throws IOException {
    if (!"root".equals(System.getProperty("user.name"))) {
      return List.of();
    }
    for (String name : List.of("postgres", "nobody")) {
      try {
        var users = folder().getFileSystem().getUserPrincipalLookupService();
        Files.setOwner(folder(), users.lookupPrincipalByName(name));
        return List.of("setpriv", "--reuid=" + name, "--clear-groups", "--");
      } catch (UserPrincipalNotFoundException _) {
        // Perhaps the next one.
      }
    }
    throw new SystemUnavailableException(
        "PostgreSQL cannot run as root, and neither user postgres nor nobody exists");
  }

  @Override
  List<String> command(String program, List<String> arguments) {
    return Stream.concat(asUser.stream(), super.command(program, arguments).stream()).toList();
  }

  private static List<String> words(String fixed, String... more) {
    return Stream.concat(Stream.of(fixed.split(" ", -1)), Stream.of(more)).toList();
  }

  /// Defaults, but for memory, for predicate locks, which would otherwise soon cover whole tables,
  /// and for checkpoints, which would come every few seconds.
  private List<String> server(Path data, int port, String own) {
    List<String> options = new ArrayList<>(List.of("-D", "" + data));
    for (String setting :
        List.of(
            "port=" + port,
            "listen_addresses=127.0.0.1",
            "unix_socket_directories=",
            "max_connections=" + (2 * connections() + 20),
            "shared_buffers=512MB",
            "max_wal_size=8GB",
            "max_pred_locks_per_transaction=1024",
            own)) {
      options.addAll(List.of("-c", setting));
    }
    return command("postgres", options);
  }

  /// Has `pgbench` run these statements.
  private List<String> script(String sql, String... options) throws IOException {
    Path file = Files.writeString(folder().resolve("script.sql"), sql);
    String fixed = "-n -M prepared -h 127.0.0.1 -p " + port + " -U " + USER + " -f " + file;
    return command(
        "pgbench",
        Stream.of(words(fixed, options), List.of("postgres")).flatMap(List::stream).toList());
  }

  @Override
  public void fill(LoadPlan load, LongConsumer loaded) throws IOException, InterruptedException {
    if (load.valueSize() > VALUE_SIZE_MAX) {
      throw new SystemUnavailableException(
          Text.format(
              "pgbench accepts values of at most %d bytes. Use a smaller --value-size",
              VALUE_SIZE_MAX));
    }
    runOnceServed(script(FILL, "-t1", "-Dkeys=" + load.keys(), "-Dvalue=" + value(load)));
  }

  private static String put(String key) {
    return "INSERT INTO items VALUES ("
        + key
        + ", :value) ON CONFLICT (k) DO UPDATE SET v = excluded.v;\n";
  }

  /// Letters that do not compress.
  private static String value(LoadPlan load) {
    return new SplittableRandom(load.seed())
        .ints(load.valueSize(), 'a', 'z' + 1)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  @Override
  public LoadResult load(OperationType work, LoadPlan load)
      throws IOException, InterruptedException {
    String statements =
        switch (work) {
          case PUT -> PUT;
          case CHANGE -> CHANGE;
          case TRANSACTION, TRANSACTION_ACROSS -> TRANSACTION;
          case GET, GET_ONE, LOCK -> GET;
          case BOOKING, INSERT_UNIQUE, PUT_INDEXED ->
              throw new IllegalArgumentException(work.label() + " is an application workload");
        };
    String sql = "\\set key random(1, :keys)\n" + statements;
    long seconds = Math.max(1, Math.round(load.duration().toNanos() / 1e9));
    List<String> command =
        script(
            sql,
            "-c" + connections(),
            "-T" + seconds,
            "-Dkeys=" + load.keys(),
            "-Dvalue=" + value(load),
            "-l",
            "--log-prefix=latencies");
    Ended ended = run(command, load.duration().plus(LONG));
    List<String> latencies = new ArrayList<>();
    try (var logs = Files.newDirectoryStream(folder(), "latencies.*")) {
      for (Path log : logs) {
        latencies.addAll(Files.readAllLines(log));
        Files.delete(log);
      }
    }
    return ended.isDone() && !latencies.isEmpty()
        ? result(ended.output(), latencies)
        : failed(load, ended);
  }

  /// Opens a JDBC connection to the primary. The caller closes it. Not thread-safe.
  public Connection connect() throws IOException, InterruptedException {
    if (driver == null) {
      driver = loadDriver();
    }
    Properties properties = new Properties();
    properties.setProperty("user", USER);
    properties.setProperty("sslmode", "disable");
    properties.setProperty("prepareThreshold", "1");
    // A sequential scan of a small or unanalyzed table would lock all of it at SERIALIZABLE.
    properties.setProperty("options", "-c enable_seqscan=off -c jit=off");
    try {
      return driver.connect("jdbc:postgresql://127.0.0.1:" + port + "/postgres", properties);
    } catch (SQLException e) {
      throw new IOException("cannot connect to PostgreSQL: " + e.getMessage(), e);
    }
  }

  private Driver loadDriver() throws IOException, InterruptedException {
    List<URL> urls = new ArrayList<>();
    try (var jars = Files.newDirectoryStream(jars(MavenArtifact.POSTGRES_JDBC), "*.jar")) {
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
    }
    ClassLoader loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    return ServiceLoader.load(Driver.class, loader)
        .findFirst()
        .orElseThrow(() -> new SystemUnavailableException("no JDBC driver found in " + urls));
  }

  /// Returns whether a transaction failed only because of a concurrent one: with a serialization
  /// failure or a deadlock.
  public static boolean isRetryable(SQLException failure) {
    return "40001".equals(failure.getSQLState()) || "40P01".equals(failure.getSQLState());
  }

  @Override
  public ApplicationDatabase application() throws IOException, InterruptedException {
    if (application == null) {
      application = new PostgresApplication();
      for (int i = 0; i < connections(); i++) {
        application.add(connect());
      }
    }
    return application;
  }

  /// Includes this process once it runs the JDBC client.
  @Override
  public double clientCpuSeconds() {
    return super.clientCpuSeconds()
        + (application == null ? 0 : NodeProcesses.cpuSeconds(ProcessHandle.current()));
  }

  @Override
  public void close() {
    if (application != null) {
      application.close();
    }
    super.close();
  }

  /// @param output says how many transactions a second there were, without the time to connect
  /// @param latencies a line a transaction, whose third word is its microseconds
  static LoadResult result(String output, List<String> latencies) {
    double perSecond = Double.parseDouble(output.replaceAll("(?s).*tps = ([0-9.]+).*", "$1"));
    long[] micros =
        latencies.stream()
            .mapToLong(line -> Long.parseLong(line.split(" ", -1)[2]))
            .sorted()
            .toArray();
    int count = micros.length;
    return new LoadResult(
        count,
        0,
        count / perSecond,
        micros[count / 2],
        micros[(int) (count * 0.99)],
        micros[(int) (count * 0.999)],
        micros[count - 1],
        Optional.empty());
  }
}
