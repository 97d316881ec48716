package dev.gamut.node.statemachine;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.SequenceWindow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongToIntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Holds the outcomes of one client's writes in a partition, so that its retries are recognized.
/// The outcomes are in two arrays sorted by sequence number, because nearly all are added at one
/// end and removed at the other.
///
/// The newest [#NEWEST_MAX] are stored in one record. The older ones are stored in chunks of
/// [#CHUNK] sequence numbers each.
final class ClientOutcomes {
  /// The maximum number of outcomes in the store record that holds a client's newest outcomes.
  static final Limit NEWEST_MAX = new Limit("state.newest-outcomes", 64, 1, 4);

  /// The number of consecutive sequence numbers that one stored chunk of older outcomes covers.
  static final int CHUNK = 64;

  /// The interval of log time at which expired clients are removed.
  static final Limit EXPIRY_MILLIS = new Limit("state.client-expiry-millis", 60_000, 100, 5_000);

  final long id;

  /// Whether this client's newest outcomes have changed since [DeduplicationTable] last saved them.
  /// The changed clients form a linked list through `changedBefore`.
  boolean isChanged;

  @Nullable ClientOutcomes changedBefore;

  private long lowestUnfinished;

  /// When the client's id expires, as the value of a [HybridTime].
  private long expires;

  private long[] numbers = new long[4];
  private @Nullable Outcome[] outcomes = new @Nullable Outcome[4];

  /// The range of array elements that hold outcomes, from `from` up to but excluding `to`.
  private int from;

  private int to;

  /// Identifies one store record of a client's outcomes. Each chunk covers a fixed range of write
  /// numbers.
  record Chunk(long client, long number) implements Comparable<Chunk> {
    @Override
    public int compareTo(Chunk other) {
      int order = Long.compare(client, other.client);
      return order != 0 ? order : Long.compare(number, other.number);
    }
  }

  ClientOutcomes(long id) {
    this.id = id;
  }

  int count() {
    return to - from;
  }

  long lowestUnfinished() {
    return lowestUnfinished;
  }

  SequenceWindow window() {
    return window(_ -> true);
  }

  private SequenceWindow window(Predicate<Outcome> wanted) {
    List<SequenceWindow> windows = new ArrayList<>();
    windows.add(SequenceWindow.below(lowestUnfinished));
    for (int i = from; i < to; i++) {
      if (wanted.test(requireNonNull(outcomes[i]))) {
        windows.add(SequenceWindow.of(numbers[i]));
      }
    }
    return SequenceWindow.unionOf(windows);
  }

  /// Returns the sequence numbers of the client's writes that have a stored outcome. It omits
  /// aborted transactions, and those that were only prepared ([Command#isUntimedPrepare]).
  SequenceWindow appliedWindow() {
    return window(
        outcome ->
            outcome instanceof Outcome.Applied applied
                ? !applied.version().time().equals(HybridTime.ZERO)
                : !(outcome instanceof Outcome.Aborted));
  }

  HybridTime expires() {
    return new HybridTime(expires);
  }

  /// Returns whether a client ID has expired. Its expiration time is compared with `grantedMillis`,
  /// the latest time at which any ID that has written here was granted. The IDs of the first
  /// releases do not contain their grant time, so they are compared with the log time, `now`,
  /// instead.
  static boolean isExpired(HybridTime expires, HybridTime now, long grantedMillis) {
    return OperationId.grantedMillis(expires) == 0
        ? expires.compareTo(now) <= 0
        : expires.millis() <= grantedMillis;
  }

  void expiresAt(HybridTime time) {
    if (time.compareTo(expires()) > 0) {
      expires = time.value();
    }
  }

  @Nullable Outcome find(long number) {
    int index = indexOf(number);
    return index < 0 ? null : outcomes[index];
  }

