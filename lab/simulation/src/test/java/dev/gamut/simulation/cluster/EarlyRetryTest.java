package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.WriteName;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client library retries at once, because its connection broke. The first attempt then reaches a
/// replica that has answered the retry's lookup, but has not received the retry.
final class EarlyRetryTest {
  private static final long MILLISECOND = SECOND / 1_000;
  private static final Condition ALWAYS = new Condition.Always();
  private static final OperationId ID =
      new OperationId(WriteName.OWN_CLIENT_MIN + 1, 1, 1, HybridTime.ZERO);

  private final ThreeSites sites = new ThreeSites();

  @ParameterizedTest
  @ValueSource(strings = {"last-writer-wins", "add-wins", "siblings"})
  void anOvertakenPutReplacesNoLaterWrite(String conflict) {
    assertLaterWriteRemains(conflict, MigratingCluster.put("t", "k", "overtaken", ALWAYS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"last-writer-wins", "add-wins", "siblings"})
  void anOvertakenDeleteRemovesNoLaterWrite(String conflict) {
    assertLaterWriteRemains(conflict, delete());
  }

  private void assertLaterWriteRemains(String conflict, Call overtaken) {
    Map<String, String> options =
        Map.of("strategy", "leaderless", "replicas", "3", "partitions", "1", "conflict", conflict);
    sites.create(TableOptions.create("t", options));
    NodeId coordinator = new NodeId(1);
    NodeId lagging = new NodeId(3);
    List<SimulatedApplicationClient> clients =
        sites.warmClientsOf(
            List.of(coordinator, lagging), MigratingCluster.put("t", "other", "v", ALWAYS));
    sites.disableRelays();
    sites.setRoundTrip(20 * MILLISECOND);

    List<Reply> replies = new ArrayList<>();
    clients
        .getFirst()
        .submit(new Call.Named(overtaken, ID, AttemptAge.repeated(MILLISECOND)), replies::add);
    sites.world.runFor(25 * MILLISECOND);
    NetworkPartition cut =
        sites.world.network().cutOneWay(sites.machine(coordinator), sites.machine(lagging));
    assertTrue(sites.holdsWithin(() -> !replies.isEmpty(), 5));
    assertTrue(SimulatedColocatedClient.isApplied(replies.getFirst()), replies::toString);
    ThreeSites.write(clients.getFirst(), delete());
    ThreeSites.write(clients.getFirst(), MigratingCluster.put("t", "k", "later", ALWAYS));
    clients.getLast().submit(new Call.Named(overtaken, ID, AttemptAge.first(0)), _ -> {});
    sites.world.runFor(15 * MILLISECOND);
    // The client has abandoned this attempt, so it does not resend it after a rejection.
    var _ = sites.world.network().cutOneWay(clients.getLast().machine(), sites.machine(lagging));
    sites.world.runFor(5 * SECOND);
    sites.heal(cut);

    assertEquals("later", sites.read("t", "k"));
  }

  private static Call delete() {
    return new Call.Delete("t", Key.of("k"), ALWAYS, TIMEOUT_NANOS);
  }
}
