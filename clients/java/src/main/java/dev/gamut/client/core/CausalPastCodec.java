package dev.gamut.client.core;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.PartitionId;
import dev.gamut.model.CausalPast;
import dev.gamut.model.SessionGaps;
import dev.gamut.model.SessionMark;
import java.util.Map;

/// Stores a [CausalPast] in a token's mark of the catalog. One that is too large is replaced by a
/// shorter description of more writes.
final class CausalPastCodec {
  /// Follows the origins of [SessionGaps]. A dot of this origin includes all marks of the token in
  /// the session's own past.
  private static final long ALL_MARKS = SessionMarks.FIRST_GAPS_ORIGIN + SessionGaps.WORDS;

  private static final Limit OWN_DOTS_MAX = new Limit("client.causal-own-dots", 8, 0, 2);
  private static final Limit INHERITED_DOTS_MAX =
      new Limit("client.causal-inherited-dots", 16, 0, 2);

  private CausalPastCodec() {}

  static SessionMark encode(CausalPast past, Map<PartitionId, SessionMark> marks) {
    if (past.isEmpty()) {
      return SessionMark.NONE;
    }
    SessionMark own = past.own();
    boolean usesMarks = OWN_DOTS_MAX.isExceededBy(own.dots().size());
    if (usesMarks) {
      SessionMark marked = join(marks);
      own = own.filter(dot -> dot.sequence() > marked.sequenceOf(dot.origin()));
    }
    return new CausalPast(limit(own, OWN_DOTS_MAX), limit(past.inherited(), INHERITED_DOTS_MAX))
        .embed(ALL_MARKS)
        .and(SessionMark.of(ALL_MARKS, usesMarks ? 1 : 0));
  }

  static CausalPast decode(
      SessionMark ofCatalog, Map<PartitionId, SessionMark> marks, boolean hasOverflowed) {
    CausalPast listed = CausalPast.extract(ofCatalog, ALL_MARKS);
    return ofCatalog.sequenceOf(ALL_MARKS) == 0
        ? listed
        : listed.and(
            new CausalPast(hasOverflowed ? CausalPast.UNKNOWN : join(marks), SessionMark.NONE));
  }

  private static SessionMark limit(SessionMark mark, Limit dotsMax) {
    return dotsMax.isExceededBy(mark.dots().size()) ? CausalPast.UNKNOWN : mark;
  }

  private static SessionMark join(Map<PartitionId, SessionMark> marks) {
    return marks.values().stream().reduce(SessionMark.NONE, SessionMark::and);
  }
}
