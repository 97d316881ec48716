package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.catalog.NameDeparture;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RetainedTablesTest {
  private static final TableId ID = new TableId(1);
  private static final List<NodeId> NODES = List.of(new NodeId(1));
  private static final Table TABLE =
      new Table(
          ID,
          TableSpec.local("cache").withPartitions(1),
          List.of(new PartitionDescriptor(new PartitionId(1), ID, 1, 1, Bytes.EMPTY, null, NODES)));
  private static final NameDeparture DROP =
      new NameDeparture(1, 1, 1, "cache", ID, false, 1, NODES, new TreeMap<>(), TABLE);

  private boolean isDiskUnwritable;
  private final RetainedTables retained = new RetainedTables(() -> isDiskUnwritable);

  @BeforeEach
  void dropTable() {
    retained.add(DROP);
    assertFalse(releaseAt(0, false));
  }

  private boolean releaseAt(int seconds, boolean isRead) {
    return retained.release(List.of(DROP), _ -> isRead, Duration.ofSeconds(seconds).toNanos());
  }

  @Test
  void aTableThatWasReadIsRetainedUntilItsReportIsCommitted() {
    assertFalse(releaseAt(3_600, true));
    assertEquals(List.of(TABLE), retained.tables());

    assertTrue(retained.release(List.of(), _ -> true, Duration.ofHours(2).toNanos()));
    assertEquals(List.of(), retained.tables());
  }

  @Test
  void aTableThatIsNotReadWithinThirtySecondsIsReleasedPermanently() {
    assertFalse(releaseAt(29, false));
    assertTrue(releaseAt(30, false));

    retained.add(DROP);
    assertEquals(List.of(), retained.tables());
  }

  @Test
  void anUnwritableDiskEndsTheRetention() {
    isDiskUnwritable = true;
    assertTrue(releaseAt(1, true));
    assertEquals(List.of(), retained.tables());
  }

  @Test
  void aMissingReplicaIsRememberedAfterTheRelease() {
    assertFalse(retained.lacksReplica(ID));
    retained.markReplicaGone(ID);
    assertTrue(releaseAt(30, false));
    assertTrue(retained.lacksReplica(ID));
  }
}
