package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.RecentRemovals;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.ChangeFeedReader.FeedProgress;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import dev.gamut.wire.TrackedChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Serves reads from a replica's applied state, after the strategy has established that this state
/// satisfies the requested consistency level.
public final class AppliedStateReader {
  /// The maximum number of items examined for a page, so that a selective prefix or filter cannot
  /// block the loop.
  private static final int EXAMINED_MAX = 2_000;

  /// The factor by which a scan raises its page limits before it reads the store again, after a
  /// page that contained only tombstones, expired items and items that do not match.
  private static final int WIDENING = 16;

  private static final Result DATA_DISCARDED =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "the replica discarded its data during the read");

  private final ReplicaHost host;
  private PartitionDescriptor descriptor;
  private final ItemExpiry expiry;
  private final @Nullable IndexReader indexes;
  private final @Nullable ChangeFeedReader readChanges;
  private final Applied applied;
  private final ViewOpener views;
  private @Nullable RecentRemovals removals;

  /// Provides access to the current applied state.
  ///
  /// @param position returns the last applied log index; 0 if there is no log
  /// @param present returns a test of whether the state at the time of the call has since been
  ///   discarded ([Guarantee#isDiscarded])
  /// @param shown converts an encoded key and its stored item to the form that clients see
  /// @param copied converts a stored item to the form that a migration reads
  public record Applied(
      LongSupplier position,
      Supplier<BooleanSupplier> present,
      BiFunction<Bytes, Item, Item> shown,
      UnaryOperator<Item> copied) {
    public Applied(LongSupplier position, Supplier<BooleanSupplier> present) {
      this(position, present, (_, item) -> item.shown(), Item::shown);
    }
  }

  /// @param indexes null if the partition does not store items
  /// @param feed null if the partition has no change feed
  public AppliedStateReader(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      ItemExpiry expiry,
      @Nullable LocalIndexes indexes,
      @Nullable ChangeFeed feed,
      Applied applied) {
    this.applied = applied;
    this.host = host;
    this.descriptor = descriptor;
    this.expiry = expiry;
    this.views = new ViewOpener(host, expiry, applied.position(), feed);
    this.indexes =
        indexes == null
            ? null
            : new IndexReader(host.store(), descriptor, indexes, expiry, applied.shown());
    this.readChanges =
        feed == null
            ? null
            : new ChangeFeedReader(host, feed, FeedProgress.ofLog(applied.position()));
  }

  /// Sets the record of recently deleted keys. It lets the receipt for a missing key report the
  /// version of the key's last write, which Redis commands use to detect concurrent changes
  /// ([dev.gamut.wire.RequestIntent#REVALIDATE]).
  void reportRemovals(RecentRemovals history) {
    removals = history;
  }

  public ViewOpener views() {
    return views;
  }

  /// Switches to a new descriptor of the partition, so that receipts list its current replicas.
  public void reconfigure(PartitionDescriptor next) {
    descriptor = next;
  }

  /// What a strategy guarantees about a read.
  ///
  /// @param answered the replicas that have responded; evaluated only for a receipt
  /// @param seen what the read adds to a session; evaluated only for a session
  /// @param isDiscarded whether the state has since been discarded, for a snapshot or because the
  ///   replica was closed. The store may then be missing items
  /// @param known if writes can be concurrent, what the replica had seen when the read started,
  ///   which becomes the causal context of the items; otherwise empty
  public record Guarantee(
      Level.Kind level,
      Supplier<List<NodeId>> answered,
      long position,
      Supplier<SessionMark> seen,
      BooleanSupplier isDiscarded,
      Frontier known) {}

  /// Creates the [Guarantee] for a read of an ordered partition: the consistency level that the
  /// read satisfies, the replicas that responded, and the log position that it reflects.
  public Guarantee guarantee(Level.Kind level, Supplier<List<NodeId>> answered, long position) {
    return new Guarantee(
        level,
        answered,
        position,
        () -> SessionMark.of(descriptor.origin(), position),
        applied.present().get(),
        Frontier.EMPTY);
  }

  public void serve(NodeCall call, Operation.Read read, Guarantee initial) {
    // A read from disk may also return writes that are applied while it is in flight.
    Guarantee guarantee =
        new Guarantee(
            initial.level(),
            initial.answered(),
            initial.position(),
            () ->
                initial
                    .seen()
                    .get()
                    .and(SessionMark.of(descriptor.origin(), applied.position().getAsLong())),
            initial.isDiscarded(),
            initial.known());
    switch (read) {
      case Operation.Get(Bytes encodedKey) -> get(call, encodedKey, guarantee);
      case Operation.Scan scan -> scan(call, scan, guarantee);
      case Operation.ScanStored scan -> scanStored(call, scan, guarantee);
      case Operation.ScanReplica scan -> scanReplica(call, scan, guarantee);
      case ReadChangedKeys request -> allKeys(call, request, guarantee);
      case Operation.Query query -> query(call, query, guarantee);
      case Operation.ReadChanges request -> readChanges(call, request, guarantee);
      case Operation.SnapshotOperation snapshot -> views.serve(call, snapshot, descriptor);
    }
  }

  /// Sends the response to a read. If a linearizable read omits an expired item, that item may
  /// first have to be deleted through the log. Otherwise a future leader whose clock is behind
  /// could return the item again.
  ///
  /// @param expired the omitted item that expired last; null if no expired item was omitted
  private void answer(
      NodeCall call, Guarantee guarantee, Result result, Result.@Nullable EncodedItem expired) {
    if (guarantee.isDiscarded().getAsBoolean()) {
      call.answer(DATA_DISCARDED, null);
      return;
    }
    if (expired == null || guarantee.level() != Level.Kind.LINEARIZABLE) {
      call.answer(result, receipt(call, guarantee, result, expired));
      return;
    }
    Runnable respond =
        () -> {
          expiry.reportOmitted(expired.encodedKey(), expired.item());
          call.answer(result, receipt(call, guarantee, result, expired));
        };
    if (expiry.isSettled(expired.item())) {
      respond.run();
      return;
    }
    expiry.settle(
        expired.encodedKey(),
        expired.item(),
        refused -> {
          if (refused == null) {
            respond.run();
          } else {
            call.answer(refused, null);
          }
        });
  }

  private void query(NodeCall call, Operation.Query query, Guarantee guarantee) {
    IndexReader reader = indexes;
    if (reader == null) {
      call.refuse(Result.Reason.BAD_REQUEST, "this partition has no indexes");
      return;
    }
    Result.Refused refused = reader.refusal(query.index());
    if (refused != null) {
      call.answer(refused, null);
    } else {
      reader.read(
          query,
          new ReadDeadline(host, call),
          found ->
              answer(call, guarantee, filled(found.matches(), guarantee.known()), found.expired()));
    }
  }

  private void readChanges(NodeCall call, Operation.ReadChanges request, Guarantee guarantee) {
    if (readChanges == null) {
      call.refuse(Result.Reason.BAD_REQUEST, "this partition has no change feed");
    } else {
      readChanges.read(
          request, call.deadlineNanos(), result -> answer(call, guarantee, result, null));
    }
  }

  boolean isAwaited() {
    return readChanges != null && readChanges.isAwaited();
  }

  /// Wakes the change feed consumers that wait for new changes. Called after more log entries have
  /// been applied.
  void applied() {
    if (removals != null && !applied.present().get().getAsBoolean()) {
      removals.reached(applied.position().getAsLong());
    }
    if (readChanges != null) {
      readChanges.applied();
    }
  }

  void close() {
    if (readChanges != null) {
      readChanges.close();
    }
  }

  private static Result.Matches filled(Result.Matches found, Frontier known) {
    return known.isEmpty()
        ? found
        : new Result.Matches(
            found.items().stream()
                .map(
                    each ->
                        new Result.Match(each.entry(), each.encodedKey(), each.item().fill(known)))
                .toList(),
            found.next(),
            found.examined());
  }

  private void get(NodeCall call, Bytes encodedKey, Guarantee guarantee) {
    host.store()
        .get(
            StoreKeys.item(descriptor.table(), encodedKey),
            new ReadDeadline(host, call),
            found -> {
              Item storedItem = found == null ? null : ItemWriter.decode(found);
              if (storedItem == null) {
                answer(call, guarantee, new Result.Missing(), null);
              } else if (storedItem.deadlineMillis() <= expiry.now()) {
                answer(
                    call,
                    guarantee,
                    new Result.Missing(),
                    new Result.EncodedItem(encodedKey, storedItem));
              } else {
                answer(call, guarantee, new Result.Found(storedItem), null);
              }
            });
  }

  private void scan(NodeCall call, Operation.Scan scan, Guarantee guarantee) {
    Bytes from = max(scan.from(), descriptor.from());
    Bytes to = min(scan.to(), descriptor.to());
    if (to != null && from.compareTo(to) >= 0) {
      Result empty = new Result.Page(List.of(), null);
      call.answer(empty, receipt(call, guarantee, empty));
      return;
    }
    Selection selection = scan.selection();
    int examinedMax = host.limits().page(EXAMINED_MAX);
    int countMax = scan.prefix().isEmpty() ? scan.countMax() : examinedMax;
    int sizeMax = scan.sizeMax();
    if (selection.filter() != null) {
      countMax = Math.clamp((long) countMax * WIDENING, 1, examinedMax);
      sizeMax *= WIDENING;
    }
    Bytes end = to == null ? StoreKeys.itemsTo(descriptor) : StoreKeys.item(descriptor.table(), to);
    Store.Range range =
        new Store.Range(
            StoreKeys.item(descriptor.table(), from),
            end,
            Math.min(countMax, Limits.PAGE_COUNT_MAX),
            Math.min(sizeMax, Limits.PAGE_SIZE_MAX),
            selection.isDescending());
    scan(call, scan, guarantee, range);
  }

  private void scan(NodeCall call, Operation.Scan scan, Guarantee guarantee, Store.Range range) {
    host.store()
        .scan(
            range, new ReadDeadline(host, call), page -> page(call, scan, guarantee, range, page));
  }

  private void scanStored(NodeCall call, Operation.ScanStored scan, Guarantee guarantee) {
    host.store()
        .scan(
            range(scan.from(), scan.countMax(), scan.sizeMax()),
            new ReadDeadline(host, call),
            page -> answer(call, guarantee, decoded(page, this::liveOrNothing), null));
  }

  private Item liveOrNothing(Item stored) {
    Item shown = applied.copied().apply(stored);
    return shown.siblings().isEmpty() ? Item.NOTHING : shown;
  }

  private void scanReplica(NodeCall call, Operation.ScanReplica scan, Guarantee guarantee) {
    long now = expiry.now();
    Consumer<Store.Page> respond =
        page -> {
          Result.Page items = decoded(page, item -> item.at(now));
          answer(call, guarantee, new Result.ReplicaPage(items, guarantee.known(), false), null);
        };
    if (scan.keys().isEmpty()) {
      host.store()
          .scan(
              range(scan.from(), scan.countMax(), scan.sizeMax()),
              new ReadDeadline(host, call),
              respond);
      return;
    }
    List<Bytes> keys =
        scan.keys().stream()
            .filter(descriptor::holds)
            .map(key -> StoreKeys.item(descriptor.table(), key))
            .toList();
    new KeyListReader(host.store(), keys, scan.size(), respond).read();
  }

  /// Responds to an incremental backup's request for changed keys with a page of all stored keys.
  /// Used on a handoff node, which has no change feed, but stores only recently written keys
  /// anyway.
  private void allKeys(NodeCall call, ReadChangedKeys request, Guarantee guarantee) {
    host.store()
        .scan(
            range(request.after(), request.countMax(), request.sizeMax()),
            new ReadDeadline(host, call),
            page -> {
              List<Bytes> keys =
                  page.entries().stream()
                      .map(entry -> StoreKeys.encodedKeyOf(entry.key()))
                      .toList();
              Bytes next = page.next();
              Result result =
                  next == null
                      ? TrackedChanges.ofKeys(TrackedChanges.State.END, keys, Bytes.EMPTY)
                      : TrackedChanges.ofKeys(
                          TrackedChanges.State.MORE, keys, StoreKeys.encodedKeyOf(next));
              answer(call, guarantee, result, null);
            });
  }

  private Store.Range range(Bytes from, int countMax, int sizeMax) {
    return new Store.Range(
        StoreKeys.item(descriptor.table(), max(from, descriptor.from())),
        StoreKeys.itemsTo(descriptor),
        host.limits().page(Math.min(countMax, Limits.PAGE_COUNT_MAX)),
        Math.min(sizeMax, Limits.PAGE_SIZE_MAX));
  }

  private static Result.Page decoded(Store.Page page, UnaryOperator<Item> form) {
    List<Result.EncodedItem> items = new ArrayList<>(page.entries().size());
    for (Store.Entry entry : page.entries()) {
      Item item = form.apply(ItemWriter.decode(entry.value()));
      if (!item.isNothing()) {
        items.add(new Result.EncodedItem(StoreKeys.encodedKeyOf(entry.key()), item));
      }
    }
    Bytes next = page.next();
    return new Result.Page(items, next == null ? null : StoreKeys.encodedKeyOf(next));
  }

  private void page(
      NodeCall call, Operation.Scan scan, Guarantee guarantee, Store.Range range, Store.Page page) {
    long now = expiry.now();
    Result.EncodedItem expired = null;
    List<Result.EncodedItem> items = new ArrayList<>();
    long sizeLeft = scan.sizeMax();
    Selection selection = scan.selection();
    // Only scans of hash tables have a prefix. On a range table, a prefix is a key range.
    Bytes prefix = Key.encodedPrefix(scan.prefix());
    for (Store.Entry entry : page.entries()) {
      Bytes encodedKey = StoreKeys.encodedKeyOf(entry.key());
      if (!prefix.isEmpty() && !Key.hasPartitionKeyPrefix(prefix, encodedKey)) {
        continue;
      }
      int size = entry.key().length() + entry.value().length();
      if (items.size() == scan.countMax() || (!items.isEmpty() && size > sizeLeft)) {
        answer(call, guarantee, new Result.Page(items, selection.positionAt(encodedKey)), expired);
        return;
      }
      Item storedItem = ItemWriter.decode(entry.value());
      Item shown = applied.shown().apply(encodedKey, storedItem.fill(guarantee.known()).at(now));
      if (shown.siblings().isEmpty()) {
        expired = IndexReader.later(expired, new Result.EncodedItem(encodedKey, storedItem));
        continue;
      }
      Item selected = selection.apply(shown);
      if (selected != null) {
        sizeLeft -= size;
        Item sent = scan.keysOnly() ? Selection.withoutValues(selected) : selected;
        items.add(new Result.EncodedItem(encodedKey, sent));
      }
    }
    Bytes next = page.next();
    Store.Range wider = items.isEmpty() && next != null ? widen(range, page) : null;
    if (wider != null && !guarantee.isDiscarded().getAsBoolean()) {
      // Repeat the scan from its start with higher limits, so that the page reflects a single
      // state.
      scan(call, scan, guarantee, wider);
      return;
    }
    Bytes nextKey = next == null ? null : selection.positionAt(StoreKeys.encodedKeyOf(next));
    answer(call, guarantee, new Result.Page(items, nextKey), expired);
  }

  /// Returns a scan's range with a higher limit on entries or bytes, to read again after `page`
  /// contained nothing to return. Returns null if the limit that ended `page` is already at its
  /// maximum.
  private Store.@Nullable Range widen(Store.Range range, Store.Page page) {
    int count = Math.min(range.countMax() * WIDENING, host.limits().page(EXAMINED_MAX));
    int bytes = Math.min(range.bytesMax() * WIDENING, Limits.PAGE_SIZE_MAX);
    int read = page.entries().size();
    boolean readsMore = count > read && (read == range.countMax() || bytes > range.bytesMax());
    return readsMore
        ? new Store.Range(range.from(), range.to(), count, bytes, range.isDescending())
        : null;
  }

  @Nullable
  public Receipt receipt(NodeCall call, Guarantee guarantee, Result result) {
    return receipt(call, guarantee, result, null);
  }

  private @Nullable Receipt receipt(
      NodeCall call, Guarantee guarantee, Result result, Result.@Nullable EncodedItem expired) {
    if (!call.request().envelope().receiptWanted()) {
      return null;
    }
    return new Receipt(
            guarantee.level(),
            0,
            host.self(),
            descriptor.id(),
            descriptor.replicas(),
            guarantee.answered().get(),
            List.of(),
            guarantee.position(),
            result instanceof Result.Missing
                    && removals != null
                    && !guarantee.isDiscarded().getAsBoolean()
                ? ReceiptVersions.ofMissing(
                    call.request(), expired, removals, applied.position().getAsLong())
                : ReceiptVersions.of(result))
        .seeing(seen(call, guarantee))
        .expiringIn(
            result instanceof Result.Found(Item item) ? item.deadlineMillis() - expiry.now() : 0);
  }

  /// Returns the position that a read adds to the client's session token.
  ///
  /// A token can drop its position for a partition. A possibly stale read of an ordered partition
  /// then adds nothing, because this replica's log position may be earlier than the dropped one.
  private SessionMark seen(NodeCall call, Guarantee guarantee) {
    SessionNeed need = call.sessionNeed();
    boolean mayBeStale =
        descriptor.peers().origins().isEmpty()
            && (guarantee.level() == Level.Kind.EVENTUAL
                || guarantee.level() == Level.Kind.BOUNDED);
    return need == null || (need.mark() == null && mayBeStale)
        ? SessionMark.NONE
        : guarantee.seen().get();
  }

  private static Bytes max(Bytes a, Bytes b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  private static @Nullable Bytes min(@Nullable Bytes a, @Nullable Bytes b) {
    if (a == null || b == null) {
      return a == null ? b : a;
    }
    return a.compareTo(b) <= 0 ? a : b;
  }

  /// Tells the store when a request has timed out, so that the store can skip its queued read. The
  /// request is then rejected.
  private record ReadDeadline(ReplicaHost host, NodeCall call) implements Store.Caller {
    @Override
    public boolean isWaiting() {
      return host.monotonicNanos() < call.deadlineNanos();
    }

    @Override
    public void dropped() {
      call.refuse(Result.Reason.TOO_LATE, "the request timed out while it waited for the disk");
    }
  }
}
