package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.BackupStorage.Access;
import dev.gamut.backup.storage.DirectoryBackupStorage;
import dev.gamut.backup.storage.EncryptedStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.backup.storage.RepositorySecret;
import dev.gamut.backup.storage.S3Storage;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A backup repository: the manifests in a [BackupStorage].
public final class BackupManifestStore implements AutoCloseable {
  /// A checksum mismatch may have happened in transit, so a file is read this often.
  private static final int READS_MAX = 3;

  private final BackupStorage storage;

  /// A backup in the repository.
  public record Saved(String id, Manifest manifest) {}

  /// All backups, the oldest first.
  ///
  /// @param unreadable why a manifest is unreadable, damaged or of an unknown format, by id
  public record Inventory(
      List<String> ids, List<Saved> readable, Map<String, BackupException> unreadable) {}

  public BackupManifestStore(BackupStorage storage) {
    this.storage = storage;
  }

  /// @param location a directory or an `s3://` URL
  /// @param secret null for a repository without encryption
  /// @param progress is told when the storage fails and requests are retried
  public static BackupManifestStore open(
      String location, Access access, @Nullable RepositorySecret secret, Consumer<String> progress)
      throws IOException {
    BackupStorage plain = openStorage(location, access, progress);
    try {
      return new BackupManifestStore(EncryptedStorage.open(plain, access, secret));
    } catch (IOException | RuntimeException e) {
      plain.close();
      throw e;
    }
  }

  /// Opens the files of a repository without decrypting them.
  public static BackupStorage openStorage(String location, Access access, Consumer<String> progress)
      throws IOException {
    return isS3(location)
        ? S3Storage.open(location, access, progress)
        : DirectoryBackupStorage.open(Path.of(location), access);
  }

  /// Returns whether a location is in S3 rather than a directory.
  ///
  /// @throws BackupException if it is another kind of URL
  public static boolean isS3(String location) {
    if (!location.startsWith(S3Storage.SCHEME) && BackupStorage.looksRemote(location)) {
      throw BackupException.usage(
          "unsupported backup location " + location,
          "Specify a directory or s3://BUCKET/PREFIX; AWS_ENDPOINT_URL selects an S3-compatible"
              + " store. For a local directory with this name, start it with ./");
    }
    return location.startsWith(S3Storage.SCHEME);
  }

  /// Returns a location in a form that does not depend on the working directory.
  public static String absolute(String location) {
    return location.startsWith(S3Storage.SCHEME)
        ? location
        : Path.of(location).toAbsolutePath().normalize().toString();
  }

  public BackupStorage storage() {
    return storage;
  }

  /// Returns the ids of all backups, the oldest first.
  public List<String> ids() throws IOException {
    return List.copyOf(manifestSizes().keySet());
  }

  /// Returns the file size of each manifest by the id of its backup, the oldest first.
  public Map<String, Long> manifestSizes() throws IOException {
    Map<String, Long> sizes = new TreeMap<>();
    for (BackupStorage.Stored file : storage.list(RepositoryLayout.MANIFESTS)) {
      if (!RepositoryLayout.isTemporary(file.name())) {
        sizes.put(RepositoryLayout.idOf(file.name()), file.bytes());
      }
    }
    return sizes;
  }

  /// Returns the id of the only backup whose id starts with a prefix.
  public String resolve(String prefix) throws IOException {
    List<String> found = ids().stream().filter(id -> id.startsWith(prefix)).toList();
    if (found.size() != 1) {
      throw BackupException.refused(
          (found.isEmpty() ? "no backup id starts" : found.size() + " backup ids start")
              + " with "
              + prefix,
          listHint());
    }
    return found.getFirst();
  }

  public Manifest read(String id) throws IOException {
    byte[] encoded =
        readChecked(
            storage,
            RepositoryLayout.manifest(id),
            each -> ManifestCodec.matchesChecksum(id, each));
    return ManifestCodec.decode(id, encoded);
  }

  /// Reads all manifests, and keeps outlines that have all [Manifest#chunks]. Backups have most of
  /// those in common, so each is in memory once.
  Inventory inventory() throws IOException {
    Map<Manifest.Chunk, Manifest.Chunk> chunks = new HashMap<>();
    Map<List<Manifest.Chunk>, List<Manifest.Chunk>> lists = new HashMap<>();
    Function<List<Manifest.Region>, List<Manifest.Chunk>> shared =
        regions ->
            lists.computeIfAbsent(
                regions.stream()
                    .flatMap(region -> region.chunks().stream())
                    .map(chunk -> chunks.computeIfAbsent(chunk, first -> first))
                    .collect(Collectors.toUnmodifiableList()),
                first -> first);
    Map<BackupChangeTracking.Changes, BackupChangeTracking.Changes> changes = new HashMap<>();
    Function<BackupChangeTracking, List<BackupChangeTracking.Changes>> sharedChanges =
        tracking ->
            tracking.changes().stream()
                .map(each -> changes.computeIfAbsent(each, first -> first))
                .toList();
    return inventory(manifest -> manifest.outline(shared, sharedChanges));
  }

  /// Reads all manifests, and keeps only the [Manifest#outline] of each.
  public Inventory outlines() throws IOException {
    return inventory(Manifest::outline);
  }

  private Inventory inventory(UnaryOperator<Manifest> kept) throws IOException {
    List<String> ids = new ArrayList<>();
    List<Saved> readable = new ArrayList<>();
    Map<String, BackupException> unreadable = new HashMap<>();
    IOException failure = null;
    for (String id : ids()) {
      try {
        readable.add(new Saved(id, kept.apply(read(id))));
      } catch (BackupException damaged) {
        unreadable.put(id, damaged);
      } catch (NoSuchFileException _) {
        continue; // It has just been pruned.
      } catch (IOException e) {
        // A bad sector or an archived object must not hide the other backups.
        failure = e;
        unreadable.put(
            id,
            BackupException.unavailable(
                RepositoryLayout.manifest(id) + " cannot be read: " + e, ""));
      }
      ids.add(id);
    }
    if (failure != null && readable.isEmpty()) {
      throw failure;
    }
    return new Inventory(ids, readable, unreadable);
  }

  /// Reads a file until it passes a check, and otherwise returns the result of the last attempt.
  static byte[] readChecked(BackupStorage storage, String name, Predicate<byte[]> isIntact)
      throws IOException {
    byte[] bytes = storage.read(name);
    for (int reads = 1; reads < READS_MAX && !isIntact.test(bytes); reads++) {
      bytes = storage.read(name);
    }
    return bytes;
  }

  String listHint() {
    return "`gamut backup list " + storage.location() + "` shows the backups and their tables.";
  }

  static BackupException damaged(String file, String why) {
    return BackupException.damaged(
        file, file + " is damaged: " + why, "Use another backup, and check the storage.");
  }

  @Override
  public void close() throws IOException {
    storage.close();
  }
}
