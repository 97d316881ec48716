package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.FeedPositionClusterTag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Table 1 was replaced by 2, and that by 3. The changes of table 1 are not kept any more.
final class FeedSuccessorSearchTest {
  private static final TableSpec ORDERS =
      TableSpec.consensus("orders").withReplicas(1).withChanges(Duration.ofDays(1));

  private final Table first = table(1, ORDERS);
  private final Table second = table(2, TableCopy.inPlaceOf(first, ORDERS, 1, 9));
  private final Table third = table(3, TableCopy.inPlaceOf(second, ORDERS, 1, 9));
  private final Table unrelated = table(4, ORDERS.named("payments"));
  private final Table left =
      table(2, TableCopy.replaced(second.spec(), third.id(), "replaced_2", 1_000));

  private boolean hasLeader = true;

  private static Table table(int id, TableSpec spec) {
    TableId table = new TableId(id);
    PartitionDescriptor partition =
        new PartitionDescriptor(
            new PartitionId(id), table, 1, id, Bytes.EMPTY, null, List.of(new NodeId(1)));
    return new Table(table, spec.withPartitions(1), List.of(partition));
  }

  private void answer(Call call, Consumer<Reply> done) {
    Catalog none = Catalog.first(new UUID(1, 1), List.of());
    done.accept(
        switch (call) {
          case Call.RecallCatalog unused ->
              new Reply.CatalogIs(Catalog.first(new UUID(1, 1), List.of()).withInstance(-7));
          case Call.RecallTable unused -> new Reply.TableIs(third);
          case Call.GetTable unused -> new Reply.TableIs(third);
          case Call.GetCatalog unused ->
              new Reply.CatalogIs(
                  none.with(2, left, none.counters())
                      .with(3, third, none.counters())
                      .with(4, unrelated, none.counters()));
          case TableBoundCall unused ->
              Reply.Failed.of(
                  hasLeader ? Failure.Reason.NO_SUCH_TABLE : Failure.Reason.UNAVAILABLE, "");
          default -> throw new AssertionError(call);
        });
  }

  private Reply find(ChangePosition position) {
    List<Reply> found = new ArrayList<>();
    new FeedSuccessorSearch(this::answer, "orders", -1).find(position, found::add);
    return found.getFirst();
  }

  @Test
  void theTableIsFoundThatAPositionIsOf() {
    assertEquals(new Reply.TableIs(left), find(ChangePosition.START));
    assertEquals(new Reply.TableIs(left), find(ChangePosition.of(left.id())));
    assertEquals(new Reply.TableIs(third), find(ChangePosition.of(third.id())));
    assertEquals(new Reply.TableIs(third), find(ChangePosition.NOW));
  }

  @Test
  void whoeverComesBackAfterTheOldTableHasGoneHearsThatChangesAreGone() {
    var gone = assertInstanceOf(Reply.ChangesGone.class, find(ChangePosition.of(first.id())));
    assertEquals(ChangePosition.START, gone.oldest());
    assertInstanceOf(Reply.ChangesGone.class, find(ChangePosition.of(new TableId(7))));
  }

  @Test
  void withoutTheCatalogLeaderAPositionMayBeThatOfASuccessor() {
    hasLeader = false;
    for (TableId id : List.of(new TableId(7), unrelated.id())) {
      var failed = assertInstanceOf(Reply.Failed.class, find(ChangePosition.of(id)));
      assertEquals(Failure.Reason.UNAVAILABLE, failed.failure().reason());
    }
    assertInstanceOf(Reply.ChangesGone.class, find(ChangePosition.of(first.id())));
  }

  @Test
  void aPositionOfAnUnrelatedTableIsInvalid() {
    var failed = assertInstanceOf(Reply.Failed.class, find(ChangePosition.of(unrelated.id())));
    assertEquals(Failure.Reason.BAD_REQUEST, failed.failure().reason());
  }

  @Test
  void aPositionOfAnotherClusterIsGone() {
    ChangePosition released =
        ChangePosition.of(third.id())
            .with(new PartitionId(9), Bytes.EMPTY, new ChangeWitness(0, 1, 5_000, 1));
    ChangePosition own = FeedPositionClusterTag.marked(released, -7);
    assertEquals(own, ChangePosition.parse(own.toString()));
    assertEquals(new Reply.TableIs(third), find(released));
    assertEquals(new Reply.TableIs(third), find(own));
    assertInstanceOf(Reply.ChangesGone.class, find(FeedPositionClusterTag.marked(released, 9)));
  }
}
