package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.storage.Store;
import dev.gamut.wire.MigrationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Writes the change feed of a leaderless replica: each item as clients see it, before and after a
/// change.
///
/// A write is recorded even if the visible state does not change, because a reader may have
/// received the replaced value from another replica. The feed can therefore have a delete without a
/// preceding put.
public final class ChangeFeedWriter {
  private final ChangeFeed feed;
  private final MergeRules rules;
  private final TableSpec table;
  private BooleanSupplier listsNames = () -> false;

  ChangeFeedWriter(ChangeFeed feed, MergeRules rules, TableSpec table) {
    this.table = table;
    this.feed = feed;
    this.rules = rules;
  }

  /// Makes the causal contexts in the change feed include operation IDs whenever `isSupported`
  /// reports that all nodes accept such contexts. Each replica has its own feed, so replicas need
  /// not start to do so at the same write.
  public void listNamesIf(BooleanSupplier isSupported) {
    listsNames = isSupported;
  }

  void changed(
      LogEntry entry, LeaderlessLogRecord record, Bytes encodedKey, Item before, Item after) {
    if (!(feed.isTracked() || isBackfill(entry, before, after))
        || before.siblings().equals(after.siblings())) {
      return;
    }
    if (after.siblings().isEmpty()) {
      feed.collected(entry);
    }
    boolean isCleaning =
        record instanceof LeaderlessLogRecord.Collect
            || record instanceof LeaderlessLogRecord.Expire;
    Item shownBefore = shown(before);
    Item shownAfter = shown(after);
    Item values = Markers.removeAll(after);
    boolean isWrite =
        !isCleaning && !Markers.removeAll(before).siblings().equals(values.siblings());
    boolean isRedelivery = !Markers.redeliveries(before).containsAll(Markers.redeliveries(after));
    if (isWrite || isRedelivery || !shownBefore.siblings().equals(shownAfter.siblings())) {
      feed.changed(encodedKey, orNull(shownBefore), orNull(orTombstone(shownAfter, after)));
    }
  }

  /// Returns whether a change belongs in the *backfill*, the recent items that a new replica adds
  /// to its feed while it copies them. Old values, and those that a migration or restore loaded,
  /// are omitted. An update of a stored item is always included, because the feed may have its
  /// previous state.
  private boolean isBackfill(LogEntry entry, Item before, Item item) {
    return feed.isBackfilling() && (!before.siblings().isEmpty() || !isOmitted(entry, item));
  }

  private boolean isOmitted(LogEntry entry, Item item) {
    return item.siblings().stream().allMatch(this::wasLoaded)
        || feed.omits(orTombstone(shown(item), item), entry);
  }

  /// Returns whether a migration or restore copied a value into this table, as opposed to a client
  /// writing it here. A copied value retains its original dot, so it is recognized by an origin
  /// (replica ID) that predates the cutover and belongs to no replica of this partition.
  private boolean wasLoaded(Item.Sibling value) {
    long origin = value.dot().origin();
    return TableState.of(table).mayHaveInherited(origin) && !feed.partition().isOrigin(origin);
  }

  /// Converts a stored item to the form in which the change feed reports it: its visible values, or
  /// a tombstone if it is deleted. Returns null if nothing is stored.
  public @Nullable Item stateOf(Item stored) {
    return orNull(orTombstone(shown(stored), stored));
  }

  /// Records in the change feed the current states of keys whose values a migration has changed.
  /// These changes have no dots, so the record has an empty frontier. A reader that switches to
  /// this replica therefore resumes before all of them, and misses none.
  void announced(LogEntry entry, List<Bytes> keys, Map<Bytes, Item> items, Store.Batch batch) {
    Item deleted = Item.of(new Version(entry.time(), Version.NONE.dot()), Value.TOMBSTONE);
    for (Bytes key : keys) {
      Item state = stateOf(items.getOrDefault(key, Item.NOTHING));
      feed.changed(key, state, state == null ? deleted : state);
    }
    feed.applied(entry, Frontier.EMPTY, batch);
  }

