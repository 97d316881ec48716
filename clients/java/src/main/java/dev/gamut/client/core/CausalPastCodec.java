package dev.gamut.client.core;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.PartitionId;
import dev.gamut.model.SessionMark;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.SessionGaps;
import java.util.Map;
import java.util.function.Predicate;

/// Encodes a session's [CausalPast], the writes that it depends on and a read quorum may miss, for
/// its session token. The result is stored as extra dots in the token's mark for the catalog
/// partition. A past that does not fit is replaced by a shorter encoding that covers more writes.
final class CausalPastCodec {
  /// The reserved origin of a dot that serves as a flag in a session token. If it is present, all
  /// writes that the token's marks cover also belong to the session's own causal past. The value
  /// follows the origins that [SessionGaps] uses.
  private static final long ALL_MARKS = SessionMarks.FIRST_GAPS_ORIGIN + SessionGaps.WORDS;

  private static final Limit OWN_DOTS_MAX = new Limit("client.causal-own-dots", 8, 0, 2);

  /// The numbers of dots from the session's own and inherited causal past that are encoded even if
  /// the token is full. The token then drops its oldest marks to make room.
  private static final int RESERVED_OWN_DOTS = 8;

  private static final int RESERVED_INHERITED_DOTS = 16;

  private CausalPastCodec() {}

  /// Returns the dots that represent a causal past in a session token with the given marks.
  ///
  /// @param fits whether the token has room for the given dots
  static SessionMark encode(
      CausalPast past, Map<PartitionId, SessionMark> marks, Predicate<SessionMark> fits) {
    if (past.isEmpty()) {
      return SessionMark.NONE;
    }
    SessionMark own = past.own();
    boolean usesMarks = OWN_DOTS_MAX.isExceededBy(own.dots().size());
    if (usesMarks) {
      SessionMark marked = join(marks);
      own = own.filter(dot -> dot.sequence() > marked.sequenceOf(dot.origin()));
    }
    SessionMark flag = SessionMark.of(ALL_MARKS, usesMarks ? 1 : 0);
    SessionMark exact = new CausalPast(own, past.inherited()).embed(ALL_MARKS).and(flag);
    CausalPast bounded =
        new CausalPast(
            limit(own, RESERVED_OWN_DOTS), limit(past.inherited(), RESERVED_INHERITED_DOTS));
    SessionMark shorter = bounded.embed(ALL_MARKS).and(flag);
    return shorter.equals(exact) || fits.test(exact) ? exact : shorter;
  }

  static CausalPast decode(
      SessionMark ofCatalog, Map<PartitionId, SessionMark> marks, boolean hasOverflowed) {
    CausalPast listed = CausalPast.extract(ofCatalog, ALL_MARKS);
    return ofCatalog.sequenceOf(ALL_MARKS) == 0
        ? listed
        : listed.and(
            new CausalPast(hasOverflowed ? CausalPast.UNKNOWN : join(marks), SessionMark.NONE));
  }

  private static SessionMark limit(SessionMark mark, int dotsMax) {
    return mark.dots().size() > dotsMax ? CausalPast.UNKNOWN : mark;
  }

  private static SessionMark join(Map<PartitionId, SessionMark> marks) {
    return marks.values().stream().reduce(SessionMark.NONE, SessionMark::and);
  }
}
