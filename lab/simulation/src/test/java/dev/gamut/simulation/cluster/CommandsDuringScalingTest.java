package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Member;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A node joins or leaves while a distant client waits for the nodes to confirm a command.
@Tag("slow")
final class CommandsDuringScalingTest {
  private static final long MILLISECOND = SECOND / 1000;
  private static final NodeId LEAVING = new NodeId(4);
  private static final CatalogChange DROP = new CatalogChange.DropTable("t");

  private final MigratingCluster cluster = new MigratingCluster(4);
  private final List<Reply> replies = new ArrayList<>();

  static Stream<Arguments> schedules() {
    return Stream.of(
            DROP,
            new CatalogChange.RenameTable("t", "u"),
            new CatalogChange.CreateTable(
                TableSpec.consensus("u").withPartitions(1).withReplicas(3)))
        .flatMap(change -> IntStream.range(0, 14).mapToObj(i -> Arguments.of(change, i * 250)));
  }

  @BeforeEach
  void createTable() {
    Map<String, String> options =
        Map.of("strategy", "leaderless", "replicas", "3", "readQuorum", "3", "writeQuorum", "1");
    cluster.create(TableOptions.create("t", options).withPartitions(2));
    cluster.world.runFor(2 * SECOND);
    cluster.cluster.machines().forEach(node -> setLatency(node, 100));
    setLatency(cluster.machine(LEAVING), 400);
  }

  @ParameterizedTest
  @MethodSource("schedules")
  void aNodeThatHasLeftIsNotReported(CatalogChange change, int delayMillis) {
    drain();
    submit(change);
    cluster.world.runFor(delayMillis * MILLISECOND);
    administer(new CatalogChange.RemoveMember(LEAVING));
    assertEquals(List.of(), confirmation().unreachable());
  }

  @ParameterizedTest
  @MethodSource("schedules")
  void aCommandSucceedsWhileANodeJoins(CatalogChange change, int delayMillis) {
    NodeId id = new NodeId(5);
    setLatency(cluster.world.addNode(id, 1), 400);
    administer(new CatalogChange.AddMember(id, "n5:1", "", ""));
    administer(new CatalogChange.SetMemberState(LEAVING, Member.State.DRAINING));
    submit(change);
    cluster.world.runFor(delayMillis * MILLISECOND);
    cluster.cluster.run(requireNonNull(cluster.cluster.latest().member(id)));
    assertTrue(confirmation().isInForce());
  }

  @Test
  void aStoppedMemberIsReported() {
    drain();
    cluster.stop(LEAVING);
    submit(DROP);
    assertEquals(List.of(LEAVING), confirmation().unreachable());
  }

  private void drain() {
    administer(new CatalogChange.SetMemberState(LEAVING, Member.State.DRAINING));
    assertTrue(
        cluster.holdsWithin(
            () ->
                cluster.cluster.latest().partitionsWithReplicas().values().stream()
                    .noneMatch(each -> each.participants().contains(LEAVING)),
            60));
  }

  private void setLatency(SimulatedMachine node, int millis) {
    LinkProfile link = new LinkProfile(millis * MILLISECOND, 0, 1L << 30, 1L << 26);
    cluster.world.network().between(cluster.client.machine(), node, link);
  }

  private void administer(CatalogChange change) {
    Reply reply = cluster.copier.await(new Call.Change(change, 10 * SECOND));
    assertInstanceOf(Reply.Changed.class, reply, reply::toString);
  }

  private void submit(CatalogChange change) {
    cluster.client.submit(new AdminCall(change, false, 15 * SECOND), replies::add);
  }

  private Reply.Confirmed confirmation() {
    assertTrue(cluster.holdsWithin(() -> !replies.isEmpty(), 30));
    return assertInstanceOf(Reply.Confirmed.class, replies.getFirst(), replies::toString);
  }
}
