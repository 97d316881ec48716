package dev.gamut.commands.verify.driver;

import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Read;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;

/// Ends a driver's call with a status other than success.
final class CallFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final Status status;

  CallFailure(Status status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  /// Returns the failure of a request that the interface cannot express.
  static CallFailure unsupported() {
    return new CallFailure(Status.UNSUPPORTED, "");
  }

  static void requireSupported(boolean isSupported) {
    if (!isSupported) {
      throw unsupported();
    }
  }

  /// Interprets an outcome and error code as `docs/reference/errors.md` specifies.
  static Status statusOf(String outcome, String code) {
    if (!outcome.equals("refused")) {
      return Status.UNKNOWN;
    }
    return switch (code) {
      case "condition_not_met", "lock_held", "claim_gone" -> Status.CONDITION_FAILED;
      case "fenced" -> Status.FENCED;
      case "no_such_table" -> Status.NO_TABLE;
      case "unavailable", "read_only", "body_timeout" -> Status.UNAVAILABLE;
      case "transaction_conflict" -> Status.CONFLICT;
      case "overloaded" -> Status.OVERLOADED;
      case "changes_gone" -> Status.GONE;
      case "forbidden" -> Status.FORBIDDEN;
      default -> Status.REJECTED;
    };
  }

  /// Returns the result of the request. A read has no unknown outcome.
  Result resultOf(Request request) {
    boolean isUnanswered = status == Status.UNKNOWN && request instanceof Read;
    return Result.of(isUnanswered ? Status.UNAVAILABLE : status, String.valueOf(getMessage()));
  }
}
