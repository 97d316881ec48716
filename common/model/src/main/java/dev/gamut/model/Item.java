package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.RetriedPutValueSharing;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The state of a key: one or more concurrent siblings, each a value with its version. Under a
/// strategy with totally ordered writes, there is exactly one. Immutable.
///
/// Where writes can be concurrent, two states of a key merge as dotted version vectors (Preguiça et
/// al. 2010): a sibling is retained unless the other state has seen it and no longer contains it.
/// Merging is commutative, associative and idempotent. On replicas, the siblings can be followed by
/// [Marker]s.
///
/// Every write to a leaderless table is merged on each replica, and most items have one sibling, so
/// loops over siblings use an index to avoid allocating an iterator.
///
/// @param context the dots of this key that are superseded or belong to the siblings
public record Item(List<Sibling> siblings, Frontier context) {
  private static final int ORDERED = 1;
  private static final int CONCURRENT = 2;
  private static final int MARKED = 3;
  private static final int REPEATED = 4;
  private static final Comparator<Sibling> BY_DOT = Comparator.comparing(Sibling::dot);

  /// The maximum number of siblings of a key. Beyond it, a write that replaces none is rejected.
  public static final int SIBLING_COUNT_MAX = 64;

  /// The maximum total size of the siblings of a key, in bytes. Beyond it, a write that replaces
  /// none is rejected.
  public static final int SIBLING_BYTES_MAX = 2 << 20;

  /// What an item takes beside its value, mostly: a version, a name, and lengths.
  private static final int WRITTEN_SIZE = 64;

  /// The state of a key about which nothing is known.
  public static final Item NOTHING = new Item(List.of(), Frontier.EMPTY);

  /// One of the concurrent values of a key.
  public record Sibling(Version version, Value value, WriteName name) {
    public Sibling(Version version, Value value) {
      this(version, value, WriteName.NONE);
    }

    public Dot dot() {
      return version.dot();
    }

    /// Returns whether both siblings are attempts of the same write. A different value under the
    /// same name is a different write whose client reused an operation id.
    public boolean isRepetitionOf(Sibling other) {
      return !name.isNone() && name.equals(other.name) && value.equals(other.value);
    }

    /// Returns the expiration time, or [Long#MAX_VALUE] if the value does not expire.
    public long deadlineMillis() {
      return value.expires() ? version.time().millis() + value.ttlMillis() : Long.MAX_VALUE;
    }
  }

  public Item {
    siblings = List.copyOf(siblings);
  }

  public static Item of(Version version, Value value) {
    return new Item(List.of(new Sibling(version, value)), Frontier.EMPTY);
  }

  /// Returns the only sibling. Use it only under a strategy with totally ordered writes.
  public Sibling single() {
    Invariant.check(siblings.size() == 1, "%d siblings where one is expected", siblings.size());
    return siblings.getFirst();
  }

  public boolean isNothing() {
    return siblings.isEmpty() && context.isEmpty();
  }

  /// Returns the siblings that are not tombstones.
  public List<Sibling> live() {
    for (int i = 0; i < siblings.size(); i++) {
      if (siblings.get(i).value().isTombstone()) {
        return siblings.stream().filter(each -> !each.value().isTombstone()).toList();
      }
    }
    return siblings;
  }

  /// Returns this item at the given wall-clock time, with expired values replaced by tombstones.
  public Item at(long millis) {
    for (int i = 0; i < siblings.size(); i++) {
      if (siblings.get(i).deadlineMillis() <= millis) {
        return new Item(siblings.stream().map(each -> deletedAt(each, millis)).toList(), context);
      }
    }
    return this;
  }

  /// Returns the dots of the values that have expired at the given time, and can be removed.
  public Frontier expiredAt(long millis) {
    Frontier expired = Frontier.EMPTY;
    for (int i = 0; i < siblings.size(); i++) {
      if (isRemovableAt(siblings.get(i), millis)) {
        expired = expired.with(siblings.get(i).dot());
      }
    }
    return expired;
  }

  /// An expired value stays until every attempt of its put has expired. Its removal would supersede
  /// the others, but only on the replicas that still have its [Marker.Attempt].
  private boolean isRemovableAt(Sibling value, long millis) {
    return value.deadlineMillis() <= millis
        && siblings.stream()
            .noneMatch(other -> other.isRepetitionOf(value) && other.deadlineMillis() > millis);
  }

  private static Sibling deletedAt(Sibling sibling, long millis) {
    return sibling.deadlineMillis() <= millis
        ? new Sibling(sibling.version(), Value.TOMBSTONE, sibling.name())
        : sibling;
  }

  /// Returns the time at which the last value expires, or [Long#MAX_VALUE] if there is no such
  /// time.
  public long deadlineMillis() {
    long last = 0;
    for (int i = 0; i < siblings.size(); i++) {
      last = Math.max(last, siblings.get(i).deadlineMillis());
    }
    return siblings.isEmpty() ? Long.MAX_VALUE : last;
  }

