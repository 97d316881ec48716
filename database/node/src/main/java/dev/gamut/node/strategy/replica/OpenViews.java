package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadViewChanges;
import dev.gamut.wire.Result;
import dev.gamut.wire.TrackedChanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The views that are open on one event loop for snapshots and backups. Later writes do not change
/// a view, and neither does the deletion of its replica, so it outlives a move or migration. It
/// ends when it is closed or idle for some minutes, or when its table is dropped.
public final class OpenViews {
  private static final int COUNT_MAX = 100;

  /// Beyond [#COUNT_MAX], the backups of each user may have this many views.
  private static final int RESERVED_COUNT = 10;

  private static final long IDLE_NANOS = 300_000_000_000L;

  private static final Result.Refused GONE =
      Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          "the read view no longer exists: it was closed, its node restarted, its"
              + " table was dropped, or it was idle for "
              + IDLE_NANOS / 60_000_000_000L
              + " minutes");

  static final Result.Refused TOO_MANY =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED, COUNT_MAX + " read views of the partition are already open");

  private final LongSupplier nanos;
  private final Map<PartitionId, Map<Long, OpenView>> open = new TreeMap<>();

  static final class OpenView {
    final PartitionDescriptor partition;
    final Store.View items;
    final long millis;
    long usedNanos;

    /// The user whose backup reads it; null for another snapshot.
    @Nullable String backupUser;

    /// A view of the change feed at the same moment; null if changes are not tracked.
    Store.@Nullable View records;

    @Nullable ChangedKeys changes;

    /// Pages that are being read: a view that closes gives none any more.
    final Set<NodeCall> reading = new LinkedHashSet<>();

    OpenView(PartitionDescriptor partition, Store.View items, long millis) {
      this.partition = partition;
      this.items = items;
      this.millis = millis;
    }

    void close() {
      items.close();
      if (records != null) {
        records.close();
      }
      List.copyOf(reading).forEach(call -> call.answer(GONE, null));
      reading.clear();
    }
  }

  /// @param nanos the monotonic clock
  public OpenViews(LongSupplier nanos) {
    this.nanos = nanos;
  }

  boolean hasRoomFor(PartitionId partition, @Nullable String backupUser) {
    Collection<OpenView> views = open.getOrDefault(partition, Map.of()).values();
    return views.size() < COUNT_MAX
        || (backupUser != null
            && views.stream().filter(view -> backupUser.equals(view.backupUser)).count()
                < RESERVED_COUNT);
  }

  void add(long id, OpenView view) {
    view.usedNanos = nanos.getAsLong();
    open.computeIfAbsent(view.partition.id(), _ -> new TreeMap<>()).put(id, view);
  }

  public long count() {
    return open.values().stream().mapToLong(Map::size).sum();
  }

  /// Executes a request that reads or closes a view of a partition.
  public void handle(NodeCall call, PartitionId partition) {
    Map<Long, OpenView> views = open.getOrDefault(partition, Map.of());
    switch (call.request().operation()) {
      case Operation.ReadView of -> read(call, of, views.get(of.view()));
      case ReadViewChanges of -> readChanges(call, of, views.get(of.view()));
      case Operation.CloseView(_, long id) -> {
        if (views.containsKey(id)) {
          views.remove(id).close();
        }
        call.answer(new Result.Missing(), null);
      }
      default -> throw Invariant.unreachable("not a request for a view: " + call.request());
    }
  }

  private void read(NodeCall call, Operation.ReadView of, @Nullable OpenView view) {
    if (view == null) {
      call.answer(GONE, null);
      return;
    }
    view.usedNanos = nanos.getAsLong();
    view.reading.add(call);
    PartitionDescriptor partition = view.partition;
    Bytes from = of.from().compareTo(partition.from()) < 0 ? partition.from() : of.from();
    view.items.scan(
        new Store.Range(
            StoreKeys.item(partition.table(), from),
            StoreKeys.itemsTo(partition),
            Math.min(of.countMax(), Limits.PAGE_COUNT_MAX),
            Math.min(of.sizeMax(), Limits.PAGE_SIZE_MAX)),
        page -> {
          if (view.reading.remove(call)) {
            call.answer(page(page, view.millis), null);
          }
        });
  }

  private void readChanges(NodeCall call, ReadViewChanges of, @Nullable OpenView view) {
    if (view == null || view.changes == null) {
      call.answer(
          view == null ? GONE : TrackedChanges.of(TrackedChanges.State.UNTRACKED, Bytes.EMPTY),
          null);
      return;
    }
    view.usedNanos = nanos.getAsLong();
    view.reading.add(call);
    Consumer<Result> answer =
        result -> {
          if (view.reading.remove(call)) {
            call.answer(result, null);
          }
        };
    view.changes.ofView(
        of.after(),
        of.countMax(),
        result -> {
          if (result instanceof TrackedChanges keys
              && !keys.page().items().isEmpty()
              && view.reading.contains(call)) {
            readItems(view, of, keys, answer);
          } else {
            answer.accept(result);
          }
        });
  }

  /// Adds the items of the view to a page of changed keys.
  private static void readItems(
      OpenView view, ReadViewChanges of, TrackedChanges changed, Consumer<Result> answer) {
    List<Bytes> keys =
        changed.page().items().stream()
            .map(Result.EncodedItem::encodedKey)
            .filter(key -> key.compareTo(of.from()) >= 0)
            .toList();
    view.items.getAll(
        keys.stream().map(key -> StoreKeys.item(view.partition.table(), key)).toList(),
        of.size(),
        stored -> {
          Result.Page live = page(withoutOversizedItem(stored, of), view.millis);
          Map<Bytes, Item> found = new HashMap<>();
          live.items().forEach(each -> found.put(each.encodedKey(), each.item()));
          List<Result.EncodedItem> items =
              keys.stream()
                  .takeWhile(key -> !key.equals(live.next()))
                  .map(key -> new Result.EncodedItem(key, found.getOrDefault(key, Item.NOTHING)))
                  .toList();
          answer.accept(
              new TrackedChanges(
                  changed.state(), new Result.Page(items, live.next()), changed.position(), false));
        });
  }

  /// Leaves an item that exceeds the size of a first page to the next page. An archiver requests
  /// the first pages of many partitions at once.
  private static Store.Page withoutOversizedItem(Store.Page page, ReadViewChanges of) {
    List<Store.Entry> entries = page.entries();
    if (!of.from().isEmpty()
        || entries.isEmpty()
        || entries.getLast().value().length() <= of.size()) {
      return page;
    }
    return new Store.Page(entries.subList(0, entries.size() - 1), entries.getLast().key());
  }

  private static Result.Page page(Store.Page page, long millis) {
    List<Result.EncodedItem> items = new ArrayList<>(page.entries().size());
    for (Store.Entry entry : page.entries()) {
      Item item = ItemWriter.decode(entry.value()).at(millis).shown();
      if (!item.siblings().isEmpty()) {
        items.add(new Result.EncodedItem(StoreKeys.encodedKeyOf(entry.key()), item));
      }
    }
    if (items.size() > 1 && Defect.SKIP_FIRST_OF_VIEW_PAGE.isPlanted()) {
      items.removeFirst();
    }
    Bytes next = page.next();
    return new Result.Page(items, next == null ? null : StoreKeys.encodedKeyOf(next));
  }

  /// Closes the idle views.
  public void expire() {
    closeIf(view -> nanos.getAsLong() - view.usedNanos > IDLE_NANOS);
  }

  /// Closes the views of all other partitions.
  public void retain(Predicate<PartitionId> isRetained) {
    closeIf(view -> !isRetained.test(view.partition.id()));
  }

  private void closeIf(Predicate<OpenView> hasEnded) {
    List<OpenView> ended =
        open.values().stream().flatMap(views -> views.values().stream()).filter(hasEnded).toList();
    open.values().forEach(views -> views.values().removeAll(ended));
    open.values().removeIf(Map::isEmpty);
    ended.forEach(OpenView::close);
  }
}
