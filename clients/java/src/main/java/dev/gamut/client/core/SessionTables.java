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

/// The tables that a session has used, by name. A client whose catalog has an earlier table under
/// one of the names must not serve the session from it. Immutable.
///
/// The *generation* of a table is the higher of its id and its [NameGeneration]. It increases
/// whenever another table takes the name.
///
/// @param generations by a hash of the name, in place of the origin
/// @param unlisted the highest generation that was dropped from that list
/// @param isComplete false if the session has also been used without recording its tables
public record SessionTables(SessionMark generations, long unlisted, boolean isComplete) {
  static final SessionTables NONE = new SessionTables(SessionMark.NONE, 0, true);
  static final SessionTables UNKNOWN = NONE.incomplete();

  private static final Limit COUNT_MAX = new Limit("client.session-tables", 8, 0, 1);

  /// These origins follow those that [SessionMarks] uses in the mark of the catalog.
  private static final long UNLISTED_ORIGIN = 3;

  private static final long FIRST_NAME_ORIGIN = 4;

  /// A prime that keeps an origin within three bytes.
  private static final int HASH_COUNT = 2_097_143;

  /// Returns the generation of a table.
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

  /// Adds a table. A full list drops the oldest generation, which most catalogs already contain.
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
