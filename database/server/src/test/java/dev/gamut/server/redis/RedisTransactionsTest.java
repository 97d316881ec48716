package dev.gamut.server.redis;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testing.Cases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The parts of `MULTI` and `EXEC` that the client's node handles.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisTransactionsTest {
  private static final String CONFLICT = "*-1";

  private final RealRedisNode node;

  RedisTransactionsTest(@TempDir Path directory) throws IOException {
    node = RealRedisNode.start(directory);
    node.gamut().createTable(TableSpec.consensus("carts").withPartitions(2));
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

  /// Database 2 has no executor.
  @ParameterizedTest
  @CsvSource({
    "redis, 0, get brief",
    "redis, 0, mget other brief",
    "carts, 2, strlen brief",
    "redis, 0, eval return(redis.call(unpack(ARGV))) 1 brief get brief",
    "carts, 2, getex brief"
  })
  void aWatchedKeyThatWasReadWhileItExistedIsAConflict(String table, int database, String read)
      throws IOException {
    List<String> exec = List.of("multi", "set copy 1", "exec");
    try (RespClient client = node.connect()) {
      client.pipeline(List.of("select " + database, "watch brief"));
      assertEquals(lastReply("select " + database, read), client.ask(read));
      assertEquals("[+OK]", client.pipeline(exec).getLast());
      client.ask("watch brief");
      assertTrue(node.gamut().table(table).put("brief", "1").isApplied());
      assertEquals(lastReply("select " + database, read), client.ask(read));
      assertTrue(node.gamut().table(table).delete("brief").isApplied());
      assertEquals(CONFLICT, client.pipeline(exec).getLast());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void onlyOneOfTwoTransactionsThatWatchEachOthersDatabaseCommits(int database) throws IOException {
    try (RespClient first = node.connect();
        RespClient second = node.connect()) {
      for (int round = 0; round < 20; round++) {
        first.pipeline(List.of("select 0", "watch k", "select " + database, "multi", "set k 1"));
        second.pipeline(List.of("select " + database, "watch k", "select 0", "multi", "set k 1"));
        first.sendRaw("exec\r\n");
        List<String> replies = List.of(second.ask("exec"), first.next());
        assertEquals(Set.of(CONFLICT, "[+OK]"), Set.copyOf(replies));
      }
    }
  }

  @Test
  void onlyOneOfTwoTransactionsThatWatchEachOthersStreamCommits() throws IOException {
    try (RespClient first = node.connect();
        RespClient second = node.connect()) {
      for (int round = 0; round < 20; round++) {
        String add = "xadd s * f v";
        first.pipeline(List.of("select 0", add, "watch s", "select 1", "multi", add));
        second.pipeline(List.of("select 1", add, "watch s", "select 0", "multi", add));
        first.sendRaw("exec\r\n");
        List<String> replies = List.of(second.ask("exec"), first.next());
        assertEquals(1, replies.stream().filter(CONFLICT::equals).count(), replies::toString);
        assertTrue(replies.stream().anyMatch(reply -> reply.startsWith("[")), replies::toString);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"local, set", "local, xadd", "async, set", "consensus, xadd"})
  void aTableWithoutAnExecutorCommitsOnlyWhileTheWatchedKeyIsUnchanged(
      String kind, String command, @TempDir Path directory) throws IOException {
    TableSpec carts =
        switch (kind) {
          case "local" -> TableSpec.local("carts");
          case "async" -> TableSpec.singleLeader("carts").with(Acknowledgement.ASYNC);
          default -> TableSpec.consensus("carts");
        };
    try (RealRedisNode own = RealRedisNode.start(directory);
        RespClient client = own.connect();
        RespClient rival = own.connect()) {
      own.gamut().createTable(carts.withPartitions(2));
      String write = command.equals("set") ? "set w 1" : "xadd w * f v";
      for (int round = 0; round < 20; round++) {
        client.pipeline(List.of("select 0", write, "watch w", "select 2", "multi", "set k 1"));
        if (round == 0) {
          assertEquals("[+OK]", client.ask("exec"));
          List<String> reads =
              List.of("select 0", "watch w", "select 2", "multi", "exists k a b c", "exec");
          assertEquals("[:1]", client.pipeline(reads).getLast());
          continue;
        }
        rival.pipeline(List.of("select 2", "watch k", "select 0", "multi", write));
        client.sendRaw("exec\r\n");
        List<String> replies = List.of(rival.ask("exec"), client.next());
        assertEquals(1, replies.stream().filter(CONFLICT::equals).count(), replies::toString);
        assertTrue(replies.stream().anyMatch(reply -> reply.startsWith("[")), replies::toString);
      }
    }
  }

  @Test
  void aConsumerGroupDoesNotChangeAWatchedStreamOfAnotherDatabase() throws IOException {
    assertEquals(
        "[+OK]",
        lastReply(
            "xadd jobs * f v",
            "expire jobs 999",
            "watch jobs",
            "xgroup create jobs g 0",
            "xreadgroup group g c streams jobs >",
            "select 1",
            "multi",
            "set done 1",
            "exec"));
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

  @Test
  void aWriteWithoutAnExecutorCreatesAWatchedTable(@TempDir Path directory) throws IOException {
    try (RealRedisNode own = RealRedisNode.start(directory);
        RespClient client = own.connect()) {
      own.gamut().createTable(TableSpec.consensus("carts").withPartitions(2));
      own.gamut().createTable(TableSpec.consensus("cache").withPartitions(2));
      client.pipeline(List.of("select 1", "watch w", "select 2", "multi", "set k 1"));
      own.gamut().dropTable("cache");
      assertEquals("[+OK]", client.ask("exec"));
      assertNotNull(own.node().catalog().table("cache"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "500, false, set big 1, [+OK]",
    "500, false, exists none, [:0]",
    "600, true, exists none, [:0]",
    "600, true, set rejected 1, -ERR not executed",
    "600, false, set rejected 1, -ERR not executed",
    "600, false, exists none, -ERR not executed"
  })
  void watchedKeysCountTowardTheSizeLimitWithoutAnExecutor(
      int count, boolean exist, String command, String expected) throws IOException {
    try (RespClient client = node.connect()) {
      client.ask("set created 1");
      List<String> keys =
          IntStream.range(0, count).mapToObj(i -> exist + "x".repeat(4_000) + i).toList();
      if (exist) {
        client.pipeline(keys.stream().map(key -> "set " + key + " 1").toList());
      }
      client.pipeline(keys.stream().map(key -> "watch " + key).toList());
      client.pipeline(List.of("select 2", "multi", command));
      String reply = client.ask("exec");
      assertTrue(reply.startsWith(expected), reply);
    }
  }

  @Test
  void aReadOnlyTransactionChecksTheWatchedKeysOfAnotherDatabase() throws IOException {
    assertEquals("[:0]", lastReply("set r 1", "watch r", "select 1", "multi", "exists r", "exec"));
    assertEquals(
        CONFLICT, lastReply("watch r", "set r 2", "select 1", "multi", "exists r", "exec"));
  }

  /// Another interface moves an item between two keys, which many other reads separate.
  @ParameterizedTest
  @CsvSource({"redis, 0", "carts, 2"})
  @Tag("randomized")
  void aReadOnlyTransactionFindsAMovingItem(String table, int database) throws IOException {
    String others = IntStream.range(0, 130).mapToObj(i -> " gap" + i).collect(joining());
    List<String> exec = List.of("multi", "exists end0" + others + " end1", "exec");
    try (RespClient client = node.connect()) {
      client.pipeline(List.of("select " + database, "set end0 1"));
      CompletableFuture<?> moves = CompletableFuture.completedFuture(null);
      for (int i = 0; i < Cases.count(1_500); i++) {
        Call move = move(table, Key.of("end" + i % 2), Key.of("end" + (i + 1) % 2));
        moves = moves.thenCompose(_ -> node.gamut().send(move));
      }
      while (!moves.isDone()) {
        String reply = client.pipeline(exec).getLast();
        assertTrue(reply.equals("[:1]") || reply.startsWith("-TRYAGAIN"), reply);
      }
      assertEquals("[:1]", client.pipeline(exec).getLast());
    }
  }

  private static Call move(String table, Key from, Key to) {
    WriteTerms terms = WriteTerms.within(5_000_000_000L);
    Condition always = new Condition.Always();
    return new Call.Transact(
        List.of(
            Call.Part.of(new Call.Delete(table, from, always, terms)),
            Call.Part.of(new Call.Put(table, to, Value.text("x"), always, terms))),
        terms);
  }
}
