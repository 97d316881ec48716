package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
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
import java.util.Collections;
import java.util.Comparator;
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

/// Holds the views that are open on one event loop for snapshots and backups. Later writes do not
/// change a view, and neither does the deletion of its replica, so it outlives a move or migration.
/// It ends when it is closed or idle for some minutes, or when its table is dropped.
///
/// A log entry opens a snapshot's view on every replica, so that the snapshot survives a failover.
/// Such a view is a *standby* until a client uses it. Its snapshot may have been closed without
/// this node's knowledge, so a standby delays neither other snapshots nor the node's shutdown.
public final class OpenViews {
  private static final int COUNT_MAX = 100;

  /// The number of views that each user's backups may open on a partition even if the partition
  /// already has the maximum number of views ([#COUNT_MAX]), so that other snapshots cannot block a
  /// backup.
  private static final int RESERVED_COUNT = 10;

  private static final Limit CLOSED_COUNT_MAX =
      new Limit("replica.early-closed-views", 1_024, 0, 1);
  private static final long IDLE_NANOS = 300_000_000_000L;

  private static final Result.Refused VIEW_CLOSED =
      Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          "the read view no longer exists: it was closed, its node restarted, its"
              + " table was dropped, or it was idle for "
              + IDLE_NANOS / 60_000_000_000L
              + " minutes");

  static final Result.Refused TOO_MANY =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED, COUNT_MAX + " read views of the partition are already open");

  private static final RarePath SHORT_PAGE = new RarePath("replica.short-view-page");
  private static final RarePath OVERSIZED_ITEM = new RarePath("replica.oversized-changed-item");

  private final LongSupplier nanos;
  private final Map<PartitionId, Map<Long, OpenView>> open = new TreeMap<>();

  /// The IDs of views that a client closed before this node had applied the log entry that opens
  /// them. That entry then opens no view.
  private final LinkedHashSet<Long> closedEarly = new LinkedHashSet<>();

  private boolean isClosed;

  static final class OpenView {
    final PartitionDescriptor partition;
    final Store.View items;
    final long millis;
    long usedNanos;
    boolean isStandby;

    /// A number that identifies the viewed data. Two views of a partition have the same number only
    /// if they have the same items. See [Result.ViewDetails#state].
    long state;

    /// The user whose backup reads this view; null if the view is not for a backup.
    @Nullable String backupUser;

    /// A view of the partition's change feed at the same moment as its items, for incremental
    /// backups; null if changes are not tracked.
    Store.@Nullable View records;

    @Nullable ChangedKeys changes;

    /// The reads of this view that are in flight. They fail if the view is closed.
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
      List.copyOf(reading).forEach(call -> call.answer(VIEW_CLOSED, null));
      reading.clear();
    }
  }

  /// Creates an empty set of views for one event loop.
  ///
  /// @param nanos the monotonic clock
  public OpenViews(LongSupplier nanos) {
    this.nanos = nanos;
  }

  boolean hasCapacityFor(PartitionId partition, @Nullable String backupUser) {
    Collection<OpenView> views = open.getOrDefault(partition, Map.of()).values();
    return views.stream().filter(view -> !view.isStandby).count() < COUNT_MAX
        || (backupUser != null
            && views.stream().filter(view -> backupUser.equals(view.backupUser)).count()
                < RESERVED_COUNT);
  }

  void add(long id, OpenView view) {
    view.usedNanos = nanos.getAsLong();
    open.computeIfAbsent(view.partition.id(), _ -> new TreeMap<>()).put(id, view);
  }

  /// Returns whether a log entry that requests view `id`, and was written `ageMillis` ago, should
  /// still open it. Returns false if the view has already been closed, would have expired as idle,
  /// or this event loop is stopping.
  boolean mayBeInUse(long id, long ageMillis) {
    return !isClosed && !closedEarly.remove(id) && ageMillis < IDLE_NANOS / 1_000_000;
  }

  /// Adds a standby view: one that a log entry has opened, and that no client has used yet. If its
  /// partition already has the maximum number of standbys, the oldest is closed.
  void addStandby(long id, OpenView view) {
    Map<Long, OpenView> views = open.getOrDefault(view.partition.id(), Map.of());
    if (views.containsKey(id)) {
      // The replica was reopened, and applies its log again.
      view.close();
      return;
    }
    List<OpenView> standbys = views.values().stream().filter(each -> each.isStandby).toList();
    if (standbys.size() >= COUNT_MAX) {
      OpenView oldest = Collections.min(standbys, Comparator.comparingLong(each -> each.millis));
      views.values().remove(oldest);
      oldest.close();
    }
    view.isStandby = true;
    add(id, view);
  }

  /// Returns an open view, or null if there is none with this ID. Restarts its idle timeout, and
  /// marks it as used by a client, so that it counts toward the limit on views.
  @Nullable OpenView use(PartitionId partition, long id) {
    OpenView view = open.getOrDefault(partition, Map.of()).get(id);
    if (view != null) {
      view.isStandby = false;
      view.usedNanos = nanos.getAsLong();
    }
    return view;
  }

  /// Returns the number of open views that clients have used, as opposed to those that only a log
  /// entry has opened.
  public long count() {
    return open.values().stream()
        .flatMap(views -> views.values().stream())
        .filter(view -> !view.isStandby)
        .count();
  }

  /// Executes a request that reads or closes a view of a partition.
  public void handle(NodeCall call, PartitionId partition) {
    Map<Long, OpenView> views = open.getOrDefault(partition, Map.of());
    switch (call.request().operation()) {
      case Operation.ReadView request -> read(call, request, use(partition, request.view()));
      case ReadViewChanges request -> readChanges(call, request, use(partition, request.view()));
      case Operation.CloseView(_, long id) -> {
        if (views.containsKey(id)) {
          views.remove(id).close();
        } else if (closedEarly.add(id) && CLOSED_COUNT_MAX.isExceededBy(closedEarly.size())) {
          closedEarly.removeFirst();
        }
        call.answer(new Result.Missing(), null);
      }
      default -> throw Invariant.unreachable("not a request for a view: " + call.request());
    }
  }

  private void read(NodeCall call, Operation.ReadView request, @Nullable OpenView view) {
    if (view == null) {
      call.answer(VIEW_CLOSED, null);
      return;
    }
    view.reading.add(call);
    PartitionDescriptor partition = view.partition;
    Bytes from = request.from().compareTo(partition.from()) < 0 ? partition.from() : request.from();
    view.items.scan(
        new Store.Range(
            StoreKeys.item(partition.table(), from),
            StoreKeys.itemsTo(partition),
            Math.min(request.countMax(), Limits.PAGE_COUNT_MAX),
            SHORT_PAGE.isTaken() ? 1 : Math.min(request.sizeMax(), Limits.PAGE_SIZE_MAX)),
        page -> {
          if (view.reading.remove(call)) {
            call.answer(page(page, view.millis), null);
          }
        });
  }

  private void readChanges(NodeCall call, ReadViewChanges request, @Nullable OpenView view) {
    if (view == null || view.changes == null) {
      call.answer(
          view == null
              ? VIEW_CLOSED
              : TrackedChanges.of(TrackedChanges.State.UNTRACKED, Bytes.EMPTY),
          null);
      return;
    }
    view.reading.add(call);
    Consumer<Result> answer =
        result -> {
          if (view.reading.remove(call)) {
            call.answer(result, null);
          }
        };
    view.changes.readFromView(
        request.after(),
        request.countMax(),
        result -> {
          if (result instanceof TrackedChanges keys
              && !keys.page().items().isEmpty()
              && view.reading.contains(call)) {
            readItems(view, request, keys, answer);
          } else {
            answer.accept(result);
          }
        });
  }

  /// Reads from a view the items for a page of changed keys, and responds with them.
  private static void readItems(
      OpenView view, ReadViewChanges request, TrackedChanges changed, Consumer<Result> answer) {
    List<Bytes> keys =
        changed.page().items().stream()
            .map(Result.EncodedItem::encodedKey)
            .filter(key -> key.compareTo(request.from()) >= 0)
            .toList();
    view.items.getAll(
        keys.stream().map(key -> StoreKeys.item(view.partition.table(), key)).toList(),
        SHORT_PAGE.isTaken() ? 1 : request.size(),
        stored -> {
          Result.Page live = page(withoutOversizedItem(stored, request), view.millis);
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

  /// Removes the last item from a backup's first page of changed items if that item alone exceeds
  /// the requested page size. The next page returns it instead. First pages must be small, because
  /// the backup archiver requests those of many partitions concurrently.
  private static Store.Page withoutOversizedItem(Store.Page page, ReadViewChanges request) {
    List<Store.Entry> entries = page.entries();
    if (!request.from().isEmpty()
        || entries.isEmpty()
        || (entries.getLast().value().length() <= request.size() && !OVERSIZED_ITEM.isTaken())) {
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

  /// Closes all views of this event loop, and prevents log entries from opening more.
  public void close() {
    isClosed = true;
    closeIf(_ -> true);
  }

  /// Closes the idle views.
  public void expire() {
    closeIf(view -> nanos.getAsLong() - view.usedNanos > IDLE_NANOS);
  }

  /// Closes the views of every partition for which `isRetained` is false.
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
