package dev.gamut.checker.session;

import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The writes of one key, by what they wrote: a read is told from its value, or its version, which
/// write it saw.
final class RecordedWrites {
  /// The write that a read saw, where it is none of the history's operations.
  static final int INITIAL = -1;

  /// The history does not say which write a read saw.
  static final int UNKNOWN = -2;

  /// No operation can have written what was read.
  static final int NOBODY = -3;

  /// More than one operation wrote it.
  static final int SEVERAL = -4;

  final @Nullable Object key;
  final int number;
  private final Map<Object, Integer> byValue = new HashMap<>();
  private final Map<Object, Integer> byVersion = new HashMap<>();
  private final Map<Object, Operation> failed = new HashMap<>();
  private final Map<Object, List<Operation>> repeated = new HashMap<>();
  private final List<Operation> writes = new ArrayList<>();
  private final List<Operation> deletes = new ArrayList<>();

  /// What `--initial` says the key held at first.
  @Nullable Operation initial;

  RecordedWrites(@Nullable Object key, int number) {
    this.key = key;
    this.number = number;
  }

  void add(Operation operation, KeyAccessEffect effect, List<Operation> all) {
    Object value = effect.written();
    if (operation.outcome() == RecordedOutcome.FAIL) {
      if (value != null) {
        failed.putIfAbsent(value, operation);
      }
      return;
    }
    writes.add(operation);
    if (operation.process() == Operation.INITIAL) {
      initial = operation;
    }
    if (value == null) {
      deletes.add(operation);
      return;
    }
    Integer other = byValue.putIfAbsent(value, operation.index());
    if (other != null) {
      byValue.put(value, SEVERAL);
      repeated.computeIfAbsent(value, _ -> new ArrayList<>(List.of(all.get(other)))).add(operation);
    }
    if (effect.version() != null) {
      byVersion.put(effect.version(), operation.index());
    }
  }

  /// The index of the operation whose write was seen, or one of the constants.
  int source(KeyAccessEffect effect) {
    Integer versioned = effect.seenVersion() == null ? null : byVersion.get(effect.seenVersion());
    if (versioned != null) {
      return versioned;
    }
    Object value = effect.seen();
    if (value == null) {
      return !deletes.isEmpty() ? UNKNOWN : initial == null ? INITIAL : NOBODY;
    }
    if (value == UnrecordedValue.UNSAID) {
      return UNKNOWN;
    }
    return byValue.getOrDefault(value, NOBODY);
  }

  /// The failed write of a value that nobody wrote otherwise.
  @Nullable Operation failed(Object value) {
    return failed.get(value);
  }

  List<Operation> repeated(Object value) {
    return repeated.getOrDefault(value, List.of());
  }

  /// The delete that a read of nothing saw when it can only be one, or [#UNKNOWN].
  ///
  /// @param notFirst whether it cannot be that nothing was ever written
  int onlyDelete(Operation read, boolean notFirst) {
    Operation first = deletes.getFirst();
    boolean before = first.invocation().event() < read.completion().event();
    boolean only = deletes.size() == 1 && before && (notFirst || initial != null);
    return only ? first.index() : UNKNOWN;
  }

  /// Which delete a read of nothing saw, as far as times suggest it: the first that nothing has
  /// certainly replaced when the read began, and that is not older than what the session knew.
  ///
  /// @param known the latest write of the key that the session made or saw, or null
  int likelyDelete(Operation read, @Nullable Operation known) {
    int since = known == null ? -1 : known.invocation().event();
    if (since < 0 && initial == null && !replaced(-1, read)) {
      return INITIAL;
    }
    int last = UNKNOWN;
    for (Operation delete : deletes) {
      if (delete.invocation().event() > read.completion().event()) {
        break;
      }
      last = delete.index();
      if (delete.completion().event() > since && !replaced(delete.completion().event(), read)) {
        return last;
      }
    }
    return last == UNKNOWN && initial == null ? INITIAL : last;
  }

  private boolean replaced(int event, Operation read) {
    for (Operation write : writes) {
      if (write.invocation().event() > read.invocation().event()) {
        return false;
      }
      boolean over = write.deadline() < read.invocation().event();
      if (write.invocation().event() > event && over) {
        return true;
      }
    }
    return false;
  }
}
