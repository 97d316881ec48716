package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Limits;
import dev.gamut.model.OperationId;
import dev.gamut.node.apply.EvaluatedStep;
import dev.gamut.node.apply.TransactionEvaluation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;
import java.util.TreeMap;

/// Applies transactions in command format 1, which the first release with transactions wrote. It is
/// needed as long as logs or records in that format are supported.
///
/// Such a transaction is evaluated when it is prepared. Its request is stored, and evaluated again
/// when it is finished. The item that an unconditional write replaces counts toward the size limit
/// only if the replica reads it, for an index or a change feed. Replicas may therefore diverge if
/// more than 16 MiB are replaced.
///
/// The prepared record is `1 u8 · operation id · time i64 · prepare request`.
final class Format1Transactions {
  static final int FORMAT = 1;
  private static final TransactionEvaluation.Bounds BOUNDS =
      new TransactionEvaluation.Bounds(
          Limits.TRANSACTION_SIZE_MAX, 8L * Limits.TRANSACTION_SIZE_MAX);

  /// No size limits, for evaluating a prepared transaction again when it finishes. It was within
  /// the limits when it was prepared. It must not fail now just because the replica has since
  /// started to read the items that it replaces, for example for a new index.
  private static final TransactionEvaluation.Bounds UNBOUNDED =
      new TransactionEvaluation.Bounds(Long.MAX_VALUE, Long.MAX_VALUE);

  private final ItemWriter writer;
  private final TreeMap<TransactionId, Unjudged> prepared = new TreeMap<>();

  /// A prepared transaction's steps, which are evaluated again when it finishes.
  ///
  /// @param time the time of the prepare entry, at which the expiry of items is evaluated
  private record Unjudged(HybridTime time, List<Step> steps) {}

  Format1Transactions(ItemWriter writer) {
    this.writer = writer;
  }

  /// Returns whether a step's current item is read, and so counts toward the limit on replaced
  /// bytes.
  boolean reads(Step step) {
    return TransactionEvaluation.dependsOnItem(step) || (step.write() != null && writer.needsOld());
  }

  static TransactionEvaluation judgement(List<Step> steps, Version version) {
    return new TransactionEvaluation(steps, version.time().millis(), version, BOUNDS);
  }

  /// Registers a prepared transaction, and returns the encoded record to store for it.
  Bytes prepare(OperationId operation, HybridTime time, TransactionRequest.Prepare request) {
    prepared.put(
        TransactionId.of(operation, request.request()), new Unjudged(time, request.steps()));
    ByteWriter out = new ByteWriter().u8(FORMAT);
    operation.write(out);
    request.write(out.i64(time.value()));
    return out.take();
  }

  boolean has(TransactionId id) {
    return prepared.containsKey(id);
  }

  List<Step> steps(TransactionId id) {
    Unjudged known = prepared.get(id);
    return known == null ? List.of() : known.steps();
  }

  /// Removes a prepared transaction that has committed, and returns a new evaluation of its steps,
  /// which computes the values to write.
  TransactionEvaluation finish(TransactionId id, Version version) {
    Unjudged known = prepared.remove(id);
    if (known == null) {
      throw new IllegalStateException("nothing is prepared of " + id);
    }
    return new TransactionEvaluation(known.steps(), known.time().millis(), version, UNBOUNDED);
  }

  void forget(TransactionId id) {
    prepared.remove(id);
  }

  void clear() {
    prepared.clear();
  }

  /// Registers a prepared transaction from its stored record, whose format byte has been read.
  PreparedTransaction load(ByteReader in) throws MalformedException {
    OperationId operation = OperationId.read(in);
    HybridTime time = new HybridTime(in.i64());
    if (!(TransactionRequest.read(in) instanceof TransactionRequest.Prepare request)) {
      throw new MalformedException("no prepared transaction");
    }
    prepare(operation, time, request);
    return locking(operation, time, request);
  }

  /// Builds the [PreparedTransaction] record of a transaction with only what its locks need, and no
  /// values. Format 1 does not record when the items that were read expire, so they are locked as
  /// if they had expired, which also blocks readers.
  static PreparedTransaction locking(
      OperationId operation, HybridTime time, TransactionRequest.Prepare request) {
    return new PreparedTransaction(
        operation,
        time,
        request.home(),
        request.request(),
        0,
        request.steps().stream()
            .map(step -> new EvaluatedStep(step.encodedKey(), step.write() != null, null, 0))
            .toList(),
        0,
        null);
  }
}
