package dev.gamut.server;

import ch.qos.logback.classic.LoggerContext;
import dev.gamut.base.LogLine;
import dev.gamut.base.TestMode;
import dev.gamut.base.Text;
import dev.gamut.gateway.http.HttpGateway;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.iosystem.network.JvmDnsCache;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.node.NodeRemovedException;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.log.NodeLog;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A node as a process of its own: `Main` with the arguments of [NodeOptions], and `--links FOLDER`
/// where the network between sites is only played ([SiteLinksFileWatcher]).
///
/// Exit codes: 0 stopped when asked to, or removed from the cluster; 2 the configuration or the
/// data directory is not usable, or the JVM is in [TestMode]; 70 the node found itself or its disk
/// wrong, and halted.
public final class Main {
  private static final Logger LOG = LoggerFactory.getLogger(Main.class);
  private static final int DONE = 0;
  private static final int UNUSABLE = 2;
  private static final int UNREPLICATED = 4;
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
    boolean hasLinks = given.size() >= 2 && given.get(given.size() - 2).equals("--links");
    if (given.isEmpty()) {
      System.err.println("usage: OPTION VALUE... [--links DIRECTORY]; see gamut serve --help");
      System.exit(UNUSABLE);
    }
    if (TestMode.ENABLED) {
      System.err.println(
          "the node cannot start: test mode allows injected bugs; remove "
              + TestMode.OPTION
              + " from the JVM options, including JAVA_TOOL_OPTIONS and JDK_JAVA_OPTIONS");
      System.exit(UNUSABLE);
    }
    JvmDnsCache.shorten();
    try {
      run(
          NodeOptions.parse(hasLinks ? given.subList(0, given.size() - 2) : given),
          hasLinks ? Path.of(given.getLast()) : null);
    } catch (IOException | RuntimeException | Error e) {
      // After an uncaught error, the node's other threads would keep the process alive.
      failStart(e);
    }
  }

  @SuppressWarnings("SystemOut") // The log may be a file.
  private static void failStart(Throwable cause) {
    String reason =
        cause instanceof AccessDeniedException
            ? Text.format(
                "permission denied: %s; the node's user (%s) needs access to it, and must own the"
                    + " data directory",
                cause.getMessage(), ProcessHandle.current().info().user().orElse("see `id -u`"))
            : cause.getMessage();
    LOG.error(
        LogLine.of("start-failed", "reason", reason), cause instanceof IOException ? null : cause);
    closeLog();
    System.err.println("the node cannot start: " + reason);
    ImmediateExit.with(UNUSABLE);
  }

  private static void run(NodeOptions options, @Nullable Path linksFolder) throws IOException {
    NodeConfig config = options.read();
    if (options.discoversIdentity()) {
      DurableFile.createFolder(config.dataDirectory());
    } else {
      // The log may lie below it.
      NodeIdentityFile.makeDirectory(config.dataDirectory());
    }
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      LOG_FILE.set(
          NodeLog.open(context, config.log(), config.process().logFormat(), config.tls() != null));
    }
    logSkippedAotCache(MemoryPlan.of(config));
    skipArmeriaProbes(config);
    Thread.ofPlatform().daemon().name("prepare").start(HttpGateway::prepare);
    SiteLinkEmulation links =
        linksFolder == null
            ? SiteLinkEmulation.NONE
            : SiteLinksFileWatcher.start(linksFolder, config.self().site(), config.members());
    NodeRunner runner = new NodeRunner(options, links, Main::halt, Main::failStart);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  LOG.info(LogLine.of("stopping"));
                  runner.stop();
                  LOG.info(LogLine.of("stopped"));
                  closeLog();
                  if (runner.hasUnreplicatedWrites()) {
                    ImmediateExit.with(UNREPLICATED);
                  }
                },
                "shutdown"));
    runner.start();
  }

  private static void logSkippedAotCache(MemoryPlan memory) {
    Long bytes = Long.getLong(MemoryPlan.SKIPPED_AOT_CACHE_PROPERTY);
    if (bytes != null) {
      LOG.info(
          LogLine.of(
              "aot-cache-skipped",
              "bytes",
              bytes,
              "bytesMax",
              memory.aotCacheBytesMax(),
              "reason",
              "the class cache does not fit the memory limit, so the node starts more slowly"));
    }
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
    ImmediateExit.with(isRemoved ? DONE : HALTED);
  }
}
