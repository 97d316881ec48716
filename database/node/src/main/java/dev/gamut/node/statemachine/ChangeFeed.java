package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.BackupState;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.FollowedTables;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.FeedState.Stretch;
import dev.gamut.storage.Store;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Records the change feed of a partition: the changes to its items, by the index of the log entry
/// that made them. It is part of the applied state.
///
///     configure   a log entry sets the retention period and whether old values are stored; the
///                 catalog cannot, because replicas learn of a catalog at different times
///     record      each change is written in the same batch as its item
///     read        `ChangeFeedReader` returns the records after a consumer's position
///     trim        records expire by log time, a whole stretch at once, so some remain an eighth
///                 longer and none expire while nothing is written; a size limit also applies
///
/// While backups track changes, a table without a change feed records only the changed keys, which
/// consumers cannot read.
///
/// If one log orders the writes, all replicas have the same feed, snapshots include it, and a
/// consumer can resume at any replica. Otherwise each replica has its own feed, and records with
/// each change the writes that it had seen before, from which a consumer of another replica finds
/// its position.
///
/// A new replica first copies the items of other replicas, and only then starts its feed. It
/// records the recently written ones among the copied items as its *backfill*, to which
/// `FeedTransfer` adds the recent deletes. The backfill serves consumers that read from the start,
/// and consumers whose replica has left.
public final class ChangeFeed {
  private static final int STRETCHES = 8;

  /// The size limit of a feed that records only keys is the normal limit divided by 2 to this
  /// power.
  private static final int KEYS_PARTS_BITS = 3;

  /// The size limit of one record is the feed's size limit divided by 2 to this power: 1 MiB by
  /// default.
  private static final int RECORD_PARTS_BITS = 10;

  /// How long expired change feed records may wait for a write, which deletes them as a side
  /// effect. After that, a log entry is proposed only to delete them.
  private static final long TRIM_DELAY_MILLIS = 30_000;

  private static final String STATE = "changes";

  /// Special values of `backfillSince`, for a new replica that has yet to copy, or is copying, the
  /// recently changed keys from other replicas' feeds (`FeedTransfer`). They contain a write that
  /// does not exist, so no consumer's position covers them.
  private static final Frontier UNTRANSFERRED = Frontier.ofRange(Long.MAX_VALUE, 1, 1);

  private static final Frontier TRANSFERRING = Frontier.ofRange(Long.MAX_VALUE, 1, 2);

  private final Store store;
  private final PartitionDescriptor descriptor;
  private final long bytesMax;
  private final ArrayDeque<Stretch> stretches = new ArrayDeque<>();

  /// The item changes that the log entry being applied has made so far. They are written to the
  /// feed when the entry is complete.
  private final List<ItemChange> pending = new ArrayList<>();

  /// Supplies the log index after which the changes come from clients. If a migration or restore
  /// filled the table, the entries up to that index only copied items.
  private LongSupplier begin = () -> 0;

  private long retentionMillis;

  /// The log time at which this feed started, if other replicas' feeds may have older changes;
  /// otherwise 0. While a new replica is still copying its items, it is instead the time at which a
  /// key was first removed from its store ([#collected]).
  private long sinceMillis;

  private boolean isKeysOnly;
  private boolean omitsOldValues;

  /// The maximum age of the items that a new replica records in its feed while it is built (its
  /// backfill); 0 to record none. Not stored.
  private long backfillMillis;

  /// Determines which consumers can switch from another replica to this one, whose feed started
  /// later. A consumer that has seen these writes misses nothing: every key that has changed since
  /// is in this feed, or among the items that were recorded while the replica copied its data. Null
  /// if a change was omitted from those items or has been deleted.
  private @Nullable Frontier backfillSince;

  /// The log time at which the feed started to record only the changed keys, for incremental
  /// backups of a table that has no change feed; otherwise 0.
  private long trackedMillis;

  /// The log index up to which the feed's records may contain only the changed keys, without their
  /// values, because they were recorded only for backups.
  private long valuesFrom;

  private long from;
  private long bytes;
  private boolean changed;

