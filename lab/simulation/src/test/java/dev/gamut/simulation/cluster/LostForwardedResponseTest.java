package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A replica loses power after responding to one of two forwarded requests.
final class LostForwardedResponseTest {
  private static final long ROUND_TRIP = SECOND / 10;

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void theOtherRequestSucceedsInTime(boolean isOrdered, boolean isWrite) {
    MigratingCluster cluster = new MigratingCluster(4);
    TableSpec table = isOrdered ? TableSpec.consensus("t") : TableSpec.leaderless("t");
    cluster.create(table.withReplicas(3).withPartitions(1));
    cluster.setRoundTrip(ROUND_TRIP);
    cluster.world.runFor(10 * SECOND);
    List<NodeId> replicas = cluster.table("t").partitions().getFirst().replicas();
    List<SimulatedMachine> nodes = cluster.cluster.machines();
    SimulatedMachine entry =
        nodes.stream().filter(each -> !replicas.contains(each.id())).findFirst().orElseThrow();
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(cluster.world, entry, cluster.cluster.addresses());
    client.leaveWithItsNode(nodes);
    Call put = new Call.Put("t", Key.of("k"), Value.text("v"), new Condition.Always(), 60 * SECOND);
    client.await(put, SimulatedColocatedClient::isApplied);
    Call quick = new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), true, 60 * SECOND));
    client.await(quick, Reply.Read.class::isInstance);

    List<Reply> replies = new ArrayList<>();
    long start = cluster.world.nowNanos();
    client.submit(quick, replies::add);
    cluster.world.runFor(ROUND_TRIP / 4);
    Call get = new Call.Get("t", Key.of("k"), ReadTerms.within(60 * SECOND));
    client.submit(isWrite ? put : get, replies::add);
    cluster.world.runUntil(() -> replies.size() == 1, start + 60 * SECOND);
    Reply.Read first = assertInstanceOf(Reply.Read.class, replies.getFirst());
    SimulatedMachine replica = cluster.machine(requireNonNull(first.receipt()).servedBy());
    replica.crash();
    replica.restart();

    cluster.world.runUntil(() -> replies.size() == 2, start + 70 * SECOND);
    Reply last = replies.getLast();
    long nanos = cluster.world.nowNanos() - start;
    assertTrue(
        isWrite ? SimulatedColocatedClient.isApplied(last) : last instanceof Reply.Read,
        last::toString);
    assertTrue(nanos < 5 * SECOND + 20 * ROUND_TRIP, () -> nanos + " ns");
  }
}
