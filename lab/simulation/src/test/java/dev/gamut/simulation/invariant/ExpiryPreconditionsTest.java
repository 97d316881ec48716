package dev.gamut.simulation.invariant;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import org.junit.jupiter.api.Test;

final class ExpiryPreconditionsTest {
  private static final PartitionId PARTITION = new PartitionId(1);

  private final ExpiryPreconditions expiry = new ExpiryPreconditions();

  @Test
  void aReadMayOmitAnItemOnceTheLogHasReachedItsDeadline() {
    Item item =
        Item.of(
            new Version(HybridTime.ofMillis(1_000), new Dot(1, 1)), Value.text("a").withTtl(500));
    long early = 1_499;
    assertThrows(
        Invariant.Violation.class, () -> expiry.omitting(PARTITION, Bytes.EMPTY, item, early));
    long due = 1_500;
    assertDoesNotThrow(() -> expiry.omitting(PARTITION, Bytes.EMPTY, item, due));
  }
}