  /// The retention period that the catalog specifies. It takes effect only once a log entry has set
  /// it. Not stored.
  private long wantedMillis;

  /// Whether the catalog specifies a feed without old values. Not stored.
  private boolean isConfiguredWithoutOldValues;

  /// How long backups need the changed keys to be retained. Not stored.
  private long trackingMillis;

  /// Creates the change feed of one replica.
  ///
  /// @param bytesMax the total size of records above which the oldest are deleted early
  public ChangeFeed(Store store, PartitionDescriptor descriptor, long bytesMax) {
    this.store = store;
    this.descriptor = descriptor;
    this.bytesMax = bytesMax;
  }

  /// Returns the descriptor that the feed's partition had when this replica started. Its replica
  /// set may have changed since.
  public PartitionDescriptor partition() {
    return descriptor;
  }

  /// Sets the retention period and the values that the catalog specifies.
  public void configure(TableSpec table) {
    wantedMillis = table.changesMillis();
    isConfiguredWithoutOldValues = FollowedTables.omitsOldValues(table);
  }

  /// Sets how long backups need the changed keys to be retained; 0 for not at all.
  public void track(long millis) {
    trackingMillis = millis;
  }

  /// Returns the retention period that the catalog requires, for consumers and backups together. If
  /// the table has a change feed, backups extend its retention only up to their minimum tracking
  /// period, because its records contain values and are large.
  public long wantedMillis() {
    return wantedMillis == 0
        ? trackingMillis
        : Math.max(wantedMillis, Math.min(trackingMillis, BackupState.TRACKING_MILLIS_MIN));
  }

  public boolean wantsKeysOnly() {
    return wantedMillis == 0 && trackingMillis > 0;
  }

  public boolean wantsToOmitOldValues() {
    return wantedMillis > 0 && isConfiguredWithoutOldValues;
  }

  /// Returns whether the feed's settings differ from the catalog's, so that a log entry must change
  /// them.
  public boolean isAltered() {
    return wantedMillis() != retentionMillis
        || wantsKeysOnly() != isKeysOnly
        || wantsToOmitOldValues() != omitsOldValues;
  }

  /// Returns whether the catalog requires less than the feed records: a shorter retention, only
  /// keys instead of values, or no old values.
  public boolean wantsLess() {
    return isKeysOnly
        ? wantedMillis == 0 && trackingMillis < retentionMillis
        : wantedMillis() < retentionMillis
            || (recordsValues()
                && (wantsKeysOnly() || (wantsToOmitOldValues() && !omitsOldValues)));
  }

  /// Returns the retention period in effect; 0 if changes are not recorded.
  public long retentionMillis() {
    return retentionMillis;
  }

  /// Returns the log index after which the feed retains every change with its values.
  public long from() {
    return Math.max(from, valuesFrom);
  }

  /// Returns the log index after which the feed retains at least the key of every change.
  public long keysFrom() {
    return from;
  }

  /// Returns the time of the last retained change. If there is none, returns the time at which the
  /// feed started to record keys for backups, or 0.
  public long lastMillis() {
    return stretches.isEmpty() ? trackedMillis : stretches.getLast().lastMillis();
  }

  /// Returns the time at which the feed started to record changed keys for backups; 0 if the table
  /// already had a change feed then.
  public long trackedMillis() {
    return trackedMillis;
  }

  /// Sets the supplier of the log index after which changes come from clients, rather than from a
  /// migration or restore that filled the table ([#begin]).
  public void setFirstClientIndex(LongSupplier index) {
    begin = index;
  }

  /// Returns the log index after which the changes come from clients, rather than from a migration
  /// or restore that filled the table. The changes after that index may have expired.
  public long begin() {
    return begin.getAsLong();
  }

  /// Returns the log index after which a consumer starts if it requests all changes. It skips the
  /// changes that have expired, and those with which a migration or restore filled the table.
  public long start() {
    return Math.max(from(), begin());
  }

  /// Makes a new replica record the items that it copies from other replicas before its feed starts
  /// (its backfill), if they were written at most `millis` ago. A value of 0 stops the recording.
  public void backfill(long millis) {
    backfillMillis = millis;
  }

