package dev.gamut.rocksdb;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;

/// Gives compaction threads a third of the CPU share of other threads, so that requests are served
/// first when all cores are busy. If compaction falls behind, [RocksWritePressure] slows the
/// writes.
///
/// RocksDB's own setting is nice 19. At that level other programs can starve a compaction, even
/// while it holds a lock that an event loop needs.
final class CompactionPriority {
  static final int NICE_INCREMENT = 5;

  private static final int PRIO_PROCESS = 0;
  private static final int CALLING_THREAD = 0;

  private CompactionPriority() {}

  /// Has no effect except on Linux, where each thread has its own nice value, or if the operating
  /// system refuses. Threads that the caller starts, such as subcompactions, inherit the value.
  static void applyToCurrentThread() {
    if ("Linux".equals(System.getProperty("os.name"))) {
      Libc.lowerPriority();
    }
  }

  /// Linked on first use.
  private static final class Libc {
    private static final MethodHandle GET = link("getpriority", JAVA_INT, JAVA_INT);
    private static final MethodHandle SET = link("setpriority", JAVA_INT, JAVA_INT, JAVA_INT);

    @SuppressWarnings("restricted")
    private static MethodHandle link(String name, MemoryLayout... arguments) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
    }

    static void lowerPriority() {
      try {
        int ofProcess = (int) GET.invokeExact(PRIO_PROCESS, (int) ProcessHandle.current().pid());
        var _ = (int) SET.invokeExact(PRIO_PROCESS, CALLING_THREAD, ofProcess + NICE_INCREMENT);
      } catch (Throwable failure) {
        throw new IllegalStateException("cannot call setpriority", failure);
      }
    }
  }
}
