package dev.gamut.client.core;

import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.FailureReason;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.model.internal.DuplicateValue;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Describes why a write or transaction was not applied, for the errors of all interfaces.
///
/// Replicas store an outcome as text that is part of the log format, and therefore the same in
/// every release. The reason is derived from that text and from the conditions of the call.
///
/// @param table the table of the transaction's item that failed; null for a single write, or if no
///   single item is responsible
/// @param key the key of that item; null if the item is a range
public record WriteFailure(FailureReason reason, @Nullable String table, @Nullable Key key) {
  /// How [Call.Transact#why] describes an item that is not as the transaction has read it.
  private static final String READ_CHANGED = ": the condition is not satisfied";

  /// The endings of stored reasons. Their beginnings contain names that the application chose.
  private static final List<Map.Entry<Pattern, FailureReason>> ENDINGS =
      List.of(
          ending("the key holds something already", FailureReason.EXISTS),
          ending("the key holds nothing", FailureReason.MISSING),
          ending("it was written since that version", FailureReason.VERSION),
          ending("the key holds another value", FailureReason.VALUE),
          ending("the field condition is not met", FailureReason.FIELDS),
          ending("would be [-.0-9]+, (less|more) than [-.0-9]+", FailureReason.BOUND),
          ending("would have more than 38 digits", FailureReason.SIZE),
          ending("is no (list|object|JSON object|JSON document)", FailureReason.TYPE),
          ending("(is no number of up to 38 digits| matches nothing): .*", FailureReason.TYPE));

  private static Map.Entry<Pattern, FailureReason> ending(String regex, FailureReason reason) {
    return Map.entry(Pattern.compile(regex + "\\z", Pattern.DOTALL), reason);
  }

  /// Returns the failure that a reply reports, or null if it reports none or its reason is unknown.
  ///
  /// @param call null if it is not available, which makes the result less specific
  public static @Nullable WriteFailure of(@Nullable Call call, Reply reply) {
    Call write = call instanceof Call.Named named ? named.write() : call;
    return switch (reply) {
      case Reply.Written(Outcome.Aborted aborted, var unused) ->
          write instanceof Call.Transact transact ? of(transact, aborted) : of(reason(aborted));
      case Reply.Written(Outcome.Impossible impossible, var unused) -> of(reason(impossible.why()));
      case Reply.Written(Outcome.Rejected(Version current), var unused)
          when current.equals(Version.NONE) ->
          of(FailureReason.MISSING);
      case Reply.Written(Outcome.Rejected unused, var unused2)
          when write instanceof Call.SingleWrite single ->
          of(reason(single.condition()));
      case Reply.Failed(Failure failure)
          when failure.reason() == Failure.Reason.TRANSACTION_ABORTED ->
          of(FailureReason.CONFLICT);
      case Reply.Failed(Failure failure)
          when failure.reason() == Failure.Reason.LIMIT
              && write instanceof Call.Transact transact ->
          oversizedItem(transact, failure);
      default -> null;
    };
  }

  /// Returns the error that rejects a transaction before it is sent because of one of its items. If
  /// the item exceeds a limit, the message identifies it.
  public static Reply.Failed ofItem(Call.Transact transact, Call.Part part, Reply.Failed error) {
    Failure failure = error.failure();
    return failure.reason() == Failure.Reason.LIMIT && part.key().size() <= Limits.KEY_SIZE_MAX
        ? Reply.Failed.of(
            failure.reason(), failure.message() + suffix(transact.parts().indexOf(part), part))
        : error;
  }

  /// Includes the index, because a message abbreviates a long key.
  private static String suffix(int index, Call.Part part) {
    return " (item " + index + ", '" + part.key() + "' of table " + part.table() + ")";
  }

  /// Returns the item that [#ofItem] has identified, or null.
  private static @Nullable WriteFailure oversizedItem(Call.Transact transact, Failure failure) {
    for (int i = 0; i < transact.parts().size(); i++) {
      Call.Part part = transact.parts().get(i);
      if (failure.message().endsWith(suffix(i, part))) {
        return new WriteFailure(FailureReason.SIZE, part.table(), part.key());
      }
    }
    return null;
  }

  /// Returns a failure that concerns no particular item of a transaction.
  public static WriteFailure of(FailureReason reason) {
    return new WriteFailure(reason, null, null);
  }

  /// Returns the failure of an aborted transaction.
  public static WriteFailure of(Call.Transact transact, Outcome.Aborted aborted) {
    if (aborted.step() < 0 || aborted.step() >= transact.parts().size()) {
      return of(reason(aborted));
    }
    Call.Part part = transact.parts().get(aborted.step());
    boolean isReadChanged = aborted.isCollision() || aborted.why().endsWith(READ_CHANGED);
    if (RangePart.of(part) != null) {
      return new WriteFailure(
          isReadChanged ? FailureReason.CONFLICT : reason(aborted), part.table(), null);
    }
    return new WriteFailure(
        isReadChanged ? reason(part.read()) : reason(aborted), part.table(), part.key());
  }

  private static FailureReason reason(Outcome.Aborted aborted) {
    return aborted.isCollision() ? FailureReason.CONFLICT : reason(aborted.why());
  }

  /// Returns the reason that the text of an [Outcome.Impossible] or [Outcome.Aborted] describes.
  public static FailureReason reason(String why) {
    if (DuplicateValue.parse(why) != null) {
      return FailureReason.DUPLICATE;
    }
    if (Refusal.ofFailedChange(why) == Refusal.LIMIT_EXCEEDED) {
      return FailureReason.SIZE;
    }
    return ENDINGS.stream()
        .filter(ending -> ending.getKey().matcher(why).find())
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(FailureReason.OTHER);
  }

  /// Returns the reason for which a condition fails.
  public static FailureReason reason(Condition condition) {
    return switch (condition) {
      case Condition.Absent unused -> FailureReason.EXISTS;
      case Condition.Present unused -> FailureReason.MISSING;
      case Condition.VersionIs unused -> FailureReason.VERSION;
      case Condition.Seen unused -> FailureReason.VERSION;
      case Condition.ValueIs unused -> FailureReason.VALUE;
      case Condition.Fenced fenced -> reason(fenced.and());
      case Condition.Always unused -> FailureReason.OTHER;
    };
  }

  /// Returns what the user can do about this failure.
  public String advice() {
    return switch (reason) {
      case EXISTS -> "use another key, or omit the condition to overwrite the item";
      case MISSING -> "check the key, or create the item first";
      case VERSION -> Refusal.CONDITION_NOT_MET.advice();
      case VALUE -> "read the item again, and retry with its value if the write is still needed";
      case FIELDS -> "read the item to see its fields; a retry fails until they change";
      case BOUND -> "use a smaller amount; a retry fails until the number changes";
      case TYPE -> "correct the change, or replace the value that has the wrong type";
      case DUPLICATE -> "use another value, or first change or delete the document that has it";
      case SIZE -> Refusal.LIMIT_EXCEEDED.advice();
      case CONFLICT -> Refusal.TRANSACTION_CONFLICT.advice();
      case OTHER -> "resolve the cause stated in the error message before you retry";
    };
  }
}
