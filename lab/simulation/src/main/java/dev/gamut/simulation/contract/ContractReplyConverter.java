package dev.gamut.simulation.contract;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.GamutException;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.ReturnedItem;
import dev.gamut.wire.Returning;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates the replies of the Java client into results.
final class ContractReplyConverter {
  private ContractReplyConverter() {}

  /// Returns the reply to a call that must succeed.
  static <T extends Reply> T require(Class<T> type, Reply reply) {
    Invariant.check(type.isInstance(reply), "a call without faults succeeds: %s", reply);
    return type.cast(reply);
  }

  static ContractResult failure(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) -> ContractResult.of(status(failure), failure.message());
      case Reply.ChangesGone(Failure failure, _) ->
          ContractResult.of(ContractStatus.GONE, failure.message());
      case Reply.Written(Outcome outcome, _) ->
          ContractResult.of(
              status(outcome), outcome instanceof Outcome.Rejected ? "" : outcome.toString());
      default -> throw new IllegalStateException("unexpected reply: " + reply);
    };
  }

  static ContractResult failure(GamutException exception) {
    ContractStatus status =
        switch (exception) {
          case GamutException.BrokenException _ -> throw exception;
          case GamutException.UnknownOutcomeException _,
              GamutException.InterruptedCallException _ ->
              ContractStatus.UNKNOWN;
          case GamutException.ChangesGoneException _ -> ContractStatus.GONE;
          case GamutException.FencedException _ -> ContractStatus.FENCED;
          case GamutException.TransactionConflictException _ -> ContractStatus.CONFLICT;
          case GamutException.ForbiddenException _ -> ContractStatus.FORBIDDEN;
          case GamutException.OverloadedException _ -> ContractStatus.OVERLOADED;
          case GamutException.UnavailableException _, GamutException.ReadOnlyException _ ->
              ContractStatus.UNAVAILABLE;
          case GamutException.NoSuchTableException _ -> ContractStatus.NO_TABLE;
          case GamutException.LockBusyException _ -> ContractStatus.CONDITION_FAILED;
          default -> ContractStatus.REJECTED;
        };
    return ContractResult.of(status, String.valueOf(exception.getMessage()));
  }

  private static ContractStatus status(Failure failure) {
    return switch (failure.reason()) {
      case OVERLOADED -> ContractStatus.OVERLOADED;
      case FORBIDDEN -> ContractStatus.FORBIDDEN;
      case CHANGES_GONE -> ContractStatus.GONE;
      case TRANSACTION_ABORTED -> ContractStatus.CONFLICT;
      case UNAVAILABLE, NAME_STILL_SERVED, CLUSTER_REPLACED, READ_ONLY ->
          ContractStatus.UNAVAILABLE;
      case CLOSED -> ContractStatus.UNKNOWN;
      case NO_SUCH_TABLE -> ContractStatus.NO_TABLE;
      case FENCED -> ContractStatus.FENCED;
      default -> ContractStatus.REJECTED;
    };
  }

  private static ContractStatus status(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Applied _, Outcome.Changed _ -> ContractStatus.OK;
      case Outcome.Rejected _ -> ContractStatus.CONDITION_FAILED;
      case Outcome.Impossible(_, String why) when why.equals(ExtendedWrite.UNMET) ->
          ContractStatus.CONDITION_FAILED;
      case Outcome.Impossible _ -> ContractStatus.REJECTED;
      case Outcome.Aborted aborted when aborted.isCollision() -> ContractStatus.CONFLICT;
      case Outcome.Aborted aborted when exceedsLimit(aborted) -> ContractStatus.REJECTED;
      case Outcome.Aborted aborted ->
          aborted.isUnavailable() ? ContractStatus.UNAVAILABLE : ContractStatus.CONDITION_FAILED;
      case Outcome.Unknown _ -> ContractStatus.UNKNOWN;
    };
  }

  /// Only the text distinguishes an exceeded limit from an unmet condition.
  private static boolean exceedsLimit(Outcome.Aborted aborted) {
    return aborted.why().contains("bytes in one partition")
        || aborted.why().contains("bytes long")
        || aborted.why().contains("too many unfinished writes");
  }

  /// Translates the reply to a read or write of one key, or to a batch.
  static ContractResult ofKeys(List<String> keys, Reply reply) {
    if (reply instanceof Reply.Failed) {
      return failure(reply);
    }
    List<Reply> replies = reply instanceof Reply.Many(List<Reply> many) ? many : List.of(reply);
    List<ContractResult.Item> items = new ArrayList<>();
    String message = "";
    for (int i = 0; i < keys.size(); i++) {
      items.add(item(keys.get(i), replies.get(i)));
      if (items.getLast().status() != ContractStatus.OK) {
        message = failure(replies.get(i)).message();
      }
    }
    return new ContractResult(
        keys.size() == 1 ? items.getFirst().status() : ContractStatus.OK, message, items, null, "");
  }

  /// Translates the reply to a write that returns its item.
  static ContractResult ofReturning(String key, Reply reply, Returning requested) {
    if (!(reply instanceof Reply.Written(Outcome.Changed sent, Receipt receipt))) {
      return ofKeys(List.of(key), reply);
    }
    ReturnedItem returned = ReturnedItem.of(sent, requested);
    Item item = returned.item();
    ContractResult.Item written = item(key, new Reply.Written(returned.outcome(), receipt));
    return ContractResult.ok(
        List.of(returning(written, item == null ? List.of() : item.siblings())), "");
  }

  /// Returns the result of a write together with the value that it returned.
  static ContractResult.Item returning(ContractResult.Item written, List<Item.Sibling> returned) {
    return new ContractResult.Item(
        written.key(), written.status(), written.values(), "", written.receipt(), values(returned));
  }

  private static ContractResult.Item item(String key, Reply reply) {
    return switch (reply) {
      case Reply.Read read -> {
        Item item = read.item();
        yield new ContractResult.Item(
            key,
            ContractStatus.OK,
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
        yield new ContractResult.Item(
            key,
            status(written.outcome()),
            version == null ? List.of() : List.of(new ContractResult.Value(sum, version.token())),
            "",
            receipt(written.receipt()));
      }
      default -> new ContractResult.Item(key, failure(reply).status(), List.of(), "", null);
    };
  }

  static ContractResult.Item row(Key key, List<Item.Sibling> siblings) {
    return new ContractResult.Item(
        ContractKeyConverter.text(key), ContractStatus.OK, values(siblings), "", null);
  }

  static ContractResult.Item change(ChangeEvent change) {
    return new ContractResult.Item(
        ContractKeyConverter.text(change.key()),
        ContractStatus.OK,
        values(change.siblings()),
        "",
        null,
        change.isBeforeOmitted() ? null : values(change.siblingsBefore()));
  }

  static List<ContractResult.Value> values(List<Item.Sibling> siblings) {
    return siblings.stream()
        .map(
            each -> new ContractResult.Value(each.value().bytes().toUtf8(), each.version().token()))
        .toList();
  }

  static ContractResult.@Nullable Receipt receipt(@Nullable Receipt receipt) {
    return receipt == null
        ? null
        : new ContractResult.Receipt(
            Text.label(receipt.level()), receipt.servedBy().toString(), receipt.answered().size());
  }
}
