package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static dev.gamut.simulation.cluster.ConvertingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.CausalPast;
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
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An author's *cause* has its only copy on an isolated node, and readers observe the *effect* that
/// the author wrote afterwards. Sessions pass through their tokens between all calls.
final class CausalReadsTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final Key KEY = Key.of("k");
  private static final Value VALUE = Value.text("v");
  private static final int ISOLATED = 0;
  private static final int MAJORITY = 1;

  private final ConvertingCluster cluster = new ConvertingCluster(3);
  private final SimulatedWorld world = cluster.world;
  private final List<SimulatedMachine> nodes = cluster.cluster.machines();
  private final List<NodeClient> clients = new ArrayList<>();
  private final List<NetworkPartition> cuts = new ArrayList<>();
  private final User author = new User();
  private final User reader = new User();

  private final class User {
    private SessionMarks session = new SessionMarks(SessionToken.EMPTY);

    WriteTerms writing(int quorum) {
      return new WriteTerms(true, quorum, TIMEOUT_NANOS).in(session);
    }

    ReadTerms reading(Level level) {
      return new ReadTerms(level, true, TIMEOUT_NANOS / 2).in(session);
    }

    Reply call(int node, Call call) {
      List<Reply> replies = new ArrayList<>();
      clients.get(node).submit(call, replies::add);
      world.runUntil(() -> !replies.isEmpty(), world.nowNanos() + 2 * TIMEOUT_NANOS);
      session = new SessionMarks(SessionToken.parse(session.token().text()));
      return replies.getFirst();
    }

    void write(int node, Call call) {
      Reply reply = call(node, call);
      assertNotNull(
          assertInstanceOf(Reply.Written.class, reply).outcome().written(), reply::toString);
    }

    void put(int node, String table, Key key) {
      write(node, new Call.Put(table, key, VALUE, ALWAYS, writing(node == ISOLATED ? 1 : 0)));
    }

    String get(int node, String table, Key key, Level level) {
      Reply reply = call(node, new Call.Get(table, key, reading(level)));
      return reply instanceof Reply.Read read
          ? (read.item() == null ? "missing" : "found")
          : assertInstanceOf(Reply.Failed.class, reply).failure().reason().name();
    }

    void observe(int node, Key key) {
      assertEquals("found", get(node, "effects", key, Level.session()));
    }

    String readCause() {
      return get(MAJORITY, "causes", KEY, Level.causal());
    }
  }

  private static TableSpec leaderless(String name, int partitions) {
    return TableSpec.leaderless(name)
        .withReplicas(3)
        .withPartitions(partitions)
        .with(Quorums.majorities(3));
  }

  private static TableSpec ordered() {
    return TableSpec.consensus("effects").withReplicas(3).withPartitions(2);
  }

  private void isolate(int partitions, TableSpec effects) {
    cluster.create(leaderless("causes", partitions));
    cluster.create(effects);
    for (SimulatedMachine node : nodes.subList(0, 2)) {
      NodeClient client = new NodeClient(world, node, cluster.cluster.addresses());
      client.leaveWithItsNode(nodes);
      client.await(ConvertingCluster.put("effects", "old", "v", ALWAYS), NodeClient::isApplied);
      clients.add(client);
    }
    cut();
  }

  private void cut() {
    cuts.add(world.network().partition(nodes.subList(0, 1), nodes.subList(1, 3)));
    world.network().dropFrames(_ -> false);
    world.runFor(6 * SECOND);
  }

  private void heal() {
    world.network().mend(cuts.removeLast());
    world.runFor(15 * SECOND);
  }

  private void writeCause(TableSpec effects) {
    isolate(1, effects);
    author.put(ISOLATED, "causes", KEY);
  }

  private void assertWaitsForCause() {
    assertEquals("UNAVAILABLE", reader.readCause());
    assertEquals("missing", reader.get(MAJORITY, "causes", KEY, Level.session()));
    heal();
    cut();
    assertEquals("found", reader.readCause());
  }

  @ParameterizedTest
  @ValueSource(ints = {ISOLATED, MAJORITY})
  void onlyTheReadersOfAnEffectWaitForItsCause(int node) {
    writeCause(leaderless("effects", 1));
    author.put(node, "effects", KEY);
    Call rejected =
        new Call.Put("effects", Key.of("old"), VALUE, new Condition.Absent(), author.writing(0));
    assertFalse(NodeClient.isApplied(author.call(node, rejected)));
    reader.observe(node, Key.of("old"));
    assertEquals("missing", reader.readCause());
    reader.observe(node, KEY);
    assertWaitsForCause();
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
                        ConvertingCluster.put("effects", key, "v", ALWAYS)))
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

  /// Places the only replica of the effects on the node that writes the causes.
  private void createEffectsOnIsolatedNode() {
    isolate(1, ordered().withPartitions(1).withReplicas(1).withChanges(Duration.ofHours(1)));
    heal();
    moveReplica("effects", ISOLATED);
  }

  private void moveReplica(String table, int node) {
    PartitionDescriptor partition = cluster.table(table).partitions().getFirst();
    NodeId from = partition.replicas().getFirst();
    NodeId to = requireNonNull(nodes.get(node).id());
    if (!from.equals(to)) {
      cluster.change(new CatalogChange.MoveReplica(partition.id(), from, to, false));
      world.runFor(10 * SECOND);
    }
  }

  /// Keeps the causes from replicating. Client connections continue to work.
  private void dropPeerFrames(boolean dropsDependencies) {
    long causes = cluster.table("causes").partitions().getFirst().id().value();
    WireFormat format = new WireFormat(_ -> null);
    world
        .network()
        .dropFrames(
            frame ->
                format.split(MessageFormat.Traffic.PEER, frame).stream()
                    .anyMatch(
                        each ->
                            each.partition() == causes
                                || each.type().startsWith("Channel16")
                                || (dropsDependencies && each.type().startsWith("Channel17"))));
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
            new Call.Part("home", KEY, ALWAYS, ConvertingCluster.put("home", "k", "v", ALWAYS)),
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
  void aPastThatExceedsTheTokenAndTheRegistryIsNotForgotten() {
    isolate(20, leaderless("effects", 1));
    author.put(ISOLATED, "causes", KEY);
    for (int i = 0; i < 60; i++) {
      author.put(ISOLATED, "causes", Key.of("k" + i));
    }
    author.put(MAJORITY, "effects", KEY);
    reader.observe(MAJORITY, KEY);
    assertEquals(CausalPast.UNKNOWN, reader.session.causalPast().inherited());
    assertEquals("UNAVAILABLE", reader.readCause());
    reader.put(MAJORITY, "effects", KEY);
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
    WireFormat format = new WireFormat(id -> id == causes ? Boolean.TRUE : null);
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
    while (reader.session.causalPast().inherited().isEmpty() && replies.isEmpty()) {
      world.runFor(SECOND / 20);
      reader.observe(MAJORITY, Key.of("old"));
    }
    meanwhile.run();
    assertEquals(List.of(), replies);
    world.runFor(TIMEOUT_NANOS);
    return replies.getFirst();
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void thePastOfAConcurrentWriteIsInheritedUnlessItIsRejected(
      boolean isOrdered, boolean isApplied) {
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

    assertEquals(isApplied, NodeClient.isApplied(reply));
    User late = new User();
    assertEquals("found", late.get(MAJORITY, "replies", KEY, Level.session()));
    for (User user : List.of(reader, second, late)) {
      assertEquals(isApplied ? "UNAVAILABLE" : "missing", user.readCause());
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
