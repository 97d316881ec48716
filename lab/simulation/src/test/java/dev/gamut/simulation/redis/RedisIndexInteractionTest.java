package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.RedisItems;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A unique index does not interrupt the Redis commands that do not depend on it.
final class RedisIndexInteractionTest {
  private static final String LARGE_WRITES =
      "for i = 1, 40 do redis.call('set', 'b' .. i, string.rep('x', 50000)) end";
  private static final String LARGE_SCRIPT =
      LARGE_WRITES + " redis.call('hset', 'bob', 'email', 'a')";

  private static void createIndex(RedisScenario it) {
    IndexSpec index = IndexSpec.global("i", "@hash.email");
    CatalogChange change = new CatalogChange.CreateSynchronousIndex(TABLE, index, true);
    assertInstanceOf(Reply.Changed.class, it.admin.await(new Call.Change(change, 10 * SECOND)));
  }

  private static RedisScenario.Gateway withOwner(RedisScenario it) {
    var _ = it.admin.await(new Call.CreateTable(LocksTable.spec().withReplicas(3), 10 * SECOND));
    RedisScenario.Gateway leader = it.leader();
    assertEquals("1", leader.ask("hset", "ann", "email", "a"));
    return leader;
  }

  @Test
  void aLargeCommitIsRejectedIfTheIndexAppearsBeforeItsDecision() {
    RedisScenario.run(
        it -> {
          RedisScenario.Gateway leader = withOwner(it);
          RedisScenario.Sent sent = leader.send("eval", LARGE_SCRIPT.replace("40", "200"), "0");
          while (it.get(RedisItems.PENDING) == null) {
            it.world.runFor(1_000);
          }
          createIndex(it);

          String reply = sent.received();

          assertTrue(reply.startsWith("ERR not executed") && reply.contains("'i'"), reply);
          assertNull(it.get(RedisItems.PENDING));
          assertEquals("0", leader.ask("exists", "b1", "bob"));
        });
  }

  @Test
  void aLargeCommitThatWasDecidedBeforeTheIndexIsFinished() {
    RedisScenario.run(
        it -> {
          var _ = withOwner(it).send("eval", LARGE_SCRIPT.replace("'a'", "'b'"), "0");
          while (it.get(Key.of("b2")) == null) {
            it.world.runFor(1_000);
          }
          it.restartWithoutRedis();
          assertNull(it.get(Key.of("bob")));
          createIndex(it);
          it.world.runFor(10 * SECOND);
          it.put(Key.of("rival"), Value.document("{\"@hash\":{\"email\":\"b\"}}"));
          it.startRedis();

          assertEquals("2", it.gateway(1).ask("exists", "b40", "bob"));
          Reply status =
              it.admin.await(new IndexCall.GetStatus(TABLE, "i", 30 * SECOND, 40 * SECOND));
          assertEquals(
              SynchronousIndex.State.CONFLICTS,
              assertInstanceOf(Reply.IndexIs.class, status).status().state());
        });
  }

  @Test
  void anUnavailableIndexFailsOnlyTheCommandsThatChangeIt() {
    RedisScenario.run(
        it -> {
          RedisScenario.Gateway leader = withUnavailableIndex(it);
          List<String> reports = it.collectReports();

          RedisScenario.Sent indexed = leader.send("hset", "bob", "email", "b");
          RedisScenario.Sent other = leader.send("set", "plain", "1");

          assertEquals("OK", other.received());
          String reply = indexed.received();
          assertTrue(reply.startsWith("TRYAGAIN not executed"), reply);
          assertEquals(List.of(), reports);
        });
  }

  @Test
  void aLargeCommitThatNeedsAnUnavailableIndexDoesNotBlockOtherWrites() {
    RedisScenario.run(
        it -> {
          RedisScenario.Gateway leader = withUnavailableIndex(it);

          String reply = leader.ask("eval", LARGE_WRITES + " redis.call('del', 'ann')", "0");

          assertTrue(reply.startsWith("TRYAGAIN not executed"), reply);
          assertEquals("0", leader.ask("exists", "b1"));
          assertEquals("1", leader.ask("eval", LARGE_WRITES + " return 1", "0"));
        });
  }

  @Test
  void retriesThatNeedAnUnavailableIndexDoNotDelayOtherCommands() {
    RedisScenario.run(
        it -> {
          RedisScenario.Gateway leader = withUnavailableIndex(it);
          for (int i = 0; i < 2; i++) {
            assertTrue(leader.ask("hset", "bob", "email", "b").startsWith("TRYAGAIN"));
          }
          long start = it.world.nowNanos();

          assertTrue(leader.ask("hset", "bob", "email", "b").startsWith("TRYAGAIN"));
          assertEquals("1", leader.ask("hset", "ann", "name", "Ann"));

          assertTrue(it.world.nowNanos() - start < SECOND / 2);
          it.world.network().dropFrames(_ -> false);
          it.world.runFor(10 * SECOND);
          assertEquals("1", leader.ask("hset", "bob", "email", "b"));
        });
  }

  @Test
  void aLargeCommitCanRemoveEntriesOfAnAvailableIndex() {
    RedisScenario.run(
        it -> {
          RedisScenario.Gateway leader = withOwner(it);
          createIndex(it);
          it.world.runFor(10 * SECOND);

          assertEquals(
              "1", leader.ask("eval", LARGE_WRITES + " return redis.call('del', 'ann')", "0"));
        });
  }

  private static RedisScenario.Gateway withUnavailableIndex(RedisScenario it) {
    RedisScenario.Gateway leader = withOwner(it);
    createIndex(it);
    it.world.runFor(10 * SECOND);
    Reply found = it.admin.await(new Call.GetTable(TABLE + ".i", 10 * SECOND));
    Table rows = assertInstanceOf(Reply.TableIs.class, found).table();
    it.world.network().dropFrames(frame -> hasMessageOf(rows, frame));
    it.world.runFor(5 * SECOND);
    return leader;
  }

  @Test
  void anIndexedKeyCanBeDeletedFromAFullDisk() {
    RedisScenario.run(
        it -> {
          RedisScenario.Gateway leader = withOwner(it);
          createIndex(it);
          it.world.runFor(10 * SECOND);
          it.fillDisks();

          assertEquals("1", leader.ask("del", "ann"));
        });
  }

  private static boolean hasMessageOf(Table table, Bytes frame) {
    try {
      for (ByteReader in = new ByteReader(frame); in.remaining() > 0; ) {
        long channel = new ByteReader(MessageBatch.next(in)).varint();
        if (table.partitions().stream().anyMatch(each -> each.id().value() == channel)) {
          return true;
        }
      }
      return false;
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }
}
