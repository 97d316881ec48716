package dev.gamut.node.statemachine;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.internal.IndexOverflow;
import dev.gamut.storage.Store;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Computes and writes the entries that a replica derives from its items, either for one index or
/// for expiration. The latter are called *notes*: they order items by their expiration time.
///
/// An index entry changes in the same batch as its item, so the two always agree. A note is only a
/// hint to check an item at a certain time. It remains when the item is overwritten, so a write
/// need not read the old item.
///
/// A note's time is rounded to an eighth of the time to live, so that a frequently renewed item has
/// few notes. It is rounded up unless that could delay reclamation by more than
/// [#NOTE_DELAY_MILLIS_MAX]. Otherwise it is rounded down, and the note is replaced by a precise
/// one when it is due.
///
/// Notes are the entries of index 0, and start with their time (u64, milliseconds since 1970). The
/// value of an index entry is the same item's previous entry, so that a query reads each item once.
/// It is empty for the first entry, and for an item with several values.
///
/// Build progress is `1 u8 · complete u8 · items varint · encoded key at which to resume`. A
/// complete index ends with `01` once it has all overflow markers.
public final class IndexAndExpiryEntries {
  /// The reserved index ID of the expiry index, whose entries (notes) order the items by expiration
  /// time. The IDs of real indexes are higher.
  static final long EXPIRY = 0;

  private static final int NOTES_PER_TTL = 8;
  private static final Limit NOTE_DELAY_MILLIS_MAX =
      new Limit("state.expiry-delay-millis", 1 << 15, 1, 100);
  private static final int FORMAT = 1;

  /// The stored progress of an index build that has not started.
  static final Bytes NOTHING_BUILT = new ByteWriter(3).u8(FORMAT).bool(false).varint(0).take();

  private final @Nullable IndexSpec spec;

  /// The encoded key up to which (exclusive) the index build has processed the existing items; null
  /// once the build is complete.
  private @Nullable Bytes builtTo;

  private long itemCount;

  /// Whether the index build has produced entries for a page of items, and the store has yet to
  /// accept them.
  private boolean hasUnwrittenPage;

  /// Whether this process has written an [IndexOverflow] marker, which identifies a document that
  /// has too many entries for the index. The marker may not be in the store yet, so queries cannot
  /// rely on an earlier search that found none.
  private boolean hasAddedMarker;

  /// A counter that increases whenever the stored index entries may have been replaced. That
  /// invalidates an earlier finding that the index has no `IndexOverflow` markers, which identify
  /// documents with too many entries.
  private long generation;

  private long generationWithoutMarkers = -1;

  /// The encoded key from which the items must still be checked for having too many index entries;
  /// usually null. Release 0.5.0 built indexes without marking such items (`IndexOverflow`).
  private @Nullable Bytes unmarkedFrom;

  private IndexAndExpiryEntries(@Nullable IndexSpec spec, @Nullable Bytes builtTo) {
    this.spec = spec;
    this.builtTo = builtTo;
  }

  /// Creates an index that has no entries yet.
  public static IndexAndExpiryEntries of(IndexSpec spec) {
    return new IndexAndExpiryEntries(spec, Bytes.EMPTY);
  }

  /// Creates the instance that maintains the expiry index, whose entries (notes) order the items by
  /// expiration time.
  static IndexAndExpiryEntries ofExpiry() {
    return new IndexAndExpiryEntries(null, null);
  }

  long id() {
    return spec == null ? EXPIRY : spec.id();
  }

  boolean isExpiry() {
    return spec == null;
  }

  public IndexSpec spec() {
    if (spec == null) {
      throw new IllegalStateException("notes of when items expire are no index");
    }
    return spec;
  }

  /// Returns whether the index is completely built, so that the store has the entries of all items.
  public boolean isBuilt() {
    return builtTo == null && !hasUnwrittenPage;
  }

  void setHasUnwrittenPage(boolean isUnwritten) {
    hasUnwrittenPage = isUnwritten;
  }

  /// Returns the number of items that the index build has processed so far.
  public long itemCount() {
    return itemCount;
  }

  @Nullable Bytes builtTo() {
    return builtTo;
  }

  /// Sets the progress of the build.
  ///
  /// @param encodedKey the key at which the build continues; null if it is complete
  void builtTo(@Nullable Bytes encodedKey, long items) {
    builtTo = encodedKey;
    itemCount = items;
    generation++;
    hasUnwrittenPage = false;
  }

  /// Returns false if the index is known to have no document with too many entries, so that a query
  /// need not search for the markers of [IndexOverflow].
  public boolean mayHaveMarkers() {
    return hasAddedMarker || generationWithoutMarkers != generation;
  }

  /// Call this before searching the index for overflow markers, which identify documents with too
  /// many index entries (`IndexOverflow`). Returns an action to run if the search finds none, which
  /// lets later queries skip the search.
  public Runnable searchMarkers() {
    long searched = generation;
    return () -> generationWithoutMarkers = searched;
  }

  @Nullable Bytes unmarkedFrom() {
    return unmarkedFrom;
  }

  /// Checks a page of items, from [#unmarkedFrom] on, for documents that have too many index
  /// entries, and marks them (`IndexOverflow`). Release 0.5.0 built indexes without these markers.
  /// The index remains available meanwhile.
  ///
  /// @param next the store key of the next item; null at the end
  void addMarkers(
      PartitionDescriptor partition,
      List<Store.Entry> items,
      @Nullable Bytes next,
      Store.Batch batch) {
    Bytes marker = IndexOverflow.marker(spec());
    for (Store.Entry item : items) {
      Bytes earlier = entriesOf(ItemWriter.decode(item.value())).earlier().get(marker);
      if (earlier != null) {
        Bytes encodedKey = StoreKeys.encodedKeyOf(item.key());
        put(partition, new Entries(Map.of(marker, earlier)), Entries.NONE, encodedKey, batch);
      }
    }
    unmarkedFrom = next == null ? null : StoreKeys.encodedKeyOf(next);
    putProgress(partition, batch);
  }

