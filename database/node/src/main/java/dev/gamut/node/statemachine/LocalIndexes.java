package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.SnapshotInstaller;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Maintains the local indexes and expiry notes of a replica, and the build progress of each. An
/// expiry note is a stored reminder to check an item at about the time that it expires. Runs on the
/// replica's loop.
///
/// Replicas learn of an index at different times, so each builds its own: first from the items that
/// it has at that time, and then with every change.
public final class LocalIndexes {
  private final PartitionDescriptor partition;
  private final IndexAndExpiryEntries expiry = IndexAndExpiryEntries.ofExpiry();
  private List<IndexAndExpiryEntries> indexes = List.of();

  /// The ids of dropped indexes whose entries have yet to be deleted.
  private final List<Long> dropped = new ArrayList<>();

  /// The catalog version when the replica started. An index's ID is the catalog version that
  /// created it, so an index with an ID up to this one that is not listed has been dropped.
  private final long knownId;

  /// The highest ID of any index that the table has had since the replica started.
  private long latestId;

  /// The index that is being built; null if there is none. It may be dropped while the build waits
  /// for a page of items from the store.
  private @Nullable IndexAndExpiryEntries building;

  /// A lower bound on the time at which the next item expires. The search for expired items is
  /// skipped until then.
  private long nextExpiryMillis;

  /// A lower bound on the times in the expiry index, which orders items by expiration time. Scans
  /// of that index start here, so that they skip the store's tombstones for entries that were
  /// already deleted.
  private long firstNoteMillis;

  /// Whether the scan of the expiry index that is in progress started at the beginning, so that its
  /// result can advance `firstNoteMillis`.
  private boolean isReadingFirstNote;

  private Runnable onWork = () -> {};

  /// Creates the local indexes (`specs`) of one replica.
  ///
  /// @param catalogVersion the version of the catalog that `specs` come from. An index's ID is the
  ///   catalog version that created it, so any other index with an ID up to this one has been
  ///   dropped
  public LocalIndexes(PartitionDescriptor partition, List<IndexSpec> specs, long catalogVersion) {
    this.partition = partition;
    this.knownId = catalogVersion;
    define(specs);
  }

  /// Sets the listener that is called when an index has to be built, or the entries of a dropped
  /// index have to be deleted.
  public void onWork(Runnable listener) {
    onWork = listener;
  }

  /// Sets the table's current indexes.
  public void define(List<IndexSpec> specs) {
    List<IndexAndExpiryEntries> next = new ArrayList<>();
    for (IndexSpec spec : specs) {
      IndexAndExpiryEntries known = find(spec.id());
      next.add(known == null ? IndexAndExpiryEntries.of(spec) : known);
      latestId = Math.max(latestId, spec.id());
    }
    for (IndexAndExpiryEntries index : indexes) {
      if (!next.contains(index)) {
        dropped.add(index.id());
      }
    }
    indexes = next;
    if (hasWork()) {
      onWork.run();
    }
  }

  public List<IndexAndExpiryEntries> all() {
    return indexes;
  }

  /// Returns whether an index ID is known to belong to a dropped index. Returns false for an ID
  /// that may belong to an index that this replica has not learned of yet.
  public boolean isDropped(long id) {
    return id <= Math.max(knownId, latestId) && find(id) == null;
  }

  public @Nullable IndexAndExpiryEntries find(long id) {
    for (IndexAndExpiryEntries index : indexes) {
      if (index.id() == id) {
        return index;
      }
    }
    return null;
  }

  /// Returns whether the table has an index, in which case even an unconditional write must read
  /// the old item in order to remove its index entries.
  boolean needOld() {
    return !indexes.isEmpty();
  }

