package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.OperationIdDots;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Remembers the operation IDs (names) of the writes that this replica recently received, so that a
/// retry is recognized even after its value is superseded. The record is in memory and bounded, and
/// reports when a write may be too old for it.
///
/// Entries are stored in a ring buffer, oldest first, and are chained per hash bucket, newest
/// first. A chain ends at the first overwritten entry, so entries never need to be unlinked. Every
/// write searches this structure, which is rarely in the CPU cache, so an unknown ID usually costs
/// only one access to its bucket.
///
/// By default, it has up to 32,768 IDs per partition, for 30 seconds if space permits.
final class RecentWrites {
  private static final Limit FIRST_CAPACITY =
      new Limit("leaderless.recent-ids-initial", 256, 1, 32);
  private static final int FIELDS = 6;

  /// The hash of an unknown value, which matches any write with the same operation ID.
  static final int ANY_VALUE = CallerWrites.UNKNOWN_VALUE;

  /// The client ID that marks an entry as removed.
  private static final long FORGOTTEN = 0;

  /// The number of clients above which the expired ones leave [#overwritten].
  private static final Limit CALLER_COUNT_MAX =
      new Limit("leaderless.forgotten-clients", 16_384, 0, 1);

  private static final int FOUND_COUNT_MAX = 1_000;

  /// The number of ranges of operation IDs in one generation of [#replaced].
  private static final Limit REPLACED_RANGES_MAX =
      new Limit("leaderless.replaced-ranges", 1_024, 1, 8);

  /// The maximum number of operation IDs remembered per partition, which take 2 MiB.
  static final Limit CAPACITY_MAX = new Limit("leaderless.recent-ids", 32_768, 32, 128);

  private final int capacityMax;
  private final long keptNanos;
  private final Predicate<WriteName> mayBeRetried;

  /// Selects the used IDs that may be missing here, however recent their attempts appear.
  Predicate<WriteName> isForgotten = _ -> false;

  /// Six fields per entry: the client ID and write number; the version's timestamp, origin and
  /// sequence number; and the arrival time.
  private long[] entries = new long[0];

  /// The hash of each entry's encoded key.
  private int[] encodedKeys = new int[0];

  /// The hash of each entry's value.
  private int[] values = new int[0];

  /// For each bucket, its newest entry: the low 32 bits of the entry's number, and above them 32
  /// bits of the hash of its operation ID.
  private long[] buckets = new long[0];

  /// For each entry, the low 32 bits of the number of the previous entry in its bucket.
  private int[] earlier = new int[0];

  private int capacity;

  /// The number of the next entry.
  private long count;

  private long completeSinceNanos;

  /// For each client that supplies its own operation IDs, the highest write number that was evicted
  /// from the ring. The most recently updated client is last.
  private final LinkedHashMap<Long, Long> overwritten = new LinkedHashMap<>();

  /// The operation IDs that a lookup found on no node, until their writes are executed. Never
  /// iterated, so its order cannot affect determinism.
  private final Set<WriteName> found = new HashSet<>();

  /// The operation IDs of the puts that `Replaced` markers have listed since [#replacedSinceNanos].
  /// Their versions are unknown.
  private Frontier replaced = Frontier.EMPTY;

  private Frontier previouslyReplaced = Frontier.EMPTY;
  private long replacedSinceNanos = Long.MIN_VALUE;

  /// @param capacityMax the number of names at which the ring stops growing
  /// @param keptNanos the ring grows, instead of evicting, while its oldest entry is younger than
  ///   this
  /// @param mayBeRetried false for a used ID once its client has expired
  RecentWrites(int capacityMax, long keptNanos, Predicate<WriteName> mayBeRetried) {
    this.mayBeRetried = mayBeRetried;
    this.capacityMax = capacityMax;
    this.keptNanos = keptNanos;
  }

