package dev.gamut.node.strategy.leaderless;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.state.ChangeFeedWriter;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.FeedFloor;
import dev.gamut.node.strategy.replica.KeyListReader;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Corrects a page of the change feed for a reader that has switched to this replica from another
/// (a failover). Replicas receive writes in different orders, so a change on this page can be older
/// than one that the reader already has. That can affect any change within the reader's
/// [FeedFloor], the upper bound of what it has received. A reader that resumed from a position
/// saved before the failover would then keep the older state.
///
/// Each of these changes is therefore replaced by the key's current state. If this replica lacks
/// writes of the floor, that state can be older too, and a [Marker.Redelivery] makes every replica
/// deliver the key again. See decision 48.
final class FeedFailoverPage {
  /// The allowance for clock skew. A timestamp that is this much later than a reader's failover
  /// cannot belong to a write from before the failover.
  private static final long SKEW_MILLIS = 3_000;

  private static final Limit SIZE_MAX =
      new Limit("leaderless.failover-page-bytes", 3 << 20, 1, 500);
  private static final Result CANNOT_WRITE =
      Result.Refused.forNow(
          Result.Reason.RECOVERING,
          "the replica lacks changes that this reader has received, and cannot write at present");

  private final FeedMarkers markers;
  private final ChangeFeedWriter shown;
  private final TableId table;
  private final long origin;
  private final Result.ChangesResult page;
  private final FeedFloor floor;

  /// The records at the start of the page that may be older than what the reader has already
  /// received, because they are within its [FeedFloor].
  private final List<ChangeRecord> records = new ArrayList<>();

  /// The positions in `records` of the writes that this replica coordinated after the reader
  /// switched to it.
  private final BitSet ownLaterRecords = new BitSet();

  /// The keys that the feed will deliver again in any case, because their items have a later write
  /// or redelivery marker. They need no new marker, even if this page has an outdated state for
  /// them.
  private final SortedSet<Bytes> repeated = new TreeSet<>();

  /// Like `repeated`, the keys that the feed will deliver again without a new redelivery marker,
  /// but only for the changes that this replica coordinated after the reader switched to it
  /// ([#ownLaterRecords]). For those, a marker of this replica whose timestamp is in the future
  /// counts too.
  private final SortedSet<Bytes> repeatedIfOwn = new TreeSet<>();

  private final SortedSet<Bytes> suspect = new TreeSet<>();
  private final Map<Bytes, Item> current = new HashMap<>();
  private final SortedSet<Bytes> redelivered = new TreeSet<>();
  private final boolean hasFloor;

  /// Prepares to correct one page of the change feed.
  ///
  /// @param page a page with at least one record
  FeedFailoverPage(
      FeedMarkers markers,
      LeaderlessStateMachine machine,
      PartitionDescriptor partition,
      Result.ChangesResult page) {
    this.markers = markers;
    this.shown = machine.shownChanges();
    this.table = partition.table();
    this.origin = partition.originOf(markers.host().self());
    this.page = page;
    try {
      this.floor = FeedFloor.of(page.records().getFirst().position());
      findSuspectKeys();
    } catch (MalformedException e) {
      throw new IllegalStateException("a change in the store cannot be read", e);
    }
    this.hasFloor = machine.seen().reaches(floor.dots());
  }

  private void findSuspectKeys() throws MalformedException {
    for (Result.EncodedChange each : page.records()) {
      FeedFloor after = FeedFloor.of(each.position());
      if (after.failoverMillis() == 0) {
        return;
      }
      ChangeRecord record = ChangeRecord.decode(each.record());
      records.add(record);
      // A new write of this replica may be a redelivery marker, which must not cause another.
      boolean isNewOwnWrite =
          isNew(record.time()) && addsOwnDot(requireNonNull(record.seen()), after.dots());
      ownLaterRecords.set(
          records.size() - 1,
          record.time().millis() >= floor.failoverMillis()
              && addsOwnDot(requireNonNull(record.seen()), after.dots()));
      if (!isNewOwnWrite) {
        record.changes().stream().filter(this::isOld).forEach(old -> suspect.add(old.encodedKey()));
      }
    }
  }

  private boolean addsOwnDot(Frontier before, Frontier after) {
    return ReplicaOrigins.ownedBy(List.of(origin), after).stream()
        .anyMatch(own -> after.last(own) > before.last(own));
  }

  /// Returns whether a timestamp is too far ahead of this node's clock to show when its write
  /// happened.
  private boolean isFuture(HybridTime time) {
    return markers.core().clock().isFuture(time, markers.host().now());
  }

  private boolean isNew(HybridTime time) {
    return time.millis() - SKEW_MILLIS > floor.failoverMillis() && !isFuture(time);
  }

  /// Returns whether a change may have been written before the reader switched to this replica. A
  /// later write needs no correction, because every replica's feed lists it after all positions
  /// that the reader saved before.
  private boolean isOld(ChangeRecord.ItemChange change) {
    Item after = change.after();
    return after == null || !isNew(after.time());
  }

