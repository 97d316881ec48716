package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sorted set. Ranks count from 0 in the order of [ScoredMember#ORDER].
public sealed interface SortedSetValue extends RedisValue permits InlineSortedSet, StoredSortedSet {
  /// Returns a sorted set with these members.
  static SortedSetValue of(Collection<ScoredMember> all) {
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
  void put(ScoredMember scored);

  /// Removes a member, and returns whether it existed.
  boolean remove(Bytes member);

  /// Returns the number of members that sort before this one.
  long rank(ScoredMember scored);

  /// Returns the number of members with a lower score, or also the same if `isInclusive`.
  long countBelow(double score, boolean isInclusive);

  /// Returns the number of members with lower bytes, or also the same if `isInclusive`. All scores
  /// must be equal.
  long countBelow(Bytes member, boolean isInclusive);

  /// Returns the members from one rank to before another.
  List<ScoredMember> range(long from, long to);

  /// Removes the members from one rank to before another.
  void removeRange(long from, long to);

  /// Fetches at once what reading these members needs.
  void prefetch(List<Bytes> members);

  /// Fetches at once what adding or removing these members needs.
  void prefetchForUpdate(List<Bytes> members, List<ScoredMember> added);

  /// Returns about `count` members from a cursor on, with their scores as text.
  RedisDictionary.Page scan(long cursor, int count);

  /// Returns all members in order.
  default List<ScoredMember> all() {
    return range(0, size());
  }

  @Override
  default RedisValue copyTo(CollectionElements target) {
    return StoredSortedSet.copyOf(all(), target);
  }
}