  /// Declares that the writes that arrived before the given time are not remembered.
  ///
  /// @param sinceNanos [Long#MIN_VALUE] if no write can have arrived earlier
  void begin(long sinceNanos) {
    completeSinceNanos = sinceNanos;
  }

  /// Returns whether a write is recent enough to be retried. A full sync delivers many that are
  /// not.
  boolean isRecent(Version version, Now now) {
    return now.wallMillis() - version.time().millis() < keptNanos / 1_000_000;
  }

  /// Returns a hash of a value, including its kind and its TTL.
  static int fingerprint(Value value) {
    return CallerWrites.hash(value);
  }

  /// @param value the fingerprint of what was written, or [#ANY_VALUE]
  void note(Bytes encodedKey, Item.Sibling sibling, int value, Now now) {
    WriteName name = sibling.name();
    Version version = sibling.version();
    if (name.isNone()) {
      return;
    }
    long nowNanos = now.monotonicNanos();
    if (count >= capacity) {
      makeRoom(nowNanos);
    }
    int from = slot(count) * FIELDS;
    if (count >= capacity) {
      completeSinceNanos = Math.max(completeSinceNanos, entries[from + 5] + 1);
      overwrite(new WriteName(entries[from], entries[from + 1]));
    }
    entries[from] = name.client();
    entries[from + 1] = name.sequence();
    entries[from + 2] = version.time().value();
    entries[from + 3] = version.dot().origin();
    entries[from + 4] = version.dot().sequence();
    entries[from + 5] = nowNanos;
    encodedKeys[slot(count)] = encodedKey.hashCode();
    values[slot(count)] = value;
    link();
  }

  void noteReplaced(Marker.Replaced puts, long nowNanos) {
    replaced = replaced.join(puts.names());
    if (REPLACED_RANGES_MAX.isExceededBy(replaced.originCount() + replaced.gapCount())) {
      completeSinceNanos = Math.max(completeSinceNanos, replacedSinceNanos);
      previouslyReplaced = replaced;
      replaced = Frontier.EMPTY;
      replacedSinceNanos = nowNanos + 1;
    }
  }

  /// Records that more puts have arrived than can be remembered.
  void noteUnremembered(long nowNanos) {
    completeSinceNanos = Math.max(completeSinceNanos, nowNanos + 1);
  }

  /// Returns whether a recent marker, a forgotten write or one of another key has an operation ID.
  boolean isUsed(WriteName name, Bytes encodedKey) {
    return isOfAnotherKey(name, encodedKey)
        || isForgotten.test(name)
        || OperationIdDots.covers(replaced, name)
        || OperationIdDots.covers(previouslyReplaced, name);
  }

  private void overwrite(WriteName name) {
    if (name.isOfCaller()) {
      Long before = overwritten.remove(name.client());
      long last = before == null ? name.sequence() : Math.max(before, name.sequence());
      overwritten.putLast(name.client(), last);
      while (CALLER_COUNT_MAX.isExceededBy(overwritten.size())) {
        var oldest = overwritten.firstEntry();
        if (mayBeRetried.test(new WriteName(oldest.getKey(), oldest.getValue()))) {
          return;
        }
        overwritten.pollFirstEntry();
      }
    }
  }

  /// Returns whether an operation ID may have been evicted. Clients number their writes in
  /// ascending order, so a number above the client's highest evicted one cannot have been.
  boolean mayHaveForgotten(WriteName name) {
    Long last = overwritten.get(name.client());
    return last != null && name.sequence() <= last && !Defect.TAKE_FORGOTTEN_FOR_NEW.isPlanted();
  }

