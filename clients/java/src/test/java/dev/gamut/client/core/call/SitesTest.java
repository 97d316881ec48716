package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A client and the sites of a cluster: nodes 1, 2 and 3 are in `eu`, 80 ms away, and nodes 4, 5
/// and 6 in `us`, where the client is. It was told the address of node 1 only.
final class SitesTest {
  private static final long FAR = 40 * ToyWorld.MILLI;

  private final ToyCluster cluster = new ToyCluster(1);

  @BeforeEach
  void twoSites() {
    List<Member> members = new ArrayList<>();
    List<NodeId> nodes = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      nodes.add(new NodeId(i));
      members.add(new Member(new NodeId(i), "n" + i + ":7400", "", i <= 3 ? "eu" : "us"));
      ToyNode node = cluster.node(i);
      node.script = received -> serve(node, received);
    }
    move("eu", FAR);
    cluster.catalog = cluster.catalog.withMembers(cluster.catalog.version() + 1, members);
    cluster.catalog =
        cluster.catalog.withClusterVersion(cluster.catalog.version() + 1, ClusterVersion.V0_6);
    add(TableSpec.multiLeader("profiles").withPartitions(1).withReplicas(3), 100, nodes);
    add(TableSpec.leaderless("posts").withPartitions(1).withReplicas(6), 200, nodes);
    add(TableSpec.consensus("accounts").withPartitions(1).withReplicas(6), 300, nodes);
    connect("");
  }

  private void connect(String site) {
    cluster.core = cluster.client(ClientConfig.of(List.of("n1:7400")).withSite(site));
  }

  private void add(TableSpec spec, int id, List<NodeId> nodes) {
    List<Long> origins = LongRange.from(id, nodes.size());
    PartitionDescriptor.Peers peers =
        spec.strategy().ordersWrites()
            ? PartitionDescriptor.Peers.NONE
            : new PartitionDescriptor.Peers(List.of(), origins);
    PartitionDescriptor partition =
        new PartitionDescriptor(
            new PartitionId(id), new TableId(id), 1, id, Bytes.EMPTY, null, nodes, peers);
    cluster.catalog =
        cluster.catalog.with(
            cluster.catalog.version() + 1,
            new Table(new TableId(id), spec, List.of(partition)),
            cluster.catalog.counters());
  }

  private static final class LongRange {
    private LongRange() {}

    static List<Long> from(long first, int count) {
      return IntStream.range(0, count).mapToObj(i -> first + i).toList();
    }
  }

  private void serve(ToyNode node, ToyNode.Received received) {
    if (!cluster.aboutCatalog(node, received)) {
      received.answer(
          received.operation() instanceof Operation.Write
              ? ToyCluster.applied()
              : new Result.Missing());
    }
  }

  private void move(String site, long nanos) {
    for (int i = 1; i <= 6; i++) {
      cluster.node(i).farNanos = site.equals("eu") == i <= 3 ? nanos : 0;
    }
  }

  /// Which nodes get the reads and writes of items.
  private String served(Runnable work) {
    for (int i = 1; i <= 6; i++) {
      cluster.node(i).seen.clear();
    }
    cluster.replies.clear();
    work.run();
    cluster.world.runMillis(2_000);
    TreeSet<Integer> nodes = new TreeSet<>();
    for (int i = 1; i <= 6; i++) {
      for (var request : cluster.node(i).seen) {
        if (request.operation() instanceof Operation.Get
            || request.operation() instanceof Operation.Write) {
          nodes.add(i);
        }
      }
    }
    for (Reply reply : cluster.replies) {
      assertTrue(!(reply instanceof Reply.Failed), reply.toString());
    }
    return nodes.toString();
  }

  private void put(String table, int count) {
    for (int i = 0; i < count; i++) {
      cluster.submit(
          new Call.Put(
              table,
              Key.of("k" + i),
              Value.bytes(Bytes.utf8("v")),
              new Condition.Always(),
              10 * ToyCluster.SECOND));
      cluster.world.runMillis(1);
    }
  }

  /// Whoever has a name of its own for a write may have sent it through another site.
  @Test
  void aWriteThatItsCallerSentBeforeIsLookedForInAllSites() {
    OperationId id = new OperationId(7, 1, 1, HybridTime.ofMillis(1_000_000));
    Call.Put put =
        new Call.Put(
            "profiles",
            Key.of("k"),
            Value.bytes(Bytes.utf8("v")),
            new Condition.Always(),
            10 * ToyCluster.SECOND);
    List<Long> ages = new ArrayList<>();
    ToyNode node = cluster.node(4);
    node.script =
        received -> {
          if (received.operation() instanceof Operation.Write) {
            ages.add(received.request.envelope().attempts().ageNanos());
            assertFalse(received.request.envelope().attempts().isOfSite());
          }
          serve(node, received);
        };
    AttemptAge age = AttemptAge.repeated(ToyCluster.SECOND);
    served(() -> cluster.submit(new Call.Named(put, id, AttemptAge.first(1))));
    served(() -> cluster.submit(new Call.Named(put, id, age)));
    assertEquals(2, ages.size());
    assertEquals(0, ages.getFirst());
    assertTrue(ages.getLast() >= ToyCluster.SECOND, ages.toString());
  }

  /// The first replica would execute it without looking for the second attempt.
  @Test
  void anUnconditionalWriteIsNotSentToASecondReplicaEarlyDespiteAShortAttemptTimeout() {
    ClientConfig config = ClientConfig.of(List.of("n4:7400")).withSite("us");
    cluster.core = cluster.client(config.withAttemptTimeoutNanos(400 * ToyWorld.MILLI));
    assertEquals("[4]", served(() -> put("profiles", 1)));
    cluster.node(4).script = unused -> {};
    int before = cluster.node(5).seen.size() + cluster.node(6).seen.size();
    put("profiles", 1);
    cluster.world.runMillis(140);
    assertEquals(before, cluster.node(5).seen.size() + cluster.node(6).seen.size());
    cluster.world.runMillis(20);
    assertEquals(before + 1, cluster.node(5).seen.size() + cluster.node(6).seen.size());
  }

  private void read(String table, Level level, int count) {
    for (int i = 0; i < count; i++) {
      ReadTerms terms = new ReadTerms(level, false, 10 * ToyCluster.SECOND);
      cluster.submit(new Call.Get(table, Key.of("k" + i), terms));
      cluster.world.runMillis(1);
    }
  }

  /// The interfaces of a node are such clients.
  @Test
  void aClientThatNamesANodeIsInTheSiteThatTheCatalogSaysOfIt() {
    connect("n2:7400");
    assertEquals("[1]", served(() -> put("profiles", 50)));
  }

  @Test
  void theFirstWriteGoesToTheSiteThatAnswersSoonestWhoseverAddressTheClientWasTold() {
    assertEquals("[4]", served(() -> put("profiles", 1)));
    assertEquals("[4]", served(() -> put("profiles", 50)));
    assertEquals("[4]", served(() -> put("posts", 50)));
  }

  @Test
  void aClientThatNamesItsSiteUsesThatOne() {
    connect("eu");
    assertEquals("[1]", served(() -> put("profiles", 50)));
    assertEquals("[1, 2, 3]", served(() -> read("profiles", Level.eventual(), 300)));
  }

  @Test
  void writesGoToTheSiteOfTheClient() {
    connect("us");
    assertEquals("[4]", served(() -> put("profiles", 5)), "nodes that coordinate writes");
  }

  @Test
  void aSiteThatNoNodeIsInIsFoundAsIfNoneWereNamed() {
    connect("asia");
    assertEquals("[4]", served(() -> put("profiles", 50)));
  }

  @Test
  void readsThatAnyReplicaAnswersStayInTheSite() {
    assertEquals("[4, 5, 6]", served(() -> read("profiles", Level.eventual(), 300)));
    assertEquals("[4, 5, 6]", served(() -> read("posts", Level.eventual(), 300)));
    assertEquals("[4, 5, 6]", served(() -> read("accounts", Level.eventual(), 300)));
  }

  @Test
  void whatTheLeaderMustDoGoesToItWhereverItIs() {
    assertEquals("[1]", served(() -> put("accounts", 5)));
    assertEquals("[1]", served(() -> read("accounts", Level.linearizable(), 5)));
  }

  private void stop(int... numbers) {
    for (int number : numbers) {
      cluster.node(number).isAccepting = false;
      cluster.node(number).breakConnections();
    }
    cluster.world.runMillis(1);
  }

  @Test
  void anotherSiteIsAskedOnlyWhileNoneOfItsOwnCanBeReached() {
    served(() -> put("profiles", 1));
    stop(4);
    assertEquals("[5]", served(() -> put("profiles", 50)));
    stop(5);
    assertEquals("[6]", served(() -> put("profiles", 50)));
    stop(6);
    assertEquals("[1]", served(() -> put("profiles", 50)));
    for (int i = 4; i <= 6; i++) {
      cluster.node(i).isAccepting = true;
    }
    cluster.world.runMillis(20_000);
    served(() -> put("profiles", 50));
    assertEquals("[4]", served(() -> put("profiles", 50)));
  }

  /// What a site may have carried out, another one must ask it for.
  @Test
  void aWriteThatIsSentAgainSaysWhetherAnotherSiteMayHaveIt() {
    served(() -> put("profiles", 1));
    List<Boolean> inSite = new ArrayList<>();
    for (int i = 1; i <= 6; i++) {
      ToyNode node = cluster.node(i);
      boolean isNear = i > 3;
      node.script =
          received -> {
            if (received.operation() instanceof Operation.Write) {
              inSite.add(received.request.envelope().attempts().isOfSite());
              if (isNear) {
                node.isAccepting = false;
                node.breakConnections();
                return;
              }
            }
            serve(node, received);
          };
    }
    served(() -> put("profiles", 1));
    assertEquals(List.of(false, true, true, false), inSite, "the first needs not say it");
  }

  /// As what is counted, if it was sent before: one replica of all sites carries that out.
  @Test
  void aWriteThatOnlyAnotherSiteCarriesOutGoesThereAndNoOtherDoes() {
    for (String table : List.of("profiles", "posts")) {
      served(() -> put(table, 1));
      cluster.world.runMillis(20_000);
      ToyNode near = cluster.node(4);
      near.script =
          received -> {
            if (received.operation() instanceof Operation.Write) {
              received.answer(ToyCluster.notLeader(3));
            } else {
              serve(near, received);
            }
          };
      assertEquals("[3, 4]", served(() -> put(table, 1)));
      assertEquals(1, cluster.replies.size());
      near.script = received -> serve(near, received);
      assertEquals("[4]", served(() -> put(table, 50)));
      stop(3);
      served(() -> put(table, 1));
      assertTrue(near.seen.stream().noneMatch(request -> request.envelope().passOn()));
      cluster.node(3).isAccepting = true;
    }
  }

  @Test
  void aClientMovesToANearerSiteOnlyWhenThatStaysNearer() {
    served(() -> put("profiles", 1));
    move("us", FAR);
    cluster.world.runMillis(31_000);
    assertEquals("[4]", served(() -> put("profiles", 50)));
    move("eu", FAR);
    cluster.world.runMillis(31_000);
    assertEquals("[4]", served(() -> put("profiles", 50)));
    move("us", FAR);
    for (int i = 0; i < 3; i++) {
      cluster.world.runMillis(31_000);
      assertEquals("[4]", served(() -> put("profiles", 1)));
    }
    assertEquals("[1]", served(() -> put("profiles", 50)));
  }

  @ParameterizedTest
  @EnumSource(names = {"STALE_EPOCH", "NOT_FOUND", "READ_ONLY", "DRAINING"})
  void aLeaderlessWriteLeavesASiteWhoseReplicasAllRejectIt(Result.Reason reason) {
    for (int i = 4; i <= 6; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              received.answer(ToyCluster.refused(reason));
            }
          };
    }
    assertEquals("[1, 4, 5, 6]", served(() -> put("posts", 1)));
    assertInstanceOf(Reply.Written.class, cluster.onlyReply());
  }

  @ParameterizedTest
  @ValueSource(ints = {12, 21})
  void aWriteStartsAgainAlthoughEachBlockedLookupOutlastsTheAttemptTimeout(int lookupTicks) {
    assertEquals("[4]", served(() -> put("profiles", 1)));
    cluster.replies.clear();
    List<ToyNode.Received> lookups = new ArrayList<>();
    for (int i = 4; i <= 6; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (received.operation() instanceof Operation.Write
                && received.request.envelope().attempts().transitNanos() == 0) {
              lookups.add(received);
            } else {
              serve(node, received);
            }
          };
    }

    put("profiles", 1);
    // The number of lookups at each tick, delayed by their duration.
    List<Integer> counts = new ArrayList<>(Collections.nCopies(lookupTicks + 1, 0));
    for (int tick = 0; tick < 90; tick++) {
      counts.add(lookups.size());
      lookups
          .subList(counts.get(tick), counts.get(tick + 1))
          .forEach(lookup -> lookup.answer(Result.Refused.LOOKUP_BLOCKED));
      // Other requests show that the nodes are alive.
      cluster.core.submit(
          new Call.Get(
              "profiles", Key.of("k"), new ReadTerms(Level.eventual(), false, ToyCluster.SECOND)),
          unused -> {});
      cluster.world.runMillis(100);
    }
    assertInstanceOf(
        Outcome.Applied.class,
        assertInstanceOf(Reply.Written.class, cluster.onlyReply()).outcome());
  }

  @Test
  void aLeaderlessWriteLeavesNodesThatRedirectItToAReplicaWithoutAQuorum() {
    for (int i : List.of(1, 4, 5, 6)) {
      ToyNode node = cluster.node(i);
      Result rejection =
          i == 1 ? ToyCluster.refused(Result.Reason.QUORUM_NOT_REACHED) : ToyCluster.notLeader(1);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              received.answer(rejection);
            }
          };
    }
    assertEquals("[1, 2, 4]", served(() -> put("posts", 1)));
    assertInstanceOf(Reply.Written.class, cluster.onlyReply());
  }

  /// Returns the attempts that the nodes of the client's site receive, and leave unanswered.
  private List<ToyNode.Received> holdAttempts() {
    assertEquals("[4]", served(() -> put("profiles", 1)));
    List<ToyNode.Received> attempts = new ArrayList<>();
    for (int i = 4; i <= 6; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              attempts.add(received);
            }
          };
    }
    return attempts;
  }

  @ParameterizedTest
  @CsvSource({"true, true", "false, true", "true, false", "false, false"})
  void aCounterResetLeavesOnlyAnUnresponsiveCoordinator(boolean isResponsive, boolean hasOwnId) {
    add(
        TableSpec.multiLeader("hits")
            .withPartitions(1)
            .withReplicas(3)
            .with(Quorums.majorities(3).with(ConflictPolicy.COUNTER)),
        400,
        IntStream.rangeClosed(1, 6).mapToObj(NodeId::new).toList());
    List<ToyNode.Received> attempts = holdAttempts();
    Call reset =
        new Call.Delete("hits", Key.of("k"), new Condition.Always(), 10 * ToyCluster.SECOND);
    OperationId id = new OperationId(7, 1, 1, HybridTime.ofMillis(1_000_000));
    cluster.submit(hasOwnId ? new Call.Named(reset, id, AttemptAge.first(0)) : reset);
    cluster.world.runMillis(10);
    if (!isResponsive) {
      cluster.node(4).script = unused -> {};
    }
    cluster.world.runMillis(1_300);

    assertEquals(isResponsive, attempts.size() == 1, attempts::toString);
  }

  @Test
  void aHeldWriteKeepsItsConnectionWhileItsLookupsFail() {
    List<ToyNode.Received> attempts = holdAttempts();
    cluster.replies.clear();
    put("profiles", 1);
    ToyNode.Received held = attempts.removeFirst();
    for (int i = 0; i < 40; i++) {
      cluster.world.runMillis(100);
      while (!attempts.isEmpty()) {
        attempts
            .removeFirst()
            .answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN)));
      }
    }
    assertEquals(List.of(), cluster.replies);
    held.answer(ToyCluster.applied());
    cluster.world.runMillis(10);

    Reply.Written reply = assertInstanceOf(Reply.Written.class, cluster.onlyReply());
    assertInstanceOf(Outcome.Applied.class, reply.outcome());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aWriteThatNoAttemptAppliedTakesANewIdAfterAnInconclusiveLookup(int lookup) {
    List<ToyNode.Received> attempts = holdAttempts();
    put("profiles", 1);
    cluster.world.runMillis(300);
    assertEquals(2, attempts.size());
    attempts.get(1 - lookup).answer(ToyCluster.refused(Result.Reason.RECOVERING));
    attempts.get(lookup).answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN)));
    cluster.world.runMillis(100);

    assertEquals(
        List.of(2L, 2L, 3L),
        attempts.stream().map(each -> each.request.envelope().operation().sequence()).toList());
  }
}
