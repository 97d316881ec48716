package dev.gamut.server.config;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.gateway.redis.RedisConfig;
import dev.gamut.iosystem.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Reads and writes a [NodeConfig] as JSON:
///
///     {
///       "clusterId": "00c0ffee00c0ffee",
///       "nodeId": 1,
///       "nodes": [
///         {"id": 1, "host": "127.0.0.1", "port": 7400, "httpPort": 7401, "site": "eu"},
///         …
///       ],
///       "dataDirectory": "/var/lib/gamut",
///       "loops": 1,
///       "memoryMebibytes": 1024,
///       "log": {"file": "/var/log/gamut/node.log", "fileSizeMebibytes": 16, "fileCount": 8},
///       "allowedOrigins": ["https://app.example.com"],
///       "tls": {"directory": "tls", "acceptPlain": false},
///       "redis": {"port": 7410, "databases": ["locks", "cache"]},
///       "listen": "0.0.0.0",
///       "logFormat": "json",
///       "shutdownDelay": "5s"
///     }
///
/// Every field must be there and no other: a misspelt name is an error, never a silent default.
/// Only these may be left out: `site`, when the cluster has none; `log`, when the node logs to its
/// standard output; `allowedOrigins`, when no web page uses it; and `tls`, when connections are not
/// encrypted, or its `acceptPlain`, when no others are taken; `redis`, when no Redis client uses
/// it, or its `databases`; and the last three, see [ProcessConfig]. Without `memoryMebibytes` and
/// `loops`, the node is sized for its [HostResources], except that an existing data directory keeps
/// its loops. Relative paths are relative to the file. Some keys have [KeyAliases].
public final class NodeConfigFile {
  private static final String LOOPS = "loops";
  private static final String MEMORY = "memoryMebibytes";
  private static final String LOG = "log";
  private static final String SITE = "site";
  private static final String ORIGINS = "allowedOrigins";
  private static final String TLS = "tls";
  private static final String REDIS = "redis";
  private static final String DATABASES = "databases";
  private static final String ACCEPT_PLAIN = "acceptPlain";

  private static final String LISTEN = "listen";
  private static final String LOG_FORMAT = "logFormat";
  private static final String SHUTDOWN_DELAY = "shutdownDelay";

  private NodeConfigFile() {}

  public static NodeConfig read(Path file) throws IOException {
    return read(file, HostResources::current);
  }

  /// @param host is queried only if the file omits a setting
  static NodeConfig read(Path file, Supplier<HostResources> host) throws IOException {
    return read(ConfigJsonFields.read(file), host);
  }

  static NodeConfig read(ConfigJsonFields fields, Supplier<HostResources> host) throws IOException {
    Path file = fields.file();
    KeyAliases.replace(fields);
    fields.allow(
        List.of(
            "clusterId",
            "nodeId",
            "nodes",
            "dataDirectory",
            LOOPS,
            MEMORY,
            LOG,
            ORIGINS,
            TLS,
            REDIS,
            LISTEN,
            LOG_FORMAT,
            SHUTDOWN_DELAY));
    List<MemberAddress> members = new ArrayList<>();
    Path folder = file.toAbsolutePath().getParent();
    try {
      for (ConfigJsonFields node : fields.list("nodes")) {
        members.add(readMember(node));
      }
      long clusterId = clusterId(fields);
      NodeId nodeId = new NodeId(fields.integer("nodeId"));
      Path data = beside(folder, fields.text("dataDirectory"));
      int memory =
          fields.has(MEMORY)
              ? fields.integer(MEMORY)
              : host.get().sharedBy(nodesOnHost(nodeId, members)).defaultMemoryMebibytes();
      int loops =
          fields.has(LOOPS)
              ? fields.integer(LOOPS)
              : StoredLoopCount.read(data).orElseGet(() -> host.get().defaultLoops(memory));
      return new NodeConfig(
          clusterId,
          nodeId,
          members,
          data,
          loops,
          memory,
          fields.has(LOG) ? readLog(fields.object(LOG), folder) : null,
          fields.has(ORIGINS) ? new AllowedOrigins(fields.texts(ORIGINS)) : AllowedOrigins.NONE,
          fields.has(TLS) ? readTls(fields.object(TLS), folder) : null,
          fields.has(REDIS) ? readRedis(fields.object(REDIS)) : null,
          readProcess(fields));
    } catch (IllegalArgumentException wrong) {
      throw new ConfigException(file + ": " + wrong.getMessage(), wrong);
    }
  }

  private static ProcessConfig readProcess(ConfigJsonFields fields) throws ConfigException {
    return new ProcessConfig(
        fields.has(LISTEN) ? fields.text(LISTEN) : null,
        ProcessConfig.LogFormat.parse(fields.has(LOG_FORMAT) ? fields.text(LOG_FORMAT) : "text"),
        ProcessConfig.parseDelay(fields.has(SHUTDOWN_DELAY) ? fields.text(SHUTDOWN_DELAY) : "0"));
  }

