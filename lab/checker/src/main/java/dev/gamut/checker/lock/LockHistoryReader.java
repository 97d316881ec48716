package dev.gamut.checker.lock;

import dev.gamut.base.Text;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.HistoryValueText;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds out from a history who held which lock, and when.
///
/// A session has one operation open at a time, so the operations of each come here in the order in
/// which it saw them.
final class LockHistoryReader {
  private final Map<@Nullable Object, LockHistory> locks = new LinkedHashMap<>();

  /// By session and lock: the last grant, until it was released or lost.
  private final Map<Integer, Map<@Nullable Object, Grant>> latest = new HashMap<>();

  private LockHistoryReader() {}

  /// @throws HistoryFormatException when an operation is none of a lock with tokens
  static Collection<LockHistory> read(History history) throws HistoryFormatException {
    LockHistoryReader reader = new LockHistoryReader();
    for (Operation each : history.operations()) {
      reader.add(each);
    }
    return reader.locks.values();
  }

  private void add(Operation operation) throws HistoryFormatException {
    if (operation.outcome() == RecordedOutcome.INFO) {
      // The session may have died in it.
      grantsOf(operation).values().forEach(grant -> grant.endWith(operation));
    }
    LockHistory lock = locks.computeIfAbsent(operation.key(), LockHistory::of);
    switch (operation.function()) {
      case "acquire" -> acquire(operation, lock);
      case "release", "lost" -> end(operation);
      case "write" -> write(operation, lock);
      default ->
          throw fault(
              operation,
              Text.format(
                  "locks with tokens have no %s; supported operations: acquire, release,"
                      + " lost, write",
                  operation.function()));
    }
  }

  private Map<@Nullable Object, Grant> grantsOf(Operation operation) {
    return latest.computeIfAbsent(operation.process(), _ -> new HashMap<>(2));
  }

  /// A session that already has this token was only told so again, as of a reentrant lock.
  private void acquire(Operation operation, LockHistory lock) throws HistoryFormatException {
    if (operation.outcome() != RecordedOutcome.OK) {
      return;
    }
    long token = token(operation, operation.completion().value(), "ended ok with");
    Map<@Nullable Object, Grant> own = grantsOf(operation);
    Grant before = own.get(operation.key());
    if (before != null && before.acquire().token() == token) {
      return;
    }
    if (before != null) {
      before.endWith(operation);
    }
    Grant grant = new Grant(new TokenUse(operation, token));
    own.put(operation.key(), grant);
    lock.grants().add(grant);
  }

  /// One that names an older token says nothing about the present one.
  private void end(Operation operation) throws HistoryFormatException {
    Map<@Nullable Object, Grant> own = grantsOf(operation);
    Grant grant = own.get(operation.key());
    boolean named = operation.argument() != null;
    long token = named ? token(operation, operation.argument(), "has") : 0;
    if (grant != null && (!named || grant.acquire().token() == token)) {
      grant.endWith(operation);
      own.remove(operation.key());
    }
  }

  private static void write(Operation operation, LockHistory lock) throws HistoryFormatException {
    long token = token(operation, operation.argument(), "has");
    if (operation.outcome() == RecordedOutcome.OK) {
      lock.writes().add(new TokenUse(operation, token));
    }
  }

  private static long token(Operation operation, @Nullable Object value, String verb)
      throws HistoryFormatException {
    if (value instanceof Long token) {
      return token;
    }
    if (value instanceof Integer token) {
      return token;
    }
    boolean none = value == null || value == UnrecordedValue.UNSAID;
    throw fault(
        operation,
        Text.format(
            "this %s %s %s; its value must be the token, a whole number below 2^63",
            operation.function(), verb, none ? "no value" : HistoryValueText.show(value)));
  }

  private static HistoryFormatException fault(Operation operation, String reason) {
    return new HistoryFormatException(operation.invocation().line(), reason);
  }

  /// Whether a history says anything that only one of locks with tokens does.
  static boolean hasTokens(List<Operation> operations) {
    for (Operation each : operations) {
      boolean granted = each.function().equals("acquire") && each.outcome() == RecordedOutcome.OK;
      if (each.function().equals("lost")
          || (granted && each.completion().value() instanceof Number)) {
        return true;
      }
    }
    return false;
  }

  /// A lock that a session got, and for how long it certainly counted itself as the holder.
  static final class Grant {
    private final TokenUse acquire;
    private @Nullable Operation end;

    Grant(TokenUse acquire) {
      this.acquire = acquire;
    }

    TokenUse acquire() {
      return acquire;
    }

    /// The operation with whose beginning the session no longer certainly was the holder; null when
    /// there is none.
    @Nullable Operation end() {
      return end;
    }

    /// Only the first end counts.
    void endWith(Operation operation) {
      end = end == null ? operation : end;
    }

    /// The event with which the session knew that it had the lock.
    int heldFrom() {
      return acquire.ended();
    }

    int heldTo() {
      return end == null ? Integer.MAX_VALUE : end.invocation().event();
    }
  }

  /// An operation that ended `ok` with a token: a grant of it, or a write that carried it.
  record TokenUse(Operation operation, long token) {
    int began() {
      return operation.invocation().event();
    }

    int ended() {
      return operation.completion().event();
    }
  }

  /// What happened to one lock.
  ///
  /// @param key its name, or null in a history of a single lock
  /// @param grants by the beginning of their `acquire`
  /// @param writes those that the resource took, by their beginning
  record LockHistory(@Nullable Object key, List<Grant> grants, List<TokenUse> writes) {
    static LockHistory of(@Nullable Object key) {
      return new LockHistory(key, new ArrayList<>(), new ArrayList<>());
    }
  }
}
