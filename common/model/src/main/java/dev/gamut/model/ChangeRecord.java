package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one entry of a partition's log changed, as the table's change feed keeps it. Immutable.
///
/// Format 1: `format u8 = 1 · time i64 · changes LEB128 · (place bytes · before bytes · after
/// bytes)…`, the last two as [Item], or empty for nothing. An old item without siblings is
/// [ItemChange#OMITTED]. Behind 1, the format is a set of flags:
///
/// - 1: more records of the entry follow: a transaction may change more than a frame takes.
/// - 2: a [Frontier] comes before the time.
///
/// @param time of the entry
/// @param hasMore whether more records of the entry follow
/// @param seen of a replica with a log of its own, the [Frontier#ends] of what it had seen before
///   the entry: a reader who had all of that at another replica can go on from here. Null where one
///   log orders the changes
public record ChangeRecord(
    HybridTime time, List<ItemChange> changes, boolean hasMore, @Nullable Frontier seen) {
  private static final int FORMAT = 1;
  private static final int MORE = 1;
  private static final int OF_REPLICA = 2;
  private static final int CHANGE_SIZE_MIN = 3;

  /// Enough for the versions and lengths of a typical change, and for the header of its record.
  private static final int CHANGE_OVERHEAD = 128;

  public ChangeRecord {
    changes = List.copyOf(changes);
  }

  /// What became of one key.
  ///
  /// @param before what it held; null for nothing, and [#OMITTED] if the feed did not store it
  /// @param after what it holds from then on; null for nothing
  public record ItemChange(Bytes encodedKey, @Nullable Item before, @Nullable Item after) {
    /// Stands for an old item that was not stored. The key may or may not have had one.
    public static final Item OMITTED = Item.NOTHING;

    /// Returns whether the old item of a change is [#OMITTED].
    public static boolean isOmitted(@Nullable Item before) {
      return before != null && before.siblings().isEmpty();
    }

    /// Returns this change as a feed of new values stores it. An expiration retains its old item,
    /// by whose deadline consumers distinguish it from a delete.
    ///
    /// @param time the time of the change
    public ItemChange withoutOldValue(HybridTime time) {
      boolean isExpiry =
          before != null
              && before.deadlineMillis() <= time.millis()
              && (after == null || after.live().isEmpty());
      return isExpiry ? this : new ItemChange(encodedKey, OMITTED, after);
    }

    public long sizeBytes() {
      return encodedKey.length() + size(before) + size(after);
    }

    private static long size(@Nullable Item item) {
      return item == null ? 0 : item.sizeBytes();
    }
  }

  /// The same of an encoded one.
  public static boolean hasMore(Bytes record) {
    return has(record.get(0), MORE);
  }

  private static boolean has(int format, int flag) {
    return ((format - FORMAT) & flag) != 0;
  }

  /// The same of an encoded one.
  public static @Nullable Frontier seen(Bytes record) throws MalformedException {
    ByteReader in = new ByteReader(record);
    return readSeen(in.u8(), in);
  }

  private static @Nullable Frontier readSeen(int format, ByteReader in) throws MalformedException {
    return has(format, OF_REPLICA) ? Frontier.read(in) : null;
  }

  /// Returns an encoded record within `sizeMax` bytes, if omitting old values achieves that: first
  /// all but the latest old sibling of each key, and then that one too.
  public static Bytes shortened(Bytes record, int sizeMax) throws MalformedException {
    if (record.length() <= sizeMax) {
      return record;
    }
    ChangeRecord whole = decode(record);
    Bytes shorter = whole.withOldValues(true).encode();
    return shorter.length() <= sizeMax ? shorter : whole.withOldValues(false).encode();
  }

  private ChangeRecord withOldValues(boolean keepsLatest) {
    List<ItemChange> shorter = new ArrayList<>();
    for (ItemChange change : changes) {
      Item before = change.before();
      boolean isKept = keepsLatest || ItemChange.isOmitted(before);
      Item kept = isKept && before != null ? before.latest() : null;
      shorter.add(new ItemChange(change.encodedKey(), kept, change.after()));
    }
    return new ChangeRecord(time, shorter, hasMore, seen);
  }

  public Bytes encode() {
    int flags = (hasMore ? MORE : 0) | (seen == null ? 0 : OF_REPLICA);
    long size = 0;
    for (ItemChange change : changes) {
      size += CHANGE_OVERHEAD + change.sizeBytes();
    }
    ByteWriter out = new ByteWriter(Math.toIntExact(size)).u8(FORMAT + flags);
    if (seen != null) {
      seen.write(out);
    }
    out.i64(time.value()).varint(changes.size());
    for (ItemChange change : changes) {
      out.bytes(change.encodedKey()).bytes(encode(change.before())).bytes(encode(change.after()));
    }
    return out.take();
  }

  private static Bytes encode(@Nullable Item item) {
    return item == null ? Bytes.EMPTY : item.encode();
  }

  public static ChangeRecord decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    int format = in.u8();
    if (format < FORMAT || format > FORMAT + (MORE | OF_REPLICA)) {
      throw new MalformedException("unsupported change record format " + format);
    }
    Frontier seen = readSeen(format, in);
    HybridTime time = new HybridTime(in.i64());
    int count = in.count(CHANGE_SIZE_MIN);
    List<ItemChange> changes = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      changes.add(new ItemChange(in.bytes(), decodeItem(in.bytes()), decodeItem(in.bytes())));
    }
    in.finish();
    return new ChangeRecord(time, changes, has(format, MORE), seen);
  }

  private static @Nullable Item decodeItem(Bytes bytes) throws MalformedException {
    return bytes.isEmpty() ? null : Item.decode(bytes);
  }
}
