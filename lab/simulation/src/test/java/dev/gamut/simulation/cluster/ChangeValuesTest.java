package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A change feed can omit old values, unless a global index needs them.
final class ChangeValuesTest {
  private static final long SECOND = MigratingCluster.SECOND;
  private static final Duration HOUR = Duration.ofHours(1);
  private static final TableSpec TABLE =
      TableSpec.consensus("t").withPartitions(1).withReplicas(3).withChanges(HOUR);
  private static final CatalogChange CREATE_INDEX =
      new CatalogChange.CreateIndex("t", IndexSpec.local("by", "n").with(IndexSpec.Scope.GLOBAL));

  private final MigratingCluster cluster = new MigratingCluster(3);

  static List<TableSpec> strategies() {
    return List.of(
        TableSpec.consensus("t").withReplicas(3),
        TableSpec.singleLeader("t").withReplicas(3),
        TableSpec.local("t"),
        TableOptions.named("conflict")
            .set(TableSpec.leaderless("t").withReplicas(3), "last-writer-wins"));
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void aConsumerContinuesWhileTheValuesAreAltered(TableSpec spec) throws MalformedException {
    cluster.create(withoutOldValues(spec.withPartitions(1).withChanges(HOUR)));
    put(1);
    cluster.change(alter("old-and-new"));
    cluster.world.runFor(3 * SECOND);
    put(2);
    cluster.change(alter("new"));
    cluster.world.runFor(3 * SECOND);
    put(3);
    cluster.world.runFor(SECOND);

    assertEquals(List.of("omitted", document(1), "omitted"), oldValues());
  }

  @Test
  void aGlobalIndexAndAFeedOfNewValuesExcludeEachOtherInEitherOrder() {
    cluster.create(withoutOldValues(TABLE));
    assertRejected(CREATE_INDEX, "--change-values old-and-new");
    cluster.change(alter("old-and-new"));
    cluster.change(CREATE_INDEX);

    String remedy = "require old values in its change feed: drop them first";
    assertRejected(alter("new"), remedy);
    assertRejected(
        new CatalogChange.MigrateTable(withoutOldValues(TABLE.withPartitions(2))), remedy);
  }

  /// A shorter retention is logged at most once per second, and the return of old values with it.
  @Test
  void anIndexThatIsCreatedBeforeOldValuesReturnHasNoOutdatedRows() {
    cluster.create(TABLE);
    cluster.world.runFor(5 * SECOND);
    cluster.change(alter("new"));
    cluster.world.runFor(SECOND / 20);
    Map<String, String> options = Map.of("changeValues", "old-and-new", "changes", "30m");
    cluster.change(new CatalogChange.AlterTable("t", TableAlteration.parse(options)));
    cluster.change(CREATE_INDEX);
    for (int i = 0; i < 100; i++) {
      put(i);
      cluster.world.runFor(SECOND / 50);
    }
    cluster.world.runFor(20 * SECOND);

    Table index = cluster.catalog().indexTables(cluster.table("t")).getFirst();
    Value row = IndexRows.value(Key.of("k").encodedKey(TABLE.partitionBy()));
    Reply scan =
        cluster.call(
            new Call.Scan(
                index.name(),
                new ScanRange.All(),
                PageRequest.first(1_000),
                ReadTerms.within(10 * SECOND)));
    List<Reply.Row> rows = assertInstanceOf(Reply.Page.class, scan, scan::toString).rows();
    assertEquals(1, rows.stream().filter(each -> each.item().single().value().equals(row)).count());
  }

  @Test
  void aMigrationCopiesWritesWithoutTheirOldValues() throws MalformedException {
    cluster.create(withoutOldValues(TABLE));
    put(0);
    Table before =
        cluster.begin(
            withoutOldValues(
                TableSpec.singleLeader("t").withPartitions(1).withReplicas(3).withChanges(HOUR)));
    int last = 0;
    while (cluster.table("t").id().equals(before.id())) {
      assertTrue(last < 5_000, "the migration ends");
      put(++last);
    }

    Reply read = cluster.call(new Call.Get("t", Key.of("k"), ReadTerms.within(10 * SECOND)));
    assertEquals(document(last), text(assertInstanceOf(Reply.Read.class, read).item()));
    put(last + 1);
    cluster.world.runFor(SECOND);
    assertEquals("omitted", oldValues().getLast());
  }

  private static TableSpec withoutOldValues(TableSpec spec) {
    return TableOptions.CHANGE_VALUES.set(spec, "new");
  }

  private static CatalogChange alter(String values) {
    return new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("changeValues", values)));
  }

  private void assertRejected(CatalogChange change, String remedy) {
    Reply reply = cluster.tryChange(change);
    assertFalse(reply instanceof Reply.Changed);
    assertTrue(reply.toString().contains(remedy), reply::toString);
  }

  private static String document(int number) {
    return "{\"n\":" + number + "}";
  }

  private void put(int number) {
    Reply reply =
        cluster.call(
            new Call.Put(
                "t",
                Key.of("k"),
                Value.document(document(number)),
                new Condition.Always(),
                10 * SECOND));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  private static String text(@Nullable Item item) {
    return item == null
        ? "none"
        : ItemChange.isOmitted(item) ? "omitted" : item.single().value().asText();
  }

  private List<String> oldValues() throws MalformedException {
    PartitionId partition = cluster.table("t").partitions().getFirst().id();
    List<String> values = new ArrayList<>();
    Bytes after = Operation.ReadChanges.FROM_START;
    for (int pages = 0; pages < 3; pages++) {
      Reply reply =
          cluster.call(new Call.ReadChanges("t", partition, after, 1 << 16, 0, 5 * SECOND));
      Reply.PartitionChanges page =
          assertInstanceOf(Reply.PartitionChanges.class, reply, reply::toString);
      for (Result.EncodedChange each : page.records()) {
        ChangeRecord.decode(each.record())
            .changes()
            .forEach(change -> values.add(text(change.before())));
      }
      after = page.next();
    }
    return values;
  }
}
