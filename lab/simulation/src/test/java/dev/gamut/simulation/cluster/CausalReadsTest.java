package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionMark;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which readers inherit the cause of an effect.
final class CausalReadsTest extends CausalScenario {
  @ParameterizedTest
  @ValueSource(ints = {ISOLATED, MAJORITY})
  void onlyTheReadersOfAnEffectWaitForItsCause(int node) {
    writeCause(leaderless("effects", 1));
    author.put(node, "effects", KEY);
    Call rejected =
        new Call.Put("effects", Key.of("old"), VALUE, new Condition.Absent(), author.writing(0));
    assertFalse(SimulatedColocatedClient.isApplied(author.call(node, rejected)));
    reader.observe(node, Key.of("old"));
    assertEquals("missing", reader.readCause());
    reader.observe(node, KEY);
    assertWaitsForCause();
  }

  @Test
  void aNodeThatMissedAForcedLowerQuorumDoesNotMissTheCause() {
    isolate(1, leaderless("effects", 1));
    heal();
    alterCauses(3);
    cut();
    alterCauses(2);
    assertInstanceOf(
        Reply.CatalogIs.class, author.call(MAJORITY, new Call.GetCatalog(TIMEOUT_NANOS)));
    author.put(MAJORITY, "causes", KEY);
    author.put(MAJORITY, "effects", Key.of("confirming"));
    author.put(ISOLATED, "effects", KEY);
    reader.observe(ISOLATED, KEY);
    assertEquals("UNAVAILABLE", reader.get(ISOLATED, "causes", KEY, Level.causal()));
  }

  private void alterCauses(int write) {
    var quorums = TableAlteration.parse(Map.of("readQuorum", 4 - write, "writeQuorum", write));
    Reply reply =
        cluster.call(
            new AdminCall(new CatalogChange.AlterTable("causes", quorums), true, TIMEOUT_NANOS));
    assertInstanceOf(Reply.Confirmed.class, reply, reply::toString);
    world.runFor(10 * SECOND);
  }

  @Test
  void anObservedCausePassesThroughSeveralAuthorsAndTransactions() {
    isolate(1, ordered());
    new User().put(ISOLATED, "causes", KEY);
    assertEquals("found", author.get(ISOLATED, "causes", KEY, Level.eventual()));
    author.put(MAJORITY, "effects", KEY);
    world.runFor(SECOND);
    User second = new User();
    second.observe(MAJORITY, KEY);
    List<Call.Part> parts =
        Stream.of("a", "b", "c", "d", "e")
            .map(
                key ->
                    new Call.Part(
                        "effects",
                        Key.of(key),
                        ALWAYS,
                        MigratingCluster.put("effects", key, "v", ALWAYS)))
            .toList();
    second.write(MAJORITY, new Call.Transact(parts, second.writing(0)));
    world.runFor(SECOND);
    reader.observe(MAJORITY, Key.of("e"));
    assertWaitsForCause();
  }

