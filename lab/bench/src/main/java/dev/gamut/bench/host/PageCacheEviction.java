package dev.gamut.bench.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.File;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Keeps data files out of the operating system's page cache, which would otherwise give the nodes
/// all free memory of the machine. Evicts with `posix_fadvise`, which needs no privileges.
///
/// Files that are being written are left alone, so that appending to a log does not read from the
/// disk. The kernel does not evict memory-mapped pages; they count as resident memory of the node.
public final class PageCacheEviction implements AutoCloseable {
  private static final long PERIOD_MILLIS = 500;
  private static final long RECENT_WRITE_MILLIS = 2000;
  private static final int O_RDONLY = 0;
  private static final int POSIX_FADV_DONTNEED = 4;

  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("page-cache").daemon().factory());
  private final boolean isActive;

  /// Starts evicting the files below the directories, which need not exist yet. Does nothing on
  /// systems other than Linux.
  public PageCacheEviction(List<Path> directories) {
    isActive = !directories.isEmpty() && "Linux".equals(System.getProperty("os.name"));
    if (isActive) {
      var _ =
          timer.scheduleWithFixedDelay(
              () -> directories.forEach(directory -> evict(directory.toFile())),
              0,
              PERIOD_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }

  /// Returns how the page cache was treated, for the report.
  public String description() {
    return isActive
        ? "data files evicted with posix_fadvise every "
            + PERIOD_MILLIS
            + " ms, except mapped pages and files being written"
        : "not limited";
  }

  /// Returns the number of files that were evicted. Files can disappear concurrently.
  static int evict(File path) {
    File[] children = path.listFiles();
    if (children != null) {
      return Arrays.stream(children).mapToInt(PageCacheEviction::evict).sum();
    }
    boolean isIdle = System.currentTimeMillis() - path.lastModified() > RECENT_WRITE_MILLIS;
    return path.isFile() && isIdle && Libc.evict(path.getPath()) ? 1 : 0;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }

  /// Linked on first use.
  private static final class Libc {
    private static final MethodHandle OPEN = link("open", ADDRESS, JAVA_INT);
    private static final MethodHandle ADVISE =
        link("posix_fadvise", JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT);
    private static final MethodHandle CLOSE = link("close", JAVA_INT);

    @SuppressWarnings("restricted")
    private static MethodHandle link(String name, MemoryLayout... arguments) {
      Linker linker = Linker.nativeLinker();
      return linker.downcallHandle(
          linker.defaultLookup().findOrThrow(name), FunctionDescriptor.of(JAVA_INT, arguments));
    }

    static boolean evict(String file) {
      try (Arena arena = Arena.ofConfined()) {
        int descriptor = (int) OPEN.invokeExact(arena.allocateFrom(file), O_RDONLY);
        if (descriptor < 0) {
          return false;
        }
        int error = (int) ADVISE.invokeExact(descriptor, 0L, 0L, POSIX_FADV_DONTNEED);
        return (int) CLOSE.invokeExact(descriptor) == 0 && error == 0;
      } catch (Throwable failure) {
        throw new IllegalStateException("cannot call posix_fadvise for " + file, failure);
      }
    }
  }
}
