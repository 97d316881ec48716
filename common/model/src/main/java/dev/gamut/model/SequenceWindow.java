package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The sequence numbers that a client may have used. The [#SIZE] numbers up to the highest are
/// exact, because concurrent writes arrive out of order. Lower ones count as used, except in the
/// [#GAPS_MAX] longest ranges that were skipped. Immutable.
///
/// @param used bit `i`, in two's complement, is set if the number `highest - i` was used
/// @param gaps the unused ranges below those bits, in ascending order
public record SequenceWindow(long highest, BigInteger used, List<Gap> gaps) {
  /// Covers several batches of the maximum size.
  public static final int SIZE = 4_096;

  /// Covers delayed batches, and threads that take their numbers from separate ranges.
  public static final int GAPS_MAX = 64;

  public static final SequenceWindow EMPTY = new SequenceWindow(0, BigInteger.ZERO, List.of());

  /// The typical size of a client ID, a number and a length.
  private static final int HEADER_BYTES = 12;

  private static final int GAP_BYTES = 4;

  /// A range of unused numbers, including both ends.
  public record Gap(long first, long last) {
    long span() {
      return last - first;
    }
  }

  /// Replaces the bits outside the window with copies of its oldest bit, which take no space.
  public SequenceWindow {
    gaps = List.copyOf(gaps);
    int width = (int) Math.min(highest, SIZE);
    if (width > 0 && used.bitLength() >= width) {
      BigInteger outside = BigInteger.valueOf(-1).shiftLeft(width);
      used = used.testBit(width - 1) ? used.or(outside) : used.andNot(outside);
    }
  }

  /// Returns the window of one number.
  public static SequenceWindow of(long sequence) {
    return new SequenceWindow(
        sequence,
        BigInteger.ONE,
        sequence > SIZE ? List.of(new Gap(1, sequence - SIZE)) : List.of());
  }

  /// Returns the window of all numbers below the given one.
  public static SequenceWindow below(long sequence) {
    return sequence <= 1
        ? EMPTY
        : new SequenceWindow(sequence - 1, BigInteger.valueOf(-1), List.of());
  }

  /// Returns the window of all numbers up to the highest.
  public SequenceWindow filled() {
    return highest == 0 ? EMPTY : new SequenceWindow(highest, BigInteger.valueOf(-1), List.of());
  }

  public boolean contains(long sequence) {
    long behind = highest - sequence;
    return behind >= SIZE
        ? gaps.stream().noneMatch(gap -> gap.first <= sequence && sequence <= gap.last)
        : behind >= 0 && used.testBit((int) behind);
  }

  public boolean containsAll(SequenceWindow other) {
    return union(other).equals(this);
  }

  public SequenceWindow union(SequenceWindow other) {
    long behind = highest - other.highest;
    if (behind < 0) {
      return other.union(this);
    }
    return new SequenceWindow(
        highest,
        behind >= SIZE ? used : used.or(other.used.shiftLeft((int) behind)),
        gaps.isEmpty() ? gaps : longestCommon(gaps, other.gapsUpTo(highest - SIZE)));
  }

  /// Returns the unused ranges up to a number that is not below any of the gaps.
  private List<Gap> gapsUpTo(long limit) {
    List<Gap> all = new ArrayList<>(gaps);
    long end = Math.min(limit, highest);
    long first = Math.max(1, highest - SIZE + 1);
    for (long number = first; number <= end; number++) {
      if (used.testBit((int) (highest - number))) {
        append(all, first, number - 1);
        first = number + 1;
      }
    }
    append(all, first, limit);
    return all;
  }

  private static void append(List<Gap> gaps, long first, long last) {
    if (first <= last) {
      boolean adjoins = !gaps.isEmpty() && gaps.getLast().last == first - 1;
      gaps.add(new Gap(adjoins ? gaps.removeLast().first : first, last));
    }
  }

  private static List<Gap> longestCommon(List<Gap> left, List<Gap> right) {
    List<Gap> common = new ArrayList<>(GAPS_MAX + 1);
    int i = 0;
    int j = 0;
    while (i < left.size() && j < right.size()) {
      Gap one = left.get(i);
      Gap other = right.get(j);
      append(common, Math.max(one.first, other.first), Math.min(one.last, other.last));
      if (common.size() > GAPS_MAX) {
        common.remove(Collections.min(common, Comparator.comparingLong(Gap::span)));
      }
      i += one.last <= other.last ? 1 : 0;
      j += other.last <= one.last ? 1 : 0;
    }
    return common;
  }

  /// Returns the approximate serialized size, including a client ID.
  public int sizeBytes() {
    return HEADER_BYTES + used.bitLength() / Byte.SIZE + GAP_BYTES * gaps.size();
  }

  /// Writes windows by client id: `count varint · (client varint · highest varint · used bytes)…`.
  /// If `highest` exceeds [#SIZE], the gaps follow: `count varint · (distance varint · span
  /// varint)…`.
  public static void write(Map<Long, SequenceWindow> clients, ByteWriter out) {
    out.varint(clients.size());
    clients.forEach((client, each) -> each.writeTo(out.varint(client)));
  }

  private void writeTo(ByteWriter out) {
    out.varint(highest).bytes(Bytes.copyOf(used.toByteArray()));
    if (highest > SIZE) {
      out.varint(gaps.size());
      long previous = 0;
      for (Gap gap : gaps) {
        out.varint(gap.first - previous).varint(gap.span());
        previous = gap.last;
      }
    }
  }

  public static SortedMap<Long, SequenceWindow> read(ByteReader in) throws MalformedException {
    SortedMap<Long, SequenceWindow> clients = new TreeMap<>();
    for (int left = in.count(4); left > 0; left--) {
      long client = in.varint();
      long highest = in.varint();
      Bytes used = in.bytes();
      if (highest < 0 || used.isEmpty() || used.length() > SIZE / Byte.SIZE) {
        throw new MalformedException("an invalid window of sequence numbers");
      }
      clients.put(
          client,
          new SequenceWindow(
              highest, new BigInteger(used.toByteArray()), readGaps(in, highest - SIZE)));
    }
    return clients;
  }

  private static List<Gap> readGaps(ByteReader in, long limit) throws MalformedException {
    List<Gap> gaps = new ArrayList<>();
    long previous = 0;
    for (int left = limit > 0 ? in.count(2) : 0; left > 0; left--) {
      long first = previous + in.varint();
      long last = first + in.varint();
      if (left > GAPS_MAX || first <= previous || last < first || last > limit) {
        throw new MalformedException("an invalid gap in a window of sequence numbers");
      }
      gaps.add(new Gap(first, last));
      previous = last;
    }
    return gaps;
  }
}
