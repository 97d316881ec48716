package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.TableId;
import dev.gamut.storage.Store;
import org.jspecify.annotations.Nullable;

/// Puts and deletes items for every strategy, and updates the local indexes, the expiry notes and
/// the change feed in the same batch.
public final class ItemWriter {
  private final TableId table;
  private final LocalIndexes indexes;
  private final @Nullable ChangeFeed changes;
  private final MigrationRemovalRecorder watch;

  /// Creates the writer of one table's items on a replica.
  ///
  /// @param changes null if this writer does not record changes
  public ItemWriter(
      TableId table,
      LocalIndexes indexes,
      @Nullable ChangeFeed changes,
      MigrationRemovalRecorder watch) {
    this.table = table;
    this.indexes = indexes;
    this.changes = changes;
    this.watch = watch;
  }

  MigrationRemovalRecorder watch() {
    return watch;
  }

  public LocalIndexes indexes() {
    return indexes;
  }

  /// Returns whether [#write] must be given the item that it replaces, to update an index or the
  /// change feed. Replicas learn of an index at different times, so the answer can differ between
  /// them, and replicated state must not depend on it.
  boolean needsOld() {
    return indexes.needOld() || hasChangeFeed();
  }

  /// Returns whether the change feed records values. Only log entries change this, so all replicas
  /// agree on it, and replicated state may depend on it.
  boolean hasChangeFeed() {
    return changes != null && changes.recordsValues();
  }

  /// Records an item in the change feed although it has not changed, so that consumers receive it
  /// again.
  void announce(Bytes encodedKey, @Nullable Item item) {
    if (changes != null) {
      changes.changed(encodedKey, item, item);
    }
  }

  /// Writes an item and records the change. If the old item had expired when the write was
  /// evaluated, its expiry is recorded as a separate change.
  ///
  /// @param before the old item; null if there was none
  /// @param after the new item; null to delete it
  void write(
      Bytes encodedKey,
      @Nullable Item before,
      @Nullable Item after,
      long evaluatedMillis,
      Store.Batch batch) {
    boolean hadExpired = before != null && before.deadlineMillis() <= evaluatedMillis;
    if (changes != null && hadExpired && after != null) {
      changes.changed(encodedKey, before, null);
    }
    store(encodedKey, before, after, batch);
    if (changes != null) {
      changes.changed(encodedKey, hadExpired && after != null ? null : before, after);
    }
  }

  /// Writes an item with its index entries and expiry notes, without recording the change in the
  /// change feed.
  public void store(
      Bytes encodedKey, @Nullable Item before, @Nullable Item after, Store.Batch batch) {
    Bytes key = StoreKeys.item(table, encodedKey);
    if (after == null) {
      batch.delete(key);
    } else {
      batch.put(key, after.encode());
    }
    indexes.changed(encodedKey, before, after, batch);
  }

  /// Decodes an item from the store. The store has verified its checksums, so a malformed item is a
  /// fatal error.
  public static Item decode(Bytes bytes) {
    try {
      return Item.decode(bytes);
    } catch (MalformedException e) {
      throw new IllegalStateException("an item in the store cannot be read", e);
    }
  }
}
