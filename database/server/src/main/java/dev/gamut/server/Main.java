package dev.gamut.server;

import ch.qos.logback.classic.LoggerContext;
import dev.gamut.base.LogLine;
import dev.gamut.base.TestMode;
import dev.gamut.node.NodeRemovedException;
import dev.gamut.real.network.SiteLinks;
import dev.gamut.server.config.FileDescriptorPlan;
import dev.gamut.server.config.Host;
import dev.gamut.server.config.LogConfig;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeConfigFile;
import dev.gamut.server.http.HttpGateway;
import dev.gamut.server.log.NodeLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node as a process of its own: `Main --config FILE`, and `--links FOLDER` where the network
/// between sites is only played ([SiteLinksFollower]).
///
/// Exit codes: 0 stopped when asked to, or removed from the cluster; 2 the configuration or the
/// data directory is not usable, or the JVM is in [TestMode]; 70 the node found itself or its disk
/// wrong, and halted.
public final class Main {
  private static final Logger LOG = LoggerFactory.getLogger(Main.class);
  private static final int DONE = 0;
  private static final int UNUSABLE = 2;
  private static final int HALTED = 70;

  /// For whoever ends this process, so that its last words are written.
  private static final AtomicReference<@Nullable NodeLog> LOG_FILE = new AtomicReference<>();

  private Main() {}

  private static void closeLog() {
    NodeLog open = LOG_FILE.getAndSet(null);
    if (open != null) {
      open.close();
    }
  }

  @SuppressWarnings("SystemOut") // Before the log is open, standard error is what people see.
  public static void main(String[] arguments) {
    List<String> given = List.of(arguments);
    boolean hasLinks = given.size() == 4 && given.get(2).equals("--links");
    if ((given.size() != 2 && !hasLinks) || !given.getFirst().equals("--config")) {
      System.err.println("usage: --config FILE [--links DIRECTORY]");
      System.exit(UNUSABLE);
    }
    if (TestMode.ENABLED) {
      System.err.println(
          "the node cannot start: test mode allows injected bugs; remove "
              + TestMode.OPTION
              + " from the JVM options, including JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS");
      System.exit(UNUSABLE);
    }
    try {
      run(NodeConfigFile.read(Path.of(given.get(1))), hasLinks ? Path.of(given.get(3)) : null);
    } catch (IOException | RuntimeException e) {
      LOG.error(
          LogLine.of("start-failed", "reason", e.getMessage()),
          e instanceof RuntimeException ? e : null);
      closeLog();
      System.err.println("the node cannot start: " + e.getMessage());
      System.exit(UNUSABLE);
    }
  }

  private static void run(NodeConfig config, @Nullable Path linksFolder) throws IOException {
    // The log may lie below it.
    NodeIdentityFile.makeDirectory(config.dataDirectory());
    LogConfig log = config.log();
    if (log != null && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      LOG_FILE.set(NodeLog.open(context, log, config.tls() != null));
    }
    LOG.info(starts(config));
    skipArmeriaProbes(config);
    Thread.ofPlatform().daemon().name("prepare").start(HttpGateway::prepare);
    SiteLinks links =
        linksFolder == null
            ? SiteLinks.NONE
            : SiteLinksFollower.start(linksFolder, config.self().site(), config.members());
    DirectoryStorage storage = DirectoryStorage.production(config);
    logFileDescriptors(FileDescriptorPlan.of(config, storage.journal()));
    memoryWarnings(config.memoryMebibytes(), config.loops(), Host.current()).forEach(LOG::warn);
    NodeProcess node = new NodeProcess(config, storage, links, Main::halt);
    node.start();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  LOG.info(LogLine.of("stopping"));
                  node.stop();
                  LOG.info(LogLine.of("stopped"));
                  closeLog();
                },
                "shutdown"));
  }

  /// By default, Armeria reads the version of every Netty jar, and loads and tests OpenSSL even if
  /// no port uses TLS. The properties are global, so an embedded node does not set them.
  private static void skipArmeriaProbes(NodeConfig config) {
    Properties properties = System.getProperties();
    properties.putIfAbsent("com.linecorp.armeria.warnNettyVersions", "false");
    if (config.tls() == null) {
      properties.putIfAbsent("com.linecorp.armeria.tlsEngineType", "JDK");
    }
  }

  private static void logFileDescriptors(FileDescriptorPlan plan) {
    LOG.info(
        LogLine.of(
            "connection-limits",
            "fileDescriptors",
            plan.limit(),
            "native",
            plan.clients(),
            "http",
            plan.http(),
            "redis",
            plan.redis()));
    if (!plan.isSufficient()) {
      LOG.warn(
          LogLine.of(
              "file-limit-low",
              "fileDescriptors",
              plan.limit(),
              "reason",
              "the journal and the store can run out of file descriptors under load",
              "help",
              "raise the limit to 65536: ulimit -n, or LimitNOFILE of systemd"));
    }
  }

  static List<String> memoryWarnings(int memoryMebibytes, int loops, Host host) {
    List<String> warnings = new ArrayList<>();
    long needed = MemoryPlan.of(memoryMebibytes, loops).totalBytes() >> 20;
    if (needed > memoryMebibytes) {
      warnings.add(
          LogLine.of(
              "memory-limit-low",
              "memoryMebibytes",
              memoryMebibytes,
              "reason",
              "this node needs at least " + needed + " MiB, and uses that much regardless",
              "help",
              "raise memoryMebibytes, and the container's memory limit with it"));
    }
    long available = host.memoryBytes() >> 20;
    if (needed > available) {
      warnings.add(
          LogLine.of(
              "memory-limit-high",
              "hostMebibytes",
              available,
              "reason",
              "this node grows to " + needed + " MiB, more than its host or container allows",
              "help",
              "lower memoryMebibytes, or raise the container's memory limit"));
    }
    return warnings;
  }

  private static String starts(NodeConfig config) {
    return LogLine.of(
        "start",
        "node",
        config.nodeId(),
        "cluster",
        config.clusterName(),
        "process",
        ProcessHandle.current().pid(),
        "frames",
        config.self().frameAddress(),
        "http",
        config.self().httpAddress(),
        "data",
        config.dataDirectory(),
        "loops",
        config.loops(),
        "memoryMebibytes",
        config.memoryMebibytes(),
        "java",
        Runtime.version());
  }

  /// Nothing more may be done in this process: not even its shutdown hooks. A node that was removed
  /// ends as one that was asked to, or else systemd would start it again and again.
  private static void halt(String where, Throwable cause) {
    boolean isRemoved = cause instanceof NodeRemovedException;
    if (isRemoved) {
      LOG.info(LogLine.of("removed", "reason", cause.getMessage()));
    } else {
      LOG.error(LogLine.of("halt", "where", where, "reason", cause), cause);
    }
    closeLog();
    Runtime.getRuntime().halt(isRemoved ? DONE : HALTED);
  }
}
