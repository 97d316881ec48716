package dev.gamut.server.config;

import dev.gamut.iosystem.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The [ServeSetting]s of one start. Flags override environment variables, which override the file.
///
/// With `--config`, that file gives the node its cluster and id. Otherwise the node discovers them
/// at its first start, and stores them in [#IDENTITY_FILE] in its data directory. Immutable.
public final class NodeOptions {
  /// A configuration file that contains only the identity and the known members.
  public static final String IDENTITY_FILE = "node.json";

  private static final int DEFAULT_PORT = 7400;
  private static final String IN_CONTAINER = "GAMUT_IN_CONTAINER";

  /// Specifies the file to use if it exists and the node has no other source of its identity. The
  /// systemd unit sets it, so that one unit serves nodes with seeds and nodes with a file.
  private static final String DEFAULT_CONFIG = "GAMUT_DEFAULT_CONFIG";

  private static final String CONTAINER_CONFIG = "/etc/gamut/node.json";

  private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.*]):([1-9][0-9]{0,4})");

  private final Map<ServeSetting, String> values;

  private NodeOptions(Map<ServeSetting, String> values) {
    this.values = values;
  }

  /// Combines flags with the environment, and applies the defaults.
  public static NodeOptions of(Map<ServeSetting, String> flags, Map<String, String> environment)
      throws ConfigException {
    Map<ServeSetting, String> values = new EnumMap<>(ServeSetting.class);
    for (ServeSetting setting : ServeSetting.values()) {
      String flag = flags.get(setting);
      String variable = environment.getOrDefault(setting.variable(), "");
      if (flag != null) {
        values.put(setting, setting.normalize(setting.flag(), flag));
      } else if (!variable.isBlank() && !isServiceLink(variable)) {
        values.put(setting, setting.normalize(setting.variable(), variable));
      }
    }
    values.remove(ServeSetting.SINGLE_NODE, "false");
    applyDefaults(values, environment);
    List<String> sources =
        List.of(ServeSetting.CONFIG, ServeSetting.SEEDS, ServeSetting.SINGLE_NODE).stream()
            .filter(values::containsKey)
            .map(each -> flags.containsKey(each) ? each.flag() : each.variable())
            .toList();
    if (sources.size() > 1) {
      throw new ConfigException(
          String.join(" and ", sources) + " are mutually exclusive: specify only one of them");
    }
    return new NodeOptions(values);
  }

  /// Kubernetes sets `GAMUT_PORT=tcp://…` in all pods if a Service is named `gamut`.
  private static boolean isServiceLink(String value) {
    return value.startsWith("tcp://");
  }

  private static void applyDefaults(
      Map<ServeSetting, String> values, Map<String, String> environment) throws ConfigException {
    boolean isInContainer = !environment.getOrDefault(IN_CONTAINER, "").isEmpty();
    boolean isSingle = values.containsKey(ServeSetting.SINGLE_NODE);
    boolean discovers = isSingle || values.containsKey(ServeSetting.SEEDS);
    String file = environment.getOrDefault(DEFAULT_CONFIG, isInContainer ? CONTAINER_CONFIG : "");
    // A file in an unreadable directory may exist, and reading it reports the missing permission.
    if (!discovers && !file.isBlank() && !Files.notExists(Path.of(file))) {
      values.putIfAbsent(ServeSetting.CONFIG, ServeSetting.CONFIG.normalize(DEFAULT_CONFIG, file));
    }
    if (values.containsKey(ServeSetting.CONFIG)) {
      return;
    }
    if (!isInContainer
        && !isSingle
        && discovers
        && !values.containsKey(ServeSetting.DATA_DIRECTORY)) {
      // Another working directory would look like a lost disk.
      throw new ConfigException("--seeds requires --data-directory");
    }
    Path data = Path.of(isInContainer ? "/data" : "data");
    values.putIfAbsent(ServeSetting.DATA_DIRECTORY, data.toAbsolutePath().toString());
    if (isInContainer) {
      values.putIfAbsent(ServeSetting.LISTEN, "0.0.0.0");
    }
    if (isSingle) {
      values.putIfAbsent(ServeSetting.HOST, "localhost");
    }
    String port = values.get(ServeSetting.PORT);
    if (port != null) {
      values.putIfAbsent(ServeSetting.HTTP_PORT, Integer.toString(Integer.parseInt(port) + 1));
    }
  }

  /// Parses the result of [#arguments]. The environment is not read.
  public static NodeOptions parse(List<String> arguments) throws ConfigException {
    Map<ServeSetting, String> flags = new EnumMap<>(ServeSetting.class);
    for (int i = 0; i < arguments.size(); i += 2) {
      String flag = arguments.get(i);
      ServeSetting setting =
          Arrays.stream(ServeSetting.values())
              .filter(each -> each.flag().equals(flag))
              .findFirst()
              .orElseThrow(() -> new ConfigException("unknown option " + flag));
      flags.put(setting, i + 1 < arguments.size() ? arguments.get(i + 1) : "");
    }
    return of(flags, Map.of());
  }

  /// Returns each setting as a flag followed by its value.
  public List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    values.forEach((setting, value) -> arguments.addAll(List.of(setting.flag(), value)));
    return arguments;
  }

  /// Returns a copy with a fixed memory limit. The derived one depends on the members, which may be
  /// discovered only after the JVM was sized.
  public NodeOptions withMemory(int mebibytes) {
    Map<ServeSetting, String> copy = new EnumMap<>(values);
    copy.put(ServeSetting.MEMORY, Integer.toString(mebibytes));
    return new NodeOptions(copy);
  }

  /// Returns whether the node discovers its identity instead of reading it from `--config`.
  public boolean discoversIdentity() {
    return !values.containsKey(ServeSetting.CONFIG);
  }

  /// Returns whether a flag or an environment variable specifies a setting.
  public boolean has(ServeSetting setting) {
    return values.containsKey(setting);
  }

  public boolean isSingleNode() {
    return values.containsKey(ServeSetting.SINGLE_NODE);
  }

  /// Returns whether [#read] gives the node's real cluster and id.
  public boolean hasIdentity() throws IOException {
    return !discoversIdentity() || DurableFile.exists(file());
  }

  /// Returns the seeds as sorted `host:port` addresses. The default port is that of this node.
  public List<String> seeds() throws ConfigException {
    String list = values.get(ServeSetting.SEEDS);
    TreeSet<String> seeds = new TreeSet<>();
    for (String seed : list == null ? new String[0] : list.split(",", -1)) {
      Matcher withPort = WITH_PORT.matcher(seed);
      boolean hasPort = withPort.matches();
      String host = ServeSetting.canonicalHost(hasPort ? withPort.group(1) : seed);
      int port = hasPort ? Integer.parseInt(withPort.group(2)) : port();
      if (!host.matches("[\\w.-]+|\\[[0-9a-f:]+]") || (hasPort && port > 0xffff)) {
        throw new ConfigException("the seed '" + seed + "' is not of the form HOST or HOST:PORT");
      }
      seeds.add(host + ":" + port);
    }
    return List.copyOf(seeds);
  }

  /// Returns whether `--moved-from` specifies an address.
  ///
  /// @param ownPort the port of a value that is only a host
  public boolean hasMovedFrom(String address, int ownPort) {
    String given = values.get(ServeSetting.MOVED_FROM);
    return given != null
        && (address.equalsIgnoreCase(given) || address.equalsIgnoreCase(given + ":" + ownPort));
  }

  /// Returns the members without the overrides of this node's address, which other nodes do not
  /// have. If the file is incomplete without them, they apply.
  public List<MemberAddress> membersInFile() throws IOException {
    Map<ServeSetting, String> rest = new EnumMap<>(values);
    rest.keySet()
        .removeAll(EnumSet.of(ServeSetting.HOST, ServeSetting.PORT, ServeSetting.HTTP_PORT));
    try {
      return new NodeOptions(rest).read().members();
    } catch (ConfigException _) {
      return read().members();
    }
  }

  private boolean acceptsPlain() {
    return Boolean.parseBoolean(values.get(ServeSetting.TLS_ACCEPT_PLAIN));
  }

  private int port() {
    return Integer.parseInt(values.getOrDefault(ServeSetting.PORT, Integer.toString(DEFAULT_PORT)));
  }

  private Path dataDirectory() {
    return Path.of(Objects.requireNonNull(values.get(ServeSetting.DATA_DIRECTORY)));
  }

  private Path file() {
    String config = values.get(ServeSetting.CONFIG);
    return config == null ? dataDirectory().resolve(IDENTITY_FILE) : Path.of(config);
  }

  /// Returns the configuration. Unless [#hasIdentity], its cluster and id are placeholders.
  public NodeConfig read() throws IOException {
    List<String> seeds = seeds();
    ConfigJsonFields fields = hasIdentity() ? ConfigJsonFields.read(file()) : placeholder(seeds);
    KeyAliases.replace(fields);
    if (fields.node() instanceof ObjectNode root) {
      if (has(ServeSetting.LOG_FILE) && !root.has("log")) {
        override(
            root, ServeSetting.LOG_FILE_SIZE, Integer.toString(LogConfig.FILE_MEBIBYTES_DEFAULT));
        override(root, ServeSetting.LOG_FILE_COUNT, Integer.toString(LogConfig.FILES_DEFAULT));
      }
      values.forEach((setting, value) -> override(root, setting, value));
      for (ServeSetting limit : List.of(ServeSetting.LOG_FILE_SIZE, ServeSetting.LOG_FILE_COUNT)) {
        if (has(limit) && !root.path("log").has("file")) {
          throw new ConfigException(limit.flag() + " requires --log-file");
        }
      }
      if (acceptsPlain() && !root.path("tls").has("directory")) {
        throw new ConfigException("--tls-accept-plain requires --tls");
      }
      if (has(ServeSetting.REDIS_DATABASES) && !root.path("redis").has("port")) {
        throw new ConfigException("--redis-databases requires --redis-port");
      }
    }
    // An invalid value may not come from the file.
    boolean isOnlyFile = !discoversIdentity() && values.size() == 1;
    try {
      return NodeConfigFile.read(fields, HostResources::current);
    } catch (ConfigException e) {
      if (isOnlyFile || !(e.getCause() instanceof IllegalArgumentException cause)) {
        throw e;
      }
      String reason = String.valueOf(cause.getMessage());
      throw new ConfigException(
          "invalid setting: " + (hasIdentity() ? reason : reason.replace("n1", "this node")), e);
    }
  }

  private ConfigJsonFields placeholder(List<String> seeds) throws IOException {
    if (DurableFile.exists(dataDirectory().resolve(StoredLoopCount.FILE))) {
      throw new ConfigException(
          dataDirectory()
              + " belongs to a node that was started with a configuration file: start it with"
              + " --config FILE, or specify an empty --data-directory");
    }
    if (seeds.isEmpty() && !isSingleNode()) {
      throw new ConfigException(
          "the node does not know its cluster: specify --single-node, or --host NAME with --seeds"
              + " HOST,HOST,HOST, or --config FILE");
    }
    if (!values.containsKey(ServeSetting.HOST)) {
      throw new ConfigException(
          "--seeds requires --host, the name at which other nodes reach this one");
    }
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    root.put("clusterId", "0000000000000001").put("nodeId", 1);
    ObjectNode self = root.putArray("nodes").addObject();
    self.put("id", 1).put("port", DEFAULT_PORT).put("httpPort", DEFAULT_PORT + 1);
    return new ConfigJsonFields(file(), "", root);
  }

  private void override(ObjectNode root, ServeSetting setting, String value) {
    String key = setting.key();
    int dot = key.indexOf('.');
    boolean isUnused =
        setting == ServeSetting.TLS_ACCEPT_PLAIN && value.equals("false") && !root.has("tls");
    ObjectNode parent =
        key.isEmpty() || isUnused ? null : dot < 0 ? root : object(root, key.substring(0, dot));
    if (parent == null) {
      return;
    }
    String name = key.substring(dot + 1);
    switch (setting.type()) {
      case TEXT, PATH ->
          parent.put(name, isAddress(setting) ? ServeSetting.canonicalHost(value) : value);
      case INTEGER -> parent.put(name, Integer.parseInt(value));
      case BOOLEAN -> parent.put(name, Boolean.parseBoolean(value));
      case LIST -> Arrays.stream(value.split(",", -1)).forEach(parent.putArray(name)::add);
    }
  }

  /// Discovery compares addresses as text.
  private boolean isAddress(ServeSetting setting) {
    return setting == ServeSetting.HOST && discoversIdentity();
  }

  /// Returns the object that holds a nested key, or null if the file is invalid there.
  private static @Nullable ObjectNode object(ObjectNode root, String name) {
    if (!name.equals("nodes")) {
      JsonNode found = root.has(name) ? root.get(name) : root.putObject(name);
      return found instanceof ObjectNode object ? object : null;
    }
    for (JsonNode node : root.path(name)) {
      if (node instanceof ObjectNode member && node.path("id").equals(root.path("nodeId"))) {
        return member;
      }
    }
    return null;
  }
}
