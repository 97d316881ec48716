package dev.gamut.checker.transaction;

import static dev.gamut.checker.transaction.Isolation.READ_COMMITTED;
import static dev.gamut.checker.transaction.Isolation.READ_UNCOMMITTED;
import static dev.gamut.checker.transaction.Isolation.REPEATABLE_READ;
import static dev.gamut.checker.transaction.Isolation.SERIALIZABLE;
import static dev.gamut.checker.transaction.Isolation.SNAPSHOT_ISOLATION;
import static dev.gamut.checker.transaction.Isolation.STRICT_SERIALIZABLE;
import static dev.gamut.checker.transaction.TransactionCheckerTest.history;
import static dev.gamut.checker.transaction.TransactionCheckerTest.together;
import static dev.gamut.checker.transaction.TransactionModel.RW_REGISTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PredicateReadTest {
  private static String worst(History history, Isolation level) throws HistoryFormatException {
    return TransactionCheckerTest.worst(history, RW_REGISTER, level);
  }

  @Test
  void aDoubleBookingIsAPhantomThatOnlySerializabilityForbids() throws Exception {
    History history =
        together(
            """
            1 [[:query {:from 1 :to 5} []] [:w 2 "ann"]]
            2 [[:query {:from 1 :to 5} []] [:w 3 "bob"]]
            """);
    assertEquals("G2-phantom", worst(history, SERIALIZABLE));
    assertEquals("", worst(history, REPEATABLE_READ));
    assertEquals("", worst(history, SNAPSHOT_ISOLATION));
    assertEquals(
        List.of(
            "session 1 (line 1) queried {:from 1, :to 5} and missed 3 = \"bob\", which session 2"
                + " (line 2) wrote",
            "session 2 (line 2) queried {:from 1, :to 5} and missed 2 = \"ann\", which session 1"
                + " (line 1) wrote"),
        TransactionChecker.check(history, RW_REGISTER, SERIALIZABLE)
            .anomalies()
            .getFirst()
            .links()
            .stream()
            .sorted()
            .toList());
  }

  @Test
  void aRepeatedQueryThatFindsANewItemIsAPhantomRead() throws Exception {
    History history = together("1 [[:query {} []] [:query {} [[:x 1]]]]\n2 [[:w :x 1]]");
    assertEquals("G-single-phantom", worst(history, SNAPSHOT_ISOLATION));
    assertEquals("", worst(history, READ_COMMITTED));
    assertEquals("", worst(history, REPEATABLE_READ));
  }

  @Test
  void aWriteOutsideTheRangeOrTheFilterIsNoPhantom() throws Exception {
    History history =
        together(
            """
            1 [[:query {:to 5 :where {:day [1 3]}} []] [:w 2 {:day 3}] [:w 5 {:day 1}]]
            2 [[:query {:to 5 :where {:day [1 3]}} []] [:w 3 {:day 2}]]
            """);
    assertEquals("", worst(history, SERIALIZABLE));
  }

  @Test
  void aChangedFieldCanMoveAnItemIntoTheFilter() throws Exception {
    History history =
        together(
            """
            0 [[:w :a {:room 1}] [:w :b {:room 2}]]
            1 [[:query {:where {:room 7}} []] [:r :a {:room 1}] [:w :a {:room 7}]]
            2 [[:query {:where {:room 7}} []] [:r :b {:room 2}] [:w :b {:room 7}]]
            """);
    assertEquals("G2-phantom", worst(history, SERIALIZABLE));
  }

  @Test
  void aFullResultCoversOnlyTheItemsUpToItsLast() throws Exception {
    String writes = "1 [[:w 1 :a] [:w 2 :b] [:w 3 :c]]\n2 ";
    String phantom = "G-single-phantom";
    for (List<String> each :
        List.of(
            List.of("{:limit 2} [[1 :a] [2 :b]]", ""),
            List.of("{:limit 2} [[1 :a] [3 :c]]", phantom),
            List.of("{:limit 3} [[1 :a] [2 :b]]", phantom),
            List.of("{:limit 1 :descending true} [[3 :c]]", ""),
            List.of("{:limit 1 :descending true} [[2 :b]]", phantom))) {
      History history = together(writes + "[[:query " + each.getFirst() + "]]");
      assertEquals(each.getLast(), worst(history, SERIALIZABLE), each.getFirst());
    }
  }

  @Test
  void aDeleteExplainsAnAbsentItemOnlyIfItCanPrecedeTheRead() throws Exception {
    History before = history("1 [[:w :x 1]]\n2 [[:w :x nil]]\n3 [[:query {} []]]", false);
    assertEquals("", worst(before, STRICT_SERIALIZABLE));
    History after = history("1 [[:w :x 1]]\n3 [[:query {} []]]\n2 [[:w :x nil]]", false);
    assertEquals("G-single-phantom-realtime", worst(after, STRICT_SERIALIZABLE));
    History get = history("1 [[:w :x 1]]\n3 [[:r :x nil]]\n2 [[:w :x nil]]", false);
    assertEquals("G-single-realtime", worst(get, STRICT_SERIALIZABLE));
    History rolledBack = history("1 [[:w :x 1]]\n!2 [[:w :x nil]]\n3 [[:query {} []]]", false);
    assertEquals("G-single-phantom-realtime", worst(rolledBack, STRICT_SERIALIZABLE));
  }

  @Test
  void aQueryMustNotReturnADeletedItem() throws Exception {
    History history = history("1 [[:w :x 1]]\n2 [[:w :x nil]]\n3 [[:query {} [[:x 1]]]]", false);
    assertEquals("G-single-realtime", worst(history, STRICT_SERIALIZABLE));
  }

  @Test
  void aQuerySeesTheWritesOfItsOwnTransaction() throws Exception {
    assertEquals("internal", worst(together("1 [[:w :x 1] [:query {} []]]"), SERIALIZABLE));
    assertEquals("", worst(together("1 [[:w :x 1] [:w :x nil] [:query {} []]]"), SERIALIZABLE));
  }

  @Test
  void aResultMustSatisfyItsOwnPredicate() throws Exception {
    for (String query :
        List.of(
            "{:to 2} [[2 :b]]",
            "{:limit 1} [[1 :a] [2 :b]]",
            "{} [[2 :b] [1 :a]]",
            "{} [[1 :a] [1 :a]]")) {
      History history = together("1 [[:w 1 :a] [:w 2 :b]]\n2 [[:query " + query + "]]");
      assertEquals("invalid-result", worst(history, READ_UNCOMMITTED), query);
    }
  }

  @Test
  void aMalformedQueryIsRejected() {
    for (String query :
        List.of("{:form 1} []", "{:limit 0} []", "{:where {:a [1]}} []", ":x []", "{} [1]")) {
      assertThrows(
          HistoryFormatException.class,
          () -> worst(together("1 [[:query " + query + "]]"), SERIALIZABLE),
          query);
    }
  }
}
