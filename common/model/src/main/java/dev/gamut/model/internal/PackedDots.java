package dev.gamut.model.internal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;

/// A set of dots that is searched without being decoded. Evenly spaced dots take constant space,
/// and others typically one byte each. Internal. Immutable.
///
///     set    (origin − previous origin varint · first varint · last − first varint · steps bytes)…
///     steps  (step varint | 0 · count varint · step varint)…, from each sequence to the next
public record PackedDots(Bytes bytes) {
  /// The number of equal steps from which their count is shorter.
  private static final int RUN_MIN = 4;

  public static PackedDots of(Frontier dots) {
    ByteWriter out = new ByteWriter();
    for (int i = 0; i < dots.originCount(); i++) {
      long origin = dots.origin(i);
      Steps steps = new Steps();
      dots.ofOrigins(origin, origin).forEach(steps);
      steps.flush();
      out.varint(origin - (i == 0 ? 0 : dots.origin(i - 1)));
      out.varint(steps.lowest).varint(steps.highest - steps.lowest).bytes(steps.out.take());
    }
    return new PackedDots(out.take());
  }

  private static final class Steps implements Frontier.RangeVisitor {
    final ByteWriter out = new ByteWriter();
    long lowest;
    long highest;
    long step;
    long count;

    @Override
    public void range(long origin, long first, long last) {
      if (lowest == 0) {
        lowest = first;
      } else {
        add(first - highest, 1);
      }
      if (last > first) {
        add(1, last - first);
      }
      highest = last;
    }

    private void add(long next, long times) {
      if (next != step) {
        flush();
        step = next;
      }
      count += times;
    }

    /// A range is always a single run, which [#covers] relies on.
    void flush() {
      if (count >= RUN_MIN || (step == 1 && count > 1)) {
        out.u8(0).varint(count).varint(step);
      } else {
        for (int i = 0; i < count; i++) {
          out.varint(step);
        }
      }
      count = 0;
    }
  }

  /// Returns whether this set contains all the given dots.
  public boolean coversAll(Frontier dots) {
    boolean[] isCovered = {true};
    dots.forEach(
        (origin, first, last) -> isCovered[0] = isCovered[0] && covers(origin, first, last));
    return isCovered[0];
  }

  private boolean covers(long wanted, long first, long last) {
    try {
      ByteReader in = new ByteReader(bytes);
      for (long origin = 0; in.remaining() > 0 && origin <= wanted; ) {
        origin += in.varint();
        long lowest = in.varint();
        long highest = lowest + in.varint();
        Bytes steps = in.bytes();
        if (origin == wanted) {
          return lowest <= first && last <= highest && reaches(steps, lowest, first, last);
        }
      }
      return false;
    } catch (MalformedException e) {
      throw new IllegalStateException("packed dots were not validated when they were read", e);
    }
  }

  private static boolean reaches(Bytes steps, long lowest, long first, long last)
      throws MalformedException {
    ByteReader in = new ByteReader(steps);
    for (long from = lowest; from < last; ) {
      long step = in.varint();
      long count = step == 0 ? in.varint() : 1;
      step = step == 0 ? in.varint() : step;
      if (from + count * step >= last) {
        return first == last ? (last - from) % step == 0 : step == 1 && from <= first;
      }
      from += count * step;
    }
    return true;
  }

  /// Checks that the origins rise, and that the steps of each lead to its last sequence.
  public void validate() throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    for (long origin = 0; in.remaining() > 0; ) {
      long next = origin + in.varint();
      long lowest = in.varint();
      long left = in.varint();
      boolean isValid = next > origin && lowest > 0 && left >= 0 && lowest + left > 0;
      for (ByteReader steps = new ByteReader(in.bytes()); isValid && steps.remaining() > 0; ) {
        long step = steps.varint();
        long count = step == 0 ? steps.varint() : 1;
        step = step == 0 ? steps.varint() : step;
        isValid = step > 0 && count > 0 && (count == 1 ? step <= left : count <= left / step);
        left -= count * step;
      }
      if (!isValid || left != 0) {
        throw new MalformedException("invalid packed dots");
      }
      origin = next;
    }
  }
}