  /// Returns the total size of all values in bytes.
  public long sizeBytes() {
    long size = 0;
    for (int i = 0; i < siblings.size(); i++) {
      Value value = siblings.get(i).value();
      size += value.isTombstone() ? 0 : value.bytes().length();
    }
    return size;
  }

  /// Returns this item as clients see it, without tombstones or duplicate attempts of a write.
  public Item shown() {
    List<Sibling> live = live();
    Item values = live.size() == siblings.size() ? this : new Item(live, context);
    return values.withoutRepetitions();
  }

  /// Returns the dots of all known writes to this key: the siblings and the writes that they
  /// replaced.
  public Frontier seen() {
    Frontier seen = context;
    for (int i = 0; i < siblings.size(); i++) {
      seen = seen.with(siblings.get(i).dot());
    }
    return seen;
  }

  /// Returns the latest timestamp among the siblings.
  public HybridTime time() {
    HybridTime latest = HybridTime.ZERO;
    for (Sibling sibling : siblings) {
      HybridTime time = sibling.version().time();
      latest = time.compareTo(latest) > 0 ? time : latest;
    }
    return latest;
  }

  public @Nullable Sibling sibling(Dot dot) {
    for (int i = 0; i < siblings.size(); i++) {
      if (siblings.get(i).dot().equals(dot) && !Marker.isMarker(siblings.get(i))) {
        return siblings.get(i);
      }
    }
    return null;
  }

  /// Merges this state with another state of the same key.
  public Item merge(Item other) {
    if (Markers.areIn(this) || Markers.areIn(other)) {
      return Markers.merge(this, other);
    }
    List<Sibling> kept = new ArrayList<>(siblings.size() + other.siblings.size());
    for (int i = 0; i < siblings.size(); i++) {
      Sibling sibling = siblings.get(i);
      if (!other.context.covers(sibling.dot()) || other.sibling(sibling.dot()) != null) {
        kept.add(sibling);
      }
    }
    for (int i = 0; i < other.siblings.size(); i++) {
      Sibling sibling = other.siblings.get(i);
      if (!context.covers(sibling.dot()) && sibling(sibling.dot()) == null) {
        kept.add(sibling);
      }
    }
    if (kept.size() > 1) {
      kept.sort(BY_DOT);
    }
    return new Item(kept, context.join(other.context));
  }

  /// Shows one attempt of each write: the first of those that expire last, because the value exists
  /// until then. The context covers the others. All attempts stay stored until they are superseded,
  /// because a replica can receive the replacement of one before that attempt itself.
  private Item withoutRepetitions() {
    if (siblings.size() < 2) {
      return this;
    }
    List<Sibling> kept = new ArrayList<>(siblings.size());
    Frontier superseded = context;
    for (Sibling sibling : siblings) {
      if (sibling.name().isNone() || lastExpiring(sibling).dot().equals(sibling.dot())) {
        kept.add(sibling);
      } else {
        superseded = superseded.with(sibling.dot());
      }
    }
    if (kept.size() == siblings.size()) {
      return this;
    }
    Item distinct = new Item(kept, superseded);
    Sibling winner = latest().single();
    Sibling shown = distinct.latest().single();
    if (shown.equals(winner) || shown.isRepetitionOf(winner)) {
      return distinct;
    }
    // The timestamp of an earlier attempt must not make the latest write lose.
    long deadline = lastExpiring(winner).deadlineMillis();
    long ttl = deadline == Long.MAX_VALUE ? 0 : deadline - winner.version().time().millis();
    Sibling lasting = new Sibling(winner.version(), winner.value().withTtl(ttl), winner.name());
    kept.replaceAll(each -> each.isRepetitionOf(winner) ? lasting : each);
    kept.sort(BY_DOT);
    return new Item(kept, seen());
  }

  /// Returns the first of the attempts of a write that expire last.
  private Sibling lastExpiring(Sibling write) {
    Sibling last = null;
    for (Sibling each : siblings) {
      if (each.isRepetitionOf(write)
          && (last == null || each.deadlineMillis() > last.deadlineMillis())) {
        last = each;
      }
    }
    return last == null ? write : last;
  }

  /// Returns an item that contains only the sibling with the latest version, which supersedes the
  /// others.
  public Item latest() {
    if (siblings.size() < 2) {
      return this;
    }
    if (Markers.areIn(this)) {
      return Markers.latest(this);
    }
    Sibling last = siblings.getFirst();
    for (Sibling sibling : siblings) {
      last = sibling.version().compareTo(last.version()) > 0 ? sibling : last;
    }
    Frontier superseded = context;
    for (Sibling sibling : siblings) {
      superseded = sibling.equals(last) ? superseded : superseded.with(sibling.dot());
    }
    return new Item(List.of(last), superseded);
  }