  public boolean isBackfilling() {
    return backfillMillis > 0 && !isTracked();
  }

  public long backfillMillis() {
    return backfillMillis;
  }

  /// Returns whether an item that a new replica receives for the first time is too old to be
  /// recorded as a change. While it copies its items from other replicas, a new replica records
  /// only the recently written ones.
  public boolean omits(Item state, LogEntry entry) {
    return (backfillSince == null || UNTRANSFERRED.equals(backfillSince))
        && !hasShortHistory()
        && state.time().millis() < entry.time().millis() - backfillMillis;
  }

  /// Called when a key is removed from the store, as when its tombstone is garbage-collected. If
  /// this is a new replica that is still copying its items, it stops omitting old items from its
  /// feed. The feed may contain the key's delete, and would otherwise miss a later value of the key
  /// that arrives with an old timestamp.
  public void collected(LogEntry entry) {
    if (isBackfilling() && !hasShortHistory()) {
      sinceMillis = entry.time().millis();
      changed = true;
    }
  }

  /// Records that this new replica has no items yet. Every item that it copies from other replicas
  /// therefore passes through this feed, so that its record of recent changes (the backfill) can
  /// become complete.
  public void startBackfill() {
    if (isBackfilling() && from == 0 && backfillSince == null) {
      backfillSince = UNTRANSFERRED;
      changed = true;
    }
  }

  /// Returns whether this new replica's record of recent changes (its backfill) will be complete
  /// once it has copied the changed keys from the feeds of other replicas.
  public boolean awaitsTransfer() {
    return isBackfilling() && isUntransferred();
  }

  private boolean isUntransferred() {
    return UNTRANSFERRED.equals(backfillSince) || TRANSFERRING.equals(backfillSince);
  }

  /// Records that this new replica has received a page of changed keys from another replica's feed.
  /// From the first page on, it records every item that it receives, however old. After the last
  /// page, all records so far expire together.
  ///
  /// @param since null except on the last page. It then has the writes that a consumer must have
  ///   seen for this feed to contain every key that has changed since ([#backfillSince])
  public void advanceBackfill(@Nullable Frontier since) {
    if (awaitsTransfer()) {
      backfillSince = since == null ? TRANSFERRING : since;
      changed = true;
      if (since != null && !stretches.isEmpty()) {
        Stretch all = new Stretch(last(), bytes, lastMillis(), lastMillis());
        stretches.clear();
        stretches.add(all);
      }
    }
  }

  /// Returns the writes that a consumer must have seen for this replica to have every key that has
  /// changed since, in its feed or among the items recorded while it was built. Returns null if
  /// there is no such guarantee.
  public @Nullable Frontier backfillSince() {
    return recordsValues() && !isUntransferred() ? backfillSince : null;
  }

  /// Returns whether the feed retains a backfill: items that this replica received while it was
  /// built, which precede [#from].
  public boolean hasBackfill() {
    return valuesFrom <= from && !stretches.isEmpty() && stretches.getFirst().last() <= from;
  }

  /// Returns the log index of the last change that the feed retains, or 0 if there is none.
  public long last() {
    return stretches.isEmpty() ? 0 : stretches.getLast().last();
  }

  /// Returns whether changes are recorded with their values.
  public boolean recordsValues() {
    return isTracked() && !isKeysOnly;
  }

  /// Returns whether changes are recorded with their new values only.
  public boolean omitsOldValues() {
    return omitsOldValues;
  }

  /// Returns whether at least the keys of changes are recorded.
  public boolean isTracked() {
    return retentionMillis > 0;
  }

  /// Returns whether changes have expired and no write has deleted them. Applying any log entry
  /// with the current time deletes them.
  public boolean needsTrimming(long nowMillis) {
    Stretch oldest = stretches.peekFirst();
    return isTracked()
        && oldest != null
        && nowMillis - oldest.lastMillis() - TRIM_DELAY_MILLIS > retentionMillis;
  }

  /// Returns whether this leaderless replica's feed started later than those of other replicas may
  /// have, so that they may retain older changes.
  public boolean hasShortHistory() {
    return sinceMillis > 0;
  }

