package dev.gamut.bench.comparison;

import static dev.gamut.base.Invariant.require;

import dev.gamut.bench.host.ThreadCpu.Role;
import java.io.IOException;
import java.time.Duration;

/// The unmeasured load before the first round of a workload. It runs in slices, and ends early once
/// the JIT compilers of the nodes have been nearly idle in two consecutive slices.
public record WarmUp(Duration slice, int slicesMax) {
  public static final WarmUp UNTIL_COMPILED = new WarmUp(Duration.ofSeconds(10), 24);

  private static final double JIT_PERCENT_MAX = 3;
  private static final int QUIET_SLICES = 2;

  /// Without thread times, the compilers are assumed to need this many slices.
  private static final int UNMEASURED_SLICES = 6;

  /// Puts load on a system, and returns what its nodes used.
  interface Load {
    CpuBreakdown run(Duration duration) throws IOException, InterruptedException;
  }

  public WarmUp {
    require(slicesMax > 0, "slices not positive: %d", slicesMax);
  }

  public static WarmUp fixed(Duration duration) {
    return new WarmUp(duration, 1);
  }

  /// Returns the warm-up that ends with the compilation, or after the last slice within the limit.
  public static WarmUp untilCompiled(Duration limit) {
    Duration slice = UNTIL_COMPILED.slice();
    return limit.compareTo(slice) < 0
        ? fixed(limit)
        : new WarmUp(slice, (int) limit.dividedBy(slice));
  }

  /// Warms a system up, and returns for how long.
  Duration run(Load load) throws IOException, InterruptedException {
    int slices = 0;
    int quiet = 0;
    boolean isWarm = false;
    while (!isWarm && slices < slicesMax) {
      CpuBreakdown used = load.run(slice);
      slices++;
      quiet = used.percent(Role.JIT) < JIT_PERCENT_MAX ? quiet + 1 : 0;
      isWarm = quiet >= (used.seconds().isEmpty() ? UNMEASURED_SLICES : QUIET_SLICES);
    }
    return slice.multipliedBy(slices);
  }
}
