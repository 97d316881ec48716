package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.local.ServeCommand.NodeJvm;
import dev.gamut.server.config.MemoryPlan;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
  void inliningIsLimitedOnlyWhereNodesCompeteForCores() throws IOException {
    NodeJvm jvm = new NodeJvm(List.of(), NodeJvm.NODE);
    ClusterFile three = ClusterFile.fresh(ClusterFile.membersFrom(7400, 3), 1, 768);

    assertEquals(CompilerMode.FULL, jvm.compiler());
    assertEquals(CompilerMode.FULL, jvm.inLocalCluster(three, 8).compiler());
    assertEquals(CompilerMode.C1, jvm.brief().inLocalCluster(three, 2).compiler());
    List<String> command =
        jvm.inLocalCluster(three, 2).command(Path.of("node.json"), MemoryPlan.of(768, 1));
    assertTrue(command.contains("-XX:FreqInlineSize=80"), command::toString);
  }

  @Test
  void theEnvironmentOverridesTheCompilerMode() {
    CompilerMode mode = CompilerMode.LIMITED;

    assertEquals(mode, mode.unlessSetIn(Map.of("GAMUT_COMPILER", "")));
    assertEquals(CompilerMode.C1, mode.unlessSetIn(Map.of("GAMUT_COMPILER", "C1")));
    assertEquals(CompilerMode.FULL, mode.unlessSetIn(Map.of("GAMUT_COMPILER", "full")));
    assertThrows(CommandException.class, () -> mode.unlessSetIn(Map.of("GAMUT_COMPILER", "c2")));
  }

  @Test
  void aCacheThatDoesNotFitIsReportedToTheNode(@TempDir Path directory) throws IOException {
    Path cache = directory.resolve("node.aot");
    MemoryPlan small = MemoryPlan.of(400, 1);
    long bytes = small.aotCacheBytesMax() + 1;
    assertEquals(List.of(), NodeJvm.cacheOptions(cache, CompilerMode.FULL, small));
    try (RandomAccessFile file = new RandomAccessFile(cache.toFile(), "rw")) {
      file.setLength(bytes);
    }

    assertEquals(
        List.of("-Dgamut.skippedAotCacheBytes=" + bytes),
        NodeJvm.cacheOptions(cache, CompilerMode.FULL, small));
    List<String> used = List.of("-XX:AOTCache=" + cache);
    assertEquals(used, NodeJvm.cacheOptions(cache, CompilerMode.C1, small));
    assertEquals(used, NodeJvm.cacheOptions(cache, CompilerMode.FULL, MemoryPlan.of(768, 1)));
  }

  @Test
  void aNodeUnpacksNoBrotliLibraryIntoTheTemporaryDirectory() throws IOException {
    List<String> command =
        new NodeJvm(List.of(), NodeJvm.NODE).command(Path.of("node.json"), MemoryPlan.of(768, 1));

    assertTrue(command.contains("-Dbrotli4j.library.path="), command::toString);
  }
}
