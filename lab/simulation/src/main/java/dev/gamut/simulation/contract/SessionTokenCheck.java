package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SessionTables;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionToken;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.SessionGaps;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;

/// Checks that a session continues from its token with the state that it had. Clients notice the
/// loss of most of that state only under rare combinations of faults.
record SessionTokenCheck(SessionMarks original, SessionMarks resumed) {
  private static final int ORIGINS = 256;

  static void run(SessionMarks session) {
    Invariant.check(
        new SessionMarks(SessionToken.EMPTY).tables().isComplete(),
        "a new session has no unrecorded tables");
    SessionToken token = session.token();
    SessionTables tables = session.tables();
    // A session that has not identified its cluster records only marks.
    boolean hasCluster = !tables.generations().isEmpty() || tables.unlisted() > 0;
    if (hasCluster && SessionToken.spareBytes(token.marks()) >= 0) {
      new SessionTokenCheck(session, new SessionMarks(SessionToken.parse(token.text())))
          .compare(token);
    }
  }

  private void compare(SessionToken token) {
    requireEqual("tables", SessionMarks::tables);
    requireEqual("latest partition", SessionMarks::latest);
    requireEqual("transaction flag", SessionMarks::hasTransacted);
    requireEqual("marks", each -> token.marks().keySet().stream().map(each::needOf).toList());
    requireEqual("holders", SessionTokenCheck::holders);
    if (!SessionGaps.embed(original.gaps(), SessionGaps.IN_RECEIPT).isEmpty()) {
      requireEqual("gaps", SessionMarks::gaps);
    }
    CausalPast before = original.causalPast();
    CausalPast after = resumed.causalPast();
    Invariant.check(
        covers(after.own(), before.own()) && covers(after.inherited(), before.inherited()),
        "a token retains the causal past of its session: %s became %s",
        before,
        after);
    if (before.isEmpty() || before.equals(after)) {
      requireEqual("state", SessionMarks::token);
    }
  }

  private static List<Long> holders(SessionMarks session) {
    return LongStream.range(0, ORIGINS).filter(session::dependsOn).boxed().toList();
  }

  private static boolean covers(SessionMark mark, SessionMark other) {
    return mark.and(CausalPast.UNKNOWN).equals(mark) || mark.and(other).equals(mark);
  }

  private void requireEqual(String name, Function<SessionMarks, Object> part) {
    Object before = part.apply(original);
    Object after = part.apply(resumed);
    Invariant.check(
        before.equals(after),
        "a token retains the %s of its session: %s became %s",
        name,
        before,
        after);
  }
}
