package dev.gamut.gateway;

import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteFailure;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.model.internal.SynchronousRows;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The error that an HTTP or gRPC request returns.
///
/// @param reason the error message
/// @param current if a condition was not met, the item's version, or [Version#NONE] if the item
///   does not exist; otherwise null
///
/// @param item the index, from 0, of the item that caused a transaction to fail; -1 for none
/// @param position the oldest retained position of a change feed, if the requested changes have
///   expired; otherwise null
/// @param failure why a write or transaction was not applied; null if unknown or not applicable
/// @param duplicate the violation of a unique index; null for any other error
public record ApiError(
    Refusal code,
    String reason,
    @Nullable Version current,
    int item,
    @Nullable ChangePosition position,
    @Nullable WriteFailure failure,
    @Nullable Duplicate duplicate) {
  private static final Logger LOG = LoggerFactory.getLogger(ApiError.class);

  /// The stored reason of a transaction that queries an unknown index.
  private static final Pattern MISSING_INDEX = Pattern.compile("the index '.*' does not exist\\z");

  /// The violation of a unique index. It has its own code and status, because a client of release
  /// 0.5.0 would treat `condition_not_met` as an expected result. [Refusal] cannot gain that code:
  /// it is a released enum.
  ///
  /// @param existing the key of the document that has the value; null if a build found conflicts
  public record Duplicate(String index, @Nullable Key existing) {}

  private ApiError(Refusal code, String reason, @Nullable Version current) {
    this(code, reason, current, -1, null);
  }

  public ApiError(
      Refusal code,
      String reason,
      @Nullable Version current,
      int item,
      @Nullable ChangePosition position) {
    this(code, reason, current, item, position, null, null);
  }

  /// Returns a copy of this error with the reason why a write was not applied.
  public ApiError with(@Nullable WriteFailure cause) {
    return new ApiError(code, reason, current, item, position, cause, duplicate);
  }

  /// Returns the error code as it appears in JSON and gRPC trailers.
  public String label() {
    return duplicate == null ? code.label() : "duplicate_value";
  }

  public int httpStatus() {
    return duplicate == null ? code.http() : 409;
  }

  /// Returns the name of the gRPC status code.
  public String grpcStatus() {
    return duplicate == null ? code.grpc() : "ALREADY_EXISTS";
  }

  /// Returns why a write was not applied, or null if that is unknown.
  public @Nullable String cause() {
    return failure == null ? null : failure.reason().label();
  }

  /// Returns what the user can do about this error.
  public String advice() {
    if (duplicate != null && duplicate.existing() == null) {
      return "list the duplicates of the index and repair those documents, or drop the index";
    }
    if (failure == null || (isOfRange() && code != Refusal.CONDITION_NOT_MET)) {
      return code.advice();
    }
    return isOfRange()
        ? "read the range again, and retry with its current items if the write is still needed"
        : failure.advice();
  }

  private boolean isOfRange() {
    return item >= 0 && failure != null && failure.table() != null && failure.key() == null;
  }

  /// Returns the error for a synchronous index whose build has found conflicting documents.
  static ApiError conflicts(String index) {
    String reason =
        Text.format(
            "the index '%s' was created, but some documents have duplicate values or are too large"
                + " for it; it becomes ready once they are repaired",
            index);
    return new ApiError(
        Refusal.CONDITION_NOT_MET,
        reason,
        null,
        -1,
        null,
        WriteFailure.of(FailureReason.DUPLICATE),
        new Duplicate(index, null));
  }

  public static ApiError of(Refusal code, String reason) {
    return new ApiError(code, reason, null);
  }

  public static ApiError invalid(String reason) {
    return of(Refusal.INVALID_REQUEST, reason);
  }

  /// Converts the exception that ended a request to an error. An unexpected exception is logged,
  /// and reported as an internal error.
  ///
  /// @param what describes the request in that log message
  public static ApiError of(String what, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return switch (cause) {
      case ApiException refused -> refused.error();
      case GamutException.ClosedException _ ->
          of(Refusal.UNAVAILABLE, "this node is shutting down");
      case null, default -> {
        LOG.error("{} failed", what, cause);
        yield of(Refusal.INTERNAL, "the node failed: " + cause);
      }
    };
  }

  /// Returns the error that a reply represents, or null if the call succeeded.
  public static @Nullable ApiError of(Reply reply) {
    return ofCall(null, reply);
  }

  /// Returns the error that the reply to a call represents, or null if the call succeeded.
  ///
  /// @param call null if it is not available, which makes the error less specific
  public static @Nullable ApiError ofCall(@Nullable Call call, Reply reply) {
    ApiError error = withoutFailure(reply);
    return error == null || error.code() == Refusal.OPERATION_ID_REUSED
        ? error
        : error.with(WriteFailure.of(call, reply)).withRangeCode();
  }

  /// Reserves `condition_not_met` for a range that has changed. Clients respond to it by reading
  /// the range again, which is futile if the range itself is invalid.
  private ApiError withRangeCode() {
    if (failure == null
        || !isOfRange()
        || code != Refusal.CONDITION_NOT_MET
        || failure.reason() == FailureReason.CONFLICT) {
      return this;
    }
    boolean isMissing = MISSING_INDEX.matcher(reason).find();
    return new ApiError(
        isMissing ? Refusal.NO_SUCH_INDEX : Refusal.INVALID_REQUEST,
        reason,
        null,
        item,
        null,
        failure,
        null);
  }

  /// Returns the error for the reason of an [Outcome.Impossible] or an [Outcome.Aborted].
  private static ApiError unchanged(String why, @Nullable Version current, int item) {
    String reason = "nothing was changed: " + why;
    Refusal code = Refusal.ofFailedChange(why);
    return DuplicateValue.parse(why) instanceof DuplicateValue(String index, Key existing)
        ? new ApiError(code, reason, null, item, null, null, new Duplicate(index, existing))
        : new ApiError(code, reason, SynchronousRows.isOversized(why) ? null : current, item, null);
  }

  private static @Nullable ApiError withoutFailure(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> of(failure.reason().refusal(), failure.message());
      case Reply.ChangesGone(Failure failure, ChangePosition oldest) ->
          new ApiError(failure.reason().refusal(), failure.message(), null, -1, oldest);
      case Reply.Written(Outcome.Rejected(Version current), _) -> rejected(current);
      case Reply.Written(Outcome.Impossible(Version current, String why), _) ->
          unchanged(why, current, -1);
      case Reply.Written(Outcome.Aborted aborted, _) -> aborted(aborted);
      case Reply.Written(Outcome.Unknown(Outcome.Cause cause), _) ->
          of(Refusal.UNKNOWN_OUTCOME, "the outcome is unknown: " + words(cause));
      default -> null;
    };
  }

  /// Returns the error for a write whose condition was not met.
  ///
  /// @param current the item's version, or [Version#NONE] if the item does not exist
  public static ApiError rejected(Version current) {
    String found =
        current.equals(Version.NONE)
            ? "the item does not exist"
            : "the item has version " + current.token();
    return new ApiError(Refusal.CONDITION_NOT_MET, "the condition is not met: " + found, current);
  }

  /// Returns the error for an aborted transaction.
  ///
  /// @param aborted the outcome, whose reason identifies the item; see [Call.Transact#why]
  private static ApiError aborted(Outcome.Aborted aborted) {
    if (aborted.equals(Outcome.Aborted.REUSED)) {
      return of(Refusal.OPERATION_ID_REUSED, "this attempt was not applied: " + aborted.why());
    }
    return aborted.isCollision()
        ? of(
            Refusal.TRANSACTION_CONFLICT,
            "the transaction conflicted with concurrent writes to the same items")
        : unchanged(aborted.why(), null, aborted.step());
  }

  private static String words(Outcome.Cause cause) {
    return switch (cause) {
      case EXPIRED -> "its client id has expired";
      case FORGOTTEN ->
          "the client had already marked the write as finished, or its table was renamed, restored"
              + " or migrated since the first attempt, or a replica restarted during it, or its"
              + " number is too old to be tracked (use increasing numbers, or a new client id)";
      case TOO_MANY_UNFINISHED -> "its client has too many unfinished writes";
      case TIMED_OUT -> "the request timed out";
      case DISCONNECTED -> "the connection to the node that was executing it was lost";
      case LEADER_CHANGED -> "the partition's leader changed";
      case QUORUM_NOT_REACHED ->
          "too few replicas responded to confirm the write, or to rule out an earlier attempt";
    };
  }
}