  Bytes key(PartitionDescriptor partition, Bytes entry, Bytes encodedKey) {
    return StoreKeys.derivedEntry(partition, id(), Bytes.concat(entry, encodedKey));
  }

  /// Writes the index entries or expiry notes of an item, except those that are already stored.
  ///
  /// An item can have several entries, and each stores the preceding one as its value. If a query's
  /// range also covers that preceding entry, the query has already returned the item, and need not
  /// read it again. The value is empty for an item with siblings, because one of them may expire
  /// before the others.
  void put(
      PartitionDescriptor partition,
      Entries next,
      Entries old,
      Bytes encodedKey,
      Store.Batch batch) {
    for (Map.Entry<Bytes, Bytes> each : next.earlier().entrySet()) {
      if (!each.getValue().equals(old.earlier().get(each.getKey()))) {
        hasAddedMarker |= IndexOverflow.isMarker(each.getKey());
        batch.put(key(partition, each.getKey(), encodedKey), each.getValue());
      }
    }
  }

  /// The index entries, or the expiry notes, that are derived from one item, in key order.
  ///
  /// @param earlier maps each entry to its stored value: the item's preceding entry, or no bytes
  public record Entries(Map<Bytes, Bytes> earlier) {
    static final Entries NONE = new Entries(Map.of());

    private static Entries of(Set<Bytes> entries, boolean isOne) {
      if (entries.isEmpty()) {
        return NONE;
      }
      Map<Bytes, Bytes> all = new LinkedHashMap<>();
      Bytes last = Bytes.EMPTY;
      for (Bytes entry : entries) {
        all.put(entry, last);
        last = isOne ? entry : last;
      }
      return new Entries(all);
    }
  }

  void putProgress(PartitionDescriptor partition, Store.Batch batch) {
    Bytes encodedKey = builtTo;
    ByteWriter out = new ByteWriter(32).u8(FORMAT).bool(encodedKey == null).varint(itemCount);
    if (encodedKey == null && spec != null && unmarkedFrom == null) {
      out.bool(true);
    }
    batch.put(
        StoreKeys.progress(partition, id()),
        (encodedKey == null ? out : out.raw(encodedKey)).take());
  }

  void load(Bytes progress) {
    try {
      ByteReader in = new ByteReader(progress);
      int format = in.u8();
      if (format != FORMAT) {
        throw new MalformedException("index progress of format " + format);
      }
      boolean isBuilt = in.bool();
      long items = in.varint();
      unmarkedFrom = spec == null || (isBuilt && in.remaining() > 0) ? null : Bytes.EMPTY;
      builtTo(isBuilt ? null : in.rest(), items);
    } catch (MalformedException e) {
      throw new IllegalStateException("how far an index is built cannot be read", e);
    }
  }

  /// Returns whether the index build has already processed a key, so that writes to the key must
  /// update its index entries. The build itself will handle later keys.
  boolean covers(Bytes encodedKey) {
    return builtTo == null || encodedKey.compareTo(builtTo) < 0;
  }

  public Entries entriesOf(@Nullable Item item) {
    if (item == null) {
      return Entries.NONE;
    }
    return spec == null
        ? Entries.of(notesOf(item), false)
        : Entries.of(IndexOverflow.storedEntries(spec, item), item.siblings().size() == 1);
  }

  private static Set<Bytes> notesOf(Item item) {
    Set<Bytes> notes = Set.of();
    for (int i = 0; i < item.siblings().size(); i++) {
      Item.Sibling sibling = item.siblings().get(i);
      if (sibling.value().expires()) {
        notes = notes.isEmpty() ? new TreeSet<>() : notes;
        notes.add(noteAt(firstNoteMillis(sibling)));
      }
    }
    return notes;
  }

  private static long firstNoteMillis(Item.Sibling sibling) {
    long step = Long.highestOneBit(Math.max(1, sibling.value().ttlMillis() / NOTES_PER_TTL));
    long before = sibling.deadlineMillis() / step * step;
    return NOTE_DELAY_MILLIS_MAX.isExceededBy(step) ? before : before + step;
  }

  /// Returns new entries of the expiry index (notes) for those values of an item whose first note
  /// is due although they have not expired, because its time was rounded down. The new notes are
  /// due shortly after the actual expiration.
  static Entries preciseNotesOf(Item item, long nowMillis) {
    Set<Bytes> notes = new TreeSet<>();
    for (Item.Sibling sibling : item.siblings()) {
      long deadline = sibling.deadlineMillis();
      if (sibling.value().expires()
          && firstNoteMillis(sibling) <= nowMillis
          && nowMillis < deadline) {
        notes.add(
            noteAt((deadline / NOTE_DELAY_MILLIS_MAX.get() + 1) * NOTE_DELAY_MILLIS_MAX.get()));
      }
    }
    return Entries.of(notes, false);
  }

  static long millisOf(Bytes note) {
    long millis = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      millis = millis << 8 | (note.get(i) & 0xff);
    }
    return millis;
  }

  /// Encodes the time of an expiry note, so that notes sort by time.
  static Bytes noteAt(long millis) {
    return new ByteWriter(Long.BYTES).i64(Long.reverseBytes(millis)).take();
  }
}
