package dev.gamut.backup.storage;

import java.util.UUID;
import java.util.regex.Pattern;

/// The names of the files in a backup repository. A file with any other name belongs to someone
/// else: storages do not list it, so no command reads or deletes it.
public final class Layout {
  public static final String MANIFESTS = "backups/";
  public static final String PIECES = "pieces/";
  public static final String LEASES = "leases/";

  /// Where release 0.4.0 moved a piece after one failed checksum. The piece may be intact.
  public static final String QUARANTINE = "damaged/";

  private static final String JSON = ".json";
  private static final String DIGEST = "[0-9a-f]{64}";
  private static final String RANDOM = "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}";
  private static final String DIRECTORY = "(backups|leases|damaged|pieces/[0-9a-f]{2})/";

  private static final Pattern DIGESTS = Pattern.compile(DIGEST);
  private static final Pattern DIRECTORIES = Pattern.compile(DIRECTORY);
  private static final Pattern TEMPORARY = Pattern.compile(DIRECTORY + "part-" + RANDOM);
  private static final Pattern FILES =
      Pattern.compile(
          String.join(
              "|",
              "pieces/([0-9a-f]{2})/\\1[0-9a-f]{62}\\.jsonl\\.gz",
              "backups/\\d{4}-\\d\\d-\\d\\dT\\d\\d-\\d\\d-\\d\\d\\.\\d{3}Z-[0-9a-f]{12}\\.json",
              "leases/(backup|prune)-" + RANDOM + "\\.json",
              "damaged/" + DIGEST));

  private Layout() {}

  public static String manifest(String id) {
    return MANIFESTS + id + JSON;
  }

  public static String idOf(String manifest) {
    return manifest.substring(MANIFESTS.length(), manifest.length() - JSON.length());
  }

  public static String piece(String digest) {
    return PIECES + digest.substring(0, 2) + "/" + digest + ".jsonl.gz";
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
