package dev.gamut.node.strategy.transaction;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.catalog.CatalogChanges;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.TransactionRequest.Step;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The catalog of a coordinator can be older or newer than that of the client.
final class RangeChecksTest {
  private static final TableSpec TABLE =
      TableSpec.consensus("t").withReplicas(1).withChanges(Duration.ofDays(1));

  private Catalog catalog =
      Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "n1:1", "")))
          .withClusterVersion(2, ClusterVersion.V0_6);

  @ParameterizedTest
  @ValueSource(strings = {"local", "rows"})
  void anIndexIsNotReportedAsMissingOnEitherSideOfACutover(String index) {
    apply(new CatalogChange.CreateTable(TABLE.withPartitions(1)));
    apply(new CatalogChange.CreateIndex("t", IndexSpec.local("local", "f")));
    apply(new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("rows", "f"), false));
    apply(new CatalogChange.SetIndexState(table("t.rows").id(), SynchronousIndex.State.READY));
    apply(new CatalogChange.MigrateTable(TABLE.withPartitions(2)));
    TableId source = table("t").id();
    TableId target = requireNonNull(catalog.copyOf(table("t"))).id();
    apply(new CatalogChange.AdvanceMigration(source, MigrationStep.SWITCH, 0));
    assertNull(abortOfQuery(target, index));

    apply(new CatalogChange.AdvanceMigration(source, MigrationStep.REPLACE, catalog.version()));
    assertNull(abortOfQuery(target, index));
    assertEquals(VotingCommit.OUTDATED, abortOfQuery(source, index));
  }

  private void apply(CatalogChange change) {
    catalog = CatalogChanges.apply(catalog, change);
  }

  private Table table(String name) {
    return requireNonNull(catalog.table(name));
  }

  private Outcome.@Nullable Aborted abortOfQuery(TableId table, String index) {
    RangeRead.Span span = new RangeRead.Entries(IndexRange.equalTo(index, List.of(1)));
    RangeRead read = new RangeRead(span, null, false, 0, List.of());
    Step step = new Step(0, table, Bytes.EMPTY, new Condition.Always(), null, read);
    PrepareWave wave = new PrepareWave();
    new RangeChecks(List.of(step)).addTo(wave, catalog);
    return wave.abortReason();
  }
}
