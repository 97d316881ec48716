package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The consistency level of a read, with optional fallbacks. Immutable.
///
/// A level is a chain of 1 to 8 *rungs*. The read uses the first rung that can be satisfied within
/// its timeout, and the [Receipt] reports which one that was. A read is rejected unless the table's
/// strategy supports every rung.
///
/// `Level.linearizable().within(Duration.ofMillis(50)).orElse(Level.eventual())`
public record Level(List<Rung> rungs) {
  /// The table's default level. The receipt reports the level that was delivered.
  public static final Level OF_TABLE = new Level(List.of(new Rung(Kind.OF_TABLE, 0, 0)));

  public static final Level LINEARIZABLE = new Level(List.of(new Rung(Kind.LINEARIZABLE, 0, 0)));
  private static final int RUNG_COUNT_MAX = 8;
  private static final String BOUNDED_BY = "bounded=";
  private static final Pattern TIME = Pattern.compile("(\\d{1,12})\\s*(ns|us|ms|s|m)");

  /// A hundred years: longer times do not fit where nanoseconds are counted.
  private static final Duration TIME_MAX = Duration.ofDays(36_500);

  /// The consistency guarantee of one rung. The codes are part of the wire format.
  public enum Kind {
    /// Returns the latest acknowledged write, see [Level#linearizable()].
    LINEARIZABLE,
    /// Bounded staleness, see [Level#bounded].
    BOUNDED,
    /// Causal consistency, see [Level#causal].
    CAUSAL,
    /// Read-your-writes and monotonic reads, see [Level#session].
    SESSION,
    /// Eventual consistency, see [Level#eventual].
    EVENTUAL,
    /// Returns the latest acknowledged write or a write in flight, like a regular register (Lamport
    /// 1986). The quorums of a leaderless table provide this level.
    REGULAR,
    /// The table's default: linearizable for a consensus table, and the guarantee of the read and
    /// write quorums for a leaderless table.
    OF_TABLE,
    /// Regular, and no later read returns an older value. Before an atomic read of a leaderless
    /// table returns, its result is durable on enough replicas that every atomic or regular read
    /// that starts afterward also sees it (Attiya, Bar-Noy, Dolev 1995).
    ATOMIC
  }

  /// One level in a fallback chain.
  ///
  /// @param stalenessNanos the maximum staleness of the result, for [Kind#BOUNDED]
  /// @param withinNanos how long to try before falling back to the next rung; 0 for an equal share
  ///   of the remaining time
  public record Rung(Kind kind, long stalenessNanos, long withinNanos) {
    public Rung {
      Invariant.requireGiven(kind, "kind");
    }

    /// Returns this rung in the syntax of [Level#parse].
    @Override
    public String toString() {
      String name = kind == Kind.OF_TABLE ? "table" : kind.name().toLowerCase(Locale.ROOT);
      name = kind == Kind.BOUNDED ? name + "=" + time(stalenessNanos) : name;
      return withinNanos == 0 ? name : name + "<" + time(withinNanos);
    }
  }

  public Level {
    rungs = Invariant.requireAllGiven(rungs, "rungs");
    Invariant.require(
        !rungs.isEmpty() && rungs.size() <= RUNG_COUNT_MAX,
        "a fallback chain must have 1 to 8 levels, not %d",
        rungs.size());
  }

  /// Returns the level that selects the table's default.
  public static Level ofTable() {
    return OF_TABLE;
  }

  /// Returns the level at which a read of a leaderless table sees the latest acknowledged write or
  /// a write in flight.
  public static Level regular() {
    return new Level(List.of(new Rung(Kind.REGULAR, 0, 0)));
  }

  /// Returns the level at which a read of a leaderless table is [regular][#regular] and no later
  /// atomic or regular read returns an older value.
  public static Level atomic() {
    return new Level(List.of(new Rung(Kind.ATOMIC, 0, 0)));
  }

  /// Returns the level at which a read sees the latest acknowledged write, as if there were a
  /// single replica. Every strategy except multi-leader supports it.
  public static Level linearizable() {
    return LINEARIZABLE;
  }

  /// Returns the level at which the nearest replica serves the read from its local state. The read
  /// is fast but may be stale.
  public static Level eventual() {
    return new Level(List.of(new Rung(Kind.EVENTUAL, 0, 0)));
  }

  /// Returns the level at which a read sees every write that was acknowledged at least `staleness`
  /// before the read started, and possibly later writes.
  ///
  /// @throws IllegalArgumentException if `staleness` is not positive or exceeds 100 years
  public static Level bounded(Duration staleness) {
    Invariant.requireGiven(staleness, "staleness");
    Invariant.require(
        staleness.isPositive(), "the staleness bound must be positive, not %s", staleness);
    return new Level(List.of(new Rung(Kind.BOUNDED, nanos(staleness), 0)));
  }