  /// Returns whether an item has a live value that a client wrote at or after `sinceMillis`. A new
  /// replica records such an item in its change feed when it copies the item, so the key need not
  /// be sent to it separately.
  public boolean isBackfilled(@Nullable Item state, long sinceMillis) {
    return state != null
        && state.live().stream()
            .anyMatch(value -> !wasLoaded(value) && value.version().time().millis() >= sinceMillis);
  }

  /// Adds to a new replica's feed the current states of the keys in `page` that copying the items
  /// may not have recorded, such as deleted keys.
  void backfill(
      LogEntry entry, MigrationRequest.Backfill page, Map<Bytes, Item> items, Store.Batch batch) {
    if (!feed.awaitsTransfer()) {
      return;
    }
    long sinceMillis = entry.time().millis() - feed.backfillMillis();
    List<Bytes> missing =
        page.encodedKeys().stream()
            .filter(
                key -> !isBackfilled(stateOf(items.getOrDefault(key, Item.NOTHING)), sinceMillis))
            .toList();
    announced(entry, missing, items, batch);
    feed.advanceBackfill(page.since());
  }

  /// Completes the feed's record of an applied log entry, and applies a change of its retention.
  ///
  /// @param before the replica's frontier before the entry
  void applied(LogEntry entry, LeaderlessLogRecord record, Frontier before, Store.Batch batch) {
    if (before.isEmpty()) {
      feed.startBackfill();
    }
    if (record instanceof LeaderlessLogRecord.KeepChanges keep) {
      feed.setRetention(
          keep.forMillis(), keep.isKeysOnly(), keep.omitsOldValues(), before, entry, batch);
    }
    feed.applied(
        record instanceof LeaderlessLogRecord.Expire of ? at(entry, of) : entry, before, batch);
  }

  /// Returns a log entry that removes expired values, with its timestamp raised to the time of the
  /// expiration. The change feed would otherwise date the expiration at the last write, because the
  /// log's time advances only with writes.
  private static LogEntry at(LogEntry entry, LeaderlessLogRecord.Expire expire) {
    HybridTime then = HybridTime.ofMillis(expire.millis());
    return then.compareTo(entry.time()) > 0
        ? new LogEntry(entry.index(), entry.term(), then, entry.payload())
        : entry;
  }

  /// Returns the visible values of an item. Its context has the hidden live values, so that a write
  /// with this context replaces them too.
  private Item shown(Item item) {
    boolean hasNames = rules.keepsSiblings() && !rules.counts() && listsNames.getAsBoolean();
    List<Item.Sibling> siblings = new ArrayList<>();
    for (Item.Sibling sibling : rules.shown(item).siblings()) {
      siblings.add(hasNames ? sibling : new Item.Sibling(sibling.version(), sibling.value()));
    }
    Frontier hidden = Frontier.EMPTY;
    for (Item.Sibling sibling : item.live()) {
      boolean isShown = siblings.stream().anyMatch(each -> each.dot().equals(sibling.dot()));
      hidden = isShown ? hidden : hidden.with(sibling.dot());
    }
    // The change of a single value has no context.
    return new Item(
        siblings,
        hasNames && item.live().size() > 1
            ? hidden.join(OperationIdDots.of(item, Frontier.EMPTY))
            : hidden);
  }

  /// Returns the visible item or, if the key is deleted, a tombstone with the version of the
  /// delete.
  private static Item orTombstone(Item shown, Item item) {
    if (!shown.siblings().isEmpty() || item.siblings().isEmpty()) {
      return shown;
    }
    Item deletes = Markers.removeAll(item);
    Item.Sibling last =
        deletes.siblings().isEmpty() ? item.siblings().getLast() : deletes.latest().single();
    return Item.of(last.version(), Value.TOMBSTONE);
  }

  private static @Nullable Item orNull(Item item) {
    return item.siblings().isEmpty() ? null : item;
  }
}
