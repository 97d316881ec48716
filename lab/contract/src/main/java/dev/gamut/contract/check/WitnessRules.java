package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.Auxiliary;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import java.util.List;
import java.util.Objects;

/// Checks that the part of a transaction in another table is applied once, and at the same moment
/// as the other parts (guarantees 2 and 19).
record WitnessRules(Timeline timeline, Findings findings) {
  /// Returns when a read of its witness first showed that a transaction had been committed.
  static long firstSeen(Exchange write, Timeline timeline) {
    Request.Witness witness = write.witness();
    return witness == null
        ? Environment.NEVER
        : timeline.callsOn(Auxiliary.WITNESSES).stream()
            .filter(read -> !read.item(witness.key()).values().isEmpty())
            .mapToLong(Exchange::end)
            .reduce(Environment.NEVER, Math::min);
  }

  void check(Accesses accesses) {
    List<Access> writes =
        timeline.table.calls().stream()
            .filter(call -> call.witness() != null)
            .flatMap(call -> accesses.of(call).stream())
            .filter(part -> part.kind != Access.Kind.CHECK)
            .toList();
    for (Exchange read : timeline.callsOn(Auxiliary.WITNESSES)) {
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

  private void check(Exchange read, Access write, Accesses accesses) {
    String key = Objects.requireNonNull(write.call.witness()).key();
    if (!read.keys().isEmpty() && !read.keys().contains(key)) {
      return;
    }
    List<String> sum = Accesses.writtenValues(read.item(key));
    boolean isCommitted =
        Math.min(write.isOk() ? write.end : Environment.NEVER, write.firstSeen) < read.start();
    findings.coveredIf(isCommitted, Situation.MULTI_TABLE_TRANSACTION);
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
