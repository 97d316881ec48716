package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Operations through a distant or isolated replica see the writes that were acknowledged
/// elsewhere.
final class QuorumOverlapTest {
  private static final Key KEY = Key.of("k");
  private static final WriteTerms TERMS = new WriteTerms(true, 0, TIMEOUT_NANOS);
  private static final Condition ALWAYS = new Condition.Always();
  private static final Call DELETE = new Call.Delete("t", KEY, ALWAYS, TERMS);
  private static final int DISTANT = 0;
  private static final int NEAR = 1;

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedWorld world = cluster.world;
  private final List<SimulatedMachine> nodes = cluster.cluster.machines();
  private final List<SimulatedColocatedClient> clients = new ArrayList<>();

  private void create(int read, int write) {
    create(new Quorums(read, write, false, ConflictPolicy.SIBLINGS));
  }

  private void create(Quorums quorums) {
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    for (SimulatedMachine node : nodes.subList(0, 2)) {
      SimulatedColocatedClient client =
          new SimulatedColocatedClient(world, node, cluster.cluster.addresses());
      client.leaveWithItsNode(nodes);
      client.await(get(Level.OF_TABLE), client::isServed);
      clients.add(client);
    }
    LinkProfile slow = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);
    nodes.subList(1, 3).forEach(node -> world.network().between(nodes.get(DISTANT), node, slow));
    world.runFor(5 * SECOND);
  }

  private void isolateDistantNode() {
    world.network().partition(nodes.subList(0, 1), nodes.subList(1, 3));
    world.runFor(3 * SECOND);
  }

  private static Call get(Level level) {
    return new Call.Get("t", KEY, new ReadTerms(level, true, TIMEOUT_NANOS));
  }

  private static Call put(Condition condition) {
    return new Call.Put("t", KEY, Value.text("v"), condition, TERMS);
  }

  private Reply call(int node, Call call) {
    List<Reply> replies = new ArrayList<>();
    clients.get(node).submit(call, replies::add);
    world.runUntil(() -> !replies.isEmpty(), world.nowNanos() + 2 * TIMEOUT_NANOS);
    return replies.getFirst();
  }

  private void write(int node, Call call, Level.Kind expected) {
    Reply reply = call(node, call);
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    assertEquals(expected, requireNonNull(((Reply.Written) reply).receipt()).level());
  }

  private Reply.Read read(int node, Level level) {
    Reply reply = call(node, get(level));
    return assertInstanceOf(Reply.Read.class, reply, reply::toString);
  }

  @Test
  void aDeleteRemovesAValueThatItsCoordinatorLacks() {
    create(2, 2);
    write(NEAR, put(ALWAYS), Level.Kind.EVENTUAL);
    write(DISTANT, DELETE, Level.Kind.REGULAR);
    assertNull(read(NEAR, Level.regular()).item());
  }

  @Test
  void readsAndDeletesSeeAnAcknowledgedConditionalWrite() {
    create(Quorums.majorities(3).with(ConflictPolicy.ADD_WINS));
    write(DISTANT, put(new Condition.Absent()), Level.Kind.LINEARIZABLE);
    assertNotNull(read(NEAR, Level.regular()).item());
    write(NEAR, DELETE, Level.Kind.REGULAR);
    assertNull(read(DISTANT, Level.regular()).item());
  }

  @Test
  void aConditionSeesADeleteThatFollowedTheProposersLastDecision() {
    create(2, 2);
    assertTrue(SimulatedColocatedClient.isApplied(call(DISTANT, put(new Condition.Absent()))));
    world.runFor(SECOND);
    assertTrue(SimulatedColocatedClient.isApplied(call(NEAR, DELETE)));
    write(DISTANT, put(new Condition.Absent()), Level.Kind.LINEARIZABLE);
  }

  @Test
  void aRegularReadSeesWhatALinearizableReadReturned() {
    create(1, 3);
    clients.get(NEAR).submit(put(ALWAYS), _ -> {});
    world.runFor(SECOND / 30);
    assertNotNull(read(NEAR, Level.linearizable()).item());
    assertNotNull(read(DISTANT, Level.regular()).item());
    world.runFor(3 * SECOND);
    isolateDistantNode();
    assertNotNull(read(NEAR, Level.linearizable()).item());
    write(NEAR, put(new Condition.Present()), Level.Kind.EVENTUAL);
    assertInstanceOf(Reply.Failed.class, call(NEAR, get(Level.linearizable())));
  }

  @Test
  void withOneCopyALinearizableReadNeedsEveryReplicaButWritesDoNot() {
    create(3, 1);
    write(DISTANT, put(ALWAYS), Level.Kind.EVENTUAL);
    assertNotNull(read(NEAR, Level.linearizable()).item());
    isolateDistantNode();
    assertInstanceOf(Reply.Failed.class, call(NEAR, get(Level.linearizable())));
    write(NEAR, put(new Condition.Present()), Level.Kind.EVENTUAL);
    write(DISTANT, DELETE, Level.Kind.EVENTUAL);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 3})
  void aClientThatReachesBothSidesUsesTheMajority(int secondsSinceCut) {
    create(2, 2);
    SimulatedMachine first =
        cluster.machine(cluster.table("t").partitions().getFirst().replicas().getFirst());
    assertNull(cluster.read("t", "k"));
    world
        .network()
        .partition(List.of(first), nodes.stream().filter(node -> node != first).toList());
    world.runFor(secondsSinceCut * SECOND);
    Reply reply = cluster.call(put(new Condition.Absent()));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    ReadTerms regular = new ReadTerms(Level.regular(), false, TIMEOUT_NANOS);
    Reply page =
        cluster.call(new Call.Scan("t", new ScanRange.All(), PageRequest.first(9), regular));
    assertEquals(1, assertInstanceOf(Reply.Page.class, page, page::toString).rows().size());
  }

  @Test
  void anIsolatedReplicaRejectsAnIncrementSoThatAnotherCanCountIt() {
    create(Quorums.majorities(3).with(ConflictPolicy.COUNTER));
    isolateDistantNode();
    Call add = new Call.Update("t", KEY, Change.add(BigDecimal.ONE), ALWAYS, TERMS);
    assertInstanceOf(Reply.Failed.class, call(DISTANT, add));
    assertNotNull(assertInstanceOf(Reply.Written.class, cluster.call(add)).outcome().written());
  }

  @Test
  void aSloppyReadIsLinearizableOnlyIfItFindsAConditionalWrite() {
    create(Quorums.majorities(3).orSloppy());
    write(NEAR, put(ALWAYS), Level.Kind.EVENTUAL);
    assertFalse(SimulatedColocatedClient.isApplied(call(NEAR, put(new Condition.Absent()))));
    assertEquals(
        Level.Kind.EVENTUAL, requireNonNull(read(NEAR, Level.linearizable()).receipt()).level());
    write(NEAR, put(new Condition.Present()), Level.Kind.LINEARIZABLE);
    world.runFor(60 * SECOND);
    assertEquals(
        Level.Kind.LINEARIZABLE,
        requireNonNull(read(NEAR, Level.linearizable()).receipt()).level());
  }
}
