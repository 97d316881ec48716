package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// How much of a partition a session has seen: of each origin the highest sequence. A replica that
/// has all writes up to there shows the session nothing older than it has seen. Where one log keeps
/// the partition that is one origin, and the sequence is an index of the log. Immutable.
///
/// @param dots one of each origin, in the order of the origins
public record SessionMark(List<Dot> dots) {
  /// Nothing was seen yet.
  public static final SessionMark NONE = new SessionMark(List.of());

  public SessionMark {
    dots = List.copyOf(dots);
  }

  public static SessionMark of(long origin, long sequence) {
    return sequence == 0 ? NONE : new SessionMark(List.of(new Dot(origin, sequence)));
  }

  public boolean isEmpty() {
    return dots.isEmpty();
  }

  /// What was seen of one origin; 0 for nothing.
  public long sequenceOf(long origin) {
    for (Dot dot : dots) {
      if (dot.origin() == origin) {
        return dot.sequence();
      }
    }
    return 0;
  }

  /// What both have seen.
  public SessionMark and(Dot seen) {
    if (seen.sequence() <= sequenceOf(seen.origin())) {
      return this;
    }
    List<Dot> joined = new ArrayList<>(dots.size() + 1);
    boolean isPlaced = false;
    for (Dot dot : dots) {
      if (!isPlaced && dot.origin() >= seen.origin()) {
        joined.add(seen);
        isPlaced = true;
      }
      if (dot.origin() != seen.origin()) {
        joined.add(dot);
      }
    }
    if (!isPlaced) {
      joined.add(seen);
    }
    return new SessionMark(joined);
  }

  /// What both have seen.
  public SessionMark and(SessionMark other) {
    SessionMark joined = this;
    for (Dot dot : other.dots) {
      joined = joined.and(dot);
    }
    return joined;
  }

  /// Returns the dots that satisfy a condition.
  public SessionMark filter(Predicate<Dot> condition) {
    return new SessionMark(dots.stream().filter(condition).toList());
  }

  /// `count varint · (origin varint · sequence varint)…`.
  public void write(ByteWriter out) {
    out.list(dots, dot -> out.varint(dot.origin()).varint(dot.sequence()));
  }

  public static SessionMark read(ByteReader in) throws MalformedException {
    int count = in.count(2);
    List<Dot> dots = new ArrayList<>(count);
    long last = 0;
    for (int i = 0; i < count; i++) {
      long origin = in.varint();
      long sequence = in.varint();
      if (origin <= last || sequence <= 0) {
        throw new MalformedException("a session has seen " + sequence + " of origin " + origin);
      }
      last = origin;
      dots.add(new Dot(origin, sequence));
    }
    return new SessionMark(dots);
  }
}
