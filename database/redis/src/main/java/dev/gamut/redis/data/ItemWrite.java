package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import org.jspecify.annotations.Nullable;

/// A put or delete of one item.
///
/// @param value null to delete the item; its TTL is [Value#FOREVER] if it does not expire
/// @param expiresAtMillis on the time scale of version stamps; 0 to count the TTL from the stamp
public record ItemWrite(Key key, @Nullable Value value, long expiresAtMillis) {
  /// An upper bound for the encoding of a transaction step without its key and value.
  public static final int OVERHEAD = 64;

  /// Returns the put of an internal item.
  public static ItemWrite put(Key key, Bytes bytes) {
    return new ItemWrite(key, Value.bytes(bytes).withTtl(Value.FOREVER), 0);
  }

  /// Returns the delete of an item.
  public static ItemWrite delete(Key key) {
    return new ItemWrite(key, null, 0);
  }

  /// Returns an upper bound for the bytes of a step that only checks a key.
  public static int sizeOf(Key key) {
    int size = OVERHEAD + key.size();
    for (int i = 0; i < key.partitionKey().length(); i++) {
      size += key.partitionKey().get(i) == 0 ? 1 : 0;
    }
    return size;
  }

  /// Returns an upper bound for the bytes of this write in a log entry.
  public int size() {
    return sizeOf(key) + (value == null ? 0 : value.bytes().length());
  }

  /// Returns this write as a call.
  public Call.ItemWrite call(String table, Condition condition, WriteTerms terms) {
    return value == null
        ? new Call.Delete(table, key, condition, terms)
        : new Call.Put(
            table,
            key,
            value,
            condition,
            expiresAtMillis == 0 ? terms : terms.expiringAt(expiresAtMillis));
  }

  /// Returns the item that this write leaves under a version, or null for a delete.
  public Item.@Nullable Sibling result(Version version) {
    if (value == null) {
      return null;
    }
    Value stored = value.withTtl(Math.max(0, value.ttlMillis()));
    Operation.Put put =
        new Operation.Put(Bytes.EMPTY, new Condition.Always(), stored, expiresAtMillis);
    return new Item.Sibling(version, put.valueAt(version.time().millis()));
  }
}
