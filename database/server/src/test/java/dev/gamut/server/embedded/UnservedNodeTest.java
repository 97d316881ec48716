package dev.gamut.server.embedded;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class UnservedNodeTest {
  @TempDir private Path data = Path.of("replaced");

  /// Its configuration may name wrong nodes, and be corrected.
  @Test
  void aNodeThatIsStoppedBeforeItServesHasServedWithNobody() throws IOException {
    EmbeddedClusterDirectory folder = EmbeddedClusterDirectory.fresh(2);
    NodeConfig config =
        new NodeConfig(
            folder.clusterId(), folder.members().getFirst().id(), folder.members(), data, 1, 128);
    EmbeddedNode node = EmbeddedNode.onDisk(config, false);
    node.start();
    EmbeddedNode.stop(List.of(node));
    assertTrue(Files.exists(data.resolve("identity")));
    assertFalse(Files.exists(data.resolve("members")));
  }
}
