package dev.gamut.checker.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.ConsistencyVerdict.Answer;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.HistoryReader;
import org.junit.jupiter.api.Test;

final class TransactionCheckerTest {
  /// One transaction a line, `process [steps]`, all at the same time. `!` before it: rolled back.
  static History together(String transactions) throws HistoryFormatException {
    return history(transactions, true);
  }

  static History history(String transactions, boolean together) throws HistoryFormatException {
    StringBuilder begins = new StringBuilder();
    StringBuilder ends = new StringBuilder();
    for (String line : transactions.lines().toList()) {
      boolean failed = line.startsWith("!");
      String process = line.substring(failed ? 1 : 0, line.indexOf(' '));
      String steps = line.substring(line.indexOf(' '));
      String form = "{:process %s :type :%s :f :txn :value %s}%n";
      begins.append(Text.format(form, process, "invoke", steps));
      (together ? ends : begins).append(Text.format(form, process, failed ? "fail" : "ok", steps));
    }
    return HistoryReader.read(begins.append(ends).toString(), false);
  }

  static String worst(History history, TransactionModel model, Isolation level)
      throws HistoryFormatException {
    ConsistencyVerdict judgement = TransactionChecker.check(history, model, level);
    assertEquals(judgement.anomalies().isEmpty(), judgement.answer() == Answer.KEPT);
    assertTrue(judgement.text(80).contains(judgement.sentence()));
    assertTrue(judgement.html().contains("<title>"));
    return judgement.anomalies().isEmpty() ? "" : judgement.anomalies().getFirst().name();
  }

  private static void lists(String name, Isolation breaks, Isolation keeps, String transactions)
      throws HistoryFormatException {
    History history = together(transactions);
    assertEquals(name, worst(history, TransactionModel.LIST_APPEND, breaks));
    assertEquals("", worst(history, TransactionModel.LIST_APPEND, keeps));
  }

  @Test
  void aCircleOfWritesIsG0() throws Exception {
    History history =
        together(
            """
            1 [[:append :x 1] [:append :y 1]]
            2 [[:append :x 2] [:append :y 2]]
            3 [[:r :x [1 2]]]
            4 [[:r :y [2 1]]]
            """);
    assertEquals("G0", worst(history, TransactionModel.LIST_APPEND, Isolation.READ_UNCOMMITTED));
  }

  @Test
  void aReadOfWhatWasRolledBackIsG1a() throws Exception {
    lists(
        "G1a",
        Isolation.READ_COMMITTED,
        Isolation.READ_UNCOMMITTED,
        """
        !1 [[:append :x 1]]
        2 [[:r :x [1]]]
        """);
  }

  @Test
  void aReadInTheMiddleOfATransactionIsG1b() throws Exception {
    lists(
        "G1b",
        Isolation.READ_COMMITTED,
        Isolation.READ_UNCOMMITTED,
        """
        1 [[:append :x 1] [:append :x 2]]
        2 [[:r :x [1]]]
        3 [[:r :x [1 2]]]
        """);
  }

  @Test
  void transactionsThatReadEachOtherAreG1c() throws Exception {
    lists(
        "G1c",
        Isolation.READ_COMMITTED,
        Isolation.READ_UNCOMMITTED,
        """
        1 [[:append :x 1] [:r :y [2]]]
        2 [[:append :y 2] [:r :x [1]]]
        """);
  }

  @Test
  void halfOfATransactionSeenIsReadSkew() throws Exception {
    History history =
        together(
            """
            1 [[:append :x 1] [:append :y 1]]
            2 [[:r :x [1]] [:r :y nil]]
            """);
    TransactionModel model = TransactionModel.LIST_APPEND;
    assertEquals("G-single", worst(history, model, Isolation.SNAPSHOT_ISOLATION));
    assertEquals("", worst(history, model, Isolation.READ_COMMITTED));
    assertEquals(
        "session 2 (line 2) read y = [], and session 1 (line 1) appended 1 to it; session 1 (line"
            + " 1) appended 1 to x, and session 2 (line 2) read it",
        TransactionChecker.check(history, model, Isolation.SERIALIZABLE).sentence());
  }

