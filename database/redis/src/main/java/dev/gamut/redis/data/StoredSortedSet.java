package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.RedisNumbers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A sorted set with one item per member, which holds its score, and a tree for the order.
///
/// A tree entry is the score followed by the member. A long member is abbreviated to a prefix and
/// its digest, and is read from its item only when a comparison or a reply needs it.
final class StoredSortedSet implements SortedSetValue {
  private static final int PREFIX_SIZE = 32;

  /// Members of at least this size are abbreviated, to exactly this size.
  private static final int ABBREVIATED_SIZE = PREFIX_SIZE + StoredDictionary.DIGEST_SIZE;

  private final CollectionElements elements;
  private final StoredDictionary members;
  private final CountedTree order;

  StoredSortedSet(CollectionElements elements, long size) {
    this.elements = elements;
    this.members = new StoredDictionary(elements, size);
    this.order = new CountedTree(elements, 0, size);
  }

  static StoredSortedSet copyOf(List<ScoredMember> sorted, CollectionElements target) {
    var _ = target.takeNumber();
    StoredSortedSet copy = new StoredSortedSet(target, 0);
    for (ScoredMember each : sorted) {
      copy.members.put(each.member(), bytes(each.score()));
      copy.order.insert(copy.order.size(), entry(each));
    }
    return copy;
  }

  private static Bytes bytes(double score) {
    return Bytes.wrap(ByteBuffer.allocate(Double.BYTES).putDouble(score).array());
  }

  private static double scoreOf(Bytes entry) {
    return ByteBuffer.wrap(entry.array()).getDouble(entry.offset());
  }

  private static Bytes entry(ScoredMember scored) {
    Bytes member = scored.member();
    return Bytes.concat(
        bytes(scored.score()),
        member.length() < ABBREVIATED_SIZE
            ? member
            : Bytes.concat(member.slice(0, PREFIX_SIZE), StoredDictionary.digest(member)));
  }

  private static boolean isAbbreviated(Bytes entry) {
    return entry.length() == Double.BYTES + ABBREVIATED_SIZE;
  }

  private static Bytes digestOf(Bytes entry) {
    return isAbbreviated(entry)
        ? entry.slice(Double.BYTES + PREFIX_SIZE, entry.length())
        : StoredDictionary.digest(entry.slice(Double.BYTES, entry.length()));
  }

  private Bytes memberOf(Bytes entry) {
    return isAbbreviated(entry)
        ? members.fieldOf(digestOf(entry))
        : entry.slice(Double.BYTES, entry.length());
  }

  private int compareMember(Bytes entry, Bytes member) {
    if (isAbbreviated(entry)) {
      Bytes prefix = entry.slice(Double.BYTES, Double.BYTES + PREFIX_SIZE);
      if (!member.startsWith(prefix)) {
        return prefix.compareTo(member);
      }
    }
    return memberOf(entry).compareTo(member);
  }

  private Predicate<Bytes> isBefore(ScoredMember scored) {
    return entry ->
        scoreOf(entry) == scored.score()
            ? compareMember(entry, scored.member()) < 0
            : scoreOf(entry) < scored.score();
  }

  @Override
  public CollectionElements elements() {
    return elements;
  }

  @Override
  public long size() {
    return order.size();
  }

  @Override
  public @Nullable Double score(Bytes member) {
    Bytes score = members.get(member);
    return score == null ? null : scoreOf(score);
  }

  @Override
  public void put(ScoredMember scored) {
    var _ = remove(scored.member());
    order.insert(rank(scored), entry(scored));
    members.put(scored.member(), bytes(scored.score()));
  }

  @Override
  public boolean remove(Bytes member) {
    Double score = score(member);
    if (score != null) {
      long rank = rank(new ScoredMember(member, score));
      removeRange(rank, rank + 1);
    }
    return score != null;
  }

  @Override
  public long rank(ScoredMember scored) {
    return order.countBelow(isBefore(scored));
  }

  @Override
  public long countBelow(double score, boolean isInclusive) {
    return order.countBelow(
        entry -> isInclusive ? scoreOf(entry) <= score : scoreOf(entry) < score);
  }

  @Override
  public long countBelow(Bytes member, boolean isInclusive) {
    return order.countBelow(entry -> compareMember(entry, member) < (isInclusive ? 1 : 0));
  }

  @Override
  public List<ScoredMember> range(long from, long to) {
    List<Bytes> entries = order.range(from, to);
    members.prefetchDigests(
        entries.stream()
            .filter(StoredSortedSet::isAbbreviated)
            .map(StoredSortedSet::digestOf)
            .toList());
    return entries.stream()
        .map(entry -> new ScoredMember(memberOf(entry), scoreOf(entry)))
        .toList();
  }

  @Override
  public void removeRange(long from, long to) {
    order.remove(from, to).forEach(entry -> members.removeExisting(digestOf(entry)));
  }

  @Override
  public void prefetch(List<Bytes> wanted) {
    members.prefetch(wanted);
  }

  @Override
  public void prefetchForUpdate(List<Bytes> wanted, List<ScoredMember> added) {
    members.prefetch(wanted);
    List<Predicate<Bytes>> searches = new ArrayList<>();
    added.forEach(each -> searches.add(isBefore(each)));
    for (Bytes member : wanted) {
      Double score = score(member);
      if (score != null) {
        searches.add(isBefore(new ScoredMember(member, score)));
      }
    }
    order.prefetch(searches);
  }

  @Override
  public RedisDictionary.Page scan(long cursor, int count) {
    RedisDictionary.Page page = members.scan(cursor, count);
    return new RedisDictionary.Page(
        page.entries().stream()
            .map(
                each ->
                    Map.entry(
                        each.getKey(), Bytes.utf8(RedisNumbers.text(scoreOf(each.getValue())))))
            .toList(),
        page.cursor());
  }
}
