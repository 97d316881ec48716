package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.server.BootstrapFile;
import dev.gamut.server.Main;
import dev.gamut.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A node process with a low file descriptor limit, and more clients than that on every port.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class ConnectionLimitsTest {
  private static final int FILE_LIMIT = 512;
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();

  @Test
  void idleConnectionsLeaveTheJournalItsFiles(@TempDir Path folder) throws Exception {
    List<Integer> ports = List.of(FreePorts.next(), FreePorts.next(), FreePorts.next());
    Process node = start(folder, ports);
    List<Socket> idle = new ArrayList<>();
    try (RespClient _ = connect(node, ports.get(1));
        RespClient writer = new RespClient(ports.getLast())) {
      // The gateway opens its own connection for large writes with the first one.
      while (!writer.ask("setrange warm 1000000 x").equals(":1000001")) {
        LockSupport.parkNanos(50_000_000);
      }
      for (int port : ports) {
        for (int i = 0; i < FILE_LIMIT; i++) {
          idle.add(new Socket(HOST, port));
        }
      }
      try (RespClient excess = new RespClient(ports.getLast())) {
        assertEquals("-ERR max number of clients reached", excess.next());
      }
      // More than the journal segments that exist at the start can take.
      for (int i = 0; i < 70; i++) {
        assertEquals(":1000001", writer.ask("setrange k" + i + " 1000000 x"));
      }
      String log = Files.readString(folder.resolve("log"));
      assertFalse(log.contains("Too many open files"), log);
      assertTrue(log.contains("file-limit-low") && log.contains("memory-limit-low"), log);
    } finally {
      node.destroyForcibly().waitFor();
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  private static Process start(Path folder, List<Integer> ports) throws IOException {
    Path config = folder.resolve("node.json");
    Files.writeString(
        config,
        Text.format(
            """
            {"clusterId": "0000000000000007", "nodeId": 1, "dataDirectory": "data", "loops": 1,
             "memoryMebibytes": 256,
             "nodes": [{"id": 1, "host": "127.0.0.1", "framePort": %d, "httpPort": %d}],
             "redis": {"port": %d}}
            """,
            ports.get(0), ports.get(1), ports.get(2)));
    BootstrapFile.allow(folder.resolve("data"));
    return new ProcessBuilder(
            "sh",
            "-c",
            "ulimit -n " + FILE_LIMIT + " && exec \"$@\"",
            "sh",
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Xmx256m",
            "-cp",
            System.getProperty("java.class.path"),
            Main.class.getName(),
            "--config",
            config.toString())
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve("log").toFile())
        .start();
  }

  /// Waits for a port. The HTTP port is the last one that a node opens.
  private static RespClient connect(Process node, int port) throws IOException {
    while (true) {
      try {
        return new RespClient(port);
      } catch (ConnectException notYet) {
        assertTrue(node.isAlive(), "the node has exited");
        LockSupport.parkNanos(50_000_000);
      }
    }
  }
}
