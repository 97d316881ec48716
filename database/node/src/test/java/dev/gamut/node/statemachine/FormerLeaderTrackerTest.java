package dev.gamut.node.statemachine;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.io.StepLoop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FormerLeaderTrackerTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5),
          new TableId(3),
          1,
          7,
          Bytes.EMPTY,
          null,
          List.of(new NodeId(1), new NodeId(2)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private FormerLeaderTracker leaders = new FormerLeaderTracker(DESCRIPTOR);
  private long term;
  private long index;

  /// The entry at index i is of the millisecond 1000 + i.
  private void joins(long ofTerm, LogEntry.Joined joined) {
    index++;
    HybridTime time = HybridTime.ofMillis(1_000 + index);
    LogEntry entry = new LogEntry(index, ofTerm, time, joined.encode());
    Store.Batch batch = new Store.Batch();
    HybridTime before = HybridTime.ofMillis(999 + index);
    leaders.joined(joined, entry, new AppliedPosition(index - 1, term, before), batch);
    term = ofTerm;
    assertTrue(store.write(batch) != Store.STALLED);
  }

  private void leads(long ofTerm, int node) {
    joins(ofTerm, new LogEntry.Joined(new NodeId(node), false, HybridTime.ZERO, List.of()));
  }

  private void follows(int node, boolean hasLostLog) {
    joins(term, new LogEntry.Joined(new NodeId(node), hasLostLog, HybridTime.ZERO, List.of()));
  }

  private void restart() {
    leaders = new FormerLeaderTracker(DESCRIPTOR);
    List<Boolean> loaded = new ArrayList<>();
    BoundedRecordSet.load(store, leaders.records(), () -> loaded.add(true));
    loop.settle();
    assertEquals(List.of(true), loaded);
  }

  private List<String> ranges() {
    return leaders.ranges(2_000).stream()
        .map(
            range ->
                Text.format(
                    "%s %d-%d%s",
                    range.node(),
                    range.afterMillis(),
                    range.untilMillis(),
                    range.isGone() ? " gone" : ""))
        .toList();
  }

  @Test
  void whatAFormerLeaderHadIsInDoubtUntilItIsBack() {
    assertFormerLeadersAreInDoubt();
  }

  private void assertFormerLeadersAreInDoubt() {
    leads(1, 1);
    follows(2, false);
    assertEquals(List.of(), ranges());
    leads(2, 2);
    assertEquals(List.of("n1 1002-1003"), ranges(), "since the last entry that others have");
    restart();
    leads(3, 3);
    assertEquals(
        List.of("n1 1002-1003", "n2 1002-1004"), ranges(), "n2 may know what n1 told it alone");
    follows(2, false);
    follows(1, false);
    assertEquals(List.of(), ranges());
  }

  @Test
  void forgettingAFormerLeaderIsDetected() {
    assertDetected(
        Defect.FORGET_FORMER_LEADER,
        "since the last entry that others have",
        () -> new FormerLeaderTrackerTest().assertFormerLeadersAreInDoubt());
  }

  @Test
  void aLeaderThatIsElectedAgainDoubtsNothing() {
    leads(1, 1);
    leads(2, 1);
    assertEquals(List.of(), ranges());
  }

  @Test
  void aQuietLeaderIsInDoubtOnlySinceItsLastWord() {
    leads(1, 1);
    joins(2, new LogEntry.Joined(new NodeId(2), false, HybridTime.ofMillis(1_002), List.of()));
    assertEquals(List.of("n1 1002-1002"), ranges());
  }

  @Test
  void whatALostDiskHadStaysInDoubtForThirtyDays() {
    leads(1, 1);
    leads(2, 2);
    follows(1, true);
    assertEquals(List.of("n1 1001-1002 gone"), ranges());
    restart();
    follows(1, false);
    assertEquals(List.of("n1 1001-1002 gone"), ranges());
    assertEquals(List.of(), leaders.ranges(31 * 24 * 3_600_000L));
  }

  @Test
  void anybodyMayHaveLedInATermThatTheLogDoesNotHave() {
    leads(1, 1);
    leads(3, 1);
    assertEquals(List.of("n2 1001-1002"), ranges());
    follows(2, false);
    assertEquals(List.of(), ranges());
  }
}
