package dev.gamut.checker.transaction;

import dev.gamut.checker.transaction.CycleRule.TimeOrder;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Levels of isolation (Adya, "Weak consistency", 1999; for snapshot isolation Cerone and Gotsman,
/// "Analysing snapshot isolation", 2016), with the phenomena that each of them forbids.
public enum Isolation {
  READ_UNCOMMITTED(
      "read-uncommitted", EnumSet.range(IsolationPhenomenon.GARBAGE_READ, IsolationPhenomenon.G0)),
  READ_COMMITTED(
      "read-committed", EnumSet.range(IsolationPhenomenon.GARBAGE_READ, IsolationPhenomenon.G1C)),
  SNAPSHOT_ISOLATION(
      "snapshot-isolation",
      EnumSet.range(IsolationPhenomenon.GARBAGE_READ, IsolationPhenomenon.G_NONADJACENT)),
  REPEATABLE_READ(
      "repeatable-read",
      EnumSet.complementOf(
          EnumSet.of(
              IsolationPhenomenon.INTERNAL,
              IsolationPhenomenon.G_SINGLE_PHANTOM,
              IsolationPhenomenon.G2_PHANTOM))),
  SERIALIZABLE("serializable", EnumSet.allOf(IsolationPhenomenon.class)),
  /// Serializable in an order that keeps that of each session.
  STRONG_SESSION_SERIALIZABLE(
      "strong-session-serializable", EnumSet.allOf(IsolationPhenomenon.class)),
  /// Serializable in an order in which no transaction comes before one that had ended when it
  /// began.
  STRICT_SERIALIZABLE("strict-serializable", EnumSet.allOf(IsolationPhenomenon.class));

  private final String word;

  @SuppressWarnings("ImmutableEnumChecker") // Never changed.
  private final Set<IsolationPhenomenon> forbidden;

  Isolation(String word, Set<IsolationPhenomenon> forbidden) {
    this.word = word;
    this.forbidden = forbidden;
  }

  public String word() {
    return word;
  }

  boolean forbids(IsolationPhenomenon phenomenon) {
    return forbidden.contains(phenomenon);
  }

  /// The orders besides that of the data which must be kept, the weakest first.
  List<TimeOrder> orders() {
    return switch (this) {
      case STRONG_SESSION_SERIALIZABLE -> List.of(TimeOrder.NONE, TimeOrder.PROCESS);
      case STRICT_SERIALIZABLE -> List.of(TimeOrder.NONE, TimeOrder.PROCESS, TimeOrder.REALTIME);
      case READ_UNCOMMITTED, READ_COMMITTED, SNAPSHOT_ISOLATION, REPEATABLE_READ, SERIALIZABLE ->
          List.of(TimeOrder.NONE);
    };
  }

  public static List<String> words() {
    return Arrays.stream(values()).map(Isolation::word).toList();
  }

  /// @throws IllegalArgumentException when there is no such level
  public static Isolation named(String word) {
    for (Isolation level : values()) {
      if (level.word.equals(word)) {
        return level;
      }
    }
    throw new IllegalArgumentException(
        "unknown isolation level " + word + "; supported: " + String.join(", ", words()));
  }
}
