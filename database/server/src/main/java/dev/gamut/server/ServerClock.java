package dev.gamut.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.gamut.base.WallTime;
import dev.gamut.io.Clock;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Adds the operating system's boot clock to the clocks that Java provides. [System#nanoTime] stops
/// while the machine is suspended.
record ServerClock(Clock system) implements Clock {
  private static final int UNSUPPORTED = -1;

  /// `CLOCK_BOOTTIME` on Linux, and `CLOCK_MONOTONIC_RAW` on macOS.
  private static final int BOOT_CLOCK =
      switch (System.getProperty("os.name", "")) {
        case "Linux" -> 7;
        case "Mac OS X" -> 4;
        default -> UNSUPPORTED;
      };

  @Override
  public long monotonicNanos() {
    return system.monotonicNanos();
  }

  @Override
  public WallTime wall() {
    return system.wall();
  }

  @Override
  public long bootNanos() {
    return BOOT_CLOCK == UNSUPPORTED ? UNAVAILABLE : Libc.read(BOOT_CLOCK);
  }

  /// Linked on first use.
  private static final class Libc {
    @SuppressWarnings("restricted")
    private static final MethodHandle GET_TIME =
        Linker.nativeLinker()
            .downcallHandle(
                Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS),
                Linker.Option.critical(true));

    static long read(int clock) {
      MemorySegment time = MemorySegment.ofArray(new long[2]);
      try {
        return (int) GET_TIME.invokeExact(clock, time) == 0
            ? time.getAtIndex(JAVA_LONG, 0) * 1_000_000_000L + time.getAtIndex(JAVA_LONG, 1)
            : UNAVAILABLE;
      } catch (Throwable failure) {
        throw new IllegalStateException("cannot call clock_gettime", failure);
      }
    }
  }
}
