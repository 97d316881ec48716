package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import java.util.List;

/// A list. Indexes count from 0 at the head.
public sealed interface ListValue extends RedisValue permits InlineList, StoredList {
  /// Returns a list with these elements.
  static ListValue of(List<Bytes> all) {
    ListValue list = new InlineList();
    list.insert(0, all);
    return list;
  }

  @Override
  default String type() {
    return "list";
  }

  /// Returns the elements from one index to before another.
  List<Bytes> range(long from, long to);

  /// Inserts elements so that the first has this index.
  void insert(long index, List<Bytes> values);

  /// Removes the elements from one index to before another.
  void removeRange(long from, long to);

  /// Returns the indexes of the elements that equal a value, among those from one index to before
  /// another, in ascending order.
  List<Long> indexesOf(Bytes value, long from, long to);

  @Override
  default RedisValue copyTo(CollectionElements target) {
    StoredList copy = new StoredList(target, 0);
    var _ = target.takeNumber();
    copy.insert(0, range(0, size()));
    return copy;
  }
}
