package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Manifest.Piece;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.Concurrently;
import dev.gamut.backup.storage.Layout;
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

/// Stores the regions of one backup as [Chunks]. An existing piece is reused only after it has been
/// verified; otherwise the region is written again from the items just read. Thread-safe.
public final class ChunkWriter {
  /// A region is rewritten once its changes reach this fraction of its size.
  private static final Limit CHANGED_PARTS_MAX = new Limit("backup.region-divisor", 3, 1, 1);

  /// A region is rewritten once it has this many pieces.
  private static final Limit PIECES_MAX = new Limit("backup.region-chunks", 8, 2, 4);

  private static final int GZIP_TIME_OFFSET = 4;

  /// Verifying a chunk takes its size twice: encrypted and decrypted.
  private static final long VERIFIER_BYTES = 2 * RegionCutter.BYTES_MAX;

  /// How an existing piece is verified.
  public enum Verify {
    /// Read it and compare its SHA-256.
    checksum,
    /// Compare its size in the listing.
    size
  }

  /// Can stop a backup. Called from several threads.
  public interface Check {
    /// @param count the number of new pieces, including this one
    void require(long count) throws IOException;
  }

  private final BackupStorage storage;
  private final Chunks reader;
  private final Verify verify;
  private final Set<String> condemned;
  private final Map<String, Long> sizes = new ConcurrentHashMap<>();
  private final Map<String, Map<String, Region>> regionsByTable = new HashMap<>();
  private final KnownPartitions partitions;
  private final Set<String> intact = ConcurrentHashMap.newKeySet();
  private final Set<String> damaged = ConcurrentHashMap.newKeySet();
  private final AtomicLong storedBytes = new AtomicLong();
  private final AtomicLong newPieces = new AtomicLong();
  private volatile Check newPieceCheck = _ -> {};

