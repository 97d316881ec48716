package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Redis commands succeed between distant sites, and in an isolated one.
final class RedisSitesTest {
  @ParameterizedTest
  @ValueSource(ints = {800, 1_500})
  void theFirstCommandsSucceedThroughEveryDistantNode(int roundTripMillis) {
    RedisScenario.run(
        it -> {
          LinkProfile link = new LinkProfile(roundTripMillis * 500_000L, 0, 1L << 30, 1L << 26);
          for (int node = 1; node <= 3; node++) {
            it.world
                .network()
                .between(it.gateway(node).machine(), it.after(it.gateway(node)).machine(), link);
          }
          it.world.runFor(20 * SECOND);
          for (int node = 1; node <= 3; node++) {
            assertEquals("" + node, it.gateway(node).ask("incr", "n"));
          }
          RedisScenario.Gateway leader = it.leader();
          leader.machine().supervise(false);
          leader.machine().kill();
          it.world.runFor(10 * SECOND);
          assertEquals("4", it.after(leader).ask("incr", "n"));
          assertEquals("5", it.after(it.after(leader)).ask("incr", "n"));
        });
  }

  @Test
  void aDatabaseWithOneReplicaIsServedAfterARestartInIsolation() {
    RedisScenario.run(
        it -> {
          TableSpec table =
              TableSpec.consensus(RedisScenario.TABLE).withPartitions(1).withReplicas(1);
          var _ = it.admin.await(new Call.CreateTable(table, 10 * SECOND));
          RedisScenario.Gateway before = it.leader();
          SimulatedMachine machine = before.machine();
          var _ =
              it.world
                  .network()
                  .partition(
                      List.of(machine),
                      it.cluster.machines().stream().filter(each -> each != machine).toList());
          it.cluster.machines().forEach(each -> each.setClock(3 * 86_400_000L));
          machine.kill();
          machine.restart();
          it.world.runFor(10 * SECOND);
          assertEquals("2", it.gateway(before.host.self().value()).ask("incr", "created"));
        });
  }
}
