package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Migrations whose target has a global index that lags behind the copied documents.
final class MigratedIndexTest {
  private static final int DOCUMENTS = 6;

  private final MigratingCluster cluster = new MigratingCluster(3);

  /// Delays the cutover while the migration continues to copy changes.
  private boolean hidesCompletedBuilds;

  static List<TableSpec> targets() {
    return List.of(TableSpec.consensus("t"), TableSpec.singleLeader("t"));
  }

  @ParameterizedTest
  @MethodSource("targets")
  void theCutoverWaitsUntilTheIndexHasTheCopiedDocuments(TableSpec target) {
    createIndexedTable();
    hidesCompletedBuilds = true;
    failWorkerCalls(_ -> false);
    Table source = cluster.begin(withFeed(target).withPartitions(2));
    cluster.world.runFor(5 * SECOND);

    failWorkerCalls(Call.Put.class::isInstance);
    putDocuments(DOCUMENTS);
    cluster.world.runFor(30 * SECOND);
    hidesCompletedBuilds = false;
    assertFalse(cluster.isReplacedWithin(source, 5));
    failWorkerCalls(_ -> false);
    assertTrue(cluster.isReplacedWithin(source, 5));

    IndexRange range = IndexRange.between("by", List.of(1), null, null);
    Call query = new Call.Query("t", range, PageRequest.first(10), ReadTerms.within(TIMEOUT_NANOS));
    assertEquals(
        DOCUMENTS, ThreeSites.expect(Reply.Queried.class, cluster.client, query).rows().size());
  }

  @ParameterizedTest
  @ValueSource(ints = {DOCUMENTS, 1_001})
  void aFollowerThatMissedTheCopiedDocumentsDoesNotServeQueries(int documents) {
    createIndexedTable();
    putDocuments(documents);
    cluster.world.runFor(30 * SECOND);
    failWorkerCalls(MigrationCall.ScanStored.class::isInstance);
    Table source = cluster.begin(withFeed(TableSpec.singleLeader("t")).withPartitions(1));
    cluster.world.runFor(5 * SECOND);
    var nodes = cluster.cluster.machines();
    var _ = cluster.world.network().partition(nodes.subList(0, 2), nodes.subList(2, 3));
    failWorkerCalls(_ -> false);
    assertTrue(cluster.isReplacedWithin(source, 60));
    LinkProfile distant = new LinkProfile(20_000_000, 0, 1L << 30, 1L << 26);
    for (var node : nodes.subList(0, 2)) {
      cluster.world.network().between(cluster.client.machine(), node, distant);
    }

    IndexRange range = IndexRange.between("by", List.of(1), null, null);
    ReadTerms terms = new ReadTerms(Level.eventual(), false, 5 * SECOND);
    Call query = new Call.Query("t", range, PageRequest.first(DOCUMENTS), terms);
    for (int i = 0; i < 20; i++) {
      assertEquals(
          DOCUMENTS, ThreeSites.expect(Reply.Queried.class, cluster.client, query).rows().size());
    }
  }

  private void createIndexedTable() {
    cluster.create(withFeed(TableSpec.consensus("t")).withPartitions(1));
    IndexSpec index = IndexSpec.local("by", "n").with(IndexSpec.Scope.GLOBAL);
    cluster.change(new CatalogChange.CreateIndex("t", index));
  }

  private void putDocuments(int count) {
    Value document = Value.document("{\"n\":1}");
    for (int i = 0; i < count; i++) {
      ThreeSites.write(
          cluster.client,
          new Call.Put("t", Key.of("k" + i), document, new Condition.Always(), TIMEOUT_NANOS));
    }
  }

  private static TableSpec withFeed(TableSpec table) {
    return table.withReplicas(3).withChanges(Duration.ofHours(1));
  }

  private void failWorkerCalls(Predicate<Call> fails) {
    cluster.workerReplies =
        (call, reply) ->
            call instanceof TableBoundCall bound && fails.test(bound.call())
                ? Reply.Failed.of(Failure.Reason.UNAVAILABLE, "injected")
                : visibleReply(call, reply);
  }

  private Reply visibleReply(Call call, Reply reply) {
    boolean readsState =
        call instanceof TableBoundCall(_, Call.Get get) && get.key().equals(IndexRows.STATE);
    try {
      return hidesCompletedBuilds
              && readsState
              && reply instanceof Reply.Read read
              && IndexState.of(read.item()).position() != null
          ? new Reply.Read(null, null)
          : reply;
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }
}
