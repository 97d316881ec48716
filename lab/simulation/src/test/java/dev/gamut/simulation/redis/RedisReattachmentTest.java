package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.redis.RedisScenario.Sent;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A gateway that attaches again while the executor is waiting for a commit.
final class RedisReattachmentTest {
  @Test
  void theTimeoutOfAPopDoesNotAnswerACommandOfTheRestartedNode() {
    RedisScenario.run(
        it -> {
          Gateway leader = it.leader();
          Gateway follower = restart(it, it.after(leader));
          var _ = follower.send("blpop", "jobs", "1.1");
          it.world.runFor(SECOND);

          List<SimulatedMachine> stalled = List.of(leader.machine(), it.after(follower).machine());
          stalled.forEach(each -> each.disk().stall(it.world.fault(FaultKind.DISK_STALLED)));
          Sent write = leader.send("set", "key", "value");
          it.world.runFor(SECOND / 5);

          // Job numbers start again, so one of these commands has the number of the pop.
          Gateway restarted = restart(it, follower);
          List<Sent> later =
              Stream.generate(() -> restarted.send("set", "key", "later")).limit(10).toList();
          it.world.runFor(SECOND);
          stalled.forEach(SimulatedMachine::releaseDisk);

          assertEquals("OK", write.received());
          later.forEach(each -> assertEquals("OK", each.received()));
        });
  }

  private static Gateway restart(RedisScenario it, Gateway gateway) {
    int node = gateway.host.self().value();
    gateway.machine().kill();
    gateway.machine().restart();
    it.await(() -> !it.gateway(node).equals(gateway));
    return it.gateway(node);
  }
}
