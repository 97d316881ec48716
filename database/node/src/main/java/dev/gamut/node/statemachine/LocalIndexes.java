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

/// Everything that a replica derives from the items of its partition, and how far each index is
/// built. On the replica's loop.
///
/// Replicas hear of an index at different times, and each builds its own: from what it has when it
/// hears of it, and then with every change.
public final class LocalIndexes {
  private final PartitionDescriptor partition;
  private final DerivedEntries expiry = DerivedEntries.ofExpiry();
  private List<DerivedEntries> indexes = List.of();

  /// Ids of indexes that are no more, whose entries are still there.
  private final List<Long> dropped = new ArrayList<>();

  /// Up to which id it is known which indexes there are.
  private final long knownId;

  /// Of the latest index that was heard of here since.
  private long latestId;

  /// That for which items are being read; it may be dropped meanwhile.
  private @Nullable DerivedEntries building;

  /// No item expires before this.
  private long nextExpiryMillis;

  /// No note is earlier than this. Scans start here, so that they do not iterate over the
  /// tombstones of all notes that were deleted before.
  private long firstNoteMillis;

  /// Whether the page that is being read starts with the earliest note.
  private boolean isReadingFirstNote;

  private Runnable onWork = () -> {};

  /// @param catalogVersion of the catalog that has these indexes: their ids are such versions, so
  ///   that it had heard of all up to there
  public LocalIndexes(PartitionDescriptor partition, List<IndexSpec> specs, long catalogVersion) {
    this.partition = partition;
    this.knownId = catalogVersion;
    define(specs);
  }

  /// Calls when there is something to build or to delete.
  public void onWork(Runnable listener) {
    onWork = listener;
  }

  /// The table has these indexes from now on.
  public void define(List<IndexSpec> specs) {
    List<DerivedEntries> next = new ArrayList<>();
    for (IndexSpec spec : specs) {
      DerivedEntries known = find(spec.id());
      next.add(known == null ? DerivedEntries.of(spec) : known);
      latestId = Math.max(latestId, spec.id());
    }
    for (DerivedEntries index : indexes) {
      if (!next.contains(index)) {
        dropped.add(index.id());
      }
    }
    indexes = next;
    if (hasWork()) {
      onWork.run();
    }
  }

  public List<DerivedEntries> all() {
    return indexes;
  }

  /// Whether there was an index with this id.
  public boolean isDropped(long id) {
    return id <= Math.max(knownId, latestId) && find(id) == null;
  }

  public @Nullable DerivedEntries find(long id) {
    for (DerivedEntries index : indexes) {
      if (index.id() == id) {
        return index;
      }
    }
    return null;
  }

  /// Whether an item must be read before it is written blindly.
  boolean needOld() {
    return !indexes.isEmpty();
  }

  /// An item is changed in this batch. What is left of a dropped index would not say so: it goes
  /// with the same batch, or a process that begins with another catalog would take it for whole.
  ///
  /// @param before what the key held; null for nothing, or when nobody had to know
  void changed(Bytes encodedKey, @Nullable Item before, @Nullable Item after, Store.Batch batch) {
    deleteDropped(batch);
    putNotes(encodedKey, expiry.entriesOf(after), batch);
    for (int i = 0; i < indexes.size(); i++) {
      DerivedEntries index = indexes.get(i);
      if (index.covers(encodedKey)) {
        changed(index, encodedKey, before, after, batch);
      }
    }
  }

  private void changed(
      DerivedEntries index,
      Bytes encodedKey,
      @Nullable Item before,
      @Nullable Item after,
      Store.Batch batch) {
    DerivedEntries.Entries old = index.entriesOf(before);
    DerivedEntries.Entries next = index.entriesOf(after);
    for (Bytes entry : old.earlier().keySet()) {
      if (!next.earlier().containsKey(entry) && !Defect.LEAVE_INDEX_ENTRY.isPlanted()) {
        batch.delete(index.key(partition, entry, encodedKey));
      }
    }
    index.put(partition, next, old, encodedKey, batch);
  }

  /// Deletes a note that is due although no value of its item has expired. A value that would be
  /// left without a note gets a later one.
  ///
  /// @param item null if it no longer exists
  public void dismissNote(Bytes note, @Nullable Item item, long nowMillis, Store.Batch batch) {
    batch.delete(note);
    if (item != null) {
      putNotes(encodedKeyOfNote(note), DerivedEntries.preciseNotesOf(item, nowMillis), batch);
    }
  }

  private void putNotes(Bytes encodedKey, DerivedEntries.Entries notes, Store.Batch batch) {
    expiry.put(partition, notes, DerivedEntries.Entries.NONE, encodedKey, batch);
    for (Bytes note : notes.earlier().keySet()) {
      nextExpiryMillis = Math.min(nextExpiryMillis, DerivedEntries.millisOf(note));
      lowerFirstNote(DerivedEntries.millisOf(note));
    }
  }

  private void lowerFirstNote(long millis) {
    firstNoteMillis = Math.min(firstNoteMillis, millis);
    isReadingFirstNote = false;
  }

  /// When it is worth looking for items whose time is up.
  public long nextExpiryMillis() {
    return nextExpiryMillis;
  }

  /// The notes of which items expire when, the earliest first.
  ///
  /// @param from behind those that were looked at; null for the first
  public Store.Range expiryNotes(@Nullable Bytes from, int countMax) {
    Bytes all = StoreKeys.index(partition, DerivedEntries.EXPIRY);
    Bytes first = Bytes.concat(all, DerivedEntries.noteAt(firstNoteMillis));
    isReadingFirstNote = from == null;
    return new Store.Range(
        from == null ? first : from, StoreKeys.behind(all), countMax, Integer.MAX_VALUE);
  }

