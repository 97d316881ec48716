package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.BackupStorage.Stored;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A file in `leases/` that announces a running `backup` or `prune`. Its holder rewrites it
/// periodically, and it expires after [#DURATION] by the clock of the storage.
///
/// Backups run concurrently and never wait. `prune` stops when it sees any other live lease. Expiry
/// only keeps a crashed command from blocking `prune`. Safety does not depend on clocks, because a
/// process can be paused for any time between checking its lease and acting on it:
///
/// 1. Before deleting chunks, `prune` *condemns* them by listing them in its lease. It then lists
///    the manifests, and stops if there is a new one.
/// 2. A backup does not use a condemned name, even if the lease has expired. After writing its
///    manifest it reads the leases and then lists the chunks. If one of its chunks is condemned or
///    missing, it withdraws the manifest and fails.
/// 3. For as long as it may do that, the backup condemns its own manifest. `prune` reads the leases
///    after the manifests, and lets no backup replace another if any of its files is condemned.
///
/// Each side writes before it reads, so at least one of them sees the other.
public final class RepositoryLease implements AutoCloseable {
  static final Duration DURATION = Duration.ofMinutes(5);
  private static final Duration RENEWAL = Duration.ofSeconds(30);

  /// After this time, a `prune` that has not renewed its lease is assumed never to continue.
  private static final Duration ABANDONMENT = Duration.ofDays(7);

  /// Identifies the processes whose ids this process can look up; empty if that is unknown.
  private static final String PROCESS_SPACE = processSpace();

  private final BackupStorage storage;
  private final InstantSource clock;
  private final String command;
  private Runnable stopRenewals = () -> {};

  /// Changed only by the thread that runs the command, while it holds the monitor.
  private String file;

  // Guarded by this.
  private List<String> condemned = List.of();
  private Instant renewed;
  private boolean hasLapsed;
  private boolean isReleased;

  /// The lease of another command.
  ///
  /// @param hasExited whether its process is known not to run any more
  private record Other(
      String file, String holder, Duration age, boolean hasExited, List<String> condemned) {
    boolean isLive() {
      return !hasExited && age.compareTo(DURATION) < 0;
    }

    boolean isRemovable() {
      return !isLive() && (hasExited || condemned.isEmpty() || age.compareTo(ABANDONMENT) > 0);
    }
  }

  private RepositoryLease(BackupStorage storage, String command, InstantSource clock) {
    this.storage = storage;
    this.clock = clock;
    this.command = command;
    this.file = RepositoryLayout.lease(command, storage.platform().randomUuid());
    this.renewed = clock.instant();
  }

  public static RepositoryLease forBackup(BackupStorage storage, InstantSource clock)
      throws IOException {
    RepositoryLease lease = new RepositoryLease(storage, "backup", clock);
    lease.renew();
    return lease.keepRenewed();
  }

  /// Takes a lease, which is exclusive once [#requireExclusive] has returned. In a full repository
  /// it stays unwritten until manifests and restore points have been deleted. That is as safe as a
  /// lease that expires during a pause: only chunks need [#condemn], which fails unless it writes.
  static RepositoryLease forPrune(BackupStorage storage, InstantSource clock) {
    RepositoryLease lease = new RepositoryLease(storage, "prune", clock);
    lease.tryRenew();
    return lease.keepRenewed();
  }

  private RepositoryLease keepRenewed() {
    stopRenewals = storage.platform().repeat(RENEWAL, this::tryRenew);
    return this;
  }

  private void tryRenew() {
    try {
      renew();
    } catch (IOException _) {
      // The next renewal tries again. If none succeeds in time, the lease lapses.
    }
  }

  synchronized void renew() throws IOException {
    if (isReleased) {
      return;
    }
    Instant started = clock.instant();
    String json =
        Json.write(
            JsonFields.of(
                "format",
                1,
                "pid",
                storage.platform().processId(),
                "processSpace",
                PROCESS_SPACE,
                "renewed",
                started.toString(),
                "condemned",
                condemned));
    storage.write(file, json.getBytes(StandardCharsets.UTF_8));
    hasLapsed = isLost();
    renewed = started;
  }

  private synchronized boolean isLost() {
    return hasLapsed || !clock.instant().isBefore(renewed.plus(DURATION));
  }

