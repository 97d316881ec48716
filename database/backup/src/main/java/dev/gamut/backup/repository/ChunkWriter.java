package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Manifest.Chunk;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.ParallelStorageRequests;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Buggify.Limit;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Stores the regions of one backup as [BackupChunkReader]. An existing chunk is reused only after
/// it has been verified; otherwise the region is written again from the items just read.
/// Thread-safe.
public final class ChunkWriter {
  /// A region is rewritten once its changes reach this fraction of its size.
  private static final Limit CHANGED_PARTS_MAX = new Limit("backup.region-divisor", 3, 1, 1);

  /// A region is rewritten once it has this many chunks.
  private static final Limit CHUNKS_MAX = new Limit("backup.region-chunks", 8, 2, 4);

  private static final int GZIP_TIME_OFFSET = 4;

  /// Verifying a chunk takes its size twice: encrypted and decrypted.
  private static final long VERIFIER_BYTES = 2 * BackupRegionSplitter.BYTES_MAX;

  /// How an existing chunk is verified.
  public enum Verify {
    /// Read it and compare its SHA-256.
    checksum,
    /// Compare its size in the listing.
    size
  }

  /// Can stop a backup. Called from several threads.
  public interface Check {
    /// @param count the number of new chunks, including this one
    void require(long count) throws IOException;
  }

  private final BackupStorage storage;
  private final BackupChunkReader reader;
  private final Verify verify;
  private final Set<String> condemned;
  private final Map<String, Long> sizes = new ConcurrentHashMap<>();
  private final Map<String, Map<String, Region>> regionsByTable = new HashMap<>();
  private final BackedUpPartitions partitions;
  private final Set<String> intact = ConcurrentHashMap.newKeySet();
  private final Set<String> damaged = ConcurrentHashMap.newKeySet();
  private final AtomicLong storedBytes = new AtomicLong();
  private final AtomicLong newChunks = new AtomicLong();
  private volatile Check newChunkCheck = _ -> {};

  /// @param condemned files that a `prune` may delete at any time; see [RepositoryLease]
  /// @param earlier backups whose regions can be reused, the newest first
  public ChunkWriter(
      BackupStorage storage, Verify verify, Set<String> condemned, List<Manifest> earlier)
      throws IOException {
    for (Manifest manifest : earlier) {
      for (Manifest.TableBackup table : manifest.tables()) {
        Map<String, Region> regions =
            regionsByTable.computeIfAbsent(table.name(), _ -> new HashMap<>());
        table.regions().forEach(region -> regions.putIfAbsent(region.first(), region));
      }
    }
    this.partitions = new BackedUpPartitions(earlier);
    this.storage = storage;
    this.reader = new BackupChunkReader(storage);
    this.verify = verify;
    this.condemned = condemned;
    storage.scan(
        RepositoryLayout.CHUNKS,
        "",
        BackupStorage.LAST,
        file -> sizes.put(file.name(), file.bytes()));
  }

  /// Sets a check that runs before each chunk that no earlier backup has is added to this one.
  public void beforeEachNewChunk(Check check) {
    newChunkCheck = check;
  }

  /// Returns the number of bytes written to the storage.
  public long storedBytes() {
    return storedBytes.get();
  }

  /// Returns the files of earlier backups that were found missing or damaged.
  public List<String> damaged() {
    return damaged.stream().sorted().toList();
  }

  /// Returns the regions of a table in earlier backups, by [Region#first].
  Map<String, Region> earlierRegions(String table) {
    return regionsByTable.getOrDefault(table, Map.of());
  }

  public BackedUpPartitions partitions() {
    return partitions;
  }

  /// Verifies the chunks of regions that are to be reused as they are.
  public boolean areIntact(List<Region> regions) throws IOException {
    for (Region region : regions) {
      if (!areListed(region.chunks()) || reuse(region) == null) {
        return false;
      }
    }
    return true;
  }

  /// Verifies the chunks of a table on which an incremental backup is to build.
  public boolean areIntact(Manifest.TableBackup table, Verify how) throws IOException {
    List<Chunk> chunks = new ArrayList<>();
    table.regions().forEach(region -> chunks.addAll(region.chunks()));
    table.tracking().changes().forEach(changes -> chunks.add(changes.chunk()));
    int verifiers =
        storage.platform().fittingHeap(VERIFIER_BYTES, ParallelStorageRequests.REQUESTS);
    return areListed(chunks)
        && (how == Verify.size
            || !ParallelStorageRequests.map(storage, chunks, verifiers, this::isIntact)
                .contains(false));
  }

