package dev.gamut.simulation.redis;

import static dev.gamut.simulation.redis.RedisScenario.OTHER_TABLE;
import static dev.gamut.simulation.redis.RedisScenario.SECOND;
import static dev.gamut.simulation.redis.RedisScenario.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.redis.RedisHost;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.redis.RedisScenario.Gateway;
import dev.gamut.simulation.redis.RedisScenario.Sent;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A restarted gateway reuses the numbers of jobs and attachments that an executor still holds.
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

  @Test
  void aDelayedRequestToAttachDoesNotSelectTheDatabaseOfTheRestartedNode() {
    RedisScenario.run(
        it -> {
          Gateway leader = it.leader();
          assertEquals("OK", askOther(leader, "set", "created", "1"));
          var _ =
              it.admin.await(new Call.ChooseLeader(OTHER_TABLE, leader.host.self(), 5 * SECOND));
          it.world.runFor(2 * SECOND);
          assertEquals(leader.service.master(TABLE), it.after(leader).service.master(OTHER_TABLE));

          List<Runnable> lookups = new ArrayList<>();
          leader.host.delayedLookups = lookups;
          Gateway follower = restart(it, it.after(leader));
          it.world.runFor(SECOND);
          // The job takes a number, so its database gets the former attachment number of the other.
          Sent write = restart(it, follower).send("set", "key", "value");
          it.world.runFor(SECOND);
          leader.host.delayedLookups = null;
          lookups.forEach(leader.host.loop()::post);

          assertEquals("OK", write.received());
          assertEquals("nil", askOther(leader, "get", "key"));
          assertEquals("value", leader.ask("get", "key"));
        });
  }

  private static String askOther(Gateway gateway, String... words) {
    return gateway.send(OTHER_TABLE, RedisHost.NODE, gateway.command(words)).received();
  }

  private static Gateway restart(RedisScenario it, Gateway gateway) {
    int node = gateway.host.self().value();
    gateway.machine().kill();
    gateway.machine().restart();
    it.await(() -> !it.gateway(node).equals(gateway));
    return it.gateway(node);
  }
}
