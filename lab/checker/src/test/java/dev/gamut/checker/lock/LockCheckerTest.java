package dev.gamut.checker.lock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.ConsistencyVerdict.Answer;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.HistoryReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class LockCheckerTest {
  /// One operation after another: `1 acquire 7` for an acquire that returned token 7, `1 write 7`,
  /// `1 write! 7` for one that was refused, `1 write? 7` for one of unknown outcome, `1 release`.
  private static History history(String... operations) {
    History.Builder history = History.builder();
    for (String each : operations) {
      String[] part = each.split(" ", -1);
      int session = Integer.parseInt(part[0]);
      Object token = part.length < 3 ? null : Long.valueOf(part[2]);
      String function = part[1].replaceAll("[!?]", "");
      Object argument = function.equals("acquire") ? null : token;
      History.Pending pending = history.invoke(session, 0, "x", function, argument);
      switch (part[1].charAt(part[1].length() - 1)) {
        case '!' -> pending.fail(0);
        case '?' -> pending.info(0);
        default -> pending.ok(token, 0);
      }
    }
    return history.build();
  }

  private static void keeps(String... operations) throws Exception {
    ConsistencyVerdict judgement = LockChecker.check(history(operations));
    assertEquals(Answer.KEPT, judgement.answer(), judgement.sentence());
  }

  private static void breaks(String name, String sentence, String... operations) throws Exception {
    ConsistencyVerdict judgement = LockChecker.check(history(operations));
    assertEquals(Answer.BROKEN, judgement.answer());
    assertEquals(name, judgement.anomalies().getFirst().name());
    assertEquals(sentence, judgement.sentence());
    assertTrue(judgement.text(80).startsWith("not exclusive: "));
    assertTrue(judgement.html().contains("class=\"op stuck"));
  }

  @Test
  void aLockThatPassesFromOneToTheNextIsExclusive() throws Exception {
    keeps("1 acquire 7", "1 write 7", "1 release 7", "2 acquire 8", "2 lost", "1 acquire 9");
  }

  @Test
  void twoHoldersAtOnceAreNamedWithTheReleaseThatCameTooLate() throws Exception {
    breaks(
        "concurrent-holders",
        "session 2 acquired x with token 8 while session 1 held it with"
            + " token 7 and released it only"
            + " later",
        "1 acquire 7",
        "2 acquire 8",
        "1 release");
    breaks(
        "concurrent-holders",
        "session 2 acquired x with token 8 while session 1 held it with"
            + " token 7 and never released it",
        "1 acquire 7",
        "2 acquire 8");
  }

  @Test
  void aHolderThatMayHaveDiedNoLongerCounts() throws Exception {
    keeps("1 acquire 7", "1 write? 7", "2 acquire 8", "1 release 7");
    keeps("1 acquire 7", "1 release?", "2 acquire 8");
  }

  /// Nobody knows that it was granted, so nobody counts itself as the holder.
  @Test
  void anAcquireOfUnknownOutcomeMakesNoHolder() throws Exception {
    keeps("1 acquire?", "2 acquire 8", "2 release", "1 acquire!");
  }

  @Test
  void aReleaseOfAnOlderTokenDoesNotEndTheNewGrant() throws Exception {
    breaks(
        "concurrent-holders",
        "session 2 acquired x with token 9 while session 1 held it with"
            + " token 8 and learned only later"
            + " that its lease had expired",
        "1 acquire 7",
        "1 lost 7",
        "1 acquire 8",
        "1 release 7",
        "2 acquire 9",
        "1 lost 8");
  }

  @Test
  void theHolderMayBeToldItsTokenAgain() throws Exception {
    keeps("1 acquire 7", "1 acquire 7", "1 release", "2 acquire 8");
    breaks(
        "repeated-token",
        "session 1 acquired x with token 7, which session 1 had already received",
        "1 acquire 7",
        "1 release",
        "1 acquire 7");
  }

  @Test
  void laterGrantsHaveHigherTokens() throws Exception {
    breaks(
        "falling-token",
        "session 2 acquired x with token 6 after session 1 had received token 7",
        "1 acquire 7",
        "1 release",
        "2 acquire 6");
  }

  @Test
  void aResourceRefusesTokensThatAreOutOfDate() throws Exception {
    String[] grants = {"1 acquire 7", "1 lost", "2 acquire 8", "2 write 8"};
    keeps(grants[0], grants[1], grants[2], grants[3], "1 write! 7");
    breaks(
        "stale-write",
        "the resource of x accepted a write from session 1 with token"
            + " 7 after one from session 2 with token"
            + " 8",
        grants[0],
        grants[1],
        grants[2],
        grants[3],
        "1 write 7");
  }

  @Test
  void writesThatOverlapMayBeTakenInAnyOrder() throws Exception {
    History.Builder history = History.builder();
    History.Pending late = history.invoke(1, 0, "x", "write", 7L);
    history.invoke(2, 0, "x", "write", 8L).ok(null, 0);
    late.ok(null, 0);
    assertEquals(Answer.KEPT, LockChecker.check(history.build()).answer());
  }

  @Test
  void aSemaphoreHasSoManyHolders() throws Exception {
    History three = history("1 acquire 1", "2 acquire 2", "2 write 2", "1 write 1", "3 acquire 3");
    assertEquals(Answer.KEPT, LockChecker.check(three, 3).answer());
    assertTrue(LockChecker.check(three, 3).note().contains("Writes were not checked"));
    ConsistencyVerdict two = LockChecker.check(three, 2);
    assertEquals("not limited to 2", two.verdict());
    assertEquals(
        "session 3 acquired x with token 3 while all 2 permits were held: by session 1, session 2",
        two.sentence());
  }

  @Test
  void locksAreToldApartByTheirKeys() throws Exception {
    History.Builder history = History.builder();
    history.invoke(1, 0, "x", "acquire", null).ok(7L, 0);
    history.invoke(2, 0, "y", "acquire", null).ok(7L, 0);
    assertEquals(Answer.KEPT, LockChecker.check(history.build()).answer());
  }

  @Test
  void onlyHistoriesWithTokensAreOfLeasedLocks() {
    assertTrue(LockChecker.hasTokens(history("1 acquire 7")));
    assertTrue(LockChecker.hasTokens(history("1 acquire?", "1 lost")));
    assertFalse(LockChecker.hasTokens(history("1 acquire", "1 release", "1 acquire? 7")));
  }

  @Test
  void anOperationWithoutATokenIsRefusedWithItsLine() {
    String first = "{:process 1 :type :invoke :f :acquire}\n{:process 1 :type :ok :f :acquire";
    Map<String, String> refused = new HashMap<>();
    refused.put("}", "line 1: this acquire ended ok with no value");
    refused.put(" :value \"a\"}", "line 1: this acquire ended ok with \"a\"; its value must be");
    refused.put(
        " :value 7}\n{:process 2 :type :invoke :f :write}", "line 3: this write has no value");
    refused.put(
        " :value 7}\n{:process 2 :type :invoke :f :read}",
        "line 3: locks with tokens have no read");
    refused.forEach(
        (end, reason) -> {
          HistoryFormatException thrown =
              assertThrows(
                  HistoryFormatException.class,
                  () -> LockChecker.check(HistoryReader.read(first + end, false)));
          assertTrue(String.valueOf(thrown.getMessage()).startsWith(reason), thrown.getMessage());
        });
  }

  @Test
  void aLongHistoryIsJudgedAtOnce() throws Exception {
    History.Builder history = History.builder();
    for (long token = 1; token <= 50_000; token++) {
      int session = (int) (token % 20);
      history.invoke(session, 0, token % 7, "acquire", null).ok(token, 0);
      history.invoke(session, 0, token % 7, "release", token).ok(null, 0);
    }
    assertEquals(List.of(), LockChecker.check(history.build()).anomalies());
  }
}
