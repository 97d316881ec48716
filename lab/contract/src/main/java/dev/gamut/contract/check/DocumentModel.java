package dev.gamut.contract.check;

import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentRequest.Write;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.DocumentResult.Row;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.history.ContractEnvironment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The sequential specification of a group of documents (guarantees 18, 19 and 31 to 33).
///
/// @param checksUniqueness false to accept all duplicates and all reports of duplicates
record DocumentModel(long skewNanos, boolean checksUniqueness) {
  private static final long NEVER = ContractEnvironment.NEVER;

  /// A live document, which expires at some time between `earliest` and `latest`.
  record Stored(ContractDocument document, long earliest, long latest) {}

  /// The live documents by key, and whether writes must reject duplicates.
  record State(SortedMap<String, Stored> documents, boolean isEnforced) {
    static final State EMPTY = new State(new TreeMap<>(), false);
  }

  /// Returns the states that can follow a step, which happens no later than `horizon`.
  List<State> next(State before, DocumentStep step, long horizon) {
    List<State> candidates = new ArrayList<>(List.of(before));
    before.documents.forEach(
        (key, stored) -> {
          if (stored.earliest <= horizon) {
            List<State> expired = candidates.stream().map(each -> without(each, key)).toList();
            if (stored.latest < step.start()) {
              candidates.clear();
            }
            candidates.addAll(expired);
          }
        });
    return candidates.stream().map(each -> apply(each, step)).filter(Objects::nonNull).toList();
  }

  private static State without(State state, String key) {
    SortedMap<String, Stored> rest = new TreeMap<>(state.documents);
    rest.remove(key);
    return new State(rest, state.isEnforced);
  }

  private @Nullable State apply(State state, DocumentStep step) {
    return switch (step.effect()) {
      case DocumentStep.Executes executes -> execute(state, executes, step);
      case DocumentStep.Reports(List<Row> rows) ->
          !checksUniqueness || rows.stream().allMatch(row -> hasValuesOf(state, row))
              ? state
              : null;
      case DocumentStep.Restores(List<Row> rows, Set<String> expiring) -> {
        SortedMap<String, Stored> restored = new TreeMap<>();
        for (Row row : rows) {
          long earliest = expiring.contains(row.key()) ? 0 : NEVER;
          restored.put(row.key(), new Stored(row.document(), earliest, NEVER));
        }
        yield new State(restored, state.isEnforced);
      }
      case DocumentStep.Enforces(boolean isEnforced) -> new State(state.documents, isEnforced);
      case DocumentStep.BecomesReady() ->
          checksUniqueness && addsDuplicate(State.EMPTY.documents, state.documents) ? null : state;
    };
  }

  private static boolean hasValuesOf(State state, Row row) {
    return values(state.documents, row.key()).containsAll(row.document().values());
  }

  private @Nullable State execute(State state, DocumentStep.Executes executes, DocumentStep step) {
    Operation operation = executes.operation();
    DocumentResult result = executes.result();
    boolean isPermitted = operation.writes().stream().allMatch(each -> permits(state, each));
    if (result.status() == ContractStatus.CONDITION_FAILED && !result.isDuplicate()) {
      return isPermitted ? null : state;
    }
    if (!isPermitted || (!result.isDuplicate() && !explainsReads(state, executes))) {
      return null;
    }
    if (operation.form() == DocumentRequest.Form.BOOKING
        && !result.reads().stream().allMatch(List::isEmpty)) {
      return state;
    }
    SortedMap<String, Stored> after = new TreeMap<>(state.documents);
    DocumentRange deleted = operation.deleted();
    if (deleted != null) {
      after.entrySet().removeIf(each -> deleted.matches(each.getKey(), each.getValue().document));
    }
    int count = state.documents.size() - after.size();
    operation.writes().forEach(write -> write(after, write, step));
    if (result.isDuplicate()) {
      return !checksUniqueness || collides(after, operation, result.existingKey()) ? state : null;
    }
    boolean isViolation =
        checksUniqueness && state.isEnforced && addsDuplicate(state.documents, after);
    boolean isMiscounted =
        result.deletedCount() != DocumentResult.NO_COUNT && result.deletedCount() != count;
    return isViolation || isMiscounted ? null : new State(after, state.isEnforced);
  }

