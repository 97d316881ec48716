package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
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
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whichever response shows a write to a session, no later session read returns older data.
final class SessionObservationsTest {
  private static final Key KEY = Key.of("k");
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS);

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedMachine client = cluster.client.machine();
  private SessionMarks session = new SessionMarks(SessionToken.EMPTY);
  private @Nullable NetworkPartition partition;

  private void create(TableSpec table) {
    cluster.create(table.withReplicas(3).withPartitions(1));
    cluster.world.runFor(2 * SECOND);
  }

  private SimulatedMachine node(int number) {
    return cluster.machine(new NodeId(number));
  }

  /// Replaces the current network partition.
  private void separate(List<SimulatedMachine> left, List<SimulatedMachine> right) {
    heal();
    partition = cluster.world.network().partition(left, right);
    cluster.world.runFor(10 * SECOND);
  }

  private void heal() {
    if (partition != null) {
      cluster.world.network().mend(partition);
      partition = null;
    }
  }

  private void isolateThirdNode() {
    cluster.world.runFor(2 * SECOND);
    separate(List.of(node(3)), List.of(node(1), node(2), client));
  }

  private void reachOnlyThirdNode() {
    separate(List.of(node(3), client), List.of(node(1), node(2)));
  }

  private void loseThirdReplica() {
    PartitionDescriptor only = cluster.table("t").partitions().getFirst();
    NodeId third = new NodeId(3);
    cluster.change(new CatalogChange.RebuildReplica(only.id(), third, only.originOf(third), true));
    heal();
    cluster.world.runFor(30 * SECOND);
  }

  private Outcome write(Call call) {
    return assertInstanceOf(Reply.Written.class, cluster.call(call)).outcome();
  }

  private void put(String text, WriteTerms terms) {
    Outcome outcome = write(new Call.Put("t", KEY, Value.text(text), ALWAYS, terms));
    assertInstanceOf(Outcome.Applied.class, outcome);
  }

  private void add(long amount, WriteTerms terms) {
    Outcome outcome = write(new Call.Update("t", KEY, Change.add(amount), ALWAYS, terms));
    assertInstanceOf(Outcome.Changed.class, outcome);
  }

  private Reply get(Level level) {
    return cluster.call(
        new Call.Get("t", KEY, new ReadTerms(level, true, TIMEOUT_NANOS).in(session)));
  }

  private @Nullable String read(Level level) {
    Reply reply = get(level);
    Item item = assertInstanceOf(Reply.Read.class, reply, reply::toString).item();
    return item == null ? null : item.single().value().asText();
  }

  /// The third node has only `stale`, and serves the session once it has caught up.
  private void assertSessionSkips(@Nullable String stale, @Nullable String current) {
    reachOnlyThirdNode();
    assertEquals(stale, read(Level.eventual()));
    Reply reply = get(Level.session());
    assertInstanceOf(Reply.Failed.class, reply, reply::toString);
    heal();
    cluster.world.runFor(10 * SECOND);
    assertEquals(current, read(Level.session()));
  }

  @Test
  void aLinearizableReadOfACounterLeavesTheSessionUsable() {
    create(TableSpec.leaderless("t").counters());
    isolateThirdNode();
    add(5, TERMS);
    assertEquals("5", read(Level.linearizable()));
    assertSessionSkips(null, "5");
  }

  @Test
  void aLinearizableReadShowsADelete() {
    create(TableSpec.leaderless("t").lastWriterWins());
    put("old", TERMS);
    isolateThirdNode();
    write(new Call.Delete("t", KEY, ALWAYS, TERMS));
    assertNull(read(Level.linearizable()));
    assertSessionSkips("old", null);
  }

  @Test
  void aFailedConditionShowsAWrite() {
    create(TableSpec.leaderless("t"));
    isolateThirdNode();
    put("new", TERMS);
    Call put = new Call.Put("t", KEY, Value.text("x"), new Condition.Absent(), TERMS.in(session));
    assertInstanceOf(Outcome.Rejected.class, write(put));
    assertSessionSkips(null, "new");
  }

  @Test
  void anIncrementShowsTheTotalsOfOtherReplicas() {
    create(TableSpec.leaderless("t").with(new Quorums(1, 1, false, ConflictPolicy.COUNTER)));
    separate(List.of(node(1), client), List.of(node(2), node(3)));
    add(10, TERMS);
    separate(List.of(node(3)), List.of(node(1), node(2)));
    NetworkPartition onlySecond =
        cluster.world.network().partition(List.of(client), List.of(node(1), node(3)));
    cluster.world.runFor(10 * SECOND);
    add(1, TERMS.in(session));
    cluster.world.network().mend(onlySecond);
    assertEquals(2, session.token().marks().firstEntry().getValue().dots().size());
  }

  @Test
  void aScanWithAQuorumWaitsForTheWritesOfTheSession() {
    create(TableSpec.leaderless("t").with(new Quorums(1, 1, false, ConflictPolicy.SIBLINGS)));
    reachOnlyThirdNode();
    put("new", TERMS.in(session));
    isolateThirdNode();
    assertTrue(
        cluster.holdsWithin(() -> scanTwoReplicas(Level.eventual()) instanceof Reply.Page, 60));
    Reply reply = scanTwoReplicas(Level.session());
    assertInstanceOf(Reply.Failed.class, reply, reply::toString);
    heal();
    cluster.world.runFor(10 * SECOND);
    assertEquals(
        1, assertInstanceOf(Reply.Page.class, scanTwoReplicas(Level.session())).rows().size());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aScanDoesNotWaitForAReplicaThatIsBehindTheSession(int quorum) {
    create(TableSpec.leaderless("t"));
    isolateThirdNode();
    put("new", TERMS.in(session));
    separate(List.of(node(3)), List.of(node(1), node(2)));
    ReadTerms terms = new ReadTerms(Level.session(), false, quorum, TIMEOUT_NANOS, session);
    ScanRange others = new ScanRange.Within(Bytes.utf8("other"), Bytes.EMPTY);
    long start = cluster.world.nowNanos();
    Reply reply = cluster.call(new Call.Scan("t", others, PageRequest.first(9), terms));
    assertInstanceOf(Reply.Page.class, reply, reply::toString);
    assertTrue(cluster.world.nowNanos() - start < TIMEOUT_NANOS / 4);
  }

  private Reply scan() {
    return cluster.call(
        new Call.Scan(
            "t",
            new ScanRange.All(),
            PageRequest.first(9),
            ReadTerms.within(TIMEOUT_NANOS).in(session)));
  }

  private Reply query(int value) {
    IndexRange range = IndexRange.equalTo("numbers", List.of(value));
    return cluster.call(
        new Call.Query(
            "t", range, PageRequest.first(9), ReadTerms.within(TIMEOUT_NANOS).in(session)));
  }

  private void putNumber(int value) {
    write(new Call.Put("t", KEY, Value.document("{\"n\":" + value + "}"), ALWAYS, TERMS));
  }

  @Test
  void theFailedConditionOfATransactionShowsAWrite() {
    create(TableSpec.consensus("home"));
    create(TableSpec.consensus("t"));
    isolateThirdNode();
    put("new", TERMS);
    List<Call.Part> parts =
        Stream.of("home", "t")
            .map(
                table ->
                    Call.Part.of(MigratingCluster.put(table, "k", "x", new Condition.Absent())))
            .toList();
    assertInstanceOf(Outcome.Aborted.class, write(new Call.Transact(parts, TERMS.in(session))));
    assertSessionSkips(null, "new");
  }

  @Test
  void aBoundedReadSeesTheWritesOfItsSession() {
    create(TableSpec.consensus("t"));
    for (int i = 0; i < 20; i++) {
      put("v" + i, TERMS.in(session));
      assertEquals("v" + i, read(Level.bounded(Duration.ofMinutes(1))));
      cluster.world.runFor(SECOND / 5);
    }
  }

  @Test
  void aStrongQueryOfAGlobalIndexSeesEveryAcknowledgedWrite() {
    create(TableSpec.consensus("t").withChanges(Duration.ofHours(1)));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.global("numbers", "n")));
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, TIMEOUT_NANOS);
    for (int i = 0; i < 5; i++) {
      putNumber(i);
      IndexRange range = IndexRange.equalTo("numbers", List.of(i));
      Reply reply = cluster.call(new Call.Query("t", range, PageRequest.first(9), terms));
      assertEquals(1, assertInstanceOf(Reply.Queried.class, reply).rows().size());
    }
  }

  @Test
  void absenceFromAGlobalIndexShowsADelete() {
    create(TableSpec.consensus("t").withChanges(Duration.ofHours(1)));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.global("numbers", "n")));
    putNumber(1);
    cluster.world.network().partition(List.of(cluster.copier.machine()), List.of(node(3)));
    isolateThirdNode();
    write(new Call.Delete("t", KEY, ALWAYS, TERMS));
    cluster.world.runFor(20 * SECOND);
    assertEquals(List.of(), assertInstanceOf(Reply.Queried.class, query(1)).rows());
    assertSessionSkips("{\"n\":1}", null);
  }

  @Test
  void laterWritesAreOrderedAfterADeleteThatAScanReflects() {
    create(TableSpec.leaderless("t").lastWriterWins());
    Outcome deleted = write(new Call.Delete("t", KEY, ALWAYS, TERMS));
    cluster.world.runFor(SECOND);
    assertInstanceOf(Reply.Page.class, scan());
    assertTrue(session.token().stamp().compareTo(requireNonNull(deleted.written()).time()) >= 0);
  }

  @Test
  void scansAndQueriesOfAnUntrackedPartitionSeeEveryAcknowledgedWrite() {
    create(TableSpec.leaderless("t"));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.local("numbers", "n")));
    isolateThirdNode();
    putNumber(1);
    SessionToken overflowed = new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), true, false);
    session = new SessionMarks(overflowed);
    write(new Call.Delete("t", Key.of("other"), ALWAYS, TERMS.in(session)));
    assertNull(session.markOf(cluster.table("t").partitions().getFirst().id()));
    reachOnlyThirdNode();
    assertInstanceOf(Reply.Failed.class, scan());
    assertInstanceOf(Reply.Failed.class, query(1));
    separate(List.of(node(3)), List.of(node(1), node(2)));
    assertEquals(1, assertInstanceOf(Reply.Page.class, scan()).rows().size());
    session = new SessionMarks(overflowed);
    assertEquals(1, assertInstanceOf(Reply.Queried.class, query(1)).rows().size());
  }

  private Reply scanTwoReplicas(Level level) {
    ReadTerms terms = new ReadTerms(level, false, 2, TIMEOUT_NANOS, session);
    return cluster.call(new Call.Scan("t", new ScanRange.All(), PageRequest.first(9), terms));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void laterWritesAreOrderedAfterADeleteThatWasRead(boolean isLinearizable) {
    create(TableSpec.leaderless("t").lastWriterWins());
    put("old", TERMS);
    isolateThirdNode();
    Outcome deleted = write(new Call.Delete("t", KEY, ALWAYS, TERMS));
    assertNull(read(isLinearizable ? Level.linearizable() : Level.session()));
    assertEquals(requireNonNull(deleted.written()).time(), session.token().stamp());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anItemFromBeforeAConversionLeavesTheSessionUsable(boolean isLinearizable) {
    create(TableSpec.consensus("t"));
    put("old", TERMS);
    cluster.convert(TableSpec.leaderless("t").withReplicas(3).withPartitions(1));
    assertEquals("old", read(isLinearizable ? Level.linearizable() : Level.session()));
    assertEquals("old", read(Level.session()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEventualReadDoesNotReplaceAMarkThatTheTokenDropped(boolean isSingleLeader) {
    create(isSingleLeader ? TableSpec.singleLeader("t") : TableSpec.consensus("t"));
    put("old", TERMS);
    isolateThirdNode();
    put("new", TERMS.in(session));
    HybridTime stamp = session.token().stamp();
    session = new SessionMarks(new SessionToken(stamp, new LinkedHashMap<>(), true, false));
    assertSessionSkips("old", "new");
    assertTrue(session.token().isCut());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOverflowedSessionNeedsOnlyTheNodeWithTheSingleCopyOfItsPast(boolean isOwnWrite) {
    create(TableSpec.leaderless("t"));
    reachOnlyThirdNode();
    WriteTerms oneCopy = new WriteTerms(true, 1, TIMEOUT_NANOS);
    put("new", isOwnWrite ? oneCopy.in(session) : oneCopy);
    assertEquals("new", read(Level.session()));
    overflow();
    isolateThirdNode();
    assertStrongReadsFail();
    separate(List.of(node(1)), List.of(node(2), node(3), client));
    assertEquals("new", read(Level.session()));
    assertTrue(cluster.holdsWithin(() -> scan() instanceof Reply.Page, 30));
  }

  @Test
  void anOverflowedSessionWithQuorumWritesSurvivesTheLossOfAnyNode() {
    create(TableSpec.leaderless("t"));
    put("new", TERMS.in(session));
    assertEquals("new", read(Level.session()));
    overflow();
    for (int lost = 1; lost <= 3; lost++) {
      separate(List.of(node(lost)), List.of(node(lost % 3 + 1), node((lost + 1) % 3 + 1), client));
      assertEquals("new", read(Level.session()));
    }
  }

  @Test
  void aSessionFailsIfAWriteThatItObservedIsLost() {
    create(TableSpec.leaderless("t"));
    reachOnlyThirdNode();
    put("new", new WriteTerms(true, 1, TIMEOUT_NANOS));
    assertEquals("new", read(Level.session()));
    isolateThirdNode();
    loseThirdReplica();
    assertNull(read(Level.eventual()));
    assertStrongReadsFail();
    for (int down = 1; down <= 3; down++) {
      separate(List.of(node(down)), List.of(node(down % 3 + 1), node((down + 1) % 3 + 1), client));
      assertGetsNameRemedy();
      assertNamesRemedy(scan());
      assertNamesRemedy(scanTwoReplicas(Level.regular()));
    }
    put("later", TERMS.in(session));
    session = new SessionMarks(SessionToken.EMPTY);
    assertEquals("later", read(Level.regular()));
  }

  @Test
  void aSessionFailsIfARevertedDiskHasLostItsWrite() {
    create(TableSpec.leaderless("t"));
    reachOnlyThirdNode();
    StorageImage earlier = requireNonNull(StorageImage.of(node(3)));
    put("new", new WriteTerms(true, 1, TIMEOUT_NANOS).in(session));
    cluster.stop(new NodeId(3));
    cluster.cluster.replaceDisk(node(3), earlier);
    node(3).restart();
    heal();
    cluster.world.runFor(30 * SECOND);
    assertGetsNameRemedy();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQuorumWriteDoesNotConfirmEarlierWritesOfItsCoordinator(boolean isScan) {
    create(TableSpec.leaderless("t"));
    reachOnlyThirdNode();
    put("single", new WriteTerms(true, 1, TIMEOUT_NANOS));
    // Only the third node coordinates, and the first keeps the writes from converging.
    separate(List.of(node(1)), List.of(node(2), node(3), client));
    cluster.world.network().partition(List.of(client), List.of(node(2)));
    cluster.world.runFor(10 * SECOND);
    put("own", TERMS.in(session));
    long third = cluster.table("t").partitions().getFirst().originOf(new NodeId(3));
    assertFalse(session.dependsOn(third));
    assertFalse((isScan ? scan() : get(Level.session())) instanceof Reply.Failed);
    assertTrue(session.dependsOn(third));
  }

  @Test
  void aLaggingReplicaServesASessionWhoseCoordinatorIsUnreachable() {
    create(TableSpec.leaderless("t"));
    cluster.world.network().partition(List.of(client), List.of(node(2)));
    isolateThirdNode();
    put("new", TERMS.in(session));
    cluster.stop(new NodeId(1));
    heal();
    assertEquals("new", read(Level.regular()));
  }

  @ParameterizedTest
  @CsvSource({"SIBLINGS, false", "ADD_WINS, false", "SIBLINGS, true", "ADD_WINS, true"})
  void aContextDoesNotProveThatAReplicaHasADelete(ConflictPolicy policy, boolean isLost) {
    create(TableSpec.leaderless("t").with(new Quorums(2, 2, false, policy)));
    isolateThirdNode();
    put("old", TERMS.in(session));
    reachOnlyThirdNode();
    WriteTerms oneCopy = new WriteTerms(true, 1, TIMEOUT_NANOS);
    // This client does not probe idle connections, so its first delete can be lost on one.
    Call delete = new Call.Delete("t", KEY, ALWAYS, oneCopy.in(session));
    assertTrue(cluster.holdsWithin(() -> write(delete) instanceof Outcome.Applied, 60));
    put("new", oneCopy);
    Reply found = get(Level.eventual());
    Item item = requireNonNull(assertInstanceOf(Reply.Read.class, found).item());
    isolateThirdNode();
    write(new Call.Delete("t", KEY, new Condition.Seen(Context.of(item)), TERMS));
    cluster.world.runFor(SECOND);
    assertNamesRemedy(get(Level.regular()));
    if (isLost) {
      loseThirdReplica();
      assertGetsNameRemedy();
    } else {
      heal();
      cluster.world.runFor(10 * SECOND);
      assertNull(read(Level.regular()));
    }
  }

  private void assertGetsNameRemedy() {
    for (Level level :
        List.of(Level.session(), Level.causal(), Level.regular(), Level.linearizable())) {
      assertNamesRemedy(get(level));
    }
  }

  private static void assertNamesRemedy(Reply reply) {
    String error = assertInstanceOf(Reply.Failed.class, reply).failure().message();
    assertTrue(error.contains("start a new session"), error);
  }

  private void assertStrongReadsFail() {
    for (Level level : List.of(Level.session(), Level.regular(), Level.linearizable())) {
      assertInstanceOf(Reply.Failed.class, get(level), level::toString);
    }
    assertInstanceOf(Reply.Failed.class, scan());
    assertInstanceOf(Reply.Failed.class, scanTwoReplicas(Level.regular()));
  }

  /// Drops the marks of all tables from the token.
  private void overflow() {
    SessionToken token = SessionToken.parse(session.token().text());
    var marks = new LinkedHashMap<>(token.marks());
    marks.keySet().retainAll(List.of(PartitionId.CATALOG));
    session = new SessionMarks(new SessionToken(token.stamp(), marks, true, false));
  }
}
