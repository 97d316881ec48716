package dev.gamut.base;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// A set of dots, by origin, in ranges: what a replica has seen, or what a writer had. The *base*
/// of an origin is the range that begins with its first dot; ranges behind a gap say nothing about
/// the gap, and only the base counts as "nothing missing". Immutable.
///
/// `origins varint · (origin varint · ranges varint · (gap varint · length varint)*)*`, origins
/// rising; a gap counts the dots that are missing before a range, a length those in it.
public final class Frontier {
  public static final Frontier EMPTY = new Frontier(new long[0], new long[0][]);

  private final long[] origins;

  /// Of each origin: first and last of every range, rising and with a gap between ranges.
  private final long[][] ranges;

  private Frontier(long[] origins, long[][] ranges) {
    this.origins = origins;
    this.ranges = ranges;
  }

  public static Frontier of(Dot dot) {
    return ofRange(dot.origin(), dot.sequence(), dot.sequence());
  }

  /// Every dot of an origin from `first` to `last`, both of them included.
  public static Frontier ofRange(long origin, long first, long last) {
    Invariant.require(first >= 1 && first <= last, "no range of dots: %d to %d", first, last);
    return new Frontier(new long[] {origin}, new long[][] {{first, last}});
  }

  /// Returns the dots of one origin that a bit set lists: bit `n` stands for sequence `n + 1`.
  public static Frontier ofBits(long origin, BitSet bits) {
    if (bits.isEmpty()) {
      return EMPTY;
    }
    long[] bounds = new long[2 * bits.cardinality()];
    int count = 0;
    int first = bits.nextSetBit(0);
    while (first >= 0) {
      int end = bits.nextClearBit(first);
      bounds[count++] = first + 1L;
      bounds[count++] = end;
      first = bits.nextSetBit(end);
    }
    return new Frontier(new long[] {origin}, new long[][] {Arrays.copyOf(bounds, count)});
  }

  public boolean isEmpty() {
    return origins.length == 0;
  }

  public int originCount() {
    return origins.length;
  }

  public long origin(int index) {
    return origins[index];
  }

  /// How many dots this holds.
  public long dotCount() {
    long count = 0;
    for (int i = 0; i < origins.length; i++) {
      count += dotCount(i);
    }
    return count;
  }

  /// Returns the number of dots of the origin at an index.
  public long dotCount(int index) {
    long count = 0;
    for (int i = 0; i < ranges[index].length; i += 2) {
      count += ranges[index][i + 1] - ranges[index][i] + 1;
    }
    return count;
  }

  /// Returns the dots of the origins from `first` to `last`, including both.
  public Frontier ofOrigins(long first, long last) {
    int from = Arrays.binarySearch(origins, first);
    int to = Arrays.binarySearch(origins, last);
    from = from < 0 ? -from - 1 : from;
    to = to < 0 ? -to - 1 : to + 1;
    return from >= to
        ? EMPTY
        : new Frontier(Arrays.copyOfRange(origins, from, to), Arrays.copyOfRange(ranges, from, to));
  }

  /// Hears of each range of dots.
  public interface RangeVisitor {
    void range(long origin, long first, long last);
  }

  /// Visits every range, by origin and then rising.
  public void forEach(RangeVisitor visitor) {
    for (int o = 0; o < origins.length; o++) {
      for (int i = 0; i < ranges[o].length; i += 2) {
        visitor.range(origins[o], ranges[o][i], ranges[o][i + 1]);
      }
    }
  }

  public boolean covers(Dot dot) {
    return covers(dot.origin(), dot.sequence());
  }

  public boolean covers(long origin, long sequence) {
    long[] of = rangesOf(origin);
    return of != null && DotRanges.covers(of, sequence);
  }

  /// Up to which sequence nothing of an origin is missing; 0 for none.
  public long base(long origin) {
    long[] of = rangesOf(origin);
    return of != null && of[0] == 1 ? of[1] : 0;
  }

  /// The highest sequence of an origin that is in here; 0 for none.
  public long last(long origin) {
    long[] of = rangesOf(origin);
    return of == null ? 0 : of[of.length - 1];
  }

