package dev.gamut.gateway.http;

import dev.gamut.iosystem.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Distinguishes a Kubernetes rollout from other restarts, by the pod revision with which the node
/// last reached a quorum. A rollout must not continue past an isolated node, because stopping the
/// next one could cost the other side its majority. Thread-safe.
final class KubernetesRolloutDetector {
  static final String VARIABLE = "GAMUT_POD_REVISION";
  private static final Logger LOG = LoggerFactory.getLogger(KubernetesRolloutDetector.class);

  private final String revision;

  /// The file in which to record the revision; null if it is recorded or there is none.
  private final AtomicReference<@Nullable Path> outdated = new AtomicReference<>();

  KubernetesRolloutDetector(@Nullable Path directory, @Nullable String revision) {
    this.revision = Objects.requireNonNullElse(revision, "");
    if (directory != null && !this.revision.isEmpty()) {
      Path file = directory.resolve("pod-revision");
      outdated.set(this.revision.equals(read(file)) ? null : file);
    }
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException _) {
      return "";
    }
  }

  boolean isPending() {
    return outdated.get() != null;
  }

  /// Records in the background that the node has reached a quorum.
  CompletableFuture<Void> complete() {
    Path file = outdated.getAndSet(null);
    return file == null
        ? CompletableFuture.allOf()
        : CompletableFuture.runAsync(() -> write(file), Thread::startVirtualThread);
  }

  private void write(Path file) {
    try {
      DurableFile.write(file, revision);
    } catch (IOException e) {
      LOG.debug("cannot record the pod revision, so the next start counts as a rollout", e);
    }
  }
}
