package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates the replies of the Java client into results.
final class Replies {
  private Replies() {}

  /// Returns the reply to a call that must succeed.
  static <T extends Reply> T require(Class<T> type, Reply reply) {
    Invariant.check(type.isInstance(reply), "a call without faults succeeds: %s", reply);
    return type.cast(reply);
  }

  static Result failure(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> Result.of(status(failure), failure.message());
      case Reply.ChangesGone(Failure failure, _) -> Result.of(Status.GONE, failure.message());
      case Reply.Written(Outcome outcome, _) ->
          Result.of(status(outcome), outcome instanceof Outcome.Rejected ? "" : outcome.toString());
      default -> throw new IllegalStateException("unexpected reply: " + reply);
    };
  }

  static Result failure(GamutException exception) {
    Status status =
        switch (exception) {
          case GamutException.BrokenException _ -> throw exception;
          case GamutException.UnknownOutcomeException _,
              GamutException.InterruptedCallException _ ->
              Status.UNKNOWN;
          case GamutException.ChangesGoneException _ -> Status.GONE;
          case GamutException.FencedException _ -> Status.FENCED;
          case GamutException.TransactionConflictException _ -> Status.CONFLICT;
          case GamutException.ForbiddenException _ -> Status.FORBIDDEN;
          case GamutException.OverloadedException _ -> Status.OVERLOADED;
          case GamutException.UnavailableException _, GamutException.ReadOnlyException _ ->
              Status.UNAVAILABLE;
          case GamutException.NoSuchTableException _ -> Status.NO_TABLE;
          case GamutException.LockBusyException _ -> Status.CONDITION_FAILED;
          default -> Status.REJECTED;
        };
    return Result.of(status, String.valueOf(exception.getMessage()));
  }

  private static Status status(Failure failure) {
    return switch (failure.reason()) {
      case OVERLOADED -> Status.OVERLOADED;
      case FORBIDDEN -> Status.FORBIDDEN;
      case CHANGES_GONE -> Status.GONE;
      case TRANSACTION_ABORTED -> Status.CONFLICT;
      case UNAVAILABLE, NAME_STILL_SERVED, CLUSTER_REPLACED, READ_ONLY -> Status.UNAVAILABLE;
      case CLOSED -> Status.UNKNOWN;
      case NO_SUCH_TABLE -> Status.NO_TABLE;
      case FENCED -> Status.FENCED;
      default -> Status.REJECTED;
    };
  }

  private static Status status(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied _, Outcome.Changed _ -> Status.OK;
      case Outcome.Rejected _ -> Status.CONDITION_FAILED;
      case Outcome.Impossible _ -> Status.REJECTED;
      case Outcome.Aborted aborted when aborted.isCollision() -> Status.CONFLICT;
      case Outcome.Aborted aborted when exceedsLimit(aborted) -> Status.REJECTED;
      case Outcome.Aborted aborted ->
          aborted.isUnavailable() ? Status.UNAVAILABLE : Status.CONDITION_FAILED;
      case Outcome.Unknown _ -> Status.UNKNOWN;
    };
  }

  /// Only the text distinguishes an exceeded limit from an unmet condition.
  private static boolean exceedsLimit(Outcome.Aborted aborted) {
    return aborted.why().contains("bytes in one partition")
        || aborted.why().contains("bytes long")
        || aborted.why().contains("too many unfinished writes");
  }

  /// Translates the reply to a read or write of one key, or to a batch.
  static Result ofKeys(List<String> keys, Reply reply) {
    if (reply instanceof Reply.Failed) {
      return failure(reply);
    }
    List<Reply> replies = reply instanceof Reply.Many(List<Reply> many) ? many : List.of(reply);
    List<Result.Item> items = new ArrayList<>();
    String message = "";
    for (int i = 0; i < keys.size(); i++) {
      items.add(item(keys.get(i), replies.get(i)));
      if (items.getLast().status() != Status.OK) {
        message = failure(replies.get(i)).message();
      }
    }
    return new Result(
        keys.size() == 1 ? items.getFirst().status() : Status.OK, message, items, null, "");
  }

  private static Result.Item item(String key, Reply reply) {
    return switch (reply) {
      case Reply.Read read -> {
        Item item = read.item();
        yield new Result.Item(
            key,
            Status.OK,
            values(item == null ? List.of() : item.siblings()),
            item == null ? "" : Context.of(item).token(),
            receipt(read.receipt()));
      }
      case Reply.Written written -> {
        Version version = written.outcome().written();
        String sum =
            written.outcome() instanceof Outcome.Changed changed
                ? String.join("", changed.numbers())
                : "";
        yield new Result.Item(
            key,
            status(written.outcome()),
            version == null ? List.of() : List.of(new Result.Value(sum, version.token())),
            "",
            receipt(written.receipt()));
      }
      default -> new Result.Item(key, failure(reply).status(), List.of(), "", null);
    };
  }

  static Result.Item row(Key key, List<Item.Sibling> siblings) {
    return new Result.Item(Keys.text(key), Status.OK, values(siblings), "", null);
  }

  static Result.Item change(ChangeEvent change) {
    return new Result.Item(
        Keys.text(change.key()),
        Status.OK,
        values(change.siblings()),
        "",
        null,
        values(change.siblingsBefore()));
  }

  static List<Result.Value> values(List<Item.Sibling> siblings) {
    return siblings.stream()
        .map(each -> new Result.Value(each.value().bytes().toUtf8(), each.version().token()))
        .toList();
  }

  static Result.@Nullable Receipt receipt(@Nullable Receipt receipt) {
    return receipt == null
        ? null
        : new Result.Receipt(
            Text.label(receipt.level()), receipt.servedBy().toString(), receipt.answered().size());
  }
}
