package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A table that is dropped, and perhaps created again, behind the back of a client that knows it.
final class RecreatedTableTest {
  private static final int NEW_PARTITION = 50;

  private final ToyCluster cluster = new ToyCluster(1);

  /// The nodes know the new table only; its partitions hold nothing.
  private void recreate() {
    cluster.catalog = cluster.catalog.without(cluster.catalog.version() + 1, "carts");
    cluster.add(ToyCluster.spec("carts", PartitionBy.RANGE, 1, List.of()), NEW_PARTITION);
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              received.answer(answer(received.request.envelope().partition()));
            }
          };
    }
  }

  private static Result answer(PartitionId partition) {
    return partition.value() == NEW_PARTITION
        ? new Result.Missing()
        : ToyCluster.refused(Result.Reason.STALE_EPOCH);
  }

  @Test
  void aCallIsForTheTableThatHasTheNameNow() {
    cluster.warm();
    recreate();
    cluster.get("k", 1_000);
    cluster.world.runMillis(100);
    assertEquals(new Reply.Read(null, null), cluster.onlyReply());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionThatADropAbortsReportsTheMissingTable(boolean isNamed) {
    cluster.warm();
    Condition always = new Condition.Always();
    Call.ItemWrite delete = new Call.Delete("carts", Key.of("k"), always, ToyCluster.SECOND);
    Call transact =
        new Call.Transact(
            List.of(new Call.Part("carts", Key.of("k"), always, delete)), delete.terms());
    OperationId id = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
    cluster.submit(isNamed ? new Call.Named(transact, id) : transact);
    cluster.world.runMillis(10);
    cluster.catalog = cluster.catalog.without(cluster.catalog.version() + 1, "carts");
    cluster.node(1).next().answer(new Result.Written(Outcome.Aborted.DROPPED));
    cluster.world.runMillis(100);

    Reply.Failed reply = assertInstanceOf(Reply.Failed.class, cluster.onlyReply());
    assertEquals(Failure.Reason.NO_SUCH_TABLE, reply.failure().reason());
  }

  @Test
  void soIsEachItemOfABatch() {
    cluster.warm();
    recreate();
    List<Key> keys = List.of(Key.of("a"), Key.of("b"), Key.of("c"));
    cluster.submit(new Call.GetMany("carts", keys, ReadTerms.within(ToyCluster.SECOND)));
    cluster.world.runMillis(100);
    Reply none = new Reply.Read(null, null);
    assertEquals(new Reply.Many(List.of(none, none, none)), cluster.onlyReply());
  }

  @Test
  void aTableThatIsGoneIsReportedMissing() {
    cluster.warm();
    recreate();
    cluster.catalog = cluster.catalog.without(cluster.catalog.version() + 1, "carts");
    Value value = Value.bytes(Bytes.utf8("v"));
    Call.Entry entry = Call.Entry.of(Key.of("k"), value);
    cluster.submit(new Call.PutMany("carts", List.of(entry), ToyCluster.SECOND));
    cluster.world.runMillis(100);
    Reply.Many replies = assertInstanceOf(Reply.Many.class, cluster.onlyReply());
    Failure failure = assertInstanceOf(Reply.Failed.class, replies.replies().getFirst()).failure();
    assertEquals(Failure.Reason.NO_SUCH_TABLE, failure.reason());
  }

  /// Has the catalog's leader drop the table, while the other nodes have not heard of it.
  private Catalog drop() {
    Catalog without = cluster.catalog.without(cluster.catalog.version() + 1, "carts");
    cluster.submit(
        new AdminCall(new CatalogChange.DropTable("carts"), true, 5 * ToyCluster.SECOND));
    cluster.world.runMillis(1);
    cluster.node(1).next().answer(new Result.Changed(without.version()));
    return without;
  }

  @Test
  void aDropIsAcknowledgedOnceTheNodesKnowOfIt() {
    cluster.warm();
    Catalog without = drop();
    cluster.world.runMillis(100);
    assertEquals(List.of(), cluster.replies);
    cluster.catalog = without;
    cluster.world.runMillis(10);
    assertConfirmedWithout();
  }

  @Test
  void aDropDoesNotWaitForANodeThatCannotBeReached() {
    cluster.warm();
    cluster.node(3).isAccepting = false;
    cluster.catalog = drop();
    cluster.world.runMillis(10);
    assertConfirmedWithout(new NodeId(3));
  }

  private void assertConfirmedWithout(NodeId... nodes) {
    assertEquals(
        new Reply.Confirmed(cluster.catalog.version(), List.of(nodes), true), cluster.onlyReply());
  }

  @Test
  void aDropWaitsForASilentNodeForThreeAttemptTimeouts() {
    cluster.warm();
    cluster.node(3).isSilent = true;
    Catalog without = drop();
    cluster.catalog = without;
    cluster.world.runMillis(2_900);
    assertTrue(cluster.replies.isEmpty());
    cluster.world.runMillis(110);
    assertConfirmedWithout(new NodeId(3));
  }
}
