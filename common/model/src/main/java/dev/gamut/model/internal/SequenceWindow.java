package dev.gamut.model.internal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// The sequence numbers that a client may have used: exact above a floor, and a summary up to it.
/// Only [#limited] and [#summarizedTo] raise the floor. Immutable.
///
/// A window is the union of its [#parts], each of which is small, so that it can be stored and sent
/// incrementally.
///
/// The windows of several clients are encoded in varints:
///
///     count · (client · floor · count · (first − previous last · last − first)… · exact frontier)…
///
/// @param summary ascending ranges that contain every used number up to the floor
/// @param exact the numbers above the floor, in blocks: `n` is the dot `n % 1024 + 1` of the origin
///   `n / 1024`
public record SequenceWindow(long floor, List<Range> summary, Frontier exact) {
  /// The distance from the highest number within which a window always stays exact.
  public static final int RECENT = 4_096;

  /// The part that holds the floor and the summary.
  public static final long SUMMARY = -1;

  public static final SequenceWindow EMPTY = new SequenceWindow(0, List.of(), Frontier.EMPTY);

  /// As many as the outcomes that a partition of an ordered table stores for a client.
  private static final Limit EXACT_COUNT_MAX = new Limit("client.exact-numbers", 65_536, 1, 64);

  /// Covers threads that take their numbers from separate ranges.
  private static final int SUMMARY_RANGES_MAX = 65;

  private static final int BLOCK = 1_024;

  /// A range of numbers, including both ends.
  public record Range(long first, long last) {}

  public SequenceWindow {
    summary = List.copyOf(summary);
  }

  /// Returns the window of one number.
  public static SequenceWindow of(long sequence) {
    long dot = sequence % BLOCK + 1;
    return sequence < 1
        ? EMPTY
        : new SequenceWindow(0, List.of(), Frontier.ofRange(sequence / BLOCK, dot, dot));
  }

  /// Returns the first number of the block that contains a number.
  public static long blockStart(long sequence) {
    return sequence - sequence % BLOCK;
  }

  /// Returns the window of positive numbers in one block, given as offsets from its [#blockStart].
  public static SequenceWindow ofBlock(long start, BitSet offsets) {
    return new SequenceWindow(0, List.of(), Frontier.ofBits(start / BLOCK, offsets));
  }

  /// Returns the window of all numbers below the given one, none of which is exact.
  public static SequenceWindow below(long sequence) {
    return upTo(sequence - 1);
  }

  private static SequenceWindow upTo(long last) {
    return last < 1 ? EMPTY : new SequenceWindow(last, List.of(new Range(1, last)), Frontier.EMPTY);
  }

  /// Returns the union of any number of windows.
  public static SequenceWindow unionOf(List<SequenceWindow> windows) {
    int count = windows.size();
    if (count < 2) {
      return count == 0 ? EMPTY : windows.getFirst();
    }
    return unionOf(windows.subList(0, count / 2)).union(unionOf(windows.subList(count / 2, count)));
  }

  /// Returns the window of all numbers up to the highest.
  public SequenceWindow filled() {
    return upTo(highest());
  }

  /// Returns the highest exact number, or the floor if there is none.
  public long highest() {
    if (exact.isEmpty()) {
      return floor;
    }
    long block = exact.origin(exact.originCount() - 1);
    return block * BLOCK + (exact.last(block) - 1);
  }

  /// Returns whether a number may have been used.
  public boolean contains(long sequence) {
    return containsExactly(sequence)
        || (sequence <= floor
            && summary.stream().anyMatch(each -> each.first <= sequence && sequence <= each.last));
  }

  /// Returns whether a number was certainly used.
  public boolean containsExactly(long sequence) {
    return exact.covers(sequence / BLOCK, sequence % BLOCK + 1);
  }

  public boolean containsAll(SequenceWindow other) {
    return other.without(this).equals(EMPTY);
  }

  public SequenceWindow union(SequenceWindow other) {
    long higher = Math.max(floor, other.floor);
    SequenceWindow left = summarizedTo(higher);
    SequenceWindow right = other.summarizedTo(higher);
    return new SequenceWindow(
        higher, joined(left.summary, right.summary), left.exact.join(right.exact));
  }

  /// Returns the union, which is [#limited] whenever it gains a block.
  public SequenceWindow union(SequenceWindow other, long lowestUnfinished) {
    SequenceWindow all = union(other);
    return all.exact.originCount() > exact.originCount() ? all.limited(lowestUnfinished) : all;
  }

  /// Returns what this window adds to another.
  public SequenceWindow without(SequenceWindow other) {
    SequenceWindow own = summarizedTo(other.floor);
    Frontier added = own.exact.minus(other.exact);
    return own.floor == other.floor && joined(other.summary, own.summary).equals(other.summary)
        ? new SequenceWindow(0, List.of(), added)
        : new SequenceWindow(own.floor, own.summary, added);
  }

  /// Summarizes the numbers that are not [#RECENT], and are either finished or below too many
  /// others.
  ///
  /// @param lowestUnfinished as the client has declared it, or 1
  public SequenceWindow limited(long lowestUnfinished) {
    long firstBlock = lowestUnfinished / BLOCK;
    int index = exact.originCount();
    long count = 0;
    while (index > 0 && !EXACT_COUNT_MAX.isReachedBy(count)) {
      count += exact.dotCount(--index);
    }
    firstBlock = index > 0 ? Math.max(firstBlock, exact.origin(index)) : firstBlock;
    return summarizedTo(Math.min(firstBlock, (highest() - RECENT) / BLOCK) * BLOCK - 1);
  }

