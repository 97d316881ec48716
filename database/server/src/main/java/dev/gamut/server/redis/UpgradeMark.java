package dev.gamut.server.redis;

import dev.gamut.base.LogLine;
import dev.gamut.real.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records in the data directory that all members have reported a release with ordered Redis
/// executors. Without it, a node that restarts could not tell whether a member that is down will
/// return with an earlier release, which cannot read lists and large collections.
final class UpgradeMark {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeMark.class);

  private final @Nullable Path file;
  private volatile boolean isSet;
  private volatile CompletableFuture<Void> stored = CompletableFuture.completedFuture(null);

  /// @param directory null for a node without a disk
  UpgradeMark(@Nullable Path directory) {
    file = directory == null ? null : directory.resolve("redis");
    isSet = file != null && Files.exists(file);
  }

  boolean isSet() {
    return isSet;
  }

  /// Sets the mark, and stores it on another thread. If that fails, the next start tries again.
  void set(Executor threads) {
    Path target = isSet ? null : file;
    isSet = true;
    if (target != null) {
      stored =
          CompletableFuture.runAsync(
              () -> {
                try {
                  DurableFile.write(target, "gamut redis 1\n");
                } catch (IOException e) {
                  LOG.warn(
                      LogLine.of("redis-error", "reason", "cannot write " + target + ": " + e));
                }
              },
              threads);
    }
  }

  /// Waits until nothing is being written to the data directory.
  void awaitStored() {
    stored.join();
  }
}
