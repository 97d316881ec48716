package dev.gamut.redis.data;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.redis.protocol.AttemptAborted;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The items of one large collection, with the changes of the current attempt. An item's name is a
/// type letter followed by bytes. Every change also rewrites the collection's header, so the
/// header's version covers all of them.
public final class CollectionElements {
  private static final byte PAGE = 'p';

  private final RedisKeyspace keys;
  private final long id;
  private final String prefix;

  /// The key whose header was read; null for a collection that this attempt has created.
  private final @Nullable Bytes owner;

  private final NavigableMap<Bytes, Change> changes = new TreeMap<>();
  private final Map<Long, TreePage> pages = new LinkedHashMap<>();
  private long nextNumber;

  /// @param value null if the item is deleted
  /// @param isFresh whether the item is known not to be stored
  private record Change(@Nullable Bytes value, boolean isFresh) {}

  /// A collection's items contradict its header: they have changed since it was read, or are
  /// damaged. It is an [Error], so that `pcall` in a script does not catch it.
  public static final class Inconsistent extends Error {
    Inconsistent(String message) {
      super(message);
    }
  }

  CollectionElements(RedisKeyspace keys, long id, @Nullable Bytes owner, long nextNumber) {
    this.keys = keys;
    this.id = id;
    this.prefix = RedisInternalKeys.elementsOf(id);
    this.owner = owner;
    this.nextNumber = nextNumber;
  }

  long id() {
    return id;
  }

  long nextNumber() {
    return nextNumber;
  }

  /// Returns a number that no page or list element of this collection has had.
  long takeNumber() {
    return nextNumber++;
  }

  int pageCount() {
    return keys.database().layout().pageCount();
  }

  boolean isOwnedBy(Bytes key) {
    return key.equals(owner);
  }

  static Bytes name(int type, long number) {
    return new ByteWriter(9).u8(type).i64(Long.reverseBytes(number)).take();
  }

  static Bytes name(int type, Bytes rest) {
    return new ByteWriter(1 + rest.length()).u8(type).raw(rest).take();
  }

  private Key key(Bytes name) {
    return RedisInternalKeys.of(prefix + (char) name.get(0) + name.slice(1, name.length()).toHex());
  }

  @Nullable Bytes get(Bytes name) {
    Change change = changes.get(name);
    if (change != null || owner == null) {
      return change == null ? null : change.value();
    }
    requireExecutor();
    Item.Sibling item = keys.fetch(key(name));
    return item == null ? null : item.value().bytes();
  }

  /// Aborts rather than fails, because a command may have changed other keys already.
  private void requireExecutor() {
    String restriction = keys.database().restriction();
    if (restriction != null && !restriction.equals(RedisDatabaseInfo.CHANGING)) {
      throw new AttemptAborted("uses a large collection, so " + restriction);
    }
    keys.requireExecutor("a large collection");
  }

  /// Decodes an item that must exist.
  <T> T require(Bytes name, ByteReader.Element<T> decoder) {
    Bytes value = get(name);
    if (value == null) {
      throw new Inconsistent("item " + key(name).sortKey().toUtf8() + " is missing");
    }
    return decode(value, decoder);
  }

  <T> T decode(Bytes value, ByteReader.Element<T> decoder) {
    try {
      return decoder.read(new ByteReader(value));
    } catch (MalformedException e) {
      throw new Inconsistent("an item under " + prefix + " is malformed: " + e.getMessage());
    }
  }

  void prefetch(List<Bytes> names) {
    if (owner != null && names.size() > 1) {
      requireExecutor();
      keys.source()
          .prefetch(
              names.stream().filter(name -> !changes.containsKey(name)).map(this::key).toList());
    }
  }

  /// @param isNew whether the collection has no such item
  void put(Bytes name, Bytes value, boolean isNew) {
    keys.requireFits(value.length());
    Change before = changes.get(name);
    changes.put(name, new Change(value, before == null ? isNew : before.isFresh()));
    keys.charge(RedisKeyspace.ITEM_OVERHEAD + value.length());
  }

  void remove(Bytes name) {
    Change before = changes.get(name);
    if (before != null && before.isFresh()) {
      changes.remove(name);
    } else {
      changes.put(name, new Change(null, false));
      keys.charge(RedisKeyspace.ITEM_OVERHEAD);
    }
  }

  /// Returns up to `count` items of one type, from a name on, in the order of their names. There
  /// are fewer only at the end.
  List<Map.Entry<Bytes, Bytes>> scan(Bytes from, int count) {
    List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
    Bytes end = Bytes.wrap(new byte[] {(byte) (from.get(0) + 1)});
    for (Bytes next = from; found.size() < count && !next.equals(end); ) {
      NavigableMap<Bytes, Bytes> merged = stored(next, count - found.size());
      Bytes until = merged.isEmpty() ? end : merged.lastKey().successor();
      changes
          .subMap(next, until)
          .forEach((name, change) -> merged.compute(name, (_, _) -> change.value()));
      found.addAll(merged.entrySet());
      next = until;
    }
    return found.subList(0, Math.min(count, found.size()));
  }

  private NavigableMap<Bytes, Bytes> stored(Bytes from, int count) {
    NavigableMap<Bytes, Bytes> found = new TreeMap<>();
    if (owner == null) {
      return found;
    }
    requireExecutor();
    String ofType = prefix + (char) from.get(0);
    for (Reply.Row row : keys.source().scanInternal(ofType, key(from).sortKey(), count).rows()) {
      Bytes value = row.item().single().value().bytes();
      keys.charge(RedisKeyspace.ITEM_OVERHEAD + value.length());
      String digits = row.key().sortKey().toUtf8().substring(ofType.length());
      found.put(name(from.get(0), Bytes.wrap(HexFormat.of().parseHex(digits))), value);
    }
    return found;
  }

  TreePage page(long number) {
    TreePage page = pages.get(number);
    if (page == null) {
      page = require(name(PAGE, number), in -> TreePage.read(number, in));
      pages.put(number, page);
      keys.charge((long) page.entries.size() * 28);
    }
    return page;
  }

  void prefetchPages(Collection<Long> numbers) {
    prefetch(
        numbers.stream()
            .filter(each -> !pages.containsKey(each))
            .map(each -> name(PAGE, each))
            .toList());
  }

  TreePage newPage(long number) {
    TreePage page = new TreePage(number);
    page.isDirty = true;
    pages.put(number, page);
    put(name(PAGE, number), Bytes.EMPTY, true);
    return page;
  }

  void removePage(TreePage page) {
    pages.remove(page.number);
    remove(name(PAGE, page.number));
  }

  /// Adds the writes of all changed items.
  void flush(List<ItemWrite> writes) {
    for (TreePage page : pages.values()) {
      if (page.isDirty) {
        Bytes encoded = page.encode();
        keys.requireFits(encoded.length());
        changes.put(name(PAGE, page.number), new Change(encoded, false));
      }
    }
    changes.forEach(
        (name, change) -> {
          Bytes value = change.value();
          writes.add(value == null ? ItemWrite.delete(key(name)) : ItemWrite.put(key(name), value));
        });
  }
}
