package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.model.Token;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// Cuts the lines of a table into regions, which begin at keys that their hash chooses. So a region
/// begins where it did in the last backup, whatever was added or removed elsewhere.
public final class BackupRegionSplitter {
  private static final Limit BYTES = new Limit("backup.region-bytes", 2 << 20, 200, 2_000);

  /// A node that runs a backup schedule holds several copies of a region in its heap.
  static final long BYTES_MAX = 2 * BYTES.production();

  /// Above [#BYTES], this many times more keys begin a region, so that few regions reach
  /// [#BYTES_MAX]. A boundary at that limit moves whenever an item before it changes its size.
  private static final int LATE_FACTOR = 8;

  private final ChunkWriter chunks;
  private final Map<String, Region> before;
  private final List<Region> regions = new ArrayList<>();
  private List<String> lines = new ArrayList<>();
  private long bytes;

  /// Of the first key.
  private long first;

  public BackupRegionSplitter(ChunkWriter chunks, String table) {
    this.chunks = chunks;
    this.before = chunks.earlierRegions(table);
  }

  public void add(Key key, String line) throws IOException {
    long hash = Token.of(Bytes.concat(key.partitionKey(), key.sortKey()));
    if (BYTES.isReachedBy(bytes / 2)
        || (BYTES.isReachedBy(8 * bytes) && beginsRegion(hash, line.length()))) {
      finish();
    }
    first = lines.isEmpty() ? hash : first;
    lines.add(line);
    bytes += BackupChunkReader.utf8Length(line);
  }

  /// The probability grows with the item's size, which is rounded so that most edits keep it.
  private boolean beginsRegion(long hash, int size) {
    long factor = BYTES.isReachedBy(bytes) ? LATE_FACTOR : 1;
    return Long.remainderUnsigned(hash, BYTES.get()) < factor * Integer.highestOneBit(size);
  }

  /// Stores what is left.
  public List<Region> finish() throws IOException {
    if (!lines.isEmpty()) {
      regions.add(chunks.store(HexFormat.of().toHexDigits(first), lines, before));
      lines = new ArrayList<>();
      bytes = 0;
    }
    return regions;
  }
}
