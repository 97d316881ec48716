package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A session's next write wins against an abandoned attempt that has a fast clock's timestamp.
final class SkewedDuplicateTest {
  private static final OperationId ID = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
  private static final WriteTerms PLAIN = WriteTerms.within(5 * SECOND);

  private final ThreeSites sites = new ThreeSites(3);
  private final WriteTerms session = PLAIN.in(new SessionMarks(SessionToken.EMPTY));

  @ParameterizedTest
  @CsvSource({"150, false, 1000", "190, true, 1000", "190, false, 100"})
  void theNextWriteOfASessionWins(long skewMillis, boolean deletes, long attemptMillis) {
    List<NodeId> nodes = sites.nodes();
    SimulatedApplicationClient first = start();
    ClientConfig config = ClientConfig.of(List.of(nodes.getLast() + ":1"));
    SimulatedApplicationClient last =
        sites.newClient(config.withAttemptTimeoutNanos(attemptMillis * 1_000_000));
    List<SimulatedMachine> others = nodes.subList(0, 2).stream().map(sites::machine).toList();
    NetworkPartition _ = sites.world.network().partition(List.of(last.machine()), others);
    write(last, put("first", PLAIN));
    nodes.forEach(node -> sites.machine(node).setClock((2 - node.value()) * skewMillis));
    sites.world.runFor(21 * SECOND);

    NetworkPartition cut = sites.cutFromPeers(nodes.getFirst());
    first.submit(new Call.Named(old(deletes, PLAIN), ID, AttemptAge.first(0)), _ -> {});
    sites.world.runFor(SECOND / 5);
    write(last, new Call.Named(old(deletes, session), ID, AttemptAge.repeated(SECOND / 5)));
    write(last, put("new", session));
    sites.world.runFor(8 * SECOND);
    sites.heal(cut);

    assertEquals("new", sites.read("t", "k"));
  }

  /// The response to the first attempt arrives after the client has sent a second one.
  @ParameterizedTest
  @CsvSource({"false, false, 200", "false, false, 300", "true, false, 200", "false, true, 200"})
  void theNextWriteWinsAgainstALaterAttempt(
      boolean deletes, boolean isMultiLeader, long delayMillis) {
    Quorums quorums = new Quorums(1, 1, false, ConflictPolicy.LAST_WRITER_WINS);
    TableSpec table =
        isMultiLeader
            ? TableSpec.multiLeader("t").withReplicas(1)
            : TableSpec.leaderless("t").withReplicas(3);
    sites.create(table.withPartitions(1).with(quorums));
    NodeId near = sites.nodes().getFirst();
    SimulatedApplicationClient client = impatientClientNear(near);
    SimulatedApplicationClient pinned = sites.clientOf(near);
    write(pinned, put("first", session));
    skewClocks();
    write(client, put("first", session));

    NetworkPartition cut = sites.cutFromPeers(near);
    sites.world.runFor(5 * SECOND);
    delay(sites.machine(near), client.machine(), delayMillis);
    write(client, old(deletes, session));
    assertNextWriteWins(pinned, cut);
  }

  /// The second attempt reaches an isolated node, and the third finds the copy of the first.
  @ParameterizedTest
  @CsvSource({"1200, 100, 100", "800, 50, 140"})
  void theNextWriteWinsAgainstTheSecondOfThreeAttempts(long first, long second, long requests) {
    Quorums quorums = new Quorums(1, 1, false, ConflictPolicy.LAST_WRITER_WINS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    List<NodeId> nodes = sites.nodes();
    SimulatedApplicationClient client = sites.clientNear(nodes.getFirst());
    SimulatedApplicationClient pinned = sites.clientOf(nodes.getFirst());
    write(pinned, put("first", session));
    skewClocks();
    write(client, put("first", session));

    NetworkPartition cut = sites.cutFromPeers(nodes.getLast());
    sites.world.runFor(5 * SECOND);
    delay(sites.machine(nodes.get(0)), client.machine(), first);
    delay(sites.machine(nodes.get(1)), client.machine(), second);
    delay(client.machine(), sites.machine(nodes.get(1)), requests);
    delay(client.machine(), sites.machine(nodes.get(2)), second);
    write(client, put("old", session));
    assertNextWriteWins(pinned, cut);
  }

  @Test
  void aRetryDoesNotWaitIfAllNodesRespond() {
    SimulatedApplicationClient client = start();
    long startNanos = sites.world.nowNanos();
    for (int i = 0; i < 2; i++) {
      write(client, new Call.Named(put("old", session), ID, AttemptAge.repeated(SECOND / 5)));
    }
    assertTrue(sites.world.nowNanos() - startNanos < SECOND / 10);
  }

  @Test
  void aLateResponseDoesNotWaitIfTheLaterAttemptIsAnswered() {
    start();
    NodeId near = sites.nodes().getFirst();
    SimulatedApplicationClient client = impatientClientNear(near);
    write(client, put("first", session));
    sites.nodes().forEach(node -> delay(sites.machine(node), client.machine(), 200));
    long startNanos = sites.world.nowNanos();
    write(client, put("old", session));
    assertTrue(sites.world.nowNanos() - startNanos < SECOND / 2);
  }

  private SimulatedApplicationClient impatientClientNear(NodeId node) {
    ClientConfig config = ClientConfig.of(List.of(node + ":1")).withSite(node + ":1");
    return sites.newClient(config.withAttemptTimeoutNanos(SECOND / 5));
  }

  /// Makes the first node's clock slow, and the last one's fast.
  private void skewClocks() {
    sites.nodes().forEach(node -> sites.machine(node).setClock((node.value() - 2) * 190L));
    sites.world.runFor(21 * SECOND);
  }

  private void delay(SimulatedMachine from, SimulatedMachine to, long millis) {
    LinkProfile slow = new LinkProfile(millis * 1_000_000, 0, 1L << 30, 1L << 26);
    sites.world.network().profile(from, to, slow);
  }

  private void assertNextWriteWins(SimulatedApplicationClient client, NetworkPartition cut) {
    write(client, put("new", session));
    sites.world.runFor(8 * SECOND);
    sites.heal(cut);
    assertEquals("new", sites.read("t", "k"));
  }

  private SimulatedApplicationClient start() {
    Quorums quorums = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    return sites.warmClientsOf(sites.nodes(), put("first", PLAIN)).getFirst();
  }

  private static Call old(boolean deletes, WriteTerms terms) {
    return deletes
        ? new Call.Delete("t", Key.of("k"), new Condition.Always(), terms)
        : put("old", terms);
  }

  private static Call put(String text, WriteTerms terms) {
    return new Call.Put("t", Key.of("k"), Value.text(text), new Condition.Always(), terms);
  }
}
