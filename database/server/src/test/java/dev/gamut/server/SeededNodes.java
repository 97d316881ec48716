package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.server.config.ConfigException;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.config.ServeSetting;
import dev.gamut.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Nodes in this process that are started as by `gamut serve --seeds`, on loopback ports.
final class SeededNodes implements AutoCloseable {
  private static final int COUNT = 4;
  private static final int PORTS_EACH = 3;

  private final Path folder;
  private final List<Integer> ports = new ArrayList<>();
  private final Map<Integer, Running> running = new TreeMap<>();
  private final Map<Integer, String> listenHosts = new ConcurrentHashMap<>();
  private final Map<Integer, SiteLinkEmulation> links = new TreeMap<>();
  private final List<Throwable> failures = new CopyOnWriteArrayList<>();

  private record Running(NodeRunner runner, Thread starter) {}

  SeededNodes(Path folder) throws IOException {
    this.folder = folder;
    while (ports.size() < COUNT * PORTS_EACH) {
      ports.add(FreePorts.next());
    }
  }

  String address(int index) {
    return "127.0.0.1:" + ports.get(index * PORTS_EACH);
  }

  int httpPort(int index) {
    return ports.get(index * PORTS_EACH + 1);
  }

  int redisPort(int index) {
    return ports.get(index * PORTS_EACH + 2);
  }

  Path data(int index) {
    return folder.resolve("data" + index);
  }

  /// Makes [#isolate] possible; call it before the nodes start.
  void simulateLinks() {
    Map<String, String> sites = new TreeMap<>();
    for (int i = 0; i < COUNT; i++) {
      sites.put(address(i), address(i));
    }
    for (int i = 0; i < COUNT; i++) {
      links.put(i, new SiteLinkEmulation(address(i), sites));
    }
  }

  /// Drops all messages between one node and the others. Clients still reach every node.
  void isolate(int index) {
    SiteLinkEmulation.Condition cut = new SiteLinkEmulation.Condition(0, true);
    Map<String, SiteLinkEmulation.Condition> toAll = new TreeMap<>();
    links.keySet().forEach(other -> toAll.put(address(other), cut));
    links.forEach((node, own) -> own.become(node == index ? toAll : Map.of(address(index), cut)));
  }

  /// Drops all messages between two nodes.
  void cut(int first, int second) {
    SiteLinkEmulation.Condition cut = new SiteLinkEmulation.Condition(0, true);
    Objects.requireNonNull(links.get(first)).become(Map.of(address(second), cut));
    Objects.requireNonNull(links.get(second)).become(Map.of(address(first), cut));
  }

  void heal() {
    links.values().forEach(own -> own.become(Map.of()));
  }

  /// Starts a node in the background, with the first three as seeds unless it is a single node.
  void start(int index, Map<ServeSetting, String> more) throws ConfigException {
    Map<ServeSetting, String> flags = new EnumMap<>(ServeSetting.class);
    flags.put(ServeSetting.HOST, "127.0.0.1");
    flags.put(ServeSetting.PORT, ports.get(index * PORTS_EACH).toString());
    flags.put(ServeSetting.HTTP_PORT, Integer.toString(httpPort(index)));
    flags.put(ServeSetting.REDIS_PORT, Integer.toString(redisPort(index)));
    flags.put(ServeSetting.DATA_DIRECTORY, data(index).toString());
    flags.put(ServeSetting.MEMORY, "400");
    if (!more.containsKey(ServeSetting.SINGLE_NODE)) {
      flags.put(ServeSetting.SEEDS, String.join(",", address(0), address(1), address(2)));
    }
    flags.putAll(more);
    listenHosts.put(index, more.getOrDefault(ServeSetting.LISTEN, "127.0.0.1"));
    NodeRunner runner =
        new NodeRunner(
            NodeOptions.of(flags, Map.of()),
            links.getOrDefault(index, SiteLinkEmulation.NONE),
            (_, cause) -> failures.add(cause),
            failures::add);
    running.put(index, new Running(runner, Thread.ofPlatform().start(() -> run(index, runner))));
  }

  private void run(int index, NodeRunner runner) {
    try {
      Files.createDirectories(data(index));
      runner.start();
    } catch (InterruptedIOException _) {
      // The test has stopped the node during discovery.
    } catch (IOException | RuntimeException e) {
      failures.add(e);
    }
  }

  /// Starts a node that must not start, and returns the reason.
  String startRejected(int index, Map<ServeSetting, String> more) throws ConfigException {
    start(index, more);
    Thread starter = Objects.requireNonNull(running.get(index)).starter();
    while (starter.isAlive()) {
      LockSupport.parkNanos(1_000_000);
    }
    assertFalse(failures.isEmpty(), "the node has started");
    stop(index);
    return String.valueOf(failures.removeFirst().getMessage());
  }

  /// Starts the first nodes and waits until they are ready.
  void startAll(int count, Map<ServeSetting, String> more) throws ConfigException {
    for (int i = 0; i < count; i++) {
      start(i, more);
    }
    for (int i = 0; i < count; i++) {
      awaitMode(i, "serving");
    }
  }

  void stop(int index) {
    Running node = running.remove(index);
    if (node == null) {
      return;
    }
    if (probe(index, "/health").contains("discovering")) {
      node.starter().interrupt();
    }
    while (node.starter().isAlive()) {
      LockSupport.parkNanos(1_000_000);
    }
    node.runner().stop();
  }

  /// Stops a node as SIGTERM does, without waiting for its start to finish.
  void terminate(int index) {
    Objects.requireNonNull(running.get(index)).runner().stop();
  }

  /// Stops a node and gives it an empty data directory.
  void wipe(int index) throws IOException {
    stop(index);
    Files.move(data(index), Files.createTempDirectory(folder, "lost").resolve("data"));
  }

  /// Returns the status and body of a GET without TLS, or an empty string if the port is closed.
  String probe(int index, String path) {
    return request(index, path, "");
  }

  /// Like [#probe], but sends a POST unless the body is empty.
  String request(int index, String path, String body) {
    try {
      URI uri =
          URI.create(
              "http://"
                  + listenHosts.getOrDefault(index, "127.0.0.1")
                  + ":"
                  + httpPort(index)
                  + path);
      HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      http.setReadTimeout(30_000);
      if (!body.isEmpty()) {
        http.setDoOutput(true);
        http.setRequestProperty("content-type", "application/json");
        http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
      }
      int status = http.getResponseCode();
      InputStream in = status < 400 ? http.getInputStream() : http.getErrorStream();
      String response = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      http.disconnect();
      return status + " " + response;
    } catch (SocketTimeoutException e) {
      throw new AssertionError("no response to " + path, e);
    } catch (IOException _) {
      return "";
    }
  }

  void awaitMode(int index, String mode) {
    await(() -> probe(index, "/readyz").contains("\"" + mode + "\""));
  }

  /// Fails as soon as a node does.
  void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (!failures.isEmpty()) {
        throw new AssertionError(failures.getFirst().getMessage(), failures.getFirst());
      }
      assertFalse(Thread.currentThread().isInterrupted(), "the test has timed out");
      LockSupport.parkNanos(20_000_000);
    }
  }

  NodeConfig identity(int index) throws IOException {
    return NodeConfigFile.read(data(index).resolve(NodeOptions.IDENTITY_FILE));
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::stop);
  }
}
