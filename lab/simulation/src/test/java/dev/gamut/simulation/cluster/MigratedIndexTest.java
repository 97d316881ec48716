package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static dev.gamut.simulation.cluster.ConvertingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.CopyCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Migrations whose target has a global index that was built before any document was copied.
final class MigratedIndexTest {
  private static final int DOCUMENTS = 6;

  private final ConvertingCluster cluster = new ConvertingCluster(3);

  static List<TableSpec> targets() {
    return List.of(TableSpec.consensus("t"), TableSpec.singleLeader("t"));
  }

  @ParameterizedTest
  @MethodSource("targets")
  void theCutoverWaitsUntilTheIndexHasTheCopiedDocuments(TableSpec target) {
    createIndexedTable();
    failWorkerCalls(CopyCall.ScanStored.class::isInstance);
    Table source = cluster.begin(withFeed(target).withPartitions(2));
    cluster.world.runFor(5 * SECOND);

    failWorkerCalls(
        call ->
            call instanceof Call.ReadChanges read
                && !read.table().equals("t")
                && !read.after().equals(Operation.ReadChanges.FROM_NOW));
    if (!cluster.isReplacedWithin(source, 5)) {
      failWorkerCalls(_ -> false);
      assertTrue(cluster.isReplacedWithin(source, 5));
    }

    IndexRange range = IndexRange.between("by", List.of(1), null, null);
    Call query = new Call.Query("t", range, PageRequest.first(10), ReadTerms.within(TIMEOUT_NANOS));
    assertEquals(
        DOCUMENTS, ThreeSites.expect(Reply.Queried.class, cluster.client, query).rows().size());
  }

  private void createIndexedTable() {
    cluster.create(withFeed(TableSpec.consensus("t")).withPartitions(1));
    Value document = Value.document("{\"n\":1}");
    for (int i = 0; i < DOCUMENTS; i++) {
      ThreeSites.write(
          cluster.client,
          new Call.Put("t", Key.of("k" + i), document, new Condition.Always(), TIMEOUT_NANOS));
    }
    IndexSpec index = IndexSpec.local("by", "n").with(IndexSpec.Scope.GLOBAL);
    cluster.change(new CatalogChange.CreateIndex("t", index));
  }

  private static TableSpec withFeed(TableSpec table) {
    return table.withReplicas(3).withChanges(Duration.ofHours(1));
  }

  private void failWorkerCalls(Predicate<Call> fails) {
    cluster.workerReplies =
        (call, reply) ->
            call instanceof TableBoundCall bound && fails.test(bound.call())
                ? Reply.Failed.of(Failure.Reason.UNAVAILABLE, "injected")
                : reply;
  }
}
