package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.wire.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks each write that takes effect in a partition with a replicated log:
///
/// - no earlier entry has applied the same operation ID, so a deduplication record was not
///   discarded or lost while a retry could still be accepted;
/// - no earlier write had a higher fencing token of the same lock.
final class WritePreconditions {
  /// The index of the entry that applied each operation.
  private final Map<WriteId, Long> applied = new HashMap<>();

  private final Map<Fence, Long> highestTokens = new HashMap<>();
  private boolean allowsDuplicates;

  private record WriteId(PartitionId partition, long client, long sequence) {}

  private record Fence(PartitionId partition, String lock) {}

  void allowDuplicates() {
    allowsDuplicates = true;
  }

  /// A prepare was undone without writing anything, so a retry may prepare again.
  void released(PartitionId partition, long client, long sequence) {
    applied.remove(new WriteId(partition, client, sequence));
  }

  /// @param writes the single write of the entry, or those of its transaction
  void tookEffect(CommittedCommand step, List<Operation.Write> writes) {
    OperationId id = step.command().id();
    if (id.client() != 0 && !allowsDuplicates) {
      WriteId name = new WriteId(step.partition(), id.client(), id.sequence());
      Long earlier = applied.put(name, step.entry().index());
      Invariant.check(
          earlier == null,
          "deduplication precondition: %s applies %s, which entry %d has applied",
          step,
          id,
          earlier == null ? 0 : earlier);
    }
    for (Operation.Write write : writes) {
      if (write.condition() instanceof Condition.Fenced(String lock, long token, _)) {
        long highest = highestTokens.merge(new Fence(step.partition(), lock), token, Math::max);
        Invariant.check(
            token == highest,
            "fencing precondition: %s writes with token %d of lock '%s' after token %d",
            step,
            token,
            lock,
            highest);
      }
    }
  }
}