  /// Some notes were passed over because their items cannot go yet.
  public void lookAgain() {
    nextExpiryMillis = 0;
  }

  /// Of a page of the notes, those whose time has come.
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
    return DerivedEntries.millisOf(StoreKeys.positionOf(note.key()));
  }

  /// Whose time a note says.
  public static Bytes encodedKeyOfNote(Bytes note) {
    Bytes position = StoreKeys.positionOf(note);
    return position.slice(Long.BYTES, position.length());
  }

  public boolean hasWork() {
    return !dropped.isEmpty() || unbuilt() != null;
  }

  private @Nullable DerivedEntries unbuilt() {
    if (!expiry.isBuilt()) {
      return expiry;
    }
    for (DerivedEntries index : indexes) {
      if (!index.isBuilt()) {
        return index;
      }
    }
    return indexes.stream().filter(index -> index.unmarkedFrom() != null).findFirst().orElse(null);
  }

  /// Deletes what is left of indexes that are no more.
  public void deleteDropped(Store.Batch batch) {
    for (long id : dropped) {
      Bytes from = StoreKeys.index(partition, id);
      batch.deleteRange(from, StoreKeys.behind(from)).delete(StoreKeys.progress(partition, id));
    }
    dropped.clear();
  }

  /// Where the next items are that an index lacks; null when none lacks any.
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

  /// Takes items that were read from [#nextToBuild] on into the index that lacked them.
  ///
  /// @param next the key of the next item; null at the end
  public void build(List<Store.Entry> items, @Nullable Bytes next, Store.Batch batch) {
    DerivedEntries index = building;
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
      DerivedEntries.Entries entries = index.entriesOf(ItemWriter.decode(entry.value()));
      index.put(partition, entries, DerivedEntries.Entries.NONE, encodedKey, batch);
    }
    Bytes encodedKey = next == null ? null : StoreKeys.encodedKeyOf(next);
    index.builtTo(encodedKey, index.itemCount() + items.size());
    index.setHasUnwrittenPage(true);
    index.putProgress(partition, batch);
  }

  /// Records that the store has accepted the batch of the last [#build].
  public void pageWritten() {
    if (building != null) {
      building.setHasUnwrittenPage(false);
    }
  }

  /// Reads how far each is built, at the start and after a snapshot.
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
    DerivedEntries index = id == DerivedEntries.EXPIRY ? expiry : find(id);
    if (index == null) {
      dropped.add(id);
    } else {
      index.load(record.value());
    }
  }

  /// The keys of an index's entries from a position on.
  ///
  /// @param to the entry behind the last; null for all that there are
  public Store.Range entries(long index, Bytes from, @Nullable Bytes to, int countMax) {
    Store.Range all = entries(partition, index, from, to);
    return new Store.Range(all.from(), all.to(), countMax, all.bytesMax());
  }

  /// See [#entries(long, Bytes, Bytes, int)].
  public static Store.Range entries(
      PartitionDescriptor partition, long index, Bytes from, @Nullable Bytes to) {
    Bytes prefix = StoreKeys.index(partition, index);
    return new Store.Range(
        Bytes.concat(prefix, from),
        to == null ? StoreKeys.behind(prefix) : Bytes.concat(prefix, to),
        Integer.MAX_VALUE,
        Integer.MAX_VALUE);
  }

  /// Whether a replica has built an index.
  ///
  /// @param store what it has at a key
  public static boolean isBuilt(
      PartitionDescriptor partition, IndexSpec index, Function<Bytes, @Nullable Bytes> store) {
    Bytes record = store.apply(StoreKeys.progress(partition, index.id()));
    return record != null && record.get(1) != 0;
  }

  /// Everything derived was lost, or may be wrong: it is made again from the items.
  public static void deleteAll(PartitionDescriptor partition, Store.Batch batch) {
    Bytes all = StoreKeys.derived(partition);
    batch.deleteRange(all, StoreKeys.behind(all));
    batch.put(StoreKeys.progress(partition, DerivedEntries.EXPIRY), DerivedEntries.NOTHING_BUILT);
  }

  /// For a snapshot that is installed: the indexes that there are when it begins are built with it.
  public SnapshotInstaller.Derived installing() {
    return new DerivedFromSnapshot(partition, indexes);
  }

  /// Makes the entries of indexes, and the notes of when items expire, while a snapshot is
  /// installed.
  private static final class DerivedFromSnapshot implements SnapshotInstaller.Derived {
    private final PartitionDescriptor partition;
    private final List<DerivedEntries> all = new ArrayList<>();
    private final Bytes itemsFrom;
    private final Bytes itemsTo;

    DerivedFromSnapshot(PartitionDescriptor partition, List<DerivedEntries> indexes) {
      this.partition = partition;
      this.itemsFrom = StoreKeys.itemsFrom(partition);
      this.itemsTo = StoreKeys.itemsTo(partition);
      all.add(DerivedEntries.ofExpiry());
      indexes.forEach(index -> all.add(DerivedEntries.of(index.spec())));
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
      for (DerivedEntries each : all) {
        each.put(partition, each.entriesOf(item), DerivedEntries.Entries.NONE, encodedKey, batch);
      }
    }

    @Override
    public void finish(Store.Batch batch) {
      for (DerivedEntries each : all) {
        each.builtTo(null, 0);
        each.putProgress(partition, batch);
      }
    }
  }
}
