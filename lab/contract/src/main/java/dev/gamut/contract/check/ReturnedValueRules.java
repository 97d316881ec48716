package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractExchange;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks the items that writes return. [OrderRules] checks that an old value directly precedes its
/// write.
final class ReturnedValueRules {
  private ReturnedValueRules() {}

  /// Returns the old value that an applied write returned, as a list of at most one, or null if it
  /// did not request it.
  static @Nullable List<ContractResult.Value> oldValues(ContractAccess write) {
    return write.isOk() && write.mutation != null && write.mutation.returns() == Request.Returns.OLD
        ? write.item.before()
        : null;
  }

  static void check(ContractAccess write, ContractAccessIndex accesses, ContractFindings findings) {
    Request.Mutation mutation = write.mutation;
    if (mutation == null || mutation.returns() == Request.Returns.NOTHING || !write.isOk()) {
      return;
    }
    findings.covered(ContractCoverageCase.RETURNED_VALUE);
    List<ContractResult.Value> returned = write.item.before();
    boolean isPossible =
        returned != null
            && (mutation.returns() == Request.Returns.NEW
                ? returned.equals(newValues(write))
                : isPossibleOld(write, returned, accesses));
    if (!isPossible) {
      findings.violated(
          List.of(Guarantee.LINEARIZABILITY),
          "the write cannot have returned " + returned,
          mutation.key(),
          write.call,
          accesses.related(write));
    }
    write.attempts.forEach(attempt -> checkRetry(write, attempt, findings));
  }

  private static List<ContractResult.Value> newValues(ContractAccess write) {
    return write.hasValue()
        ? List.of(new ContractResult.Value(write.value(), write.item.values().getFirst().version()))
        : List.of();
  }

  private static boolean isPossibleOld(
      ContractAccess write, List<ContractResult.Value> old, ContractAccessIndex accesses) {
    if (old.isEmpty()) {
      return write.guard() == Request.Guard.ABSENT || write.guard() == Request.Guard.FENCE;
    }
    String text = old.getFirst().text();
    return write.guard() != Request.Guard.ABSENT
        && accesses
            .writeOf(write.item.key(), text)
            .filter(
                source ->
                    !source.equals(write) && source.mayHaveWritten() && source.start < write.end)
            .isPresent();
  }

  /// An attempt that reports the write's version must return the same item.
  private static void checkRetry(
      ContractAccess write, ContractExchange attempt, ContractFindings findings) {
    ContractResult.Item item = attempt.item(write.item.key());
    if (attempt.equals(write.call)
        || item.status() != ContractStatus.OK
        || !item.values().equals(write.item.values())) {
      return;
    }
    findings.covered(ContractCoverageCase.RETURNED_VALUE_RETRIED);
    if (!Objects.equals(item.before(), write.item.before())) {
      findings.violated(
          List.of(Guarantee.EXACTLY_ONCE),
          "a retry returned " + item.before() + " instead of " + write.item.before(),
          write.item.key(),
          attempt,
          write.attempts);
    }
  }
}
