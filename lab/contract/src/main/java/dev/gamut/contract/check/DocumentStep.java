package dev.gamut.contract.check;

import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.history.ContractEnvironment;
import java.util.List;
import java.util.Set;

/// Something that happens to the documents of a group at one instant between `start` and `end`.
///
/// @param end [ContractEnvironment#NEVER] if the step may happen at any later time, or not at all
record DocumentStep(Effect effect, long start, long end, String description) {
  /// What a step does or asserts.
  sealed interface Effect {}

  /// An operation that is atomic, except that its result says nothing about the `ignoredKeys`.
  record Executes(Operation operation, DocumentResult result, Set<String> ignoredKeys)
      implements Effect {}

  /// A build reports that these documents have the same value.
  record Reports(List<DocumentResult.Row> duplicates) implements Effect {}

  /// The table is replaced. The documents with the keys in `expiring` may have a TTL.
  record Restores(List<DocumentResult.Row> rows, Set<String> expiring) implements Effect {}

  /// From now on, writes must reject duplicates, or need not.
  record Enforces(boolean isEnforced) implements Effect {}

  /// The unique index is ready, so no duplicates exist.
  record BecomesReady() implements Effect {}

  boolean isOptional() {
    return end == ContractEnvironment.NEVER;
  }
}