  private static boolean permits(State state, Write write) {
    return write.guard() == Request.Guard.NONE
        || state.documents.containsKey(write.key()) == (write.guard() == Request.Guard.PRESENT);
  }

  private static boolean explainsReads(State state, DocumentStep.Executes executes) {
    List<List<Row>> results = executes.result().reads();
    for (int i = 0; i < results.size(); i++) {
      DocumentRange range = executes.operation().reads().get(i);
      List<Row> found =
          results.get(i).stream()
              .filter(row -> !executes.ignoredKeys().contains(row.key()))
              .toList();
      List<Row> matching =
          state.documents.entrySet().stream()
              .map(each -> new Row(each.getKey(), each.getValue().document))
              .filter(row -> range.matches(row.key(), row.document()))
              .filter(row -> !executes.ignoredKeys().contains(row.key()))
              .toList();
      List<String> expected =
          ranks(range, matching).stream()
              .sorted(range.isDescending() ? Comparator.reverseOrder() : Comparator.naturalOrder())
              .limit(range.limit() == 0 ? matching.size() : range.limit())
              .toList();
      if (!matching.containsAll(found)
          || new HashSet<>(found).size() < found.size()
          || !ranks(range, found).equals(expected)) {
        return false;
      }
    }
    return true;
  }

  private static List<String> ranks(DocumentRange range, List<Row> rows) {
    return rows.stream().map(row -> range.rank(row.key(), row.document())).toList();
  }

  private void write(SortedMap<String, Stored> documents, Write write, DocumentStep step) {
    ContractDocument given = write.document();
    switch (write.action()) {
      case DELETE -> documents.remove(write.key());
      case PUT -> {
        long ttlNanos = write.ttlMillis() == 0 ? NEVER : write.ttlMillis() * 1_000_000;
        documents.put(
            write.key(),
            new Stored(
                given,
                ttlNanos == NEVER ? NEVER : step.start() + ttlNanos - skewNanos,
                Math.min(NEVER, step.end() + ttlNanos + skewNanos)));
      }
      case SET_SLOT, SET_VALUES, SET_MARK -> {
        var empty = new ContractDocument(0, 0, ContractDocument.NO_SLOT, false, List.of());
        Stored old = documents.getOrDefault(write.key(), new Stored(empty, NEVER, NEVER));
        DocumentRequest.Action action = write.action();
        ContractDocument changed =
            new ContractDocument(
                given.group(),
                given.number(),
                (action == DocumentRequest.Action.SET_SLOT ? given : old.document).slot(),
                (action == DocumentRequest.Action.SET_MARK ? given : old.document).isMarked(),
                (action == DocumentRequest.Action.SET_VALUES ? given : old.document).values());
        documents.put(write.key(), new Stored(changed, old.earliest, old.latest));
      }
    }
  }

  /// Returns whether a written document would share a value with the document `existingKey`.
  private static boolean collides(
      SortedMap<String, Stored> after, Operation operation, String existingKey) {
    return operation.writes().stream()
        .map(Write::key)
        .anyMatch(
            key ->
                !key.equals(existingKey)
                    && !Collections.disjoint(values(after, key), values(after, existingKey)));
  }

  /// Returns whether a document gains a value that another one has afterward.
  private static boolean addsDuplicate(
      SortedMap<String, Stored> before, SortedMap<String, Stored> after) {
    for (String key : after.keySet()) {
      for (int value : values(after, key)) {
        if (!values(before, key).contains(value)
            && after.keySet().stream()
                .anyMatch(other -> !other.equals(key) && values(after, other).contains(value))) {
          return true;
        }
      }
    }
    return false;
  }

  private static List<Integer> values(SortedMap<String, Stored> documents, String key) {
    Stored stored = documents.get(key);
    return stored == null ? List.of() : stored.document.values();
  }
}
