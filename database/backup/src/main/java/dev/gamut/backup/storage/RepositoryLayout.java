package dev.gamut.backup.storage;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The names of the files in a backup repository. A file with any other name belongs to someone
/// else: storages do not list it, so no command reads or deletes it.
public final class RepositoryLayout {
  public static final String MANIFESTS = "backups/";
  public static final String CHUNKS = "pieces/";
  public static final String LEASES = "leases/";

  public static final String KEYS = "keys/";
  private static final String ARCHIVES = "archive/";

  /// Where release 0.4.0 moved a chunk after one failed checksum. The chunk may be intact.
  public static final String QUARANTINE = "damaged/";

  private static final String JSON = ".json";
  private static final String DIGEST = "[0-9a-f]{64}";
  private static final String RANDOM = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
  private static final String POINT = ".point.gz";
  private static final String DAY = "\\d{4}-\\d\\d-\\d\\d";
  private static final String TIME = DAY + "T\\d\\d-\\d\\d-\\d\\d\\.\\d{3}Z";
  private static final String ARCHIVE_DAY = "archive/[0-9a-f]{16}/" + DAY;
  private static final String DIRECTORY =
      "(backups|leases|damaged|keys|pieces/[0-9a-f]{2}|" + ARCHIVE_DAY + ")/";

  private static final DateTimeFormatter TIMES =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS'Z'", Locale.ROOT)
          .withZone(ZoneOffset.UTC);

  private static final Pattern DIGESTS = Pattern.compile(DIGEST);
  private static final Pattern DIRECTORIES = Pattern.compile(DIRECTORY);
  private static final Pattern TEMPORARY = Pattern.compile(DIRECTORY + "part-" + RANDOM);
  private static final Pattern FILES =
      Pattern.compile(
          String.join(
              "|",
              "pieces/([0-9a-f]{2})/\\1[0-9a-f]{62}\\.jsonl\\.gz",
              "backups/" + TIME + "-[0-9a-f]{12}\\.json",
              ARCHIVE_DAY + "/" + TIME + "-([0-9a-f]{12}\\.point|" + DIGEST + "\\.changes)\\.gz",
              "keys/" + RANDOM + "\\.json",
              "leases/(backup|prune)-" + RANDOM + "\\.json",
              "damaged/" + DIGEST));

  private RepositoryLayout() {}

  public static String manifest(String id) {
    return MANIFESTS + id + JSON;
  }

  public static String idOf(String manifest) {
    return manifest.substring(MANIFESTS.length(), manifest.length() - JSON.length());
  }

  public static String chunk(String digest) {
    return CHUNKS + digest.substring(0, 2) + "/" + digest + ".jsonl.gz";
  }

  /// Returns a time as it appears in ids and file names, which therefore sort by time.
  public static String time(long millis) {
    return TIMES.format(Instant.ofEpochMilli(millis));
  }

  /// Returns the time in an id, in milliseconds since 1970, or 0 if it is not a valid time.
  public static long millis(String id) {
    try {
      return TIMES
          .parse(id.substring(0, Math.max(0, id.lastIndexOf('-'))), Instant::from)
          .toEpochMilli();
    } catch (DateTimeException _) {
      return 0;
    }
  }

  public static String archive(String archive) {
    return ARCHIVES + archive + "/";
  }

  /// Returns the directory with the files of an archive from the day of a time.
  public static String archiveDay(String archive, long millis) {
    String time = time(millis);
    return archive(archive) + time.substring(0, time.indexOf('T')) + "/";
  }

  /// Returns the common prefix of the files of an archive that have this time.
  public static String archived(String archive, long millis) {
    return archiveDay(archive, millis) + time(millis);
  }

  public static String point(String archive, String id) {
    return archiveDay(archive, millis(id)) + id + POINT;
  }

  /// Returns the id of the restore point in a file, or null for any other file.
  public static @Nullable String pointId(String name) {
    return name.endsWith(POINT)
        ? name.substring(name.lastIndexOf('/') + 1, name.length() - POINT.length())
        : null;
  }

  /// @param prefix a result of [#archived]
  public static String archivedChanges(String prefix, String digest) {
    return prefix + "-" + digest + ".changes.gz";
  }

  static String key(UUID id) {
    return KEYS + id + JSON;
  }

  public static String quarantined(String digest) {
    return QUARANTINE + digest;
  }

  public static String lease(String command, UUID id) {
    return LEASES + command + "-" + id + JSON;
  }

  /// Returns the last part of the name of a file that is still being written.
  static String temporary(UUID id) {
    return "part-" + id;
  }

  public static boolean isDigest(String text) {
    return DIGESTS.matcher(text).matches();
  }

  public static boolean isTemporary(String name) {
    return TEMPORARY.matcher(name).matches();
  }

  public static boolean isOwnFile(String name) {
    return FILES.matcher(name).matches() || isTemporary(name);
  }

  /// @param name with a slash at the end
  static boolean isOwnDirectory(String name) {
    return DIRECTORIES.matcher(name).matches();
  }
}
