package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Retries after a hash table was converted to a range table.
final class RetryMatcherTest {
  private static final TableIdentity FIRST = new TableIdentity(new TableId(3), PartitionBy.HASH, 0);
  private static final TableId COPY = new TableId(4);
  private static final long EXPIRES_AT = 900_000;

  private static Operation.Put put(PartitionBy order, long expiresAtMillis) {
    Value value = Value.text("v").withTtl(60_000);
    return new Operation.Put(
        Key.of("k").encodedKey(order), new Condition.Always(), value, expiresAtMillis);
  }

  @Test
  void theRetryOfAPutMatchesItsInheritedOutcome() {
    OperationId id = new OperationId(1, 1, 1, HybridTime.ofMillis(1_000_000));
    DeduplicationTable outcomes = new DeduplicationTable(Bytes.EMPTY);
    outcomes.remember(
        id,
        new Outcome.Applied(new Version(HybridTime.ofMillis(5), new Dot(2, 5))),
        RequestFingerprints.of(put(PartitionBy.HASH, EXPIRES_AT)));
    RetryMatcher retries = matcherOfCopy(outcomes);

    assertFalse(retries.isReused(id, put(PartitionBy.RANGE, EXPIRES_AT)));
    assertTrue(retries.isReused(id, put(PartitionBy.RANGE, EXPIRES_AT + 1)));
  }

  @Test
  void aTransactionKeepsItsFingerprints() {
    Step retried = step(COPY, put(PartitionBy.RANGE, EXPIRES_AT));
    assertEquals(
        RequestFingerprints.ofTransaction(
            List.of(step(FIRST.table(), put(PartitionBy.HASH, EXPIRES_AT)))),
        RequestFingerprints.ofTransaction(List.of(retried.translate(PartitionBy.RANGE, FIRST))));
  }

  @Test
  void aTransactionInEitherCommandFormatIsRecognizedAfterItsPartitionSplits() {
    OperationId id = new OperationId(1, 1, 1, HybridTime.ofMillis(1_000_000));
    Operation local = new Operation.OfTransaction(new TransactionRequest.Decide(transfer(10)));
    Command present = new Command(1, id, local);
    for (Command first : List.of(present, EarlierCommands.inFormat1(present))) {
      DeduplicationTable outcomes = new DeduplicationTable(Bytes.EMPTY);
      RetryMatcher retries = matcherOfCopy(outcomes);
      LogEntry entry = new LogEntry(5, 1, HybridTime.ofMillis(5), first.encode());
      outcomes.remember(
          id,
          new Outcome.Applied(new Version(entry.time(), new Dot(2, 5))),
          retries.fingerprint(first, entry));

      assertFalse(retries.isReused(id, distributed(transfer(10))), "format " + first.format());
      assertTrue(retries.isReused(id, distributed(transfer(11))), "format " + first.format());
    }
  }

  private static List<Step> transfer(long amount) {
    return List.of(add(0, "ann", -amount), add(1, "zoe", amount));
  }

  private static Step add(int number, String key, long amount) {
    Bytes encodedKey = Key.of(key).encodedKey(PartitionBy.RANGE);
    Condition always = new Condition.Always();
    Operation.Update add = new Operation.Update(encodedKey, always, Change.add(amount), 1 << 20);
    return new Step(number, COPY, encodedKey, always, add);
  }

  /// Returns the decision on a transaction whose last step is in another partition.
  private static Operation distributed(List<Step> steps) {
    List<Step> translated = steps.stream().map(s -> s.translate(PartitionBy.RANGE, FIRST)).toList();
    return new Operation.OfTransaction(
        new TransactionRequest.Decide(
            List.of(steps.getFirst()),
            List.of(new PartitionId(6)),
            new TransactionRequest.Commit(steps).asAsked().checksum(),
            RequestFingerprints.ofTransaction(translated, List.of(FIRST))));
  }

  private static RetryMatcher matcherOfCopy(DeduplicationTable outcomes) {
    RetryMatcher retries =
        new RetryMatcher(
            new PartitionDescriptor(
                new PartitionId(5), COPY, 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1))),
            outcomes);
    retries.setTable(FIRST.recordIn(TableSpec.consensus("t").byRange().forNodes(1)));
    return retries;
  }

  private static Step step(TableId table, Operation.Put put) {
    return new Step(0, table, put.encodedKey(), new Condition.Always(), put);
  }
}