  private long @Nullable [] rangesOf(long origin) {
    int index = Arrays.binarySearch(origins, origin);
    return index < 0 ? null : ranges[index];
  }

  /// The bases alone.
  public Frontier bases() {
    if (hasNoGap()) {
      return this;
    }
    Builder bases = new Builder(origins.length);
    for (int i = 0; i < origins.length; i++) {
      if (ranges[i][0] == 1) {
        boolean whole = ranges[i].length == 2;
        bases.add(origins[i], whole ? ranges[i] : Arrays.copyOf(ranges[i], 2));
      }
    }
    return bases.build();
  }

  /// The same of each origin in two ranges at most: its base, and its last dot.
  public Frontier ends() {
    if (hasNoGap()) {
      return this;
    }
    Builder ends = new Builder(origins.length);
    for (int i = 0; i < origins.length; i++) {
      long[] of = ranges[i];
      long last = of[of.length - 1];
      long[] behindGap = {last, last};
      long[] behindBase = {1, of[1], last, last};
      ends.add(origins[i], of[0] > 1 ? behindGap : of.length == 2 ? of : behindBase);
    }
    return ends.build();
  }

  /// Returns the number of ranges that are not bases.
  public int gapCount() {
    int count = 0;
    for (long[] of : ranges) {
      count += of.length / 2 - (of[0] == 1 ? 1 : 0);
    }
    return count;
  }

  /// Returns every dot up to the last one of each origin.
  public Frontier withoutGaps() {
    Builder all = new Builder(origins.length);
    for (int i = 0; i < origins.length; i++) {
      all.add(origins[i], new long[] {1, ranges[i][ranges[i].length - 1]});
    }
    return all.build();
  }

  /// Returns the new dots among `dots` that can be joined to this frontier while adding at most
  /// `newRangesMax` ranges per origin: those that extend a range, and the lowest of the others.
  public Frontier extension(Frontier dots, int newRangesMax) {
    Frontier added = dots.minus(this);
    Builder extension = new Builder(added.origins.length);
    for (int o = 0; o < added.origins.length; o++) {
      long origin = added.origins[o];
      long[] of = added.ranges[o];
      long[] kept = new long[of.length];
      int size = 0;
      int newRanges = 0;
      for (int i = 0; i < of.length; i += 2) {
        boolean adjoins = of[i] == 1 || covers(origin, of[i] - 1) || covers(origin, of[i + 1] + 1);
        if (adjoins || newRanges++ < newRangesMax) {
          kept[size++] = of[i];
          kept[size++] = of[i + 1];
        }
      }
      if (size > 0) {
        extension.add(origin, Arrays.copyOf(kept, size));
      }
    }
    return extension.build();
  }

  /// Whether nothing is missing here up to the last dot that another has of each origin.
  public boolean reaches(Frontier other) {
    for (int i = 0; i < other.origins.length; i++) {
      if (base(other.origins[i]) < other.last(other.origins[i])) {
        return false;
      }
    }
    return true;
  }

  /// What a replica has seen is mostly so: nothing is missing before anything.
  private boolean hasNoGap() {
    for (long[] of : ranges) {
      if (of.length != 2 || of[0] != 1) {
        return false;
      }
    }
    return true;
  }

  /// Collects the ranges of origins, which must be added in ascending order.
  private static final class Builder {
    private final long[] origins;
    private final long[][] ranges;
    private int count;

    Builder(int capacity) {
      origins = new long[capacity];
      ranges = new long[capacity][];
    }

    void add(long origin, long[] of) {
      origins[count] = origin;
      ranges[count++] = of;
    }

    Frontier build() {
      return count == 0
          ? EMPTY
          : new Frontier(Arrays.copyOf(origins, count), Arrays.copyOf(ranges, count));
    }
  }

  /// This and one dot more.
  public Frontier with(Dot dot) {
    int index = Arrays.binarySearch(origins, dot.origin());
    if (index < 0) {
      return join(of(dot));
    }
    long[] of = ranges[index];
    if (DotRanges.covers(of, dot.sequence())) {
      return this;
    }
    long[][] changed = ranges.clone();
    if (of.length == 2 && of[1] + 1 == dot.sequence()) {
      changed[index] = new long[] {of[0], dot.sequence()};
    } else {
      changed[index] = DotRanges.joined(of, new long[] {dot.sequence(), dot.sequence()});
    }
    return new Frontier(origins, changed);
  }

