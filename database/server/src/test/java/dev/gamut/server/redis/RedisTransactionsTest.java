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
  void aFailedWatchDoesNotAbortAnUnrelatedTransaction() throws IOException {
    assertEquals("[+OK]", execAfterFailedWatch("multi", "set other 1"));
    assertEquals("[+OK]", execAfterFailedWatch("watch other", "multi", "set other 1"));
  }

  @Test
  void aFailedWatchCanBeRepeated() throws IOException {
    assertEquals("[+OK]", execAfterFailedWatch("get guard", "watch guard", "multi", "set guard 1"));
  }

  @Test
  void aTransactionThatReliesOnAFailedWatchIsAborted() throws IOException {
    for (String reply :
        List.of(
            execAfterFailedWatch("multi", "set guard 1"),
            execAfterFailedWatch("get guard", "watch other", "multi", "set other 1"))) {
      assertTrue(reply.startsWith("-EXECABORT"), reply);
    }
  }

  @Test
  void aFailedWatchWithoutAReplyAbortsTheTransaction() throws IOException {
    try (RespClient client = node.connect()) {
      client.sendRaw("client reply skip\r\nwatch " + "k".repeat(5_000) + "\r\n");
      assertEquals("+PONG", lastReply("ping"));
      String reply = client.pipeline(List.of("multi", "set other 1", "exec")).getLast();
      assertTrue(reply.startsWith("-EXECABORT"), reply);
    }
  }

  private String execAfterFailedWatch(String... commands) throws IOException {
    try (RespClient client = node.connect()) {
      assertTrue(client.ask("watch guard " + "k".repeat(5_000)).startsWith("-"));
      client.pipeline(List.of(commands));
      return client.ask("exec");
    }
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
