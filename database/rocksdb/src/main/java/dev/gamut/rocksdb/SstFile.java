package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/// Describes one SST file of a store.
///
/// @param mayHaveRangeDeletions also true if the file has just been created and its properties are
///   unknown
record SstFile(
    int level,
    Span keys,
    long bytes,
    long puts,
    long deletes,
    boolean mayHaveRangeDeletions,
    boolean isBeingCompacted) {

  /// Lists the current files. May read from the disk.
  static List<SstFile> list(RocksDB database) throws RocksDBException {
    // The slow call comes first: a compaction during it must not outdate the levels.
    Map<String, TableProperties> properties = database.getPropertiesOfAllTables();
    List<LiveFileMetaData> live = database.getLiveFilesMetaData();
    List<SstFile> files = new ArrayList<>();
    for (LiveFileMetaData file : live) {
      Span keys =
          new Span(Bytes.wrap(file.smallestKey()), Bytes.wrap(file.largestKey()).successor());
      TableProperties of = properties.get(file.path() + file.fileName());
      long deletes = of == null ? 0 : of.getNumDeletions();
      long puts = of == null ? 0 : of.getNumEntries() - deletes;
      boolean ranges = of == null || of.getNumRangeDeletions() > 0;
      files.add(
          new SstFile(
              file.level(), keys, file.size(), puts, deletes, ranges, file.beingCompacted()));
    }
    return files;
  }

  boolean overlaps(Span span) {
    return keys.meets(span.from(), span.to());
  }

  boolean isInside(Span span) {
    return span.hull(keys).equals(span);
  }
}
