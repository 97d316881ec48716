package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// A list that is stored in one document.
final class InlineList implements ListValue {
  private final List<Bytes> values = new ArrayList<>();
  private long bytes;

  @Override
  public long size() {
    return values.size();
  }

  @Override
  public List<Bytes> range(long from, long to) {
    return from < to ? List.copyOf(values.subList((int) from, (int) to)) : List.of();
  }

  @Override
  public void insert(long index, List<Bytes> added) {
    values.addAll((int) index, added);
    added.forEach(each -> bytes += each.length());
  }

  @Override
  public void removeRange(long from, long to) {
    List<Bytes> removed = values.subList((int) from, (int) to);
    removed.forEach(each -> bytes -= each.length());
    removed.clear();
  }

  @Override
  public List<Long> indexesOf(Bytes value, long from, long to) {
    return LongStream.range(from, to)
        .filter(i -> values.get((int) i).equals(value))
        .boxed()
        .toList();
  }

  @Override
  public long inlineBytes() {
    return bytes;
  }
}