  /// Updates an item's index entries and expiry notes, in the batch that changes the item.
  ///
  /// The same batch deletes what remains of dropped indexes, because they do not receive this
  /// change. Otherwise a process that restarts with an older catalog would consider such an index
  /// complete.
  ///
  /// @param before the old item; null if there was none, or it was not needed
  void changed(Bytes encodedKey, @Nullable Item before, @Nullable Item after, Store.Batch batch) {
    deleteDropped(batch);
    putNotes(encodedKey, expiry.entriesOf(after), batch);
    for (int i = 0; i < indexes.size(); i++) {
      IndexAndExpiryEntries index = indexes.get(i);
      if (index.covers(encodedKey)) {
        changed(index, encodedKey, before, after, batch);
      }
    }
  }

  private void changed(
      IndexAndExpiryEntries index,
      Bytes encodedKey,
      @Nullable Item before,
      @Nullable Item after,
      Store.Batch batch) {
    IndexAndExpiryEntries.Entries old = index.entriesOf(before);
    IndexAndExpiryEntries.Entries next = index.entriesOf(after);
    for (Bytes entry : old.earlier().keySet()) {
      if (!next.earlier().containsKey(entry) && !Defect.LEAVE_INDEX_ENTRY.isPlanted()) {
        batch.delete(index.key(partition, entry, encodedKey));
      }
    }
    index.put(partition, next, old, encodedKey, batch);
  }

  /// Deletes an expiry note whose time has come although no value of its item has expired, for
  /// example because the item was overwritten. If a value that expires later would be left without
  /// a note, it gets a new one.
  ///
  /// @param item the item that the note refers to; null if it no longer exists
  public void dismissNote(Bytes note, @Nullable Item item, long nowMillis, Store.Batch batch) {
    batch.delete(note);
    if (item != null) {
      putNotes(
          encodedKeyOfNote(note), IndexAndExpiryEntries.preciseNotesOf(item, nowMillis), batch);
    }
  }

  private void putNotes(Bytes encodedKey, IndexAndExpiryEntries.Entries notes, Store.Batch batch) {
    expiry.put(partition, notes, IndexAndExpiryEntries.Entries.NONE, encodedKey, batch);
    for (Bytes note : notes.earlier().keySet()) {
      nextExpiryMillis = Math.min(nextExpiryMillis, IndexAndExpiryEntries.millisOf(note));
      lowerFirstNote(IndexAndExpiryEntries.millisOf(note));
    }
  }

  private void lowerFirstNote(long millis) {
    firstNoteMillis = Math.min(firstNoteMillis, millis);
    isReadingFirstNote = false;
  }

  /// Returns the earliest time at which an item may expire.
  public long nextExpiryMillis() {
    return nextExpiryMillis;
  }

  /// Returns the key range of a page of expiry notes, earliest first.
  ///
  /// @param from the key at which to continue; null for the first page
  public Store.Range expiryNotes(@Nullable Bytes from, int countMax) {
    Bytes all = StoreKeys.index(partition, IndexAndExpiryEntries.EXPIRY);
    Bytes first = Bytes.concat(all, IndexAndExpiryEntries.noteAt(firstNoteMillis));
    isReadingFirstNote = from == null;
    return new Store.Range(
        from == null ? first : from, StoreKeys.behind(all), countMax, Integer.MAX_VALUE);
  }

  /// Requests another scan for expired items, after the last one skipped some that could not be
  /// deleted yet.
  public void requestExpiryScan() {
    nextExpiryMillis = 0;
  }

  /// Returns those expiry notes of a page whose time is at most `millis`, so that their items may
  /// have expired. Also updates the time at which the next scan is needed.
  public List<Store.Entry> notesUntil(long millis, Store.Page page) {
    if (isReadingFirstNote && !page.entries().isEmpty()) {
      firstNoteMillis = millisOf(page.entries().getFirst());
    } else if (isReadingFirstNote && page.next() == null) {
      firstNoteMillis = Long.MAX_VALUE;
    }
    List<Store.Entry> due = new ArrayList<>();
    for (Store.Entry note : page.entries()) {
      long at = millisOf(note);
      if (at > millis) {
        nextExpiryMillis = due.isEmpty() ? at : 0;
        return due;
      }
      due.add(note);
    }
    nextExpiryMillis = due.isEmpty() ? Long.MAX_VALUE : 0;
    return due;
  }

