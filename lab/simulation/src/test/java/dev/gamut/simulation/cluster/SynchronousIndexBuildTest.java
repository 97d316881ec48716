package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.IndexedCluster.TABLE;
import static dev.gamut.simulation.cluster.IndexedCluster.assertFails;
import static dev.gamut.simulation.cluster.IndexedCluster.creation;
import static dev.gamut.simulation.cluster.IndexedCluster.document;
import static dev.gamut.simulation.cluster.IndexedCluster.equalTo;
import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure.Reason;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Outcome;
import dev.gamut.model.SynchronousIndex.State;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Selection;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The creation, build and catalog changes of synchronous and unique indexes.
final class SynchronousIndexBuildTest {
  private final IndexedCluster cluster = new IndexedCluster();
  private int backfilledKeys;

  @Test
  void anIdenticalIndexIsOpenedAndAnyOtherIsRejected() {
    cluster.build(true, "n");
    Table rows = cluster.table("t.i");
    cluster.change(creation(true, "n"));
    assertEquals(rows, cluster.table("t.i"));
    for (CatalogChange other :
        List.of(
            creation(false, "n"),
            creation(true, "m"),
            new CatalogChange.CreateIndex("t", IndexSpec.global("i", "n")))) {
      assertFails(Reason.INDEX_EXISTS, "already has an index 'i'", cluster.tryChange(other));
    }
  }

  @Test
  void aTableWithoutTransactionsRejectsTheIndexAndTheMigration() {
    cluster.build(true, "n");
    for (TableSpec spec :
        List.of(
            TableSpec.leaderless("t").withReplicas(3),
            TableSpec.local("t"),
            TableSpec.singleLeader("t").with(Acknowledgement.ASYNC).withReplicas(3))) {
      TableSpec target = spec.withPartitions(1).forNodes(3);
      Reply migrated = cluster.tryChange(new CatalogChange.MigrateTable(target));
      assertFails(Reason.BAD_REQUEST, "drop the index 'i' of table 't'", migrated);
      cluster.create(target.named("u"));
      var create = new CatalogChange.CreateSynchronousIndex("u", IndexSpec.global("i", "n"), false);
      assertFails(Reason.BAD_REQUEST, "requires a consensus table", cluster.tryChange(create));
      cluster.change(new CatalogChange.DropTable("u"));
    }
  }

