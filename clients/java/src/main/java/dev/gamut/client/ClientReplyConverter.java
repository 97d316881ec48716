package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.model.internal.SynchronousRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Converts replies into the results and exceptions of the public API.
final class ClientReplyConverter {
  private ClientReplyConverter() {}

  /// Throws unless a catalog change is in force, and logs the nodes that it has not reached.
  static void requireChanged(Reply reply, System.Logger logger) {
    Reply.Confirmed confirmed = as(Reply.Confirmed.class, reply);
    if (!confirmed.unreachable().isEmpty()) {
      logger.log(
          System.Logger.Level.WARNING,
          "the unreachable nodes {0} apply the catalog change when they reconnect",
          confirmed.unreachable());
    }
    if (!confirmed.isInForce()) {
      throw new GamutException.UnknownOutcomeException(
          Outcome.Cause.QUORUM_NOT_REACHED, confirmed.whyNotInForce());
    }
  }

  static ReadResult read(Reply reply) {
    if (reply instanceof Reply.Read(var item, var receipt)) {
      return new ReadResult(item, receipt);
    }
    throw failure(reply);
  }

  static WriteResult write(Reply reply) {
    if (reply instanceof Reply.Written(Outcome outcome, var receipt)) {
      return WriteResult.of(outcome, receipt);
    }
    throw failure(reply);
  }

  /// Returns the exception for a write that a synchronous index rejected, or null for any other
  /// outcome. Such a write must not look like one whose condition failed, which callers retry or
  /// ignore.
  static @Nullable GamutException indexViolation(Outcome outcome) {
    if (!(outcome instanceof Outcome.Impossible(var unused, String why))) {
      return null;
    }
    DuplicateValue duplicate = DuplicateValue.parse(why);
    if (duplicate != null) {
      return new GamutException.DuplicateValueException(duplicate);
    }
    return SynchronousRows.isOversized(why)
        ? new GamutException.LimitException("not applied: " + why)
        : null;
  }

  /// Throws if a synchronous index rejected a write.
  static void requireIndexed(Outcome outcome) {
    GamutException violation = indexViolation(outcome);
    if (violation != null) {
      throw violation;
    }
  }

  static List<PerItem<ReadResult>> reads(Reply reply) {
    return each(reply, ClientReplyConverter::read);
  }

  static List<PerItem<WriteResult>> writes(Reply reply) {
    return each(reply, ClientReplyConverter::write);
  }

  private static <T> List<PerItem<T>> each(Reply reply, Function<Reply, T> result) {
    if (!(reply instanceof Reply.Many(List<Reply> replies))) {
      throw failure(reply);
    }
    List<PerItem<T>> items = new ArrayList<>(replies.size());
    for (Reply one : replies) {
      GamutException error =
          switch (one) {
            case Reply.Failed(Failure failure) -> GamutException.of(failure);
            case Reply.Written written -> indexViolation(written.outcome());
            default -> null;
          };
      items.add(
          error == null ? new PerItem.Done<>(result.apply(one)) : new PerItem.Failed<>(error));
    }
    return items;
  }

  static Page page(Reply reply) {
    if (reply instanceof Reply.Page(var rows, var resume)) {
      return new Page(rows, resume);
    }
    throw failure(reply);
  }

  /// Returns the reply as the expected type, or throws the failure that it represents.
  static <R extends Reply> R as(Class<R> kind, Reply reply) {
    if (kind.isInstance(reply)) {
      return kind.cast(reply);
    }
    throw failure(reply);
  }

  static boolean canReportOutage(Reply reply) {
    return reply instanceof Reply.Statuses
        || (reply instanceof Reply.Failed(Failure failure)
            && (failure.reason() == Failure.Reason.UNAVAILABLE
                || failure.reason() == Failure.Reason.NAME_STILL_SERVED));
  }

  static GamutException failure(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> GamutException.of(failure);
      case Reply.Broken(Throwable cause) -> new GamutException.BrokenException(cause, true);
      case Reply.ChangesGone(Failure failure, ChangePosition oldest) ->
          new GamutException.ChangesGoneException(failure.message(), oldest);
      case Reply.Written(Outcome.Unknown(Outcome.Cause cause), var unused) ->
          new GamutException.UnknownOutcomeException(cause);
      default -> throw Invariant.unreachable("a reply to another call: " + reply);
    };
  }
}