  /// Returns the remembered writes of each client that supplies its own operation IDs.
  ///
  /// @param seen the applied dots; writes with other dots are omitted
  /// @param countMax how many of the latest writes to return; the others are reported as forgotten
  List<CallerWrites> ofCallers(Frontier seen, int countMax) {
    SortedMap<Long, Long> forgotten = new TreeMap<>(overwritten);
    SortedMap<Long, SortedMap<Long, CallerWrites.Write>> versions = new TreeMap<>();
    int left = countMax;
    for (long number = count - 1; number >= Math.max(0, count - capacity); number--) {
      int from = slot(number) * FIELDS;
      WriteName name = new WriteName(entries[from], entries[from + 1]);
      if (!name.isOfCaller() || !seen.covers(version(from).dot())) {
        continue;
      }
      forgotten.merge(name.client(), left > 0 ? 0 : name.sequence(), Math::max);
      if (left-- > 0) {
        versions
            .computeIfAbsent(name.client(), _ -> new TreeMap<>())
            .putIfAbsent(
                name.sequence(),
                new CallerWrites.Write(
                    version(from), encodedKeys[slot(number)], values[slot(number)]));
      }
    }
    List<CallerWrites> all = new ArrayList<>();
    forgotten.forEach(
        (client, last) ->
            all.add(
                new CallerWrites(
                    client, last + 1, versions.getOrDefault(client, new TreeMap<>()))));
    return all;
  }

  /// Records that a lookup found no earlier attempt of a write, which is therefore executed next.
  void isNew(WriteName name) {
    if (name.isOfCaller()) {
      found.add(name);
      if (found.size() > FOUND_COUNT_MAX) {
        found.clear();
      }
    }
  }

  /// Returns whether `isNew` was recorded for an operation ID, and clears that record.
  boolean takeNew(WriteName name) {
    return found.remove(name);
  }

  /// Returns the latest version assigned to an operation on a key; null if it is not remembered.
  @Nullable Version find(WriteName name, Bytes encodedKey) {
    int from = slotOf(name, encodedKey) * FIELDS;
    return from < 0 ? null : version(from);
  }

  /// Returns the dots of a key's writes that first arrived at or after a time.
  Frontier arrivedSince(Bytes encodedKey, long nanos) {
    Frontier dots = Frontier.EMPTY;
    int key = encodedKey.hashCode();
    for (long number = count - 1; number >= Math.max(0, count - capacity); number--) {
      int from = slot(number) * FIELDS;
      if (entries[from + 5] < nanos) {
        break;
      }
      if (encodedKeys[slot(number)] == key && entries[from] != FORGOTTEN) {
        Dot dot = version(from).dot();
        IntPredicate isEarlier = at -> entries[at * FIELDS + 5] < nanos && isOf(at * FIELDS, dot);
        WriteName name = new WriteName(entries[from], entries[from + 1]);
        dots = slotOf(name, encodedKey, isEarlier) < 0 ? dots.with(dot) : dots;
      }
    }
    return dots;
  }

  private Version version(int from) {
    return new Version(
        new HybridTime(entries[from + 2]), new Dot(entries[from + 3], entries[from + 4]));
  }

  /// Returns the fingerprint of the value that an operation wrote, or [#ANY_VALUE].
  int fingerprintOf(WriteName name, Bytes encodedKey) {
    int slot = slotOf(name, encodedKey, each -> values[each] != ANY_VALUE);
    return slot < 0 ? ANY_VALUE : values[slot];
  }

  /// Returns whether an operation with this ID wrote a value with a different hash to the key.
  boolean isOfAnother(WriteName name, Bytes encodedKey, int value) {
    return slotOf(name, encodedKey, slot -> values[slot] != ANY_VALUE && values[slot] != value)
        >= 0;
  }

  /// Returns whether an application's operation ID is remembered only for other keys.
  boolean isOfAnotherKey(WriteName name, Bytes encodedKey) {
    return name.isOfCaller() && slotOf(name, null, _ -> true) >= 0 && slotOf(name, encodedKey) < 0;
  }

  /// Returns whether an operation with this ID wrote a value with this hash to the key.
  boolean isOf(WriteName name, Bytes encodedKey, int value) {
    return slotOf(name, encodedKey, slot -> values[slot] == value) >= 0;
  }

