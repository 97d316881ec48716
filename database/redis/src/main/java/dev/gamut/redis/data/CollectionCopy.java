package dev.gamut.redis.data;

import static java.util.Objects.requireNonNull;

import dev.gamut.model.Key;
import dev.gamut.model.Value;
import org.jspecify.annotations.Nullable;

/// Gives the exported items of a large collection a new ID, so that they can be added to a table in
/// use. The original ID may belong to a renamed key, or its elements may be about to be deleted.
///
/// Write the registry entry, then the elements, and then the header. The collection appears
/// atomically, and the executor deletes an unfinished copy after a day. Not thread-safe.
public final class CollectionCopy {
  private final CollectionHeader original;
  private final long ttlMillis;
  private final long id;
  private long elementCount;
  private boolean hasRegistryEntry;

  /// @param header the value of the collection's key
  /// @param id a random number
  public CollectionCopy(Value header, long id) {
    this.original = requireNonNull(CollectionHeader.read(header));
    this.ttlMillis = header.ttlMillis();
    this.id = id;
  }

  /// Returns the original ID, as it appears in sort keys.
  public String source() {
    return RedisInternalKeys.hex(original.id());
  }

  /// Returns the [#source] to which an internal item belongs, or an empty string.
  public static String sourceOf(Key internal) {
    String[] parts = internal.sortKey().toUtf8().split("/", 3);
    return parts[0].equals(parts.length == 3 ? "data" : "owner") && parts.length > 1
        ? parts[1]
        : "";
  }

  /// Returns the key of the copy's registry entry.
  public Key registryKey() {
    return RedisInternalKeys.registryOf(id);
  }

  /// Returns a registry entry that the executor recognizes as a copy.
  public static Value registryValue(Key owner) {
    return Value.bytes(new CollectionRegistryEntry(owner.partitionKey(), 0, 0).encode());
  }

  /// Counts an item of the original, and returns its key in the copy; null if it is not copied.
  public @Nullable Key add(Key internal) {
    if (internal.equals(RedisInternalKeys.registryOf(original.id()))) {
      hasRegistryEntry = true;
      return null;
    }
    String prefix = RedisInternalKeys.elementsOf(id);
    String name = internal.sortKey().toUtf8().substring(prefix.length());
    if (name.startsWith("e") || name.startsWith("f")) {
      elementCount++;
    }
    return RedisInternalKeys.of(prefix + name);
  }

  /// Returns whether all elements were added, and the registry entry, which an export lists last.
  public boolean isComplete() {
    return hasRegistryEntry && elementCount == original.count();
  }

  /// Returns the header of the copy.
  public Value header() {
    return new CollectionHeader(
            original.type(),
            id,
            original.count(),
            original.next(),
            original.counters(),
            original.revision())
        .write()
        .withTtl(ttlMillis);
  }
}
