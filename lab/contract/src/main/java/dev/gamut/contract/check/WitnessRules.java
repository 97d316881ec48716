package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.AuxiliaryTable;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import java.util.Objects;

/// Checks that the part of a transaction in another table is applied once, and at the same moment
/// as the other parts (guarantees 2 and 19).
record WitnessRules(TableSettingsTimeline timeline, ContractFindings findings) {
  /// Returns when a read of its witness first showed that a transaction had been committed.
  static long firstSeen(ContractExchange write, TableSettingsTimeline timeline) {
    Request.Witness witness = write.witness();
    return witness == null
        ? ContractEnvironment.NEVER
        : timeline.callsOn(AuxiliaryTable.WITNESSES).stream()
            .filter(read -> !read.item(witness.key()).values().isEmpty())
            .mapToLong(ContractExchange::end)
            .reduce(ContractEnvironment.NEVER, Math::min);
  }

  void check(ContractAccessIndex accesses) {
    List<ContractAccess> writes =
        timeline.table.calls().stream()
            .filter(call -> call.witness() != null)
            .flatMap(call -> accesses.of(call).stream())
            .filter(part -> part.kind != ContractAccess.Kind.CHECK)
            .toList();
    for (ContractExchange read : timeline.callsOn(AuxiliaryTable.WITNESSES)) {
      if (!(read.request() instanceof Request.Read) || timeline.durability().isExceeded(read)) {
        continue;
      }
      if (read.result().isOk()) {
        writes.forEach(write -> check(read, write, accesses));
      } else {
        findings.require(
            !timeline.environment.affecting(read).isEmpty(),
            Guarantee.AVAILABILITY,
            "a read of the second table failed without a fault",
            "",
            read);
      }
    }
  }

  private void check(ContractExchange read, ContractAccess write, ContractAccessIndex accesses) {
    String key = Objects.requireNonNull(write.call.witness()).key();
    if (!read.keys().isEmpty() && !read.keys().contains(key)) {
      return;
    }
    List<String> sum = ContractAccessIndex.writtenValues(read.item(key));
    boolean isCommitted =
        Math.min(write.isOk() ? write.end : ContractEnvironment.NEVER, write.firstSeen)
            < read.start();
    findings.coveredIf(isCommitted, ContractCoverageCase.MULTI_TABLE_TRANSACTION);
    if (sum.isEmpty() ? isCommitted : !(write.mayHaveWritten() && sum.equals(List.of("1")))) {
      findings.violated(
          List.of(Guarantee.TRANSACTIONS),
          "the witness " + key + " is " + sum + ", which contradicts its transaction",
          write.item.key(),
          read,
          accesses.related(write));
    }
  }
}
