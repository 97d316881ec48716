package dev.gamut.simulation.redis;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.Strategies;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The Redis executor under simulated faults.
@Tag("slow")
final class RedisRunTest {
  @Test
  void aSeedReplays() {
    RunReport report = run(2, FaultMix.quiet(), RedisLoad.Clients.QUEUES, "none");
    assertTrue(report.succeeded() > 200, "the clients make progress");
    assertEquals(
        report.traceHash(), run(2, FaultMix.quiet(), RedisLoad.Clients.QUEUES, "none").traceHash());
  }

  private static RunReport run(long seed, FaultMix mix, RedisLoad.Clients clients, String point) {
    RunReport report =
        new RunOptions(List.of(Strategies.ANY), Set.of(), null, List.of(point))
            .run(new RedisRun(seed, mix, clients));
    assertTrue(report.passed(), report.failure());
    return report;
  }

  /// A bug that loses, corrupts or reorders writes also affects the model clients, which often fail
  /// first. Their failure counts only if the bug was reached, and the seed passes without it.
  @ParameterizedTest
  @CsvSource({
    "REPLY_BEFORE_REDIS_COMMIT, PIPELINES, an acknowledged increment|match the model",
    "SWEEP_LIVE_COLLECTION, PIPELINES, a collection is damaged",
    "SKIP_REDIS_WAKE_UP, QUEUES, no worker waits",
    "LOSE_UNDELIVERED_POP, QUEUES, a popped job reaches a worker",
    "ABANDON_REDIS_COMMIT, BATCHES, a large batch is atomic|collection is damaged|match the model",
    "SKIP_REDIS_READ_CHECK, SHARED_COUNTER, the shared counter is linearizable",
    "REORDER_REDIS_PIPELINE, PIPELINES, in order|reordered|match the model"
  })
  void bugsAreDetected(Defect bug, RedisLoad.Clients clients, String check) {
    FaultMix mix =
        FaultMix.quiet()
            .with(FaultKind.PROCESS_KILLED, 12)
            .with(FaultKind.POWER_LOST_BY_LEADER, 10)
            .with(FaultKind.LEADER_PAUSED, 8)
            .with(FaultKind.LINK_SLOW, 12);
    String point = bug == Defect.ABANDON_REDIS_COMMIT ? "redis.commit-in-doubt" : "none";
    assertDetected(bug, check, 40, seed -> run(seed, mix, clients, point));
  }

  /// Random faults rarely strike between the commit of a command and its reply.
  @Test
  void aCommandWhoseReplyIsLostInAFailoverRunsOnce() {
    RedisScenario.run(RedisRunTest::loseReply);
  }

  private static void loseReply(RedisScenario it) {
    RedisScenario.Gateway leader = it.leader();
    RedisScenario.Gateway entry = it.after(leader);
    assertEquals("1", entry.ask("incr", "n"));
    NetworkPartition replies = it.world.network().newCut(FaultKind.LINK_CUT_ONE_WAY);
    replies.oneWay(leader.machine(), entry.machine());
    it.world.network().cut(replies);
    RedisScenario.Sent increment = entry.send("incr", "n");
    it.world.runFor(RedisScenario.SECOND / 10);
    leader.machine().kill();
    assertEquals("2", increment.received(), "a command runs once");
  }
}