  /// Replaces the page's possibly outdated changes by the current states of their keys, and
  /// responds with the result once any redelivery markers that this needs are durable.
  ///
  /// @param isFinal whether the table has been replaced, so that all replicas have the same items
  /// @param isClosed whether the replica has stopped, in which case the page must be discarded
  void correct(boolean isFinal, BooleanSupplier isClosed, Consumer<Result> respond) {
    if (suspect.isEmpty()) {
      respond.accept(page);
      return;
    }
    readItems(
        suspect,
        isClosed,
        () -> {
          Result result = corrected();
          if (isFinal
              || isClosed.getAsBoolean()
              || redelivered.isEmpty()
              || !markers.areSupported()) {
            respond.accept(result);
          } else if (redelivered.stream().allMatch(this::mark)) {
            markers.replicate();
            markers.log().onceApplied(() -> respond.accept(result), respond);
          } else {
            respond.accept(CANNOT_WRITE);
          }
        });
  }

  private boolean mark(Bytes key) {
    return markers.write(key, new Marker.Redelivery());
  }

  /// Reads the current items of `keys` in batches. It reads every key, even one whose item cannot
  /// fit into the page, to see whether it already has a redelivery marker. Otherwise the redelivery
  /// of a key would write another marker for it, endlessly.
  private void readItems(SortedSet<Bytes> keys, BooleanSupplier isClosed, Runnable done) {
    if (isClosed.getAsBoolean()) {
      done.run();
      return;
    }
    Consumer<Store.Page> found =
        items -> {
          Bytes next = items.next();
          if (next == null) {
            recordItems(keys, items);
            done.run();
          } else {
            Bytes unread = StoreKeys.encodedKeyOf(next);
            recordItems(keys.headSet(unread), items);
            markers.host().loop().post(() -> readItems(keys.tailSet(unread), isClosed, done));
          }
        };
    List<Bytes> stored = keys.stream().map(key -> StoreKeys.item(table, key)).toList();
    new KeyListReader(markers.host().store(), stored, SIZE_MAX.getInt(), found).read();
  }

  /// Records which keys of a batch of items the change feed will deliver again anyway, so that they
  /// need no redelivery marker. Retains the items themselves only for the first batch, to bound
  /// memory.
  private void recordItems(SortedSet<Bytes> keys, Store.Page items) {
    Map<Bytes, Item> states = current.isEmpty() ? current : new HashMap<>();
    keys.forEach(key -> states.put(key, Item.NOTHING));
    for (Store.Entry entry : items.entries()) {
      Bytes key = StoreKeys.encodedKeyOf(entry.key());
      Item item = ItemWriter.decode(entry.value());
      states.put(key, item);
      if (isDeliveredAgain(item, false)) {
        repeated.add(key);
      }
      if (isDeliveredAgain(item, true)) {
        repeatedIfOwn.add(key);
      }
    }
  }

  /// Returns the page with each possibly outdated change replaced by the current state of its key.
  /// A key whose state does not fit into the page is delivered again later instead.
  private Result corrected() {
    List<Result.EncodedChange> all = new ArrayList<>(page.records());
    long freeBytes =
        SIZE_MAX.getInt() - all.stream().mapToLong(each -> each.record().length()).sum();
    for (int i = 0; i < records.size(); i++) {
      ChangeRecord record = records.get(i);
      List<ChangeRecord.ItemChange> changes = new ArrayList<>();
      for (ChangeRecord.ItemChange change : record.changes()) {
        Bytes key = change.encodedKey();
        if (!suspect.contains(key) || !isOld(change)) {
          changes.add(change);
          continue;
        }
        Item item = current.getOrDefault(key, Item.NOTHING);
        var latest = new ChangeRecord.ItemChange(key, change.before(), shown.stateOf(item));
        long growth = latest.sizeBytes() - change.sizeBytes();
        boolean fits = current.containsKey(key) && growth <= Math.max(0, freeBytes);
        freeBytes -= fits ? growth : 0;
        changes.add(fits ? latest : change);
        boolean isRepeated = (ownLaterRecords.get(i) ? repeatedIfOwn : repeated).contains(key);
        if (!(fits && hasFloor) && !isRepeated) {
          redelivered.add(key);
        }
      }
      Bytes encoded =
          new ChangeRecord(record.time(), changes, record.hasMore(), record.seen()).encode();
      all.set(i, new Result.EncodedChange(all.get(i).position(), encoded));
    }
    return new Result.ChangesResult(all, page.next(), false);
  }

  /// Returns whether the feed will deliver an item's key again without a new marker, because the
  /// item has a write or marker that follows every position that the reader had before the
  /// failover.
  private boolean isDeliveredAgain(Item item, boolean isOwnLaterRecord) {
    for (Version marker : Markers.redeliveries(item)) {
      boolean isOwnAndLater =
          ReplicaOrigins.owner(marker.dot().origin()) == origin
              && marker.time().millis() >= floor.failoverMillis()
              && (isOwnLaterRecord || !isFuture(marker.time()));
      if (isOwnAndLater || isNew(marker.time()) || !floor.dots().covers(marker.dot())) {
        return true;
      }
    }
    return isNew(Markers.removeAll(item).time());
  }
}