  /// Returns the index of a sequence number, or its insertion point as [Arrays#binarySearch] does.
  private int indexOf(long number) {
    return from == to || number > numbers[to - 1]
        ? -(to + 1)
        : Arrays.binarySearch(numbers, from, to, number);
  }

  /// Stores the outcome of the write with a sequence number.
  ///
  /// @param older receives a sequence number in each chunk of older outcomes that must be saved
  ///   again
  void put(long number, Outcome outcome, LongConsumer older) {
    int index = indexOf(number);
    if (index < 0) {
      index = insert(-(index + 1), number);
      outcomes[index] = outcome;
      int outside = Math.min(index, newest() - 1);
      if (outside >= from) {
        older.accept(numbers[outside]);
      }
    } else {
      outcomes[index] = outcome;
      if (index < newest()) {
        older.accept(number);
      }
    }
  }

  /// Removes the outcome of the write with a sequence number, if there is one.
  ///
  /// @param older receives a sequence number in each chunk of older outcomes that must be saved
  ///   again
  void remove(long number, LongConsumer older) {
    int index = indexOf(number);
    if (index < 0) {
      return;
    }
    int outside = Math.min(index, newest() - 1);
    if (outside >= from) {
      older.accept(numbers[outside]);
    }
    to--;
    System.arraycopy(numbers, index + 1, numbers, index, to - index);
    System.arraycopy(outcomes, index + 1, outcomes, index, to - index);
    outcomes[to] = null;
  }

  private int insert(int index, long number) {
    int at = index;
    if (to == numbers.length) {
      at -= ensureCapacity();
    }
    System.arraycopy(numbers, at, numbers, at + 1, to - at);
    System.arraycopy(outcomes, at, outcomes, at + 1, to - at);
    numbers[at] = number;
    to++;
    return at;
  }

  /// Makes space at the end of the arrays. Returns how far the elements moved toward the start.
  private int ensureCapacity() {
    int moved = from;
    int length = 2 * count() <= numbers.length ? numbers.length : 2 * numbers.length;
    long[] movedNumbers = length == numbers.length ? numbers : new long[length];
    @Nullable Outcome[] movedOutcomes =
        length == numbers.length ? outcomes : new @Nullable Outcome[length];
    System.arraycopy(numbers, from, movedNumbers, 0, count());
    System.arraycopy(outcomes, from, movedOutcomes, 0, count());
    to -= from;
    from = 0;
    numbers = movedNumbers;
    outcomes = movedOutcomes;
    Arrays.fill(outcomes, to, length, null);
    return moved;
  }

  /// Adds many outcomes in one pass, because each single insertion would move all newer ones.
  ///
  /// @param older receives a sequence number in each chunk of older outcomes that may have changed
  void merge(ClientOutcomes added, LongConsumer older) {
    eachOlder(older);
    long[] mergedNumbers = new long[count() + added.count() + 4];
    @Nullable Outcome[] mergedOutcomes = new @Nullable Outcome[mergedNumbers.length];
    int merged = 0;
    int next = added.from;
    for (int i = from; i < to || next < added.to; merged++) {
      boolean isAdded = i == to || (next < added.to && added.numbers[next] <= numbers[i]);
      if (isAdded && i < to && added.numbers[next] == numbers[i]) {
        i++;
      }
      mergedNumbers[merged] = isAdded ? added.numbers[next] : numbers[i];
      mergedOutcomes[merged] = isAdded ? added.outcomes[next++] : outcomes[i++];
    }
    numbers = mergedNumbers;
    outcomes = mergedOutcomes;
    from = 0;
    to = merged;
    eachOlder(older);
  }

  /// Returns the lowest sequence number among the newest `count` outcomes, or 0 if the client has
  /// at most `count` outcomes.
  long lowestOfNewest(int count) {
    return count() > count ? numbers[to - count] : 0;
  }

  /// Returns the array index of the first outcome that is stored in the record of newest outcomes.
  private int newest() {
    return Math.max(from, to - NEWEST_MAX.getInt());
  }

