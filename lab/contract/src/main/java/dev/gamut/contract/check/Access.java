package dev.gamut.contract.check;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.history.Environment;
import dev.gamut.contract.history.Exchange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One operation on one key. All attempts with the same operation ID are one access.
final class Access {
  enum Kind {
    READ,
    PUT,
    INCREMENT,
    DELETE,
    CHECK,
    DROP
  }

  final Kind kind;
  final List<Exchange> attempts;

  /// The attempt that determined the outcome.
  final Exchange call;

  final Result.Item item;
  final Request.@Nullable Mutation mutation;
  final long start;

  /// The end of the call, or never if its outcome is unknown.
  final long end;

  /// The latest time that any attempt can have given to the write.
  final long lastAttempt;

  /// The writes whose values this access returned.
  final Set<Access> returned = new LinkedHashSet<>();

  /// The mutations of the same transaction, including this one.
  List<Access> transaction = List.of(this);

  /// The read whose context or version a write carries.
  @Nullable Access basis;

  /// When the first read that returned this write ended.
  long firstSeen = Environment.NEVER;

  long earliestExpiry = Environment.NEVER;
  long latestExpiry = Environment.NEVER;
  boolean isBelowQuorum;
  boolean isListedAsLost;

  /// Whether a failover may have lost this write without a remaining report.
  boolean mayBeLost;

  /// Creates a read or a drop.
  Access(Kind kind, Exchange call, Result.Item item) {
    this.kind = kind;
    this.call = call;
    this.item = item;
    attempts = List.of(call);
    mutation = null;
    start = call.start();
    end = item.status() == Status.UNKNOWN ? Environment.NEVER : call.end();
    lastAttempt = end;
  }

  /// Creates a write. The error of a retry does not reject earlier attempts.
  Access(Request.Mutation mutation, List<Exchange> attempts) {
    this.mutation = mutation;
    this.attempts = attempts;
    kind =
        switch (mutation.action()) {
          case PUT, CHANGE, RESTORE -> Kind.PUT;
          case DELETE -> Kind.DELETE;
          case CHECK -> Kind.CHECK;
          case INCREMENT -> Kind.INCREMENT;
        };
    Optional<Exchange> unknown = first(attempts, mutation.key(), Status.UNKNOWN);
    call = first(attempts, mutation.key(), Status.OK).or(() -> unknown).orElse(attempts.getFirst());
    item = call.item(mutation.key());
    start = attempts.getFirst().start();
    end = item.status() == Status.UNKNOWN ? Environment.NEVER : call.end();
    lastAttempt = unknown.isPresent() ? Environment.NEVER : attempts.getLast().end();
  }

  /// Returns this write with an unknown outcome.
  Access uncertain() {
    return new Access(
        Objects.requireNonNull(mutation),
        attempts.stream()
            .map(
                each ->
                    new Exchange(
                        each.driver(),
                        each.node(),
                        each.session(),
                        each.request(),
                        Result.of(
                            Status.UNKNOWN,
                            "ended as "
                                + each.result().status()
                                + ", but may be lost or in another table"),
                        each.start(),
                        each.end(),
                        each.basis()))
            .toList());
  }

  /// Returns the write of this value by the restore of a backup.
  Access restoredBy(Exchange restore) {
    Request.Action action = kind == Kind.PUT ? Request.Action.PUT : Request.Action.INCREMENT;
    Access restored =
        new Access(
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

  private static Optional<Exchange> first(List<Exchange> attempts, String key, Status status) {
    return attempts.stream().filter(each -> each.item(key).status() == status).findFirst();
  }

  boolean isOk() {
    return item.status() == Status.OK && !isListedAsLost;
  }

  boolean mayHaveWritten() {
    return kind != Kind.READ
        && kind != Kind.CHECK
        && !isListedAsLost
        && (isOk() || item.status() == Status.UNKNOWN);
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

  boolean isConditional() {
    return guard() == Request.Guard.ABSENT
        || guard() == Request.Guard.PRESENT
        || guard().isComparison();
  }

  /// Returns whether the result shows that this key's condition failed.
  boolean failedCondition() {
    return isConditional()
        && item.status() == Status.CONDITION_FAILED
        && transaction.stream().filter(Access::isConditional).count() == 1;
  }

  String value() {
    return mutation == null ? "" : mutation.value();
  }

  /// Returns the level of the receipt, or an empty string.
  String receiptLevel() {
    Result.Receipt receipt = item.receipt();
    return receipt == null ? "" : receipt.level();
  }
}
