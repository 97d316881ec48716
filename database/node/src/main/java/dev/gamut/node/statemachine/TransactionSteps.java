package dev.gamut.node.statemachine;

import static dev.gamut.base.Invariant.check;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Limits;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.apply.EvaluatedStep;
import dev.gamut.node.apply.TransactionEvaluation;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Accesses the items of transaction steps: reads what a [TransactionEvaluation] needs, and writes
/// its result.
final class TransactionSteps {
  private final AppliedItems items;
  private final ItemWriter writer;
  private final ReplicaLimits limits;
  private final Format1Transactions format1;
  private final IndexDefinitions indexes;
  private final String tooMuchReplaced;

  TransactionSteps(
      AppliedItems items,
      ItemWriter writer,
      ReplicaLimits limits,
      Format1Transactions format1,
      IndexDefinitions indexes) {
    this.indexes = indexes;
    this.items = items;
    this.writer = writer;
    this.limits = limits;
    this.format1 = format1;
    this.tooMuchReplaced =
        "with it the transaction would replace more than "
            + limits.replacedBytes()
            + " bytes in one partition of a table that keeps its changes";
  }

  /// Evaluates the steps of a transaction against the current items of their keys: checks their
  /// conditions, and computes the new values.
  ///
  /// @param version the version of the log entry
  /// @param rows receives the index rows that the steps change
  void judge(
      List<Step> steps,
      Command command,
      Version version,
      Store.Batch batch,
      List<RowChange> rows,
      Consumer<TransactionEvaluation> then) {
    if (!command.isRevisedTransaction()) {
      TransactionEvaluation judgement = Format1Transactions.judgement(steps, version);
      visit(
          steps,
          format1::reads,
          (_, item) -> judgement.evaluate(item),
          batch,
          () -> then.accept(judgement));
      return;
    }
    TransactionEvaluation judgement =
        new TransactionEvaluation(steps, version.time().millis(), version, bounds());
    boolean readsOld = isReplacedCounted(command) || !indexes.isEmpty();
    TableId backfill = backfillOf(command);
    visit(
        steps,
        step ->
            TransactionEvaluation.dependsOnItem(step)
                || (readsOld && step.write() != null)
                || backfill != null,
        (position, item) -> {
          Step step = steps.get(position);
          Value next = judgement.evaluate(item).next();
          if (backfill != null) {
            indexes.addRows(backfill, step, item, rows);
          } else if (step.write() != null && judgement.fault() == null) {
            long millis = version.time().millis();
            indexes.addChanges(step.number(), step.encodedKey(), item, next, millis, rows);
          }
        },
        batch,
        () -> then.accept(judgement));
  }

  /// Returns the table of the index that a command backfills, or null.
  static @Nullable TableId backfillOf(Command command) {
    return command.operation() instanceof Operation.OfTransaction(TransactionRequest.Prepare it)
            && it.voting() != null
        ? it.voting().backfill()
        : null;
  }

  /// Returns the encoded keys of the items that [#judge] and [#write] may read for a request.
  List<Bytes> itemsToRead(
      TransactionRequest request,
      Command command,
      Map<TransactionId, PreparedTransaction> prepared) {
    return switch (request) {
      case TransactionRequest.Prepare prepare -> itemsToJudge(prepare.steps(), command);
      case TransactionRequest.Decide decide -> itemsToJudge(decide.steps(), command);
      case TransactionRequest.Finish(TransactionId id, boolean isCommitted) when isCommitted -> {
        PreparedTransaction known = prepared.get(id);
        yield known == null ? List.of() : itemsToReplace(known.steps());
      }
      case TransactionRequest.FinishAll(List<TransactionId> ids) ->
          ids.stream()
              .map(prepared::get)
              .filter(Objects::nonNull)
              .flatMap(known -> itemsToReplace(known.steps()).stream())
              .toList();
      default -> List.of();
    };
  }

  private List<Bytes> itemsToJudge(List<Step> steps, Command command) {
    boolean readsOld =
        writer.needsOld()
            || !indexes.isEmpty()
            || (command.isRevisedTransaction() && isReplacedCounted(command));
    return steps.stream()
        .filter(
            step -> TransactionEvaluation.dependsOnItem(step) || (readsOld && step.write() != null))
        .map(Step::encodedKey)
        .toList();
  }

  private List<Bytes> itemsToReplace(List<EvaluatedStep> steps) {
    return writer.needsOld()
        ? steps.stream().filter(EvaluatedStep::isWritten).map(EvaluatedStep::encodedKey).toList()
        : List.of();
  }

