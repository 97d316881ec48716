package dev.gamut.rocksdb;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.rocksdb.RocksDeletedSpans.Region;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Preserves a store's [RocksDeletedSpans] across restarts. Thread-safe.
///
///     file    = format u8 = 1 · regions LEB128 · region…
///     region  = from bytes · to bytes · count LEB128       2^63 − 1 if every key was deleted
///
/// The file only determines what is compacted, so it needs neither a checksum nor a sync, and
/// failing to read or write it is not an error of the store.
final class RocksDeletedSpansFile {
  static final String NAME = "DELETIONS";

  private static final Logger LOG = LoggerFactory.getLogger(RocksDeletedSpansFile.class);
  private static final int FORMAT = 1;
  private static final int REGION_SIZE_MIN = 3;

  private final Path path;
  private List<Region> saved = List.of();

  RocksDeletedSpansFile(Path directory) {
    path = directory.resolve(NAME);
  }

  synchronized List<Region> load() {
    try {
      saved = decode(Bytes.wrap(Files.readAllBytes(path)));
    } catch (NoSuchFileException _) {
      saved = List.of();
    } catch (IOException | MalformedException e) {
      warn(e);
    }
    return saved;
  }

  synchronized void save(RocksDeletedSpans deletions) {
    List<Region> regions = deletions.all();
    if (regions.equals(saved)) {
      return;
    }
    Path next = path.resolveSibling(NAME + ".new");
    try {
      Files.write(next, encode(regions).toByteArray());
      Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
      saved = regions;
    } catch (IOException e) {
      warn(e);
    }
  }

  private void warn(Exception e) {
    LOG.warn(LogLine.of("deleted-ranges-kept", "reason", path + ": " + e.getMessage()));
  }

  static Bytes encode(List<Region> regions) {
    ByteWriter out = new ByteWriter().u8(FORMAT);
    return out.list(
            regions,
            each -> out.bytes(each.span().from()).bytes(each.span().to()).varint(each.count()))
        .take();
  }

  static List<Region> decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != FORMAT) {
      throw new MalformedException("unknown format");
    }
    List<Region> regions =
        in.list(REGION_SIZE_MIN, _ -> new Region(new Span(in.bytes(), in.bytes()), in.varint()));
    in.finish();
    for (Region region : regions) {
      if (region.count() <= 0 || region.span().from().compareTo(region.span().to()) >= 0) {
        throw new MalformedException("empty region");
      }
    }
    return regions;
  }
}
