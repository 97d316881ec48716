package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Resets, sessions and retries on a table with R = W = 1, whose quorums hide no replication lag.
final class ConvergentWritesTest {
  private static final Key KEY = Key.of("k");
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms PLAIN = new WriteTerms(true, 0, TIMEOUT_NANOS);
  private static final int DISTANT = 0;
  private static final int NEAR = 1;

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedWorld world = cluster.world;
  private final List<SimulatedMachine> nodes = cluster.cluster.machines();
  private final List<SimulatedColocatedClient> clients = new ArrayList<>();
  private final List<NetworkPartition> cuts = new ArrayList<>();
  private final WriteTerms session = PLAIN.in(new SessionMarks(SessionToken.EMPTY));

  private void create(ConflictPolicy policy) {
    create(new Quorums(1, 1, false, policy));
  }

  private void create(Quorums quorums) {
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    for (SimulatedMachine node : nodes.subList(0, 2)) {
      SimulatedColocatedClient client =
          new SimulatedColocatedClient(world, node, cluster.cluster.addresses());
      client.leaveWithItsNode(nodes);
      client.await(get(), client::isServed);
      clients.add(client);
    }
    LinkProfile slow = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);
    nodes.subList(1, 3).forEach(node -> world.network().between(nodes.get(DISTANT), node, slow));
    world.runFor(5 * SECOND);
  }

  private void isolateDistantNode() {
    cuts.add(world.network().partition(nodes.subList(0, 1), nodes.subList(1, 3)));
    world.runFor(3 * SECOND);
  }

  private void rebuildDistantNode() {
    PartitionDescriptor partition = cluster.table("t").partitions().getFirst();
    NodeId node = requireNonNull(nodes.get(DISTANT).id());
    cluster.change(
        new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), true));
  }

  private static Call get() {
    return new Call.Get("t", KEY, new ReadTerms(Level.eventual(), true, TIMEOUT_NANOS));
  }

  private static Call put(String text, WriteTerms terms) {
    return new Call.Put("t", KEY, Value.text(text), ALWAYS, terms);
  }

  private static Call delete(WriteTerms terms) {
    return new Call.Delete("t", KEY, ALWAYS, terms);
  }

  private static Call undatedPut(long number) {
    return undated(put("v" + number, PLAIN), number);
  }

  private static Call undated(Call write, long number) {
    return new Call.Named(write, id(number));
  }

  private static OperationId id(long number) {
    return new OperationId(9, number, 1, HybridTime.ofMillis(1L << 44));
  }

  private Reply call(int node, Call call) {
    List<Reply> replies = new ArrayList<>();
    clients.get(node).submit(call, replies::add);
    world.runUntil(() -> !replies.isEmpty(), world.nowNanos() + 2 * TIMEOUT_NANOS);
    return replies.getFirst();
  }

  private void write(int node, Call call) {
    Reply reply = call(node, call);
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  private void add(int node, int amount, WriteTerms terms, String expectedSum) {
    Reply reply =
        call(
            node, new Call.Update("t", KEY, Change.add(BigDecimal.valueOf(amount)), ALWAYS, terms));
    assertTrue(
        reply instanceof Reply.Written(Outcome.Changed(_, var sums), _)
            && sums.equals(List.of(expectedSum)),
        reply::toString);
  }

  private void assertConvergesTo(@Nullable String expected) {
    cuts.forEach(world.network()::mend);
    cuts.clear();
    world.runFor(15 * SECOND);
    assertEquals(null, cluster.cluster.divergence());
    assertEquals(expected, cluster.read("t", "k"));
  }

  @Test
  void anIncrementDoesNotUndoAResetThatItsCoordinatorLacks() {
    create(ConflictPolicy.COUNTER);
    add(DISTANT, 100, PLAIN, "100");
    world.runFor(SECOND);
    isolateDistantNode();
    write(NEAR, delete(PLAIN));
    add(DISTANT, 1, PLAIN, "101");
    Reply backup =
        cluster.call(
            new BackupCall.ScanReplicas(
                cluster.table("t").id(),
                Bytes.EMPTY,
                List.of(),
                List.of(),
                10,
                4_096,
                TIMEOUT_NANOS));
    Item saved = assertInstanceOf(Reply.MergedPage.class, backup).page().rows().getFirst().item();
    assertEquals("1", saved.single().value().asText());
    assertConvergesTo("1");
    rebuildDistantNode();
    assertConvergesTo("1");
    cluster.convert(cluster.table("t").spec().withPartitions(2));
    assertEquals("1", cluster.read("t", "k"));
  }

  @Test
  void incrementsAndResetsSeeTheSessionsPastWhileItIsReachable() {
    create(ConflictPolicy.COUNTER);
    add(NEAR, 5, session, "5");
    add(DISTANT, 1, session, "6");
    write(NEAR, delete(session));
    add(DISTANT, 2, session, "2");
    world.runFor(SECOND);
    isolateDistantNode();
    add(NEAR, 8, session, "10");
    assertInstanceOf(Reply.Failed.class, call(DISTANT, delete(session)));
    add(DISTANT, 16, session, "18");
    assertConvergesTo("26");
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "ADD_WINS", "LAST_WRITER_WINS"})
  void anIsolatedNodeDeletesWhatTheSessionWroteElsewhere(ConflictPolicy policy) {
    create(policy);
    isolateDistantNode();
    write(NEAR, put("v", session));
    write(DISTANT, delete(session));
    assertConvergesTo(null);
  }

  @Test
  void aValueThatASessionReplacedStaysReplacedWhenItsSuccessorIsDeleted() {
    create(ConflictPolicy.ADD_WINS);
    isolateDistantNode();
    write(NEAR, put("first", session));
    write(DISTANT, put("second", session));
    write(DISTANT, delete(PLAIN));
    assertConvergesTo(null);
  }

  @Test
  void regularReadsSeeWhatTheSessionWroteBelowTheTablesQuorum() {
    create(new Quorums(1, 3, false, ConflictPolicy.SIBLINGS));
    SessionMarks marks = new SessionMarks(SessionToken.EMPTY);
    WriteTerms oneCopy = new WriteTerms(true, 1, TIMEOUT_NANOS).in(marks);
    ReadTerms regular = new ReadTerms(Level.regular(), true, TIMEOUT_NANOS).in(marks);
    write(NEAR, put("first", oneCopy));
    Reply page =
        call(DISTANT, new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), regular));
    assertEquals(1, assertInstanceOf(Reply.Page.class, page).rows().size());
    write(NEAR, put("second", oneCopy));
    Reply.Read read =
        assertInstanceOf(Reply.Read.class, call(DISTANT, new Call.Get("t", KEY, regular)));
    assertEquals(2, requireNonNull(read.item()).siblings().size());
  }

  @Test
  void afterATokenOverflowADeleteReadsAllReplicas() {
    create(ConflictPolicy.SIBLINGS);
    write(NEAR, put("v", PLAIN));
    SessionToken overflowed = new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), true, false);
    write(DISTANT, delete(PLAIN.in(new SessionMarks(overflowed))));
    assertConvergesTo(null);
  }

  @Test
  void afterATokenOverflowAnAddWithoutItsAgeReplacesTheSessionsValue() {
    create(ConflictPolicy.ADD_WINS);
    isolateDistantNode();
    SessionToken overflowed = new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), true, false);
    WriteTerms session = PLAIN.in(new SessionMarks(overflowed));
    write(NEAR, put("first", session));
    Value brief = Value.text("second").withTtl(1_000);
    write(NEAR, undated(new Call.Put("t", KEY, brief, ALWAYS, session), 1));
    assertConvergesTo(null);
  }

  @Test
  void aPartitionedNodeDoesNotRestoreADeletedPutThatIsResentWithoutItsAge() {
    create(ConflictPolicy.SIBLINGS);
    isolateDistantNode();
    write(NEAR, undatedPut(1));
    write(NEAR, delete(PLAIN));
    nodes.subList(1, 3).forEach(SimulatedMachine::kill);
    nodes.subList(1, 3).forEach(SimulatedMachine::restart);
    world.runFor(40 * SECOND);
    write(DISTANT, undatedPut(1));
    world.runFor(40 * SECOND);
    assertConvergesTo(null);
  }

  @Test
  void aDeleteThatIsResentWithoutItsAgeLeavesALaterPut() {
    create(ConflictPolicy.SIBLINGS);
    write(NEAR, undated(delete(PLAIN), 1));
    write(DISTANT, put("later", PLAIN));
    write(DISTANT, undated(delete(PLAIN), 1));
    assertConvergesTo("later");
  }

  @Test
  void aRebuiltReplicaRecognizesAPutThatIsResentWithoutItsAge() {
    create(ConflictPolicy.LAST_WRITER_WINS);
    write(NEAR, undatedPut(1));
    write(NEAR, delete(PLAIN));
    world.runFor(10 * SECOND);
    rebuildDistantNode();
    assertConvergesTo(null);
    write(DISTANT, undatedPut(2));
    write(DISTANT, undatedPut(1));
    assertConvergesTo("v2");
  }

  @Test
  void aRestartedReplicaRecognizesAPutThatIsResentWithoutItsAge() {
    create(ConflictPolicy.SIBLINGS);
    write(NEAR, undatedPut(1));
    write(NEAR, delete(PLAIN));
    world.runFor(10 * SECOND);
    nodes.get(DISTANT).kill();
    nodes.get(DISTANT).restart();
    world.runFor(15 * SECOND);
    isolateDistantNode();
    assertFalse(SimulatedColocatedClient.isApplied(call(DISTANT, undatedPut(1))));
    write(DISTANT, undatedPut(2));
    assertConvergesTo("v2");
  }

  @Test
  void anIsolatedNodeDoesNotRepeatADeleteWhoseSuccessorItHasCopied() {
    create(ConflictPolicy.LAST_WRITER_WINS);
    isolateDistantNode();
    write(NEAR, new Call.Named(delete(PLAIN), id(1), AttemptAge.first(0)));
    write(NEAR, put("later", PLAIN));
    world.runFor(20 * SECOND);
    assertConvergesTo("later");
    isolateDistantNode();
    assertInstanceOf(Reply.Written.class, call(DISTANT, undated(delete(PLAIN), 1)));
    assertConvergesTo("later");
  }

  @Test
  void aConditionThatCannotSeeItsSessionsPastReportsEventual() {
    create(Quorums.majorities(3));
    SessionMarks marks = new SessionMarks(SessionToken.EMPTY);
    isolateDistantNode();
    write(DISTANT, put("v", new WriteTerms(true, 1, TIMEOUT_NANOS).in(marks)));
    Reply reply =
        call(
            NEAR, new Call.Put("t", KEY, Value.text("w"), new Condition.Absent(), PLAIN.in(marks)));
    assertEquals(
        Level.Kind.EVENTUAL,
        requireNonNull(assertInstanceOf(Reply.Written.class, reply).receipt()).level());
  }

  @ParameterizedTest
  @EnumSource(names = {"SIBLINGS", "ADD_WINS"})
  void aContextReplacesTheRetryOfAPutOnTheOtherSideOfAPartition(ConflictPolicy policy) {
    create(policy);
    isolateDistantNode();
    world.runFor(5 * SECOND);
    write(DISTANT, undatedPut(1));
    Item read = requireNonNull(assertInstanceOf(Reply.Read.class, call(DISTANT, get())).item());
    write(NEAR, new Call.Delete("t", KEY, new Condition.Seen(Context.of(read)), PLAIN));
    write(NEAR, undatedPut(1));
    assertEquals(null, assertInstanceOf(Reply.Read.class, call(NEAR, get())).item());
    assertConvergesTo(null);
  }

  @Test
  void aScanDoesNotBindItsSessionToTheWritesOfAnIsolatedReplica() {
    create(Quorums.majorities(3));
    isolateDistantNode();
    write(DISTANT, put("v", new WriteTerms(true, 1, TIMEOUT_NANOS)));
    ReadTerms regular =
        new ReadTerms(Level.regular(), true, TIMEOUT_NANOS)
            .in(new SessionMarks(SessionToken.EMPTY));
    for (int i = 0; i < 2; i++) {
      Reply page =
          cluster.call(new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), regular));
      assertEquals(List.of(), assertInstanceOf(Reply.Page.class, page).rows());
    }
  }

  @Test
  void aCausalReadSeesWhatAnAuthorWroteBelowTheTablesQuorum() {
    create(Quorums.majorities(3));
    SessionMarks author = new SessionMarks(SessionToken.EMPTY);
    write(DISTANT, put("cause", new WriteTerms(true, 1, TIMEOUT_NANOS).in(author)));
    Key effect = Key.of("effect");
    write(NEAR, new Call.Put("t", effect, Value.text("effect"), ALWAYS, PLAIN.in(author)));
    SessionMarks reader = new SessionMarks(SessionToken.EMPTY);
    Reply first = call(NEAR, new Call.Get("t", effect, ReadTerms.within(TIMEOUT_NANOS).in(reader)));
    assertNotNull(assertInstanceOf(Reply.Read.class, first).item());
    Call causal =
        new Call.Get("t", KEY, new ReadTerms(Level.causal(), true, TIMEOUT_NANOS).in(reader));
    assertNotNull(assertInstanceOf(Reply.Read.class, call(NEAR, causal)).item());
    isolateDistantNode();
    assertInstanceOf(Reply.Read.class, call(NEAR, causal));
  }

  @Test
  void afterATokenOverflowAnAddReplacesTheSessionsUnreachableValue() {
    create(ConflictPolicy.ADD_WINS);
    isolateDistantNode();
    SessionToken overflowed = new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), true, false);
    SessionMarks first = new SessionMarks(overflowed);
    write(DISTANT, put("first", PLAIN.in(first)));
    // A full token has no room for the put's ID.
    WriteTerms session =
        PLAIN.in(
            new SessionMarks(
                new SessionToken(first.token().stamp(), new LinkedHashMap<>(), true, false)));
    write(NEAR, put("second", session));
    write(NEAR, delete(PLAIN));
    assertConvergesTo(null);

    // The replicas cannot tell the value from one that the session has not seen.
    Call log = new Call.GetConflicts("t", KEY, 10, TIMEOUT_NANOS);
    assertEquals(1, assertInstanceOf(Reply.Conflicts.class, cluster.call(log)).conflicts().size());

    isolateDistantNode();
    write(NEAR, put("third", session));
    write(DISTANT, put("concurrent", PLAIN));
    write(NEAR, delete(PLAIN));
    assertConvergesTo("concurrent");
  }
}