  /// Applies a log entry that sets the retention period and what is recorded. Existing records
  /// remain as they are, so that consumers continue without a gap.
  ///
  /// @param seen the writes that a leaderless replica had seen before the entry; otherwise empty
  public void setRetention(
      long millis,
      boolean keysOnly,
      boolean omitsOld,
      Frontier seen,
      LogEntry entry,
      Store.Batch batch) {
    changed |= omitsOldValues != (omitsOld && millis > 0);
    omitsOldValues = omitsOld && millis > 0;
    boolean omitsValues = keysOnly && millis > 0;
    if (millis == retentionMillis && omitsValues == isKeysOnly) {
      return;
    }
    if (!recordsValues()) {
      sinceMillis = seen.isEmpty() ? 0 : entry.time().millis();
      valuesFrom = entry.index();
    }
    if (!isTracked()) {
      from = entry.index();
      trackedMillis = omitsValues ? entry.time().millis() : 0;
    }
    isKeysOnly = omitsValues;
    if (millis == 0) {
      backfillSince = null;
      trackedMillis = 0;
      stretches.clear();
      bytes = 0;
      Bytes all = StoreKeys.changes(descriptor);
      batch.deleteRange(all, StoreKeys.behind(all));
    }
    retentionMillis = millis;
    changed = true;
  }

  /// Records a change that the current entry makes to an item.
  public void changed(Bytes encodedKey, @Nullable Item before, @Nullable Item after) {
    if ((recordsValues() || isBackfilling()) && (before != null || after != null)) {
      pending.add(new ItemChange(encodedKey, before, after));
    } else if (isKeysOnly && !isLastPending(encodedKey)) {
      // Only some replicas know the old value, so the record must not depend on it.
      pending.add(new ItemChange(encodedKey, null, null));
    }
  }

  private boolean isLastPending(Bytes encodedKey) {
    return !pending.isEmpty() && pending.getLast().encodedKey().equals(encodedKey);
  }

  /// Adds the changes that a log entry has made to its batch, and deletes expired records.
  ///
  /// @param seen the writes that a leaderless or multi-leader replica had seen before the entry;
  ///   null in an ordered partition
  public void applied(LogEntry entry, @Nullable Frontier seen, Store.Batch batch) {
    long millis = entry.time().millis();
    long retainedMillis = isBackfilling() ? Long.MAX_VALUE : retentionMillis;
    if (backfillSince != null && !isBackfilling() && !recordsValues()) {
      backfillSince = null;
      changed = true;
    }
    if (!pending.isEmpty()) {
      if (omitsOldValues) {
        pending.replaceAll(change -> change.withoutOldValue(entry.time()));
      }
      Frontier ends = isBackfilling() ? Frontier.EMPTY : seen == null ? null : seen.ends();
      addToStretch(entry.index(), write(entry, ends, batch), millis);
      pending.clear();
    }
    if (isTracked() && hasShortHistory() && millis - sinceMillis > retentionMillis) {
      sinceMillis = 0;
      changed = true;
    }
    while (!stretches.isEmpty()
        && (bytes > sizeLimit() || millis - stretches.getFirst().lastMillis() > retainedMillis)) {
      do {
        drop(batch);
      } while (hasBackfill());
    }
  }

  private long sizeLimit() {
    return isKeysOnly ? bytesMax >> KEYS_PARTS_BITS : bytesMax;
  }

  /// Writes the changes of the log entry that is being applied to the feed, and returns their total
  /// size. They are divided into records that each fit in a message, unless a single change is
  /// larger.
  private long write(LogEntry entry, @Nullable Frontier seen, Store.Batch batch) {
    long size = 0;
    int number = 0;
    for (int from = 0, to; from < pending.size(); from = to) {
      long left = sizeLimit() >> RECORD_PARTS_BITS;
      to = from;
      do {
        left -= pending.get(to++).sizeBytes();
      } while (to < pending.size()
          && (number == PartitionPosition.RECORDS_MAX || left >= pending.get(to).sizeBytes()));
      List<ItemChange> changes = pending.subList(from, to);
      Bytes record = new ChangeRecord(entry.time(), changes, to < pending.size(), seen).encode();
      batch.put(StoreKeys.change(descriptor, entry.index(), number++), record);
      size += record.length();
    }
    return size;
  }

