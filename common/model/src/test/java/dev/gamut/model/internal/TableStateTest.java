package dev.gamut.model.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.Degradation;
import dev.gamut.model.Level;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSettings;
import dev.gamut.model.TableSpec;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TableStateTest {
  private static final TableId SOURCE = new TableId(7);
  private static final TableId TARGET = new TableId(8);
  private static final TableSpec ORDERS = TableSpec.consensus("orders");

  @Test
  void tablesWithoutOptionsShareOneState() {
    assertSame(TableState.of(ORDERS), TableState.of(TableSpec.leaderless("carts")));
    assertEquals(Migration.NONE, migration(ORDERS));
    assertNull(TableState.of(ORDERS).revertedSpec());
    assertEquals(Map.of(), TableState.of(ORDERS).declaredOptions());
  }

  @Test
  void followsTheTransitionsOfAMigration() {
    TableSpec filling = TableCopy.copiedTo(ORDERS, TARGET);
    TableSpec locked = TableCopy.switching(filling, 40);
    TableSpec failed = TableCopy.givenUp(locked);

    assertEquals(new Migration.Filling(TARGET), migration(filling));
    assertEquals(new Migration.CuttingOver(TARGET, 40), migration(locked));
    assertEquals(new Migration.Unlocking(TARGET, 40), migration(failed));
    assertEquals(new Migration.Unlocking(null, 40), migration(TableCopy.notCopied(failed)));
    assertEquals(new Migration.Filling(TARGET), migration(TableCopy.unlocked(failed)));
    assertEquals(
        new Migration.Replaced(TARGET, 900),
        migration(TableCopy.replaced(locked, TARGET, "replaced_7", 900)));
    assertEquals(
        new Migration.Target(SOURCE), migration(TableCopy.copyOf(SOURCE, ORDERS, "copy_8")));
  }

  @Test
  void leaderlessTableSkipsUnlocking() {
    TableSpec filling = TableCopy.copiedTo(TableSpec.leaderless("carts"), TARGET);
    TableState state = TableState.of(TableCopy.givenUp(TableCopy.switching(filling, 40)));

    assertEquals(new Migration.Filling(TARGET), state.migration());
    assertFalse(state.isLockedFor(40));
    assertTrue(state.isLockedFor(41));
  }

  @Test
  void stagedTableIsATarget() {
    var assigned = new TableRestore.Assigned("staged_8", SOURCE, 3, 500);
    TableState state = TableState.of(TableRestore.staged(ORDERS, null, "b1/orders", assigned));

    assertEquals(new Migration.Target(SOURCE), state.migration());
    assertTrue(state.isStaged());
    assertEquals("b1/orders", state.restoreSource());
    assertEquals(500, state.restoredMillis());
  }

  @Test
  void malformedOptionFailsOnlyItsAccessor() {
    var options = new TreeMap<>(Map.of("replaces", "7", "switchedAt", "x", "indexOf", "!"));
    TableState state =
        TableState.of(
            new TableSpec(
                ORDERS.name(),
                ORDERS.strategy(),
                ORDERS.partitionBy(),
                ORDERS.partitionCount(),
                ORDERS.replicaCount(),
                ORDERS.splitAt(),
                ORDERS.quorums(),
                ORDERS.ttlMillis(),
                ORDERS.acknowledgement(),
                new TableSettings(Level.OF_TABLE, Degradation.NONE, options)));

    assertEquals(Migration.NONE, state.migration());
    assertEquals(SOURCE, state.predecessor());
    assertTrue(state.isGlobalIndex());
    assertThrows(IllegalStateException.class, state::globalIndex);
    assertThrows(IllegalStateException.class, state::cutoverMillis);
  }

  private static Migration migration(TableSpec table) {
    return TableState.of(table).migration();
  }
}
