package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Writes succeed while a replica awaits a forced rebuild. Its node is reachable, but the replica
/// rejects every request and responds to no lookup.
final class DamagedReplicaWritesTest {
  private static final WriteTerms TERMS = new WriteTerms(true, 0, 9 * SECOND);
  private static final Condition ALWAYS = new Condition.Always();
  private static final Key KEY = Key.of("k");

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedWorld world = cluster.world;

  private SimulatedMachine damageFirstReplica(ConflictPolicy policy) {
    Quorums quorums = new Quorums(3, 1, false, policy);
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    world.runFor(2 * SECOND);
    SimulatedMachine node =
        cluster.machine(cluster.table("t").partitions().getFirst().replicas().getFirst());
    StorageImage older = requireNonNull(StorageImage.of(node));
    assertSucceeds(write(policy));
    world.runFor(15 * SECOND);

    List<String> log = new ArrayList<>();
    world.onNote(log::add);
    node.kill();
    cluster.cluster.replaceDisk(node, older);
    node.restart();
    world.runFor(20 * SECOND);
    assertTrue(log.toString().contains("replica-not-rebuilt"), log::toString);
    return node;
  }

  private static Call write(ConflictPolicy policy) {
    return policy == ConflictPolicy.COUNTER
        ? new Call.Update("t", KEY, Change.add(1), ALWAYS, TERMS)
        : new Call.Put("t", KEY, Value.text("v"), ALWAYS, TERMS);
  }

  private void assertSucceeds(Call write) {
    Reply reply = cluster.call(write);
    assertTrue(
        SimulatedColocatedClient.isApplied(reply)
            || reply instanceof Reply.Written(Outcome.Changed _, _),
        () -> write + ": " + reply);
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "LAST_WRITER_WINS", "COUNTER"})
  void aDistantClientWritesAlthoughEveryAttemptArrivesLate(ConflictPolicy policy) {
    damageFirstReplica(policy);
    cluster.setRoundTrip(SECOND / 5);
    world.runFor(60 * SECOND);
    for (int i = 0; i < 3; i++) {
      assertSucceeds(write(policy));
      assertSucceeds(new Call.Delete("t", KEY, ALWAYS, TERMS));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "LAST_WRITER_WINS", "COUNTER"})
  void aWriteStartsAgainAfterItsSecondAttemptOvertookARejection(ConflictPolicy policy) {
    SimulatedMachine node = damageFirstReplica(policy);
    assertSucceeds(write(policy));
    world.runFor(11 * SECOND);
    world.network().between(cluster.client.machine(), node, LinkProfile.remote(SECOND / 7));
    assertSucceeds(write(policy));
  }

  @Test
  void aWriteUsesReplicasWhoseCircuitBreakersAreOpen() {
    damageFirstReplica(ConflictPolicy.LAST_WRITER_WINS);
    // These reads need all replicas, and so time out on the intact ones.
    for (int seconds = 10; seconds <= 60; seconds += 5) {
      Reply _ = cluster.call(new Call.Get("t", KEY, ReadTerms.within(seconds * SECOND)));
      assertSucceeds(new Call.Put("t", KEY, Value.text("v"), ALWAYS, 5 * SECOND));
    }
  }
}
