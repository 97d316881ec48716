package dev.gamut.bench.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A snapshot of the CPU time that the threads of some processes have used, from Linux's `/proc`.
/// It is empty on other systems, and omits threads that have exited.
public final class ThreadCpu {
  public static final ThreadCpu NONE = new ThreadCpu(Map.of());

  private static final double TICKS_PER_SECOND = 100;

  /// The position of `utime` among the fields after the thread's name. `stime` follows it.
  private static final int USER_TIME_INDEX = 11;

  private final Map<Path, Usage> threads;

  private record Usage(Role role, long ticks) {}

  /// The purpose of a thread of a Gamut node. The JVM's own threads are recognized in any JVM.
  public enum Role {
    EVENT_LOOPS("event loops", "eventLoops", "loop-"),
    GATEWAY("gateway", "gateway", "armeria-", "large-bodies-", "redis-"),
    JOURNAL("journal", "journal", "journal"),
    STORE("store", "store", "store", "reader-", "scanner-"),
    COMPACTION("compaction", "compaction", "rocksdb:", "reclaimer"),
    JIT("JIT compiler", "jit", "C1 Compiler", "C2 Compiler"),
    GC("GC", "gc", "GC Thread", "G1 ", "VM Thread"),
    OTHER("other", "other");

    private final String label;
    private final String field;

    @SuppressWarnings("ImmutableEnumChecker") // An immutable list.
    private final List<String> namePrefixes;

    Role(String label, String field, String... namePrefixes) {
      this.label = label;
      this.field = field;
      this.namePrefixes = List.of(namePrefixes);
    }

    public String label() {
      return label;
    }

    /// Returns its name in JSON.
    public String field() {
      return field;
    }

    /// @param threadName as Linux reports it: the first 15 characters
    static Role of(String threadName) {
      for (Role role : values()) {
        if (role.namePrefixes.stream().anyMatch(threadName::startsWith)) {
          return role;
        }
      }
      return OTHER;
    }
  }

  private ThreadCpu(Map<Path, Usage> threads) {
    this.threads = threads;
  }

  public static ThreadCpu read(List<Long> processes) {
    return read(Path.of("/proc"), processes);
  }

  static ThreadCpu read(Path proc, List<Long> processes) {
    Map<Path, Usage> threads = new HashMap<>();
    for (long process : processes) {
      try (DirectoryStream<Path> all = Files.newDirectoryStream(proc.resolve(process + "/task"))) {
        all.forEach(thread -> readThread(thread, threads));
      } catch (IOException | DirectoryIteratorException _) {
        // The process has exited, or this is not Linux.
      }
    }
    return new ThreadCpu(threads);
  }

  private static void readThread(Path thread, Map<Path, Usage> threads) {
    try {
      String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
      // The name is in parentheses, and can contain spaces and parentheses.
      int end = stat.lastIndexOf(')');
      String[] fields = stat.substring(end + 2).split(" ", -1);
      long ticks =
          Long.parseLong(fields[USER_TIME_INDEX]) + Long.parseLong(fields[USER_TIME_INDEX + 1]);
      threads.put(thread, new Usage(Role.of(stat.substring(stat.indexOf('(') + 1, end)), ticks));
    } catch (IOException _) {
      // The thread has exited.
    }
  }

  /// Returns the CPU seconds used since an earlier snapshot, for each role that has a thread.
  public Map<Role, Double> secondsSince(ThreadCpu earlier) {
    Map<Role, Double> seconds = new EnumMap<>(Role.class);
    threads.forEach(
        (thread, now) -> {
          Usage before = earlier.threads.get(thread);
          long ticks = now.ticks() - (before == null ? 0 : before.ticks());
          seconds.merge(now.role(), ticks / TICKS_PER_SECOND, Double::sum);
        });
    return seconds;
  }
}
