package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.io.Loop;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A leaderless replica that cannot write a marker retains an expired value until it can.
final class PostponedExpirationTest {
  private static final Key KEY = Key.of("k");

  private final MigratingCluster cluster = new MigratingCluster(3);

  /// For each change of the key in the feed, whether it has a value afterward.
  private final List<Boolean> changes = new ArrayList<>();

  @Test
  void aFeedDeliversAnExpirationOnceTheDisksHaveSpaceAgain() {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .withChanges(Duration.ofDays(1)));
    cluster.create(TableSpec.leaderless("filler").withReplicas(3).withPartitions(1));
    Value expiring = Value.text("v").expiringAfter(Duration.ofSeconds(30));
    ThreeSites.write(
        cluster.client, new Call.Put("t", KEY, expiring, new Condition.Always(), 5 * SECOND));
    follow();
    fillDisks();

    cluster.world.runFor(50 * SECOND);
    assertNull(cluster.read("t", "k"));
    assertEquals(List.of(true), changes);

    cluster.cluster.machines().forEach(machine -> machine.disk().full(false));
    assertTrue(cluster.holdsWithin(() -> !changes.getLast(), 30), changes::toString);
  }

  private void fillDisks() {
    cluster.cluster.machines().forEach(machine -> machine.disk().full(true));
    String text = "v".repeat(1_000);
    for (int i = 0; ; i++) {
      assertTrue(i < 10_000, "the disks never become full");
      Call put = MigratingCluster.put("filler", "k" + i, text, new Condition.Always());
      if (!SimulatedColocatedClient.isApplied(cluster.call(put))) {
        return;
      }
    }
  }

  private void follow() {
    SimulatedProcess process = requireNonNull(cluster.client.machine().process());
    Loop loop = process.loops().getFirst();
    var reader =
        new ChangeReader(
            cluster.client::submit, loop, process.clock(), "t", ChangePosition.START, -1);
    loop.post(() -> poll(reader));
  }

  private void poll(ChangeReader reader) {
    reader.next(
        SECOND,
        reply -> {
          assertInstanceOf(Reply.Changes.class, reply, reply::toString)
              .changes()
              .forEach(change -> changes.add(change.after() != null));
          poll(reader);
        });
  }
}
