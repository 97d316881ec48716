package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes of other interfaces during a Redis commit of several log entries.
final class RedisLargeCommitTest {
  private static final WriteTerms TERMS = WriteTerms.within(10 * SECOND);
  private static final Key UNAPPLIED = Key.of("b19");

  private static Call.Put create(String table, Key key) {
    return new Call.Put(table, key, Value.text("foreign"), new Condition.Absent(), TERMS);
  }

  private static Call createIfUnappliedIsAbsent(String table) {
    Key key = Key.of("dependent");
    return new Call.Transact(
        List.of(
            new Call.Part(table, key, new Condition.Always(), create(table, key)),
            new Call.Part(TABLE, UNAPPLIED, new Condition.Absent(), null)),
        TERMS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noWriteOfEitherSideIsLost(boolean isMigrated) {
    RedisScenario.run(
        it -> {
          var _ =
              it.admin.await(
                  new Call.CreateTable(
                      TableSpec.consensus("other").withPartitions(1).withReplicas(3), SECOND));
          RedisScenariosTest.interruptLargeCommit(it);
          if (isMigrated) {
            it.convert(1);
          }
          it.write(create(TABLE, Key.of("unrelated")));
          it.delete(Key.of("b18"));
          List<Reply> replies = new ArrayList<>();
          it.admin.submit(create(TABLE, UNAPPLIED), replies::add);
          it.admin.submit(createIfUnappliedIsAbsent(TABLE), replies::add);
          it.admin.submit(createIfUnappliedIsAbsent("other"), replies::add);
          it.world.runFor(SECOND / 2);
          it.startRedis();
          it.await(() -> replies.size() == 3);
          for (Reply reply : replies) {
            assertNull(assertInstanceOf(Reply.Written.class, reply).outcome().written());
          }
          assertEquals("0", it.gateway(1).ask("exists", "b18", "dependent"));
          assertEquals("50019", it.gateway(1).ask("strlen", "b19"));
        });
  }

  @Test
  void aCommitIsFinishedInATableThatNoRedisClientUses() {
    RedisScenario.run(
        it -> {
          RedisScenariosTest.interruptLargeCommit(it);
          rename(it, TABLE, "restored");
          it.startRedis();
          it.restartWithoutRedis();
          rename(it, "restored", TABLE);
          assertNotNull(it.get(UNAPPLIED));
          assertNull(it.get(RedisItems.PENDING));
        });
  }

  @Test
  void onlyAPendingCommitIsExemptFromTheValueLimit() {
    RedisScenario.run(
        it -> {
          var _ = it.leader();
          it.limitValues(1_000);
          Condition always = new Condition.Always();
          Condition fence = new Condition.Fenced(RedisItems.EXECUTOR_LOCK, 1 << 20, always);
          Call.Put large =
              new Call.Put(TABLE, UNAPPLIED, Value.text("x".repeat(2_000)), fence, TERMS);
          Call.Delete finish = new Call.Delete(TABLE, RedisItems.PENDING, always, TERMS);
          for (Condition read : List.of(always, new Condition.Present())) {
            List<Call.Part> parts =
                List.of(
                    Call.Part.of(large), new Call.Part(TABLE, RedisItems.PENDING, read, finish));
            var _ = it.admin.await(new Call.Transact(parts, TERMS.withIntent(RequestIntent.BATCH)));
            assertNull(it.get(UNAPPLIED));
          }
        });
  }

  /// Users can send such a batch, whereas only nodes can send one of a single table.
  @Test
  void aBatchThatSpansTablesIsNeverExemptFromTheValueLimit() {
    RedisScenario.run(
        it -> {
          var _ = it.leader();
          TableSpec other = TableSpec.consensus("other").withPartitions(1).withReplicas(3);
          var _ = it.admin.await(new Call.CreateTable(other, SECOND));
          it.limitValues(1_000);
          it.put(RedisItems.PENDING, Value.text("forged"));
          Condition always = new Condition.Always();
          Condition fence = new Condition.Fenced(RedisItems.EXECUTOR_LOCK, 1 << 20, always);
          Value large = Value.text("x".repeat(2_000));
          List<Call.Part> parts =
              List.of(
                  Call.Part.of(new Call.Put(TABLE, UNAPPLIED, large, fence, TERMS)),
                  new Call.Part(TABLE, RedisItems.PENDING, new Condition.Present(), null),
                  new Call.Part("other", UNAPPLIED, new Condition.Absent(), null));
          var _ = it.admin.await(new Call.Transact(parts, TERMS.withIntent(RequestIntent.BATCH)));
          assertNull(it.get(UNAPPLIED));
        });
  }

  @Test
  void aCommitSucceedsAlthoughConditionalWritesKeepChangingItsKey() {
    RedisScenario.run(
        it -> {
          assertEquals("1", it.leader().ask("incr", "n"));
          String script =
              "for i = 1, 40 do redis.call('set', 'b' .. i, string.rep('x', 50000)) end"
                  + " redis.call('incr', 'n')";
          RedisScenario.Sent sent = it.leader().send("eval", script, "0");
          for (int i = 0; i < 100; i++) {
            it.write(
                new Call.Put(
                    TABLE, Key.of("n"), Value.document("1"), new Condition.Present(), TERMS));
            it.world.runFor(SECOND / 40);
          }
          assertEquals("nil", sent.received());
        });
  }

  private static void rename(RedisScenario it, String from, String to) {
    Call rename = new Call.Change(new CatalogChange.RenameTable(from, to), 10 * SECOND);
    assertInstanceOf(Reply.Changed.class, it.admin.await(rename));
  }

  @Test
  void theLocksOfAnUndecidedCommitAreReleased() {
    RedisScenario.run(
        it -> {
          var _ =
              it.leader()
                  .send("eval", "for i = 1, 3000 do redis.call('set', 'b' .. i, i) end", "0");
          while (it.get(RedisItems.lockOf(UNAPPLIED)) == null) {
            it.world.runFor(1_000);
          }
          it.restartWithoutRedis();
          assertNotNull(it.get(RedisItems.lockOf(UNAPPLIED)));
          it.startRedis();
          assertNull(it.get(RedisItems.lockOf(UNAPPLIED)));
          it.write(create(TABLE, UNAPPLIED));
        });
  }
}
