package dev.gamut.replication.leaderless.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import org.junit.jupiter.api.Test;

/// Replicas that put and delete what each has seen, and get each other's writes in any order.
final class AddsWinMergeTest {
  private static final int WRITES = 30;

  private final MergeRules rules = new MergeRules(ConflictPolicy.ADD_WINS, 64, true);

  @Test
  void inWhateverOrderWritesComeTheBytesAreTheSame() {
    for (long seed = 1; seed <= 300; seed++) {
      RandomSource entropy = RandomSource.seeded(seed);
      MergingReplicas replicas = new MergingReplicas(rules, entropy);
      for (int i = 1; i <= WRITES; i++) {
        int at = entropy.below(MergingReplicas.COUNT);
        Context seen = entropy.chance(0.5) ? Context.of(replicas.read(at)) : Context.NOTHING;
        replicas.deliver(entropy.below(3));
        Value put = Value.bytes(Bytes.utf8("v" + entropy.below(2)));
        replicas.write(at, entropy.chance(0.4) ? Value.TOMBSTONE : put, seen);
        replicas.deliver(entropy.below(6));
      }
      Item merged = replicas.merged(seed);
      int shown = merged.live().isEmpty() ? 0 : 1;
      assertEquals(shown, rules.shown(merged).siblings().size(), "seed " + seed);
    }
  }
}
