package dev.gamut.gateway;

import dev.gamut.base.Version;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import java.util.concurrent.CompletionException;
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
public record ApiError(
    Refusal code,
    String reason,
    @Nullable Version current,
    int item,
    @Nullable ChangePosition position) {
  private static final Logger LOG = LoggerFactory.getLogger(ApiError.class);

  private ApiError(Refusal code, String reason, @Nullable Version current) {
    this(code, reason, current, -1, null);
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
    return switch (reply) {
      case Reply.Failed(Failure failure) -> of(failure.reason().refusal(), failure.message());
      case Reply.ChangesGone(Failure failure, ChangePosition oldest) ->
          new ApiError(failure.reason().refusal(), failure.message(), null, -1, oldest);
      case Reply.Written(Outcome.Rejected(Version current), _) -> rejected(current);
      case Reply.Written(Outcome.Impossible(Version current, String why), _) ->
          new ApiError(Refusal.ofFailedChange(why), "nothing was changed: " + why, current);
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
  /// @param aborted the outcome, whose reason identifies the item; see
  ///   [dev.gamut.client.core.Call.Transact#why]
  private static ApiError aborted(Outcome.Aborted aborted) {
    if (aborted.equals(Outcome.Aborted.REUSED)) {
      return of(Refusal.OPERATION_ID_REUSED, "this attempt was not applied: " + aborted.why());
    }
    return aborted.isCollision()
        ? of(
            Refusal.TRANSACTION_CONFLICT,
            "the transaction conflicted with concurrent writes to the same items")
        : new ApiError(
            Refusal.ofFailedChange(aborted.why()),
            "nothing was changed: " + aborted.why(),
            null,
            aborted.step(),
            null);
  }

  private static String words(Outcome.Cause cause) {
    return switch (cause) {
      case EXPIRED -> "its client id has expired";
      case FORGOTTEN ->
          "the client had already marked the write as finished, or its table was renamed, restored"
              + " or migrated since the first attempt, or its number is too old to be tracked (use"
              + " increasing numbers, or a new client id)";
      case TOO_MANY_UNFINISHED -> "its client has too many unfinished writes";
      case TIMED_OUT -> "the request timed out";
      case DISCONNECTED -> "the connection to the node that was executing it was lost";
      case LEADER_CHANGED -> "the partition's leader changed";
      case QUORUM_NOT_REACHED ->
          "too few replicas responded to confirm the write, or to rule out an earlier attempt";
    };
  }
}
