package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.node.statemachine.ReplicaLimits;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RandomLimitsTest {
  private static final int SEEDS = 200;

  @Test
  void eachLimitIsReachedInSomeRunsAndUsualInMost() {
    assertSometimesSmall(ReplicaLimits::unfinishedWrites);
    assertSometimesSmall(ReplicaLimits::fencedLocks);
    assertSometimesSmall(limits -> limits.conflicts().filterBytes());
    assertSometimesSmall(limits -> limits.losses().filterBytes());
    assertSometimesSmall(ReplicaLimits::transactionBytes);
    assertSometimesSmall(ReplicaLimits::replacedBytes);
    assertSometimesSmall(ReplicaLimits::pageCount);
  }

  private static void assertSometimesSmall(ToLongFunction<ReplicaLimits> limit) {
    long usual = limit.applyAsLong(ReplicaLimits.DEFAULT);
    long small =
        LongStream.range(0, SEEDS)
            .filter(seed -> limit.applyAsLong(RandomLimits.of(seed).replicas()) < usual)
            .count();
    assertTrue(small > SEEDS / 10 && small < SEEDS / 2, small + " of " + SEEDS + " runs");
  }
}
