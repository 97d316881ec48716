package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Bytes;
import dev.gamut.model.Item;
import dev.gamut.model.TableId;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Reads and writes the items of a leaderless replica while its log is applied. Reads include the
/// changes of the batch that is not in the store yet.
final class ItemStore {
  private final Store store;
  private final TableId table;
  private final ItemWriter items;
  private final FutureTimestamps stamps;

  /// Items changed by records whose batch is not in the store yet.
  private Map<Bytes, Item> unwritten = new HashMap<>();

  ItemStore(Store store, TableId table, ItemWriter items, FutureTimestamps stamps) {
    this.stamps = stamps;
    this.items = items;
    this.store = store;
    this.table = table;
  }

  /// Reads the items of some keys, synchronously or not. The store may respond in any order.
  ///
  /// @param done receives the items, with [Item#NOTHING] for a key that does not exist
  void read(List<Bytes> encodedKeys, Consumer<Map<Bytes, Item>> done) {
    if (encodedKeys.size() == 1) {
      Bytes encodedKey = encodedKeys.getFirst();
      readOne(encodedKey, item -> done.accept(Collections.singletonMap(encodedKey, item)));
      return;
    }
    Map<Bytes, Item> loaded = new HashMap<>();
    List<Bytes> unread = new ArrayList<>();
    for (Bytes encodedKey : encodedKeys) {
      Item pending = unwritten.get(encodedKey);
      if (pending != null) {
        loaded.put(encodedKey, pending);
      } else if (loaded.putIfAbsent(encodedKey, Item.NOTHING) == null) {
        unread.add(encodedKey);
      }
    }
    if (unread.isEmpty()) {
      done.accept(loaded);
      return;
    }
    int[] remaining = {unread.size()};
    for (Bytes encodedKey : unread) {
      readStored(
          encodedKey,
          item -> {
            loaded.put(encodedKey, item);
            remaining[0]--;
            if (remaining[0] == 0) {
              done.accept(loaded);
            }
          });
    }
  }

  List<Bytes> storeKeys(List<Bytes> encodedKeys) {
    return encodedKeys.stream().map(encodedKey -> StoreKeys.item(table, encodedKey)).toList();
  }

  /// The fast path for a single key, which is all that most records need.
  private void readOne(Bytes encodedKey, Consumer<Item> done) {
    Item pending = unwritten.get(encodedKey);
    if (pending != null) {
      done.accept(pending);
    } else {
      readStored(encodedKey, done);
    }
  }

  private void readStored(Bytes encodedKey, Consumer<Item> done) {
    store.get(
        StoreKeys.item(table, encodedKey),
        found -> done.accept(found == null ? Item.NOTHING : ItemWriter.decode(found)));
  }

  void put(Bytes encodedKey, Item before, Item item, Store.Batch batch) {
    stamps.stored(item);
    unwritten.put(encodedKey, item);
    items.store(encodedKey, before, item.isNothing() ? null : item, batch);
  }

  /// Forgets the changed items that were held in memory until their batch reached the store. Called
  /// when it has. Returns their keys.
  Set<Bytes> written() {
    Set<Bytes> changed = unwritten.keySet();
    // A cleared map would keep the capacity of its largest batch, which slows down iteration.
    unwritten = new HashMap<>();
    return changed;
  }
}
