package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.PendingItemReads;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.storage.ReadAhead;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the items of a leaderless replica for transfer to other replicas. The bases of the
/// replica's frontier, which stored contexts omit, are added back to each context.
final class ItemTransferReader {
  /// The maximum number of keys in a page. Their items are read sequentially.
  private static final int KEYS_MAX = 512;

  /// The maximum number of pages read for one response, however few items they contribute.
  private static final Limit PAGES_MAX = new Limit("leaderless.window-pages", 32, 1, 2);

  private static final RarePath REREAD = new RarePath("leaderless.item-reread");

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final LeaderlessStateMachine machine;

  ItemTransferReader(
      ReplicaHost host, PartitionDescriptor descriptor, LeaderlessStateMachine machine) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
  }

  /// Reads an item with its full context. The context must match the stored state exactly, because
  /// superseded dots are recorded only in the frontier's bases. If the item changes during the
  /// read, the store may return either state, so the item is read again.
  void item(Bytes encodedKey, Consumer<Item> answer) {
    Frontier bases = machine.rules().known(machine.seen());
    PendingItemReads.Look look = machine.looks().begin(encodedKey);
    host.store()
        .get(
            StoreKeys.item(descriptor.table(), encodedKey),
            found -> {
              if (machine.looks().end(look) || REREAD.isTaken()) {
                item(encodedKey, answer);
                return;
              }
              Item stored = found == null ? Item.NOTHING : ItemWriter.decode(found);
              answer.accept(stored.fill(bases));
            });
  }

  /// Reads an item as stored, without its full context. The result reflects at least the writes
  /// applied before the call. Unlike [#item], this reads only once, however often the key changes.
  void stored(Bytes encodedKey, Consumer<Item> answer) {
    host.store()
        .get(
            StoreKeys.item(descriptor.table(), encodedKey),
            found -> answer.accept(found == null ? Item.NOTHING : ItemWriter.decode(found)));
  }

  /// Reads the items that contain the requested dots, until the window is full.
  void read(LeaderlessEffect.ReadMissed missed, Consumer<List<TransferredItem>> answer) {
    read(
        missed,
        missed.wanted().meet(machine.seen()),
        new Window(missed.bytesMax(), missed.windowBytes()),
        answer);
  }

  private void read(
      LeaderlessEffect.ReadMissed missed,
      Frontier wanted,
      Window window,
      Consumer<List<TransferredItem>> answer) {
    new Reading(
            machine.dotLog().find(wanted, host.limits().page(KEYS_MAX)),
            Map.of(),
            missed.bytesMax(),
            items -> {
              window.add(machine.rules().replica() ? items : stillHeld(items, wanted));
              if (items.isEmpty() || window.isFull()) {
                answer.accept(window.items);
              } else {
                Frontier rest = wanted.minus(TransferredItem.dotsOf(items));
                host.loop().post(() -> read(missed, rest, window, answer));
              }
            })
        .run();
  }

  /// Restricts a handoff node's response to the writes that it rejected, or that its items contain
  /// or supersede. Its dot log can also list discarded writes: those that the journal replayed at a
  /// restart, or that were discarded during the read. The receiver would treat them as superseded.
  private List<TransferredItem> stillHeld(List<TransferredItem> items, Frontier wanted) {
    List<TransferredItem> held = new ArrayList<>(items.size());
    for (TransferredItem each : items) {
      Frontier dots = each.dots().meet(each.item().seen().join(machine.refused().all()));
      if (dots.intersects(wanted)) {
        held.add(new TransferredItem(each.encodedKey(), each.item(), dots));
      }
    }
    return held;
  }

  /// Reads consecutive pages of items until the window is full.
  void readAll(LeaderlessEffect.ReadAll walk, Walked answer) {
    readAll(walk, walk.from(), new Window(walk.bytesMax(), walk.windowBytes()), answer);
  }

  private void readAll(LeaderlessEffect.ReadAll walk, Bytes start, Window window, Walked answer) {
    readPage(
        walk,
        start,
        (items, next) -> {
          window.add(items);
          if (next == null || window.isFull()) {
            answer.take(window.items, next == null ? walk.filter().end() : next);
          } else {
            host.loop().post(() -> readAll(walk, next, window, answer));
          }
        });
  }

  /// The pages of one response.
  private static final class Window {
    private final List<TransferredItem> items = new ArrayList<>();
    private final int pageBytes;
    private long freeBytes;
    private int pageCount;

    Window(int pageBytes, int windowBytes) {
      this.pageBytes = pageBytes;
      this.freeBytes = windowBytes;
    }

    void add(List<TransferredItem> page) {
      items.addAll(page);
      freeBytes -= page.stream().mapToLong(TransferredItem::sizeBytes).sum();
      pageCount++;
    }

    boolean isFull() {
      return freeBytes < pageBytes || PAGES_MAX.isReachedBy(pageCount);
    }
  }

  /// Reads items in key order, up to a byte limit. As in [#item], an item that changes during the
  /// scan is read again.
  private void readPage(LeaderlessEffect.ReadAll walk, Bytes start, Walked answer) {
    Bytes end = walk.filter().end();
    Bytes from =
        start.isEmpty()
            ? StoreKeys.itemsFrom(descriptor)
            : StoreKeys.item(descriptor.table(), start);
    Bytes to =
        end == null ? StoreKeys.itemsTo(descriptor) : StoreKeys.item(descriptor.table(), end);
    Frontier bases = machine.rules().known(machine.seen());
    PendingItemReads.Scan scan = machine.looks().beginScan();
    host.store()
        .scan(
            new Store.Range(from, to, host.limits().page(KEYS_MAX), walk.bytesMax()),
            page -> {
              machine.looks().end(scan);
              Map<Bytes, Frontier> encodedKeys = new LinkedHashMap<>();
              Map<Bytes, Item> unchanged = new HashMap<>();
              for (Store.Entry entry : page.entries()) {
                Bytes key = StoreKeys.encodedKeyOf(entry.key());
                Item stored = ItemWriter.decode(entry.value());
                if (walk.filter().selects(key, stored)) {
                  encodedKeys.put(key, Frontier.EMPTY);
                  if (!scan.mayHaveChanged(key)) {
                    unchanged.put(key, stored.fill(bases));
                  }
                }
              }
              Bytes next = page.next();
              Bytes encodedKey = next == null ? null : StoreKeys.encodedKeyOf(next);
              // Contexts make the items larger than in the store, so some may not fit.
              List<Bytes> keys = List.copyOf(encodedKeys.keySet());
              new Reading(
                      encodedKeys,
                      unchanged,
                      walk.bytesMax(),
                      items ->
                          answer.take(
                              withTheirDots(items),
                              items.size() < keys.size() ? keys.get(items.size()) : encodedKey))
                  .run();
            });
  }

  /// Receives a page of items and the key at which the next page starts, or null at the end.
  interface Walked {
    void take(List<TransferredItem> items, @Nullable Bytes next);
  }

  private static List<TransferredItem> withTheirDots(List<TransferredItem> items) {
    List<TransferredItem> all = new ArrayList<>(items.size());
    for (TransferredItem handed : items) {
      all.add(TransferredItem.of(handed.encodedKey(), handed.item()));
    }
    return all;
  }

  /// Reads the items of a list of keys in order, up to a byte limit.
  private final class Reading {
    private final List<Map.Entry<Bytes, Frontier>> keys;
    private final ReadAhead readAhead;
    private final Map<Bytes, Item> scanned;
    private final Consumer<List<TransferredItem>> answer;
    private final List<TransferredItem> items = new ArrayList<>();
    private long room;
    private boolean asked;
    private boolean running;

    /// @param scanned the items that need not be read from the store
    Reading(
        Map<Bytes, Frontier> keys,
        Map<Bytes, Item> scanned,
        int bytesMax,
        Consumer<List<TransferredItem>> answer) {
      this.keys = List.copyOf(keys.entrySet());
      this.readAhead = new ReadAhead(host.store(), keys.size(), this::storeKey);
      this.scanned = scanned;
      this.answer = answer;
      this.room = bytesMax;
    }

    private @Nullable Bytes storeKey(int position) {
      Bytes key = keys.get(position).getKey();
      return scanned.containsKey(key) ? null : StoreKeys.item(descriptor.table(), key);
    }

    /// Reads items in a loop while the store responds synchronously, which avoids deep recursion.
    void run() {
      if (running) {
        return;
      }
      running = true;
      while (!asked && room > 0 && items.size() < keys.size()) {
        Map.Entry<Bytes, Frontier> key = keys.get(items.size());
        asked = true;
        Consumer<Item> add =
            item -> handlePage(new TransferredItem(key.getKey(), item, key.getValue()));
        Item known = scanned.get(key.getKey());
        if (known == null) {
          item(key.getKey(), add);
        } else {
          add.accept(known);
        }
      }
      running = false;
      if (asked) {
        readAhead.waitingFor(items.size());
      } else {
        readAhead.close();
        answer.accept(items);
      }
    }

    private void handlePage(TransferredItem handed) {
      items.add(handed);
      room -= handed.sizeBytes();
      asked = false;
      run();
    }
  }
}
