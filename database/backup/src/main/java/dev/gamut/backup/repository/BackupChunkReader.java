package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.MalformedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/// Reads chunks: gzip files that are named by the SHA-256 of their bytes. It never changes the
/// storage; [ChunkWriter] writes and repairs chunks.
///
/// The first chunk of a region contains its items, one per line. Each later chunk lists the changes
/// since:
///
///     =120        keep the next 120 lines
///     -1          drop the next line
///     +{"key":…}  insert this line
public final class BackupChunkReader {
  private static final Pattern KEEP_OR_DROP = Pattern.compile("[=-][0-9]{1,9}");

  /// The largest decompressed chunk. Release 0.4.0 ends a region after 16 Mi characters (at most 48
  /// MiB), plus one item of a few MiB before escaping; a delta is smaller than its region.
  static final int TEXT_BYTES_MAX = 128 << 20;

  private final BackupStorage storage;
  private final @Nullable ChunkCache cache;

  public BackupChunkReader(BackupStorage storage) {
    this(storage, null);
  }

  /// @param cache for the chunks of restore points; null if only one table is read
  public BackupChunkReader(BackupStorage storage, @Nullable ChunkCache cache) {
    this.cache = cache;
    this.storage = storage;
  }

  public BackupStorage storage() {
    return storage;
  }

  /// Returns the lines of a region.
  ///
  /// @throws BackupException if a chunk is missing or damaged
  public List<String> lines(Region region) throws IOException {
    return lines(region, TEXT_BYTES_MAX);
  }

  /// Like [#lines(Region)], and also fails if a decompressed chunk would exceed a size.
  List<String> lines(Region region, long bytesMax) throws IOException {
    List<String> lines = List.of();
    for (int i = 0; i < region.chunks().size(); i++) {
      Chunk chunk = region.chunks().get(i);
      List<String> stored = text(chunk, bytesMax).lines().toList();
      try {
        lines = i == 0 ? stored : apply(stored, lines);
      } catch (MalformedException e) {
        throw BackupManifestStore.damaged(chunk.file(), String.valueOf(e.getMessage()));
      }
    }
    if (!BackupStorage.sha256(join(lines)).equals(region.content())) {
      throw BackupManifestStore.damaged(
          region.chunks().getLast().file(), "the items of its region do not match their checksum");
    }
    return lines;
  }

  /// Returns whether a chunk exists and has the right checksum.
  public boolean isIntact(Chunk chunk) throws IOException {
    return matches(chunk, read(chunk.file(), chunk));
  }

  String text(Chunk chunk) throws IOException {
    return text(chunk, TEXT_BYTES_MAX);
  }

  private String text(Chunk chunk, long bytesMax) throws IOException {
    ChunkCache shared = chunk.archived().isEmpty() ? null : cache;
    byte[] cached = shared == null ? null : shared.get(chunk.file());
    byte[] stored = cached != null ? cached : read(chunk.file(), chunk);
    byte[] bytes =
        stored != null ? stored : read(RepositoryLayout.quarantined(chunk.digest()), chunk);
    if (bytes == null) {
      throw BackupException.damaged(
          chunk.file(),
          chunk.file() + " is missing from " + storage.location(),
          "Use another backup. Check whether `gamut backup prune` has just deleted this one, or a"
              + " lifecycle rule of the bucket expires old objects.");
    }
    if (!matches(chunk, bytes)) {
      throw BackupManifestStore.damaged(chunk.file(), "SHA-256 checksum mismatch");
    }
    if (shared != null && cached == null) {
      shared.put(chunk.file(), bytes);
    }
    return new String(decompress(chunk.file(), bytes, bytesMax), StandardCharsets.UTF_8);
  }

  /// Decompresses no more than the size in the gzip trailer (RFC 1952, ISIZE).
  public static byte[] decompress(String file, byte[] bytes) {
    return decompress(file, bytes, TEXT_BYTES_MAX);
  }

  private static byte[] decompress(String file, byte[] bytes, long bytesMax) {
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
      int size =
          ByteBuffer.wrap(bytes)
              .order(ByteOrder.LITTLE_ENDIAN)
              .getInt(bytes.length - Integer.BYTES);
      if (size < 0 || size > bytesMax) {
        throw BackupManifestStore.damaged(
            file, "its decompressed size exceeds the limit of " + (bytesMax >> 20) + " MiB");
      }
      byte[] text = in.readNBytes(size);
      if (in.read() >= 0) {
        throw BackupManifestStore.damaged(file, "it contains more data than it declares");
      }
      return text;
    } catch (IOException _) {
      throw BackupManifestStore.damaged(file, "it is not a valid gzip file");
    }
  }

  /// Returns null if the file does not exist.
  private byte @Nullable [] read(String file, Chunk chunk) throws IOException {
    try {
      return BackupManifestStore.readChecked(storage, file, bytes -> matches(chunk, bytes));
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  private boolean matches(Chunk chunk, byte @Nullable [] bytes) {
    return bytes != null && storage.hasDigest(bytes, chunk.digest());
  }

  static byte[] join(List<String> lines) {
    ByteBuffer text =
        ByteBuffer.allocate(lines.stream().mapToInt(line -> utf8Length(line) + 1).sum());
    lines.forEach(line -> text.put(line.getBytes(StandardCharsets.UTF_8)).put((byte) '\n'));
    return text.array();
  }

  /// Returns the length of the line in UTF-8. An ASCII line, the usual case, is not encoded.
  static int utf8Length(String line) {
    for (int i = 0; i < line.length(); i++) {
      if (line.charAt(i) >= 0x80) {
        return line.getBytes(StandardCharsets.UTF_8).length;
      }
    }
    return line.length();
  }

  /// What turns some lines into others, which have most of them, in the same order.
  static List<String> changes(List<String> before, List<String> after) {
    Map<String, Integer> places = new HashMap<>();
    for (int i = 0; i < before.size(); i++) {
      places.put(before.get(i), i);
    }
    List<String> changes = new ArrayList<>();
    int next = 0;
    int same = 0;
    for (String line : after) {
      int place = places.getOrDefault(line, -1);
      if (place == next) {
        next++;
        same++;
        continue;
      }
      say(changes, '=', same);
      same = 0;
      if (place > next) {
        say(changes, '-', place - next);
        next = place + 1;
        same = 1;
      } else {
        changes.add("+" + line);
      }
    }
    say(changes, '=', same);
    say(changes, '-', before.size() - next);
    return changes;
  }

  private static void say(List<String> changes, char what, int count) {
    if (count > 0) {
      changes.add(what + Integer.toString(count));
    }
  }

  /// Applies a delta.
  ///
  /// @throws MalformedException if a change is invalid, or refers to lines that do not exist
  static List<String> apply(List<String> changes, List<String> before) throws MalformedException {
    List<String> after = new ArrayList<>();
    int next = 0;
    for (String change : changes) {
      if (change.startsWith("+")) {
        after.add(change.substring(1));
        continue;
      }
      if (!KEEP_OR_DROP.matcher(change).matches()) {
        throw new MalformedException("a line of its delta is not a valid change");
      }
      int count = Integer.parseInt(change.substring(1));
      if (count > before.size() - next) {
        throw new MalformedException("its delta refers to more lines than the region has");
      }
      if (change.startsWith("=")) {
        after.addAll(before.subList(next, next + count));
      }
      next += count;
    }
    return after;
  }
}
