package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Amounts that callers of a schedule add to counters: powers of four, so that each digit of a sum,
/// to base four, says how often one of them counted.
final class Amounts {
  /// As many as a sum has room for.
  private static final int COUNT_MAX = 60;

  private static final BigInteger FOUR = BigInteger.valueOf(4);

  private Amounts() {}

  /// The one that was not added yet; null when there are no more.
  static @Nullable Value next(Bytes encodedKey, Collection<Wanted> writes) {
    int count = (int) writes.stream().filter(each -> each.encodedKey.equals(encodedKey)).count();
    return count < COUNT_MAX ? CounterTotal.amount(new BigDecimal(FOUR.pow(count))) : null;
  }

  /// @param counts how often each of these increments must be in the sum
  static void check(Item item, Map<Wanted, Integer> counts) {
    List<Item.Sibling> shown = CounterTotal.shown(item).siblings();
    BigInteger sum =
        shown.isEmpty()
            ? BigInteger.ZERO
            : new BigDecimal(shown.getFirst().value().asText()).toBigIntegerExact();
    for (BigInteger left = sum; left.signum() > 0; left = left.divide(FOUR)) {
      assertTrue(left.mod(FOUR).intValue() < 2, () -> "counted more than once: " + sum.toString(4));
    }
    for (Wanted wanted : counts.keySet()) {
      BigInteger amount = new BigInteger(wanted.value.asText());
      assertEquals(
          counts.get(wanted),
          sum.divide(amount).mod(FOUR).intValue(),
          () -> wanted.name + " is counted wrongly in " + sum.toString(4));
    }
  }
}
