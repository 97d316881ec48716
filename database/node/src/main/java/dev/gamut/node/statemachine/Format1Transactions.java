package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Limits;
import dev.gamut.model.OperationId;
import dev.gamut.node.apply.JudgedStep;
import dev.gamut.node.apply.TransactionJudgement;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;
import java.util.TreeMap;

/// Transactions as the first release that had them applies them: logs and records of its time, and
/// those written while one of its nodes may be there. Can go once no such release is supported.
///
/// It judges a transaction when it is prepared, keeps what was asked for, and judges that again
/// when it is finished. What an unconditional write replaces counts only if the replica reads it,
/// for its indexes or for changes that are kept. So replicas may come to different results when
/// more than 16 MiB are replaced.
final class Format1Transactions {
  static final int FORMAT = 1;
  private static final TransactionJudgement.Bounds BOUNDS =
      new TransactionJudgement.Bounds(
          Limits.TRANSACTION_SIZE_MAX, 8L * Limits.TRANSACTION_SIZE_MAX);

  /// It was within the limits when it was prepared. That must not end a replica which has begun to
  /// read more since.
  private static final TransactionJudgement.Bounds BOUNDLESS =
      new TransactionJudgement.Bounds(Long.MAX_VALUE, Long.MAX_VALUE);

  private final ItemWriter writer;
  private final TreeMap<TransactionId, Unjudged> prepared = new TreeMap<>();

  /// @param time of the entry that prepared it: what had not expired then has not for it
  private record Unjudged(HybridTime time, List<Step> steps) {}

  Format1Transactions(ItemWriter writer) {
    this.writer = writer;
  }

  /// Whether the item of a step is read, so that it counts.
  boolean reads(Step step) {
    return TransactionJudgement.dependsOnItem(step) || (step.write() != null && writer.needsOld());
  }

  static TransactionJudgement judgement(List<Step> steps, Version version) {
    return new TransactionJudgement(steps, version.time().millis(), version, BOUNDS);
  }

  /// Returns the record of a transaction that is prepared.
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

  /// Judges a transaction again that is to be finished.
  TransactionJudgement finish(TransactionId id, Version version) {
    Unjudged known = prepared.remove(id);
    if (known == null) {
      throw new IllegalStateException("nothing is prepared of " + id);
    }
    return new TransactionJudgement(known.steps(), known.time().millis(), version, BOUNDLESS);
  }

  void forget(TransactionId id) {
    prepared.remove(id);
  }

  void clear() {
    prepared.clear();
  }

  /// Takes a record behind its format.
  Prepared load(ByteReader in) throws MalformedException {
    OperationId operation = OperationId.read(in);
    HybridTime time = new HybridTime(in.i64());
    if (!(TransactionRequest.read(in) instanceof TransactionRequest.Prepare request)) {
      throw new MalformedException("no prepared transaction");
    }
    prepare(operation, time, request);
    return locking(operation, time, request);
  }

  /// What others need to know of it. Nobody noted when items expire that were read, so each may
  /// have.
  static Prepared locking(
      OperationId operation, HybridTime time, TransactionRequest.Prepare request) {
    return new Prepared(
        operation,
        time,
        request.home(),
        request.request(),
        0,
        request.steps().stream()
            .map(step -> new JudgedStep(step.encodedKey(), step.write() != null, null, 0))
            .toList(),
        0);
  }
}
