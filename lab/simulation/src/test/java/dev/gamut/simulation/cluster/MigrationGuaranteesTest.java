package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.model.Condition;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MigrationRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A migration suspends neither fencing nor the availability of sessions and retries.
final class MigrationGuaranteesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final TableSpec CONSENSUS =
      TableSpec.consensus("t").withReplicas(3).withPartitions(2);
  private static final TableSpec LEADERLESS =
      TableSpec.leaderless("t").withReplicas(1).withPartitions(1);

  private final ThreeSites sites = new ThreeSites();

  private static Call fencedPut(long token) {
    return MigratingCluster.put("t", "k", "v", new Condition.Fenced("lock", token, ALWAYS));
  }

  private PartitionDescriptor partition() {
    return sites.table("t").partitions().getFirst();
  }

  @Test
  void fencingTokensOutlastConvergentTablesAndTheirReplicas() {
    sites.create(CONSENSUS);
    write(sites.client, fencedPut(7));
    sites.convert(TableSpec.multiLeader("t").withReplicas(1).byRange("m"));
    sites.convert(LEADERLESS);
    NodeId from = partition().replicas().getFirst();
    NodeId to = new NodeId(from.value() % 3 + 1);
    sites.change(new CatalogChange.MoveReplica(partition().id(), from, to, false));
    assertTrue(
        sites.holdsWithin(() -> sites.catalog().replacedBy(partition().table()) == null, 90));
    assertEquals(List.of(to), partition().participants());
    sites.restart(to);
    sites.convert(CONSENSUS);
    assertEquals(
        Failure.Reason.FENCED,
        expect(Reply.Failed.class, sites.client, fencedPut(6)).failure().reason());
    write(sites.client, fencedPut(7));
  }

  @Test
  @Tag("slow")
  void migrationsAndMovesRetainMoreTokensThanFitInMemory() {
    sites.create(CONSENSUS.withPartitions(1).withReplicas(1));
    write(sites.client, fencedPut(7));
    TreeMap<String, Long> others = new TreeMap<>();
    for (long token = 10; token <= 20 + FencingTokens.COUNT_MAX; token++) {
      others.put("a" + token, token);
    }
    for (FencingTokens page : new FencingTokens(0, others).split(1_000)) {
      var merge = new MigrationRequest.MergeFences(page);
      expect(
          Reply.Part.class,
          sites.client,
          new MigrationCall.SendRequest("t", partition().id(), null, merge, TIMEOUT_NANOS));
    }
    sites.convert(LEADERLESS);
    NodeId from = partition().replicas().getFirst();
    NodeId to = new NodeId(from.value() % 3 + 1);
    sites.change(new CatalogChange.MoveReplica(partition().id(), from, to, false));
    assertTrue(sites.holdsWithin(() -> partition().participants().equals(List.of(to)), 90));
    assertTrue(
        sites.holdsWithin(() -> sites.catalog().replacedBy(partition().table()) == null, 90));
    sites.convert(CONSENSUS.withPartitions(1).withReplicas(1));
    assertEquals(
        Failure.Reason.FENCED,
        expect(Reply.Failed.class, sites.client, fencedPut(6)).failure().reason());
    write(sites.client, fencedPut(7));
  }

  static Stream<TableSpec> withoutPlainPuts() {
    return Stream.of(
        LEADERLESS.with(LEADERLESS.quorums().onlyConditional()), LEADERLESS.counters());
  }

  @ParameterizedTest
  @MethodSource("withoutPlainPuts")
  void aRetryFollowsTheRulesOfTheNewTable(TableSpec source) {
    sites.create(source);
    sites.convert(CONSENSUS);
    sites.world.runFor(5 * SECOND);
    Reply.Granted grant =
        expect(Reply.Granted.class, sites.client, new Call.GrantClient(60_000, TIMEOUT_NANOS));
    OperationId id = new OperationId(grant.client(), 1, 1, grant.expires());
    Call put = MigratingCluster.put("t", "k", "v", ALWAYS);
    Call first = new Call.Named(put, id, AttemptAge.first(0));
    Call retry = new Call.Named(put, id, AttemptAge.repeated(SECOND));
    assertEquals(
        expect(Reply.Written.class, sites.client, first).outcome(),
        expect(Reply.Written.class, sites.client, retry).outcome());
  }

  @Test
  void aRetryAboveTheSizeLimitOfTheReplacedTableIsNotAppliedAgain() {
    sites.create(LEADERLESS.lastWriterWins());
    sites.world.runFor(5 * SECOND);
    Reply.Granted grant =
        expect(Reply.Granted.class, sites.client, new Call.GrantClient(600_000, TIMEOUT_NANOS));
    OperationId id = new OperationId(grant.client(), 1, 1, grant.expires());
    Call put = MigratingCluster.put("t", "k", "v".repeat(1_100), ALWAYS);
    long startNanos = sites.world.nowNanos();
    write(sites.client, new Call.Named(put, id, AttemptAge.first(0)));
    write(sites.client, MigratingCluster.put("t", "k", "later", ALWAYS));
    // A new replica learns only the numbers of old writes, not their outcomes.
    sites.world.runFor(90 * SECOND);
    NodeId from = partition().replicas().getFirst();
    NodeId to = new NodeId(from.value() % 3 + 1);
    sites.change(new CatalogChange.MoveReplica(partition().id(), from, to, false));
    assertTrue(sites.holdsWithin(() -> partition().participants().equals(List.of(to)), 30));
    limitValueSize("1024");
    sites.convert(CONSENSUS);
    limitValueSize("2048");
    sites.world.runFor(5 * SECOND);

    AttemptAge age = AttemptAge.repeated(sites.world.nowNanos() - startNanos);
    var _ = expect(Reply.Written.class, sites.client, new Call.Named(put, id, age));
    assertEquals("later", sites.read("t", "k"));
  }

  private void limitValueSize(String bytes) {
    sites.change(
        new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("maxValueSize", bytes))));
  }

  static Stream<TableSpec> independentOfCatalog() {
    return Stream.of(LEADERLESS, TableSpec.local("t").withPartitions(1));
  }

  @ParameterizedTest
  @MethodSource("independentOfCatalog")
  void aSessionOfManyTablesDoesNotWaitForTheCatalog(TableSpec source) {
    sites.create(source);
    write(sites.client, MigratingCluster.put("t", "k", "text prevents the cutover", ALWAYS));
    var _ = sites.begin(LEADERLESS.counters());
    NodeId node = partition().replicas().getFirst();
    SimulatedApplicationClient client = sites.clientNear(node);
    ReadTerms terms =
        new ReadTerms(Level.session(), false, TIMEOUT_NANOS)
            .in(new SessionMarks(SessionToken.EMPTY));
    for (int i = 0; i < 9; i++) {
      sites.create(LEADERLESS.named("later" + i));
      var _ = expect(Reply.Read.class, client, new Call.Get("later" + i, Key.of("k"), terms));
    }
    NetworkPartition _ = sites.isolate(node, client);
    sites.world.runFor(10 * SECOND);
    long startNanos = sites.world.nowNanos();
    assertNotNull(expect(Reply.Read.class, client, new Call.Get("t", Key.of("k"), terms)).item());
    long millis = (sites.world.nowNanos() - startNanos) / 1_000_000;
    assertTrue(millis < 100, () -> "the read took " + millis + " ms");
  }
}
