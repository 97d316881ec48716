package dev.gamut.model;

import dev.gamut.base.Dot;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes the dots that a session has inherited from a write in flight. They lapse if that write
/// is rejected. Internal.
///
/// Each has its own *attempt* number, and takes two entries of the inherited mark: origin 2^58 + 2
/// × attempt holds the dot's origin, and the next one holds its sequence.
public final class TentativeDots {
  private static final long FIRST = 1L << 58;

  private TentativeDots() {}

  /// Returns a mark with one dot, which is certain if the attempt is 0.
  public static SessionMark of(long attempt, Dot dot) {
    return attempt == 0
        ? SessionMark.NONE.and(dot)
        : SessionMark.of(FIRST + 2 * attempt, dot.origin())
            .and(new Dot(FIRST + 2 * attempt + 1, dot.sequence()));
  }

  /// Returns the tentative dots that no certain one implies, by attempt.
  public static SortedMap<Long, Dot> in(SessionMark mark) {
    SortedMap<Long, Dot> dots = new TreeMap<>();
    for (Dot entry : mark.dots()) {
      if (entry.origin() >= FIRST && entry.origin() % 2 == 0 && entry.sequence() < FIRST) {
        Dot dot = new Dot(entry.sequence(), mark.sequenceOf(entry.origin() + 1));
        if (dot.sequence() > mark.sequenceOf(dot.origin())) {
          dots.put((entry.origin() - FIRST) / 2, dot);
        }
      }
    }
    return dots;
  }

  /// Removes the certain dots from a mark.
  public static SessionMark only(SessionMark mark) {
    return mark.isEmpty() ? mark : mark.filter(dot -> dot.origin() >= FIRST);
  }

  /// Removes the tentative dots from a mark.
  public static SessionMark without(SessionMark mark) {
    return mark.filter(dot -> dot.origin() < FIRST);
  }

  /// Returns a mark in which all dots are certain.
  public static SessionMark assumed(SessionMark mark) {
    SessionMark all = without(mark);
    for (Dot dot : in(mark).values()) {
      all = all.and(dot);
    }
    return all;
  }
}
