package dev.gamut.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KeyAliasesTest {
  private static final String STANDARD =
      """
      {"clusterId": "00c0ffee00c0ffee", "nodeId": 1, "dataDirectory": "data", "loops": 1,
       "memoryMebibytes": 768, "tls": {"directory": "tls"},
       "nodes": [{"id": 1, "host": "db1", "port": 7400, "httpPort": 7401}],
       "log": {"file": "node.log", "fileSizeMebibytes": 4, "fileCount": 3}}
      """;
  private static final String ALIASES =
      """
      {"clusterId": "00c0ffee00c0ffee", "nodeId": 1, "dataDirectory": "data", "loops": 1,
       "memoryMebibytes": 768, "tls": {"folder": "tls"},
       "nodes": [{"id": 1, "host": "db1", "framePort": 7400, "httpPort": 7401}],
       "log": {"file": "node.log", "fileMebibytesMax": 4, "filesMax": 3}}
      """;

  @TempDir private Path directory = Path.of("replaced");

  private Path file(String json) throws IOException {
    return Files.writeString(directory.resolve("node.json"), json);
  }

  @Test
  void bothSpellingsGiveTheSameConfiguration() throws IOException {
    assertEquals(NodeConfigFile.read(file(STANDARD)), NodeConfigFile.read(file(ALIASES)));
  }

  @Test
  void anOptionOverridesEitherSpelling() throws IOException {
    for (String json : List.of(STANDARD, ALIASES)) {
      List<String> options = List.of("--config", file(json).toString(), "--port", "7500");
      assertEquals(7500, NodeOptions.parse(options).read().self().framePort());
    }
  }

  @Test
  void aWrittenFileHasTheKeysThatEveryReleaseReads() throws IOException {
    Path file = file(STANDARD);
    NodeConfigFile.write(file, NodeConfigFile.read(file));
    for (String key : List.of("framePort", "folder", "fileMebibytesMax", "filesMax")) {
      assertTrue(Files.readString(file).contains('"' + key + '"'), key);
    }
  }
}