  /// With some of the siblings only.
  Item with(Predicate<Sibling> kept) {
    List<Sibling> left = new ArrayList<>(siblings.size());
    for (Sibling sibling : siblings) {
      if (kept.test(sibling)) {
        left.add(sibling);
      }
    }
    return left.size() == siblings.size() ? this : new Item(left, context);
  }

  /// Returns this item without the tombstones and unused markers whose dots are in `collected`.
  public Item withoutTombstones(Frontier collected) {
    return with(
        sibling ->
            !sibling.value().isTombstone()
                || !collected.covers(sibling.dot())
                || Markers.isInUse(sibling, this));
  }

  /// Returns this item without the expired values whose dots are in `collected`.
  public Item withoutExpired(long millis, Frontier collected) {
    return with(sibling -> !isRemovableAt(sibling, millis) || !collected.covers(sibling.dot()));
  }

  /// Returns this item without the siblings, including live values, whose dots are in `dots`.
  public Item without(Frontier dots) {
    return with(sibling -> !dots.covers(sibling.dot()));
  }

  /// Returns the compact form that a replica stores when it has seen every dot in `bases`.
  public Item strip(Frontier bases) {
    return context.isEmpty() ? this : new Item(siblings, context.minus(bases));
  }

  /// Returns the full form that a replica reports when it has seen every dot in `bases`.
  public Item fill(Frontier bases) {
    return bases.isEmpty() ? this : new Item(siblings, context.join(bases));
  }

  /// Serializes this item in the lowest format that can represent it:
  ///
  ///     1  ordered writes     1 · count varint · (version · value)…
  ///     2  concurrent writes  2 · count varint · (version · name · value)… · context frontier
  ///     3  with markers       as 2, with Markers as the last siblings; from cluster version 1
  ///     4  above 2 MiB, with  as 3, but each value is 0 · value, or
  ///        repeated puts      earlier sibling varint, from 1 · TTL ms varint
  ///
  ///     version  time i64 · origin i64 · sequence i64
  ///     value    kind u8 · TTL ms varint, if 0x40 is added to the kind · bytes
  ///     kind     0 bytes, 1 document, 255 tombstone
  public void write(ByteWriter out) {
    boolean ordered = isOrdered();
    int format = ordered ? ORDERED : CONCURRENT;
    if (Markers.areIn(this)) {
      format = RetriedPutValueSharing.markers(this).isEmpty() ? MARKED : REPEATED;
    }
    out.u8(format).varint(siblings.size());
    for (int i = 0; i < siblings.size(); i++) {
      Sibling sibling = siblings.get(i);
      sibling.version().write(out);
      if (!ordered) {
        sibling.name().write(out);
      }
      if (format == REPEATED) {
        RetriedPutValueSharing.write(sibling, siblings, out);
      } else {
        sibling.value().write(out);
      }
    }
    if (!ordered) {
      context.write(out);
    }
  }

  private boolean isOrdered() {
    if (!context.isEmpty() || siblings.isEmpty() || Markers.areIn(this)) {
      return false;
    }
    for (int i = 0; i < siblings.size(); i++) {
      if (!siblings.get(i).name().isNone()) {
        return false;
      }
    }
    return true;
  }

  public static Item read(ByteReader in) throws MalformedException {
    int format = in.u8();
    if (format < ORDERED || format > REPEATED) {
      throw new MalformedException("unsupported item format " + format);
    }
    int count = in.count(Version.SIZE);
    if (count == 0 && format == ORDERED) {
      throw new MalformedException("an item without siblings");
    }
    List<Sibling> siblings = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      Version version = Version.read(in);
      WriteName name = format == ORDERED ? WriteName.NONE : WriteName.read(in);
      Value value = format == REPEATED ? RetriedPutValueSharing.read(siblings, in) : Value.read(in);
      siblings.add(new Sibling(version, value, name));
    }
    checkMarkers(siblings, format);
    return new Item(siblings, format == ORDERED ? Frontier.EMPTY : Frontier.read(in));
  }

  private static void checkMarkers(List<Sibling> siblings, int format) throws MalformedException {
    boolean hasMarkers = false;
    for (int i = 0; i < siblings.size(); i++) {
      if (Marker.isMarker(siblings.get(i))) {
        Marker.decode(siblings.get(i));
        hasMarkers = true;
      } else if (hasMarkers) {
        throw new MalformedException("a value follows the markers of an item");
      }
    }
    if (hasMarkers != (format >= MARKED)) {
      throw new MalformedException("an item must have markers exactly if its format is 3 or 4");
    }
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter(WRITTEN_SIZE + (int) sizeBytes());
    write(out);
    return out.take();
  }

  public static Item decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    Item item = read(in);
    in.finish();
    return item;
  }
}
