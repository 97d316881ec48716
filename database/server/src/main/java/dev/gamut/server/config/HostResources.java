package dev.gamut.server.config;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The resources of the machine or container, from which a node derives the settings that its
/// configuration omits.
public record HostResources(int cores, long memoryBytes) {
  /// A host with less than twice this gives its node more than half of its memory.
  private static final long PREFERRED_MEBIBYTES_MIN = 768;

  /// Up to this many cores, hand-offs between loops cost more than a second loop gains.
  private static final int ONE_LOOP_CORES_MAX = 4;

  /// The first loop carries all peer traffic, which limits what further loops can gain.
  private static final int DEFAULT_LOOPS_MAX = 16;

  /// Returns the resources of this process. The JVM applies the CPU and memory limits of its
  /// control group, in versions 1 and 2.
  public static HostResources current() {
    return current(Path.of("/"));
  }

  /// @param root the root of the file system
  static HostResources current(Path root) {
    OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    long memory = Math.min(system.getTotalMemorySize(), ControlGroup.memoryHighBytes(root));
    return new HostResources(Runtime.getRuntime().availableProcessors(), memory);
  }

  /// Returns the share of one of several nodes on this host. They can share the cores, but not the
  /// memory.
  HostResources sharedBy(int nodes) {
    return new HostResources(cores, memoryBytes / Math.max(1, nodes));
  }

  /// Returns half of the memory, and up to three quarters of a small one. The rest is for the
  /// kernel, whose page cache serves the reads that miss the block cache.
  public int defaultMemoryMebibytes() {
    long all = memoryBytes >> 20;
    long share = Math.max(all / 2, Math.min(PREFERRED_MEBIBYTES_MIN, all / 4 * 3));
    return Math.clamp(share, NodeConfig.MEMORY_MEBIBYTES_MIN, Integer.MAX_VALUE);
  }

  /// Returns one loop for every two usable cores, which leaves the others for compaction, the
  /// journal and the gateways. It is a power of two, because the count can only be multiplied.
  public int defaultLoops(int memoryMebibytes) {
    int usable = MemoryPlan.of(memoryMebibytes, 1).cores(cores);
    return usable <= ONE_LOOP_CORES_MAX
        ? 1
        : Math.min(DEFAULT_LOOPS_MAX, Integer.highestOneBit(usable / 2));
  }

  /// Reads the setting of a version 2 control group that the JVM ignores: `memory.high`, which is
  /// `MemoryHigh` in systemd. The kernel throttles a process above it almost to a halt.
  private static final class ControlGroup {
    private static final Pattern UNIFIED = Pattern.compile("(?m)^0::/(.*)$");

    private ControlGroup() {}

    /// Returns the lowest `memory.high` of this process's group and its ancestors, or
    /// `Long.MAX_VALUE` if there is none.
    ///
    /// @param root the root of the file system
    static long memoryHighBytes(Path root) {
      Matcher own = UNIFIED.matcher(read(root.resolve("proc/self/cgroup")));
      if (!own.find()) {
        return Long.MAX_VALUE;
      }
      Path mount = root.resolve("sys/fs/cgroup");
      long lowest = Long.MAX_VALUE;
      for (Path group = mount.resolve(own.group(1)).normalize();
          group != null && group.startsWith(mount);
          group = group.getParent()) {
        String value = read(group.resolve("memory.high")).strip();
        if (value.matches("[0-9]{1,18}")) {
          lowest = Math.min(lowest, Long.parseLong(value));
        }
      }
      return lowest;
    }

    private static String read(Path file) {
      try {
        return Files.readString(file, StandardCharsets.US_ASCII);
      } catch (IOException unavailable) {
        return "";
      }
    }
  }
}
