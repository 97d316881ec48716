package dev.gamut.client.core;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Dot;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.SessionMark;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Records which table each name referred to when a session used it. A client whose outdated
/// catalog has an earlier table under that name must not serve the session from it. Immutable.
///
/// The *generation* of a table is the higher of its id and its [NameGeneration]. It increases
/// whenever another table takes the name.
///
/// @param generations a dot for each table, whose origin is a hash of the name and whose sequence
///   number is the generation
/// @param unlisted the highest generation that was dropped from `generations` for lack of space
/// @param isComplete false if the session has also been used without recording its tables
public record SessionTables(SessionMark generations, long unlisted, boolean isComplete) {
  static final SessionTables NONE = new SessionTables(SessionMark.NONE, 0, true);
  static final SessionTables UNKNOWN = NONE.incomplete();

  private static final Limit COUNT_MAX = new Limit("client.session-tables", 8, 0, 1);

  /// The reserved origins of the dots that store this record in a session token's mark for the
  /// catalog. They follow the origins that [SessionMarks] reserves there.
  private static final long UNLISTED_ORIGIN = 3;

  private static final long FIRST_NAME_ORIGIN = 4;

  /// The number of distinct hashes of table names: a prime small enough that each hash, stored as
  /// an origin, is encoded in three bytes.
  private static final int HASH_COUNT = 2_097_143;

  /// Returns a number that is higher for this table than for any table that had its name before.
  public static long generation(Table table) {
    return Math.max(table.id().value(), NameGeneration.of(table.spec()));
  }

  /// Returns the latest generation that is listed for a name, or 0.
  public long generationOf(String name) {
    return generations.sequenceOf(origin(name));
  }

  private static long origin(String name) {
    return FIRST_NAME_ORIGIN + Math.floorMod(name.hashCode(), HASH_COUNT);
  }

  /// Returns a copy that includes a table. If the list is full, the table with the oldest
  /// generation is dropped, because it is the least likely to be missing from a client's catalog.
  SessionTables with(Table table) {
    SessionMark all = generations.and(new Dot(origin(table.name()), generation(table)));
    if (!COUNT_MAX.isExceededBy(all.dots().size())) {
      return new SessionTables(all, unlisted, isComplete);
    }
    List<Dot> listed = new ArrayList<>(all.dots());
    Dot oldest = Collections.min(listed, Comparator.comparingLong(Dot::sequence));
    listed.remove(oldest);
    return new SessionTables(
        new SessionMark(listed), Math.max(unlisted, oldest.sequence()), isComplete);
  }

  SessionTables incomplete() {
    return new SessionTables(generations, unlisted, false);
  }

  SessionMark encode() {
    return generations.and(SessionMark.of(UNLISTED_ORIGIN, 2 * unlisted + (isComplete ? 1 : 0)));
  }

  static SessionTables decode(SessionMark ofCatalog) {
    long state = ofCatalog.sequenceOf(UNLISTED_ORIGIN);
    List<Dot> listed =
        ofCatalog.dots().stream()
            .filter(
                dot ->
                    dot.origin() >= FIRST_NAME_ORIGIN
                        && dot.origin() < ApproximateOriginSet.FIRST_WORD)
            .limit(COUNT_MAX.production())
            .toList();
    return new SessionTables(new SessionMark(listed), state / 2, state % 2 == 1);
  }
}