  private static long millisOf(Store.Entry note) {
    return IndexAndExpiryEntries.millisOf(StoreKeys.positionOf(note.key()));
  }

  /// Returns the encoded key of the item that an expiry note refers to.
  public static Bytes encodedKeyOfNote(Bytes note) {
    Bytes position = StoreKeys.positionOf(note);
    return position.slice(Long.BYTES, position.length());
  }

  public boolean hasWork() {
    return !dropped.isEmpty() || unbuilt() != null;
  }

  private @Nullable IndexAndExpiryEntries unbuilt() {
    if (!expiry.isBuilt()) {
      return expiry;
    }
    for (IndexAndExpiryEntries index : indexes) {
      if (!index.isBuilt()) {
        return index;
      }
    }
    return indexes.stream().filter(index -> index.unmarkedFrom() != null).findFirst().orElse(null);
  }

  /// Deletes the remaining entries of dropped indexes.
  public void deleteDropped(Store.Batch batch) {
    for (long id : dropped) {
      Bytes from = StoreKeys.index(partition, id);
      batch.deleteRange(from, StoreKeys.behind(from)).delete(StoreKeys.progress(partition, id));
    }
    dropped.clear();
  }

  /// Returns the store key from which to read items for [#build], or null if all indexes are
  /// complete.
  public @Nullable Bytes nextToBuild() {
    building = unbuilt();
    if (building == null) {
      return null;
    }
    Bytes encodedKey = building.isBuilt() ? building.unmarkedFrom() : building.builtTo();
    if (encodedKey == null) {
      return null;
    }
    Bytes from = StoreKeys.itemsFrom(partition);
    Bytes key = StoreKeys.item(partition.table(), encodedKey);
    return key.compareTo(from) > 0 ? key : from;
  }

  /// Adds a page of items, which was read from the key that [#nextToBuild] returned, to the index
  /// that is being built.
  ///
  /// @param next the key of the next item; null at the end
  public void build(List<Store.Entry> items, @Nullable Bytes next, Store.Batch batch) {
    IndexAndExpiryEntries index = building;
    if (index == null || !(index.isExpiry() || indexes.contains(index))) {
      return;
    }
    if (index.isExpiry()) {
      lowerFirstNote(0);
    } else if (index.isBuilt()) {
      index.addMarkers(partition, items, next, batch);
      return;
    }
    for (Store.Entry entry : items) {
      Bytes encodedKey = StoreKeys.encodedKeyOf(entry.key());
      IndexAndExpiryEntries.Entries entries = index.entriesOf(ItemWriter.decode(entry.value()));
      index.put(partition, entries, IndexAndExpiryEntries.Entries.NONE, encodedKey, batch);
    }
    Bytes encodedKey = next == null ? null : StoreKeys.encodedKeyOf(next);
    index.builtTo(encodedKey, index.itemCount() + items.size());
    index.setHasUnwrittenPage(true);
    index.putProgress(partition, batch);
  }

  /// Records that the store has accepted the index entries that the last call of [#build] produced.
  public void pageWritten() {
    if (building != null) {
      building.setHasUnwrittenPage(false);
    }
  }

  /// Loads the build progress of each index, at startup and after a snapshot is installed.
  public void load(Store store, Runnable done) {
    Bytes from = StoreKeys.progress(partition, -1);
    expiry.builtTo(null, 0);
    indexes.forEach(index -> index.builtTo(Bytes.EMPTY, 0));
    dropped.clear();
    nextExpiryMillis = 0;
    lowerFirstNote(0);
    store.scan(
        new Store.Range(from, StoreKeys.behind(from), Integer.MAX_VALUE, Integer.MAX_VALUE),
        page -> {
          page.entries().forEach(this::load);
          done.run();
        });
  }

