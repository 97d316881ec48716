package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Form;
import dev.gamut.contract.driver.Request.Guard;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The checker detects wrong results of consistent reads and range deletes.
final class SeveralKeysTest {
  private static final List<String> KEYS = List.of("k1", "k2");

  private Script script = new Script();

  private void write(Form form, Action action, String value) {
    var parts =
        KEYS.stream()
            .map(key -> new Request.Mutation(key, action, value, Guard.NONE, "", 0))
            .toList();
    script.add(
        new Request.Write("t", form, parts, 0, null, null),
        ContractResult.of(ContractStatus.OK, ""),
        null);
  }

  private ContractResult.Item item(String key, String value) {
    script.key = key;
    return script.item(value);
  }

  private void readAll(ContractResult result) {
    script.add(
        new Request.Read("t", Request.Path.READ_ALL, KEYS, "", "linearizable", 0, null),
        result,
        null);
  }

  private void readAll(String first, String second) {
    readAll(ContractResult.ok(List.of(item("k1", first), item("k2", second)), ""));
  }

  @Test
  void aConsistentReadMustNotSeeHalfOfATransaction() {
    write(Form.TRANSACTION, Action.PUT, "a");
    script.duration = 100;
    write(Form.TRANSACTION, Action.PUT, "b");
    script.duration = 1;
    script.time -= 50;
    readAll("a", "a");
    script.assertViolatedBy(Guarantee.TRANSACTIONS, () -> readAll("b", "a"));
  }

  @Test
  void aConsistentReadMustNotBeStale() {
    write(Form.TRANSACTION, Action.PUT, "a");
    write(Form.TRANSACTION, Action.PUT, "b");
    script.assertViolatedBy(Guarantee.TRANSACTIONS, () -> readAll("a", "a"));
  }

  @Test
  void aConsistentReadMustNotReportAConflict() {
    script.duration = 100;
    write(Form.TRANSACTION, Action.PUT, "a");
    script.duration = 1;
    script.time -= 50;
    script.assertViolatedBy(
        Guarantee.AVAILABILITY, () -> readAll(ContractResult.of(ContractStatus.CONFLICT, "")));
  }

  @Test
  void aFeedReportsARangeDeleteAtOnceUnlessTheItemHadExpired() {
    Runnable poll = () -> script.readAll(Request.Path.FEED, "", item("k2", "a"));
    deleteRangeAfter(10_000, "ttl=5s");
    poll.run();
    assertEquals(List.of(), script.check().violations());
    deleteRangeAfter(0, "ttl=5s");
    script.assertViolatedBy(Guarantee.CAUGHT_UP, poll);
  }

  /// Starts a history in which a range is deleted some time after an item with a TTL was written.
  private void deleteRangeAfter(long millis, String... settings) {
    script = new Script(settings);
    script.key = "k2";
    script.put("a");
    script.time += millis;
    write(Form.RANGE, Action.DELETE, "");
  }

  @ParameterizedTest
  @CsvSource({
    "consensus, linearizable, LINEARIZABILITY",
    "leaderless, regular, WRITES_HAVE_VIEWS",
    "multi-leader, regular, WRITES_HAVE_VIEWS"
  })
  void aRangeDeleteMustNotLeaveAnEarlierWrite(String strategy, String level, Guarantee violated) {
    script = new Script("strategy=" + strategy);
    script.use("n1", level);
    script.key = "k2";
    script.put("a");
    write(Form.RANGE, Action.DELETE, "");
    script.time += 60_000;
    script.assertViolatedBy(violated, () -> script.get("", "a"));
  }

  @Test
  void aRangeDeleteCanLeaveAValueThatExpiresWithinTheSkewOnlyOnAConvergentTable() {
    deleteRangeAfter(4_950, "strategy=leaderless", "conflict=last-writer-wins", "ttl=5s");
    script.get("", "a");
    assertEquals(List.of(), script.check().violations());
    script.time += 2_000;
    script.assertViolatedBy(Guarantee.TTL, () -> script.get("", "a"));

    deleteRangeAfter(2_000, "strategy=leaderless", "conflict=last-writer-wins", "ttl=5s");
    script.assertViolatedBy(Guarantee.LAST_WRITER_WINS, () -> script.get("", "a"));
    deleteRangeAfter(4_950, "ttl=5s");
    script.assertViolatedBy(Guarantee.LINEARIZABILITY, () -> script.get("", "a"));
  }

  @Test
  void aRangeDeleteCanLeaveAnUnconvergedWriteOfAnotherSite() {
    script = new Script("strategy=multi-leader", "conflict=last-writer-wins");
    script.key = "k2";
    script.use("n2", "regular");
    script.put("a");
    script.time += 5_000;
    script.use("n1", "regular");
    write(Form.RANGE, Action.DELETE, "");
    script.time += 60_000;
    script.get("", "a");
    write(Form.RANGE, Action.DELETE, "");
    script.assertViolatedBy(Guarantee.LAST_WRITER_WINS, () -> script.get("", "a"));
  }
}
