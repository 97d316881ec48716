package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.gamut.base.Bytes;
import dev.gamut.io.Loop;
import dev.gamut.node.Node;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.Job;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `EXEC` replies nil if a watched key has changed, commits if none has, and fails if that is
/// unknown.
final class RedisWatchTest {
  private static final String COMMITTED = "[OK]";
  private static final String CONFLICT = "nil";
  private static final String FAILED = "TRYAGAIN";

  private record Watch(Gateway node, List<Job.Watched> keys) {
    /// Returns the first word of the reply.
    String exec() {
      Job job = new Job.Transaction(keys, List.of(node.command("set", "result", "1")));
      return node.send(RedisHost.NODE, job).received().split(" ", 2)[0];
    }
  }

  private static Watch watch(Gateway node, String... keys) {
    RedisScenario.Sent sent =
        node.send(RedisHost.NODE, new Job.Watch(Stream.of(keys).map(Bytes::utf8).toList()));
    Bytes reply = assertInstanceOf(Resp.Bulk.class, sent.reply()).bytes();
    sent.release(true);
    return new Watch(node, Job.Watch.result(reply));
  }

  private static Watch watchExisting(Gateway node) {
    assertEquals("1", node.ask("incr", "number"));
    assertEquals("OK", node.ask("setex", "expiring", "9999", "x"));
    assertEquals("1", node.ask("rpush", "large", "x".repeat(20_000)));
    assertEquals("1-0", node.ask("xadd", "stream", "1", "f", "v"));
    return watch(node, "number", "expiring", "large", "stream");
  }

  private static void createAndDelete(Gateway node, String key) {
    assertEquals("OK", node.ask("set", key, "1"));
    assertEquals("1", node.ask("del", key));
  }

  private static void transferLeadership(RedisScenario it) {
    Gateway leader = it.leader();
    Node node = requireNonNull(it.cluster.node(leader.host.self()));
    List<? extends Loop> loops = requireNonNull(leader.machine().process()).loops();
    IntStream.range(0, loops.size())
        .forEach(i -> loops.get(i).post(() -> node.resignLeadership(i)));
    it.world.runFor(SECOND / 2);
    assertNotEquals(leader, it.leader());
  }

  @Test
  void keysCanBeWatchedBeforeTheFirstWrite() {
    RedisScenario.run(
        it -> {
          Watch untouched = watch(it.gateway(1), "untouched");
          Watch touched = watch(it.gateway(2), "touched");
          createAndDelete(it.gateway(3), "touched");
          assertEquals(COMMITTED, untouched.exec());
          assertEquals(CONFLICT, touched.exec());
        });
  }

  @Test
  void aLeadershipTransferCommitsOnlyUntouchedKeys() {
    RedisScenario.run(
        it -> {
          Gateway node = it.after(it.leader());
          Watch untouched = watch(node, "untouched");
          Watch before = watch(node, "before");
          Watch after = watch(node, "after");
          createAndDelete(node, "before");
          transferLeadership(it);
          createAndDelete(node, "after");
          assertEquals(COMMITTED, untouched.exec());
          assertEquals(FAILED, before.exec());
          assertEquals(FAILED, after.exec());
        });
  }

  @Test
  void theWritesOfAKilledIntermediateLeaderAreNotOverlooked() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          Watch touched = watch(node, "touched");
          transferLeadership(it);
          createAndDelete(node, "touched");
          it.leader().machine().kill();
          it.world.runFor(5 * SECOND);
          assertEquals(FAILED, touched.exec());
        });
  }

  @Test
  void aKilledLeaderCausesNoConflict() {
    RedisScenario.run(
        it -> {
          Gateway node = it.after(it.leader());
          Watch existing = watchExisting(node);
          Watch missing = watch(node, "missing");
          Watch changed = watch(node, "missing", "changed");
          assertEquals("OK", node.ask("set", "changed", "1"));
          it.leader().machine().kill();
          it.world.runFor(5 * SECOND);
          assertEquals(FAILED, missing.exec());
          assertEquals(CONFLICT, changed.exec());
          assertEquals("0", node.ask("exists", "result"));
          assertEquals(COMMITTED, existing.exec());
        });
  }

  @Test
  void aMigrationCausesNoConflict() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          Watch existing = watchExisting(node);
          Watch missing = watch(node, "missing");
          it.convert(2);
          it.convert(1);
          assertEquals(COMMITTED, existing.exec());
          assertEquals(FAILED, missing.exec());
        });
  }

  @Test
  void watchingManyOtherKeysCausesNoConflict() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          Watch untouched = watch(node, "untouched");
          Watch touched = watch(node, "touched");
          var _ =
              watch(node, IntStream.range(0, 16_384).mapToObj(i -> "k" + i).toArray(String[]::new));
          createAndDelete(node, "touched");
          Watch again = watch(node, "touched");
          assertEquals(COMMITTED, untouched.exec());
          assertEquals(FAILED, touched.exec());
          assertEquals(COMMITTED, again.exec());
        });
  }
}
