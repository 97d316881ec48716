package dev.gamut.commands.faults.client;

import dev.gamut.base.Text;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The result of one request, in terms that all interfaces share.
///
/// @param code the error code, as in [Refusal#label]; empty for success
/// @param text the value that a read returned (null for a missing item), or the error message
public record FaultTestResponse(Outcome outcome, String code, @Nullable String text) {
  /// What a caller knows about the effect of a request.
  public enum Outcome {
    ACKNOWLEDGED,
    REJECTED,
    UNKNOWN
  }

  static final FaultTestResponse OK = found(null);

  /// Errors that node failures and overload cause. They reveal nothing about earlier attempts.
  private static final Set<String> TRANSIENT =
      Set.of("unavailable", "overloaded", "body_timeout", "unknown_outcome");

  /// Errors that the workloads cause on purpose. A retry with the same id gets them again.
  private static final Set<String> DECIDED =
      Set.of("condition_not_met", "transaction_conflict", "lock_held", "fenced");

  public static FaultTestResponse found(@Nullable String value) {
    return new FaultTestResponse(Outcome.ACKNOWLEDGED, "", value);
  }

  public static FaultTestResponse rejected(String code, @Nullable String message) {
    return new FaultTestResponse(Outcome.REJECTED, code, message);
  }

  public static FaultTestResponse unknown(@Nullable String message) {
    return new FaultTestResponse(Outcome.UNKNOWN, "unknown_outcome", message);
  }

  public boolean isAcknowledged() {
    return outcome == Outcome.ACKNOWLEDGED;
  }

  public boolean isTransient() {
    return TRANSIENT.contains(code);
  }

  /// Whether a correct cluster may give this response to a valid request while nodes fail.
  public boolean isExpected() {
    return isAcknowledged() || isTransient() || DECIDED.contains(code);
  }

  @Override
  public String toString() {
    return isAcknowledged()
        ? "acknowledged"
        : Text.format("%s (%s: %s)", Text.label(outcome), code, text);
  }
}
