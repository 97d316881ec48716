package dev.gamut.simulation.cluster;

import dev.gamut.base.DefensiveBranch;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/// Counts how often each [DefensiveBranch] is taken in this JVM, by all threads, from the moment at
/// which this object is created.
public final class BranchCoverage {
  private static final List<DefensiveBranch> BRANCHES = List.of(DefensiveBranch.values());
  private static final AtomicLongArray TOTALS = new AtomicLongArray(BRANCHES.size());

  static {
    DefensiveBranch.observe(branch -> TOTALS.incrementAndGet(branch.ordinal()));
  }

  private final long[] initial = new long[BRANCHES.size()];

  public BranchCoverage() {
    for (int i = 0; i < initial.length; i++) {
      initial[i] = TOTALS.get(i);
    }
  }

  /// Returns the current count of every branch, in declaration order.
  public Map<DefensiveBranch, Long> counts() {
    Map<DefensiveBranch, Long> counts = new EnumMap<>(DefensiveBranch.class);
    for (DefensiveBranch branch : BRANCHES) {
      counts.put(branch, TOTALS.get(branch.ordinal()) - initial[branch.ordinal()]);
    }
    return Collections.unmodifiableMap(counts);
  }
}
