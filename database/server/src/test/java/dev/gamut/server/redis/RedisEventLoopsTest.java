package dev.gamut.server.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
  static void start() throws IOException {
    node = RealRedisNode.start(folder, LOOPS);
    for (int i = 0; i < LOOPS; i++) {
      CLIENTS.add(node.connect());
      assertEquals("+OK", CLIENTS.getLast().ask("SET counter 0"));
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
