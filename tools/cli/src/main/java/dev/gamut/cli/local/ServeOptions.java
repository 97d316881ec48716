package dev.gamut.cli.local;

import dev.gamut.server.config.Setting;
import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The flags of `gamut serve`, one for each [Setting], which validates the value.
final class ServeOptions {
  private final Map<Setting, String> flags = new EnumMap<>(Setting.class);

  Map<Setting, String> flags() {
    return flags;
  }

  private void set(Setting setting, @Nullable String value) {
    flags.compute(setting, (_, _) -> value);
  }

  @Option(
      names = "--seeds",
      paramLabel = "HOST[:PORT],...",
      description =
          "Nodes through which to find the cluster, usually the first three. Use the same"
              + " list on all nodes.")
  void seeds(String value) {
    set(Setting.SEEDS, value);
  }

  @Option(
      names = "--single-node",
      description = "Run a cluster of one node, and create it if the data directory is empty.")
  void singleNode(boolean isSet) {
    set(Setting.SINGLE_NODE, isSet ? "true" : null);
  }

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "The node's configuration file (JSON), instead of --seeds or --single-node.")
  void config(String value) {
    set(Setting.CONFIG, value);
  }

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description =
          "The host name or IP address at which other nodes and clients reach this node."
              + " Required with --seeds. Default with --single-node: localhost.")
  void host(String value) {
    set(Setting.HOST, value);
  }

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description =
          "The address to bind all ports to, such as 0.0.0.0. Default: --host, or 0.0.0.0"
              + " in the container image.")
  void listen(String value) {
    set(Setting.LISTEN, value);
  }

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port for clients and other nodes. Default: 7400.")
  void port(String value) {
    set(Setting.PORT, value);
  }

  @Option(
      names = "--http-port",
      paramLabel = "PORT",
      description = "The port for HTTP and gRPC. Default: --port plus 1.")
  void httpPort(String value) {
    set(Setting.HTTP_PORT, value);
  }

  @Option(
      names = "--redis-port",
      paramLabel = "PORT",
      description = "The port for Redis clients. Default: none.")
  void redisPort(String value) {
    set(Setting.REDIS_PORT, value);
  }

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description = "The node's zone, data center or region. Default: none.")
  void site(String value) {
    set(Setting.SITE, value);
  }

  @Option(
      names = "--data-directory",
      paramLabel = "DIR",
      description =
          "The node's data directory. Required with --seeds. Default with --single-node: data."
              + " Default in the container image: /data.")
  void dataDirectory(String value) {
    set(Setting.DATA_DIRECTORY, value);
  }

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description = "The memory limit in MiB. Default: derived from the host or container.")
  void memory(String value) {
    set(Setting.MEMORY, value);
  }

  @Option(
      names = "--loops",
      paramLabel = "N",
      description =
          "Number of event loops. Default: derived from the host or container at the"
              + " first start.")
  void loops(String value) {
    set(Setting.LOOPS, value);
  }

  @Option(
      names = "--tls",
      paramLabel = "FOLDER",
      description =
          "The directory with ca.crt, tls.crt and tls.key. Enables encryption and"
              + " authentication.")
  void tls(String value) {
    set(Setting.TLS, value);
  }

  @Option(
      names = "--tls-accept-plain",
      description =
          "Also accept unencrypted, unauthenticated connections, while enabling TLS on a"
              + " running cluster.")
  void tlsAcceptPlain(boolean isSet) {
    set(Setting.TLS_ACCEPT_PLAIN, isSet ? "true" : null);
  }

  @Option(
      names = "--allowed-origins",
      paramLabel = "ORIGIN,...",
      description = "Web origins that may use the HTTP API (CORS). Default: none.")
  void allowedOrigins(String value) {
    set(Setting.ALLOWED_ORIGINS, value);
  }

  @Option(
      names = "--log-format",
      paramLabel = "FORMAT",
      description = "The log format: text or json. Default: text.")
  void logFormat(String value) {
    set(Setting.LOG_FORMAT, value);
  }

  @Option(
      names = "--shutdown-delay",
      paramLabel = "DURATION",
      description =
          "How long to keep serving after SIGTERM has failed the readiness check, such as"
              + " 5s. Default: 0.")
  void shutdownDelay(String value) {
    set(Setting.SHUTDOWN_DELAY, value);
  }
}