  @Test
  void theChangeFeedCanBeDisabled() {
    cluster.change(
        new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("changes", "1h"))));
    cluster.build(false, "n");
    cluster.change(
        new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("changes", "never"))));
  }

  @Test
  void duplicatesAreReportedUntilTheyAreRepaired() {
    cluster.fill(50);
    cluster.put("x", "{'n':7}");
    cluster.put("y", "{'n':[8.0,-0.5]}");
    cluster.put("z", "{'n':'" + "z".repeat(2_000) + "'}");
    cluster.change(creation(true, "n"));
    assertEquals(State.CONFLICTS, cluster.await().state());
    assertEquals(Set.of("[7] [k7, x]", "[8] [k8, y]", "[] [z]"), duplicates());
    Call query = IndexedCluster.query(equalTo(1), PageRequest.first(1), Selection.ALL);
    assertFails(Reason.BAD_REQUEST, "--duplicates", cluster.call(query));

    cluster.delete("x");
    cluster.delete("z");
    assertEquals(Set.of("[8] [k8, y]"), duplicates());
    assertEquals(List.of(new BigDecimal(8)), requireNonNull(cluster.await().conflict()).values());
    cluster.put("y", "{'n':-0.5}");
    assertEquals(State.READY, cluster.await().state());
    assertEquals(List.of("k1"), cluster.keys(equalTo(1)));
  }

  private Set<String> duplicates() {
    Set<String> all = new TreeSet<>();
    for (PageRequest request = PageRequest.first(1); ; ) {
      Call list = new IndexCall.ListDuplicates("t", "i", request, TIMEOUT_NANOS);
      Reply.Duplicates page = ThreeSites.expect(Reply.Duplicates.class, cluster.client, list);
      page.duplicates().forEach(each -> assertTrue(all.add(each.values() + " " + each.keys())));
      Bytes token = page.resume();
      if (token == null) {
        return all;
      }
      request = request.after(token);
    }
  }

  @Test
  void aValueWithManyDocumentsIsReportedOnce() {
    cluster.fill(2_100);
    cluster.change(creation(true, "a"));
    IndexDuplicate conflict = requireNonNull(cluster.await().conflict());
    assertEquals(IndexDuplicate.KEY_COUNT_MAX, conflict.keys().size());
    assertTrue(conflict.hasMoreKeys());
    assertEquals(1, duplicates().size());
  }

  @Test
  void aDuplicateThatExpiresIsRepaired() {
    cluster.put("a", "{'n':1}");
    Value expiring = document("{'n':1}").expiringAfter(Duration.ofSeconds(10));
    ThreeSites.write(cluster.client, IndexedCluster.put("b", expiring));
    cluster.change(creation(true, "n"));
    assertEquals(State.CONFLICTS, cluster.await().state());
    cluster.world.runFor(10 * SECOND);
    assertEquals(State.READY, cluster.await().state());
    assertEquals(List.of("a"), cluster.keys(equalTo(1)));
  }

  @Test
  void documentsThatAreWrittenContinuouslyDoNotStarveTheBuild() {
    cluster.fill(200);
    for (int i = 0; i < 12; i++) {
      rewrite(i % 3, 1_000L * (i + 1) * 1_000);
    }
    cluster.change(creation(true, "n"));
    assertEquals(State.READY, cluster.status("t", 5 * SECOND).state());
  }

  private void rewrite(int key, long value) {
    Call put = IndexedCluster.put("k" + key, document("{'n':" + value + "}"));
    cluster.client.submit(put, _ -> rewrite(key, value + 1));
  }

  /// Starts a build, and blocks it after its first checkpoint.
  private void startAndInterrupt() {
    cluster.fill(1_000);
    cluster.workerReplies =
        (call, reply) ->
            call instanceof TableBoundCall(_, SelectiveRead(Call.Scan scan, _))
                    && scan.page().resume() != null
                ? Reply.Failed.of(Reason.UNAVAILABLE, "injected")
                : reply;
    cluster.change(creation(true, "a", "n"));
    IndexStatus status = cluster.status("t", 5 * SECOND);
    assertEquals(400, status.documents());
    assertTrue(status.percent() > 20 && status.percent() < 50, status::toString);
    Call query = IndexedCluster.query(equalTo(1), PageRequest.first(1), Selection.ALL);
    assertFails(Reason.UNAVAILABLE, "is being built", cluster.call(query));
  }

  private void assertResumes(String table) {
    cluster.workerReplies =
        (call, reply) -> {
          if (call instanceof TableBoundCall(_, Call.Transact transact)
              && reply instanceof Reply.Written(Outcome.Applied _, _)) {
            backfilledKeys += transact.parts().size() - 1;
          }
          return reply;
        };
    IndexStatus status = cluster.status(table, 30 * SECOND);
    assertEquals(State.READY, status.state());
    assertEquals(1_000, status.documents());
    assertEquals(600, backfilledKeys);
  }

  @Test
  void theBuildResumesAfterItsLeaseIsLostAndALeaderFails() {
    startAndInterrupt();
    cluster.workerReplies = (_, _) -> Reply.Failed.of(Reason.UNAVAILABLE, "injected");
    cluster.world.runFor(15 * SECOND);
    cluster.stop(new NodeId(1));
    cluster.world.runFor(5 * SECOND);
    assertResumes("t");
    assertEquals(1_000, cluster.keys(equalTo(1)).size());
  }

  @Test
  void theBuildResumesAfterAMigrationToAnotherKeyOrder() {
    startAndInterrupt();
    TableId rows = cluster.table("t.i").id();
    cluster.convert(TableSpec.singleLeader("t").withReplicas(3).byRange("k5"));
    assertResumes("t");
    assertEquals(rows, cluster.table("t.i").id());
    assertEquals(1_000, cluster.keys(equalTo(1)).size());
  }

  @Test
  void theBuildResumesAfterARename() {
    startAndInterrupt();
    cluster.change(new CatalogChange.RenameTable("t", "u"));
    assertResumes("u");
    assertNull(cluster.catalog().table("t.i"));
  }

  @Test
  void anIndexThatIsDroppedDuringItsBuildCanBeCreatedAgain() {
    startAndInterrupt();
    cluster.change(new CatalogChange.DropIndex("t", "i"));
    cluster.put("twin", "{'a':1,'n':3}");
    cluster.workerReplies = (_, reply) -> reply;
    cluster.build(false, "n");
    assertEquals(List.of("k3", "twin"), cluster.keys(equalTo(3)));
    cluster.change(new CatalogChange.DropTable("t"));
    assertNull(cluster.catalog().table("t.i"));
  }

  @Test
  void theConstraintOutlastsACanceledAndACompletedMigration() {
    cluster.fill(10);
    cluster.build(true, "n");
    Table source = cluster.begin(TABLE.withPartitions(2));
    cluster.change(
        new CatalogChange.AdvanceMigration(source.id(), CatalogChange.MigrationStep.CANCEL, 0));
    assertRejectsDuplicate();
    assertTrue(cluster.holdsWithin(() -> !TableState.of(cluster.table("t")).isUnlocking(), 30));
    cluster.convert(TABLE.withPartitions(1));
    assertRejectsDuplicate();
    cluster.put("k1", "{'n':11}");
    cluster.put("new", "{'n':1}");
    assertEquals(List.of("new"), cluster.keys(equalTo(1)));
  }

  private void assertRejectsDuplicate() {
    String reply = cluster.call(IndexedCluster.put("twin", document("{'n':1}"))).toString();
    assertTrue(reply.contains("duplicate value in the unique index 'i'"), reply);
  }

  @Test
  void theBuildLeavesARangeTableToBeSplitByItsFirstImport() {
    cluster.change(new CatalogChange.DropTable("t"));
    cluster.create(TABLE.byRange().withPartitions(3));
    cluster.build(true, "n");
    assertFalse(cluster.table("t").isCut());
    cluster.put("k1", "{'n':1}");
    assertRejectsDuplicate();
  }
}
