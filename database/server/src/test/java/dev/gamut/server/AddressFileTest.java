package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import dev.gamut.model.Member;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.server.config.NodeOptions;
import dev.gamut.server.config.ServeSetting;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressFileTest {
  private static final List<Member> FIRST =
      List.of(
          new Member(new NodeId(1), "a:7400", "a:7401"),
          new Member(new NodeId(2), "b:7400", "b:7401"));

  @TempDir private Path data = Path.of("replaced");

  /// Claims the directory as n1 with a configuration file, and returns the catalog's first members.
  private List<Member> start(String own, String other, Map<ServeSetting, String> more)
      throws IOException {
    Path file = data.resolve("config.json");
    Files.writeString(
        file,
        Text.format(
            """
            {"clusterId": "4f1d8a90c2b37e65", "nodeId": 1, "dataDirectory": ".", "nodes": [
              {"id": 1, "host": "%s", "framePort": 7400, "httpPort": 7401},
              {"id": 2, "host": "%s", "framePort": 7400, "httpPort": 7401}]}
            """,
            own, other));
    Map<ServeSetting, String> flags = new HashMap<>(more);
    flags.put(ServeSetting.CONFIG, file.toString());
    NodeOptions options = NodeOptions.of(flags, Map.of());
    NodeConfig config = options.read();
    AddressFile.claim(options, config);
    return new ServerNodeSetup(
            config,
            RaftConfig.defaults(),
            ConsistencyCheckConfig.defaults(),
            DirectoryStorage.production(config),
            SiteLinkEmulation.NONE,
            (_, _) -> {})
        .settings()
        .firstCatalog()
        .members();
  }

  private void serve() throws IOException {
    List<NodeId> nodes = FIRST.stream().map(Member::id).toList();
    new MembershipFile(data)
        .write(new MembershipFile.Content(nodes, MembershipFile.of(nodes), null));
  }

  private void assertRejected(String reason, String own) {
    IOException rejected =
        assertThrows(IOException.class, () -> start("a", "b", Map.of(ServeSetting.HOST, own)));
    assertTrue(String.valueOf(rejected.getMessage()).contains(reason), rejected.getMessage());
  }

  @Test
  void addressesCanBeCorrectedUntilTheNodeHasServed() throws IOException {
    start("typo", "other-typo", Map.of());
    assertEquals(FIRST, start("a", "b", Map.of()));
  }

  @Test
  void theFirstCatalogIgnoresOverridesAndMoves() throws IOException {
    assertEquals(
        FIRST, start("a", "b", Map.of(ServeSetting.HOST, "x", ServeSetting.HTTP_PORT, "80")));
    serve();
    assertEquals(
        FIRST, start("a", "d", Map.of(ServeSetting.HOST, "c", ServeSetting.MOVED_FROM, "x")));
    assertEquals(FIRST, start("C", "d", Map.of()));
    assertEquals(
        "gamut addresses 1\nself C:7400\nn1 a:7400 a:7401\nn2 b:7400 b:7401\n",
        Files.readString(data.resolve("addresses")));
  }

  @Test
  void aDirectoryOfAnEarlierReleaseIsBoundToTheAddressOfItsNextStart() throws IOException {
    serve();
    assertEquals(FIRST, start("a", "b", Map.of()));
    assertRejected("--moved-from a:7400", "c");
  }

  @Test
  void aMoveInTheConfigurationFileNeedsNoConfirmation() throws IOException {
    serve();
    assertEquals(FIRST, start("a", "b", Map.of()));
    assertEquals(FIRST, start("c", "b", Map.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"addresses", "tls-required"})
  void aFileThatCannotBeExaminedIsNotTakenForAMissingOne(String name) throws IOException {
    start("a", "b", Map.of());
    Path file = data.resolve(name);
    Files.deleteIfExists(file);
    Files.createSymbolicLink(file, file);
    NodeOptions options =
        NodeOptions.of(
            Map.of(ServeSetting.CONFIG, data.resolve("config.json").toString()), Map.of());
    NodeConfig config = options.read();
    assertThrows(
        FileSystemException.class,
        () -> {
          AddressFile.claim(options, config);
          TlsMarker.claim(options, config);
        });
  }

  @Test
  void aDamagedFileIsNotTakenForAMissingOne() throws IOException {
    serve();
    for (String rest : List.of("", "self a:7400\n", "self a:7400\nn1 a:74", "a\nn1 a:1 a:2")) {
      Files.writeString(data.resolve("addresses"), "gamut addresses 1\n" + rest);
      assertRejected("addresses is damaged", "a");
    }
  }
}
