package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.OTHER_TABLE;
import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.redis.executor.RedisDirectRead;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.redis.RedisScenario.Sent;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions that watch keys of another database.
final class RedisForeignWatchTest {
  private static void create(RedisScenario it, TableSpec table) {
    assertInstanceOf(Reply.Changed.class, it.admin.await(new Call.CreateTable(table, 10 * SECOND)));
    it.world.runFor(2 * SECOND);
  }

  private static TableSpec otherTable(String kind) {
    return switch (kind) {
      case "local" -> TableSpec.local(OTHER_TABLE).withPartitions(3);
      case "async" ->
          TableSpec.singleLeader(OTHER_TABLE)
              .with(Acknowledgement.ASYNC)
              .withPartitions(1)
              .withReplicas(3);
      default -> TableSpec.consensus(OTHER_TABLE).withPartitions(1).withReplicas(3);
    };
  }

  private static Call.Put putWatched(String key) {
    return new Call.Put(
        OTHER_TABLE,
        Key.of(key),
        Value.document("1"),
        new Condition.Always(),
        WriteTerms.within(20 * SECOND));
  }

  /// Runs a command if its key, and `count - 1` others, are missing in the other database.
  private static Sent exec(Gateway node, String table, int count, String... words) {
    String other = table.equals(TABLE) ? OTHER_TABLE : TABLE;
    List<ForeignWatch> watches =
        IntStream.range(0, count)
            .mapToObj(i -> Bytes.utf8(i == 0 ? words[1] : "unused" + i))
            .map(key -> new ForeignWatch(other, key, Version.NONE, Bytes.EMPTY))
            .toList();
    return node.send(
        table,
        RedisHost.NODE,
        new Job.Transaction(List.of(), List.of(node.command(words)), watches));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "async, 1, 1, 1",
    "consensus, 501, 501, 1",
    "consensus, 501, 1, 1",
    "consensus, 1, 1, 140000",
    "consensus, 2000, 2000, 1"
  })
  void onlyOneOfTwoTransactionsThatWatchEachOtherCommits(
      String kind, int firstCount, int secondCount, int firstBytes) {
    RedisScenario.run(
        it -> {
          create(it, otherTable(kind));
          Gateway node = it.leader();
          for (int round = 0; round < 8; round++) {
            String key = "k" + round;
            Sent first = exec(node, TABLE, firstCount, "set", key, "x".repeat(firstBytes));
            it.world.runFor(round / 2 * SECOND / 1_000);
            Sent second = exec(node, OTHER_TABLE, secondCount, "set", key, "x");
            assertEquals(
                List.of("[OK]", "nil"),
                Stream.of(first.received(), second.received()).sorted().toList());
          }
        });
  }

  @ParameterizedTest
  @CsvSource({"async, 1", "local, 1", "consensus, 501"})
  void aClientThatChangesAWatchedKeyTooLateSeesTheTransaction(String kind, int count) {
    RedisScenario.run(
        it -> {
          create(it, otherTable(kind));
          Gateway node = it.leader();
          Set<String> replies = new HashSet<>();
          for (int round = 0; round < 60; round++) {
            String key = "k" + round;
            Sent sent = exec(node, TABLE, count, "set", key, "1");
            it.world.runFor(10_000L * round * round);
            it.write(putWatched(key));
            String expected = it.get(Key.of(key)) == null ? "nil" : "[OK]";
            assertEquals(expected, sent.received(), key);
            replies.add(expected);
          }
          assertTrue(replies.contains("[OK]"));
        });
  }

  /// The write waits for the first lock, and reaches the log behind a later one.
  @Test
  void anAsyncWriteOfAWatchedKeyIsVisibleOnceAcknowledged() {
    RedisScenario.run(
        it -> {
          create(it, otherTable("async"));
          create(it, TableSpec.local("home").withPartitions(3));
          WriteTerms terms = WriteTerms.within(10 * SECOND).withIntent(RequestIntent.BATCH);
          for (int round = 0; round < 20; round++) {
            Key key = Key.of("k" + round);
            Call.Part watch = new Call.Part(OTHER_TABLE, key, new Condition.Absent(), null);
            Call get = new Call.Get(OTHER_TABLE, key, ReadTerms.within(10 * SECOND));
            List<Reply> reads = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
              Call.Delete write =
                  new Call.Delete("home", Key.of(round + "/" + i), new Condition.Always(), terms);
              it.admin.submit(
                  new Call.Transact(List.of(Call.Part.of(write), watch), terms),
                  reply -> assertInstanceOf(Reply.Written.class, reply));
              it.world.runFor(SECOND / 500);
              if (i == 2) {
                it.admin.submit(putWatched("k" + round), _ -> it.admin.submit(get, reads::add));
              }
            }
            it.await(() -> !reads.isEmpty());
            assertNotNull(assertInstanceOf(Reply.Read.class, reads.getFirst()).item());
          }
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "async"})
  void aRestartLeavesNoWatchedKeyLocked(String kind) {
    RedisScenario.run(
        it -> {
          create(it, otherTable(kind));
          for (int round = 1; round <= 4; round++) {
            assertEquals("[OK]", exec(it.leader(), TABLE, 1, "set", "warm", "1").received());
            var _ = exec(it.leader(), TABLE, 1, "set", "k" + round, "1");
            it.world.runFor(SECOND / 1_000 * round * round);
            it.restartWithoutRedis();
            it.write(putWatched("k" + round));
            it.startRedis();
          }
        });
  }

  @Test
  void theLossOfALocalTableLeavesNoReplicatedKeyLocked() {
    RedisScenario.run(
        it -> {
          Gateway lost = it.after(it.leader());
          create(it, otherTable("local"));
          WriteTerms terms = WriteTerms.within(10 * SECOND).withIntent(RequestIntent.BATCH);
          Call.Part watch = new Call.Part(TABLE, Key.of("w"), new Condition.Absent(), null);
          List<Reply> replies = new ArrayList<>();
          for (int i = 0; replies.size() < 150; i++) {
            it.admin.submit(
                new Call.Transact(List.of(Call.Part.of(putWatched("k" + i)), watch), terms),
                replies::add);
            it.world.runFor(SECOND / 2_000);
          }
          replies.forEach(
              each ->
                  assertNotNull(assertInstanceOf(Reply.Written.class, each).outcome().written()));
          lost.machine().kill();
          it.world.runFor(10 * SECOND);
          it.put(watch.key(), Value.document("1"));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "async"})
  void aTableWithoutTransactionsLeavesNoSnapshotInDoubt(String kind) {
    RedisScenario.run(
        it -> {
          var _ = it.leader();
          create(it, otherTable(kind));
          WriteTerms terms = WriteTerms.within(10 * SECOND).withIntent(RequestIntent.BATCH);
          Call.Part watch = new Call.Part(TABLE, Key.of("w"), new Condition.Absent(), null);
          List<Reply> opened = new ArrayList<>();
          for (int i = 0; opened.isEmpty(); i++) {
            it.admin.submit(
                new Call.Transact(List.of(Call.Part.of(putWatched("k" + i)), watch), terms),
                _ -> {});
            it.world.runFor(SECOND / 500);
            if (i == 20) {
              it.admin.submit(new BackupCall.OpenViews(List.of(TABLE), 1, SECOND), opened::add);
            }
          }
          assertEquals(List.of(), assertInstanceOf(Reply.Views.class, opened.getFirst()).gaps());
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "async", "consensus"})
  void transactionsContinueWhileTheWatchedTableIsMigrated(String kind) {
    RedisScenario.run(
        it -> {
          create(it, otherTable(kind));
          var _ =
              it.admin.await(new Call.CreateTable(LocksTable.spec().withReplicas(3), 10 * SECOND));
          Gateway node = it.leader();
          TableSpec wanted = TableSpec.consensus(OTHER_TABLE).withPartitions(2).withReplicas(3);
          it.admin.submit(
              new Call.Change(new CatalogChange.MigrateTable(wanted), 10 * SECOND), _ -> {});
          for (int i = 1;
              requireNonNull(node.host.catalog().table(OTHER_TABLE)).partitions().size() != 2;
              i++) {
            assertTrue(i < 1_000, "the migration finishes");
            assertEquals("[" + i + "]", exec(node, TABLE, 3, "incr", "n").received());
            it.world.runFor(SECOND / 100);
          }
        });
  }

  @Test
  void aWatchedKeyIsMissingWhileItsTableIs() {
    RedisScenario.run(
        it -> assertEquals("[OK]", exec(it.leader(), TABLE, 1, "set", "k", "1").received()));
  }

  @Test
  void anExecutorDoesNotCreateAWatchedTable() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          assertEquals("[nil]", exec(node, TABLE, 1, "get", "k").received());
          assertNull(node.host.catalog().table(OTHER_TABLE));
          assertEquals("[OK]", exec(node, TABLE, 1, "set", "k", "1").received());
          assertNull(node.host.catalog().table(OTHER_TABLE));
          assertEquals("1", node.ask("get", "k"));
        });
  }

  /// A client that has changed a watched key too late must come after the transaction.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("large")
  void watchedKeysBeyondOneLogEntryAreCheckedAtomically(boolean overwrites) {
    RedisScenario.run(
        it -> {
          create(it, otherTable("consensus"));
          Gateway node = it.leader();
          Table table = requireNonNull(node.host.catalog().table(TABLE));
          RedisSizeLimits tuning =
              new RedisSizeLimits(RedisDatabaseInfo.Layout.DEFAULT, 1 << 20, 128 << 10, 1 << 20);
          Set<String> replies = new HashSet<>();
          for (int round = 0; round < 12; round++) {
            String key = "k" + round;
            String prefix = key + "x".repeat(4_000);
            List<ForeignWatch> watches = missingKeys(prefix);
            List<Job.Command> set = List.of(node.command("set", key, "1"));
            Sent sent = node.send(RedisHost.NODE, new Job.Transaction(List.of(), set, watches));
            it.world.runFor(SECOND / 500 * round * round);
            it.write(putWatched(prefix + 35));
            List<List<Resp>> reads = new ArrayList<>();
            if (overwrites) {
              it.put(Key.of(key), Value.document("2"));
            } else {
              List<Job> get = List.of(node.command("get", key));
              RedisDirectRead read = new RedisDirectRead(node.host, node.commands, tuning, table);
              node.host
                  .loop()
                  .post(() -> node.host.steps().start(() -> read.run(get, () -> {}), reads::add));
              it.await(() -> !reads.isEmpty());
            }
            String reply = sent.received();
            replies.add(reply);
            if (overwrites) {
              assertEquals("2", node.ask("get", key));
            } else if (reads.getFirst().contains(Resp.NIL)) {
              assertEquals("nil", reply);
            }
          }
          assertEquals(Set.of("nil", "[OK]"), replies);
        });
  }

  /// One of two watched keys, which are in different slices, exists at every moment.
  @Test
  void anItemThatMovesBetweenWatchedKeysIsNotOverlooked() {
    RedisScenario.run(
        it -> {
          create(it, otherTable("consensus"));
          Gateway node = it.leader();
          WriteTerms terms = WriteTerms.within(10 * SECOND);
          for (int round = 0; round < 12; round++) {
            String prefix = round + "x".repeat(4_000);
            Call.Put last = putWatched(prefix + 199);
            it.write(last);
            List<Job.Command> set = List.of(node.command("set", "k", "1"));
            Job job = new Job.Transaction(List.of(), set, missingKeys(prefix));
            Sent sent = node.send(RedisHost.NODE, job);
            it.world.runFor(SECOND / 500 * round * round);
            Call.Delete delete =
                new Call.Delete(OTHER_TABLE, last.key(), new Condition.Always(), terms);
            it.write(putWatched(prefix + 0));
            it.write(delete);
            assertEquals("nil", sent.received());
          }
        });
  }

  private static List<ForeignWatch> missingKeys(String prefix) {
    return IntStream.range(0, 200)
        .mapToObj(i -> Bytes.utf8(prefix + i))
        .map(key -> new ForeignWatch(OTHER_TABLE, key, Version.NONE, Bytes.EMPTY))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "async", "consensus", "no table"})
  @Tag("large")
  void missingKeysBeyondOneLogEntryCanBeWatched(String kind) {
    RedisScenario.run(
        it -> {
          if (!kind.equals("no table")) {
            create(it, otherTable(kind));
          }
          assertEquals("[OK]", exec(it.leader(), TABLE, 2_000, "set", "k", "1").received());
          assertEquals("[1]", exec(it.leader(), TABLE, 2_000, "get", "k").received());
        });
  }

  @Test
  void aDeleteWithAWatchSucceedsOnAFullDisk() {
    RedisScenario.run(
        it -> {
          create(it, otherTable("consensus"));
          Gateway node = it.leader();
          it.fillDisks();
          assertEquals("[1]", exec(node, TABLE, 1, "del", "created").received());
        });
  }

  @Test
  void theCheckWaitsForAPreparedTransactionThatHasReadAWrittenKey() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          create(it, TableSpec.consensus(OTHER_TABLE).withPartitions(1).withReplicas(3));
          create(it, TableSpec.consensus("slow").withPartitions(6).withReplicas(1));
          assertEquals("[OK]", exec(node, OTHER_TABLE, 1, "set", "started", "1").received());
          Gateway other =
              it.gateway(requireNonNull(node.service.master(OTHER_TABLE)).node().value());
          List<ForeignWatch> watches = new ArrayList<>();
          for (int i = 0; i < 30; i++) {
            watches.add(
                new ForeignWatch(
                    i == 0 ? TABLE : "slow", Bytes.utf8("k" + i), Version.NONE, Bytes.EMPTY));
          }
          // Both executors must know the leaders, so that only the prepares of "slow" are delayed.
          Job empty = new Job.Transaction(List.of(), List.of(), watches);
          assertEquals("[]", node.send(OTHER_TABLE, RedisHost.NODE, empty).received());
          assertEquals("[nil]", exec(node, TABLE, 501, "get", "k0").received());
          it.world.runFor(SECOND);
          it.after(it.after(node).equals(other) ? other : node).machine().pause(SECOND / 3);
          Job job =
              new Job.Transaction(List.of(), List.of(node.command("set", "k0", "1")), watches);
          Sent prepared = node.send(OTHER_TABLE, RedisHost.NODE, job);
          it.world.runFor(SECOND / 20);
          Sent checked = exec(node, TABLE, 2_000, "set", "k0", "1");
          assertEquals(List.of("[OK]", "nil"), List.of(prepared.received(), checked.received()));
        });
  }

  @Test
  void aKeyOfALocalTableIsCheckedByTheExecutor() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          create(it, TableSpec.local(OTHER_TABLE).withPartitions(3));
          assertEquals("[OK]", exec(node, TABLE, 1, "set", "k", "1").received());
          assertEquals("[1]", exec(node, TABLE, 1, "get", "k").received());
          it.write(putWatched("k"));
          assertEquals("nil", exec(node, TABLE, 1, "set", "k", "2").received());
          assertEquals("nil", exec(node, TABLE, 1, "get", "k").received());
          assertEquals("1", node.ask("get", "k"));
        });
  }
}
