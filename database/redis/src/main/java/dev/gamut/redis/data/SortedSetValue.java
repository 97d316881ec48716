package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sorted set. Ranks count from 0 in the order of [Scored#ORDER].
public sealed interface SortedSetValue extends RedisValue permits InlineSortedSet, StoredSortedSet {
  /// Returns a sorted set with these members.
  static SortedSetValue of(Collection<Scored> all) {
    SortedSetValue set = new InlineSortedSet();
    all.forEach(set::put);
    return set;
  }

  @Override
  default String type() {
    return "zset";
  }

  /// Returns the score of a member, or null.
  @Nullable Double score(Bytes member);

  /// Adds a member, or changes its score.
  void put(Scored scored);

  /// Removes a member, and returns whether it existed.
  boolean remove(Bytes member);

  /// Returns the number of members that sort before this one.
  long rank(Scored scored);

  /// Returns the number of members with a lower score, or also the same if `isInclusive`.
  long countBelow(double score, boolean isInclusive);

  /// Returns the number of members with lower bytes, or also the same if `isInclusive`. All scores
  /// must be equal.
  long countBelow(Bytes member, boolean isInclusive);

  /// Returns the members from one rank to before another.
  List<Scored> range(long from, long to);

  /// Removes the members from one rank to before another.
  void removeRange(long from, long to);

  /// Fetches at once what reading these members needs.
  void prefetch(List<Bytes> members);

  /// Fetches at once what adding or removing these members needs.
  void prefetchForUpdate(List<Bytes> members, List<Scored> added);

  /// Returns about `count` members from a cursor on, with their scores as text.
  Dictionary.Page scan(long cursor, int count);

  /// Returns all members in order.
  default List<Scored> all() {
    return range(0, size());
  }

  @Override
  default RedisValue copyTo(Elements target) {
    return StoredSortedSet.copyOf(all(), target);
  }
}
