package dev.gamut.bench.loadtool;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/// A Redis master and one replica on loopback, with an append-only file that is synced every
/// second, as Redis recommends: what is acknowledged may be lost with the power, or in a failover.
/// Measured by `redis-benchmark`.
public final class RedisSystem extends LoadToolSystem {
  /// One script writes all keys, by the names that the tool has for them.
  private static final String FILL =
      "for i = 0, ARGV[1] - 1 do"
          + " redis.call('SET', string.format('key:%012d', i), string.rep('x', ARGV[2])) end";

  private int port;

  /// The tool ends after so many requests, not after a time: the last load says how many fit.
  private double perSecond = 10_000;

  public RedisSystem(PeerSettings settings) {
    super("redis", settings);
  }

  @Override
  public String setting() {
    return "a master and one replica, appendfsync everysec, so that a write is acknowledged before"
        + " it is synced anywhere; redis-benchmark, connections to the master: "
        + connections();
  }

  @Override
  public void start() throws IOException, InterruptedException {
    findPrograms(
        List.of("redis-server", "redis-cli", "redis-benchmark"),
        "usr/bin",
        List.of(List.of("redis-server", "redis-tools", "libjemalloc2", "liblzf1")));
    Files.createDirectories(folder());
    String said = run(command("redis-server", List.of("--version")), SOON).output();
    version = said.replaceAll("(?s).*v=(\\S+).*", "$1");
    List<Integer> ports = NodeProcesses.freePorts(2);
    port = ports.getFirst();
    serve("master", port, List.of());
    serve("replica", ports.getLast(), List.of("--replicaof", "127.0.0.1", "" + port));
    runOnceServed(client("WAIT", "1", "0"));
  }

  private void serve(String name, int port, List<String> more) throws IOException {
    Path data = Files.createDirectories(folder().resolve(name));
    List<String> options = new ArrayList<>();
    options.addAll(List.of("--port", "" + port, "--bind", "127.0.0.1", "--dir", "" + data));
    options.addAll(List.of("--appendonly", "yes", "--appendfsync", "everysec", "--save", ""));
    options.addAll(more);
    serve(name, command("redis-server", options));
  }

  private List<String> client(String... words) {
    List<String> arguments = new ArrayList<>(List.of("-e", "-p", "" + port));
    arguments.addAll(List.of(words));
    return command("redis-cli", arguments);
  }

  @Override
  public void fill(LoadPlan load, LongConsumer loaded) throws IOException, InterruptedException {
    runOnceServed(client("EVAL", FILL, "0", "" + load.keys(), "" + load.valueSize()));
  }

  @Override
  public LoadResult load(OperationType work, LoadPlan load)
      throws IOException, InterruptedException {
    String test = work == OperationType.PUT ? "set" : "get";
    double seconds = load.duration().toNanos() / 1e9;
    long requests = Math.max(connections(), (long) (perSecond * seconds));
    List<String> options = new ArrayList<>(List.of("-p", "" + port, "--csv", "-t", test));
    options.addAll(List.of("-c", "" + connections(), "-n", "" + requests));
    options.addAll(List.of("-r", "" + load.keys(), "-d", "" + load.valueSize()));
    Ended ended = run(command("redis-benchmark", options), load.duration().plus(LONG));
    LoadResult result = ended.isDone() ? result(requests, ended.output()) : failed(load, ended);
    perSecond = Math.max(1000, result.perSecond());
    return result;
  }

  /// The last line: the test, then requests a second and milliseconds: average, lowest, p50, p95,
  /// p99 and highest.
  static LoadResult result(long requests, String csv) throws IOException {
    String last = csv.lines().reduce("", (_, line) -> line);
    String[] fields = last.replace("\"", "").split(",", -1);
    if (fields.length < 8) {
      throw new IOException(
          "redis-benchmark reported no latencies (Redis 6.2 or newer is required): " + last);
    }
    double perSecond = Double.parseDouble(fields[1]);
    return new LoadResult(
        requests,
        0,
        requests / perSecond,
        1e3 * Double.parseDouble(fields[4]),
        1e3 * Double.parseDouble(fields[6]),
        Double.NaN,
        1e3 * Double.parseDouble(fields[7]),
        Optional.empty());
  }
}
