package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.admin.MigrationBehaviorChange;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Flag;
import dev.gamut.model.Key;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.wire.CatalogChange;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Large collections and batches, and how they relate to the table that stores them.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("large")
final class RedisLargeDataTest {
  private final RealRedisNode node;
  private final RespClient client;

  RedisLargeDataTest(@TempDir Path folder) throws IOException {
    node = RealRedisNode.start(folder);
    client = node.connect();
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    node.close();
  }

  private void fill(String key, int count) throws IOException {
    assertEquals(
        "$-1",
        client.ask(
            Text.format(
                "eval \"for i = 1, %d do redis.call('hset', KEYS[1], i, i) redis.call('sadd',"
                    + " KEYS[2], i) redis.call('zadd', KEYS[3], i, i) redis.call('rpush', KEYS[4],"
                    + " i) redis.call('xadd', KEYS[5], i, 'f', i) end\" 5 %2$s:h %2$s:s %2$s:z"
                    + " %2$s:l %2$s:x",
                count, key)));
  }

  @Test
  void aTableWithoutAnExecutorLimitsATransactionToAQuarterOfTheHeap() throws IOException {
    var _ = node.gamut().openTable(TableSpec.consensus("cache").withPartitions(2));
    assertEquals("+OK", client.ask("select 1"));
    assertEquals("+OK", client.ask("multi"));
    for (int i = 0; i < 32; i++) {
      assertEquals("+QUEUED", client.ask("setrange k" + i + " 999999 x"));
    }
    assertHas("used more than 28 MiB", client.ask("exec"));
  }

  private List<Reply.Row> rows() {
    Call scan =
        new Call.Scan(
            "redis",
            new ScanRange.All(),
            PageRequest.first(10_000),
            ReadTerms.within(10_000_000_000L));
    return assertInstanceOf(Reply.Page.class, node.gamut().send(scan).join()).rows();
  }

  private void put(Key key, Value value) {
    Call put =
        new Call.Put(
            "redis", key, value, new Condition.Always(), WriteTerms.within(10_000_000_000L));
    assertInstanceOf(Reply.Written.class, node.gamut().send(put).join());
  }

  private void awaitItems(int count) {
    while (rows().size() != count) {
      LockSupport.parkNanos(20_000_000);
    }
  }

  private static void assertHas(String part, String reply) {
    assertTrue(reply.contains(part), reply);
  }

  /// Makes the table reject scans, as it would under overload.
  private void turnScansOff() throws IOException {
    TableAlteration change = TableAlteration.parse(Map.of("whenOverloaded", "scans=off,flag=calm"));
    assertInstanceOf(
        Reply.Changed.class,
        node.gamut()
            .call(new Call.Change(new CatalogChange.AlterTable("redis", change), 10_000_000_000L)));
    node.gamut().flags().set(Flag.on("calm"));
    while (!client.ask("dbsize").startsWith("-TRYAGAIN")) {
      LockSupport.parkNanos(1_000_000);
    }
  }

  @Test
  void aTableWithoutScansRejectsOnlyTheCommandsThatListKeys() throws IOException {
    fill("large", 200);
    turnScansOff();
    assertEquals(":400", client.ask("eval \"return #redis.call('hgetall', 'large:h')\" 0"));
    assertHas(
        "-TRYAGAIN not executed: cannot list keys: the table rejects",
        client.ask("eval \"return redis.call('keys', '*')\" 0"));
    assertEquals("+OK", client.ask("set plain 1"));
  }