  private static void writeProcess(ProcessConfig process, ObjectNode root) {
    if (process.listen() != null) {
      root.put(LISTEN, process.listen());
    }
    if (process.logFormat() != ProcessConfig.DEFAULT.logFormat()) {
      root.put(LOG_FORMAT, Text.label(process.logFormat()));
    }
    Duration delay = process.shutdownDelay();
    if (!delay.isZero()) {
      boolean isWhole = delay.toMillisPart() == 0;
      root.put(SHUTDOWN_DELAY, isWhole ? delay.toSeconds() + "s" : delay.toMillis() + "ms");
    }
  }

  private static Path beside(@Nullable Path folder, String path) {
    return folder == null ? Path.of(path) : folder.resolve(path).normalize();
  }

  private static LogConfig readLog(ConfigJsonFields log, @Nullable Path folder)
      throws ConfigException {
    log.allow(List.of("file", "fileSizeMebibytes", "fileCount"));
    return new LogConfig(
        beside(folder, log.text("file")),
        log.integer("fileSizeMebibytes"),
        log.integer("fileCount"));
  }

  private static TlsConfig readTls(ConfigJsonFields tls, @Nullable Path folder)
      throws ConfigException {
    tls.allow(List.of("directory", ACCEPT_PLAIN));
    return new TlsConfig(
        beside(folder, tls.text("directory")), tls.has(ACCEPT_PLAIN) && tls.bool(ACCEPT_PLAIN));
  }

  private static RedisConfig readRedis(ConfigJsonFields redis) throws ConfigException {
    redis.allow(List.of("port", DATABASES));
    return new RedisConfig(
        redis.integer("port"),
        redis.has(DATABASES) ? redis.texts(DATABASES) : RedisConfig.DATABASES);
  }

  /// What lies beside the file is named from there, so that the folder can be moved and copied.
  private static String named(Path path, @Nullable Path folder) {
    return folder != null && path.startsWith(folder)
        ? path.equals(folder) ? "." : folder.relativize(path).toString()
        : path.toString();
  }

  /// Returns how many members have the same host name as a node, including that node.
  private static int nodesOnHost(NodeId node, List<MemberAddress> members) {
    List<String> own =
        members.stream().filter(each -> each.id().equals(node)).map(MemberAddress::host).toList();
    return (int) members.stream().filter(each -> own.contains(each.host())).count();
  }

  public static void write(Path file, NodeConfig config) throws IOException {
    write(file, config, config.loops(), config.memoryMebibytes());
  }

  /// Writes a configuration with another size. A null is omitted, so that the node derives that
  /// setting from the host on which it starts.
  public static void write(
      Path file, NodeConfig config, @Nullable Integer loops, @Nullable Integer memoryMebibytes)
      throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    root.put("clusterId", config.clusterName());
    root.put("nodeId", config.nodeId().value());
    ArrayNode nodes = root.putArray("nodes");
    for (MemberAddress member : config.members()) {
      ObjectNode node = nodes.addObject();
      node.put("id", member.id().value());
      node.put("host", member.host());
      node.put("framePort", member.framePort());
      node.put("httpPort", member.httpPort());
      if (!member.site().isEmpty()) {
        node.put(SITE, member.site());
      }
    }
    root.put("dataDirectory", named(config.dataDirectory(), folder));
    if (loops != null) {
      root.put(LOOPS, loops);
    }
    if (memoryMebibytes != null) {
      root.put(MEMORY, memoryMebibytes);
    }
    LogConfig log = config.log();
    if (log != null) {
      ObjectNode written = root.putObject(LOG);
      written.put("file", named(log.file(), folder));
      written.put("fileMebibytesMax", log.fileMebibytesMax());
      written.put("filesMax", log.filesMax());
    }
    if (!config.allowedOrigins().origins().isEmpty()) {
      config.allowedOrigins().origins().forEach(root.putArray(ORIGINS)::add);
    }
    TlsConfig tls = config.tls();
    if (tls != null) {
      ObjectNode written = root.putObject(TLS);
      written.put("folder", named(tls.folder(), folder));
      written.put(ACCEPT_PLAIN, tls.acceptPlain());
    }
    RedisConfig redis = config.redis();
    if (redis != null) {
      ObjectNode written = root.putObject(REDIS).put("port", redis.port());
      if (!redis.databases().equals(RedisConfig.DATABASES)) {
        redis.databases().forEach(written.putArray(DATABASES)::add);
      }
    }
    writeProcess(config.process(), root);
    DurableFile.write(file, root.toPrettyString() + "\n");
  }

  /// Reads an element of "nodes", as in the layout above, after [KeyAliases#replace].
  ///
  /// @throws IllegalArgumentException when its values do not fit together
  public static MemberAddress readMember(ConfigJsonFields node) throws ConfigException {
    node.allow(List.of("id", "host", "port", "httpPort", SITE));
    return new MemberAddress(
        new NodeId(node.integer("id")),
        node.text("host"),
        node.integer("port"),
        node.integer("httpPort"),
        node.has(SITE) ? node.text(SITE) : "");
  }

  private static long clusterId(ConfigJsonFields fields) throws ConfigException {
    String text = fields.text("clusterId");
    if (!text.matches("[0-9a-f]{16}")) {
      throw fields.wrong("clusterId", "16 hexadecimal digits");
    }
    return Long.parseUnsignedLong(text, 16);
  }
}
