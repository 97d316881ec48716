package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// Stops a server that has acknowledged an `async` write and cannot transfer its leadership.
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@Tag("slow")
final class AsyncWriteShutdownTest {
  private static final Duration PARTITION = Duration.ofMillis(1500);

  @TempDir private Path folder = Path.of("replaced");

  /// The indexes of the three nodes. With one stopped, the follower cannot elect another leader.
  private record Roles(int leader, int follower, int stopped) {}

  @Test
  void theWriteIsReplicatedOnceThePartitionHeals() throws Exception {
    try (SeededNodes nodes = start()) {
      Roles roles = writeOnIsolatedLeader(nodes);
      Thread stopping = Thread.ofPlatform().start(() -> nodes.stop(roles.leader()));
      stopping.join(PARTITION);
      nodes.heal();
      stopping.join();

      nodes.start(roles.stopped(), Map.of());
      nodes.awaitMode(roles.stopped(), "serving");
      try (Gamut gamut = Gamut.connect(nodes.address(roles.follower()))) {
        String stored = gamut.table("events").get("key").text().orElseThrow();
        assertEquals("unreplicated", stored, "the acknowledged write");
      }
    }
  }

  /// The leader steps down before the wait ends, which must not hide the write.
  @Test
  void aShutdownThatCannotReplicateLogsAWarning() throws IOException {
    Logger logger = (Logger) LoggerFactory.getLogger(RequestDrain.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try (SeededNodes nodes = start()) {
      int leader = writeOnIsolatedLeader(nodes).leader();
      nodes.stop(leader);
      assertEquals(
          List.of("WARN writes-unreplicated node=" + nodes.identity(leader).nodeId()),
          lines.list.stream().map(line -> line.getLevel() + " " + line.getMessage()).toList());
    } finally {
      logger.detachAppender(lines);
    }
  }

  private SeededNodes start() throws IOException {
    SeededNodes nodes = new SeededNodes(Files.createTempDirectory(folder, "run"));
    nodes.simulateLinks();
    nodes.startAll(3, Map.of());
    return nodes;
  }

  private static Roles writeOnIsolatedLeader(SeededNodes nodes) throws IOException {
    try (Gamut gamut = Gamut.connect(nodes.address(0))) {
      TableSpec spec = TableSpec.singleLeader("events").with(Acknowledgement.ASYNC);
      Table events = gamut.createTable(spec.withPartitions(1));
      int stopped = (commitWrite(nodes, events) + 1) % 3;
      nodes.stop(stopped);
      int leader = commitWrite(nodes, events);
      int follower =
          IntStream.range(0, 3).filter(i -> i != leader && i != stopped).findFirst().orElseThrow();
      nodes.isolate(leader);
      assertTrue(events.put("key", "unreplicated").isApplied());
      return new Roles(leader, follower, stopped);
    }
  }

  /// Commits a write, and returns the index of the node that served it.
  private static int commitWrite(SeededNodes nodes, Table table) throws IOException {
    WriteResult written = table.put("key", "committed", WriteOptions.DEFAULT.withReceipt());
    assertEquals("committed", table.get("key").text().orElseThrow());
    int index = 0;
    while (!nodes.identity(index).nodeId().equals(written.receipt().orElseThrow().servedBy())) {
      index++;
    }
    return index;
  }
}