  @Test
  void aScanThatReflectsADeleteInheritsItsCause() {
    writeCause(ordered());
    author.write(MAJORITY, new Call.Delete("effects", Key.of("old"), ALWAYS, author.writing(0)));
    Call scan =
        new Call.Scan(
            "effects",
            new ScanRange.All(),
            new PageRequest(10, 4096, null),
            reader.reading(Level.linearizable()));
    assertEquals(List.of(), assertInstanceOf(Reply.Page.class, reader.call(MAJORITY, scan)).rows());
    assertWaitsForCause();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void absenceFromAGlobalIndexInheritsTheCauseOfTheDelete(boolean isBroadcast) {
    createEffectsOnIsolatedNode();
    cluster.change(new CatalogChange.CreateIndex("effects", IndexSpec.global("i", "a")));
    Value document = Value.document("{\"a\":1}");
    author.write(ISOLATED, new Call.Put("effects", KEY, document, ALWAYS, author.writing(0)));
    world.runFor(5 * SECOND);
    dropPeerFrames(!isBroadcast);
    author.put(ISOLATED, "causes", KEY);
    author.write(ISOLATED, new Call.Delete("effects", KEY, ALWAYS, author.writing(0)));
    world.runFor(20 * SECOND);
    cut();
    IndexRange range = IndexRange.equalTo("i", List.of(1));
    Call query =
        new Call.Query("effects", range, PageRequest.first(9), reader.reading(Level.session()));
    assertEquals(
        List.of(), assertInstanceOf(Reply.Queried.class, reader.call(MAJORITY, query)).rows());
    assertEquals("UNAVAILABLE", reader.readCause());
  }

  private void writeWithoutBroadcast() {
    dropPeerFrames(true);
    author.put(ISOLATED, "causes", KEY);
    author.write(ISOLATED, new Call.Put("effects", KEY, VALUE, ALWAYS, author.writing(0)));
  }

  @Test
  void aConditionOnAnotherPartitionInheritsItsCause() {
    createEffectsOnIsolatedNode();
    cluster.create(TableSpec.consensus("home").withReplicas(1).withPartitions(1));
    moveReplica("home", MAJORITY);
    writeWithoutBroadcast();
    world.runFor(6 * SECOND);
    List<Call.Part> parts =
        List.of(
            new Call.Part("home", KEY, ALWAYS, MigratingCluster.put("home", "k", "v", ALWAYS)),
            new Call.Part("effects", KEY, new Condition.Present(), null));
    reader.write(MAJORITY, new Call.Transact(parts, reader.writing(0)));
    cut();
    assertEquals("UNAVAILABLE", reader.readCause());
  }

  @Test
  void aMigratedEffectRetainsItsCause() {
    createEffectsOnIsolatedNode();
    writeWithoutBroadcast();
    world.runFor(6 * SECOND);
    Table before = cluster.begin(ordered().withChanges(Duration.ofHours(1)));
    if (!cluster.isReplacedWithin(before, 20)) {
      dropPeerFrames(false);
      assertTrue(cluster.isReplacedWithin(before, 60));
    }
    cut();
    var _ = reader.call(MAJORITY, new Call.GetCatalog(TIMEOUT_NANOS));
    reader.observe(MAJORITY, KEY);
    assertEquals("UNAVAILABLE", reader.readCause());
  }

  @Test
  void dependenciesSurviveACrashOfAllNodes() {
    writeCause(leaderless("effects", 1));
    author.put(MAJORITY, "effects", KEY);
    nodes.forEach(SimulatedMachine::crash);
    nodes.forEach(SimulatedMachine::restart);
    world.runFor(20 * SECOND);
    reader.observe(MAJORITY, KEY);
    assertWaitsForCause();
  }

  @Test
  void anEffectThatIsReplicatedBeforeItsCauseBringsItsDependencies() {
    writeCause(leaderless("effects", 1));
    author.put(ISOLATED, "effects", KEY);
    dropPeerFrames(false);
    heal();
    assertEquals("found", new User().get(ISOLATED, "effects", KEY, Level.atomic()));
    cut();
    reader.observe(MAJORITY, KEY);
    assertWaitsForCause();
  }

  @Test
  @Tag("large")
  void aPastThatExceedsTheTokenIsNotForgotten() {
    isolate(192, leaderless("effects", 1));
    author.put(ISOLATED, "causes", KEY);
    for (int i = 0; i < 500; i++) {
      author.put(ISOLATED, "causes", Key.of("k" + i));
    }
    author.put(MAJORITY, "effects", KEY);
    reader.observe(MAJORITY, KEY);
    assertTrue(reader.session.causalPast().inherited().sequenceOf(CausalPast.WILDCARD) > 0);
    assertEquals("UNAVAILABLE", reader.readCause());
    reader.put(MAJORITY, "effects", KEY);
    assertWaitsForCause();
  }

  @Test
  void manyEffectsOfReachableCausesDoNotSpreadAnUnreachableOne() {
    cluster.create(leaderless("all", 1).with(new Quorums(1, 3, false, ConflictPolicy.SIBLINGS)));
    writeCause(leaderless("effects", 1));
    author.put(MAJORITY, "effects", KEY);
    User busy = new User();
    busy.write(MAJORITY, new Call.Put("all", KEY, VALUE, ALWAYS, busy.writing(1)));
    for (int i = 0; i < 100; i++) {
      busy.put(MAJORITY, "effects", Key.of("k" + i));
    }
    reader.observe(MAJORITY, Key.of("old"));
    assertEquals("missing", reader.readCause());
    reader.observe(MAJORITY, KEY);
    assertWaitsForCause();
  }

  @Test
  void aCauseThatIsLostNoLongerBlocksReaders() {
    writeCause(leaderless("effects", 1));
    author.put(MAJORITY, "effects", KEY);
    reader.observe(MAJORITY, KEY);
    PartitionDescriptor partition = cluster.table("causes").partitions().getFirst();
    NodeId node = requireNonNull(nodes.get(ISOLATED).id());
    cluster.change(
        new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), true));
    heal();
    assertEquals("missing", reader.readCause());
    assertEquals(SessionMark.NONE, reader.session.causalPast().inherited());
  }

  @Test
  void aSessionDependsOnADeleteThatPrecedesItsOwnWrite() {
    isolate(1, leaderless("effects", 1));
    reader.put(MAJORITY, "causes", KEY);
    reader.write(MAJORITY, new Call.Delete("causes", KEY, ALWAYS, reader.writing(1)));
    author.put(MAJORITY, "causes", KEY);
    long holder =
        cluster
            .table("causes")
            .partitions()
            .getFirst()
            .originOf(requireNonNull(nodes.get(MAJORITY).id()));
    assertFalse(author.session.dependsOn(holder));
    assertEquals("found", author.get(MAJORITY, "causes", KEY, Level.session()));
    assertTrue(author.session.dependsOn(holder));
  }

  @Test
  void onlyASessionThatHasSeenAWriteInAGapWaitsForIt() {
    writeCause(leaderless("effects", 1));
    Key later = Key.of("later");
    world.network().mend(cuts.removeLast());
    long causes = cluster.table("causes").partitions().getFirst().id().value();
    SimulatedWireFormat format = new SimulatedWireFormat(id -> id == causes ? Boolean.TRUE : null);
    world
        .network()
        .dropFrames(
            frame ->
                format.split(MessageFormat.Traffic.PEER, frame).stream()
                    .map(MessageFormat.Message::type)
                    .anyMatch(type -> type.matches(".*(Fetch|FullSync|Merkle|Channel16).*")));
    world.runFor(15 * SECOND);
    author.write(ISOLATED, new Call.Put("causes", later, VALUE, ALWAYS, author.writing(3)));
    cut();
    for (Level level : List.of(Level.session(), Level.regular(), Level.session())) {
      assertEquals("found", reader.get(MAJORITY, "causes", later, level));
      Call scan =
          new Call.Scan(
              "causes",
              new ScanRange.All(),
              new PageRequest(10, 4096, null),
              reader.reading(Level.session()));
      assertEquals(
          1, assertInstanceOf(Reply.Page.class, reader.call(MAJORITY, scan)).rows().size());
    }
    reader.put(MAJORITY, "effects", KEY);
    assertEquals(SessionMark.NONE, reader.session.causalPast().own());
    assertEquals("found", reader.get(ISOLATED, "causes", KEY, Level.session()));
    for (User user : List.of(reader, author)) {
      assertEquals("found", user.get(MAJORITY, "causes", later, Level.eventual()));
      assertEquals("UNAVAILABLE", user.get(MAJORITY, "causes", KEY, Level.session()));
      assertEquals("UNAVAILABLE", user.get(MAJORITY, "causes", KEY, Level.regular()));
    }
  }

  @Test
  void aCauseWithAQuorumOfCopiesIsNotInherited() {
    isolate(1, leaderless("effects", 1));
    author.write(MAJORITY, new Call.Put("causes", KEY, VALUE, ALWAYS, author.writing(1)));
    assertFalse(author.session.causalPast().isEmpty());
    world.runFor(SECOND);
    author.put(MAJORITY, "effects", KEY);
    assertEquals(CausalPast.EMPTY, author.session.causalPast());
    reader.observe(MAJORITY, KEY);
    assertEquals(SessionMark.NONE, reader.session.causalPast().inherited());
    assertEquals("found", reader.readCause());
  }

  /// Lets the reader observe a key while a write of it is in flight.
  private Reply observeDuring(Call write, Runnable meanwhile) {
    world.network().between(nodes.get(1), nodes.get(2), LinkProfile.remote(SECOND / 5));
    world.runFor(10 * SECOND);
    List<Reply> replies = new ArrayList<>();
    clients.get(MAJORITY).submit(write, replies::add);
    world.runFor(SECOND / 20);
    reader.observe(MAJORITY, Key.of("old"));
    meanwhile.run();
    assertEquals(List.of(), replies);
    world.runFor(TIMEOUT_NANOS);
    return replies.getFirst();
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void thePastOfAWriteIsNotInheritedBeforeItIsApplied(boolean isOrdered, boolean isApplied) {
    cluster.create(leaderless("replies", 1));
    writeCause(isOrdered ? ordered() : leaderless("effects", 1));
    Condition condition = isApplied ? new Condition.Present() : new Condition.Absent();
    User second = new User();

    Reply reply =
        observeDuring(
            new Call.Put("effects", Key.of("old"), VALUE, condition, author.writing(0)),
            () -> {
              reader.write(
                  MAJORITY, new Call.Put("replies", KEY, VALUE, ALWAYS, reader.writing(1)));
              assertEquals("found", second.get(MAJORITY, "replies", KEY, Level.session()));
            });

    assertEquals(isApplied, SimulatedColocatedClient.isApplied(reply));
    User late = new User();
    assertEquals("found", late.get(MAJORITY, "replies", KEY, Level.session()));
    for (User user : List.of(reader, second, late)) {
      assertEquals("missing", user.readCause());
    }
    reader.observe(MAJORITY, Key.of("old"));
    assertEquals(isApplied ? "UNAVAILABLE" : "missing", reader.readCause());
  }

  @Test
  void manyRejectedWritesDoNotOverflowTheRegistry() {
    writeCause(ordered());
    for (int i = 0; i < 120; i++) {
      Call put = new Call.Put("effects", KEY, VALUE, new Condition.Present(), author.writing(0));
      assertFalse(SimulatedColocatedClient.isApplied(author.call(MAJORITY, put)));
    }
    assertEquals("missing", reader.get(MAJORITY, "effects", KEY, Level.session()));
    assertEquals("missing", reader.readCause());
  }

  static List<TableSpec> strategies() {
    return List.of(
        TableSpec.local("t"),
        TableSpec.singleLeader("t").withReplicas(3),
        leaderless("t", 1).lastWriterWins(),
        leaderless("t", 1).with(Quorums.majorities(3).orSloppy()).addWins(),
        leaderless("t", 1).counters());
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void everyStrategyPassesOnTheCauseOfAWriteAndOfADelete(TableSpec table) {
    cluster.create(table.withPartitions(1));
    if (table.strategy() == StrategyKind.LOCAL) {
      moveReplica("t", MAJORITY);
    }
    writeCause(ordered());
    Key deleted = Key.of("deleted");
    for (User user : List.of(author, reader)) {
      Key key = user.equals(author) ? KEY : deleted;
      user.write(
          MAJORITY,
          table.quorums().conflict() == ConflictPolicy.COUNTER
              ? new Call.Update("t", key, Change.add(1), ALWAYS, user.writing(0))
              : new Call.Put("t", key, VALUE, ALWAYS, user.writing(0)));
    }
    author.write(MAJORITY, new Call.Delete("t", deleted, ALWAYS, author.writing(0)));
    world.runFor(SECOND);
    for (Key key : List.of(KEY, deleted)) {
      User user = new User();
      assertEquals(
          key.equals(KEY) ? "found" : "missing", user.get(MAJORITY, "t", key, Level.session()));
      assertEquals("UNAVAILABLE", user.readCause());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRejectedResetOrIncrementPassesNothingOnWhileItIsRetried(boolean isReset) {
    cluster.create(
        leaderless("sums", 1).with(new Quorums(2, isReset ? 2 : 3, false, ConflictPolicy.COUNTER)));
    writeCause(ordered());
    var one = Change.add(BigDecimal.ONE);
    author.write(ISOLATED, new Call.Update("sums", KEY, one, ALWAYS, author.writing(1)));
    world.network().between(nodes.get(1), nodes.get(2), LinkProfile.remote(SECOND / 20));

    List<Reply> replies = new ArrayList<>();
    Call reset = new Call.Delete("sums", KEY, ALWAYS, author.writing(0));
    Call increment = new Call.Update("sums", KEY, one, ALWAYS, author.writing(0));
    clients.get(MAJORITY).submit(isReset ? reset : increment, replies::add);
    while (replies.isEmpty()) {
      world.runFor(SECOND / 20);
      assertEquals("missing", reader.get(MAJORITY, "sums", KEY, Level.session()));
    }

    assertEquals("missing", reader.readCause());
  }
}
