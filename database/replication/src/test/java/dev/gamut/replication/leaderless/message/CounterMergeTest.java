package dev.gamut.replication.leaderless.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.RandomSource;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.math.BigDecimal;
import org.junit.jupiter.api.Test;

/// Replicas that add to one counter, and get each other's writes in any order, some of them twice.
final class CounterMergeTest {
  private static final int WRITES = 30;

  private final MergeRules rules = new MergeRules(ConflictPolicy.COUNTER, 1, true);

  @Test
  void inWhateverOrderWritesComeTheBytesAreTheSame() {
    for (long seed = 1; seed <= 300; seed++) {
      RandomSource entropy = RandomSource.seeded(seed);
      MergingReplicas replicas = new MergingReplicas(rules, entropy);
      boolean deletes = seed % 2 == 0;
      long sum = 0;
      for (int i = 1; i <= WRITES; i++) {
        boolean delete = deletes && entropy.chance(0.2);
        Value value = delete ? Value.TOMBSTONE : CounterTotal.amount(BigDecimal.valueOf(i));
        sum += i;
        replicas.write(entropy.below(MergingReplicas.COUNT), value, null);
        replicas.deliver(entropy.below(6));
      }
      Item merged = replicas.merged(seed);
      if (!deletes) {
        String shown = CounterTotal.shown(merged).single().value().asText();
        assertEquals(Long.toString(sum), shown, "seed " + seed);
      }
    }
  }
}