  /// Returns this window with a floor of at least `last`.
  public SequenceWindow summarizedTo(long last) {
    if (last <= floor) {
      return this;
    }
    long block = last / BLOCK;
    Frontier lower = Frontier.ofRange(block, 1, last % BLOCK + 1);
    Frontier boundary = exact.ofOrigins(block, block);
    List<Range> added = ranges(exact.ofOrigins(0, block - 1).join(boundary.meet(lower)));
    return new SequenceWindow(
        last,
        joined(summary, added),
        exact.ofOrigins(block + 1, Long.MAX_VALUE).join(boundary.minus(lower)));
  }

  /// Returns the exact numbers in ascending order.
  public List<Range> exactRanges() {
    return ranges(exact);
  }

  private static List<Range> ranges(Frontier blocks) {
    List<Range> ranges = new ArrayList<>();
    blocks.forEach(
        (block, first, last) ->
            ranges.add(new Range(block * BLOCK + (first - 1), block * BLOCK + (last - 1))));
    return ranges;
  }

  /// Joins a summary and other ranges, and closes all gaps but the longest.
  private static List<Range> joined(List<Range> summary, List<Range> added) {
    if (added.isEmpty()) {
      return summary;
    }
    List<Range> all = new ArrayList<>(summary);
    all.addAll(added);
    all.sort(Comparator.comparingLong(Range::first));
    List<Range> gaps = new ArrayList<>();
    long last = all.getFirst().last;
    for (Range each : all) {
      if (each.first - 1 > last) {
        gaps.add(new Range(last + 1, each.first - 1));
      }
      last = Math.max(last, each.last);
    }
    gaps.sort(Comparator.comparingLong(gap -> gap.last - gap.first));
    gaps.subList(0, Math.max(0, gaps.size() + 1 - SUMMARY_RANGES_MAX)).clear();
    gaps.sort(Comparator.comparingLong(Range::first));
    List<Range> ranges = new ArrayList<>();
    long first = all.getFirst().first;
    for (Range gap : gaps) {
      ranges.add(new Range(first, gap.first - 1));
      first = gap.last + 1;
    }
    ranges.add(new Range(first, last));
    return ranges;
  }

  /// Returns the parts that are not empty: the [#SUMMARY], and then the blocks in ascending order.
  public List<Long> parts() {
    return IntStream.range(floor > 0 ? -1 : 0, exact.originCount())
        .mapToObj(index -> index < 0 ? SUMMARY : exact.origin(index))
        .toList();
  }

  /// Returns one of the [#parts], or an empty window.
  public SequenceWindow part(long part) {
    return part == SUMMARY
        ? new SequenceWindow(floor, summary, Frontier.EMPTY)
        : new SequenceWindow(0, List.of(), exact.ofOrigins(part, part));
  }

  /// Returns the first parts, up to the one that reaches a size.
  public SequenceWindow head(int sizeBytes) {
    int size = 0;
    for (long part : parts()) {
      size += part(part).sizeBytes();
      if (size >= sizeBytes) {
        return new SequenceWindow(floor, summary, exact.ofOrigins(0, part));
      }
    }
    return this;
  }

  /// Returns the serialized size, including a client ID of typical size.
  public int sizeBytes() {
    ByteWriter out = new ByteWriter();
    writeTo(out);
    return Integer.BYTES + out.size();
  }

  /// Writes windows by client ID: `count varint · (client varint · floor varint · count varint ·
  /// (distance varint · span varint)… · exact)…`.
  public static void write(Map<Long, SequenceWindow> clients, ByteWriter out) {
    out.varint(clients.size());
    clients.forEach((client, each) -> each.writeTo(out.varint(client)));
  }

  private void writeTo(ByteWriter out) {
    out.varint(floor).varint(summary.size());
    long previous = 0;
    for (Range range : summary) {
      out.varint(range.first - previous).varint(range.last - range.first);
      previous = range.last;
    }
    exact.write(out);
  }

  public static SortedMap<Long, SequenceWindow> read(ByteReader in) throws MalformedException {
    SortedMap<Long, SequenceWindow> clients = new TreeMap<>();
    for (int left = in.count(4); left > 0; left--) {
      long client = in.varint();
      long floor = in.varint();
      SequenceWindow window = new SequenceWindow(floor, readSummary(in, floor), Frontier.read(in));
      if (floor < 0 || !window.hasValidBlocks()) {
        throw new MalformedException("an invalid window of sequence numbers");
      }
      clients.put(client, window);
    }
    return clients;
  }

  private boolean hasValidBlocks() {
    return IntStream.range(0, exact.originCount())
            .mapToLong(exact::origin)
            .allMatch(
                block ->
                    block >= floor / BLOCK
                        && block <= Long.MAX_VALUE / BLOCK
                        && exact.last(block) <= BLOCK)
        && !exact.intersects(Frontier.ofRange(floor / BLOCK, 1, floor % BLOCK + 1));
  }

  private static List<Range> readSummary(ByteReader in, long floor) throws MalformedException {
    List<Range> ranges = new ArrayList<>();
    long previous = 0;
    for (int left = in.count(2); left > 0; left--) {
      long first = previous + in.varint();
      long last = first + in.varint();
      boolean isApart = first > previous && (previous == 0 || first - 1 > previous);
      if (left > SUMMARY_RANGES_MAX || !isApart || last < first || last > floor) {
        throw new MalformedException("an invalid range in a window of sequence numbers");
      }
      ranges.add(new Range(first, last));
      previous = last;
    }
    return ranges;
  }
}
