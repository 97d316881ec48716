package dev.gamut.gateway.redis;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Version;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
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
  @CsvSource({"redis, 0, 0", "carts, 2, 2", "redis, 0, 2", "carts, 2, 0"})
  void aWatchedKeyThatWasCreatedAndDeletedIsAConflict(String name, int watched, int written)
      throws IOException {
    List<String> watch = List.of("select " + watched, "watch brief");
    List<String> exec = List.of("select " + written, "multi", "set copy 1", "exec");
    try (RespClient client = node.connect()) {
      client.pipeline(watch);
      Table table = node.gamut().table(name);
      assertTrue(table.put("other", "1").isApplied());
      assertTrue(table.delete("other").isApplied());
      assertEquals("[+OK]", client.pipeline(exec).getLast());
      client.pipeline(watch);
      assertTrue(table.put("brief", "1").isApplied());
      assertTrue(table.delete("brief").isApplied());
      assertEquals(CONFLICT, client.pipeline(exec).getLast());
      client.pipeline(watch);
      assertEquals(
          "[:1 :1]", lastReply("select " + watched, "multi", "incr brief", "del brief", "exec"));
      assertEquals(CONFLICT, client.pipeline(exec).getLast());
      client.pipeline(watch);
      assertEquals("+OK", lastReply("select " + watched, "set brief 1 px 1"));
      while (!table.get("brief").siblings().isEmpty()) {
        Thread.onSpinWait();
      }
      assertEquals(CONFLICT, client.pipeline(exec).getLast());
      client.pipeline(watch);
      assertEquals("[+OK]", client.pipeline(exec).getLast());
    }
  }

  @ParameterizedTest
  @CsvSource({"redis, 0", "carts, 2"})
  void aTtlAboveTenYearsIsNotReduced(String table, int database) throws IOException {
    try (RespClient client = node.connect()) {
      client.pipeline(List.of("select " + database, "set far 1 ex 2147483647", "incr far"));
      assertTrue(client.number("ttl far") > Integer.MAX_VALUE - 60);
      for (long time : List.of(253402300799000L, 9_000_000_000_000_000_000L)) {
        client.pipeline(List.of("pexpireat far " + time, "append far 0", "rename far moved"));
        client.pipeline(List.of("rename moved far", "incr far"));
        assertEquals(time, client.number("pexpiretime far"));
        Item.Sibling stored = node.gamut().table(table).get("far").siblings().getFirst();
        assertTrue(Math.abs(stored.deadlineMillis() - time) < 60_000, "expires at " + time);
      }
      assertEquals(":1", client.ask("pexpireat far " + Long.MAX_VALUE));
      assertTrue(client.number("pttl far") > 9_200_000_000_000_000_000L);
    }
  }

  @Test
  void aWriteOfManyKeysIsOneTransaction() throws IOException {
    String keys = IntStream.range(0, 3_000).mapToObj(i -> " many" + i + " 1").collect(joining());
    assertEquals("+OK", lastReply("select 2", "mset" + keys));
    Table table = node.gamut().table("carts");
    long versions =
        IntStream.range(0, 20)
            .mapToObj(i -> table.get("many" + 150 * i).siblings().getFirst().version())
            .distinct()
            .count();
    assertEquals(2, versions, "one log entry in each partition");
    assertEquals(":3000", lastReply("select 2", "del" + keys));
  }

  @Test
  void aPipelineWithoutAnExecutorRunsInOrderAcrossKeys() throws IOException {
    // The first command reads its keys in several rounds before it writes.
    String pairs = IntStream.range(0, 300).mapToObj(i -> " data" + i + " 1").collect(joining());
    assertEquals(
        "\"2\"", lastReply("select 2", "msetnx" + pairs, "set ready 1", "incr ready", "get ready"));
    Table table = node.gamut().table("carts");
    Version ready = table.get("ready").siblings().getFirst().version();
    Version data =
        IntStream.range(0, 20)
            .mapToObj(i -> table.get("data" + i).siblings().getFirst().version())
            .filter(each -> each.dot().origin() == ready.dot().origin())
            .findFirst()
            .orElseThrow();
    assertTrue(data.dot().sequence() < ready.dot().sequence(), data + " follows " + ready);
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
  void aMissingKeyCannotBeCheckedAfterItsTableIsDropped(@TempDir Path directory)
      throws IOException {
    try (RealRedisNode own = RealRedisNode.start(directory);
        RespClient client = own.connect()) {
      own.gamut().createTable(TableSpec.consensus("carts").withPartitions(2));
      own.gamut().createTable(TableSpec.consensus("cache").withPartitions(2));
      client.pipeline(List.of("select 1", "watch w", "select 2", "multi", "set k 1"));
      assertTrue(own.gamut().table("cache").put("w", "1").isApplied());
      own.gamut().dropTable("cache");
      String reply = client.ask("exec");
      assertTrue(reply.startsWith("-TRYAGAIN"), reply);
    }
  }

  @Tag("slow")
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
