package dev.gamut.commands.verify.driver;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Read;

/// Ends a driver's call with a status other than success.
final class CallFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ContractStatus status;

  CallFailure(ContractStatus status, String message) {
    super(message, null, false, false);
    this.status = status;
  }

  /// Returns the failure of a request that the interface cannot express.
  static CallFailure unsupported() {
    return new CallFailure(ContractStatus.UNSUPPORTED, "");
  }

  static void requireSupported(boolean isSupported) {
    if (!isSupported) {
      throw unsupported();
    }
  }

  /// Interprets an outcome and error code as `docs/reference/errors.md` specifies.
  static ContractStatus statusOf(String outcome, String code) {
    if (!outcome.equals("refused")) {
      return ContractStatus.UNKNOWN;
    }
    return switch (code) {
      case "condition_not_met", "lock_held", "claim_gone" -> ContractStatus.CONDITION_FAILED;
      case "fenced" -> ContractStatus.FENCED;
      case "no_such_table" -> ContractStatus.NO_TABLE;
      case "unavailable", "read_only", "body_timeout" -> ContractStatus.UNAVAILABLE;
      case "transaction_conflict" -> ContractStatus.CONFLICT;
      case "overloaded" -> ContractStatus.OVERLOADED;
      case "changes_gone" -> ContractStatus.GONE;
      case "forbidden" -> ContractStatus.FORBIDDEN;
      default -> ContractStatus.REJECTED;
    };
  }

  /// Returns the result of a request of the constraint test.
  DocumentResult resultOf(boolean isWrite) {
    boolean isUnanswered = status == ContractStatus.UNKNOWN && !isWrite;
    return DocumentResult.of(
        isUnanswered ? ContractStatus.UNAVAILABLE : status, String.valueOf(getMessage()));
  }

  /// Returns the result of the request. A read has no unknown outcome.
  ContractResult resultOf(Request request) {
    boolean isUnanswered = status == ContractStatus.UNKNOWN && request instanceof Read;
    return ContractResult.of(
        isUnanswered ? ContractStatus.UNAVAILABLE : status, String.valueOf(getMessage()));
  }
}
