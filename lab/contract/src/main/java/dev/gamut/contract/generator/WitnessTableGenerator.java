package dev.gamut.contract.generator;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Extends transactions to a second table, whose keys show how often each was committed.
record WitnessTableGenerator(ScratchTable table) {
  private static final int READ_ROUNDS = 3;

  boolean exist() {
    return table.target.hasAllVariants()
        && (table.settings.hasTransactions() || table.verbs.contains(Request.Verb.MIGRATE));
  }

  String name() {
    return AuxiliaryTable.WITNESSES.nameFor(table.names.getFirst());
  }

  void create(ContractRandomChoices draws) {
    if (exist()) {
      String strategy = draws.pick(List.of("consensus", "single-leader"));
      table.callAny(
          new Request.Command(
              name(), Request.Verb.CREATE, Map.of("strategy", strategy, "partitions", "1")),
          draws);
    }
  }

  void drop(ContractRandomChoices draws) {
    if (exist()) {
      table.callAny(new Request.Command(name(), Request.Verb.DROP, Map.of()), draws);
    }
  }

  Request.@Nullable Witness draw(ContractRandomChoices draws) {
    return exist() && draws.chance(0.4)
        ? new Request.Witness(name(), "w" + table.nextNumber(), draws.chance(0.5))
        : null;
  }

  /// Sends a request. If it has a witness, reads both tables during the call, or the witness after.
  ContractExchange observe(
      Request request, Supplier<ContractExchange> send, ContractRandomChoices draws) {
    if (!(request instanceof Request.Write write) || write.witness() == null) {
      return send.get();
    }
    Request.Witness witness = write.witness();
    if (draws.chance(0.5)) {
      ContractExchange call = send.get();
      get(name(), witness.key(), draws);
      return call;
    }
    List<ContractExchange> sent = new CopyOnWriteArrayList<>();
    table.target.runAll(
        List.of(
            () -> sent.add(send.get()),
            () -> {
              for (int i = 0; i < READ_ROUNDS && sent.isEmpty(); i++) {
                get(name(), witness.key(), draws);
                get(write.table(), draws.pick(write.mutations()).key(), draws);
              }
            }));
    return sent.getFirst();
  }

  void readAll(ContractRandomChoices draws) {
    if (exist()) {
      table.callAny(new Request.Read(name(), Request.Path.SCAN, List.of(), "", "", 0, null), draws);
    }
  }

  private void get(String name, String key, ContractRandomChoices draws) {
    table.callAny(
        new Request.Read(name, Request.Path.GET, List.of(key), "", "linearizable", 0, null), draws);
  }
}
