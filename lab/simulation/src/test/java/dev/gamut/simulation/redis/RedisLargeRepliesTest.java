package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.redis.RedisScenario.Sent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Large replies, which the executor must bound and store without affecting other commands.
@Tag("large")
final class RedisLargeRepliesTest {
  private static String job(int number) {
    return number + "x".repeat(200_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "getrange;large;0;7",
        "eval;local s = redis.call('get', 'large') while #s > 99 do s = s:sub(1, #s / 2 + 1) end"
            + " return s;0"
      })
  void aPartOfAStringDoesNotRetainTheWhole(String words) {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          assertEquals("OK", node.ask("set", "large", job(0)));
          Resp reply = node.send(words.split(";", -1)).reply();
          Bytes part = assertInstanceOf(Resp.Bulk.class, reply).bytes();
          assertEquals(part.length(), part.array().length);
        });
  }

  @Test
  void wokenWorkersReceiveLargeJobsInOrderAndWithinTheLimitOfUnreadPops() {
    RedisScenario.run(
        it -> {
          Gateway node = it.leader();
          List<Sent> pops = new ArrayList<>();
          for (int i = 0; i < 100; i++) {
            assertEquals(String.valueOf(i + 1), node.ask("rpush", "staging", job(i)));
            pops.add(node.send("blpop", "jobs", "0"));
          }
          assertEquals("OK", node.ask("rename", "staging", "jobs"));
          it.world.runFor(5 * SECOND);
          int left = Integer.parseInt(node.ask("llen", "jobs"));
          assertTrue(left >= 10 && left <= 17, "jobs left: " + left);
          for (int i = 0; i < pops.size(); i++) {
            assertTrue(pops.get(i).received().equals("[jobs, " + job(i) + "]"), "worker " + i);
          }
        });
  }

  @Test
  void anUnreadPopIsStoredOnceAndReturnsInOrderAfterARestart() {
    RedisScenario.run(
        it -> {
          Gateway node = it.after(it.leader());
          List<String> jobs = List.of(job(0), "small", job(2));
          for (String job : jobs) {
            assertEquals("1", node.ask("rpush", "jobs", job));
            assertInstanceOf(Resp.Aggregate.class, node.send("blpop", "jobs", "0").reply());
          }
          long before = it.world.nowNanos();
          Sent increment = node.send("incr", "n");
          do {
            assertNull(it.get(Key.of("@redis", "staged/0000000000000000")));
          } while (it.world.nowNanos() - before < SECOND / 10);
          assertEquals("1", increment.received());
          it.restartWithoutRedis();
          it.startRedis();
          it.world.runFor(10 * SECOND);
          assertTrue(it.gateway(1).ask("lrange", "jobs", "0", "-1").equals(jobs.toString()));
        });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return redis.call('get', 'large')",
        "for i = 1, 40 do redis.call('get', ('k'):rep(4000) .. i) end"
      })
  void aSmallWriteOfAStagedCommitKeepsAConcurrentWriteOfAnotherInterface(String rest) {
    RedisScenario.run(
        it -> {
          Gateway node = it.after(it.leader());
          assertEquals("OK", node.ask("set", "large", job(0)));
          String script = "redis.call('incr', 'n') " + rest;
          long before = it.world.nowNanos();
          var _ = node.ask("eval", script, "0");
          long nanos = it.world.nowNanos() - before;
          for (int step = 1; step <= 40; step++) {
            it.world.runFor(SECOND / 10);
            Sent sent = node.send("eval", script, "0");
            it.world.runFor(nanos * step / 40);
            it.write(
                new Call.Update(
                    RedisScenario.TABLE,
                    Key.of("n"),
                    Change.add(1_000),
                    new Condition.Always(),
                    WriteTerms.within(10 * SECOND)));
            var _ = sent.received();
            assertEquals(String.valueOf(1 + step * 1_001), node.ask("get", "n"));
          }
        });
  }
}
