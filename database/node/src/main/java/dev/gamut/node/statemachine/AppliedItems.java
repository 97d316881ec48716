package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.model.Item;
import dev.gamut.model.TableId;
import dev.gamut.storage.ReadAhead;
import dev.gamut.storage.Store;
import dev.gamut.storage.Store.Batch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads items as of the last applied entry: from the pending batch, or else from the store.
final class AppliedItems {
  private final Store store;
  private final TableId table;

  /// The last change to each key in the batch that has yet to be written to the store. Each lookup
  /// first adds the changes that the batch has received since the previous lookup. Never iterated,
  /// so its order does not matter.
  private final Map<Bytes, Batch.Change> last = new HashMap<>();

  private int indexedCount;

  AppliedItems(Store store, TableId table) {
    this.store = store;
    this.table = table;
  }

  /// Passes the item of a key, or null, to `done`, either immediately or later.
  void read(Batch batch, Bytes encodedKey, Consumer<@Nullable Item> done) {
    readRecord(batch, StoreKeys.item(table, encodedKey), found -> done.accept(decode(found)));
  }

  /// Passes the record with a store key, or null, to `done`, either immediately or later.
  void readRecord(Batch batch, Bytes key, Consumer<@Nullable Bytes> done) {
    Batch.Change pending = find(batch, key);
    if (pending != null) {
      done.accept(pending.value());
    } else {
      store.get(key, done);
    }
  }

  List<Bytes> storeKeys(List<Bytes> encodedKeys) {
    return encodedKeys.stream().map(encodedKey -> StoreKeys.item(table, encodedKey)).toList();
  }

  /// Receives items one at a time.
  interface Visitor {
    /// @param position the index of the item's key in the requested list
    void visit(int position, @Nullable Item item);
  }

  /// Reads the items of several keys one at a time, because together they may not fit in memory.
  ///
  /// @param encodedKeys a null element is not read, and is visited as a missing item
  void visitAll(Batch batch, List<@Nullable Bytes> encodedKeys, Visitor visitor, Runnable done) {
    new Visit(batch, encodedKeys, visitor, done).proceed();
  }

  /// Reads the items of several keys in order, and passes each to a visitor. It loops while the
  /// store responds immediately, because recursion could overflow the stack.
  private final class Visit {
    private final Batch batch;
    private final List<@Nullable Bytes> encodedKeys;
    private final Visitor visitor;
    private final Runnable done;
    private final ReadAhead readAhead;
    private int index;
    private boolean isReading;
    private boolean isLooping;

    Visit(Batch batch, List<@Nullable Bytes> encodedKeys, Visitor visitor, Runnable done) {
      this.batch = batch;
      this.encodedKeys = encodedKeys;
      this.visitor = visitor;
      this.done = done;
      this.readAhead = new ReadAhead(store, encodedKeys.size(), this::storeKey);
    }

    private @Nullable Bytes storeKey(int position) {
      Bytes encodedKey = encodedKeys.get(position);
      return encodedKey == null ? null : StoreKeys.item(table, encodedKey);
    }

    void proceed() {
      if (isLooping) {
        return;
      }
      isLooping = true;
      while (!isReading && index < encodedKeys.size()) {
        Bytes encodedKey = encodedKeys.get(index);
        if (encodedKey == null) {
          visitor.visit(index++, null);
        } else {
          isReading = true;
          read(batch, encodedKey, this::found);
        }
      }
      isLooping = false;
      if (isReading) {
        readAhead.waitingFor(index);
      } else {
        readAhead.close();
        done.run();
      }
    }

    private void found(@Nullable Item item) {
      isReading = false;
      visitor.visit(index++, item);
      proceed();
    }
  }

  private static @Nullable Item decode(@Nullable Bytes found) {
    return found == null ? null : ItemWriter.decode(found);
  }

  private Batch.@Nullable Change find(Batch batch, Bytes key) {
    List<Batch.Change> changes = batch.changes();
    for (; indexedCount < changes.size(); indexedCount++) {
      last.put(changes.get(indexedCount).key(), changes.get(indexedCount));
    }
    return last.get(key);
  }

  /// Discards the remembered changes of the pending batch. Called when that batch is in the store,
  /// from which later reads then see them.
  void written() {
    if (indexedCount > 0) {
      last.clear();
      indexedCount = 0;
    }
  }
}
