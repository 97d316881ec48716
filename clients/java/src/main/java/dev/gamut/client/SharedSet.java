package dev.gamut.client;

import static dev.gamut.base.Invariant.requireAllGiven;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Bytes;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/// A distributed set of strings, stored under one partition key. Obtain it from [Table#asSet].
/// Thread-safe, and any number of clients can use the same set concurrently.
///
/// ```java
/// Table tags = gamut.openTable(TableSpec.leaderless("tags").addWins());
/// SharedSet post = tags.asSet("post1");
/// post.addAll(List.of("red", "green"));
/// post.remove("red");
/// for (String tag : post) {
///   System.out.println(tag);
/// }
/// ```
///
/// Each element is a separate item, with the set's key as its partition key and the element as its
/// sort key. A set can therefore have any number of elements, and each can have its own time to
/// live (TTL).
///
/// On an add-wins table, both sides of a network partition accept additions and removals. After the
/// replicas converge, an element is present if it has an addition that no removal observed. On a
/// table that keeps siblings, see [#remove]. On other tables, the later write wins.
///
/// Methods block until they complete. They throw a [GamutException] if the call was not executed or
/// its outcome is unknown. Retrying is safe in both cases.
public final class SharedSet implements Iterable<String> {
  private static final Value ELEMENT = Value.bytes(Bytes.EMPTY);

  /// One partition has them all, and is not to be overrun.
  private static final int BATCH = 100;

  private final Table table;
  private final String key;

  SharedSet(Table table, String key) {
    this.table = table;
    this.key = requireGiven(key, "key");
  }

  private Key item(String element) {
    return Key.of(key, requireGiven(element, "element"));
  }

  /// Adds an element with the table's TTL. Adding an existing element restarts its TTL.
  public void add(String element) {
    table.replacement().put(table, item(element), ELEMENT);
  }

  /// Adds an element that expires after `ttl` unless it is added again.
  public void add(String element, Duration ttl) {
    table.replacement().put(table, item(element), ELEMENT.expiringAfter(requireGiven(ttl, "ttl")));
  }

  /// Adds several elements. This method is not atomic: if it fails, some may have been added.
  public void addAll(Collection<String> elements) {
    addAll(elements, ELEMENT);
  }

  /// Adds several elements that expire after `ttl`. See [#addAll(Collection)].
  public void addAll(Collection<String> elements, Duration ttl) {
    addAll(elements, ELEMENT.expiringAfter(requireGiven(ttl, "ttl")));
  }

  private void addAll(Collection<String> elements, Value value) {
    inBatches(elements, keys -> table.replacement().putAll(table, keys, value));
  }

  private void inBatches(Collection<String> elements, Consumer<List<Key>> batch) {
    List<Key> keys = items(elements);
    for (int i = 0; i < keys.size(); i += BATCH) {
      batch.accept(keys.subList(i, Math.min(keys.size(), i + BATCH)));
    }
  }

  /// Each once, whatever the caller does with its collection meanwhile.
  private List<Key> items(Collection<String> elements) {
    return requireAllGiven(new ArrayList<>(requireGiven(elements, "elements")), "elements").stream()
        .distinct()
        .map(this::item)
        .toList();
  }

  /// Removes an element if it is present.
  ///
  /// On a siblings or add-wins table, this removes the additions that a quorum read finds.
  public void remove(String element) {
    table.replacement().delete(table, item(element));
  }

  /// Removes several elements, as [#remove] does. This method is not atomic: if it fails, some may
  /// have been removed.
  public void removeAll(Collection<String> elements) {
    inBatches(elements, keys -> table.replacement().deleteAll(table, keys));
  }

  /// Returns whether the set contains the element.
  public boolean contains(String element) {
    return table.get(item(element)).isPresent();
  }

  /// Returns a lazy scan of all elements in byte order. Elements that are added or removed during
  /// the scan may or may not be included. See [Scan].
  public Scan<String> members() {
    return table.scan(KeyRange.within(key), row -> row.key().sortKey().toUtf8());
  }

  /// Returns an iterator over [#members].
  @Override
  public Iterator<String> iterator() {
    return members().iterator();
  }

  /// Returns the number of elements. This method reads the whole set.
  public long size() {
    return members().stream().count();
  }

  @Override
  public String toString() {
    return "set " + key + " of " + table;
  }
}
