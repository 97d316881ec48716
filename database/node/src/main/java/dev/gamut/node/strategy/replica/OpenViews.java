package dev.gamut.node.strategy.replica;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.Fences;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.CutStep;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadViewChanges;
import dev.gamut.wire.Result;
import dev.gamut.wire.TrackedChanges;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The views of a replica's items that are open for a backup or a report: later writes do not
/// change them. A view that nobody reads for some minutes is closed.
public final class OpenViews {
  private static final int COUNT_MAX = 100;

  /// Beyond [#COUNT_MAX], the backups of each user may have this many views.
  private static final int RESERVED_COUNT = 10;

  private static final long IDLE_NANOS = 300_000_000_000L;

  private static final Result.Refused GONE =
      Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          "the read view no longer exists: it was closed, its replica stopped, or it was"
              + " idle for "
              + IDLE_NANOS / 60_000_000_000L
              + " minutes");

  private static final Result.Refused TOO_MANY =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED, COUNT_MAX + " read views of the partition are already open");

  private final ReplicaHost host;
  private final Expiry expiry;
  private final LongSupplier position;
  private final @Nullable ChangeFeed feed;
  private final Map<Long, OpenView> open = new TreeMap<>();

  /// Random. Another replica, or this one after a restore of its disk, may have other items at the
  /// same log position, so states are comparable only within one incarnation.
  private final long incarnation;

  private long lastId;
  private Cuts cuts =
      (call, of, view) -> {
        if (of.step().opensView()) {
          view.accept(List.of());
        } else {
          call.answer(new Result.Missing(), null);
        }
      };

  /// Holds transactions back while views of several partitions are opened.
  public interface Cuts {
    /// Takes a step once the replica has applied all that was acknowledged.
    ///
    /// @param view opens a view and responds, given [Result.ViewDetails#homes]
    void serve(NodeCall call, Operation.OfCut of, Consumer<List<PartitionId>> view);
  }

  private static final class OpenView {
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

  /// @param position returns the last log entry that is in the store
  OpenViews(ReplicaHost host, Expiry expiry, LongSupplier position, @Nullable ChangeFeed feed) {
    this.feed = feed;
    this.position = position;
    this.host = host;
    this.expiry = expiry;
    this.incarnation = host.seed();
    this.lastId = incarnation;
  }

  /// The partition has transactions, which such views must not cut apart.
  public void heldBy(Cuts newCuts) {
    cuts = newCuts;
  }

  void serve(NodeCall call, Operation.OfCut of, PartitionDescriptor partition) {
    cuts.serve(call, of, homes -> open(call, of, partition, homes));
  }

  private boolean hasRoomFor(@Nullable String backupUser) {
    return open.size() < COUNT_MAX
        || (backupUser != null
            && open.values().stream().filter(view -> backupUser.equals(view.backupUser)).count()
                < RESERVED_COUNT);
  }

  private void open(
      NodeCall call, Operation.OfCut of, PartitionDescriptor partition, List<PartitionId> homes) {
    String backupUser =
        of.step() == CutStep.OPEN_FOR_BACKUP ? call.request().envelope().principal() : null;
    if (!hasRoomFor(backupUser)) {
      call.answer(TOO_MANY, null);
      return;
    }
    OpenView view =
        new OpenView(
            partition,
            host.store()
                .view(
                    StoreKeys.item(partition.table(), partition.from()),
                    StoreKeys.itemsTo(partition)),
            expiry.now());
    view.backupUser = backupUser;
    view.usedNanos = host.monotonicNanos();
    if (feed != null && feed.isTracked()) {
      Store.Range all = ChangeFeed.all(partition);
      Store.View records = host.store().view(all.from(), requireNonNull(all.to()));
      view.records = records;
      view.changes =
          new ChangedKeys(
              feed,
              new PartitionPosition(position.getAsLong(), 0, 0, Frontier.EMPTY),
              records::scan);
    }
    long id = ++lastId;
    open.put(id, view);
    if (!of.isScoped()) {
      // A client of release 0.4.0 does not expect details.
      call.answer(new Result.ViewResult(host.self(), id, view.millis, null), null);
      return;
    }
    long base = Defect.VIEW_STATE_WITHOUT_INCARNATION.isPlanted() ? 0 : incarnation;
    long state = (base + position.getAsLong()) & Long.MAX_VALUE;
    view.reading.add(call);
    // The tokens may be newer than the view. They only rise, so they still fence all its writes.
    Fences.read(
        host.store(),
        partition,
        fences -> {
          if (view.reading.remove(call)) {
            Result.ViewDetails details = new Result.ViewDetails(state, homes, fences);
            call.answer(new Result.ViewResult(host.self(), id, view.millis, details), null);
          }
        });
  }

  /// Takes a request about a view that is open.
  ///
  /// @return whether it was one
  public boolean handle(NodeCall call) {
    switch (call.request().operation()) {
      case Operation.ReadView of -> read(call, of, open.get(of.view()));
      case ReadViewChanges of -> readChanges(call, of, open.get(of.view()));
      case Operation.CloseView(_, long id) -> {
        OpenView view = open.remove(id);
        if (view != null) {
          view.close();
        }
        call.answer(new Result.Missing(), null);
      }
      default -> {
        return false;
      }
    }
    return true;
  }

  private void read(NodeCall call, Operation.ReadView of, @Nullable OpenView view) {
    if (view == null) {
      call.answer(GONE, null);
      return;
    }
    view.usedNanos = host.monotonicNanos();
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
    view.usedNanos = host.monotonicNanos();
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

  /// Closes what nobody reads any more.
  void expire() {
    long now = host.monotonicNanos();
    open.values()
        .removeIf(
            view -> {
              boolean isIdle = now - view.usedNanos > IDLE_NANOS;
              if (isIdle) {
                view.close();
              }
              return isIdle;
            });
  }

  void close() {
    open.values().forEach(OpenView::close);
    open.clear();
  }
}
