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
import dev.gamut.model.internal.NameDots;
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

/// The names of the writes that came to this replica of late, so that one that is sent again can be
/// known although its value is superseded. In memory, and bounded: whoever asks for a write that
/// may be older than the memory is told so.
///
/// A ring of entries, oldest first, each in the chain of its bucket, latest first: a chain ends
/// where it comes to what was overwritten, so nothing ever has to be taken out of one. Every write
/// looks here, in memory that the processor has not seen for a while: that a name is not known
/// costs a look at its bucket, mostly.
final class RecentWrites {
  private static final Limit FIRST_CAPACITY =
      new Limit("leaderless.recent-ids-initial", 256, 1, 32);
  private static final int FIELDS = 6;

  /// Of a value that is not known: its write is then taken for any with its name.
  static final int ANY_VALUE = CallerWrites.UNKNOWN_VALUE;

  /// The client of an entry that is none any more.
  private static final long FORGOTTEN = 0;

  /// The number of clients above which the expired ones leave [#overwritten].
  private static final Limit CALLER_COUNT_MAX =
      new Limit("leaderless.forgotten-clients", 16_384, 0, 1);

  private static final int FOUND_COUNT_MAX = 1_000;

  /// The number of ranges of operation IDs in one generation of [#replaced].
  private static final Limit REPLACED_RANGES_MAX =
      new Limit("leaderless.replaced-ranges", 1_024, 1, 8);

  /// Names of a partition: 2 MiB.
  static final Limit CAPACITY_MAX = new Limit("leaderless.recent-ids", 32_768, 32, 128);

  private final int capacityMax;
  private final long keptNanos;
  private final Predicate<WriteName> mayBeRetried;

  /// Selects the used IDs that may be missing here, however recent their attempts appear.
  Predicate<WriteName> isForgotten = _ -> false;

  /// Client and sequence; of its version time, origin and sequence; when it came.
  private long[] entries = new long[0];

  /// Hashes of their places.
  private int[] encodedKeys = new int[0];

  /// Fingerprints of their values.
  private int[] values = new int[0];

  /// The latest entry of each bucket: the low half of its number, and above that a tag of its name.
  private long[] buckets = new long[0];

  /// Of each entry the low half of the number of the one before it in its bucket.
  private int[] earlier = new int[0];

  private int capacity;

  /// The number of the next entry.
  private long count;

  private long completeSinceNanos;

  /// The highest number that was overwritten of each caller that names its writes, those seen last
  /// at the end.
  private final LinkedHashMap<Long, Long> overwritten = new LinkedHashMap<>();

  /// Names that nobody has had, until their writes are carried out. Only looked up.
  private final Set<WriteName> found = new HashSet<>();

  /// The puts that markers have listed without their versions since [#replacedSinceNanos].
  private Frontier replaced = Frontier.EMPTY;

  private Frontier previouslyReplaced = Frontier.EMPTY;
  private long replacedSinceNanos = Long.MIN_VALUE;

  /// @param capacityMax the number of names at which the ring stops growing
  /// @param keptNanos as long as the oldest is younger, more room is taken
  /// @param mayBeRetried false for a used ID once its client has expired
  RecentWrites(int capacityMax, long keptNanos, Predicate<WriteName> mayBeRetried) {
    this.mayBeRetried = mayBeRetried;
    this.capacityMax = capacityMax;
    this.keptNanos = keptNanos;
  }

  /// Nothing is known of what came before.
  ///
  /// @param sinceNanos [Long#MIN_VALUE] when nothing can have come
  void begin(long sinceNanos) {
    completeSinceNanos = sinceNanos;
  }

  /// Whether a write is so young that it may be sent again; a walk brings many that are not.
  boolean isRecent(Version version, Now now) {
    return now.wallMillis() - version.time().millis() < keptNanos / 1_000_000;
  }

  /// What tells a value from others, with its kind and its time to live.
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
        || NameDots.covers(replaced, name)
        || NameDots.covers(previouslyReplaced, name);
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

  /// Whether a name may have been here and been overwritten: callers count upwards, so those above
  /// the highest of these are new.
  boolean mayHaveForgotten(WriteName name) {
    Long last = overwritten.get(name.client());
    return last != null && name.sequence() <= last && !Defect.TAKE_FORGOTTEN_FOR_NEW.isPlanted();
  }

  /// What is known of the writes of those who name them, by their ids.
  ///
  /// @param seen only these dots have taken effect
  /// @param countMax so many of the latest are told; the others count as forgotten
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

  /// All others have said that a write of this name never came: it is carried out next.
  void isNew(WriteName name) {
    if (name.isOfCaller()) {
      found.add(name);
      if (found.size() > FOUND_COUNT_MAX) {
        found.clear();
      }
    }
  }

  /// Whether that was found out of a write that comes now.
  boolean takeNew(WriteName name) {
    return found.remove(name);
  }

  /// The latest dot that the operation was given in a place; null if it is not remembered.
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

  /// Whether an operation of this name wrote something else there.
  boolean isOfAnother(WriteName name, Bytes encodedKey, int value) {
    return slotOf(name, encodedKey, slot -> values[slot] != ANY_VALUE && values[slot] != value)
        >= 0;
  }

  /// Returns whether an application's operation ID is remembered only for other keys.
  boolean isOfAnotherKey(WriteName name, Bytes encodedKey) {
    return name.isOfCaller() && slotOf(name, null, _ -> true) >= 0 && slotOf(name, encodedKey) < 0;
  }

  /// Whether an operation of this name wrote this there.
  boolean isOf(WriteName name, Bytes encodedKey, int value) {
    return slotOf(name, encodedKey, slot -> values[slot] == value) >= 0;
  }

  /// The attempt at a write that was noted with this dot came to nothing.
  void forget(WriteName name, Bytes encodedKey, Dot dot) {
    int slot = slotOf(name, encodedKey, each -> isOf(each * FIELDS, dot));
    if (slot >= 0) {
      entries[slot * FIELDS] = FORGOTTEN;
    }
  }

  /// Where its latest entry is; -1 if there is none.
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

  /// How many entries are as late as this one or later. In a chain that rises, up to its end.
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

  /// The next entry, which is written, becomes the latest of its bucket.
  private void link() {
    int slot = slot(count);
    long mixed = mix(entries[slot * FIELDS], entries[slot * FIELDS + 1]);
    int bucket = bucket(mixed);
    earlier[slot] = (int) buckets[bucket];
    buckets[bucket] = mixed >>> 32 << 32 | (count & 0xffff_ffffL);
    count++;
  }
}