  /// @param condemned files that a `prune` may delete at any time; see [Lease]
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
    this.partitions = new KnownPartitions(earlier);
    this.storage = storage;
    this.reader = new Chunks(storage);
    this.verify = verify;
    this.condemned = condemned;
    storage.scan(
        Layout.PIECES, "", BackupStorage.LAST, file -> sizes.put(file.name(), file.bytes()));
  }

  /// Sets a check that runs before each piece that no earlier backup has is added to this one.
  public void beforeEachNewPiece(Check check) {
    newPieceCheck = check;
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

  public KnownPartitions partitions() {
    return partitions;
  }

  /// Verifies the pieces of regions that are to be reused as they are.
  public boolean areIntact(List<Region> regions) throws IOException {
    for (Region region : regions) {
      if (!areListed(region.pieces()) || reuse(region) == null) {
        return false;
      }
    }
    return true;
  }

  /// Verifies the chunks of a table on which an incremental backup is to build.
  public boolean areIntact(Manifest.TableBackup table, Verify how) throws IOException {
    List<Piece> pieces = new ArrayList<>();
    table.regions().forEach(region -> pieces.addAll(region.pieces()));
    table.tracking().changes().forEach(changes -> pieces.add(changes.piece()));
    int verifiers = storage.platform().fittingHeap(VERIFIER_BYTES, Concurrently.REQUESTS);
    return areListed(pieces)
        && (how == Verify.size
            || !Concurrently.map(storage, pieces, verifiers, this::isIntact).contains(false));
  }

  /// Stores consecutive lines.
  ///
  /// @param first their first key, as in [Region#first]
  /// @param before the result of [#earlierRegions]
  Region store(String first, List<String> lines, Map<String, Region> before) throws IOException {
    byte[] text = Chunks.join(lines);
    String content = BackupStorage.sha256(text);
    Region known = before.get(first);
    List<Piece> pieces = null;
    if (known != null && areListed(known.pieces())) {
      pieces = known.content().equals(content) ? reuse(known) : extend(known, lines, text.length);
    }
    if (pieces == null) {
      pieces = List.of(write(compress(text, known)));
    }
    return new Region(first, content, lines.size(), text.length, pieces);
  }

  /// Reproduces a damaged piece of release 0.4.0 if possible, so that writing it repairs it.
  private byte[] compress(byte[] text, @Nullable Region known) throws IOException {
    if (known != null && damaged.contains(known.pieces().getFirst().file())) {
      byte[] original = Compression.ofFirstRelease(text);
      if (BackupStorage.sha256(original).equals(known.pieces().getFirst().digest())) {
        return original;
      }
    }
    return Compression.fast(text);
  }

  private boolean areListed(List<Piece> pieces) {
    for (Piece piece : pieces) {
      if (condemned.contains(piece.file())) {
        return false;
      }
      if (!piece.matchesSize(sizes.get(piece.file()))) {
        damaged.add(piece.file());
        return false;
      }
    }
    return true;
  }

  /// Returns the pieces of a region with their sizes, or null if one is damaged.
  private @Nullable List<Piece> reuse(Region known) throws IOException {
    List<Piece> pieces = new ArrayList<>();
    for (Piece piece : known.pieces()) {
      if (!isIntact(piece)) {
        return null;
      }
      pieces.add(new Piece(piece.digest(), Objects.requireNonNull(sizes.get(piece.file()))));
    }
    return pieces;
  }

  /// Adds a piece with the changes to a region. Returns null if it has to be rewritten instead.
  private @Nullable List<Piece> extend(Region known, List<String> lines, int bytes)
      throws IOException {
    // Release 0.4.0 wrote regions that are too large to read in a small node. The first piece
    // keeps that size when its region shrinks.
    long bytesMax = bytes + RegionCutter.BYTES_MAX / 2;
    if (PIECES_MAX.isReachedBy(known.pieces().size()) || known.bytes() > bytesMax) {
      return null;
    }
    List<String> before;
    try {
      before = reader.lines(known, bytesMax);
    } catch (BackupException | IOException _) {
      var _ = reuse(known); // Records which piece is damaged, if any.
      return null;
    }
    known.pieces().forEach(piece -> intact.add(piece.file()));
    byte[] changes = Chunks.join(Chunks.changes(before, lines));
    List<Piece> pieces = changes.length < bytes / CHANGED_PARTS_MAX.get() ? reuse(known) : null;
    if (pieces != null) {
      pieces.add(write(Compression.fast(changes)));
    }
    return pieces;
  }

  /// Verifies a piece that is in the listing.
  private boolean isIntact(Piece piece) throws IOException {
    String file = piece.file();
    if (intact.contains(file)) {
      return true;
    }
    boolean sizeSuffices = verify == Verify.size && piece.bytes() != Piece.UNKNOWN_SIZE;
    boolean isIntact =
        !damaged.contains(file)
            && piece.matchesSize(sizes.get(file))
            && (sizeSuffices || isReadable(piece));
    (isIntact ? intact : damaged).add(file);
    return isIntact;
  }

  /// A bad sector or an archived object is no reason to fail: the piece is written again.
  private boolean isReadable(Piece piece) throws IOException {
    try {
      return reader.isIntact(piece);
    } catch (IOException e) {
      if (Thread.currentThread().isInterrupted()) {
        throw e;
      }
      return false;
    }
  }

  /// Overwriting a damaged piece of the same name also repairs the earlier backups that use it.
  public Piece write(byte[] bytes) throws IOException {
    newPieceCheck.require(newPieces.incrementAndGet());
    Piece piece = new Piece(storage.digest(bytes), bytes.length);
    for (int salt = 1; condemned.contains(piece.file()); salt++) {
      // Another modification time in the gzip header gives the same content another name.
      ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(GZIP_TIME_OFFSET, salt);
      piece = new Piece(storage.digest(bytes), bytes.length);
    }
    if (!sizes.containsKey(piece.file()) || !isIntact(piece)) {
      storage.write(piece.file(), bytes);
      intact.add(piece.file());
      sizes.put(piece.file(), piece.bytes());
      storedBytes.addAndGet(bytes.length);
    }
    return piece;
  }
}
