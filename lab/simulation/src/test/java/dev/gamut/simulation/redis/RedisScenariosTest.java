package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Cutover;
import dev.gamut.model.Key;
import dev.gamut.model.TableCopy;
import dev.gamut.model.Value;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.PubSubBroker;
import dev.gamut.redis.cluster.PubSubTopic;
import dev.gamut.redis.cluster.SubmittedRedisJob;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.command.PubSubMessage;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.redis.RedisScenario.Sent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The Redis service across full disks, conversions and failovers at chosen moments.
final class RedisScenariosTest {
  static final String LARGE_SCRIPT =
      "for i = 1, 20 do redis.call('set', 'b' .. i, ('x'):rep(50000 + i)) end";

  private static void assertHas(String part, String reply) {
    assertTrue(reply.contains(part), reply);
  }

  /// Leaves a staged commit half applied, on nodes that run no executor.
  static void interruptLargeCommit(RedisScenario it) {
    var _ = it.leader().send("eval", LARGE_SCRIPT, "0");
    while (it.get(Key.of("b2")) == null) {
      it.world.runFor(1_000);
    }
    it.restartWithoutRedis();
    assertNotNull(it.get(RedisInternalKeys.PENDING));
    assertNull(it.get(Key.of("b19")));
  }

  @Test
  void aCutoverWaitsForALargeCommit() {
    RedisScenario.run(
        it -> {
          interruptLargeCommit(it);
          it.convert(2);
          assertEquals(1, it.spec().partitionCount());
          assertHas("Redis", requireNonNull(Cutover.of(it.spec())).failedStep().description());
          it.startRedis();
          it.world.runFor(60 * SECOND);
          assertEquals(2, it.spec().partitionCount());
          for (int i = 1; i <= 20; i++) {
            assertEquals(50_000 + i, requireNonNull(it.get(Key.of("b" + i))).length());
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeCommitSparesLaterWritesOfOtherInterfaces(boolean isMigrated) {
    RedisScenario.run(
        it -> {
          assertEquals("OK", it.leader().ask("set", "b18", "old", "ex", "3600"));
          assertEquals("OK", it.leader().ask("set", "b20", "old", "ex", "2"));
          interruptLargeCommit(it);
          it.world.runFor(3 * SECOND);
          if (isMigrated) {
            it.convert(1);
          }
          assertNull(TableCopy.copy(it.spec()));
          it.write(
              new Call.Delete(
                  RedisScenario.TABLE,
                  Key.of("b18"),
                  new Condition.Always(),
                  WriteTerms.within(SECOND)));
          it.put(Key.of("b19"), Value.bytes(Bytes.utf8("newer")));
          it.startRedis();
          assertEquals("0", it.gateway(1).ask("exists", "b18"));
          assertEquals("5", it.gateway(1).ask("strlen", "b19"));
          assertEquals("50020", it.gateway(1).ask("strlen", "b20"));
        });
  }

  @Test
  void aRunningLargeCommitSparesAWriteOfAnotherInterface() {
    RedisScenario.run(
        it -> {
          var sent = it.leader().send("eval", LARGE_SCRIPT, "0");
          while (it.get(Key.of("b2")) == null) {
            it.world.runFor(1_000);
          }
          it.put(Key.of("b19"), Value.bytes(Bytes.utf8("newer")));
          var _ = sent.received();
          assertEquals("5", it.gateway(1).ask("strlen", "b19"));
          assertEquals("50020", it.gateway(1).ask("strlen", "b20"));
        });
  }

  @Tag("slow")
  @Test
  void aLargeCommitWaitsForDiskSpaceAndNamesTheRemedy() {
    RedisScenario.run(
        it -> {
          interruptLargeCommit(it);
          it.fillDisks();
          it.startRedis();
          assertHas("free disk space", it.gateway(1).ask("get", "b20"));
          assertEquals("1", it.gateway(1).ask("get", "created"));
          it.freeDisks();
          it.world.runFor(5 * SECOND);
          assertEquals("50020", it.gateway(1).ask("strlen", "b20"));
        });
  }

  @Test
  void aLoweredValueLimitAppliesOnlyToLaterCommands() {
    RedisScenario.run(
        it -> {
          interruptLargeCommit(it);
          it.limitValues(4_096);
          it.startRedis();
          assertHas("ERR", it.gateway(1).ask("set", "later", "x".repeat(5_000)));
          assertEquals("50020", it.gateway(1).ask("strlen", "b20"));
        });
  }

  @Test
  void aLeaderWhoseFollowersAreFullAcceptsOnlyDeletes() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          it.fillDisk(it.after(node));
          assertEquals("OK", node.ask("set", "x", "1"));
          it.fillDisk(it.after(it.after(node)));
          it.world.runFor(2 * SECOND);
          assertHas("disk is full", node.ask("set", "x", "2"));
          assertEquals("1", node.ask("del", "x"));
          it.freeDisks();
          it.world.runFor(5 * SECOND);
          assertEquals("OK", node.ask("set", "x", "3"));
        });
  }

  @Test
  void aFullDiskStillChecksWhatAScriptOrTransactionHasRead() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          String script =
              "if redis.call('get', 'lock') then return redis.call('del', 'x', 'y') end";
          assertEquals("OK", node.ask("mset", "lock", "1", "watched", "1", "x", "1", "y", "1"));
          it.fillDisks();
          assertHas("disk is full", node.ask("set", "x", "2"));
          it.delete(Key.of("lock"));
          assertEquals("nil", node.ask("eval", script, "0"));

          Resp watched =
              node.send(RedisHost.NODE, new Job.Watch(List.of(Bytes.utf8("watched")))).reply();
          it.delete(Key.of("watched"));
          Job transaction =
              new Job.Transaction(
                  Job.Watch.result(((Resp.Bulk) watched).bytes()),
                  List.of(node.command("del", "x")));
          assertEquals("nil", node.send(RedisHost.NODE, transaction).received());
          assertEquals("2", it.after(node).ask("del", "x", "y"));
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aJobThatIsUndeliveredOnAFullDiskReturnsOnceSpaceIsFreed(boolean restarts) {
    RedisScenario.run(
        it -> {
          Gateway node = it.after(it.leader());
          assertEquals("1", node.ask("rpush", "jobs", "job"));
          it.fillDisks();
          Sent pop = node.send("blpop", "jobs", "0");
          assertInstanceOf(Resp.Aggregate.class, pop.reply());
          pop.release(false);
          it.world.runFor(10 * SECOND);
          if (restarts) {
            it.restartWithoutRedis();
            it.startRedis();
          }
          it.freeDisks();
          it.world.runFor(5 * SECOND);
          it.world.runFor(10 * SECOND);
          assertEquals("[job]", it.gateway(1).ask("lrange", "jobs", "0", "-1"));
        });
  }

  @Test
  void anUndeliveredJobReturnsWhenItsTableIsConvertedBack() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          assertEquals("1", node.ask("rpush", "jobs", "job"));
          Sent pop = node.send("blpop", "jobs", "0");
          assertInstanceOf(Resp.Aggregate.class, pop.reply());
          it.convert(2);
          pop.release(false);
          it.convert(1);
          assertEquals("[job]", node.ask("lrange", "jobs", "0", "-1"));
        });
  }

  @Test
  void aReadInDoubtIsRepeatedAfterItsTableIsConverted() {
    RedisScenario.run(
        it -> {
          Gateway leader = it.leader();
          Gateway node = it.after(leader);
          assertEquals("1", node.ask("get", "created"));
          it.world
              .network()
              .dropFrames(
                  frame ->
                      new String(frame.toByteArray(), StandardCharsets.ISO_8859_1)
                          .contains("unanswered"));
          Sent read = node.send("eval_ro", "return 1", "1", "unanswered");
          node.host.loop().post(() -> node.service.ended(leader.host.self()));
          it.convert(2);
          assertEquals("rerouted", read.received());
        });
  }

  /// Pops a job, and returns the pop without releasing it.
  private static Sent popUndelivered(Gateway node, String job) {
    assertEquals("1", node.ask("rpush", "jobs", job));
    Sent pop = node.send("blpop", "jobs", "0");
    assertInstanceOf(Resp.Aggregate.class, pop.reply());
    return pop;
  }

  /// Makes an executor push a job back to a key with this value, and returns what is reported.
  private static List<String> pushBackOnto(RedisScenario it, Value value) {
    var _ = popUndelivered(it.leader(), "job");
    it.restartWithoutRedis();
    it.put(Key.of("jobs"), value);
    it.startRedis();
    List<String> reports = it.collectReports();
    assertEquals("1", it.gateway(1).ask("get", "created"));
    it.world.runFor(12 * SECOND);
    assertEquals("1", it.gateway(1).ask("del", "jobs"));
    it.world.runFor(6 * SECOND);
    return reports;
  }

  @Test
  void anExecutorRetriesAFailedPushOfAnUndeliveredJobAfterAPause() {
    RedisScenario.run(
        it -> {
          String withoutElements =
              "{\"@redis\":{\"format\":1,\"type\":\"list\",\"id\":\"00000000000000aa\","
                  + "\"count\":200,\"next\":201}}";
          List<String> reports = pushBackOnto(it, Value.document(withoutElements));
          assertEquals("[job]", it.gateway(1).ask("lrange", "jobs", "0", "-1"));
          assertEquals(2, reports.size(), reports::toString);
        });
  }

  @Test
  void anExecutorLogsThatItDropsAJobWhoseKeyHasAnotherType() {
    RedisScenario.run(
        it -> {
          assertEquals(
              List.of("undelivered elements are dropped, because their key has another type"),
              pushBackOnto(it, Value.bytes(Bytes.utf8("text"))));
          assertEquals("0", it.gateway(1).ask("exists", "jobs"));
        });
  }

  @Test
  void anUndeliveredJobDoesNotRecreateItsDroppedTable() {
    RedisScenario.run(
        it -> {
          Sent pop = popUndelivered(it.after(it.leader()), "job");
          List<String> reports = it.collectReports();
          it.fillDisks();
          pop.release(false);
          it.world.runFor(2 * SECOND);
          assertInstanceOf(
              Reply.Changed.class,
              it.admin.await(new Call.DropTable(RedisScenario.TABLE, 10 * SECOND)));
          it.freeDisks();
          it.world.runFor(20 * SECOND);
          assertInstanceOf(
              Reply.Failed.class,
              it.admin.await(new Call.GetTable(RedisScenario.TABLE, 10 * SECOND)));
          assertEquals(
              List.of("undelivered elements are dropped, because their table no longer exists"),
              reports);
        });
  }

  @Test
  void aLargeUndeliveredJobDoesNotPreventADeleteOnAFullDisk() {
    RedisScenario.run(
        it -> {
          Gateway node = it.after(it.leader());
          Sent pop = popUndelivered(node, "x".repeat(40_000));
          it.fillDisks();
          pop.release(false);
          assertEquals("1", node.ask("del", "created"));
        });
  }

  @Test
  void aDeleteThatManyUndeliveredJobsPreventOnAFullDiskNamesTheRemedy() {
    RedisScenario.run(
        it -> {
          Gateway node = it.after(it.leader());
          String script = "for i = 1, 400 do redis.call('rpush', 'jobs', ('x'):rep(80)) end";
          assertEquals("nil", node.ask("eval", script, "0"));
          Stream.generate(() -> node.send("blpop", "jobs", "0"))
              .limit(400)
              .toList()
              .forEach(pop -> assertInstanceOf(Resp.Aggregate.class, pop.reply()));
          it.fillDisks();
          assertHas("through another node", node.ask("del", "created"));
          assertEquals("1", it.after(node).ask("del", "created"));
        });
  }

  @Tag("slow")
  @Test
  void undeliveredPopsDoNotDelayOtherCommands() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          for (int i = 0; i < 168; i++) {
            assertEquals("1", node.ask("rpush", "jobs" + i, "x".repeat(100_000)));
          }
          List<Sent> pops = new ArrayList<>();
          for (int i = 0; i < 168; i++) {
            pops.add(node.send("blpop", "wake" + i, "0"));
          }
          String script = "for i = 0, 167 do redis.call('rename', 'jobs' .. i, 'wake' .. i) end";
          assertEquals("nil", node.ask("eval", script, "0"));
          pops.forEach(pop -> assertInstanceOf(Resp.Aggregate.class, pop.reply()));
          assertEquals("1", node.ask("get", "created"));
        });
  }

  @Test
  void aMissingTableRequiresPrivileges() {
    RedisScenario.run(
        it -> {
          Gateway node = it.gateway(1);
          Job script = node.command("eval_ro", "return 1", "0");
          assertHas("NOPERM user 'guest' may not read", node.send("guest", script).received());
          assertEquals("1", node.send(RedisHost.NODE, script).received());
        });
  }

  @Test
  void aTransactionKeepsItsScriptWhenCachesEvictIt() {
    RedisScenario.run(
        it -> {
          Gateway leader = it.leader();
          Gateway node = it.after(leader);
          String name =
              node.commands.scripts().load(Bytes.utf8("return redis.call('incr', 'to')")).name();
          assertEquals("1", node.ask("evalsha", name, "0"));
          Job transfer =
              new Job.Transaction(
                  List.of(),
                  List.of(node.command("decr", "from"), node.command("evalsha", name, "0")));
          for (int i = 0; i < 12; i++) {
            Bytes other = Bytes.utf8("return " + i + " --" + "x".repeat(200_000));
            var _ = leader.commands.scripts().load(other);
            var _ = node.commands.scripts().load(other);
          }
          assertEquals("[-1, 2]", node.send(RedisHost.NODE, transfer).received());
        });
  }

  @Test
  void aFlushedScriptIsUnknownOnEveryNode() {
    RedisScenario.run(
        it -> {
          Gateway leader = it.leader();
          Gateway node = it.after(leader);
          String name = node.commands.scripts().load(Bytes.utf8("return 1")).name();
          assertEquals("1", node.ask("evalsha", name, "0"));
          leader.commands.scripts().flush();
          leader.host.loop().post(() -> leader.service.shareScript(null, () -> {}));
          it.world.runFor(SECOND);
          assertHas("NOSCRIPT", node.ask("evalsha", name, "0"));
        });
  }

  /// Returns a pop that has failed because its node had no executor for too long.
  private static Sent abandonPop(RedisScenario it, Gateway leader, Gateway node) {
    Sent pop = node.send("blpop", "jobs", "0");
    it.world.runFor(SECOND);
    leader.machine().pause(20 * SECOND);
    it.after(node).machine().pause(20 * SECOND);
    assertHas("UNKNOWN", pop.received());
    return pop;
  }

  @Test
  void aPopWithAnUnknownOutcomeEndsItsPipeline() {
    RedisScenario.run(
        it -> {
          Gateway leader = it.leader();
          assertEquals(
              SubmittedRedisJob.Hold.FAILURE, abandonPop(it, leader, it.after(leader)).hold);
        });
  }

  @Test
  void aPatternSubscriberLearnsOfTheFailoverThatDisconnectedIt() {
    RedisScenario.run(
        it -> {
          Gateway leader = it.leader();
          Gateway node = it.after(leader);
          assertEquals("1", node.ask("get", "created"));
          leader.machine().kill();
          it.world.runFor(5 * SECOND);
          List<String> events = new ArrayList<>();
          PubSubBroker.Subscriber subscriber =
              new PubSubBroker.Subscriber() {
                @Override
                public void deliver(PubSubTopic topic, PubSubMessage message) {
                  events.add(message.channel().toUtf8() + " " + message.payload().toUtf8());
                }

                @Override
                public void interrupted() {}
              };
          List<PubSubTopic> all =
              List.of(new PubSubTopic(PubSubTopic.Kind.PATTERN, Bytes.utf8("*")));
          node.host
              .loop()
              .post(
                  () -> node.service.broker().subscribe(subscriber, RedisHost.NODE, all, () -> {}));
          it.await(() -> !events.isEmpty());
          assertHas("+switch-master mymaster n" + leader.host.self().value(), events.getFirst());
        });
  }

  @Test
  void aReplacedExecutorCannotCommit() {
    int delays = 30;
    for (long step = 1; step <= delays; step++) {
      long delayNanos = step * 25_000;
      RedisScenario.run(it -> pauseDuringWrite(it, delayNanos));
    }
  }

  /// The paused leader resumes with a write that its successor has executed meanwhile.
  private static void pauseDuringWrite(RedisScenario it, long delayNanos) {
    Gateway leader = it.leader();
    Gateway node = it.after(leader);
    assertEquals("OK", node.ask("set", "key", "first"));
    it.world.runFor(SECOND);
    Sent resent = node.send("set", "key", "second");
    it.world.runFor(delayNanos);
    leader.machine().pause(10 * SECOND);
    assertEquals("OK", resent.received());
    assertEquals("OK", node.ask("set", "key", "third"));
    leader.machine().resume();
    it.world.runFor(3 * SECOND);
    assertEquals("third", node.ask("get", "key"), "a command runs once");
  }
}
