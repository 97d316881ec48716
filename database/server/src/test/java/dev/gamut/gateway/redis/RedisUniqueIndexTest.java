package dev.gamut.gateway.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.TableSpec;
import dev.gamut.server.jobs.TableJobLauncher;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests Redis writes to tables with a unique index. Database 1 has an executor, and 2 has none.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RedisUniqueIndexTest {
  private final RealRedisNode node;
  private final TableJobLauncher jobs;

  RedisUniqueIndexTest(@TempDir Path directory) throws IOException {
    node = RealRedisNode.start(directory);
    jobs = TableJobLauncher.start(node.node());
    for (TableSpec spec :
        List.of(
            TableSpec.consensus("cache").withPartitions(1),
            TableSpec.consensus("carts").withPartitions(2))) {
      node.gamut().createTable(spec);
      node.gamut().table(spec.name()).openUniqueIndex("by-email", "@hash.email");
    }
  }

  @AfterAll
  void close() throws IOException {
    jobs.close();
    node.close();
  }

  private RespClient connect(int database) throws IOException {
    RespClient client = node.connect();
    assertEquals("+OK", client.ask("select " + database));
    return client;
  }

  private static void assertDuplicate(String owner, String reply) {
    assertTrue(
        reply.startsWith("-ERR ")
            && reply.endsWith("unique index 'by-email': key '" + owner + "' already has it"),
        reply);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aViolationHasNoEffect(int database) throws IOException {
    try (RespClient client = connect(database)) {
      assertEquals(":1", client.ask("hset ann email a"));
      assertDuplicate("ann", client.ask("hset bob email a"));
      assertDuplicate("ann", client.ask("copy ann bob"));
      assertDuplicate(
          "ann",
          client.pipeline(List.of("multi", "set note 1", "hset bob email a", "exec")).get(3));
      String script = "redis.call('set', KEYS[1], 1) redis.call('hset', KEYS[2], 'email', 'a')";
      assertDuplicate("ann", client.ask("eval \"" + script + "\" 2 note bob"));
      assertEquals(":0", client.ask("exists note bob"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aViolationDoesNotFailTheOtherCommandsOfAPipeline(int database) throws IOException {
    try (RespClient client = connect(database)) {
      assertEquals(":1", client.ask("hset p0 email p"));
      List<String> replies =
          client.pipeline(List.of("hset p1 email p1", "hset p2 email p", "hset p3 email p3"));
      assertDuplicate("p0", replies.get(1));
      assertEquals(List.of(":1", ":1"), List.of(replies.get(0), replies.get(2)));
    }
  }

  @Test
  void aHashCannotLeaveTheIndexByBecomingLarge() throws IOException {
    try (RespClient client = connect(1)) {
      String grow = "eval \"return redis.call('hset', KEYS[1], ARGV[1], string.rep('x', 6e5))\" 1 ";
      assertEquals(":1", client.ask("hset big email big"));
      assertEquals(":1", client.ask(grow + "big one"));
      String reply = client.ask(grow + "big two");
      assertTrue(reply.startsWith("-ERR") && reply.contains("unique index 'by-email'"), reply);
      assertDuplicate("big", client.ask("hset rival email big"));
      assertEquals(":1", client.ask(grow + "unindexed one"));
      assertEquals(":1", client.ask(grow + "unindexed two"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void removingAValueFreesIt(int database) throws IOException {
    try (RespClient client = connect(database)) {
      List<String> removals = List.of("del #", "set # x", "hdel # email", "pexpireat # 1");
      for (int i = 0; i < removals.size(); i++) {
        assertEquals(":2", client.ask("hset f" + i + " email f name x"));
        assertDuplicate("f" + i, client.ask("hset other email f"));
        assertTrue(client.ask(removals.get(i).replace("#", "f" + i)).matches(":1|\\+OK"));
      }
      assertEquals(":1", client.ask("hset brief email f"));
      assertEquals(":1", client.ask("pexpire brief 20"));
      while (client.number("exists brief") > 0) {
        Thread.onSpinWait();
      }
      assertEquals(":1", client.ask("hset last email f"));
      assertEquals("+OK", client.ask("rename last renamed"));
      assertDuplicate("renamed", client.ask("hset last email f"));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aTransactionCanSwapValues(int database) throws IOException {
    try (RespClient client = connect(database)) {
      var _ = client.pipeline(List.of("hset s1 email s1", "hset s2 email s2"));
      List<String> swap = List.of("multi", "hset s1 email s2", "hset s2 email s1", "exec");
      assertEquals("[:0 :0]", client.pipeline(swap).getLast());
      assertDuplicate("s2", client.ask("hset s3 email s1"));
    }
  }

  @Test
  void aHashWithManyFieldsRemainsIndexed() throws IOException {
    try (RespClient client = connect(1)) {
      String fields =
          IntStream.range(0, 200).mapToObj(i -> " f" + i + " 1").collect(Collectors.joining());
      assertEquals(":201", client.ask("hset wide email w" + fields));
      assertDuplicate("wide", client.ask("hset wider email w" + fields));
    }
  }

  /// Such a commit is decided before its writes are applied, when it is too late to reject one.
  @Test
  void aStagedCommitCannotWriteUniqueValues() throws IOException {
    try (RespClient client = connect(1)) {
      assertEquals(":1", client.ask("hset owner email o"));
      String fill = "for i = 1, 4 do redis.call('set', 'big' .. i, string.rep('x', 900000)) end ";
      String reply = client.ask("eval \"" + fill + "redis.call('hset', 'o2', 'email', 'o')\" 0");
      assertTrue(reply.startsWith("-ERR not executed") && reply.contains("by-email"), reply);
      assertEquals(":0", client.ask("exists big1 o2"));
      assertEquals(":1", client.ask("eval \"" + fill + "return redis.call('del', 'owner')\" 0"));
      assertEquals(":1", client.ask("hset o2 email o"));
    }
  }
}
