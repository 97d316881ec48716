package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.redis.command.LuaScriptCommands;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RedisScriptCacheTest {
  private static String load(RedisScenario it, int node, String script) {
    Gateway gateway = it.gateway(node);
    Bytes text = Bytes.utf8(script);
    String name = gateway.commands.scripts().load(text).name();
    gateway.host.loop().post(() -> gateway.service.shareScript(text, () -> {}));
    it.world.runFor(SECOND);
    return name;
  }

  private static List<Integer> nodesWith(RedisScenario it, String name) {
    return Stream.of(1, 2, 3)
        .filter(
            node ->
                LuaScriptCommands.pinnedTo(it.gateway(node).command("evalsha", name, "0")) != null)
        .toList();
  }

  private static void restart(RedisScenario it, int node) {
    it.gateway(node).machine().kill();
    it.gateway(node).machine().restart();
    it.world.runFor(5 * SECOND);
  }

  @Test
  void scriptsSurviveARollingRestart() {
    RedisScenario.run(
        it -> {
          String name = load(it, 1, "return 7");
          List.of(1, 2, 3).forEach(node -> restart(it, node));
          assertEquals(List.of(1, 2, 3), nodesWith(it, name));
        });
  }

  @Test
  void aNodeThatMissedAFlushDropsOnlyTheOlderScripts() {
    RedisScenario.run(
        it -> {
          String flushed = load(it, 1, "return 1");
          var machines = it.cluster.machines();
          var partition =
              it.world.network().partition(machines.subList(0, 2), machines.subList(2, 3));
          it.world.runFor(5 * SECOND);
          Gateway first = it.gateway(1);
          first.commands.scripts().flush();
          first.host.loop().post(() -> first.service.shareScript(null, () -> {}));
          it.world.runFor(SECOND);
          String ofMajority = load(it, 2, "return 2");
          String ofMinority = load(it, 3, "return 3");
          List.of(1, 2).forEach(node -> restart(it, node));
          it.world.network().mend(partition);
          it.world.runFor(10 * SECOND);
          assertEquals(List.of(), nodesWith(it, flushed));
          assertEquals(List.of(1, 2, 3), nodesWith(it, ofMajority));
          assertEquals(List.of(1, 2, 3), nodesWith(it, ofMinority));
        });
  }
}
