package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The outcome of a write: [Applied], [Rejected] or [Unknown]. A write that was definitely not
/// executed, or that violates a unique index, throws a [GamutException] instead. Immutable and
/// thread-safe.
public sealed interface WriteResult {
  /// A write that was applied exactly once.
  ///
  /// @param version the version that the write created
  record Applied(Version version, Optional<Receipt> receipt) implements WriteResult {}

  /// A write whose condition was not satisfied. It has not been applied and never will be.
  ///
  /// @param current the item's version when the condition was checked, or [Version#NONE] if the
  ///   item did not exist
  record Rejected(Version current, Optional<Receipt> receipt) implements WriteResult {}

  /// A write that may have been applied, or may still be applied later. Read the item to check, or
  /// retry the write if it is idempotent.
  ///
  /// @param cause the reason why the outcome is unknown
  record Unknown(Outcome.Cause cause, Optional<Receipt> receipt) implements WriteResult {}

  /// Returns the receipt, which reports how the write was executed. It is present if it was
  /// requested with [WriteOptions#withReceipt] and a node responded.
  Optional<Receipt> receipt();

  /// Returns whether the write is known to have been applied. A result of false includes unknown
  /// outcomes.
  default boolean isApplied() {
    return this instanceof Applied;
  }

  /// Converts the low-level outcome of a single-item write to a result.
  ///
  /// @param given the receipt, or null if there is none
  /// @throws GamutException.DuplicateValueException if a unique index rejected the write
  /// @throws GamutException.LimitException if the document is too large for a synchronous index
  static WriteResult of(Outcome outcome, @Nullable Receipt given) {
    Invariant.requireGiven(outcome, "outcome");
    ClientReplyConverter.requireIndexed(outcome);
    Optional<Receipt> receipt = Optional.ofNullable(given);
    return switch (outcome) {
      case Outcome.Applied(Version version) -> new Applied(version, receipt);
      case Outcome.Changed(Version version, var unused) -> new Applied(version, receipt);
      case Outcome.Rejected(Version current) -> new Rejected(current, receipt);
      case Outcome.Impossible(Version current, var unused) -> new Rejected(current, receipt);
      case Outcome.Aborted unused -> throw Invariant.unreachable("the outcome of a transaction");
      case Outcome.Unknown(Outcome.Cause cause) -> new Unknown(cause, receipt);
    };
  }
}