  /// The dots of both.
  public Frontier join(Frontier other) {
    if (other.isEmpty()) {
      return this;
    }
    if (isEmpty()) {
      return other;
    }
    // Mostly one of the two has seen all that the other has.
    if (coversAll(other)) {
      return this;
    }
    if (other.coversAll(this)) {
      return other;
    }
    Builder joined = new Builder(origins.length + other.origins.length);
    int a = 0;
    int b = 0;
    while (a < origins.length || b < other.origins.length) {
      if (b == other.origins.length || (a < origins.length && origins[a] < other.origins[b])) {
        joined.add(origins[a], ranges[a]);
        a++;
      } else if (a == origins.length || other.origins[b] < origins[a]) {
        joined.add(other.origins[b], other.ranges[b]);
        b++;
      } else {
        joined.add(origins[a], DotRanges.joined(ranges[a], other.ranges[b]));
        a++;
        b++;
      }
    }
    return joined.build();
  }

  /// The dots that are here and not there.
  public Frontier minus(Frontier other) {
    if (other.coversAll(this)) {
      return EMPTY;
    }
    Builder rest = new Builder(origins.length);
    for (int i = 0; i < origins.length; i++) {
      long[] there = other.rangesOf(origins[i]);
      long[] left = there == null ? ranges[i] : DotRanges.minus(ranges[i], there);
      if (left.length > 0) {
        rest.add(origins[i], left);
      }
    }
    return rest.build();
  }

  /// The dots of both sets that are in both.
  public Frontier meet(Frontier other) {
    return minus(minus(other));
  }

  /// Returns whether the two frontiers have a dot in common.
  public boolean intersects(Frontier other) {
    for (int i = 0; i < origins.length; i++) {
      long[] there = other.rangesOf(origins[i]);
      if (there != null && DotRanges.intersect(ranges[i], there)) {
        return true;
      }
    }
    return false;
  }

  public boolean coversAll(Frontier other) {
    for (int i = 0; i < other.origins.length; i++) {
      long[] here = rangesOf(other.origins[i]);
      if (here == null || !DotRanges.coversAll(here, other.ranges[i])) {
        return false;
      }
    }
    return true;
  }

  public void write(ByteWriter out) {
    out.varint(origins.length);
    for (int o = 0; o < origins.length; o++) {
      out.varint(origins[o]).varint(ranges[o].length / 2);
      long behind = 0;
      for (int i = 0; i < ranges[o].length; i += 2) {
        long first = ranges[o][i];
        out.varint(first - 1 - behind).varint(ranges[o][i + 1] - first);
        behind = ranges[o][i + 1];
      }
    }
  }

  public static Frontier read(ByteReader in) throws MalformedException {
    int count = in.count(4);
    long[] origins = new long[count];
    long[][] ranges = new long[count][];
    for (int i = 0; i < count; i++) {
      origins[i] = in.varint();
      if (i > 0 && origins[i] <= origins[i - 1]) {
        throw new MalformedException("origins of dots do not rise");
      }
      ranges[i] = DotRanges.read(in);
    }
    return count == 0 ? EMPTY : new Frontier(origins, ranges);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Frontier that
        && Arrays.equals(origins, that.origins)
        && Arrays.deepEquals(ranges, that.ranges);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(origins) + Arrays.deepHashCode(ranges);
  }

  /// `2:1-7,9 5:1-3`.
  @Override
  public String toString() {
    StringBuilder out = new StringBuilder();
    for (int o = 0; o < origins.length; o++) {
      out.append(o == 0 ? "" : " ").append(origins[o]);
      for (int i = 0; i < ranges[o].length; i += 2) {
        out.append(i == 0 ? ':' : ',').append(ranges[o][i]);
        if (ranges[o][i + 1] > ranges[o][i]) {
          out.append('-').append(ranges[o][i + 1]);
        }
      }
    }
    return out.toString();
  }
}
