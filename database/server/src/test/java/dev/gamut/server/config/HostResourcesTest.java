package dev.gamut.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostResourcesTest {
  @TempDir private Path directory = Path.of("replaced");

  /// Returns the loops and the memory of a node whose configuration has these further keys.
  private List<Integer> sized(int cores, long mebibytes, String keys) throws IOException {
    String json =
        """
        {"clusterId": "00c0ffee00c0ffee", "nodeId": 1, KEYS "dataDirectory": ".",
         "nodes": [{"id": 1, "host": "127.0.0.1", "framePort": 7400, "httpPort": 7401}]}
        """;
    Path file = Files.writeString(directory.resolve("node.json"), json.replace("KEYS", keys));
    NodeConfig config = NodeConfigFile.read(file, () -> new HostResources(cores, mebibytes << 20));
    return List.of(config.loops(), config.memoryMebibytes());
  }

  @Test
  void aNewNodeIsSizedForItsHost() throws IOException {
    assertEquals(List.of(1, 450), sized(1, 600, ""));
    assertEquals(List.of(1, 768), sized(64, 1024, ""));
    assertEquals(List.of(1, 8192), sized(4, 16384, ""));
    assertEquals(List.of(4, 8192), sized(12, 16384, ""));
    assertEquals(List.of(16, 131072), sized(96, 262144, ""));
  }

  @Test
  void nodesOnOneHostDivideItsMemory() throws IOException {
    String json =
        """
        {"clusterId": "00c0ffee00c0ffee", "nodeId": 1, "dataDirectory": ".",
         "nodes": [{"id": 1, "host": "a", "framePort": 7400, "httpPort": 7401},
                   {"id": 2, "host": "a", "framePort": 7402, "httpPort": 7403},
                   {"id": 3, "host": "a", "framePort": 7404, "httpPort": 7405},
                   {"id": 4, "host": "b", "framePort": 7400, "httpPort": 7401}]}
        """;
    Path file = Files.writeString(directory.resolve("node.json"), json);
    assertEquals(
        2048, NodeConfigFile.read(file, () -> new HostResources(4, 12L << 30)).memoryMebibytes());
  }

  @Test
  void theLowestMemoryHighOfAControlGroupLimitsTheHost() throws IOException {
    long unlimited = HostResources.current(directory).memoryBytes();
    Path unit = Files.createDirectories(directory.resolve("sys/fs/cgroup/db.slice/gamut.service"));
    Path process = Files.createDirectories(directory.resolve("proc/self"));
    Files.writeString(process.resolve("cgroup"), "1:name=systemd:/\n0::/db.slice/gamut.service\n");
    Files.writeString(unit.resolve("memory.high"), "max\n");
    assertEquals(unlimited, HostResources.current(directory).memoryBytes());
    Files.writeString(unit.resolve("memory.high"), "8192\n");
    assertEquals(8192, HostResources.current(directory).memoryBytes());
    Files.writeString(unit.resolveSibling("memory.high"), "4096\n");
    assertEquals(4096, HostResources.current(directory).memoryBytes());
  }

  @Test
  void configuredValuesTakePrecedence() throws IOException {
    assertEquals(List.of(3, 8192), sized(16, 16384, "\"loops\": 3,"));
    assertEquals(List.of(4, 2048), sized(16, 16384, "\"memoryMebibytes\": 2048,"));
  }

  @Test
  void anExistingDataDirectoryKeepsItsLoops() throws IOException {
    Files.writeString(
        directory.resolve("identity"),
        "gamut data 1\ncluster 00c0ffee00c0ffee\nnode n1\nloops 3\n");
    assertEquals(List.of(3, 8192), sized(16, 16384, ""));
    assertEquals(List.of(3, 8192), sized(2, 16384, ""));
  }

  @Test
  void theNodeDerivesTheSameLoopsFromTheCoresThatItsJvmIsLimitedTo() {
    for (int cores = 1; cores <= 256; cores++) {
      for (int memory = 64; memory < 1 << 20; memory *= 2) {
        int loops = new HostResources(cores, 0).defaultLoops(memory);
        int limited = MemoryPlan.of(memory, loops).cores(cores);
        assertEquals(loops, new HostResources(limited, 0).defaultLoops(memory));
      }
    }
  }
}
