package dev.gamut.redis.data;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/// A list with one item per element, and a tree for the order.
///
/// A tree entry is the number of the element's item and a checksum of its value, so that a search
/// reads only the items that probably match.
final class StoredList implements ListValue {
  private static final byte ELEMENT = 'e';

  private final CollectionElements elements;
  private final CountedTree order;

  StoredList(CollectionElements elements, long size) {
    this.elements = elements;
    this.order = new CountedTree(elements, 0, size);
  }

  private static Bytes name(Bytes entry) {
    return CollectionElements.name(ELEMENT, entry.slice(0, Long.BYTES));
  }

  private List<Bytes> values(List<Bytes> entries) {
    List<Bytes> names = entries.stream().map(StoredList::name).toList();
    elements.prefetch(names);
    return names.stream().map(name -> elements.require(name, ByteReader::rest)).toList();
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
  public List<Bytes> range(long from, long to) {
    return values(order.range(from, to));
  }

  @Override
  public void insert(long index, List<Bytes> values) {
    // At the head, inserting one at a time in reverse fills the pages.
    boolean isAtHead = index == 0 && size() > 0;
    long rank = index;
    for (Bytes value : isAtHead ? values.reversed() : values) {
      Bytes entry =
          Bytes.wrap(
              ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                  .putLong(elements.takeNumber())
                  .putInt(Crc32c.of(value))
                  .array());
      order.insert(isAtHead ? 0 : rank++, entry);
      elements.put(name(entry), value, true);
    }
  }

  @Override
  public void removeRange(long from, long to) {
    order.remove(from, to).forEach(entry -> elements.remove(name(entry)));
  }

  @Override
  public List<Long> indexesOf(Bytes value, long from, long to) {
    int checksum = Crc32c.of(value);
    List<Bytes> entries = order.range(from, to);
    List<Integer> candidates =
        IntStream.range(0, entries.size())
            .filter(
                i ->
                    ByteBuffer.wrap(entries.get(i).array())
                            .getInt(entries.get(i).offset() + Long.BYTES)
                        == checksum)
            .boxed()
            .toList();
    List<Bytes> found = values(candidates.stream().map(entries::get).toList());
    return IntStream.range(0, found.size())
        .filter(i -> found.get(i).equals(value))
        .mapToObj(i -> from + candidates.get(i))
        .toList();
  }
}
