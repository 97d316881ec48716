package dev.gamut.gateway.redis;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.admin.MigrationBehaviorChange;
import dev.gamut.base.Defect;
import dev.gamut.base.Text;
import dev.gamut.client.Table;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.NodeStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What the Redis interface promises beyond the answers of single commands.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class RedisGatewayTest {
  private final RealRedisNode node;
  private final RespClient client;

  RedisGatewayTest(@TempDir Path folder) throws IOException {
    node = RealRedisNode.start(folder);
    client = node.connect();
  }

  @AfterEach
  void reset() throws IOException {
    assertEquals("+RESET", client.ask("reset"));
  }

  @AfterAll
  void close() throws IOException {
    client.close();
    node.close();
  }

  private static void assertHas(String part, String answer) {
    assertTrue(answer.contains(part), answer);
  }

  private List<String> objectionsToConverting(TableSpec wanted) {
    var table = Objects.requireNonNull(node.gamut().catalog().table(wanted.name()));
    NodeStatus status = Objects.requireNonNull(node.gamut().status().getFirst().status());
    return MigrationBehaviorChange.of(table, wanted.forNodes(1), List.of(status)).stream()
        .filter(MigrationBehaviorChange::isInTheWay)
        .map(MigrationBehaviorChange::text)
        .toList();
  }

  @Test
  void theCheckBeforeAConversionKnowsWhatRedisClientsNeed() throws IOException {
    assertEquals("+OK", client.ask("set session ann"));
    // Other tests share the table, and may add objections of their own.
    assertHas(
        "Redis commands are rejected",
        objectionsToConverting(TableSpec.leaderless("redis").lastWriterWins()).toString());
    assertEquals(List.of(), objectionsToConverting(TableSpec.consensus("redis").withPartitions(1)));
    client.ask("scan 0");
    assertHas(
        "Redis SCAN commands are rejected",
        objectionsToConverting(TableSpec.consensus("redis").byRange()).toString());
    assertEquals(":1", client.ask("lpush converted job"));
    assertHas(
        "Redis lists, streams", objectionsToConverting(TableSpec.consensus("redis")).toString());
  }

  private boolean isPipelineInOrder() throws IOException {
    List<String> lines = new ArrayList<>(List.of("mset a 0 b 0"));
    List<String> expected = new ArrayList<>(List.of("+OK"));
    for (int i = 1; i <= 100; i++) {
      lines.addAll(List.of("incr a", "set b " + i, "mget a b"));
      expected.addAll(List.of(":" + i, "+OK", Text.format("[\"%d\" \"%1$d\"]", i)));
    }
    return expected.equals(client.pipeline(lines));
  }

  @Test
  void theCommandsOfAPipelineKeepTheirOrderForEachKey() throws IOException {
    assertTrue(isPipelineInOrder(), "pipelined commands run in order");
  }

  @Test
  void reorderingAPipelineIsDetected() {
    assertDetected(
        Defect.REORDER_REDIS_PIPELINE,
        "pipelined commands run in order",
        this::theCommandsOfAPipelineKeepTheirOrderForEachKey);
  }

  private boolean keepsEnd(String change) throws IOException {
    client.pipeline(List.of("del k", change, "expire k 100"));
    long end = client.number("pexpiretime k");
    for (int i = 0; i < 20; i++) {
      client.ask(change);
    }
    return end > 0 && end == client.number("pexpiretime k");
  }

  @ParameterizedTest
  @ValueSource(strings = {"incr k", "hincrby k f 1", "zincrby k 0.5 m"})
  void aKeyThatIsChangedKeepsItsEndExactly(String change) throws IOException {
    assertTrue(keepsEnd(change), "the expiration time is unchanged");
  }

  @Test
  void aLockEndsInTime() throws IOException {
    long begun = System.nanoTime();
    assertEquals("+OK", client.ask("set lock a nx px 200"));
    assertTrue(client.number("pttl lock") <= 200);
    while (!client.ask("set lock b nx").equals("+OK")) {
      LockSupport.parkNanos(1_000_000);
    }
    assertTrue(System.nanoTime() - begun > TimeUnit.MILLISECONDS.toNanos(100));
  }

  @Test
  void otherInterfacesSeeTheSameItems() throws IOException {
    client.pipeline(
        List.of(
            "set n 5", "hset h name Ann raw \"\\xff\"", "sadd s base64:", "zadd z 1.5 a -inf b"));
    Table table = node.gamut().table("redis");
    table.counter("n").add(2);
    assertEquals("\"7\"", client.ask("get n"));
    assertEquals(
        Optional.of("{\"@hash\":{\"name\":\"Ann\",\"raw\":\"base64:/w==\"}}"),
        table.get("h").text());
    assertEquals(Optional.of("{\"@set\":[\"base64:YmFzZTY0Og==\"]}"), table.get("s").text());
    assertEquals(Optional.of("{\"@zset\":{\"b\":\"-inf\",\"a\":1.5}}"), table.get("z").text());
    for (String json :
        List.of("{\"city\": 1}", "{\"@hash\": {\"a\": []}}", "{\"@set\": [], \"b\": 1}")) {
      assertTrue(table.put(Key.of("d"), Value.document(json)).isApplied());
      assertEquals(
          List.of(":1", "\"" + json + "\""), client.pipeline(List.of("expire d 100", "get d")));
      assertEquals(Optional.of(Value.document(json)), table.get("d").value());
    }
  }

  @Test
  void additionsOfAllInterfacesCount() throws Exception {
    assertEquals("+OK", client.ask("set hits 0 ex 100"));
    Table table = node.gamut().table("redis");
    Thread other =
        Thread.ofVirtual()
            .start(() -> IntStream.range(0, 100).forEach(_ -> table.counter("hits").add(1)));
    for (int i = 0; i < 100; i++) {
      client
          .pipeline(Collections.nCopies(10, "incr hits"))
          .forEach(answer -> assertHas(":", answer.substring(0, 1)));
    }
    other.join();
    assertEquals("\"1100\"", client.ask("get hits"));
  }

  @Test
  void aWatchedKeyThatAnotherHasWrittenStopsTheTransaction() throws IOException {
    try (RespClient other = node.connect()) {
      client.pipeline(List.of("mset from 10 to 0", "watch from"));
      assertEquals("+OK", other.ask("set from 10"));
      List<String> transfer = List.of("multi", "decr from", "incr to", "exec");
      assertEquals("*-1", client.pipeline(transfer).getLast());
      assertEquals("[:9 :1]", client.pipeline(transfer).getLast());
    }
  }

  @Test
  void aScanFindsEachKeyWhileOthersAreDeleted() throws IOException {
    client.pipeline(IntStream.range(0, 300).mapToObj(i -> "set scanned:" + i + " v").toList());
    Set<String> found = new HashSet<>();
    String cursor = "0";
    do {
      List<String> page =
          List.of(
              client
                  .ask("scan " + cursor + " match scanned:* count 17")
                  .replaceAll("[\\[\\]\"]", "")
                  .strip()
                  .split(" ", -1));
      cursor = page.getFirst();
      found.addAll(page.subList(1, page.size()));
      client.ask("del none " + String.join(" ", page));
    } while (!cursor.equals("0"));
    assertEquals(300, found.size());
  }

  @Test
  void eachDatabaseOffersWhatItsTableDoes() throws IOException {
    node.gamut().createTable(TableSpec.local("cache").withTtl(Duration.ofHours(1)));
    node.gamut().createTable(TableSpec.leaderless("carts"));
    assertEquals(
        List.of("+OK", "+OK", ":3600", ":1", ":-1", ":2"),
        client
            .pipeline(List.of("select 1", "mset a 1 b 2", "ttl a", "persist a", "ttl a", "del a b"))
            .stream()
            // Some seconds may pass between the write and the read.
            .map(reply -> reply.replaceAll("^:359\\d$", ":3600"))
            .toList());
    assertEquals(
        "[:1 :1]", client.pipeline(List.of("multi", "incr a", "expire a 9", "exec")).getLast());
    assertHas(
        "transactions require a consensus",
        client.pipeline(List.of("multi", "incr a", "incr b", "exec")).getLast());
    assertEquals(
        "[+OK :3600 :1]",
        client.pipeline(List.of("multi", "set c 1", "ttl c", "persist c", "exec")).getLast());
    assertEquals(":-1", client.ask("ttl c"));
    assertHas("--strategy consensus", client.pipeline(List.of("select 2", "get a")).getLast());
    assertHas("out of range", client.ask("select 4"));
    assertHas(
        "table carts is leaderless", client.pipeline(List.of("select 1", "flushall")).getLast());
    assertEquals(":1", client.ask("exists c"));
  }

  @Test
  void aValueThatIsTooLargeSpoilsNoOtherCommand() throws IOException {
    String doubled =
        "eval \"return redis.call('hset', KEYS[1], ARGV[1], ('x'):rep(600000))\" 1 big ";
    assertEquals(":600001", client.ask("setrange half 600000 x"));
    assertHas("exceeds", client.ask("setrange half 1048576 x"));
    List<String> answers =
        client.pipeline(
            List.of(
                doubled + "a",
                "hset big b 1",
                doubled.replace("600000", "1100000") + "c",
                "hset big d 1",
                "hlen big"));
    assertHas("the limit is 1,048,576", answers.get(2));
    assertEquals(List.of(":1", ":3"), answers.subList(3, 5));
  }

  @Tag("slow")
  @Test
  void aScriptThatTakesTooMuchChangesNothing() throws IOException {
    for (String endless :
        List.of(
            "while true do pcall(function() while true do end end) end",
            "local s = 'x' while true do s = s .. s end",
            "local s = ('x'):rep(2000000000)",
            "local t = {} for i = 1, 1e9 do t[i] = ('x'):rep(100000) .. i end",
            "local t = {} for i = 1, 99 do t[i] = '' end return table.concat(t, ('x'):rep(999999))",
            "local function f() return 1 + f() end f()",
            "local s, t = ('x'):rep(4e6), {} for i = 1, 1e4 do t[i] = s end table.sort(t)",
            "local e, t = {ok = ('x'):rep(4e6)}, {} for i = 1, 100 do t[i] = e end return t",
            "return ('a'):rep(40):match(('a*'):rep(40) .. 'b')",
            "return cjson.decode('[' .. ('[],'):rep(1e6) .. '1]')",
            "local t = {} t[1] = t return t")) {
      List<String> answers =
          client.pipeline(
              List.of(
                  "set v 1",
                  "eval \"redis.call('set', KEYS[1], 2) " + endless + "\" 1 v",
                  "get v"));
      assertHas("the command was aborted", answers.get(1));
      assertEquals("\"1\"", answers.get(2));
    }
  }

  @Test
  void evalshaFindsTheScriptOfAnEarlierEvalInItsPipeline() throws IOException {
    assertEquals("+OK", client.ask("script flush"));
    List<String> replies =
        client.pipeline(
            List.of(
                "set waits 1",
                "eval 'return 1' 1 waits",
                "evalsha e0e1f9fabfc9d4800c877a703b823ac0578ff8db 0"));
    assertEquals(List.of("+OK", ":1", ":1"), replies);
  }

  @Test
  void infoCountsASmallKeyspaceAndEstimatesALargeOne() throws IOException {
    client.pipeline(List.of("flushdb", "set a 1", "set b 2 ex 1000"));
    assertHas("db0:keys=2,expires=1,", client.ask("info keyspace"));
    assertHas("used_memory:", client.ask("info MEMORY"));
    assertFalse(client.ask("info memory").contains("redis_version"));
    client.pipeline(IntStream.range(0, 3_000).mapToObj(i -> "set key" + i + " 1").toList());
    long keys = Long.parseLong(client.ask("info").replaceAll("(?s).*db0:keys=(\\d+).*", "$1"));
    assertEquals(3_000, (double) keys, 300);
    assertEquals("+OK", client.ask("flushdb"));
  }

  @Test
  void aScriptReachesNothingButTheDatabase() throws IOException {
    for (String name :
        List.of("os", "io", "require", "load", "dofile", "luajava", "getmetatable")) {
      assertHas("'" + name + "' is not defined", client.ask("eval 'return " + name + "' 0"));
    }

    assertEquals(":1", client.ask("eval 'return string.dump == nil' 0"));
    client.ask("eval 'string.len = nil left = 1' 0");
    assertEquals(":2", client.ask("eval \"return ('ab'):len() * string.len('a')\" 0"));
    assertHas("'left' is not defined", client.ask("eval 'return left' 0"));
  }

  @Test
  void whatIsNotOfferedSaysWhatToUse() throws IOException {
    assertHas("SADD and SCARD", client.ask("pfadd visitors ann"));
    assertHas("gamut watch", client.ask("monitor"));
    assertHas("unknown command 'a b'", client.ask("\"a\\nb\"").replace("\\n", " "));
    assertEquals("+PONG", client.ask("ping"));
  }

  @Test
  void aWebPageCannotSendCommands() throws IOException {
    try (RespClient browser = node.connect()) {
      browser.sendRaw("POST / HTTP/1.1\r\nHost: localhost\r\n\r\nset page 1\r\n");
      assertThrows(IOException.class, browser::next);
    }
    assertEquals(":0", client.ask("exists page"));
  }

  @Test
  void aClientThatReadsNoAnswersHoldsUpNoOther() throws IOException {
    assertEquals(":1000001", client.ask("setrange large 1000000 x"));
    try (RespClient deaf = node.connect()) {
      deaf.sendRaw("get large\r\n".repeat(500));
      assertEquals(":1000001", client.ask("strlen large"));
      assertEquals("+PONG", client.ask("ping"));
    }
  }

  @Test
  void redisConnectionsShareTheMemoryBudgetOfTheOtherGateways() throws IOException {
    RequestMemoryLimiter memory = node.node().gatewayMemory();
    RequestMemoryLimiter.Reservation http = Objects.requireNonNull(memory.enter());
    while (memory.redisBytes() > 0) {
      LockSupport.parkNanos(1_000_000);
    }
    http.hold(memory.bytesMax() - 100_000);
    try (RespClient large = node.connect()) {
      String value = "x".repeat(500_000);
      assertThrows(IOException.class, () -> large.ask("*2\r\n$4\r\necho\r\n$500000\r\n" + value));
      assertEquals("+PONG", client.ask("ping"));
    } finally {
      http.leave();
    }
  }

  @Test
  void aTransactionThatAnotherInterfaceOvertakesRunsAgain() throws Exception {
    assertEquals("+OK", client.ask("mset left 0 right 0"));
    Table table = node.gamut().table("redis");
    Thread other =
        Thread.ofVirtual()
            .start(() -> IntStream.range(0, 200).forEach(_ -> table.counter("right").add(1)));
    for (int i = 0; i < 100; i++) {
      assertHas(
          "[:", client.pipeline(List.of("multi", "incr left", "incr right", "exec")).getLast());
    }
    other.join();
    assertEquals("[\"100\" \"300\"]", client.ask("mget left right"));
  }

  @Test
  void aWatchBehindWritesOfAnotherConnectionSeesThem() throws IOException {
    try (RespClient other = node.connect()) {
      for (int i = 0; i < 20; i++) {
        assertEquals("+OK", client.ask("set session c"));
        other.sendRaw("set session a\r\nset session b\r\n");
        assertEquals("+OK", client.ask("watch session"));
        assertEquals(
            List.of("+OK", "+OK", ":1"),
            List.of(other.next(), other.next(), other.ask("del session")));
        assertEquals("*-1", client.pipeline(List.of("multi", "ping", "exec")).getLast());
      }
    }
  }

  @Test
  void commandsThatTakeTooMuchMemoryAreEnded() throws IOException {
    List<String> lines = new ArrayList<>(List.of("multi"));
    IntStream.range(0, 300).forEach(i -> lines.add("setrange huge" + i + " 1048575 x"));
    lines.add("exec");
    // A quarter of the smallest heap.
    assertHas("more than 28 MiB", client.pipeline(lines).getLast());
    assertEquals(":0", client.ask("exists huge0"));
  }

  @Test
  @Tag("slow")
  void manyReadsOfALargeValueAreAnswered() throws IOException {
    client.ask("eval \"redis.call('set', KEYS[1], ('x'):rep(1000000))\" 1 page:large");
    client.sendRaw("get page:large\r\n".repeat(100));
    for (int i = 0; i < 100; i++) {
      assertEquals(1_000_002, client.next().length());
    }
  }
}
