package dev.gamut.node.strategy.singleleader;

import dev.gamut.base.HybridTime;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.DeduplicationTable;
import dev.gamut.node.statemachine.SingleLeaderStateMachine;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Predicts the outcome of writes that are in a leader's log but not yet applied. A write may be
/// acknowledged before it is applied only if it is certain to succeed. The preceding writes can
/// prevent that: one may be an earlier attempt at the same write, fill the client's limit on stored
/// outcomes, or cause its client ID to expire.
final class UnappliedWrites {
  private final SingleLeaderStateMachine machine;
  private final ArrayDeque<Unapplied> writes = new ArrayDeque<>();

  /// The unapplied writes of each client, by client ID. Never iterated, so its order does not
  /// matter.
  private final Map<Long, ClientWrites> clients = new HashMap<>();

  private long term;
  private long grantedMillis;

  /// A write that is in the log but not yet applied. It omits the payload, because it can stay in
  /// memory for long: applied writes are removed from the queue only when further writes arrive.
  private record Unapplied(long index, OperationId id) {}

  private static final class ClientWrites {
    /// For each of the client's write numbers, how many entries with that number are in the log but
    /// not yet applied. More than one means that the write was retried.
    final Map<Long, Integer> sequences = new HashMap<>();

    long lowestUnfinished;
  }

  UnappliedWrites(SingleLeaderStateMachine machine) {
    this.machine = machine;
  }

  /// Returns the unknown outcome to report for a write that deduplication would stop if it were
  /// proposed now, for example because its client ID has expired. Returns null if the write may
  /// succeed.
  Outcome.@Nullable Unknown refusal(OperationId id, long leadingTerm) {
    prune(leadingTerm);
    return !contains(id) && predict(id, machine.logTime()) instanceof Outcome.Unknown unknown
        ? unknown
        : null;
  }

  /// Records a write that was appended to the log.
  ///
  /// @return whether it will certainly take effect if its entry is committed
  boolean add(PendingWrite write) {
    prune(write.term);
    OperationId id = write.request().envelope().operation();
    boolean isNew = !contains(id) && predict(id, write.time) == null;
    if (id.client() != 0) {
      writes.add(new Unapplied(write.index, id));
      ClientWrites client = clients.computeIfAbsent(id.client(), _ -> new ClientWrites());
      client.sequences.merge(id.sequence(), 1, Integer::sum);
      client.lowestUnfinished = Math.max(client.lowestUnfinished, id.lowestUnfinished());
      grantedMillis =
          Math.max(
              grantedMillis,
              Math.min(OperationId.grantedMillis(id.expires()), write.time.millis()));
    }
    return isNew && !write.isRepeated() && !write.hasCondition();
  }

  private boolean contains(OperationId id) {
    ClientWrites client = clients.get(id.client());
    return client != null && client.sequences.containsKey(id.sequence());
  }

  private @Nullable Outcome predict(OperationId id, HybridTime time) {
    ClientWrites client = clients.get(id.client());
    return machine.predictOutcome(
        id,
        time,
        client == null
            ? new DeduplicationTable.Ahead(grantedMillis, 0, 0)
            : new DeduplicationTable.Ahead(
                grantedMillis, client.lowestUnfinished, client.sequences.size()));
  }

  /// Removes the applied writes, and all writes of an earlier term.
  private void prune(long leadingTerm) {
    if (term != leadingTerm) {
      term = leadingTerm;
      writes.clear();
      clients.clear();
      grantedMillis = 0;
    }
    while (!writes.isEmpty() && writes.getFirst().index() <= machine.writtenIndex()) {
      OperationId id = writes.remove().id();
      ClientWrites client = clients.get(id.client());
      if (client != null) {
        client.sequences.computeIfPresent(
            id.sequence(), (_, count) -> count == 1 ? null : count - 1);
        if (client.sequences.isEmpty()) {
          clients.remove(id.client());
        }
      }
    }
  }
}
