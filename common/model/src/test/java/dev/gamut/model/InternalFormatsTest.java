package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.internal.GuaranteedCopies;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Golden samples of internal table options and of the conflict log.
final class InternalFormatsTest {
  private static final PartitionId PARTITION = new PartitionId(7);

  private static Table table(int writeQuorum) {
    TableId id = new TableId(2);
    List<NodeId> nodes = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    TableSpec spec =
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(new Quorums(2, writeQuorum, false, ConflictPolicy.SIBLINGS));
    return new Table(
        id, spec, List.of(new PartitionDescriptor(PARTITION, id, 1, 2, Bytes.EMPTY, null, nodes)));
  }

  @Test
  void theOptionsOfUnsynchronizedPartitionsKeepTheirFormat() {
    TableSpec lowered = GuaranteedCopies.afterAlteration(table(3), table(2), 9).spec();
    assertEquals("9,3,0,7,2,1", lowered.settings().more().get("copies"));
    assertEquals(
        new GuaranteedCopies(9, 3, true, 7, "2", 1),
        GuaranteedCopies.of(GuaranteedCopies.forced(lowered)));
    TableSpec discarded = lowered.with(lowered.settings().with("discarded", "7:3,77:2,7:1"));
    assertEquals(
        List.of(new NodeId(3), new NodeId(1)), GuaranteedCopies.discarded(discarded, PARTITION));
  }

  @Test
  void theOptionOfAPlannedMigrationKeepsItsFormat() {
    Catalog catalog =
        Catalog.first(new UUID(1, 1), List.of()).withClusterVersion(1, ClusterVersion.V0_6);
    TableSpec planned = CopyRules.plannedFor(table(2), table(3).spec(), catalog);
    assertEquals("2/-1352375697", planned.settings().more().get("plannedFor"));
  }

  @Test
  void aValueThatItsWinnerOutlivesHasTheReservedOperationId() throws MalformedException {
    Item.Sibling value = new Item.Sibling(Version.NONE, Value.text("v"), new WriteName(5, 9));
    ByteWriter out = new ByteWriter();
    LostValue.of(Bytes.utf8("k"), value, value).write(out);
    Bytes encoded = out.take();
    String version = "00".repeat(Version.SIZE);
    assertEquals("016b" + version + "ffffffffffffffff7f00" + "000176" + version, encoded.toHex());
    LostValue read = LostValue.read(new ByteReader(encoded));
    assertEquals(LostValue.Absence.LATER_WRITE, LostValue.Absence.of(read.lost()));
    assertEquals(
        new WriteName(Long.MAX_VALUE, 1), LostValue.Absence.UNKNOWN.recordIn(value).name());
  }

  @Test
  void anUntrackedSessionListsItsHolders() throws MalformedException {
    List<NodeId> holders = List.of(new NodeId(1), new NodeId(3));
    Bytes encoded = SessionNeed.encodeUntracked(HybridTime.ZERO, holders);
    assertEquals("0000000000000000" + "02" + "020103", encoded.toHex());
    assertEquals(new SessionNeed(HybridTime.ZERO, null), SessionNeed.decode(encoded));
    assertEquals(holders, SessionNeed.holders(encoded));
  }
}
