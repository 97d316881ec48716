package dev.gamut.redis.data;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.wire.RedisItems;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A dictionary with one item per field. An item is named by the digest of its field, because a
/// field can be longer than a key. The leading bits of a digest are also a scan cursor.
final class StoredDictionary implements RedisDictionary {
  static final int DIGEST_SIZE = 16;

  private static final byte FIELD = 'f';
  private static final Bytes FIRST = CollectionElements.name(FIELD, Bytes.EMPTY);
  private static final Limit SAMPLE_COUNT_MIN = new Limit("redis.sample-count", 16, 1, 3);

  /// A cursor has as many bits as a JavaScript number holds.
  private static final int CURSOR_SHIFT = Long.SIZE - 53;

  private final CollectionElements elements;
  private long size;

  StoredDictionary(CollectionElements elements, long size) {
    this.elements = elements;
    this.size = size;
  }

  static StoredDictionary copyOf(RedisDictionary other, CollectionElements elements) {
    StoredDictionary copy = new StoredDictionary(elements, 0);
    other.entries().forEach(each -> copy.put(each.getKey(), each.getValue()));
    return copy;
  }

  CollectionElements elements() {
    return elements;
  }

  static Bytes digest(Bytes field) {
    return RedisItems.digest(field, DIGEST_SIZE);
  }

  private static Bytes name(Bytes field) {
    return CollectionElements.name(FIELD, digest(field));
  }

  private static Map.Entry<Bytes, Bytes> read(ByteReader in) throws MalformedException {
    return Map.entry(in.bytes(), in.rest());
  }

  @Override
  public long size() {
    return size;
  }

  @Override
  public @Nullable Bytes get(Bytes field) {
    Bytes item = elements.get(name(field));
    return item == null ? null : elements.decode(item, StoredDictionary::read).getValue();
  }

  /// Returns the field that has a digest. It must exist.
  Bytes fieldOf(Bytes digest) {
    return elements.require(CollectionElements.name(FIELD, digest), ByteReader::bytes);
  }

  @Override
  public boolean put(Bytes field, Bytes value) {
    Bytes name = name(field);
    boolean isNew = elements.get(name) == null;
    elements.put(
        name,
        new ByteWriter(field.length() + value.length() + 4).bytes(field).raw(value).take(),
        isNew);
    size += isNew ? 1 : 0;
    return isNew;
  }

  @Override
  public boolean remove(Bytes field) {
    Bytes name = name(field);
    boolean exists = elements.get(name) != null;
    if (exists) {
      removeExisting(name.slice(1, name.length()));
    }
    return exists;
  }

  /// Removes the field that has a digest, without reading it. It must exist.
  void removeExisting(Bytes digest) {
    elements.remove(CollectionElements.name(FIELD, digest));
    size--;
  }

  @Override
  public void prefetch(List<Bytes> fields) {
    if (fields.size() > 1) {
      prefetchDigests(fields.stream().map(StoredDictionary::digest).toList());
    }
  }

  void prefetchDigests(List<Bytes> digests) {
    elements.prefetch(digests.stream().map(each -> CollectionElements.name(FIELD, each)).toList());
  }

  private List<Map.Entry<Bytes, Bytes>> decode(List<Map.Entry<Bytes, Bytes>> items) {
    return items.stream()
        .map(item -> elements.decode(item.getValue(), StoredDictionary::read))
        .toList();
  }

  @Override
  public List<Map.Entry<Bytes, Bytes>> entries() {
    List<Map.Entry<Bytes, Bytes>> items =
        elements.scan(FIRST, Math.clamp(size + 1, 1, Integer.MAX_VALUE));
    if (items.size() != size) {
      throw new CollectionElements.Inconsistent(
          items.size() > size
              ? "it has more than its " + size + " elements"
              : "it has " + items.size() + " of " + size + " elements");
    }
    return decode(items);
  }

  private static long cursor(Map.Entry<Bytes, Bytes> item) {
    Bytes name = item.getKey();
    return ByteBuffer.wrap(name.array()).getLong(name.offset() + 1) >>> CURSOR_SHIFT;
  }

  @Override
  public Page scan(long cursor, int count) {
    List<Map.Entry<Bytes, Bytes>> items =
        elements.scan(CollectionElements.name(FIELD, cursor << CURSOR_SHIFT), count + 1);
    if (items.size() <= count) {
      return new Page(decode(items), 0);
    }
    long next = cursor(items.getLast());
    return next > cursor
        ? new Page(decode(items.subList(0, count)), next)
        : scan(cursor, 2 * count);
  }

  /// Digests are pseudorandom, so neighbors in their order are a random selection.
  @Override
  public List<Map.Entry<Bytes, Bytes>> sample(long count, RandomSource random) {
    int wanted =
        (int) Math.min(size, Math.clamp(count, SAMPLE_COUNT_MIN.getInt(), Integer.MAX_VALUE));
    List<Map.Entry<Bytes, Bytes>> items =
        new ArrayList<>(elements.scan(CollectionElements.name(FIELD, random.nextLong()), wanted));
    items.addAll(elements.scan(FIRST, wanted - items.size()));
    return decode(items);
  }
}
