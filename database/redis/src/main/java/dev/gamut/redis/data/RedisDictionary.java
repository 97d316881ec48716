package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields of a hash, or the members of a set, whose values are empty.
public sealed interface RedisDictionary permits InlineDictionary, StoredDictionary {
  /// Part of a dictionary.
  ///
  /// @param cursor where the next part starts; 0 at the end
  record Page(List<Map.Entry<Bytes, Bytes>> entries, long cursor) {}

  long size();

  /// Returns the value of a field, or null.
  @Nullable Bytes get(Bytes field);

  /// Sets a field, and returns whether it is new.
  boolean put(Bytes field, Bytes value);

  /// Removes a field, and returns whether it existed.
  boolean remove(Bytes field);

  /// Fetches the items of several fields at once.
  void prefetch(List<Bytes> fields);

  /// Returns all fields.
  List<Map.Entry<Bytes, Bytes>> entries();

  /// Returns about `count` fields from a cursor on. A field that exists throughout an iteration is
  /// returned at least once.
  Page scan(long cursor, int count);

  /// Returns at least `count` different fields to choose from at random, or all if there are fewer.
  List<Map.Entry<Bytes, Bytes>> sample(long count, RandomSource random);

  /// Returns the names of all fields.
  default List<Bytes> fields() {
    return entries().stream().map(Map.Entry::getKey).toList();
  }

  /// Returns whether a field exists.
  default boolean contains(Bytes field) {
    return get(field) != null;
  }
}
