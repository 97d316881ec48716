package dev.gamut.cli.local;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.local.LocalCluster.FolderLock;
import dev.gamut.cli.local.LocalNode.ProcessRecord;
import dev.gamut.cli.local.LogsCommand.LogTailReader;
import dev.gamut.cli.local.ServeCommand.NodeJvm;
import dev.gamut.server.config.NodeConfigFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// With real processes, which are stand-ins for nodes.
@Timeout(120)
final class LocalClusterTest {
  private static final NodeJvm JVM =
      new NodeJvm(NodeJvm.ofThisProcess().prefix(), StandInNode.class.getName());
  private static final long PATIENCE_SECONDS = 60;

  @TempDir private Path temporary = Path.of("replaced");
  private Path folder = temporary;
  private int port;

  @BeforeEach
  void choose() throws IOException {
    folder = temporary.resolve("a cluster");
    Files.createDirectories(folder);
    port = sixFreePorts();
  }

  @AfterEach
  void end() throws IOException, InterruptedException {
    if (ClusterFile.isIn(folder)) {
      for (LocalNode node : LocalCluster.open(folder, JVM).nodes()) {
        LocalCluster.open(folder, JVM).kill(node);
      }
    }
  }

  /// Below the range that the kernel takes outgoing connections' ports from: a port of that range
  /// may be taken by anybody's connection while its node is down.
  private static int sixFreePorts() {
    int start = 10_000 + (int) (ProcessHandle.current().pid() % 3000) * 6;
    while (true) {
      boolean free = true;
      for (int i = 0; i < 6 && free; i++) {
        free = isFree(start + i);
      }
      if (free) {
        return start;
      }
      start += 6;
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException _) {
      return false;
    }
  }

  private LocalCluster create() throws IOException {
    ClusterFile file =
        new ClusterFile("00c0ffee00c0ffee", ClusterFile.membersFrom(port, 3), 1, 256);
    return LocalCluster.create(folder, file, JVM);
  }

  private void startAll(LocalCluster cluster) throws IOException, InterruptedException {
    for (LocalNode node : cluster.nodes()) {
      cluster.start(node);
    }
    cluster.awaitServing(cluster.nodes(), PATIENCE_SECONDS);
  }

  private static List<LocalNode.State> states(LocalCluster cluster) throws IOException {
    return List.of(
        cluster.nodes().get(0).state(),
        cluster.nodes().get(1).state(),
        cluster.nodes().get(2).state());
  }

  @Test
  @Tag("slow")
  void nodesAreRestartedOneAfterTheOther() throws IOException, InterruptedException {
    LocalCluster cluster = create();
    startAll(cluster);
    List<Long> before = pids(cluster);
    List<String> said = new ArrayList<>();
    cluster.restart(cluster.nodes().subList(0, 2), said::add);
    List<Long> after = pids(cluster);
    // On a busy machine there are others, of what is waited for.
    assertEquals(
        List.of("starting n1", "starting n2"),
        said.stream().filter(line -> line.startsWith("starting")).toList());
    assertEquals(before.get(2), after.get(2));
    assertFalse(before.subList(0, 2).removeAll(after));
    assertEquals("serving", NodeView.of(cluster.node("n1")).state());
  }

