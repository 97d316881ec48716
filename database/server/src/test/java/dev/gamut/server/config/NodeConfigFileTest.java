package dev.gamut.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeConfigFileTest {
  private static final String GOOD =
      """
      {
        "clusterId": "00c0ffee00c0ffee",
        "nodeId": 2,
        "nodes": [
          {"id": 1, "host": "127.0.0.1", "framePort": 7400, "httpPort": 7401},
          {"id": 2, "host": "127.0.0.1", "framePort": 7402, "httpPort": 7403}
        ],
        "dataDirectory": "data",
        "loops": 1,
        "memoryMebibytes": 256,
        "log": {"file": "log/node.log", "fileMebibytesMax": 4, "filesMax": 3}
      }
      """;

  @TempDir private Path folder = Path.of("replaced");
  private Path file = folder;

  @BeforeEach
  void name() {
    file = folder.resolve("node.json");
  }

  @Test
  void readsWhatItWrites() throws IOException {
    Files.writeString(file, GOOD);
    NodeConfig config = NodeConfigFile.read(file);
    assertEquals(0x00c0ffee00c0ffeeL, config.clusterId());
    assertEquals(new MemberAddress(new NodeId(2), "127.0.0.1", 7402, 7403), config.self());
    assertEquals(folder.resolve("data"), config.dataDirectory());
    assertEquals(new LogConfig(folder.resolve("log/node.log"), 4, 3), config.log());
    NodeConfigFile.write(file, config);
    assertEquals(config, NodeConfigFile.read(file));
  }

  @Test
  void aNodeWithoutALogLogsToItsStandardOutput() throws IOException {
    Files.writeString(file, GOOD.replaceAll(",\\s*\"log\".*", ""));
    NodeConfig config = NodeConfigFile.read(file);
    assertNull(config.log());
    NodeConfigFile.write(file, config);
    assertEquals(config, NodeConfigFile.read(file));
  }

  @Test
  void aNodeIsInASiteWhenItsFileSaysSo() throws IOException {
    Files.writeString(file, GOOD);
    NodeConfigFile.write(file, NodeConfigFile.read(file));
    assertFalse(Files.readString(file).contains("site"));
    Files.writeString(
        file, GOOD.replace("\"httpPort\": 7403", "\"httpPort\": 7403, \"site\": \"us-east-1\""));
    NodeConfig config = NodeConfigFile.read(file);
    assertEquals(
        List.of("", "us-east-1"), config.members().stream().map(MemberAddress::site).toList());
    NodeConfigFile.write(file, config);
    assertEquals(config, NodeConfigFile.read(file));
  }

  @Test
  void webPagesAreAllowedWhenTheyAreNamed() throws IOException {
    Files.writeString(
        file,
        GOOD.replace(
            "\"loops\"",
            "\"allowedOrigins\": [\"https://a.example\", \"http://localhost:3000\"], \"loops\""));
    NodeConfig config = NodeConfigFile.read(file);
    assertTrue(config.allowedOrigins().has("http://localhost:3000"));
    assertTrue(config.allowedOrigins().hasHost("a.example"));
    NodeConfigFile.write(file, config);
    assertEquals(config, NodeConfigFile.read(file));
  }

  @Test
  void connectionsAreEncryptedWhenThereIsAFolderOfCertificates() throws IOException {
    Files.writeString(file, GOOD.replace("\"loops\"", "\"tls\": {\"folder\": \"tls\"}, \"loops\""));
    NodeConfig config = NodeConfigFile.read(file);
    assertEquals(new TlsConfig(folder.resolve("tls"), false), config.tls());
    NodeConfigFile.write(file, config);
    assertEquals(config, NodeConfigFile.read(file));
  }

  /// A change to the good file, and what is said about it.
  record Mistake(String good, String bad, String message) {}

  @Test
  void everyMistakeIsNamedWithItsPlace() throws IOException {
    assertNamed(
        List.of(
            new Mistake("\"nodeId\"", "\"loops\"", "nodeId is missing"),
            new Mistake(
                "\"httpPort\": 7401",
                "\"httpPort\": 7401, \"site\": \"a b\"",
                "n1 has the invalid site 'a b': use up to 63 letters, digits, dots, hyphens and"
                    + " underscores, starting with a letter or digit"),
            new Mistake("\"loops\": 1", "\"loops\": 0", "loops is 0, but must be from 1 to 64"),
            new Mistake(
                "\"loops\": 1", "\"loops\": \"x\"", "loops must be an integer, but is \"x\""),
            new Mistake(
                "\"loops\"",
                "\"lops\"",
                "unknown field lops; valid fields are clusterId, nodeId, nodes,"
                    + " dataDirectory, loops,"
                    + " memoryMebibytes, log, allowedOrigins, tls, redis, listen, logFormat,"
                    + " shutdownDelay"),
            new Mistake(
                "\"loops\"",
                "\"allowedOrigins\": \"https://a.example\", \"loops\"",
                "allowedOrigins must be a list of strings, but is \"https://a.example\""),
            new Mistake(
                "\"loops\"",
                "\"allowedOrigins\": [\"https://a.example/\"], \"loops\"",
                "allowedOrigins contains 'https://a.example/', which is not a valid origin such as"
                    + " https://app.example.com: specify a scheme, a lowercase host, and the"
                    + " port unless it is the default")));
  }

  @Test
  void everyMistakeInTheNodesAndTheLogIsNamedWithItsPlace() throws IOException {
    assertNamed(
        List.of(
            new Mistake(
                "\"framePort\": 7402",
                "\"framePort\": 74020",
                "port of n2 is 74020, but must be from 1 to 65535"),
            new Mistake(
                "\"framePort\": 7402",
                "\"framePort\": 7401",
                "nodes lists the address 127.0.0.1:7401 twice"),
            new Mistake(
                "\"filesMax\": 3",
                "\"filesMax\": 1",
                "log.fileCount is 1, but must be from 2 to 20"),
            new Mistake(
                "\"filesMax\"",
                "\"fileMax\"",
                "unknown field log.fileMax; valid fields are file, fileSizeMebibytes, fileCount"),
            new Mistake(
                "\"id\": 2, ",
                "\"id\": 2, \"port\": 7500, ",
                "nodes has both port and its alias framePort; remove one of them"),
            new Mistake("\"id\": 2, ", "", "nodes[1].id is missing"),
            new Mistake("\"id\": 2", "\"id\": 1", "nodes lists n1 twice"),
            new Mistake(
                "\"nodeId\": 2", "\"nodeId\": 3", "nodeId is n3, which is not listed in nodes"),
            new Mistake(
                "00c0ffee00c0ffee",
                "coffee",
                "clusterId must be 16 hexadecimal digits, but is \"coffee\"")));
  }

  private void assertNamed(List<Mistake> mistakes) throws IOException {
    for (Mistake mistake : mistakes) {
      Files.writeString(file, GOOD.replace(mistake.good(), mistake.bad()));
      IOException refused = assertThrows(IOException.class, () -> NodeConfigFile.read(file));
      assertEquals(file + ": " + mistake.message(), refused.getMessage());
    }
  }

  @Test
  void whatIsNotJsonIsNamedWithItsLine() throws IOException {
    Files.writeString(file, GOOD.replace("\"nodeId\": 2,", "\"nodeId\": 2"));
    IOException refused = assertThrows(IOException.class, () -> NodeConfigFile.read(file));
    String place = file + ": line 4, column 3: ";
    assertTrue(String.valueOf(refused.getMessage()).startsWith(place), refused.getMessage());
  }

  @Test
  void aMissingFileIsSaidPlainly() {
    IOException refused = assertThrows(IOException.class, () -> NodeConfigFile.read(file));
    assertEquals(file + ": file not found", refused.getMessage());
  }
}
