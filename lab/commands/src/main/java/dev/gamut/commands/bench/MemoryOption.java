package dev.gamut.commands.bench;

import dev.gamut.bench.host.PageCacheEviction;
import dev.gamut.cli.CommandException;
import dev.gamut.server.config.MemoryPlan;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that gives the compared systems the same amount of memory.
final class MemoryOption {
  /// A Gamut node takes this much even if it is given less, which the other system would not.
  private static final int MEBIBYTES_MIN = (int) (MemoryPlan.of(0, 1).totalBytes() >> 20);

  @Option(
      names = "--memory",
      paramLabel = "MIB",
      description =
          "Memory of each node of both systems, in MiB. On Linux, also evicts their data files"
              + " from the page cache, so that data larger than this is read from the disk."
              + " Default: each system's default, and an unlimited page cache.")
  private @Nullable Integer mebibytes;

  /// Returns the memory of each node, or 0 for each system's default.
  int mebibytes() {
    return mebibytes == null ? 0 : requireEnough(mebibytes);
  }

  static int requireEnough(int mebibytes) {
    if (mebibytes < MEBIBYTES_MIN) {
      throw CommandException.usage(
          "--memory is " + mebibytes, "Specify at least " + MEBIBYTES_MIN + " MiB.");
    }
    return mebibytes;
  }

  /// Starts evicting the directories from the page cache if the option is set.
  PageCacheEviction evict(List<Path> directories) {
    return new PageCacheEviction(mebibytes() == 0 ? List.of() : directories);
  }
}