  /// Drops the outcomes of the client's writes below a sequence number. The client has reported
  /// those writes as finished, and will not retry them.
  void forgetBelow(long lowest, LongConsumer older) {
    if (lowest <= lowestUnfinished) {
      return;
    }
    lowestUnfinished = lowest;
    int newest = newest();
    while (from < to && numbers[from] < lowest) {
      if (from < newest) {
        older.accept(numbers[from]);
      }
      outcomes[from++] = null;
    }
  }

  /// Returns whether the client has a stored outcome with a sequence number below `lowest`.
  boolean isAnyBelow(long lowest) {
    return from < to && numbers[from] < lowest;
  }

  void eachOlder(LongConsumer older) {
    for (int i = from; i < newest(); i++) {
      older.accept(numbers[i]);
    }
  }

  Bytes encodeNewest() {
    ByteWriter out = new ByteWriter(32 + 32 * (to - newest()));
    out.u8(DeduplicationTable.FORMAT).i64(expires).varint(lowestUnfinished);
    write(out.varint(to - newest()), newest(), to, 0);
    return out.take();
  }

  /// Returns the number of wanted outcomes from the sequence number `first` up to but excluding
  /// `end`.
  int count(long first, long end, Predicate<Outcome> wanted) {
    int index = indexOf(first);
    int count = 0;
    for (int i = index < 0 ? -(index + 1) : index; i < to && numbers[i] < end; i++) {
      count += wanted.test(requireNonNull(outcomes[i])) ? 1 : 0;
    }
    return count;
  }

  /// Encodes outcomes for another partition, as `expires i64 · lowest unfinished LEB128 · count
  /// LEB128 · (number · fingerprint i32 · outcome)…`.
  ///
  /// @param first the lowest sequence number to write
  /// @return the sequence number at which to continue; 0 if no outcomes remain
  long write(
      ByteWriter out,
      long first,
      int countMax,
      Predicate<Outcome> wanted,
      LongToIntFunction fingerprint) {
    int index = indexOf(first);
    int start = index < 0 ? -(index + 1) : index;
    int end = start;
    int count = 0;
    while (end < to && count < countMax) {
      count += wanted.test(requireNonNull(outcomes[end++])) ? 1 : 0;
    }
    out.i64(expires).varint(lowestUnfinished).varint(count);
    long last = 0;
    for (int i = start; i < end; i++) {
      Outcome outcome = requireNonNull(outcomes[i]);
      if (wanted.test(outcome)) {
        outcome.write(out.varint(numbers[i] - last).i32(fingerprint.applyAsInt(numbers[i])));
        last = numbers[i];
      }
    }
    return end < to ? numbers[end] : 0;
  }

  /// Encodes the chunk of older outcomes that starts at a sequence number, or returns null if the
  /// chunk is empty.
  @Nullable Bytes encodeOlder(long first) {
    int start = indexOf(first);
    start = start < 0 ? -(start + 1) : start;
    int end = start;
    while (end < newest() && numbers[end] < first + CHUNK) {
      end++;
    }
    if (start == end) {
      return null;
    }
    ByteWriter out = new ByteWriter(16 + 32 * (end - start));
    write(out.u8(DeduplicationTable.FORMAT).varint(end - start), start, end, first);
    return out.take();
  }

  private void write(ByteWriter out, int start, int end, long first) {
    long last = first;
    for (int i = start; i < end; i++) {
      requireNonNull(outcomes[i]).write(out.varint(numbers[i] - last));
      last = numbers[i];
    }
  }

  void decodeNewest(ByteReader in) throws MalformedException {
    expires = in.i64();
    lowestUnfinished = in.varint();
    decodeOlder(0, in);
  }

  void decodeOlder(long first, ByteReader in) throws MalformedException {
    int count = in.count(2);
    long last = first;
    for (int i = 0; i < count; i++) {
      last += in.varint();
      put(last, Outcome.read(in), _ -> {});
    }
  }
}
