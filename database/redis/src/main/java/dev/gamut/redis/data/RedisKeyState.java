package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import org.jspecify.annotations.Nullable;

/// The state of one key during an attempt: the item that was read, and the changes made since.
public final class RedisKeyState {
  private final RedisKeyspace keys;
  private final Bytes key;

  /// Null if there is no item, or it was not read.
  private Item.@Nullable Sibling found;

  private String foundType = "none";
  private boolean isDecoded;
  private boolean isUsed;
  private boolean isChanged;
  private boolean isTouched;
  private @Nullable RedisValue value;

  /// Milliseconds since 1970; 0 for none.
  private long deadline;

  /// The most memory that the value, and its encoding, have been charged for.
  private long valueBytes;

  private long encodedBytes;

  RedisKeyState(RedisKeyspace keys, Bytes key) {
    this.keys = keys;
    this.key = key;
  }

  public Bytes key() {
    return key;
  }

  /// Returns the version of the stored item, or [Version#NONE]. The outcome now depends on it.
  public Version version() {
    if (!isUsed && !isChanged) {
      found = keys.fetch(Key.of(key));
      deadline = found == null ? 0 : keys.clock().deadlineOf(found);
      isUsed = true;
    }
    return found == null ? Version.NONE : found.version();
  }

  /// Returns the current value, or null if there is none.
  public @Nullable RedisValue value() {
    var _ = version();
    if (!isDecoded && found != null) {
      value = RedisItemFormat.read(found.value(), keys, key);
      foundType = value.type();
      valueBytes = value instanceof RedisValue.Scalar ? 0 : RedisItemFormat.memoryOf(value);
    }
    isDecoded = true;
    return value;
  }

  /// Returns whether the key has a value, without decoding it.
  public boolean exists() {
    var _ = version();
    return isDecoded ? value != null : found != null;
  }

  /// Returns the expiration time in milliseconds since 1970, or 0.
  public long deadline() {
    var _ = version();
    return deadline;
  }

  /// Replaces the value and its expiration time. A collection without elements deletes the key.
  ///
  /// @param after null to delete the key
  public void replace(@Nullable RedisValue after, long until) {
    boolean deletes = after == null || after.isEmpty();
    if (deletes) {
      // A blind delete of a missing key would count as a change for `WATCH`.
      var _ = version();
    }
    value = after == null || deletes ? null : keys.fit(key, after);
    deadline = value == null ? 0 : until;
    valueBytes = chargeGrowth(valueBytes, value == null ? 0 : RedisItemFormat.memoryOf(value));
    isDecoded = true;
    isChanged = true;
    isTouched |= value != null || found != null;
    keys.changed(this);
  }

  private long chargeGrowth(long charged, long size) {
    keys.charge(Math.max(0, size - charged));
    return Math.max(charged, size);
  }

  /// Replaces the value, and keeps the expiration time.
  void update(RedisValue after) {
    boolean isNew = value() == null;
    replace(after, isNew ? keys.clock().usualDeadline() : deadline);
  }

  /// Stores a stream whose consumer groups have changed. As in Redis, `WATCH` ignores this unless
  /// it creates the key.
  public void updateGroups(StreamValue stream) {
    boolean isOtherwiseTouched = isTouched || !exists();
    stream.saveGroups();
    update(stream);
    isTouched = isOtherwiseTouched;
  }

  /// Returns whether the key holds a stored stream, without decoding a small collection.
  public boolean isStream() {
    return exists() && foundCollection() != null && value() instanceof StreamValue;
  }

  /// Returns the [RedisItemFormat#streamDigest] of the item that was read.
  public Bytes streamDigest() {
    return RedisItemFormat.streamDigest(found);
  }

  /// Returns whether a command has changed the key in a way that `WATCH` detects.
  public boolean isTouched() {
    return isTouched;
  }

  /// Returns whether a later read has found the same item, or again none.
  public boolean isAsRead(Item.@Nullable Sibling again) {
    return found == null ? again == null : again != null && again.version().equals(found.version());
  }

  /// Returns whether a reply depends on the stored item.
  public boolean isUsed() {
    return isUsed;
  }

  /// Returns whether a command has written the key, even with the same value.
  public boolean isChanged() {
    return isChanged;
  }

  /// Returns whether the stored item must be put or deleted. Only a delete shows the replicas, and
  /// thus `WATCH`, that a missing key was created and deleted again.
  public boolean needsWrite() {
    boolean staysMissing = isUsed && found == null && value == null;
    return isChanged && (!staysMissing || isTouched);
  }

  /// Returns what must still hold for the stored item at the commit.
  public Condition condition() {
    if (!isUsed) {
      return new Condition.Always();
    }
    return found == null ? new Condition.Absent() : new Condition.VersionIs(found.version());
  }

  /// Returns the ID of the large collection that the key had when it was read, or null.
  @Nullable Long foundCollection() {
    return found == null ? null : RedisItemFormat.collectionOf(found.value());
  }

  /// Returns the write that stores the current value.
  public ItemWrite toWrite() {
    if (value == null) {
      return ItemWrite.delete(Key.of(key));
    }
    // Escapes can make a document six times as large as its strings.
    keys.requireFits(value.inlineBytes());
    RedisAttemptClock clock = keys.clock();
    Value stored =
        isTouched && clock.revisesStreams() && value instanceof StreamValue stream
            ? CollectionHeader.of(stream, stream.elements()).revised().write()
            : RedisItemFormat.write(value);
    keys.requireFits(stored.bytes().length());
    if (!(value instanceof RedisValue.Scalar)) {
      encodedBytes = chargeGrowth(encodedBytes, stored.bytes().length());
    }
    return new ItemWrite(
        Key.of(key), stored.withTtl(clock.ttlUntil(deadline)), clock.expirationTime(deadline));
  }

  /// Returns the same as a call. Where possible it updates the document in place, which keeps the
  /// expiration time exact even on nodes of release 0.4.0.
  public Call.ItemWrite toCall(Condition condition, WriteTerms terms) {
    String table = keys.database().table().name();
    ItemWrite write = toWrite();
    DocumentChange change =
        found != null && value != null && deadline > 0 && deadline == keys.clock().deadlineOf(found)
            ? RedisItemFormat.change(found.value(), foundType, value)
            : null;
    return change == null
        ? write.call(table, condition, terms)
        : new Call.Update(table, write.key(), change, condition, terms);
  }
}
