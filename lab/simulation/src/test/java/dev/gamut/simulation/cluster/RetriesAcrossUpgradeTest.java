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
import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.FencePage;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Returning;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes without an age, under a client id from before the cluster version was raised.
final class RetriesAcrossUpgradeTest {
  private static final TableSpec TABLE = TableSpec.consensus("t").withPartitions(1).withReplicas(3);

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new RunParameters(
              3,
              2,
              1,
              1,
              1,
              1,
              1,
              3,
              StrategyKind.CONSENSUS,
              PartitionBy.HASH,
              Quorums.NONE,
              false,
              true),
          (_, _, _) -> {});
  private final SimulatedApplicationClient client =
      new SimulatedApplicationClient(
          world, "client", ClientConfig.of(cluster.addresses()), _ -> {});

  private void change(CatalogChange change) {
    assertInstanceOf(Reply.Changed.class, client.await(new Call.Change(change, TIMEOUT_NANOS)));
  }

  private Catalog catalog() {
    return ((Reply.CatalogIs) client.await(new Call.GetCatalog(TIMEOUT_NANOS))).catalog();
  }

  private void replace() {
    change(new CatalogChange.OfRestore(new RestoreStep.Stage(TABLE, null, "backup")));
    TableId staged = requireNonNull(TableRestore.stagedFor(catalog(), "t")).id();
    change(new CatalogChange.OfRestore(new RestoreStep.Publish(List.of(staged), true)));
  }

  private void startBeforeUpgrade() {
    cluster
        .machines()
        .forEach(node -> cluster.startup.install(requireNonNull(node.id()), ClusterVersion.V0_5));
    cluster.start();
    world.runFor(5 * SECOND);
  }

  private void upgrade() {
    for (SimulatedMachine node : cluster.machines()) {
      cluster.startup.install(requireNonNull(node.id()), ClusterVersion.V0_6);
      node.kill();
      node.restart();
      world.runFor(5 * SECOND);
    }
    assertEquals(ClusterVersion.V0_6, catalog().clusterVersion());
  }

  private Outcome put(Reply.Granted id, long number) {
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    Reply reply =
        client.await(new Call.Named(put, new OperationId(id.client(), number, 1, id.expires())));
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }

  @Test
  void aUniqueIndexIsNotRequestedUntilTheUpgradeHasFinished() {
    startBeforeUpgrade();
    change(new CatalogChange.CreateTable(TABLE));
    CatalogChange create =
        new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("i", "a"), true);
    Reply reply = client.await(new Call.Change(create, TIMEOUT_NANOS));
    String message = assertInstanceOf(Reply.Failed.class, reply).failure().message();
    assertTrue(message.startsWith("not sent: "), message);
    upgrade();
    change(create);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReplacedTableAcceptsOnlyNewWrites(boolean isReplacedFirst) {
    startBeforeUpgrade();
    change(new CatalogChange.CreateTable(TABLE));
    var id = (Reply.Granted) client.await(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
    assertInstanceOf(Outcome.Applied.class, put(id, 1));
    if (isReplacedFirst) {
      replace();
      assertInstanceOf(Outcome.Applied.class, put(id, 2));
      upgrade();
    } else {
      upgrade();
      replace();
    }
    assertInstanceOf(Outcome.Unknown.class, put(id, 1));
    assertInstanceOf(Outcome.Applied.class, put(id, 3));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aDeleteReplacesAPutWhoseCoordinatorIsDistant(int distant) {
    startBeforeUpgrade();
    change(
        new CatalogChange.CreateTable(TableSpec.leaderless("t").withPartitions(1).withReplicas(3)));
    ThreeSites.write(client, MigratingCluster.put("t", "other", "v", new Condition.Always()));
    SimulatedMachine far = cluster.machines().get(distant);
    LinkProfile slow = new LinkProfile(400_000_000, 0, 1L << 30, 1L << 26);
    cluster.machines().stream()
        .filter(node -> node != far)
        .forEach(node -> world.network().between(far, node, slow));
    world.runFor(5 * SECOND);

    ThreeSites.write(client, MigratingCluster.put("t", "k", "v", new Condition.Always()));
    ThreeSites.write(
        client, new Call.Delete("t", Key.of("k"), new Condition.Always(), TIMEOUT_NANOS));
    world.runFor(5 * SECOND);

    Call get = new Call.Get("t", Key.of("k"), ReadTerms.within(TIMEOUT_NANOS));
    assertNull(ThreeSites.expect(Reply.Read.class, client, get).item());
  }

  @Test
  void aRequestForFencingTokensIsLoggedOnlyAfterTheUpgrade() {
    startBeforeUpgrade();
    change(new CatalogChange.CreateTable(TABLE));
    var partition = requireNonNull(catalog().table("t")).partitions().getFirst().id();
    var request = new MigrationRequest.ReadFences(FencePage.Position.START, 100, Bytes.EMPTY);
    Call read = new MigrationCall.SendRequest("t", partition, null, request, TIMEOUT_NANOS);
    assertInstanceOf(Reply.Failed.class, client.await(read));
    upgrade();
    assertInstanceOf(Reply.Part.class, client.await(read));
  }

  @Test
  void aClientLearnsTheClusterVersionBeforeItsNextWriteIsServed() {
    startBeforeUpgrade();
    change(
        new CatalogChange.CreateTable(TableSpec.leaderless("t").withPartitions(1).withReplicas(3)));
    var idle =
        new SimulatedApplicationClient(
            world, "idle", ClientConfig.of(cluster.addresses()), _ -> {});
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    ThreeSites.write(idle, put);
    upgrade();

    SessionMarks session = new SessionMarks(SessionToken.EMPTY);
    WriteTerms oneCopy = new WriteTerms(true, 1, TIMEOUT_NANOS).in(session);
    ThreeSites.write(
        idle, new Call.Put("t", Key.of("k"), Value.text("w"), new Condition.Always(), oneCopy));

    assertFalse(new SessionMarks(session.token()).causalPast().isEmpty());
    var cached = (Reply.CatalogIs) idle.await(new Call.RecallCatalog(TIMEOUT_NANOS));
    assertEquals(ClusterVersion.V0_6, cached.catalog().clusterVersion());
  }

  @Test
  void aWriteReturnsItsItemOnlyAfterTheUpgrade() {
    startBeforeUpgrade();
    change(new CatalogChange.CreateTable(TABLE));
    WriteTerms terms = WriteTerms.within(TIMEOUT_NANOS).returning(Returning.OLD);
    Call delete = new Call.Delete("t", Key.of("k"), new Condition.Always(), terms);
    Reply.Failed rejected = assertInstanceOf(Reply.Failed.class, client.await(delete));
    assertEquals("not sent: " + ExtendedWrite.UPGRADE_REQUIRED, rejected.failure().message());
    upgrade();
    Reply.Written written = assertInstanceOf(Reply.Written.class, client.await(delete));
    assertInstanceOf(Outcome.Changed.class, written.outcome());
  }
}
