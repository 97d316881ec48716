package dev.gamut.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Degradation;
import dev.gamut.model.Flag;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class OverloadDegradationsTest {
  private static final TableId FEED = new TableId(1);
  private static final TableId STOCK = new TableId(2);
  private static final Degradation GIVEN =
      Degradation.NONE.withEventualReads().alsoByFlag("feed-lite");
  private static final LoopLoad CALM = new LoopLoad(0.5, 0.2, 0.2, 0.1, 0);
  private static final LoopLoad BUSY = new LoopLoad(1, 1.5, 1.5, 0.1, 0);

  private final OverloadDegradations degradations = new OverloadDegradations();
  private Catalog catalog = Catalog.first(new UUID(1, 2), List.of());
  private long millis = 60_000;

  @BeforeEach
  void declare() {
    add(FEED, "feed", GIVEN);
    add(STOCK, "stock", Degradation.NONE);
    degradations.apply(catalog);
  }

  private void add(TableId id, String name, Degradation given) {
    TableSpec spec = new TableSpec(name, StrategyKind.LOCAL, PartitionBy.HASH, 1, 1, List.of());
    PartitionDescriptor only =
        new PartitionDescriptor(
            new PartitionId(id.value()), id, 1, 2, Bytes.EMPTY, null, List.of(new NodeId(1)));
    Table table = new Table(id, spec.with(given), List.of(only));
    catalog = catalog.with(catalog.version() + 1, table, catalog.counters());
  }

  private void pass(long during, LoopLoad load) {
    for (long end = millis + during; millis < end; millis += 25) {
      degradations.sample(millis * 1_000_000, load, 0);
    }
  }

  @Test
  void onlyWhatIsDeclaredIsGivenUpAndOnlyOnceOverloadLasts() {
    pass(5_000, CALM);
    pass(900, BUSY);
    assertEquals(Degradation.NONE, degradations.of(FEED));
    pass(200, BUSY);
    assertEquals(GIVEN, degradations.of(FEED));
    assertEquals(Degradation.NONE, degradations.of(STOCK));
    assertEquals(Set.of(FEED), degradations.tables());
  }

  @Test
  void peaksThatPassAreNoOverload() {
    for (int i = 0; i < 20; i++) {
      pass(400, BUSY);
      pass(600, CALM);
    }
    assertFalse(degradations.isOverloaded());
  }

  /// What is given up may end the overload: that alone must not begin it again.
  @Test
  void itEndsOnlyAfterTenSecondsOfCalm() {
    pass(2_000, BUSY);
    pass(9_000, CALM);
    assertTrue(degradations.isOverloaded());
    pass(25, BUSY);
    pass(9_900, CALM);
    assertTrue(degradations.isOverloaded());
    pass(200, CALM);
    assertFalse(degradations.isOverloaded());
  }

  @Test
  void refusedRequestsAreASignToo() {
    for (int refused = 1; refused < 50; refused++) {
      degradations.sample((millis += 25) * 1_000_000, CALM, refused);
    }
    assertTrue(degradations.isOverloaded());
  }

  @Test
  void aFlagTurnsItOnWithoutLoad() {
    degradations.apply(catalog.with(9, Flag.on("feed-lite", 50)));
    assertEquals(Degradation.NONE, degradations.of(FEED));
    degradations.apply(catalog.with(9, Flag.on("feed-lite")));
    assertEquals(GIVEN, degradations.of(FEED));
    assertEquals(Degradation.NONE, degradations.of(STOCK));
    degradations.apply(catalog);
    assertEquals(Degradation.NONE, degradations.of(FEED));
  }
}
