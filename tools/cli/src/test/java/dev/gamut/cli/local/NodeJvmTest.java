package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.local.ServeCommand.NodeJvm;
import dev.gamut.server.config.MemoryPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeJvmTest {
  private static final String REFUSED = "-XX:-UseCompactObjectHeaders";
  private static final String ASKED_FOR = "-XX:+UseCompactObjectHeaders";

  @Test
  void aNodeRefusesCompactObjectHeadersWhichCorruptCopiesOnThisJdk() throws IOException {
    List<String> command =
        new NodeJvm(List.of(), NodeJvm.NODE).command(Path.of("node.json"), MemoryPlan.of(512, 1));

    assertTrue(command.contains(REFUSED), command::toString);
    assertFalse(command.contains(ASKED_FOR), command::toString);
  }

  /// Backups and imports use the optimizing compiler too, and a cache of classes is used only with
  /// the setting of its training run.
  @Test
  void everyJvmOfTheLauncherRefusesCompactObjectHeaders() throws IOException {
    Path launcher = Path.of("..", "launcher");
    assertTrue(Files.readAllLines(launcher.resolve("jvm.options")).contains(REFUSED));
    assertFalse(Files.readString(launcher.resolve("gamut")).contains(ASKED_FOR));
  }

  @Test
  void aNodeStartsWithOneMallocArenaUnlessTheOperatorChoseOtherwise() throws IOException {
    List<String> command =
        new NodeJvm(List.of(), NodeJvm.NODE).command(Path.of("node.json"), MemoryPlan.of(768, 1));

    assertEquals(NodeJvm.allocatorSettings(System.getenv()), command.subList(0, 3));
    assertTrue(command.containsAll(List.of("-Xms256m", "-Xmx256m")), command::toString);
    assertTrue(NodeJvm.allocatorSettings(Map.of()).contains("MALLOC_ARENA_MAX=1"));
    assertTrue(
        NodeJvm.allocatorSettings(Map.of("MALLOC_ARENA_MAX", "4")).contains("MALLOC_ARENA_MAX=4"));
  }

  @Test
  void onlySmallNodesOnLinuxTrimTheNativeHeap() throws IOException {
    NodeJvm jvm = new NodeJvm(List.of(), NodeJvm.NODE);
    String trim = "-XX:TrimNativeHeapInterval=5000";

    assertEquals(
        "Linux".equals(System.getProperty("os.name")),
        jvm.command(Path.of("node.json"), MemoryPlan.of(1024, 1)).contains(trim));
    assertFalse(jvm.command(Path.of("node.json"), MemoryPlan.of(1025, 1)).contains(trim));
  }

  @Test
  void aNodeUnpacksNoBrotliLibraryIntoTheTemporaryDirectory() throws IOException {
    List<String> command =
        new NodeJvm(List.of(), NodeJvm.NODE).command(Path.of("node.json"), MemoryPlan.of(768, 1));

    assertTrue(command.contains("-Dbrotli4j.library.path="), command::toString);
  }
}