  private void addToStretch(long index, long size, long millis) {
    Stretch open = stretches.peekLast();
    boolean isFull =
        open == null
            || open.last() <= from
            || open.bytes() + size > sizeLimit() / STRETCHES
            || millis - open.firstMillis()
                > (isTracked() ? retentionMillis : backfillMillis) / STRETCHES;
    if (!isFull) {
      stretches.removeLast();
    }
    stretches.addLast(
        isFull
            ? new Stretch(index, size, millis, millis)
            : new Stretch(index, open.bytes() + size, open.firstMillis(), millis));
    bytes += size;
    changed = true;
  }

  private void drop(Store.Batch batch) {
    Stretch oldest = stretches.removeFirst();
    bytes -= oldest.bytes();
    backfillSince = null;
    batch.deleteRange(
        StoreKeys.changes(descriptor), StoreKeys.change(descriptor, oldest.last() + 1, 0));
    from = Math.max(from, oldest.last());
    changed = true;
  }

  public void save(Store.Batch batch) {
    if (changed) {
      batch.put(StoreKeys.state(descriptor, STATE), encode());
      changed = false;
    }
  }

  public void load(Runnable done) {
    store.get(
        StoreKeys.state(descriptor, STATE),
        found -> {
          try {
            decode(found == null ? Bytes.EMPTY : found);
          } catch (MalformedException e) {
            throw new IllegalStateException("the state of a change feed cannot be read", e);
          }
          done.run();
        });
  }

  private Bytes encode() {
    return new FeedState(
            sinceMillis,
            isKeysOnly,
            omitsOldValues,
            valuesFrom,
            trackedMillis,
            backfillSince,
            retentionMillis,
            from,
            List.copyOf(stretches))
        .encode();
  }

  private void decode(Bytes encoded) throws MalformedException {
    FeedState state = FeedState.decode(encoded);
    stretches.clear();
    stretches.addAll(state.stretches());
    pending.clear();
    bytes = stretches.stream().mapToLong(Stretch::bytes).sum();
    retentionMillis = state.keptMillis();
    sinceMillis = state.sinceMillis();
    from = state.from();
    isKeysOnly = state.isKeysOnly();
    omitsOldValues = state.omitsOldValues();
    valuesFrom = state.valuesFrom();
    backfillSince = state.backfillSince();
    trackedMillis = state.trackedMillis();
    changed = false;
  }

  /// Returns the key range of the records after a position in this replica's log.
  public Store.Range after(PartitionPosition position, int countMax, int sizeMax) {
    return range(position.index() + 1, position.records(), countMax, sizeMax);
  }

  /// Returns a key range that selects the first record at or after a log index.
  public Store.Range firstFrom(long index) {
    return range(index, 0, 1, Integer.MAX_VALUE);
  }

  private Store.Range range(long index, int record, int countMax, int sizeMax) {
    return new Store.Range(
        StoreKeys.change(descriptor, index, record),
        StoreKeys.behind(StoreKeys.changes(descriptor)),
        countMax,
        sizeMax);
  }

  /// Returns the key range of all records of a partition.
  public static Store.Range all(PartitionDescriptor partition) {
    Bytes all = StoreKeys.changes(partition);
    return new Store.Range(all, StoreKeys.behind(all), Integer.MAX_VALUE, Integer.MAX_VALUE);
  }

  /// Returns the store key ranges of the change feed, which a Raft snapshot must contain.
  List<Store.Range> ranges() {
    Bytes state = StoreKeys.state(descriptor, STATE);
    Store.Range stateRange =
        new Store.Range(state, StoreKeys.behind(state), Integer.MAX_VALUE, Integer.MAX_VALUE);
    return Defect.FORGET_CHANGES_IN_SNAPSHOT.isPlanted()
        ? List.of(stateRange)
        : List.of(all(descriptor), stateRange);
  }
}
