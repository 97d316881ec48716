package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRange.Kind;
import dev.gamut.contract.driver.DocumentRequest.Action;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentRequest.Write;
import dev.gamut.contract.driver.DocumentResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Provokes anomalies whose exact conditions random operations seldom meet. Each race has its own
/// group, which no worker disturbs.
final class RaceGenerator {
  /// These groups follow those of the workers, and none of them has bookings.
  private static final int FIRST_GROUP = 5_001;

  private static final int GROUP_STEP = 2;
  private static final int GROUP_MAX = 9_999;
  private static final int TAKEOVER_ATTEMPTS = 5;

  private final ConstraintTable table;
  private final ContractRandomChoices draws;
  private int group = FIRST_GROUP;

  RaceGenerator(ConstraintTable table, ContractRandomChoices draws) {
    this.table = table;
    this.draws = draws;
  }

  void run() {
    if (group + GROUP_STEP > GROUP_MAX) {
      return;
    }
    group += GROUP_STEP;
    switch (draws.below(table.ready.contains(ContractIndex.UNIQUE) ? 3 : 2)) {
      case 0 -> writeToEachOthersRange();
      case 1 -> insertBetweenResults();
      default -> rewriteExpired();
    }
    createTwice();
  }

  /// Two puts create one key with different entries, so neither finds the other's rows at first.
  private void createTwice() {
    Write first = put(2, 0);
    Write second = Write.of(first.key(), Action.PUT, put(2, 1).document());
    concurrently(
        Operation.writing(table.name(), Form.WRITE, List.of(first)),
        Operation.writing(table.name(), Form.WRITE, List.of(second)));
  }

  /// Two transactions read different partition keys, and each inserts into the other's.
  private void writeToEachOthersRange() {
    concurrently(
        transaction(DocumentRange.of(Kind.WITHIN, group, partitionKey(0), 0, 1), put(1, 0)),
        transaction(DocumentRange.of(Kind.WITHIN, group, partitionKey(1), 0, 1), put(0, 0)));
  }

  /// Two transactions read up to a limit, and each inserts before its last result.
  private void insertBetweenResults() {
    write(Form.COMMIT, put(0, 0), put(0, 3));
    List<Kind> kinds = new ArrayList<>(List.of(Kind.WITHIN));
    table.ready.stream()
        .filter(index -> index != ContractIndex.UNIQUE)
        .forEach(index -> kinds.add(Kind.valueOf(index.name())));
    DocumentRange range =
        new DocumentRange(
            draws.pick(kinds), group, partitionKey(0), 0, 4, false, draws.chance(0.5), 2);
    concurrently(transaction(range, put(0, 1)), transaction(range, put(0, 2)));
  }

  /// A document takes the value of one that has just expired, which is then written again.
  private void rewriteExpired() {
    Write first = put(0, 0);
    long ttlMillis = draws.between(20, 300);
    write(
        Form.WRITE, new Write(first.key(), Action.PUT, first.document(), first.guard(), ttlMillis));
    table.target.sleep(ttlMillis * 1_000_000);
    Write second = Write.of(partitionKey(1) + "/0", Action.PUT, put(0, 0).document());
    for (int i = 0; i < TAKEOVER_ATTEMPTS && write(Form.WRITE, second).isDuplicate(); i++) {
      table.target.sleep(draws.between(1, 100) * 1_000_000);
    }
    write(Form.WRITE, put(0, 0));
  }

  private void concurrently(Operation one, Operation other) {
    table.target.runAll(
        Stream.of(one, other)
            .<Runnable>map(
                operation -> {
                  ContractRandomChoices own = draws.split();
                  return () -> table.callAny(operation, own);
                })
            .toList());
  }

  private DocumentResult write(Form form, Write... writes) {
    return table.callAny(Operation.writing(table.name(), form, List.of(writes)), draws);
  }

  private Operation transaction(DocumentRange read, Write write) {
    return new Operation(
        table.name(), Form.TRANSACTION, group, List.of(read), null, List.of(write), null);
  }

  /// Returns a put whose slot is its sort key, and whose value belongs to its key.
  private Write put(int partitionKey, int sortKey) {
    List<Integer> values = List.of(100 * group + 10 * partitionKey + sortKey);
    var document = new ContractDocument(group, table.commands.nextNumber(), sortKey, false, values);
    return Write.of(partitionKey(partitionKey) + "/" + sortKey, Action.PUT, document);
  }

  private String partitionKey(int index) {
    return ContractDocument.partitionKey(group, index);
  }
}
