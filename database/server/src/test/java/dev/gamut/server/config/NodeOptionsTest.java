package dev.gamut.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.redis.RedisConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class NodeOptionsTest {
  private static final String FILE =
      """
      {"clusterId": "00c0ffee00c0ffee", "nodeId": 2, "dataDirectory": "data", "loops": 1,
       "memoryMebibytes": 500, "logFormat": "json", "nodes": [
        {"id": 1, "host": "db1", "framePort": 7400, "httpPort": 7401},
        {"id": 2, "host": "db2", "framePort": 7400, "httpPort": 7401}]}
      """;

  @TempDir private Path folder = Path.of("replaced");

  private NodeOptions options(String flags, Map<String, String> environment)
      throws ConfigException {
    Map<ServeSetting, String> given = new EnumMap<>(ServeSetting.class);
    given.put(ServeSetting.DATA_DIRECTORY, folder.toString());
    for (String flag : flags.isEmpty() ? new String[0] : flags.split(" ", -1)) {
      String[] parts = flag.split("=", 2);
      given.put(ServeSetting.valueOf(parts[0]), parts[1]);
    }
    return NodeOptions.of(given, environment);
  }

  @Test
  void flagsOverrideVariablesWhichOverrideTheFile() throws IOException {
    Path file = Files.writeString(folder.resolve("config.json"), FILE);
    Map<String, String> environment =
        Map.of(
            "GAMUT_CONFIG",
            file.toString(),
            "GAMUT_MEMORY",
            "600",
            "GAMUT_SITE",
            "eu",
            "GAMUT_LISTEN",
            "");
    NodeOptions options = options("MEMORY=700 SHUTDOWN_DELAY=5s", environment);
    NodeConfig config = options.read();
    assertEquals(700, config.memoryMebibytes());
    assertEquals(List.of("", "eu"), config.members().stream().map(MemberAddress::site).toList());
    assertEquals(
        new ProcessConfig(null, ProcessConfig.LogFormat.JSON, Duration.ofSeconds(5)),
        config.process());
    assertEquals(config, NodeOptions.parse(options.arguments()).read());
    NodeConfigFile.write(file, config);
    assertEquals(config, NodeConfigFile.read(file));
  }

  @Test
  void everyKeyExceptTheIdentityHasAnOption() throws IOException {
    Set<String> keys = new TreeSet<>();
    for (String key : validKeys("{\"?\": 0}")) {
      String probe = key.equals("nodes") ? "[{\"?\": 0}]" : "{\"?\": 0}";
      ObjectNode root = (ObjectNode) JsonMapper.shared().readTree(FILE);
      root.set(key, JsonMapper.shared().readTree(probe));
      List<String> nested = validKeys(root.toString());
      if (nested.isEmpty()) {
        keys.add(key);
      }
      nested.forEach(name -> keys.add(key + "." + name));
    }
    Arrays.stream(ServeSetting.values()).map(ServeSetting::key).forEach(keys::remove);
    // A node with --seeds discovers these.
    assertEquals(Set.of("clusterId", "nodeId", "nodes.id"), keys);
  }

  /// Returns the keys that the error about an invalid file lists as valid, if any.
  private List<String> validKeys(String json) throws IOException {
    Path file = Files.writeString(folder.resolve("invalid.json"), json);
    var error = assertThrows(ConfigException.class, () -> NodeConfigFile.read(file));
    String[] parts = String.valueOf(error.getMessage()).split("valid fields are ", 2);
    return parts.length == 1 ? List.of() : List.of(parts[1].split(", ", -1));
  }

  @Test
  void aLogFileHasDefaultLimitsUnlessTheFileOrAnOptionSetsThem() throws IOException {
    Path log = folder.resolve("node.log");
    Map<String, String> environment = Map.of("GAMUT_LOG_FILE", log.toString());
    assertEquals(LogConfig.of(log), options("SINGLE_NODE=1", environment).read().log());
    assertEquals(
        new LogConfig(log, 1, 3),
        options("SINGLE_NODE=1 LOG_FILE_SIZE=1 LOG_FILE_COUNT=3", environment).read().log());
    String limits =
        "\"log\": {\"file\": \"x\", \"fileMebibytesMax\": 2, \"filesMax\": 4}, \"loops\"";
    Path file = Files.writeString(folder.resolve("config.json"), FILE.replace("\"loops\"", limits));
    assertEquals(new LogConfig(log, 2, 4), options("CONFIG=" + file, environment).read().log());
  }

  @Test
  void theSystemdUnitUsesSeedsOrElseTheConfigurationFile() throws IOException {
    Map<String, String> unit = new TreeMap<>();
    for (String line : Files.readAllLines(Path.of("../../tools/launcher/gamut.service"))) {
      if (line.startsWith("Environment=")) {
        String[] parts = line.replace("/etc/gamut", folder.toString()).split("=", 3);
        unit.put(parts[1], parts[2]);
      }
    }
    assertTrue(options("HOST=a SEEDS=a,b,c", unit).discoversIdentity());

    Path file = Files.writeString(folder.resolve("node.json"), FILE);
    assertEquals(NodeConfigFile.read(file), NodeOptions.of(Map.of(), unit).read());
    assertTrue(options("HOST=a SEEDS=a,b,c", unit).discoversIdentity());

    Path other = Files.writeString(folder.resolve("other.json"), FILE.replace("500", "600"));
    unit.put("GAMUT_CONFIG", other.toString());
    assertEquals(600, NodeOptions.of(Map.of(), unit).read().memoryMebibytes());
  }

  @Test
  void aContainerListensEverywhereAndIgnoresServiceLinks() throws IOException {
    Map<String, String> environment =
        Map.of("GAMUT_IN_CONTAINER", "1", "GAMUT_PORT", "tcp://10.0.0.1:7400");
    NodeConfig config = options("SINGLE_NODE=true", environment).read();
    assertEquals("localhost:7400", config.self().frameAddress());
    assertEquals("0.0.0.0", config.listenHost());
  }

  @Test
  void seedsHaveOneCanonicalForm() throws IOException {
    NodeOptions options =
        options(
            "HOST=DB1 PORT=7500",
            Map.of("GAMUT_SEEDS", " db2:7400, DB1,,[::1],::1,[0::1]:7500,db1:7500,"));
    assertEquals(List.of("[0:0:0:0:0:0:0:1]:7500", "db1:7500", "db2:7400"), options.seeds());
    assertEquals(
        "[fd00:0:0:0:0:0:0:a]:7400",
        options("HOST=FD00::A SEEDS=a", Map.of()).read().self().frameAddress());
    assertEquals("db1:7501", options.read().self().httpAddress());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          LOOPS=1                                | specify --single-node
          SEEDS=a,b,c                            | --seeds requires --host
          SEEDS=a SINGLE_NODE=true               | mutually exclusive
          HOST=a SEEDS=http://a                  | is not of the form HOST or HOST:PORT
          HOST=a SEEDS=a:70000                   | is not of the form HOST or HOST:PORT
          SINGLE_NODE=maybe                      | must be true or false
          SINGLE_NODE=1 MEMORY=2Gi               | must be a number of MiB, without a unit
          SINGLE_NODE=1 PORT=70000               | must be from 1 to 65535
          SINGLE_NODE=1 LISTEN=0.0.0.0:7400      | without a port
          SINGLE_NODE=1 HOST=0.0.0.0             | use --listen
          SINGLE_NODE=1 HOST=db1:7400            | use --port
          SINGLE_NODE=1 LOG_FORMAT=xml           | must be text or json
          SINGLE_NODE=1 SHUTDOWN_DELAY=soon      | a duration such as 5s
          SINGLE_NODE=1 TLS_ACCEPT_PLAIN=true    | requires --tls
          SINGLE_NODE=1 REDIS_DATABASES=jobs     | requires --redis-port
          SINGLE_NODE=1 LOG_FILE_COUNT=3         | --log-file-count requires --log-file
          SINGLE_NODE=1 LOG_FILE_SIZE=1M         | must be a number of MiB, without a unit
          """)
  void anInvalidSettingIsNamed(String flags, String expected) {
    String message =
        assertThrows(ConfigException.class, () -> options(flags, Map.of()).read()).getMessage();
    assertTrue(String.valueOf(message).contains(expected), message);
  }

  @Test
  void theDataOfANodeWithAConfigurationFileIsNotAdopted() throws IOException {
    Files.writeString(folder.resolve("identity"), "gamut data 2");
    String message =
        assertThrows(ConfigException.class, () -> options("SINGLE_NODE=1", Map.of()).read())
            .getMessage();
    assertTrue(String.valueOf(message).contains("start it with --config"), message);
  }

  @Test
  void theReferenceListsEveryFlagWithItsVariable() throws IOException {
    String page = Files.readString(Path.of("../../docs/reference/configuration.md"));
    for (ServeSetting setting : ServeSetting.values()) {
      String row = "| `" + setting.flag() + "` | `" + setting.variable() + "` |";
      assertTrue(page.contains(row), row);
    }
  }

  @Test
  void redisDatabasesNeedNoConfigurationFile() throws IOException {
    NodeOptions options =
        options("SINGLE_NODE=true REDIS_PORT=7410", Map.of("GAMUT_REDIS_DATABASES", "jobs,cache"));
    assertEquals(
        new RedisConfig(7410, List.of("jobs", "cache")),
        NodeOptions.parse(options.arguments()).read().redis());
  }
}
