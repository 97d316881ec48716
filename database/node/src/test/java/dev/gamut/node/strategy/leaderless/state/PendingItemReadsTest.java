package dev.gamut.node.strategy.leaderless.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PendingItemReadsTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");

  private final PendingItemReads looks = new PendingItemReads();

  @Test
  void aReadWhoseItemChangedMeanwhileIsKnown() {
    PendingItemReads.Read first = looks.startRead(A);
    PendingItemReads.Read other = looks.startRead(B);
    looks.changing(Set.of(A));
    PendingItemReads.Read second = looks.startRead(A);
    assertTrue(looks.end(first));
    assertFalse(looks.end(other));
    assertFalse(looks.end(second));
  }

  @Test
  void aScanKnowsWhichItemsChangedBeforeItEnded() {
    PendingItemReads.Scan scan = looks.startScan();
    looks.changing(Set.of(A));
    looks.end(scan);
    looks.changing(Set.of(B));
    assertTrue(scan.mayHaveChanged(A));
    assertFalse(scan.mayHaveChanged(B));
  }

  @Test
  void aScanTreatsAllItemsAsChangedAfterManyWrites() {
    PendingItemReads.Scan scan = looks.startScan();
    for (int i = 0; i < 5_000; i++) {
      looks.changing(Set.of(Bytes.utf8("key" + i)));
    }
    assertTrue(scan.mayHaveChanged(A));
  }

  @Test
  void aReadThatIsOverHearsOfNoChange() {
    PendingItemReads.Read look = looks.startRead(A);
    assertFalse(looks.end(look));
    looks.changing(Set.of(A));
    assertFalse(looks.end(look));
  }
}