  /// Removes the entry of an attempt that was assigned this dot, but was then rejected.
  void forget(WriteName name, Bytes encodedKey, Dot dot) {
    int slot = slotOf(name, encodedKey, each -> isOf(each * FIELDS, dot));
    if (slot >= 0) {
      entries[slot * FIELDS] = FORGOTTEN;
    }
  }

  /// Returns the ring position of the latest entry for an operation ID and key; -1 if there is
  /// none.
  private int slotOf(WriteName name, Bytes encodedKey) {
    return slotOf(name, encodedKey, _ -> true);
  }

  /// @param encodedKey null for any key
  private int slotOf(WriteName name, @Nullable Bytes encodedKey, IntPredicate wanted) {
    if (capacity == 0 || name.isNone()) {
      return -1;
    }
    long mixed = mix(name.client(), name.sequence());
    long link = buckets[bucket(mixed)];
    boolean isLike = link >>> 32 == mixed >>> 32;
    long before = 0;
    for (long age = age(link); age > before && age <= capacity; age = age(link)) {
      int slot = slot(count - age);
      int from = slot * FIELDS;
      if (isLike
          && entries[from] == name.client()
          && entries[from + 1] == name.sequence()
          && (encodedKey == null || encodedKeys[slot] == encodedKey.hashCode())
          && wanted.test(slot)) {
        return slot;
      }
      isLike = true;
      link = earlier[slot];
      before = age;
    }
    return -1;
  }

  private boolean isOf(int from, Dot dot) {
    return entries[from + 3] == dot.origin() && entries[from + 4] == dot.sequence();
  }

  /// Returns the age of a linked entry, counted in entries, where 1 is the newest. Ages increase
  /// along a chain until its end.
  private long age(long link) {
    return (count - link) & 0xffff_ffffL;
  }

  /// Whether every write that came after a moment is remembered.
  boolean isCompleteSince(long nanos) {
    return completeSinceNanos <= nanos;
  }

  private void makeRoom(long nowNanos) {
    boolean full = capacity >= capacityMax;
    boolean old = capacity > 0 && nowNanos - entries[slot(count) * FIELDS + 5] >= keptNanos;
    if (full || old) {
      return;
    }
    int before = capacity;
    long[] kept = entries;
    int[] keptPlaces = encodedKeys;
    int[] keptValues = values;
    int first = before == 0 ? 0 : slot(count);
    capacity = before == 0 ? Integer.highestOneBit(FIRST_CAPACITY.cap(capacityMax)) : 2 * before;
    entries = new long[capacity * FIELDS];
    encodedKeys = new int[capacity];
    values = new int[capacity];
    earlier = new int[capacity];
    buckets = new long[capacity];
    for (count = 0; count < before; ) {
      int at = first + (int) count & before - 1;
      System.arraycopy(kept, at * FIELDS, entries, (int) count * FIELDS, FIELDS);
      encodedKeys[(int) count] = keptPlaces[at];
      values[(int) count] = keptValues[at];
      link();
    }
  }

  private int slot(long number) {
    return (int) (number & capacity - 1);
  }

  private int bucket(long mixed) {
    return (int) mixed & buckets.length - 1;
  }

  private static long mix(long client, long sequence) {
    long mixed = (client * 0x9e3779b97f4a7c15L ^ sequence) * 0xbf58476d1ce4e5b9L;
    return mixed ^ mixed >>> 32;
  }

  /// Makes the entry that was just written the head of its bucket's chain.
  private void link() {
    int slot = slot(count);
    long mixed = mix(entries[slot * FIELDS], entries[slot * FIELDS + 1]);
    int bucket = bucket(mixed);
    earlier[slot] = (int) buckets[bucket];
    buckets[bucket] = mixed >>> 32 << 32 | (count & 0xffff_ffffL);
    count++;
  }
}
