package dev.gamut.node.strategy.transaction;

import static java.time.Duration.ofMillis;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.PreparedTransaction;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Resolves transaction locks that have been held for too long on a participant's leader, by asking
/// the transaction's coordinator for the outcome. A coordinator that does not know the transaction
/// aborts it, so locks remain only while the coordinator has no leader.
final class OrphanedTransactionLocks {
  /// How long a transaction may stay prepared before its coordinator is queried.
  private static final Limit RESOLVE_AFTER_NANOS =
      new Limit("transaction.resolve-delay", ofMillis(300), ofMillis(1), ofMillis(200));

  private final CrossPartitionSender others;
  private final Transactions state;
  private final TransactionLogSubmitter log;

  /// When this leader first saw each prepared transaction, or last queried its coordinator.
  private final TreeMap<TransactionId, Long> seenNanos = new TreeMap<>();

  OrphanedTransactionLocks(
      CrossPartitionSender others, Transactions state, TransactionLogSubmitter log) {
    this.others = others;
    this.state = state;
    this.log = log;
  }

  /// Forgets how long each transaction has been prepared. Called when the term changes, because a
  /// new leader starts its own timeouts.
  void clear() {
    seenNanos.clear();
  }

  void resolveOverdue(long nowNanos) {
    Set<TransactionId> stillPrepared = new HashSet<>();
    for (PreparedTransaction each : List.copyOf(state.prepared())) {
      stillPrepared.add(each.id());
      Long since = seenNanos.putIfAbsent(each.id(), nowNanos);
      if (since != null && RESOLVE_AFTER_NANOS.isReachedBy(nowNanos - since)) {
        seenNanos.put(each.id(), nowNanos);
        DefensiveBranch.ORPHANED_LOCKS_RESOLVED.taken();
        queryCoordinator(each);
      }
    }
    seenNanos.keySet().retainAll(stillPrepared);
  }

  private void queryCoordinator(PreparedTransaction prepared) {
    if (Defect.UNLOCK_UNDECIDED.isPlanted()) {
      finish(prepared.id(), false);
      return;
    }
    others.send(
        prepared.home(),
        prepared.operation(),
        prepared.ranges() != null
            ? new TransactionRequest.Resolve(prepared.id())
            : new TransactionRequest.Abort(
                prepared.request(),
                Outcome.Aborted.COLLISION,
                state.retries().fingerprintsOf(prepared)),
        log.timeoutNanos(),
        result -> {
          switch (result) {
            case Result.Written(Outcome.Unknown(Outcome.Cause cause)) when !cause.isFinal() -> {}
            case Result.Written(Outcome outcome) ->
                finish(prepared.id(), outcome.written() != null);
            case Result.Refused refused when isFinal(refused) -> finish(prepared.id(), false);
            default -> {}
          }
        });
  }

  /// Returns whether the coordinator's error proves that the prepared transaction can never commit,
  /// so that this participant may roll it back: the coordinator's table was dropped, or the
  /// operation ID belongs to another transaction.
  private static boolean isFinal(Result.Refused refused) {
    return refused.equals(CrossPartitionSender.DROPPED)
        || refused.reason() == Result.Reason.OPERATION_ID_REUSED;
  }

  private void finish(TransactionId id, boolean isCommitted) {
    if (log.leadingTerm() != 0) {
      log.submitEnding(OperationId.NONE, new TransactionRequest.Finish(id, isCommitted), _ -> {});
    }
  }
}
