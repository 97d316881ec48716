package dev.gamut.cli.local;

import dev.gamut.server.config.ServeSetting;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The flags of `gamut serve`, one for each [ServeSetting], which validates the value.
final class ServeOptions {
  @Option(
      names = "--seeds",
      paramLabel = "HOST[:PORT],...",
      description =
          "Nodes through which to find the cluster, usually the first three. Use the same"
              + " list on all nodes.")
  private @Nullable String seeds;

  @Option(
      names = "--single-node",
      description = "Run a cluster of one node, and create it if the data directory is empty.")
  private boolean singleNode;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The node's configuration file (JSON), instead of --seeds or --single-node.")
  private @Nullable String config;

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description =
          "The host name or IP address at which other nodes and clients reach this node."
              + " Required with --seeds. Default with --single-node: localhost.")
  private @Nullable String host;

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description =
          "The address to bind all ports to, such as 0.0.0.0. Default: --host, or 0.0.0.0"
              + " in the container image.")
  private @Nullable String listen;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port for clients and other nodes. Default: 7400.")
  private @Nullable String port;

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description = "The port for HTTP and gRPC. Default: --port plus 1.")
  private @Nullable String httpPort;

  @Option(
      names = "--moved-from",
      paramLabel = "HOST[:PORT]",
      description =
          "The node's previous address, for the first start after its host or port has changed."
              + " Never use it for a copy of a data directory whose cluster still exists.")
  private @Nullable String movedFrom;

  @Option(
      names = "--redis-port",
      paramLabel = "PORT",
      description = "The port for Redis clients. Default: none.")
  private @Nullable String redisPort;

  @Option(
      names = "--redis-databases",
      paramLabel = "TABLE,...",
      description =
          "The tables that Redis clients see as databases 0, 1 and so on. Must be the same on all"
              + " nodes. Default: redis, and redis-1 to redis-15.")
  private @Nullable String redisDatabases;

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description = "The node's zone, data center or region. Default: none.")
  private @Nullable String site;

  @Option(
      names = "--data-directory",
      paramLabel = "DIR",
      description =
          "The node's data directory. Required with --seeds. Default with --single-node: data."
              + " Default in the container image: /data.")
  private @Nullable String dataDirectory;

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description = "The memory limit in MiB. Default: derived from the host or container.")
  private @Nullable String memory;

  @Option(
      names = "--loops",
      paramLabel = "N",
      description =
          "Number of event loops. Default: derived from the host or container at the"
              + " first start.")
  private @Nullable String loops;

  @Option(
      names = "--tls",
      paramLabel = "DIR",
      description =
          "The directory with ca.crt, tls.crt and tls.key. Enables encryption and"
              + " authentication.")
  private @Nullable String tls;

  @Option(
      names = "--tls-accept-plain",
      description =
          "Also accept unencrypted, unauthenticated connections, while enabling TLS on a"
              + " running cluster.")
  private boolean tlsAcceptPlain;

  @Option(
      names = "--allowed-origins",
      paramLabel = "ORIGIN,...",
      description = "Web origins that may use the HTTP API (CORS). Default: none.")
  private @Nullable String allowedOrigins;

  @Option(
      names = "--log-file",
      paramLabel = "FILE",
      description = "Log to this file, and rotate it. Default: standard output.")
  private @Nullable String logFile;

  @Option(
      names = "--log-file-size",
      paramLabel = "MIB",
      description = "The size in MiB at which the log file is rotated. Default: 16.")
  private @Nullable String logFileSize;

  @Option(
      names = "--log-file-count",
      paramLabel = "N",
      description = "Number of log files to retain, including the current one. Default: 8.")
  private @Nullable String logFileCount;

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "The log format: text or json. Default: text.")
  private @Nullable String logFormat;

  @Option(
      names = "--shutdown-delay",
      paramLabel = "DURATION",
      description =
          "How long to keep serving after SIGTERM, while the readiness check fails, such as"
              + " 5s. Default: 0.")
  private @Nullable String shutdownDelay;

  /// Returns the flags that were given.
  Map<ServeSetting, String> flags() {
    Map<ServeSetting, String> flags = new EnumMap<>(ServeSetting.class);
    put(flags, ServeSetting.SEEDS, seeds);
    put(flags, ServeSetting.SINGLE_NODE, singleNode ? "true" : null);
    put(flags, ServeSetting.CONFIG, config);
    put(flags, ServeSetting.HOST, host);
    put(flags, ServeSetting.LISTEN, listen);
    put(flags, ServeSetting.PORT, port);
    put(flags, ServeSetting.HTTP_PORT, httpPort);
    put(flags, ServeSetting.MOVED_FROM, movedFrom);
    put(flags, ServeSetting.REDIS_PORT, redisPort);
    put(flags, ServeSetting.REDIS_DATABASES, redisDatabases);
    put(flags, ServeSetting.SITE, site);
    put(flags, ServeSetting.DATA_DIRECTORY, dataDirectory);
    put(flags, ServeSetting.MEMORY, memory);
    put(flags, ServeSetting.LOOPS, loops);
    put(flags, ServeSetting.TLS, tls);
    put(flags, ServeSetting.TLS_ACCEPT_PLAIN, tlsAcceptPlain ? "true" : null);
    put(flags, ServeSetting.ALLOWED_ORIGINS, allowedOrigins);
    put(flags, ServeSetting.LOG_FILE, logFile);
    put(flags, ServeSetting.LOG_FILE_SIZE, logFileSize);
    put(flags, ServeSetting.LOG_FILE_COUNT, logFileCount);
    put(flags, ServeSetting.LOG_FORMAT, logFormat);
    put(flags, ServeSetting.SHUTDOWN_DELAY, shutdownDelay);
    return flags;
  }

  private static void put(
      Map<ServeSetting, String> flags, ServeSetting setting, @Nullable String value) {
    if (value != null) {
      flags.put(setting, value);
    }
  }
}
