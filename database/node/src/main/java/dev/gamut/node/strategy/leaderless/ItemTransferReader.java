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

/// Reads the items of a leaderless replica for transfer to other replicas. To save space, a stored
/// item's causal context omits the dots that the replica has seen without gaps (the bases of its
/// frontier). The receiver needs the full context, so this class adds them back.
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

  /// Reads an item with its full causal context, which includes the replica's frontier. The item
  /// and the frontier must be from the same moment, because only the frontier shows which writes
  /// the item has superseded. If the item changes during the read, the store may return either
  /// state, so the item is read again.
  void item(Bytes encodedKey, Consumer<Item> done) {
    Frontier bases = machine.rules().known(machine.seen());
    PendingItemReads.Read pendingRead = machine.pendingReads().startRead(encodedKey);
    host.store()
        .get(
            StoreKeys.item(descriptor.table(), encodedKey),
            found -> {
              if (machine.pendingReads().end(pendingRead) || REREAD.isTaken()) {
                item(encodedKey, done);
                return;
              }
              Item stored = found == null ? Item.NOTHING : ItemWriter.decode(found);
              done.accept(stored.fill(bases));
            });
  }

  /// Reads an item as stored, without its full context. The result reflects at least the writes
  /// applied before the call. Unlike [#item], this reads only once, however often the key changes.
  void stored(Bytes encodedKey, Consumer<Item> done) {
    host.store()
        .get(
            StoreKeys.item(descriptor.table(), encodedKey),
            found -> done.accept(found == null ? Item.NOTHING : ItemWriter.decode(found)));
  }

  /// Reads the items that contain the writes that a peer has missed, up to the size limit of one
  /// response.
  void read(LeaderlessEffect.ReadMissed missed, Consumer<List<TransferredItem>> done) {
    read(
        missed,
        missed.wanted().meet(machine.seen()),
        new Window(missed.bytesMax(), missed.windowBytes()),
        done);
  }

  private void read(
      LeaderlessEffect.ReadMissed missed,
      Frontier wanted,
      Window window,
      Consumer<List<TransferredItem>> done) {
    new ItemListRead(
            machine.dotLog().find(wanted, host.limits().page(KEYS_MAX)),
            Map.of(),
            missed.bytesMax(),
            items -> {
              window.add(machine.rules().replica() ? items : stillHeld(items, wanted));
              if (items.isEmpty() || window.isFull()) {
                done.accept(window.items);
              } else {
                Frontier rest = wanted.minus(TransferredItem.dotsOf(items));
                host.loop().post(() -> read(missed, rest, window, done));
              }
            })
        .run();
  }

  /// Filters the items that a handoff node sends to a peer, so that they list only the dots of
  /// writes that the node still has: those that an item contains or supersedes, and those that the
  /// node rejected. Items without any `wanted` dot are dropped.
  ///
  /// After a restart or a concurrent garbage collection, the dot log can list writes that the node
  /// has already discarded. The receiver would wrongly treat those as superseded.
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

  /// Reads items in key order for a peer's full sync, up to the size limit of one response.
  void readAll(LeaderlessEffect.ReadAll request, PageConsumer done) {
    readAll(request, request.from(), new Window(request.bytesMax(), request.windowBytes()), done);
  }

  private void readAll(
      LeaderlessEffect.ReadAll request, Bytes start, Window window, PageConsumer done) {
    readPage(
        request,
        start,
        (items, next) -> {
          window.add(items);
          if (next == null || window.isFull()) {
            done.accept(window.items, next == null ? request.filter().end() : next);
          } else {
            host.loop().post(() -> readAll(request, next, window, done));
          }
        });
  }

  /// Collects the pages of items for one response to a peer, up to its size limit.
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
  private void readPage(LeaderlessEffect.ReadAll request, Bytes start, PageConsumer done) {
    Bytes end = request.filter().end();
    Bytes from =
        start.isEmpty()
            ? StoreKeys.itemsFrom(descriptor)
            : StoreKeys.item(descriptor.table(), start);
    Bytes to =
        end == null ? StoreKeys.itemsTo(descriptor) : StoreKeys.item(descriptor.table(), end);
    Frontier bases = machine.rules().known(machine.seen());
    PendingItemReads.Scan scan = machine.pendingReads().startScan();
    host.store()
        .scan(
            new Store.Range(from, to, host.limits().page(KEYS_MAX), request.bytesMax()),
            page -> {
              machine.pendingReads().end(scan);
              Map<Bytes, Frontier> encodedKeys = new LinkedHashMap<>();
              Map<Bytes, Item> unchanged = new HashMap<>();
              for (Store.Entry entry : page.entries()) {
                Bytes key = StoreKeys.encodedKeyOf(entry.key());
                Item stored = ItemWriter.decode(entry.value());
                if (request.filter().selects(key, stored)) {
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
              new ItemListRead(
                      encodedKeys,
                      unchanged,
                      request.bytesMax(),
                      items ->
                          done.accept(
                              withTheirDots(items),
                              items.size() < keys.size() ? keys.get(items.size()) : encodedKey))
                  .run();
            });
  }

  /// Receives a page of items and the key at which the next page starts, or null at the end.
  interface PageConsumer {
    void accept(List<TransferredItem> items, @Nullable Bytes next);
  }

  private static List<TransferredItem> withTheirDots(List<TransferredItem> items) {
    List<TransferredItem> all = new ArrayList<>(items.size());
    for (TransferredItem transferred : items) {
      all.add(TransferredItem.of(transferred.encodedKey(), transferred.item()));
    }
    return all;
  }

  /// Reads the items of a list of keys in order, up to a byte limit.
  private final class ItemListRead {
    private final List<Map.Entry<Bytes, Frontier>> keys;
    private final ReadAhead readAhead;
    private final Map<Bytes, Item> scanned;
    private final Consumer<List<TransferredItem>> done;
    private final List<TransferredItem> items = new ArrayList<>();
    private long freeBytes;
    private boolean isReadInFlight;
    private boolean running;

    /// Prepares to read the items of `keys`, up to `bytesMax`.
    ///
    /// @param scanned items that a scan has already returned, which need not be read from the store
    ItemListRead(
        Map<Bytes, Frontier> keys,
        Map<Bytes, Item> scanned,
        int bytesMax,
        Consumer<List<TransferredItem>> done) {
      this.keys = List.copyOf(keys.entrySet());
      this.readAhead = new ReadAhead(host.store(), keys.size(), this::storeKey);
      this.scanned = scanned;
      this.done = done;
      this.freeBytes = bytesMax;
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
      while (!isReadInFlight && freeBytes > 0 && items.size() < keys.size()) {
        Map.Entry<Bytes, Frontier> key = keys.get(items.size());
        isReadInFlight = true;
        Consumer<Item> add =
            item -> addItem(new TransferredItem(key.getKey(), item, key.getValue()));
        Item known = scanned.get(key.getKey());
        if (known == null) {
          item(key.getKey(), add);
        } else {
          add.accept(known);
        }
      }
      running = false;
      if (isReadInFlight) {
        readAhead.waitingFor(items.size());
      } else {
        readAhead.close();
        done.accept(items);
      }
    }

    private void addItem(TransferredItem transferred) {
      items.add(transferred);
      freeBytes -= transferred.sizeBytes();
      isReadInFlight = false;
      run();
    }
  }
}
