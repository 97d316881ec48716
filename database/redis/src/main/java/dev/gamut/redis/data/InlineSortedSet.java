package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.RedisNumbers;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A sorted set that is stored in one document. The document is in order, so that sorting it again
/// takes one pass.
final class InlineSortedSet implements SortedSetValue {
  private final Map<Bytes, Double> scores = new LinkedHashMap<>();
  private long bytes;

  /// Null after a change, until the order is needed.
  private @Nullable List<ScoredMember> sorted;

  private List<ScoredMember> sorted() {
    if (sorted == null) {
      sorted =
          scores.entrySet().stream()
              .map(each -> new ScoredMember(each.getKey(), each.getValue()))
              .sorted(ScoredMember.ORDER)
              .toList();
    }
    return sorted;
  }

  @Override
  public long size() {
    return scores.size();
  }

  @Override
  public @Nullable Double score(Bytes member) {
    return scores.get(member);
  }

  @Override
  public void put(ScoredMember scored) {
    bytes += scores.put(scored.member(), scored.score()) == null ? scored.member().length() : 0;
    sorted = null;
  }

  @Override
  public boolean remove(Bytes member) {
    sorted = null;
    boolean wasMember = scores.remove(member) != null;
    bytes -= wasMember ? member.length() : 0;
    return wasMember;
  }

  @Override
  public long rank(ScoredMember scored) {
    return TreePage.countBelow(sorted(), each -> ScoredMember.ORDER.compare(each, scored) < 0);
  }

  @Override
  public long countBelow(double score, boolean isInclusive) {
    return TreePage.countBelow(
        sorted(), each -> isInclusive ? each.score() <= score : each.score() < score);
  }

  @Override
  public long countBelow(Bytes member, boolean isInclusive) {
    return TreePage.countBelow(
        sorted(), each -> each.member().compareTo(member) < (isInclusive ? 1 : 0));
  }

  @Override
  public List<ScoredMember> range(long from, long to) {
    return from < to ? sorted().subList((int) from, (int) to) : List.of();
  }

  @Override
  public void removeRange(long from, long to) {
    range(from, to).forEach(each -> remove(each.member()));
  }

  @Override
  public void prefetch(List<Bytes> members) {}

  @Override
  public void prefetchForUpdate(List<Bytes> members, List<ScoredMember> added) {}

  @Override
  public RedisDictionary.Page scan(long cursor, int count) {
    return new RedisDictionary.Page(
        sorted().stream()
            .map(each -> Map.entry(each.member(), Bytes.utf8(RedisNumbers.text(each.score()))))
            .toList(),
        0);
  }

  @Override
  public long inlineBytes() {
    return bytes;
  }

  @Override
  public boolean fitsInline(int countMax, int bytesMax) {
    return size() <= countMax && bytes + size() * Double.BYTES <= bytesMax;
  }
}