  private static long nanos(Duration time) {
    Invariant.require(
        time.compareTo(TIME_MAX) <= 0,
        "the duration in a consistency level is %d days; the limit is %d days",
        time.toDays(),
        TIME_MAX.toDays());
    return time.toNanos();
  }

  /// Returns the level at which a read sees the session's own writes and nothing older than the
  /// session has already read. See `Gamut.session()`.
  public static Level session() {
    return new Level(List.of(new Rung(Kind.SESSION, 0, 0)));
  }

  /// Returns the level that adds causality to [#session]: a read also sees every write, by any
  /// client, that precedes what the session has seen.
  public static Level causal() {
    return new Level(List.of(new Rung(Kind.CAUSAL, 0, 0)));
  }

  /// Returns this level in the syntax of [#parse].
  @Override
  public String toString() {
    return String.join(" | ", rungs.stream().map(Rung::toString).toList());
  }

  /// Parses a level such as `atomic`, or a fallback chain with optional timeouts such as
  /// `linearizable<50ms | eventual`. Rungs are separated by a vertical bar or a comma.
  ///
  /// @throws IllegalArgumentException if a level is unknown or a duration is invalid
  public static Level parse(String chain) {
    Level level = null;
    for (String rung : chain.split("[,|]", -1)) {
      Level next = rung(rung);
      level = level == null ? next : level.orElse(next);
    }
    return Objects.requireNonNull(level);
  }

  private static Level rung(String text) {
    int bound = text.indexOf('<');
    Level level = named((bound < 0 ? text : text.substring(0, bound)).strip());
    return bound < 0 ? level : level.within(duration(text.substring(bound + 1).strip()));
  }

  private static Level named(String name) {
    String word = Text.asciiLowerCase(name);
    if (word.startsWith(BOUNDED_BY)) {
      return bounded(duration(word.substring(BOUNDED_BY.length()).strip()));
    }
    return switch (word) {
      case "table" -> OF_TABLE;
      case "linearizable" -> LINEARIZABLE;
      case "atomic" -> atomic();
      case "regular" -> regular();
      case "causal" -> causal();
      case "session" -> session();
      case "eventual" -> eventual();
      case "bounded" ->
          throw new IllegalArgumentException("bounded requires a duration, such as bounded=2s");
      default ->
          throw new IllegalArgumentException(
              "unknown consistency level '"
                  + name
                  + "': expected linearizable, atomic, regular, bounded=2s, causal, session or"
                  + " eventual");
    };
  }

  private static Duration duration(String text) {
    Matcher time = TIME.matcher(Text.asciiLowerCase(text));
    if (!time.matches() || Long.parseLong(time.group(1)) == 0) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a valid duration for a consistency level: specify a positive integer"
              + " with the unit us, ms, s or m, such as bounded=2s");
    }
    return TimeToLive.duration(time);
  }

  /// In the largest unit that says it whole.
  private static String time(long nanos) {
    if (nanos % 1_000_000_000 == 0) {
      return nanos / 1_000_000_000 + "s";
    }
    if (nanos % 1_000_000 == 0) {
      return nanos / 1_000_000 + "ms";
    }
    return nanos % 1_000 == 0 ? nanos / 1_000 + "us" : nanos + "ns";
  }

  /// Returns a copy of this level whose last rung times out after `time`. The read then falls back
  /// to the next rung. Zero or less selects the default, an equal share of the remaining time.
  ///
  /// @throws IllegalArgumentException if `time` exceeds 100 years
  public Level within(Duration time) {
    Invariant.requireGiven(time, "time");
    List<Rung> changed = new ArrayList<>(rungs);
    Rung last = changed.removeLast();
    changed.add(new Rung(last.kind(), last.stalenessNanos(), time.isNegative() ? 0 : nanos(time)));
    return new Level(changed);
  }

  /// Returns a copy of this level that falls back to `next` if none of its rungs can be satisfied
  /// in time.
  ///
  /// @throws IllegalArgumentException if the chain would have more than 8 rungs
  public Level orElse(Level next) {
    Invariant.requireGiven(next, "next");
    List<Rung> joined = new ArrayList<>(rungs);
    joined.addAll(next.rungs);
    return new Level(joined);
  }

  public void write(ByteWriter out) {
    out.u8(rungs.size());
    for (Rung rung : rungs) {
      out.u8(rung.kind().ordinal()).varint(rung.stalenessNanos()).varint(rung.withinNanos());
    }
  }

  public static Level read(ByteReader in) throws MalformedException {
    int count = in.u8();
    if (count == 0 || count > RUNG_COUNT_MAX) {
      throw new MalformedException("invalid number of levels in a fallback chain: " + count);
    }
    List<Rung> rungs =
        in.repeated(
            count,
            each -> new Rung(each.constant("level", Kind.values()), each.varint(), each.varint()));
    Level level = new Level(rungs);
    return level.equals(OF_TABLE) ? OF_TABLE : level;
  }
}