  /// Stores consecutive lines.
  ///
  /// @param first their first key, as in [Region#first]
  /// @param before the result of [#earlierRegions]
  Region store(String first, List<String> lines, Map<String, Region> before) throws IOException {
    byte[] text = BackupChunkReader.join(lines);
    String content = BackupStorage.sha256(text);
    Region known = before.get(first);
    List<Chunk> chunks = null;
    if (known != null && areListed(known.chunks())) {
      chunks = known.content().equals(content) ? reuse(known) : extend(known, lines, text.length);
    }
    if (chunks == null) {
      chunks = List.of(write(compress(text, known)));
    }
    return new Region(first, content, lines.size(), text.length, chunks);
  }

  /// Reproduces a damaged chunk of release 0.4.0 if possible, so that writing it repairs it.
  private byte[] compress(byte[] text, @Nullable Region known) throws IOException {
    if (known != null && damaged.contains(known.chunks().getFirst().file())) {
      byte[] original = ChunkCompression.ofFirstRelease(text);
      if (BackupStorage.sha256(original).equals(known.chunks().getFirst().digest())) {
        return original;
      }
    }
    return ChunkCompression.fast(text);
  }

  private boolean areListed(List<Chunk> chunks) {
    for (Chunk chunk : chunks) {
      if (condemned.contains(chunk.file())) {
        return false;
      }
      if (!chunk.matchesSize(sizes.get(chunk.file()))) {
        damaged.add(chunk.file());
        return false;
      }
    }
    return true;
  }

  /// Returns the chunks of a region with their sizes, or null if one is damaged.
  private @Nullable List<Chunk> reuse(Region known) throws IOException {
    List<Chunk> chunks = new ArrayList<>();
    for (Chunk chunk : known.chunks()) {
      if (!isIntact(chunk)) {
        return null;
      }
      chunks.add(new Chunk(chunk.digest(), Objects.requireNonNull(sizes.get(chunk.file()))));
    }
    return chunks;
  }

  /// Adds a chunk with the changes to a region. Returns null if it has to be rewritten instead.
  private @Nullable List<Chunk> extend(Region known, List<String> lines, int bytes)
      throws IOException {
    // Release 0.4.0 wrote regions that are too large to read in a small node. The first chunk
    // keeps that size when its region shrinks.
    long bytesMax = bytes + BackupRegionSplitter.BYTES_MAX / 2;
    if (CHUNKS_MAX.isReachedBy(known.chunks().size()) || known.bytes() > bytesMax) {
      return null;
    }
    List<String> before;
    try {
      before = reader.lines(known, bytesMax);
    } catch (BackupException | IOException _) {
      var _ = reuse(known); // Records which chunk is damaged, if any.
      return null;
    }
    known.chunks().forEach(chunk -> intact.add(chunk.file()));
    byte[] changes = BackupChunkReader.join(BackupChunkReader.changes(before, lines));
    List<Chunk> chunks = changes.length < bytes / CHANGED_PARTS_MAX.get() ? reuse(known) : null;
    if (chunks != null) {
      chunks.add(write(ChunkCompression.fast(changes)));
    }
    return chunks;
  }

  /// Verifies a chunk that is in the listing.
  private boolean isIntact(Chunk chunk) throws IOException {
    String file = chunk.file();
    if (intact.contains(file)) {
      return true;
    }
    boolean sizeSuffices = verify == Verify.size && chunk.bytes() != Chunk.UNKNOWN_SIZE;
    boolean isIntact =
        !damaged.contains(file)
            && chunk.matchesSize(sizes.get(file))
            && (sizeSuffices || isReadable(chunk));
    (isIntact ? intact : damaged).add(file);
    return isIntact;
  }

  /// A bad sector or an archived object is no reason to fail: the chunk is written again.
  private boolean isReadable(Chunk chunk) throws IOException {
    try {
      return reader.isIntact(chunk);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return false;
    }
  }

  /// Overwriting a damaged chunk of the same name also repairs the earlier backups that use it.
  public Chunk write(byte[] bytes) throws IOException {
    newChunkCheck.require(newChunks.incrementAndGet());
    Chunk chunk = new Chunk(storage.digest(bytes), bytes.length);
    for (int salt = 1; condemned.contains(chunk.file()); salt++) {
      // Another modification time in the gzip header gives the same content another name.
      ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(GZIP_TIME_OFFSET, salt);
      chunk = new Chunk(storage.digest(bytes), bytes.length);
    }
    if (!sizes.containsKey(chunk.file()) || !isIntact(chunk)) {
      storage.write(chunk.file(), bytes);
      intact.add(chunk.file());
      sizes.put(chunk.file(), chunk.bytes());
      storedBytes.addAndGet(bytes.length);
    }
    return chunk;
  }
}
