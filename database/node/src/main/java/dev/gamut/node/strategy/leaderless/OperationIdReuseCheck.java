package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;

/// Rejects a write if an application has used its operation ID for another key, or for another
/// value that the item still has. The protocol compares only the recent values of the same key.
record OperationIdReuseCheck(ReplicaMoveTask.Shared shared, ItemTransferReader items) {
  /// Starts to check whether a write's operation ID belongs to a different write, and then rejects
  /// the call or runs `proceed`. Returns false, and does neither, if no check is needed.
  boolean check(NodeCall call, Runnable proceed) {
    OperationId id = call.request().envelope().operation();
    WriteName name = WriteName.of(id);
    if (!name.isOfCaller() || !(call.request().operation() instanceof Operation.Write write)) {
      return false;
    }
    if (shared.core().isOfAnotherKey(write.encodedKey(), name)) {
      call.answer(Result.Refused.idReused(id), null);
      return true;
    }
    if (write.derivesValue() || !shared.machine().sequences().mayBeUsed(name)) {
      return false;
    }
    items.stored(
        write.encodedKey(),
        item -> {
          if (hasOtherValue(item, name, ConditionEvaluator.writtenValue(write))) {
            call.answer(Result.Refused.idReused(id), null);
          } else {
            proceed.run();
          }
        });
    return true;
  }

  private static boolean hasOtherValue(Item item, WriteName name, Value value) {
    return item.live().stream()
        .anyMatch(each -> each.name().equals(name) && !each.value().equals(value));
  }
}