  /// Announces the files that are deleted next, replacing the previous announcement.
  synchronized void condemn(List<String> files) throws IOException {
    String previous = file;
    if (condemned.isEmpty() && !files.isEmpty()) {
      // A paused prune may be about to remove the old file, as expired and protecting nothing.
      file = RepositoryLayout.lease(command, storage.platform().randomUuid());
    }
    condemned = List.copyOf(files);
    try {
      renew();
    } finally {
      if (!previous.equals(file)) {
        tryDelete(previous);
      }
    }
  }

  /// Ends the announcement. If the storage fails, the next renewal or [#close] does so.
  synchronized void condemnNothing() {
    condemned = List.of();
    tryRenew();
  }

  /// Fails if this lease has ever expired.
  void requireHeld() {
    if (isLost()) {
      throw BackupException.unavailable(
          Text.format(
              "the lease on %s was not renewed for %d minutes and has expired",
              storage.location(), DURATION.toMinutes()),
          "The process was paused, or the storage was unreachable. Run the command again.");
    }
  }

  /// Fails unless this is the only live lease.
  void requireExclusive() throws IOException {
    requireHeld();
    for (Other other : others()) {
      if (other.isLive()) {
        throw BackupException.refused(
            Text.format(
                "another command is using %s: %s, held by %s",
                storage.location(), other.file(), other.holder()),
            Text.format(
                "Try again when it has finished. If it was killed, its lease expires in %d s.",
                DURATION.minus(other.age()).toSeconds() + 1));
      }
    }
  }

  /// Returns the files that other commands may delete at any time.
  Set<String> condemnedByOthers() throws IOException {
    Set<String> files = new HashSet<>();
    for (Other other : others()) {
      if (!other.hasExited()) {
        files.addAll(other.condemned());
      }
    }
    return files;
  }

  /// Deletes the expired leases that no longer protect anything.
  void removeExpired() throws IOException {
    for (Other other : others()) {
      if (other.isRemovable()) {
        storage.delete(other.file());
      }
    }
  }

  private List<Other> others() throws IOException {
    List<Stored> files = storage.list(RepositoryLayout.LEASES);
    // The timestamp of this lease tells the time of the storage, at most one renewal late.
    long now =
        files.stream()
            .filter(each -> each.name().equals(file))
            .mapToLong(Stored::millis)
            .findAny()
            .orElse(clock.millis());
    List<Other> others = new ArrayList<>();
    for (Stored each : files) {
      if (!each.name().equals(file) && !RepositoryLayout.isTemporary(each.name())) {
        try {
          others.add(read(each.name(), Duration.ofMillis(now - each.millis())));
        } catch (NoSuchFileException _) {
          // It has just been released.
        }
      }
    }
    return others;
  }

  private Other read(String name, Duration age) throws IOException {
    JsonNode lease =
        parse(BackupManifestStore.readChecked(storage, name, bytes -> parse(bytes).isObject()));
    long pid = lease.path("pid").asLong(0);
    boolean isLocal =
        pid != 0
            && !PROCESS_SPACE.isEmpty()
            && PROCESS_SPACE.equals(lease.path("processSpace").asString(""));
    return new Other(
        name,
        "process " + pid + (isLocal ? " on this host" : " on another host"),
        age,
        isLocal && ProcessHandle.of(pid).isEmpty(),
        lease.path("condemned").valueStream().map(each -> each.asString("")).toList());
  }

  /// A damaged lease has no fields, and expires like any other.
  private static JsonNode parse(byte[] bytes) {
    try {
      return JsonMapper.shared().readTree(bytes);
    } catch (JacksonException _) {
      return JsonMapper.shared().missingNode();
    }
  }

  /// On Linux, the boot id, the PID namespace and the user: `hidepid` hides other users' processes.
  private static String processSpace() {
    try {
      Path self = Path.of("/proc/self");
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip()
          + " "
          + Files.readSymbolicLink(self.resolve("ns/pid"))
          + " "
          + Files.getOwner(self).getName();
    } catch (IOException | UnsupportedOperationException _) {
      return "";
    }
  }

  /// Releases the lease. It is left to expire if it cannot be deleted, or if it condemns files: a
  /// deletion that failed may still reach the storage.
  @Override
  public synchronized void close() {
    isReleased = true;
    stopRenewals.run();
    if (condemned.isEmpty()) {
      tryDelete(file);
    }
  }

  private void tryDelete(String lease) {
    try {
      storage.delete(lease);
    } catch (IOException _) {
      // Credentials for backups need no permission to delete.
    }
  }
}
