package dev.gamut.node.strategy.replica;

import dev.gamut.model.Outcome;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.Command;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;

/// Delays a batch of an ordered partition's writes until readers are certain to inherit their
/// causal dependencies, which are the writes that their sessions had seen. See
/// [PendingDependencies].
record OrderedDependencyGate(PendingDependencies pending) implements Applier.Gate {
  @Override
  public boolean holds(List<Applier.Applied> batch, Runnable resume) {
    if (!pending.exist()) {
      return false;
    }
    List<WriteName> writes = new ArrayList<>();
    for (Applier.Applied each : batch) {
      if (each.entry().isCommand()) {
        addIfApplied(Command.of(each.entry()), each.result(), writes);
      }
    }
    return pending.activate(writes, resume);
  }

  private static void addIfApplied(Command command, Result result, List<WriteName> writes) {
    switch (command.operation()) {
      case Operation.OfTransaction(TransactionRequest.Finish(var id, boolean isCommitted))
          when isCommitted ->
          writes.add(new WriteName(id.client(), id.sequence()));
      case Operation.OfTransaction(TransactionRequest.FinishAll(var ids)) ->
          ids.forEach(id -> writes.add(new WriteName(id.client(), id.sequence())));
      case Operation.Write _, Operation.OfTransaction(TransactionRequest.Decide _) -> {
        if (result instanceof Result.Written(Outcome outcome) && outcome.written() != null) {
          writes.add(WriteName.of(command.id()));
        }
      }
      default -> {}
    }
  }
}
