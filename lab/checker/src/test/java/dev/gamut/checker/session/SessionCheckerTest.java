package dev.gamut.checker.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.ConsistencyVerdict.Answer;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SessionCheckerTest {
  /// One operation after another: `1 w x 5`, `2 r x 5`, `2 r x -` for nothing, `1 d x` to delete,
  /// `1 cas x 5 6`, `1 w? x 7` and `1 w! x 7` for a write that may have failed, or did.
  private static History history(String... operations) {
    History.Builder history = History.builder();
    for (String each : operations) {
      String[] part = each.split(" ", -1);
      int session = Integer.parseInt(part[0]);
      Object value = part.length < 4 || part[3].equals("-") ? null : Integer.valueOf(part[3]);
      switch (part[1]) {
        case "w" -> history.invoke(session, 0, part[2], "put", value).ok(value, 0);
        case "w?" -> history.invoke(session, 0, part[2], "put", value).info(0);
        case "w!" -> history.invoke(session, 0, part[2], "put", value).fail(0);
        case "r" -> history.invoke(session, 0, part[2], "get", null).ok(value, 0);
        case "d" -> history.invoke(session, 0, part[2], "delete", null).ok(null, 0);
        case "cas" ->
            history
                .invoke(session, 0, part[2], "cas", List.of(value, Integer.valueOf(part[4])))
                .ok(null, 0);
        default -> throw new IllegalArgumentException(each);
      }
    }
    return history.build();
  }

  private static ConsistencyVerdict judge(SessionLevel level, String... operations)
      throws Exception {
    return SessionChecker.check(history(operations), level);
  }

  private static void breaks(SessionLevel level, String sentence, String... operations)
      throws Exception {
    ConsistencyVerdict judgement = judge(level, operations);
    assertEquals(Answer.BROKEN, judgement.answer());
    assertEquals(sentence, judgement.sentence());
    assertTrue(judgement.text(80).contains(judgement.anomalies().getFirst().name()));
    assertTrue(judgement.html().contains("class=\"op stuck"));
  }

  @Test
  void aSessionThatMissesItsOwnWriteDoesNotReadItsWrites() throws Exception {
    String[] history = {"1 w x 1", "1 r x -"};
    breaks(
        SessionLevel.READ_YOUR_WRITES,
        "session 1 read x = nothing after it had written x = 1",
        history);
    assertEquals(Answer.KEPT, judge(SessionLevel.MONOTONIC_READS, history).answer());
  }

  @Test
  void readsThatGoBackAreNotMonotonic() throws Exception {
    String[] history = {"1 w x 1", "1 w x 2", "3 r x 2", "3 r x 1"};
    breaks(
        SessionLevel.MONOTONIC_READS,
        "session 3 read x = 1 after it had read x = 2, and session 1 wrote x = 2 after it had"
            + " written x = 1",
        history);
    assertEquals(Answer.KEPT, judge(SessionLevel.READ_YOUR_WRITES, history).answer());
    assertEquals(
        "monotonic-reads", judge(SessionLevel.CAUSAL, history).anomalies().getFirst().name());
  }

  @Test
  void aLaterWriteThatIsSeenWithoutTheEarlierOneBreaksMonotonicWrites() throws Exception {
    String[] history = {"1 w x 1", "1 w y 2", "3 r y 2", "3 r x -"};
    breaks(
        SessionLevel.MONOTONIC_WRITES,
        "session 3 read x = nothing after it had read y = 2, which session 1 had written after it"
            + " had written x = 1",
        history);
    assertEquals(Answer.KEPT, judge(SessionLevel.MONOTONIC_READS, history).answer());
    assertEquals(Answer.KEPT, judge(SessionLevel.WRITES_FOLLOW_READS, history).answer());
  }

  @Test
  void anAnswerThatIsSeenWithoutItsQuestionBreaksWritesFollowReads() throws Exception {
    String[] history = {"1 w x 1", "2 r x 1", "2 w y 2", "3 r y 2", "3 r x -"};
    breaks(
        SessionLevel.WRITES_FOLLOW_READS,
        "session 3 read x = nothing after it had read y = 2, which session 2 had written after it"
            + " had read x = 1",
        history);
    assertEquals(Answer.KEPT, judge(SessionLevel.MONOTONIC_WRITES, history).answer());
  }

  @Test
  void whatWasHeardOfThroughTwoOthersIsStillCausal() throws Exception {
    String[] history = {
      "1 w x 1", "2 r x 1", "2 w y 2", "3 r y 2", "3 w z 3", "4 r z 3", "4 r x -"
    };
    ConsistencyVerdict causal = judge(SessionLevel.CAUSAL, history);
    assertEquals("WriteCOInitRead", causal.anomalies().getFirst().name());
    assertEquals(
        "session 4 read x = nothing after it had read z = 3, which session 3 had written after it"
            + " had read y = 2, which session 2 had written after it had read x = 1",
        causal.sentence());
    assertEquals(Answer.KEPT, judge(SessionLevel.WRITES_FOLLOW_READS, history).answer());
  }

  @Test
  void sessionsMustAgreeOnTheOrderOfConcurrentWrites() throws Exception {
    String[] history = {"1 w x 1", "2 w x 2", "3 r x 1", "3 r x 2", "4 r x 2", "4 r x 1"};
    assertEquals(Answer.BROKEN, judge(SessionLevel.CAUSAL, history).answer());
  }

  /// Each of two sessions misses the other's write: Dekker's algorithm would let both in.
  @Test
  void whatIsCausalNeedNotBeSequential() throws Exception {
    String[] history = {"1 w x 1", "1 r y -", "2 w y 2", "2 r x -"};
    assertEquals(Answer.KEPT, judge(SessionLevel.CAUSAL, history).answer());
    breaks(
        SessionLevel.SEQUENTIAL,
        "session 1 read y = nothing before session 2 wrote y = 2, and session 2 read x = nothing"
            + " after it had written y = 2, and session 2 read x = nothing before session 1 wrote"
            + " x = 1, and session 1 read y = nothing after it had written x = 1",
        history);
  }

  @Test
  void whatNobodyWroteIsAnAnomalyOfEveryLevel() throws Exception {
    for (SessionLevel level : SessionLevel.values()) {
      breaks(level, "session 2 read x = 9, which was never written", "1 w x 1", "2 r x 9");
      breaks(
          level,
          "session 2 read x = 9, which session 1 had failed to write",
          "1 w! x 9",
          "2 r x 9");
    }
  }

  @Test
  void aWriteOfUnknownOutcomeCountsOnceItWasSeen() throws Exception {
    assertEquals(Answer.KEPT, judge(SessionLevel.SEQUENTIAL, "1 w? x 1", "1 r x -").answer());
    assertEquals(
        Answer.KEPT, judge(SessionLevel.SEQUENTIAL, "1 w? x 1", "1 r x -", "1 r x 1").answer());
    assertEquals(
        Answer.BROKEN, judge(SessionLevel.CAUSAL, "1 w? x 1", "1 r x 1", "1 r x -").answer());
  }

  @Test
  void aConditionalWriteReadsAndWritesInOneMoment() throws Exception {
    String[] twice = {"1 w x 1", "2 cas x 1 2", "3 cas x 1 3"};
    assertEquals(Answer.KEPT, judge(SessionLevel.CAUSAL, twice).answer());
    assertEquals(Answer.BROKEN, judge(SessionLevel.SEQUENTIAL, twice).answer());
    String[] chain = {"1 w x 1", "3 cas x 2 3", "2 cas x 1 2"};
    assertEquals(Answer.BROKEN, judge(SessionLevel.SEQUENTIAL, chain).answer());
    String[] fine = {"1 w x 1", "2 cas x 1 2", "3 cas x 2 3", "1 r x 3"};
    assertEquals(Answer.KEPT, judge(SessionLevel.SEQUENTIAL, fine).answer());
  }

  @Test
  void aReadOfNothingMayBeOfADelete() throws Exception {
    String[] deleted = {"1 w x 1", "1 d x", "1 r x -", "1 w x 2", "1 d x", "2 r x -", "1 r x -"};
    assertEquals(Answer.KEPT, judge(SessionLevel.SEQUENTIAL, deleted).answer());
    String[] only = {"1 w x 1", "1 d x", "1 w x 2", "1 r x -"};
    breaks(
        SessionLevel.READ_YOUR_WRITES,
        "session 1 read x = nothing after it had written x = 2, and session 1 wrote x = 2 after it"
            + " had written x = nothing",
        only);
    String[] unclear = {"1 d x", "1 w x 1", "1 d x", "1 w x 2", "1 r x -"};
    ConsistencyVerdict judgement = judge(SessionLevel.READ_YOUR_WRITES, unclear);
    assertEquals(Answer.UNDECIDED, judgement.answer());
    assertTrue(judgement.sentence().contains("could each have observed several deletes"));
  }

  @Test
  void valuesThatRepeatAreRefusedWithWhatToDo() {
    HistoryFormatException refusal =
        assertThrows(
            HistoryFormatException.class,
            () -> judge(SessionLevel.CAUSAL, "1 w x 1", "2 w x 1", "3 r x 1"));
    assertTrue(refusal.reason().contains("x = 1 was written more than once"), refusal.reason());
    assertTrue(refusal.reason().contains("write a counter"), refusal.reason());
  }

  /// Versions tell writes of the same value apart.
  @Test
  void versionsTellWritesApart() throws Exception {
    History.Builder history = History.builder();
    history.invoke(1, 0, "x", "put", "a").ok(null, "v1", 0);
    history.invoke(1, 0, "x", "put", "a").ok(null, "v2", 0);
    history.invoke(2, 0, "x", "get", null).ok("a", "v2", 0);
    history.invoke(2, 0, "x", "get", null).ok("a", "v1", 0);
    ConsistencyVerdict judgement =
        SessionChecker.check(history.build(), SessionLevel.MONOTONIC_READS);
    assertEquals(Answer.BROKEN, judgement.answer());
  }
}