  private static List<Long> pids(LocalCluster cluster) throws IOException {
    List<Long> pids = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      pids.add(node.process().orElseThrow().pid());
    }
    return pids;
  }

  @Test
  void nodesAreKilledPausedResumedAndStartedAgain() throws IOException, InterruptedException {
    LocalCluster cluster = create();
    assertEquals(cluster.file(), ClusterFile.read(folder));
    startAll(cluster);
    LocalNode n1 = cluster.node("n1");
    LocalNode n2 = cluster.node("2");

    cluster.kill(n1);
    cluster.pause(n2);
    assertEquals(
        List.of(LocalNode.State.STOPPED, LocalNode.State.PAUSED, LocalNode.State.RUNNING),
        states(cluster));
    assertEquals("paused", NodeView.of(n2).state());
    assertEquals("stopped", NodeView.of(n1).state());

    cluster.resume(n2);
    cluster.start(n1);
    cluster.awaitServing(cluster.nodes(), PATIENCE_SECONDS);
    assertEquals("serving", NodeView.of(n1).state());
    assertEquals("n1 serves", LogTailReader.tail(n1.output(), 5));
    assertEquals("00c0ffee00c0ffee", Files.readString(n1.data().resolve("mine")));

    cluster.pause(n2);
    cluster.end(cluster.nodes(), _ -> {});
    assertEquals(
        List.of(LocalNode.State.STOPPED, LocalNode.State.STOPPED, LocalNode.State.STOPPED),
        states(cluster));
  }

  @Test
  void aNodeThatCannotStartIsShownWithItsLastWords() throws IOException {
    LocalCluster cluster = create();
    LocalNode n1 = cluster.node("n1");
    Files.createDirectories(n1.data());
    Files.writeString(n1.data().resolve("broken"), "");
    cluster.start(n1);
    CommandException refused =
        assertThrows(
            CommandException.class, () -> cluster.awaitServing(List.of(n1), PATIENCE_SECONDS));
    assertEquals(ExitCode.UNAVAILABLE, refused.exit());
    assertEquals(
        "n1 exited during startup; its last log lines:\nthe data is broken", refused.text());
  }

  private static void waitsFor(LocalNode node, Path file) throws IOException {
    Files.createDirectories(node.data());
    Files.writeString(node.data().resolve("waits-for"), file.toString());
  }

  @Test
  void nodesStartSideBySide() throws IOException, InterruptedException {
    LocalCluster cluster = create();
    LocalNode n1 = cluster.node("n1");
    LocalNode n2 = cluster.node("n2");
    waitsFor(n1, n2.data().resolve("mine"));
    waitsFor(n2, n1.data().resolve("mine"));
    List<String> told = new ArrayList<>();
    cluster.startAll(List.of(n1, n2), told::add);
    assertEquals(List.of("starting n1", "starting n2"), told.subList(0, 2));
    assertEquals("serving", NodeView.of(n1).state());
    assertEquals("serving", NodeView.of(n2).state());
  }

  @Test
  @Tag("slow")
  void theNodeThatEndedIsNamedWhileAnotherStillWorks() throws IOException {
    LocalCluster cluster = create();
    LocalNode n3 = cluster.node("n3");
    waitsFor(cluster.node("n1"), folder.resolve("never there"));
    Files.createDirectories(n3.data());
    Files.writeString(n3.data().resolve("broken"), "");
    CommandException refused =
        assertThrows(CommandException.class, () -> cluster.startAll(cluster.nodes(), _ -> {}));
    assertEquals(
        "n3 exited during startup; its last log lines:\nthe data is broken", refused.text());
  }

  @Test
  void aNodeThatStandsStillIsGivenUp() throws IOException {
    LocalCluster cluster = create();
    LocalNode n1 = cluster.node("n1");
    waitsFor(n1, folder.resolve("never there"));
    cluster.start(n1);
    CommandException refused =
        assertThrows(CommandException.class, () -> cluster.awaitServing(List.of(n1), 0));
    assertEquals(ExitCode.UNAVAILABLE, refused.exit());
    assertEquals(
        "n1 is not serving and has made no progress for 0 s; its last log lines:\n(nothing)",
        refused.text());
  }

  @Test
  void aNodeOfAllThatCannotStartKeepsTheOthersDown() throws IOException {
    LocalCluster cluster = create();
    try (ServerSocket _ =
        new ServerSocket(
            cluster.node("n2").member().httpPort(), 1, InetAddress.getLoopbackAddress())) {
      assertThrows(CommandException.class, () -> cluster.startAll(cluster.nodes(), _ -> {}));
    }
    assertEquals(LocalNode.State.STOPPED, cluster.node("n1").state());
  }

  private String up(String... options) {
    StringWriter said = new StringWriter();
    CommandLine line = new CommandLine(new UpCommand(JVM));
    line.setOut(new PrintWriter(said));
    List<String> arguments = new ArrayList<>(List.of("--data", folder.toString()));
    arguments.addAll(List.of(options));
    assertEquals(0, line.execute(arguments.toArray(String[]::new)));
    return said.toString();
  }

  private int memoryOf(String name) throws IOException {
    LocalNode node = LocalCluster.open(folder, JVM).node(name);
    return NodeConfigFile.read(node.config()).memoryMebibytes();
  }

  @Test
  @Tag("slow")
  void anotherMemoryHoldsFromANodesNextStartOn() throws IOException, InterruptedException {
    LocalCluster cluster = create();
    cluster.startAll(List.of(cluster.node("n1")), _ -> {});
    String said = up("--memory", "128");
    assertTrue(
        said.contains("n1: still running with the previous memory limit. To apply 128 MiB"), said);
    assertEquals(256, memoryOf("n1"));
    assertEquals(128, memoryOf("n2"));

    cluster.kill(cluster.node("n1"));
    said = up("--output", "json");
    assertTrue(said.contains("\"otherMemoryUntilRestart\":[]"), said);
    String http = cluster.node("n1").member().httpAddress();
    assertTrue(said.contains("\"console\":\"http://" + http + "/console/\""), said);
    assertEquals(128, memoryOf("n1"));
  }

  @Test
  void aStrangerWithADeadNodesProcessIdIsLeftAlone() throws IOException {
    LocalNode n1 = create().node("n1");
    Files.createDirectories(n1.folder());
    ProcessRecord own = ProcessRecord.of(ProcessHandle.current());
    assertEquals(ProcessHandle.current(), own.process().orElseThrow());
    new ProcessRecord(own.id(), "another birth").write(n1.folder().resolve("pid"));
    assertEquals(LocalNode.State.STOPPED, n1.state());
    assertTrue(n1.process().isEmpty());
  }

  @Test
  void aProcessCanExitWhileItsStateIsRead() throws Exception {
    for (int i = 0; i < 500; i++) {
      Process child = new ProcessBuilder("cat").start();
      ProcessRecord record = ProcessRecord.of(child.toHandle());
      assertTrue(record.process().isPresent());
      child.getOutputStream().close();
      while (child.isAlive()) {
        record.process();
      }
      assertTrue(record.process().isEmpty());
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  @Test
  void aCopiedFolderIsAClusterOfItsOwn() throws IOException, InterruptedException {
    LocalCluster original = create();
    LocalNode node = original.node("n1");
    original.startAll(List.of(node), _ -> {});
    Path folderOfCopy = temporary.resolve("copy");
    // A running node deletes files during the copy.
    original.pause(node);
    copy(folder, folderOfCopy);
    original.resume(node);

    LocalCluster copy = LocalCluster.open(folderOfCopy, JVM);
    LocalNode copied = copy.node("n1");
    assertEquals(LocalNode.State.STOPPED, copied.state());
    copy.end(List.of(copied), _ -> {});
    assertEquals(LocalNode.State.RUNNING, node.state());
    original.kill(node);

    // As earlier releases wrote it.
    String written = Files.readString(copied.config());
    assertTrue(written.contains("\"log/node.log\""), written);
    Files.writeString(
        copied.config(), written.replace("\"log/node.log\"", "\"" + node.log() + "\""));
    copy.startAll(List.of(copied), _ -> {});
    assertEquals(copied.log(), requireNonNull(NodeConfigFile.read(copied.config()).log()).file());
    copy.kill(copied);
  }

  @Test
  void aTakenPortIsNamedBeforeAnythingStarts() throws IOException {
    LocalCluster cluster = create();
    LocalNode n1 = cluster.node("n1");
    try (ServerSocket stranger =
        new ServerSocket(n1.member().httpPort(), 1, InetAddress.getLoopbackAddress())) {
      CommandException refused = assertThrows(CommandException.class, () -> cluster.start(n1));
      assertEquals(ExitCode.UNAVAILABLE, refused.exit());
      assertEquals(
          "another process is listening on port " + stranger.getLocalPort() + " (n1)",
          refused.text());
      assertFalse(Files.exists(n1.log()));
    }
  }

  @Test
  void anUnknownNodeIsAnsweredWithTheNearest() throws IOException {
    CommandException refused = assertThrows(CommandException.class, () -> create().node("m1"));
    assertEquals("node m1 does not exist; did you mean \"n1\"?", refused.text());
  }

  @Test
  void oneCommandAtATimeWorksOnAFolder() throws IOException {
    try (FolderLock _ = FolderLock.take(folder)) {
      CommandException refused =
          assertThrows(CommandException.class, () -> FolderLock.take(folder).close());
      assertEquals(ExitCode.UNAVAILABLE, refused.exit());
    }
    FolderLock.take(folder).close();
  }
}
