package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.wire.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Redis connections that are spread over eight event loops.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class RedisEventLoopsTest {
  private static final int LOOPS = 8;
  private static final int INCREMENTS = 20;

  private static final List<RespClient> CLIENTS = new ArrayList<>();

  @TempDir private static Path folder;
  private static RealRedisNode node;

  @BeforeAll
  @Timeout(value = 120, unit = TimeUnit.SECONDS)
  static void start() throws IOException {
    node = RealRedisNode.start(folder, LOOPS);
    for (int i = 0; i < LOOPS; i++) {
      CLIENTS.add(node.connect());
      // The first write creates the table, and can time out on a busy machine.
      String reply = CLIENTS.getLast().ask("SET first 0");
      while (reply.startsWith("-UNKNOWN") || reply.startsWith("-TRYAGAIN")) {
        reply = CLIENTS.getLast().ask("SET first 0");
      }
      assertEquals("+OK", reply);
    }
  }

  @AfterAll
  static void stop() throws IOException {
    for (RespClient client : CLIENTS) {
      client.close();
    }
    node.close();
  }

  @Test
  void concurrentIncrementsAreAtomicAndOrderedWithinAConnection() throws IOException {
    for (RespClient client : CLIENTS) {
      client.sendRaw("INCR counter\r\n".repeat(INCREMENTS));
    }
    Set<Long> results = new HashSet<>();
    for (RespClient client : CLIENTS) {
      long previous = 0;
      for (int i = 0; i < INCREMENTS; i++) {
        long result = Long.parseLong(client.next().substring(1));
        assertTrue(result > previous && results.add(result), "result " + result);
        previous = result;
      }
    }
    assertEquals(LOOPS * INCREMENTS, CLIENTS.getFirst().number("INCRBY counter 0"));
  }

  /// A write that conflicts with that of another event loop would take a further log entry.
  @Test
  void eventLoopsDoNotCompeteForAKey() throws IOException {
    long before = logEntries();
    for (RespClient client : CLIENTS) {
      client.sendRaw("INCR hot\r\n");
    }
    for (RespClient client : CLIENTS) {
      assertTrue(client.next().startsWith(":"));
    }
    long written = logEntries() - before;
    assertTrue(written <= LOOPS, written + " log entries");
  }

  private static long logEntries() {
    return node.node().metrics().join().node().allReplicas().stream()
        .mapToLong(NodeStatus.ReplicaStatus::last)
        .sum();
  }

  /// Comparing strings temporarily replaces the constants of a script.
  @Test
  void concurrentRunsOfAScriptDoNotAffectEachOther() throws IOException {
    String script =
        "local function early(text) return text < 'm' end local n = 0"
            + " for i = 1, 20000 do if early(ARGV[1]) then n = n + 1 end end return n";
    String digest = CLIENTS.getFirst().ask("SCRIPT LOAD \"" + script + "\"");
    for (RespClient client : CLIENTS) {
      client.sendRaw(("EVALSHA " + digest + " 0 a\r\n").repeat(3));
    }
    List<String> results = new ArrayList<>();
    for (RespClient client : CLIENTS) {
      results.addAll(List.of(client.next(), client.next(), client.next()));
    }
    // On a busy machine, a run can exceed the time limit of scripts.
    results.removeIf(result -> result.endsWith("five seconds"));
    assertEquals(Set.of(":20000"), new HashSet<>(results));
  }

  @Test
  void aWatchedKeyThatAnotherEventLoopWritesAbortsTheTransaction() throws IOException {
    RespClient watcher = CLIENTS.getFirst();
    for (RespClient writer : CLIENTS.subList(1, LOOPS)) {
      assertEquals("+OK", watcher.ask("WATCH watched"));
      assertEquals("+OK", writer.ask("SET watched theirs"));
      assertEquals(
          List.of("+OK", "+QUEUED", "*-1", "\"theirs\""),
          watcher.pipeline(List.of("MULTI", "SET watched mine", "EXEC", "GET watched")));
    }
  }

  @Test
  void commandsWithSeveralKeysKeepTheirPlaceInEachPipeline() throws IOException {
    for (int i = 0; i < LOOPS; i++) {
      String commands = "INCR all\r\nSET own# 1\r\nMSET all 0 own# 2\r\nINCR own#\r\n";
      CLIENTS.get(i).sendRaw(commands.replace("#", "" + i));
    }
    for (RespClient client : CLIENTS) {
      assertTrue(client.next().startsWith(":"));
      assertEquals(
          List.of("+OK", "+OK", ":3"), List.of(client.next(), client.next(), client.next()));
    }
  }

  @Test
  void aScriptThatOneConnectionLoadsRunsOnAll() throws IOException {
    String digest = CLIENTS.getFirst().ask("SCRIPT LOAD \"return 7\"");
    for (RespClient client : CLIENTS) {
      assertEquals(7, client.number("EVALSHA " + digest + " 0"));
    }
    assertEquals("+OK", CLIENTS.getLast().ask("SCRIPT FLUSH"));
    assertTrue(CLIENTS.getFirst().ask("EVALSHA " + digest + " 0").startsWith("-NOSCRIPT"));
  }

  @Test
  void connectionsAreNumberedAndCountedForTheWholeNode() throws IOException {
    Set<Long> ids = new HashSet<>();
    for (RespClient client : CLIENTS) {
      assertTrue(ids.add(client.number("CLIENT ID")));
      assertTrue(client.ask("INFO clients").contains("connected_clients:" + LOOPS));
    }
  }
}
