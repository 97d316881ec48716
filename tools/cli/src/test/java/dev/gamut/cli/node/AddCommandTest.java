package dev.gamut.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.cli.Run;
import dev.gamut.cli.TestNode;
import dev.gamut.server.config.NodeConfigFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AddCommandTest {
  /// The command may run on an administrator's machine, whose size is not the node's.
  @Test
  void onlyTheSizesThatAreGivenAreWritten(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("node.json");
    try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        TestNode node = new TestNode()) {
      List<String> command = new ArrayList<>(List.of("node", "add", "--no-start", "--loops", "3"));
      command.addAll(List.of("--join", node.address(), "--config", file.toString()));
      command.addAll(List.of("--host", "127.0.0.1", "--port", "" + peer.getLocalPort()));
      Run run = Run.gamut(command.toArray(String[]::new));
      assertEquals(0, run.exit(), run.err());
    }
    assertFalse(Files.readString(file).contains("memoryMebibytes"));
    assertEquals(3, NodeConfigFile.read(file).loops());
  }
}
