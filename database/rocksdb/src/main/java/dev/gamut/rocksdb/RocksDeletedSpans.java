package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.storage.Store.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Records where keys were deleted, until their space is reclaimed. Thread-safe.
///
/// Point deletes are counted for each key prefix of [#PREFIX_LENGTH] bytes, which in a node's store
/// identifies one key space of one table. Entries with the same prefix have similar sizes.
final class RocksDeletedSpans {
  private static final int PREFIX_LENGTH = 6;

  /// A span in which `count` keys were deleted.
  record Region(Span span, long count) {
    /// The count of a span in which every key was deleted.
    static final long ALL = Long.MAX_VALUE;

    boolean isEmptied() {
      return count == ALL;
    }

    Region plus(Region other) {
      return new Region(span.hull(other.span), count + other.count);
    }
  }

  /// What a round of reclamation works on.
  ///
  /// @param deletes since the previous round
  record Round(List<Region> regions, long deletes) {}

  private final TreeMap<Bytes, Region> byPrefix = new TreeMap<>();
  private List<Span> emptied = List.of();
  private List<Region> inRound = List.of();
  private long deletesSinceRound;

  RocksDeletedSpans(List<Region> saved) {
    saved.forEach(this::add);
  }

  /// Records the deletes of a batch, and returns whether it has any.
  boolean record(Batch batch) {
    List<Bytes> keys = new ArrayList<>();
    boolean found = false;
    for (Batch.Change change : batch.changes()) {
      Bytes key = change.key();
      Bytes end = change.end();
      if (end != null && key.compareTo(end) < 0) {
        recordEmptied(new Span(key.copy(), end.copy()));
        found = true;
      } else if (end == null && change.value() == null) {
        if (!keys.isEmpty() && !prefix(key).equals(prefix(keys.getLast()))) {
          recordKeys(keys);
          keys.clear();
        }
        keys.add(key);
        found = true;
      }
    }
    if (!keys.isEmpty()) {
      recordKeys(keys);
    }
    return found;
  }

  synchronized void recordEmptied(Span span) {
    add(new Region(span, Region.ALL));
  }

  private synchronized void recordKeys(List<Bytes> keys) {
    Bytes first = keys.stream().min(Bytes::compareTo).orElseThrow();
    Bytes last = keys.stream().max(Bytes::compareTo).orElseThrow();
    add(new Region(new Span(first.copy(), last.successor()), keys.size()));
    deletesSinceRound += keys.size();
  }

  private void add(Region region) {
    if (region.isEmptied()) {
      List<Span> all = new ArrayList<>(emptied);
      all.add(region.span());
      emptied = RepairLostKeys.union(all);
    } else {
      byPrefix.merge(prefix(region.span().from()), region, Region::plus);
    }
  }

  private static Bytes prefix(Bytes key) {
    return key.slice(0, Math.min(PREFIX_LENGTH, key.length()));
  }

  /// Hands all regions to a round. Later deletes start new regions.
  synchronized Round beginRound() {
    Round round = new Round(all(), deletesSinceRound);
    inRound = round.regions();
    byPrefix.clear();
    emptied = List.of();
    deletesSinceRound = 0;
    return round;
  }

  /// Takes back the regions that a round has not reclaimed.
  synchronized void endRound(List<Region> remaining) {
    inRound = List.of();
    remaining.forEach(this::add);
  }

  /// Returns all regions, including those of a running round.
  synchronized List<Region> all() {
    List<Region> all = new ArrayList<>(inRound);
    all.addAll(byPrefix.values());
    emptied.forEach(span -> all.add(new Region(span, Region.ALL)));
    return all;
  }
}
