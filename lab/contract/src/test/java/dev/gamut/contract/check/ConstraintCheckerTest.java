package dev.gamut.contract.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRange.Kind;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Action;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentRequest.Write;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.DocumentResult.Row;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ConstraintHistory;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.ContractTableSettings;
import dev.gamut.contract.history.DocumentCall;
import dev.gamut.contract.history.TableCallHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ConstraintCheckerTest {
  private static final long SECOND = 1_000_000_000L;
  private static final String A = "g0000a/0";
  private static final String B = "g0000a/1";
  private static final DocumentRange ALL = DocumentRange.of(Kind.WITHIN, 0, "g0000a", 0, 3);
  private static final DocumentResult OK = DocumentResult.OK;
  private static final DocumentResult UNKNOWN = DocumentResult.of(ContractStatus.UNKNOWN, "");

  private final List<DocumentCall> calls = new ArrayList<>();
  private final List<ContractExchange> commands = new ArrayList<>();
  private final List<ContractFault> faults = new ArrayList<>();
  private long now;

  @Test
  void twoTransactionsCannotBothFindARangeEmptyAndInsertIntoIt() {
    DocumentResult empty = found();
    call(transaction(ALL, put(A, 1)), empty);
    assertViolates();
    overlapping(transaction(ALL, put(B, 2)), empty);
    assertViolates(Guarantee.RANGE_READS);
  }

  @Test
  void aLimitedReadMustReturnTheFirstMatchesInItsDirection() {
    write(put(A, 1), OK);
    write(put(B, 2), OK);
    DocumentRange last = new DocumentRange(Kind.WITHIN, 0, "g0000a", 0, 3, false, true, 1);
    call(transaction(last), found(put(B, 2)));
    assertViolates();
    call(transaction(last), found(put(A, 1)));
    assertViolates(Guarantee.RANGE_READS);
  }

  @Test
  void aRangeDeleteRemovesEveryItemThatItDoesNotWrite() {
    write(put(A, 1), OK);
    call(new Operation("t", Form.COMMIT, 0, List.of(), ALL, List.of(put(B, 2)), null), OK);
    call(transaction(ALL), found(put(B, 2)));
    assertViolates();
    call(transaction(ALL), found(put(A, 1), put(B, 2)));
    assertViolates(Guarantee.RANGE_READS);
  }

  @Test
  void aSynchronousIndexMustReturnAnAcknowledgedDocument() {
    build(ContractIndex.SYNCHRONOUS, DocumentResult.READY);
    write(put(A, 1), OK);
    var query = Operation.reading("t", Form.READ, DocumentRange.of(Kind.SYNCHRONOUS, 0, "", 0, 6));
    overlapping(query, found());
    assertViolates();
    call(query, found());
    assertViolates(Guarantee.SYNCHRONOUS_INDEXES);
  }

  @Test
  void valuesCanBeSwappedButNotShared() {
    build(ContractIndex.UNIQUE, DocumentResult.READY);
    write(put(A, 1), OK);
    write(put(B, 2), OK);
    call(Operation.writing("t", Form.COMMIT, List.of(put(A, 2), put(B, 1))), OK);
    assertViolates();
    write(put(A, 1), OK);
    assertViolates(Guarantee.UNIQUE_INDEXES);
  }

  @Test
  void aReportedDuplicateMustHaveExisted() {
    build(ContractIndex.UNIQUE, DocumentResult.READY);
    write(put(A, 1), UNKNOWN);
    faults.add(ContractFault.other(0, now));
    write(put(B, 1), DocumentResult.duplicate(A));
    write(Write.of(A, Action.DELETE, put(A, 1).document()), OK);
    assertViolates();
    write(put(B, 1), DocumentResult.duplicate(A));
    assertViolates(Guarantee.UNIQUE_INDEXES);
  }

  @Test
  void anExpiredDocumentFreesItsValue() {
    build(ContractIndex.UNIQUE, DocumentResult.READY);
    write(new Write(A, Action.PUT, put(A, 1).document(), Request.Guard.NONE, 10_000), OK);
    write(put(B, 1), DocumentResult.duplicate(A));
    assertViolates();
    now += 20 * SECOND;
    write(put(B, 1), DocumentResult.duplicate(A));
    assertViolates(Guarantee.UNIQUE_INDEXES);
  }

  @Test
  void anIndexWithDuplicatesCannotBecomeReady() {
    write(put(A, 1), OK);
    write(put(B, 1), OK);
    build(ContractIndex.UNIQUE, DocumentResult.CONFLICTS);
    write(put(B, 1), OK);
    assertViolates();
    build(ContractIndex.UNIQUE, DocumentResult.READY);
    assertViolates(Guarantee.UNIQUE_INDEXES);
  }

  @Test
  void aRetryMustReceiveTheOriginalRejection() {
    build(ContractIndex.UNIQUE, DocumentResult.READY);
    write(put(A, 1), OK);
    Operation second = Operation.writing("t", Form.WRITE, List.of(put(B, 1)));
    call(second.as(new Request.Attempt("c", 1, 0)), DocumentResult.duplicate(A));
    call(second.as(new Request.Attempt("c", 1, 5)), OK);
    assertViolates(Guarantee.EXACTLY_ONCE);
  }

  @Test
  void onlyWritesThatChangeEntriesNeedThePartitionOfTheIndex() {
    build(ContractIndex.UNIQUE, DocumentResult.READY);
    describe("t", "n1", "n2", "n3");
    describe("t.unique", "n3", "n4", "n5");
    List<String> down = List.of("n4", "n5");
    faults.add(
        new ContractFault(ContractFault.Kind.NETWORK, 30 * SECOND, 999 * SECOND, down, List.of()));
    now = 60 * SECOND;
    write(put(A, 1), UNKNOWN);
    assertViolates();
    now += 60 * SECOND;
    write(new Write(B, Action.SET_MARK, put(B, 1).document(), Request.Guard.PRESENT, 0), UNKNOWN);
    assertViolates(Guarantee.AVAILABILITY);
  }

  private static Write put(String key, int value) {
    return Write.of(key, Action.PUT, new ContractDocument(0, value, 0, false, List.of(value)));
  }

  private static Operation transaction(DocumentRange range, Write... writes) {
    return new Operation("t", Form.TRANSACTION, 0, List.of(range), null, List.of(writes), null);
  }

  private static DocumentResult found(Write... puts) {
    List<Row> rows = Stream.of(puts).map(put -> new Row(put.key(), put.document())).toList();
    return OK.having(List.of(rows), DocumentResult.NO_COUNT);
  }

  private void build(ContractIndex index, String state) {
    call(new DocumentRequest.CreateIndex("t", index, List.of()), OK);
    call(
        new DocumentRequest.DescribeIndex("t", index), DocumentResult.of(ContractStatus.OK, state));
  }

  private void describe(String table, String... nodes) {
    var replicas = Stream.of(nodes).map(node -> new ContractResult.Value(node, "")).toList();
    var partition = new ContractResult.Item("p", ContractStatus.OK, replicas, "", null);
    Request request = new Request.Command(table, Request.Verb.DESCRIBE, Map.of());
    ContractResult result = ContractResult.ok(List.of(partition), "");
    commands.add(new ContractExchange("java@n1", "n1", 0, request, result, ++now, ++now, null));
  }

  private void write(Write write, DocumentResult result) {
    call(Operation.writing("t", Form.WRITE, List.of(write)), result);
  }

  private void call(DocumentRequest request, DocumentResult result) {
    now += 2 * SECOND;
    calls.add(new DocumentCall("java@n1", "n1", request, result, now - SECOND, now));
  }

  /// Adds a call that is concurrent with the previous one.
  private void overlapping(DocumentRequest request, DocumentResult result) {
    calls.add(new DocumentCall("java@n1", "n1", request, result, now - SECOND + 1, ++now));
  }

  private void assertViolates(Guarantee... expected) {
    SortedMap<String, String> sites = new TreeMap<>();
    IntStream.rangeClosed(1, 5).forEach(node -> sites.put("n" + node, ""));
    var table = new TableCallHistory("t", new ContractTableSettings(Map.of()), commands);
    var environment = new ContractEnvironment(sites, faults, SECOND, OptionalLong.empty());
    List<Violation> violations =
        ConstraintChecker.check(new ConstraintHistory(table, calls, now, environment)).violations();
    assertEquals(
        List.of(expected),
        violations.stream().flatMap(each -> each.guarantees().stream()).toList(),
        violations.toString());
  }
}