  private void load(Store.Entry record) {
    long id = StoreKeys.indexOfProgress(record.key());
    IndexAndExpiryEntries index = id == IndexAndExpiryEntries.EXPIRY ? expiry : find(id);
    if (index == null) {
      dropped.add(id);
    } else {
      index.load(record.value());
    }
  }

  /// Returns the key range of an index's entries from a position on.
  ///
  /// @param to the exclusive upper bound; null for the end of the index
  public Store.Range entries(long index, Bytes from, @Nullable Bytes to, int countMax) {
    Store.Range all = entries(partition, index, from, to);
    return new Store.Range(all.from(), all.to(), countMax, all.bytesMax());
  }

  /// Returns the key range of an index's entries in a partition, like [#entries(long, Bytes, Bytes,
  /// int)] but without a limit on their number.
  public static Store.Range entries(
      PartitionDescriptor partition, long index, Bytes from, @Nullable Bytes to) {
    Bytes prefix = StoreKeys.index(partition, index);
    return new Store.Range(
        Bytes.concat(prefix, from),
        to == null ? StoreKeys.behind(prefix) : Bytes.concat(prefix, to),
        Integer.MAX_VALUE,
        Integer.MAX_VALUE);
  }

  /// Returns whether a replica has built an index.
  ///
  /// @param store returns the replica's stored value for a key, or null
  public static boolean isBuilt(
      PartitionDescriptor partition, IndexSpec index, Function<Bytes, @Nullable Bytes> store) {
    Bytes record = store.apply(StoreKeys.progress(partition, index.id()));
    return record != null && record.get(1) != 0;
  }

  /// Deletes all index entries and expiry notes of a partition, which may be incomplete or wrong,
  /// so that they are rebuilt from the items.
  public static void deleteAll(PartitionDescriptor partition, Store.Batch batch) {
    Bytes all = StoreKeys.derived(partition);
    batch.deleteRange(all, StoreKeys.behind(all));
    batch.put(
        StoreKeys.progress(partition, IndexAndExpiryEntries.EXPIRY),
        IndexAndExpiryEntries.NOTHING_BUILT);
  }

  /// Returns the callback that computes the entries of the local indexes from the items of a Raft
  /// snapshot while it is installed. A snapshot does not contain index entries.
  public SnapshotInstaller.Derived installing() {
    return new DerivedFromSnapshot(partition, indexes);
  }

  /// Derives index entries and expiry notes while a snapshot is installed.
  private static final class DerivedFromSnapshot implements SnapshotInstaller.Derived {
    private final PartitionDescriptor partition;
    private final List<IndexAndExpiryEntries> all = new ArrayList<>();
    private final Bytes itemsFrom;
    private final Bytes itemsTo;

    DerivedFromSnapshot(PartitionDescriptor partition, List<IndexAndExpiryEntries> indexes) {
      this.partition = partition;
      this.itemsFrom = StoreKeys.itemsFrom(partition);
      this.itemsTo = StoreKeys.itemsTo(partition);
      all.add(IndexAndExpiryEntries.ofExpiry());
      indexes.forEach(index -> all.add(IndexAndExpiryEntries.of(index.spec())));
    }

    @Override
    public void delete(Store.Batch batch) {
      Bytes derived = StoreKeys.derived(partition);
      batch.deleteRange(derived, StoreKeys.behind(derived));
    }

    @Override
    public void add(Store.Entry entry, Store.Batch batch) {
      boolean isItem = entry.key().compareTo(itemsFrom) >= 0 && entry.key().compareTo(itemsTo) < 0;
      if (!isItem) {
        return;
      }
      Item item = ItemWriter.decode(entry.value());
      Bytes encodedKey = StoreKeys.encodedKeyOf(entry.key());
      for (IndexAndExpiryEntries each : all) {
        each.put(
            partition, each.entriesOf(item), IndexAndExpiryEntries.Entries.NONE, encodedKey, batch);
      }
    }

    @Override
    public void finish(Store.Batch batch) {
      for (IndexAndExpiryEntries each : all) {
        each.builtTo(null, 0);
        each.putProgress(partition, batch);
      }
    }
  }
}
