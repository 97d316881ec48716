package dev.gamut.backup.item;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Values that are written a second time, later.
final class ValueWithExpiryTest {
  private static Item.Sibling written(long atMillis, long ttlMillis) {
    Version version = new Version(HybridTime.ofMillis(atMillis), new Dot(1, 1));
    return new Item.Sibling(version, Value.text("a").withTtl(ttlMillis), WriteName.NONE);
  }

  /// Of a value written at 10,000.
  @ParameterizedTest
  @CsvSource({
    "0, 12000, -1, false",
    "5000, 12000, 3000, false",
    "5000, 14999, 1, false",
    "5000, 15000, 1, true",
    "5000, 99000, 1, true"
  })
  void theMomentIsKeptAndNotTheLength(long ttl, long now, long left, boolean isGone) {
    ValueWithExpiry kept = ValueWithExpiry.of(written(10_000, ttl));
    assertEquals(left, kept.writtenAt(now).ttlMillis());
    assertEquals(isGone, kept.isGoneAt(now));
  }

  @Test
  void aNewValueSaysItselfHowLongItIsKept() {
    for (long ttl : new long[] {0, Value.FOREVER, 5_000}) {
      ValueWithExpiry fresh = ValueWithExpiry.fresh(Value.text("a").withTtl(ttl));
      assertEquals(ttl, fresh.writtenAt(99_000).ttlMillis());
    }
  }

  /// Of a table that holds the value until 15,000, or for ever, when it is 10,100.
  @ParameterizedTest
  @CsvSource({
    "5000, 15000, 0, true",
    "5000, 15900, 0, true",
    "5000, 17000, 0, false",
    "5000, 9223372036854775807, 0, false",
    "0, 9223372036854775807, 0, true",
    "0, 15000, 0, false",
    "5000, 0, 5000, true",
    "5000, 0, 0, false",
    "0, 0, 0, true",
    "0, 0, 5000, false"
  })
  void whatIsThereIsTheSameOnlyIfItEndsThen(long ttl, long wanted, long tableTtl, boolean isSame) {
    ValueWithExpiry value = new ValueWithExpiry(Value.text("a"), wanted);
    assertEquals(isSame, value.isIn(written(10_000, ttl), tableTtl, 10_100));
  }
}
