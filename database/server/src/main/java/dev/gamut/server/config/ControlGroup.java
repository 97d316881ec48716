package dev.gamut.server.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the setting of a version 2 control group that the JVM ignores: `memory.high`, which is
/// `MemoryHigh` in systemd. The kernel throttles a process above it almost to a halt.
final class ControlGroup {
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