  @Test
  void writeSkewIsAllowedBySnapshotsAlone() throws Exception {
    lists(
        "G2-item",
        Isolation.SERIALIZABLE,
        Isolation.SNAPSHOT_ISOLATION,
        """
        1 [[:r :x nil] [:append :y 1]]
        2 [[:r :y nil] [:append :x 1]]
        """);
  }

  /// Two readers each miss one of two writes that the other saw.
  @Test
  void aLongForkIsNonadjacent() throws Exception {
    lists(
        "G-nonadjacent",
        Isolation.SNAPSHOT_ISOLATION,
        Isolation.READ_COMMITTED,
        """
        1 [[:append :x 1]]
        2 [[:append :y 1]]
        3 [[:r :x [1]] [:r :y nil]]
        4 [[:r :x nil] [:r :y [1]]]
        """);
  }

  @Test
  void twoUpdatesOfOneVersionLoseOne() throws Exception {
    lists(
        "lost-update",
        Isolation.SNAPSHOT_ISOLATION,
        Isolation.READ_COMMITTED,
        """
        1 [[:r :x nil] [:append :x 1]]
        2 [[:r :x nil] [:append :x 2]]
        """);
    History registers =
        together(
            """
            0 [[:w :x 0]]
            1 [[:r :x 0] [:w :x 1]]
            2 [[:r :x 0] [:w :x 2]]
            """);
    TransactionModel model = TransactionModel.RW_REGISTER;
    assertEquals("lost-update", worst(registers, model, Isolation.SNAPSHOT_ISOLATION));
    assertEquals("", worst(registers, model, Isolation.READ_COMMITTED));
  }

  @Test
  void listsTellMore() throws Exception {
    String incompatible =
        "1 [[:append :x 1]]\n2 [[:append :x 2]]\n3 [[:r :x [1]]]\n4 [[:r :x [2]]]";
    lists("incompatible-order", Isolation.READ_COMMITTED, Isolation.READ_UNCOMMITTED, incompatible);
    String internal = "1 [[:append :x 1] [:r :x nil]]";
    lists("internal", Isolation.SERIALIZABLE, Isolation.READ_COMMITTED, internal);
    History twice = together("1 [[:append :x 1]]\n2 [[:r :x [1 1]]]");
    TransactionModel model = TransactionModel.LIST_APPEND;
    assertEquals("duplicate-elements", worst(twice, model, Isolation.READ_UNCOMMITTED));
    History garbage = together("1 [[:append :x 1]]\n2 [[:r :x [7]]]");
    assertEquals("garbage-read", worst(garbage, model, Isolation.READ_UNCOMMITTED));
  }

  @Test
  void aStaleReadNeedsTheOrderOfTheSessionOrOfTime() throws Exception {
    TransactionModel model = TransactionModel.RW_REGISTER;
    History own = history("1 [[:w :x 1]]\n1 [[:r :x nil]]", false);
    assertEquals("", worst(own, model, Isolation.SERIALIZABLE));
    assertEquals("G-single-process", worst(own, model, Isolation.STRONG_SESSION_SERIALIZABLE));
    History other = history("1 [[:w :x 1]]\n2 [[:r :x nil]]", false);
    assertEquals("", worst(other, model, Isolation.STRONG_SESSION_SERIALIZABLE));
    assertEquals("G-single-realtime", worst(other, model, Isolation.STRICT_SERIALIZABLE));
    assertEquals(
        "session 2 (line 3) read x = nothing, and session 1 (line 1) replaced it with 1; session 1"
            + " (line 1) completed before session 2 (line 3) started",
        TransactionChecker.check(other, model, Isolation.STRICT_SERIALIZABLE).sentence());
  }

  @Test
  void whatIsNoTransactionIsRefused() {
    for (String wrong : new String[] {"1 7", "1 [[:w :x 1]]", "1 [[:r :x 1]]", "1 [[:r :x]]"}) {
      assertThrows(
          HistoryFormatException.class,
          () -> worst(together(wrong), TransactionModel.LIST_APPEND, Isolation.SERIALIZABLE),
          wrong);
    }
    String twice = "1 [[:append :x 1]]\n2 [[:append :x 1]]";
    assertThrows(
        HistoryFormatException.class,
        () -> worst(together(twice), TransactionModel.LIST_APPEND, Isolation.SERIALIZABLE));
  }
}