  @Test
  void aPipelineDoesNotOvertakeAScriptThatMustBeRetried() throws IOException {
    assertEquals("+OK", client.ask("set key old"));
    turnScansOff();
    try (RespClient other = node.connect()) {
      assertHas("-TRYAGAIN", other.ask("eval \"return redis.call('keys', '*')\" 0\r\nset key new"));
      assertHas("-TRYAGAIN", other.next());
    }
    assertEquals("\"old\"", client.ask("get key"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"flushdb", "dbsize", "scan 0"})
  void aPipelineEndsWhenACommandForTheWholeDatabaseMustBeRetried(String line) throws IOException {
    assertEquals("+OK", client.ask("set key old"));
    turnScansOff();
    try (RespClient other = node.connect()) {
      assertHas("-TRYAGAIN", other.ask(line + "\r\nset key new"));
      assertThrows(EOFException.class, other::next);
    }
    assertEquals("\"old\"", client.ask("get key"));
  }

  @Test
  void aCollectionIsADocumentUntilItIsLarge() throws IOException {
    client.ask("rpush small a b");
    assertEquals(
        Optional.of("{\"@list\":[\"a\",\"b\"]}"), node.gamut().table("redis").get("small").text());
    fill("big", 300);
    assertHas("\"type\":\"hash\"", node.gamut().table("redis").get("big:h").text().orElseThrow());
    assertTrue(rows().size() > 5 * 300);
    assertEquals(":6", client.ask("dbsize"));
    assertEquals("[\"0\" [\"big:z\"]]", client.ask("scan 0 type zset"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "del a:h a:s a:z a:l a:x",
        "flushdb",
        "eval \"for _, key in ipairs(redis.call('keys', '*')) do redis.call('pexpire', key, 1)"
            + " end\" 0"
      })
  void aDeletedCollectionLeavesNothingBehind(String deletion) throws IOException {
    fill("a", 300);
    client.ask(deletion);
    awaitItems(0);
  }

  @Test
  void theSweepSparesARenamedCollection() throws IOException {
    fill("a", 300);
    client.pipeline(List.of("rename a:h kept", "mset a:s 1 a:z 1 a:l 1 a:x 1"));
    // Four strings, and the header, registry entry and fields of the hash.
    awaitItems(4 + 2 + 300);
    assertEquals("\"300\"", client.ask("hget kept 300"));
  }

  @Test
  void aScanOfALargeHashReturnsEveryField() throws IOException {
    fill("a", 300);
    Set<String> found = new HashSet<>();
    String cursor = "0";
    do {
      List<String> page =
          List.of(
              client
                  .ask("hscan a:h " + cursor + " count 37")
                  .replaceAll("[\\[\\]\"]", "")
                  .strip()
                  .split(" ", -1));
      assertTrue(page.size() <= 1 + 2 * 37);
      cursor = page.getFirst();
      found.addAll(page.subList(1, page.size()));
    } while (!cursor.equals("0"));
    assertEquals(300, found.size());
    assertEquals(299, new HashSet<>(List.of(client.ask("spop a:s 299").split(" ", -1))).size());
    assertEquals(":1", client.ask("scard a:s"));
  }

  @Test
  void aLargeDocumentOfAnEarlierReleaseIsConvertedByItsNextWrite() throws IOException {
    node.gamut().createTable(TableSpec.consensus("redis").withPartitions(1));
    String members =
        IntStream.range(0, 40_000)
            .mapToObj(i -> "\"m" + i + "\":" + i)
            .collect(Collectors.joining(","));
    assertTrue(
        node.gamut().table("redis").putJson("board", "{\"@zset\":{" + members + "}}").isApplied());
    assertEquals(
        List.of(":39999", ":1", ":40000"),
        client.pipeline(
            List.of("zrank board m39999", "zadd board -1 first", "zrank board m39999")));
    assertHas("@redis", node.gamut().table("redis").get("board").text().orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 600})
  void aBatchOfTenThousandKeysWorksOnAnAsyncTable(int valueSize) throws IOException {
    node.gamut()
        .createTable(TableSpec.singleLeader("redis").with(Acknowledgement.ASYNC).withPartitions(1));
    List<String> batch = new ArrayList<>(List.of("multi"));
    IntStream.range(0, 10_000)
        .forEach(i -> batch.add("set k" + i + " " + "x".repeat(valueSize) + " ex 600"));
    batch.add("exec");
    assertHas("+OK]", client.pipeline(batch).getLast());
    assertEquals(":10000", client.ask("dbsize"));
    assertTrue(client.number("ttl k9999") > 500);
    assertEquals("+OK", client.ask("flushdb"));
    awaitItems(0);
  }

  @Test
  void aTableWithSeveralPartitionsNamesTheConversionThatItNeeds() throws IOException {
    node.gamut().createTable(TableSpec.consensus("redis"));
    assertEquals(":1", client.ask("hset user name ann"));
    String tooMany =
        IntStream.range(0, 501).mapToObj(i -> " k" + i + " 1").collect(Collectors.joining());
    for (String command :
        List.of(
            "lpush queue job",
            "blpop queue 0",
            "publish news 1",
            "xadd events * f v",
            "eval \"return redis.call('get', 'undeclared')\" 0",
            "msetnx" + tooMany)) {
      assertHas("gamut table alter redis --partitions 1", client.ask(command));
    }
    put(RedisInternalKeys.of("data/00/f00"), Value.bytes(Bytes.EMPTY));
    assertEquals(2, rows().size());
    assertEquals("+OK", client.ask("flushdb"));
    assertEquals(List.of(), rows());
  }

  @Test
  void deletingACopiedHeaderSparesTheCollection() throws IOException {
    fill("a", 300);
    Value header =
        new Value(
            Value.Kind.DOCUMENT,
            Bytes.utf8(node.gamut().table("redis").get("a:h").text().orElseThrow()));
    put(Key.of(Bytes.utf8("copy")), header);
    assertEquals("+hash", client.ask("type copy"));
    client.pipeline(List.of("del copy", "del a:s a:z a:l a:x"));
    awaitItems(2 + 300);
    assertEquals("\"300\"", client.ask("hget a:h 300"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'rpush', 'k' .. i, text",
        "'hset', 'k' .. i, 'f', text",
        "'sadd', 'k' .. i, text",
        "'zadd', 'k' .. i, 1, text"
      })
  void smallCollectionsCountTowardTheMemoryLimit(String call) throws IOException {
    String script =
        "eval \"local text = ('x'):rep(15000) for i = 1, 5000 do redis.call(" + call + ") end\" 0";
    assertHas("MiB of memory", client.ask(script));
    assertEquals(":0", client.ask("dbsize"));
  }

  @Test
  void theEscapesOfADocumentCountTowardTheMemoryLimit() throws IOException {
    assertHas(
        "MiB of memory",
        client.ask(
            "eval \"local text = string.char(34):rep(15000) for i = 1, 800 do redis.call('rpush',"
                + " 'k' .. i, text) end\" 0"));
    assertEquals(":0", client.ask("dbsize"));
  }

  private void pushMegabytes(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      assertEquals(
          ":" + (i + 1), client.ask("eval \"return redis.call('rpush', 'q', ('x'):rep(1e6))\" 0"));
    }
  }

  @Test
  void aWriteWhoseReplyIsTooLargeChangesNothing() throws IOException {
    pushMegabytes(17);
    assertHas("aborted without changes", client.ask("lpop q 100"));
    assertHas("aborted without changes", client.ask("blmpop 0 1 q left count 100"));
    assertEquals(":17", client.ask("llen q"));

    node.gamut().createTable(TableSpec.consensus("cache"));
    List<String> lines = new ArrayList<>(List.of("select 1", "setrange big 999999 x", "multi"));
    lines.addAll(Collections.nCopies(17, "get big"));
    lines.addAll(List.of("del big", "exec"));
    assertHas("aborted without changes", client.pipeline(lines).getLast());
    assertEquals(":1", client.ask("exists big"));
  }

  @Test
  @Tag("slow")
  void aWorkerThatDoesNotReadItsPopIsDisconnected() throws IOException {
    pushMegabytes(12);
    try (RespClient worker = node.connect()) {
      worker.sendRaw("blmpop 0 1 q left count 12\r\n");
      for (long length : List.of(0L, 12L)) {
        while (client.number("llen q") != length) {
          LockSupport.parkNanos(20_000_000);
        }
      }
    }
  }

  @Test
  void theCheckBeforeAConversionKnowsOfLargeCollectionsThatNoClientWrites() throws IOException {
    fill("a", 130);
    node.gamut().createTable(TableSpec.consensus("restored").withPartitions(1));
    for (Reply.Row row : rows()) {
      Value value = row.item().single().value();
      if (!row.key().sortKey().toUtf8().startsWith("data/")) {
        assertTrue(node.gamut().table("restored").put(row.key(), value).isApplied());
      }
    }
    Call rename =
        new Call.Change(new CatalogChange.RenameTable("restored", "cache"), 10_000_000_000L);
    assertInstanceOf(Reply.Changed.class, node.gamut().send(rename).join());
    assertEquals(List.of("+OK", "+hash"), client.pipeline(List.of("select 1", "type a:h")));
    var table = Objects.requireNonNull(node.gamut().catalog().table("cache"));
    TableSpec wanted = TableSpec.consensus("cache").forNodes(1);
    while (MigrationBehaviorChange.of(
            table,
            wanted,
            List.of(Objects.requireNonNull(node.gamut().status().getFirst().status())))
        .stream()
        .noneMatch(each -> each.isInTheWay() && each.text().contains("large collections"))) {
      LockSupport.parkNanos(50_000_000);
    }
  }
}
