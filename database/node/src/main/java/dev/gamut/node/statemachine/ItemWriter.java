package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.TableId;
import dev.gamut.storage.Store;
import org.jspecify.annotations.Nullable;

/// The way to put or delete an item under every strategy: what is derived from it changes in the
/// same batch.
public final class ItemWriter {
  private final TableId table;
  private final LocalIndexes indexes;
  private final @Nullable ChangeFeed changes;
  private final MigrationWatch watch;

  /// @param changes null where nobody follows them
  public ItemWriter(
      TableId table, LocalIndexes indexes, @Nullable ChangeFeed changes, MigrationWatch watch) {
    this.table = table;
    this.indexes = indexes;
    this.changes = changes;
    this.watch = watch;
  }

  MigrationWatch watch() {
    return watch;
  }

  public LocalIndexes indexes() {
    return indexes;
  }

  /// Whether [#write] must be told what a key held. Replicas differ in that, so nothing that they
  /// must come to alike may depend on it.
  boolean needsOld() {
    return indexes.needOld() || keepsChanges();
  }

  /// As the log says, and hence alike on all replicas.
  boolean keepsChanges() {
    return changes != null && changes.isKept();
  }

  /// Adds an unchanged item to the change feed.
  void announce(Bytes encodedKey, @Nullable Item item) {
    if (changes != null) {
      changes.changed(encodedKey, item, item);
    }
  }

  /// Writes what was judged at some time. An item whose time was up by then was gone before the
  /// write, and is a change of its own.
  ///
  /// @param before what the key held; null for nothing
  /// @param after what it holds from now on; null for nothing
  void write(
      Bytes encodedKey,
      @Nullable Item before,
      @Nullable Item after,
      long judgedMillis,
      Store.Batch batch) {
    boolean wasGone = before != null && before.deadlineMillis() <= judgedMillis;
    if (changes != null && wasGone && after != null) {
      changes.changed(encodedKey, before, null);
    }
    store(encodedKey, before, after, batch);
    if (changes != null) {
      changes.changed(encodedKey, wasGone && after != null ? null : before, after);
    }
  }

  /// The same where nobody follows the changes, or they are noted elsewhere.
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

  /// Decodes an item from the store, whose checksums held.
  public static Item decode(Bytes bytes) {
    try {
      return Item.decode(bytes);
    } catch (MalformedException e) {
      throw new IllegalStateException("an item in the store cannot be read", e);
    }
  }
}
