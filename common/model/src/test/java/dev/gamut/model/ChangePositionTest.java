package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.internal.PartialChangeRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ChangePositionTest {
  private static final ChangePosition SOME =
      ChangePosition.of(new TableId(3), new TreeMap<>())
          .with(new PartitionId(7), Bytes.utf8("a"))
          .with(new PartitionId(300), Bytes.utf8("bc"));

  @Test
  void positionsAreReadBackFromTheirText() {
    assertEquals(SOME, ChangePosition.parse(SOME.toString()));
    assertEquals(ChangePosition.START, ChangePosition.parse("start"));
    assertEquals(ChangePosition.NOW, ChangePosition.parse(" now "));
    assertEquals("start", ChangePosition.START.toString());
    assertEquals("now", ChangePosition.NOW.toString());
  }

  @Test
  void aDamagedPositionIsRefused() {
    String text = SOME.toString();
    for (int i = 0; i < text.length(); i++) {
      char other = text.charAt(i) == 'A' ? 'B' : 'A';
      String damaged = text.substring(0, i) + other + text.substring(i + 1);
      if (i < text.length() - 1) {
        assertThrows(IllegalArgumentException.class, () -> ChangePosition.parse(damaged), damaged);
      }
      String cut = text.substring(0, i);
      assertThrows(IllegalArgumentException.class, () -> ChangePosition.parse(cut), cut);
    }
  }

  @Test
  void witnessesComeBackAndAreLeftOutOfLongPositions() {
    ChangePosition witnessed =
        SOME.with(
                new PartitionId(7), Bytes.utf8("a"), new ChangeWitness(0, 5, 1_700_000_000_000L, 8))
            .with(
                new PartitionId(300),
                Bytes.utf8("bc"),
                new ChangeWitness(9, 1L << 40, 3, 1L << 40));
    assertEquals(witnessed, ChangePosition.parse(witnessed.toString()));
    ChangePosition one = witnessed.of(new PartitionId(7));
    assertEquals(one, ChangePosition.parse(one.toString()));
    assertEquals(1, one.witnesses().size());

    ChangePosition longer = SOME;
    for (int i = 1; i <= 1_500; i++) {
      ChangeWitness witness = new ChangeWitness(0, i, 1_700_000_000_000L + i, i);
      longer = longer.with(new PartitionId(i), Bytes.utf8("abcdef"), witness);
    }
    ChangePosition read = ChangePosition.parse(longer.toString());
    assertEquals(longer.partitions(), read.partitions());
    assertEquals(0, read.witnesses().size());
  }

  /// Programs of release 7e24ae45 keep what they do not know, and write it again.
  @Test
  void aPositionOfAnEarlierReleaseIsReadAsItWas() {
    ChangePosition old = ChangePosition.parse("KxNRCQEBAQECAS4");
    assertEquals("KxNRCQEBAQECAS4", old.toString());
    assertEquals(0, old.witnesses().size());
  }

  @Test
  void positionsInPartitionsAreReadBack() throws MalformedException {
    Frontier seen = Frontier.ofRange(3, 1, 8);
    for (PartitionPosition each :
        List.of(
            new PartitionPosition(9, 0, 0, Frontier.EMPTY),
            new PartitionPosition(9, 2, 0, Frontier.EMPTY),
            new PartitionPosition(9, 0, 3, seen),
            new PartitionPosition(9, 2, 3, seen))) {
      assertEquals(each, PartitionPosition.read(each.encode()));
    }
    assertThrows(MalformedException.class, () -> PartitionPosition.read(Bytes.utf8("x")));
  }

  @Test
  void aPartialRecordHasAStableFormat() {
    ChangePosition position =
        PartialChangeRecord.set(
            ChangePosition.of(new TableId(1)),
            new PartitionId(2),
            new PartialChangeRecord(7, 1, 9, 3));

    assertEquals(
        Map.of(new PartitionId((1 << 30) + 2), new ChangeWitness(1, 7, 9, 10)),
        ChangePosition.parse(position.toString()).witnesses());
  }
}
