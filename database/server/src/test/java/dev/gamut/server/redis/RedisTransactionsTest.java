package dev.gamut.server.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The parts of `MULTI` and `EXEC` that the client's node handles.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisTransactionsTest {
  private final RealRedisNode node;

  RedisTransactionsTest(@TempDir Path directory) throws IOException {
    node = RealRedisNode.start(directory);
  }

  @AfterAll
  void close() throws IOException {
    node.close();
  }

  private String lastReply(String... commands) throws IOException {
    try (RespClient client = node.connect()) {
      return client.pipeline(List.of(commands)).getLast();
    }
  }

  @Test
  void aFailedWatchIsAnErrorAndNotAConflict() throws IOException {
    String reply = lastReply("watch " + "k".repeat(5_000), "multi", "set unguarded 1", "exec");
    assertTrue(reply.startsWith("-EXECABORT"), reply);
    assertEquals(":0", lastReply("exists unguarded"));
  }

  @Test
  void aTransactionCanRequestServerInformation() throws IOException {
    String reply = lastReply("multi", "incr n", "info cluster", "incr n", "exec");
    assertTrue(reply.matches("\\[:1 \"# Cluster.*\" :2]"), reply);
  }

  @Test
  void aTransactionCanHaveThousandsOfServerCommands() throws IOException {
    String reply = lastReply(("multi," + "role,".repeat(5_000) + "exec").split(",", -1));
    assertEquals(5_001, reply.split("master", -1).length);
  }
}