  /// Returns an upper bound on the size of the values that an evaluated prepare overwrites.
  long replacedBytes(TransactionEvaluation judgement, Command command) {
    return isReplacedCounted(command) || !command.isRevisedTransaction()
        ? judgement.replacedBytes()
        : replacedBytesMax(command);
  }

  /// Returns the size that a prepare overwrites if all old values are as large as possible. It is 0
  /// for other commands, and unlimited for a prepare without an attempt number, which replicas of
  /// release 0.5.0 may also apply.
  private static long replacedBytesMax(Command command) {
    if (!(command.operation() instanceof Operation.OfTransaction(TransactionRequest.Prepare it))) {
      return 0;
    }
    long bytes = 0;
    for (Step step : it.steps()) {
      bytes += step.write() == null ? 0 : Limits.VALUE_SIZE_MAX;
    }
    return it.attempt() == 0 ? Long.MAX_VALUE : bytes;
  }

  /// Returns whether a transaction must add up the size of the items that it overwrites. That size
  /// is limited in a table with a change feed, which records the old items. The table may get a
  /// feed before a prepared transaction finishes, so a prepare also counts the size, unless it
  /// writes too few keys to exceed the limit. That saves each replica a read per key.
  private boolean isReplacedCounted(Command command) {
    return Defect.COUNT_BY_OWN_INDEXES.isPlanted()
        ? writer.needsOld()
        : writer.hasChangeFeed() || replacedBytesMax(command) > limits.replacedBytes();
  }

  private TransactionEvaluation.Bounds bounds() {
    return new TransactionEvaluation.Bounds(
        limits.transactionBytes(),
        writer.hasChangeFeed() || Defect.COUNT_BY_OWN_INDEXES.isPlanted()
            ? limits.replacedBytes()
            : Long.MAX_VALUE,
        tooMuchReplaced);
  }

  /// Reads the current item for each step of a transaction in turn, and passes it to `judgement`,
  /// which checks the step's condition and computes its new value.
  ///
  /// @param reads whether to read the item of a step; otherwise it is treated as missing
  private void visit(
      List<Step> steps,
      Predicate<Step> reads,
      AppliedItems.Visitor judgement,
      Store.Batch batch,
      Runnable done) {
    List<@Nullable Bytes> keys = new ArrayList<>(steps.size());
    for (Step step : steps) {
      keys.add(reads.test(step) ? step.encodedKey() : null);
    }
    items.visitAll(batch, keys, judgement, done);
  }

  /// Evaluates a transaction that was prepared in command format 1 a second time and writes its
  /// items, because that format stores the request rather than the new values.
  void judgeAgain(TransactionId id, Version version, Store.Batch batch, Runnable then) {
    List<Step> steps = format1.steps(id);
    TransactionEvaluation judgement = format1.finish(id, version);
    visit(
        steps,
        format1::reads,
        (_, item) -> judgement.evaluate(item),
        batch,
        () -> {
          check(judgement.fault() == null, "a locked item has changed: " + judgement.fault());
          write(judgement.steps(), version, version.time(), version.time(), batch, then);
        });
  }

  /// Writes the new items of evaluated transaction steps. The old items are read only to maintain
  /// indexes and the change feed, and do not affect the result.
  ///
  /// @param judged when the steps were evaluated
  /// @param ttlStart the time from which the TTL of the written values counts
  void write(
      List<EvaluatedStep> steps,
      Version version,
      HybridTime judged,
      HybridTime ttlStart,
      Store.Batch batch,
      Runnable done) {
    boolean needsOld = writer.needsOld();
    List<EvaluatedStep> written = new ArrayList<>(steps.size());
    List<@Nullable Bytes> keys = new ArrayList<>(steps.size());
    for (EvaluatedStep step : steps) {
      if (step.isWritten()) {
        written.add(step);
        keys.add(needsOld ? step.encodedKey() : null);
      }
    }
    items.visitAll(
        batch,
        keys,
        (position, old) -> {
          EvaluatedStep step = written.get(position);
          Value next = step.next();
          Version stamp =
              next != null && next.expires() ? new Version(ttlStart, version.dot()) : version;
          writer.write(step.encodedKey(), old, step.item(stamp), judged.millis(), batch);
          if (next == null) {
            writer.watch().removed(step.encodedKey(), version, batch);
          }
        },
        done);
  }
}
