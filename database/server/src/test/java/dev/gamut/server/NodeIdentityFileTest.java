package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.NodeId;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeIdentityFileTest {
  private static final String NEW_DIRECTORY =
      "start the version that wrote it, or give this node an empty directory";
  private static final String RESTORE =
      "restore the entire directory, or empty it and rebuild the node under a new id";

  /// Samples of the file. Releases up to 0.4.0 reject any first line but that of format 1.
  private static final String FORMAT_1 =
      "gamut data 1\ncluster 000000000000000a\nnode n1\nloops 1\n";

  private static final String FORMAT_2 =
      "gamut data 2\ncluster 000000000000000a\nnode n1\nloops 1\n";

  @TempDir private Path data = Path.of("replaced");

  private NodeConfig config(long cluster, int node) {
    List<MemberAddress> members =
        List.of(
            new MemberAddress(new NodeId(1), "127.0.0.1", 7400, 7401),
            new MemberAddress(new NodeId(2), "127.0.0.1", 7402, 7403));
    return new NodeConfig(cluster, new NodeId(node), members, data, 1, 256);
  }

  private String refused(long cluster, int node) throws IOException {
    Path file = data.resolve("identity");
    byte[] before = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    NodeConfig config = config(cluster, node);
    IOException failure = assertThrows(IOException.class, () -> NodeIdentityFile.claim(config));
    byte[] after = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
    assertEquals(
        new String(before, StandardCharsets.ISO_8859_1),
        new String(after, StandardCharsets.ISO_8859_1));
    return failure.getMessage() + "";
  }

  @Test
  void aDirectoryIsClaimedOnceAndKnownAgain() throws IOException {
    NodeIdentityFile.claim(config(10, 1));
    NodeIdentityFile.claim(config(10, 1));
    assertEquals(FORMAT_2, Files.readString(data.resolve("identity")));
  }

  @Test
  void theInstanceRaisesTheFormatAndSurvivesAChangeOfLoops() throws IOException {
    NodeIdentityFile.write(config(10, 1), 1, -2);
    NodeIdentityFile.write(config(10, 1), 2);
    NodeIdentityFile.claim(config(10, 1));
    assertEquals(
        "gamut data 3\ncluster 000000000000000a\nnode n1\nloops 2\ninstance fffffffffffffffe\n",
        Files.readString(data.resolve("identity")));
    assertEquals(-2, NodeIdentityFile.instance(data));
  }

  /// A claim precedes the lock, so an older release may still be running in the directory.
  @Test
  void format1IsUpgradedButNotByAClaim() throws IOException {
    Path file = Files.writeString(data.resolve("identity"), FORMAT_1);
    NodeIdentityFile.claim(config(10, 1));
    assertEquals(FORMAT_1, Files.readString(file));
    NodeIdentityFile.upgrade(config(10, 1));
    assertEquals(FORMAT_2, Files.readString(file));
  }

  @Test
  void aNodeWithAnInvalidNumberOfLoopsLeavesTheFormatUnchanged() throws IOException {
    String twoLoops = FORMAT_1.replace("loops 1", "loops 2");
    Path file = Files.writeString(data.resolve("identity"), twoLoops);
    assertThrows(IOException.class, () -> NodeIdentityFile.upgrade(config(10, 1)));
    assertEquals(twoLoops, Files.readString(file));
  }

  @Test
  void theDirectoryOfAnotherNodeOrClusterIsRefused() throws IOException {
    NodeIdentityFile.claim(config(10, 1));
    String end =
        ": it is another node's data directory, or the configuration was changed; check"
            + " dataDirectory and node.json";
    assertEquals(
        data + " is marked 'node n1', but this node is configured as 'node n2'" + end,
        refused(10, 2));
    assertEquals(
        data
            + " is marked 'cluster 000000000000000a', but this node is configured as 'cluster"
            + " 000000000000000b'"
            + end,
        refused(11, 1));
  }

  @Test
  void anotherFormatIsRefused() throws IOException {
    NodeIdentityFile.claim(config(10, 1));
    Path file = data.resolve("identity");
    for (String format : List.of("0", "4")) {
      Files.writeString(
          file, Files.readString(file).replaceFirst("gamut data .", "gamut data " + format));
      assertEquals(
          data
              + " has data format "
              + format
              + ", but this version of Gamut supports only formats 1 to 3: nothing was changed; "
              + NEW_DIRECTORY,
          refused(10, 1));
    }
  }

  @Test
  void whatIsTruncatedOrNoMarkAtAllIsDamaged() throws IOException {
    Path file = data.resolve("identity");
    for (byte[] content :
        List.of(new byte[0], new byte[] {(byte) 0xff, 1}, "gam".getBytes(StandardCharsets.UTF_8))) {
      Files.write(file, content);
      assertEquals(file + " is damaged: " + RESTORE, refused(10, 1));
    }
  }

  @Test
  void dataWithoutItsMarkIsNotTakenForNew() throws IOException {
    Files.createFile(data.resolve("journal-000001"));
    assertEquals(
        data
            + " contains journal-000001 but no file 'identity': it is damaged or was only partly"
            + " copied; "
            + RESTORE,
        refused(10, 1));
  }
}
