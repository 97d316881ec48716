package dev.gamut.node.statemachine;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.LostValue.Absence;
import dev.gamut.model.Markers;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Token;
import dev.gamut.storage.Store;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Records the latest write of each key whose value lost to a delete, or to a value that expires
/// earlier. Once tombstones are collected, nothing else shows that such a key was written again.
final class ConflictWatches {
  private static final int COUNT_MAX = 10_000;

  /// By a hash of the key.
  private final LatestRecords records;

  /// @param first the number of the first conflict log entry that it covers
  /// @param last the number of the last one
  private record Watch(long first, long last, Version latest) {
    Bytes encode() {
      ByteWriter out = new ByteWriter(48).varint(first).varint(last);
      latest.write(out);
      return out.take();
    }

    static Watch decode(Bytes record) {
      try {
        ByteReader in = new ByteReader(record);
        return new Watch(in.varint(), in.varint(), Version.read(in));
      } catch (MalformedException e) {
        throw new IllegalStateException("a watched key of the conflict log cannot be read", e);
      }
    }
  }

  ConflictWatches(PartitionDescriptor descriptor) {
    records = new LatestRecords(descriptor, "watched", COUNT_MAX);
  }

  private static long hash(Bytes encodedKey) {
    return Token.of(encodedKey) >>> 1;
  }

  private @Nullable Watch find(Bytes encodedKey) {
    Bytes record = records.last() == 0 ? null : records.all().get(hash(encodedKey));
    return record == null ? null : Watch.decode(record);
  }

  /// Watches the key of a new entry, if the entry needs that.
  void add(long number, LostValue value, Store.Batch batch) {
    if (Absence.of(value.lost()) == Absence.UNCHANGED) {
      Watch before =
          requireNonNullElse(find(value.place()), new Watch(number, number, value.winner()));
      records.put(
          hash(value.place()), new Watch(before.first(), number, before.latest()).encode(), batch);
    }
  }

  /// Records the writes in an item.
  void observe(Bytes encodedKey, Item item, Store.Batch batch) {
    Watch watch = find(encodedKey);
    if (watch == null) {
      return;
    }
    for (Item.Sibling latest : Markers.removeAll(item).latest().siblings()) {
      if (latest.version().compareTo(watch.latest()) > 0) {
        records.put(
            hash(encodedKey),
            new Watch(watch.first(), watch.last(), latest.version()).encode(),
            batch);
      }
    }
  }

  /// Returns what the absence of an entry's key implies.
  Absence absence(long number, LostValue value) {
    Watch watch = find(value.place());
    if (watch == null || number < watch.first()) {
      return Absence.UNKNOWN;
    }
    return watch.latest().compareTo(value.winner()) > 0 ? Absence.LATER_WRITE : Absence.UNCHANGED;
  }

  /// Stops watching the keys whose entries all have lower numbers.
  void dropBelow(long number, Store.Batch batch) {
    new TreeMap<>(records.all())
        .forEach(
            (hash, record) -> {
              if (Watch.decode(record).last() < number) {
                var _ = records.remove(hash, batch);
              }
            });
  }

  void load(Store store, Runnable done) {
    records.load(store, done);
  }
}
