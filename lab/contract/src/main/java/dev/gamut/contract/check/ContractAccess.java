package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import dev.gamut.contract.history.ContractExchange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One operation on one key. All attempts with the same operation ID are one access.
final class ContractAccess {
  enum Kind {
    READ,
    PUT,
    INCREMENT,
    DELETE,
    CHECK,
    DROP
  }

  final Kind kind;
  final List<ContractExchange> attempts;

  /// The attempt that determined the outcome.
  final ContractExchange call;

  final ContractResult.Item item;
  final Request.@Nullable Mutation mutation;
  final long start;

  /// The end of the call, or never if its outcome is unknown.
  final long end;

  /// The latest time that any attempt can have given to the write.
  final long lastAttempt;

  /// The writes whose values this access returned.
  final Set<ContractAccess> returned = new LinkedHashSet<>();

  /// The mutations of the same transaction, including this one.
  List<ContractAccess> transaction = List.of(this);

  /// The read whose context or version a write carries.
  @Nullable ContractAccess basis;

  /// When the first read that returned this write ended.
  long firstSeen = ContractEnvironment.NEVER;

  long earliestExpiry = ContractEnvironment.NEVER;
  long latestExpiry = ContractEnvironment.NEVER;
  boolean isBelowQuorum;
  boolean isListedAsLost;

  /// Whether a failover may have lost this write without a remaining report.
  boolean mayBeLost;

  /// Creates a read or a drop.
  ContractAccess(Kind kind, ContractExchange call, ContractResult.Item item) {
    this.kind = kind;
    this.call = call;
    this.item = item;
    attempts = List.of(call);
    mutation = null;
    start = call.start();
    end = item.status() == ContractStatus.UNKNOWN ? ContractEnvironment.NEVER : call.end();
    lastAttempt = end;
  }

  /// Creates a write. The error of a retry does not reject earlier attempts.
  ContractAccess(Request.Mutation mutation, List<ContractExchange> attempts) {
    this.mutation = mutation;
    this.attempts = attempts;
    kind =
        switch (mutation.action()) {
          case PUT, CHANGE, RESTORE -> Kind.PUT;
          case DELETE -> Kind.DELETE;
          case CHECK -> Kind.CHECK;
          case INCREMENT -> Kind.INCREMENT;
        };
    Optional<ContractExchange> unknown = first(attempts, mutation.key(), ContractStatus.UNKNOWN);
    call =
        first(attempts, mutation.key(), ContractStatus.OK)
            .or(() -> unknown)
            .orElse(attempts.getFirst());
    item = call.item(mutation.key());
    start = attempts.getFirst().start();
    end = item.status() == ContractStatus.UNKNOWN ? ContractEnvironment.NEVER : call.end();
    lastAttempt = unknown.isPresent() ? ContractEnvironment.NEVER : attempts.getLast().end();
  }

  /// Returns this write with an unknown outcome.
  ContractAccess uncertain() {
    return new ContractAccess(
        Objects.requireNonNull(mutation),
        attempts.stream()
            .map(
                each ->
                    new ContractExchange(
                        each.driver(),
                        each.node(),
                        each.session(),
                        each.request(),
                        ContractResult.of(
                            ContractStatus.UNKNOWN,
                            "ended as "
                                + each.result().status()
                                + ", but may be lost or in another table"),
                        each.start(),
                        each.end(),
                        each.basis()))
            .toList());
  }

  /// Returns the write of this value by the restore of a backup.
  ContractAccess restoredBy(ContractExchange restore) {
    Request.Action action = kind == Kind.PUT ? Request.Action.PUT : Request.Action.INCREMENT;
    ContractAccess restored =
        new ContractAccess(
            new Request.Mutation(item.key(), action, value(), Request.Guard.NONE, "", 0),
            List.of(restore));
    restored.earliestExpiry = earliestExpiry;
    restored.latestExpiry = latestExpiry;

    return restored;
  }

  boolean retainsExpiry() {
    return mutation != null
        && mutation.action() == Request.Action.CHANGE
        && mutation.ttlMillis() == 0;
  }

  boolean isRestored() {
    return call.requests(Request.Verb.RESTORE);
  }

  private static Optional<ContractExchange> first(
      List<ContractExchange> attempts, String key, ContractStatus status) {
    return attempts.stream().filter(each -> each.item(key).status() == status).findFirst();
  }

  boolean isOk() {
    return item.status() == ContractStatus.OK && !isListedAsLost;
  }

  boolean mayHaveWritten() {
    return kind != Kind.READ
        && kind != Kind.CHECK
        && !isListedAsLost
        && (isOk() || item.status() == ContractStatus.UNKNOWN);
  }

  boolean hasValue() {
    return kind == Kind.PUT || kind == Kind.INCREMENT;
  }

  /// Returns whether the result lists the values of the key.
  boolean showsValues() {
    return isOk()
        && (kind == Kind.READ
            ? !call.reads(Request.Path.COUNT)
            : kind == Kind.INCREMENT && !item.values().isEmpty());
  }

  Request.Guard guard() {
    return mutation == null ? Request.Guard.NONE : mutation.guard();
  }

  boolean isOfRangeDelete() {
    return call.request() instanceof Request.Write write && write.form() == Request.Form.RANGE;
  }

  /// A range delete writes only to the items that its scan returns, which excludes expired ones.
  boolean maySkipAsExpired(ContractAccess value) {
    return isOfRangeDelete() && value.earliestExpiry < end;
  }

  boolean isConditional() {
    return guard() == Request.Guard.ABSENT
        || guard() == Request.Guard.PRESENT
        || guard().isComparison();
  }

  /// Returns whether the result shows that this key's condition failed.
  boolean failedCondition() {
    return isConditional()
        && item.status() == ContractStatus.CONDITION_FAILED
        && transaction.stream().filter(ContractAccess::isConditional).count() == 1;
  }

  String value() {
    return mutation == null ? "" : mutation.value();
  }

  /// Returns the level of the receipt, or an empty string.
  String receiptLevel() {
    ContractResult.Receipt receipt = item.receipt();
    return receipt == null ? "" : receipt.level();
  }
}
