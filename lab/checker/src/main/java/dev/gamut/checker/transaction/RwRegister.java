package dev.gamut.checker.transaction;

import static dev.gamut.checker.transaction.Dependencies.name;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.history.UnrecordedValue;
import dev.gamut.checker.transaction.Dependencies.Because;
import dev.gamut.checker.transaction.Dependencies.Seen;
import dev.gamut.checker.transaction.Dependencies.Write;
import dev.gamut.checker.transaction.MissedWrites.Miss;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Dependencies of transactions on registers. A register holds nothing before it is first written,
/// and what a transaction writes comes after what it read there.
///
/// A query reads each item that it returns. In a history with queries or deletes, an absent item
/// does not identify a version, and [MissedWrites] infers what it can about it.
final class RwRegister {
  /// The version that a delete writes.
  record Deletion(int transaction, int step) {
    @Override
    public String toString() {
      return "nothing";
    }
  }

  /// @param explained the keys that it returned, or that its transaction had already written
  private record Query(Operation transaction, PredicateRead read, Set<Object> explained) {}

  private static final class Key {
    final Object name;
    boolean isDeleted;
    final Map<Object, Write> writes = new LinkedHashMap<>();
    final Map<Object, Operation> failed = new HashMap<>();

    /// By value that was read, null for nothing: who read it, and who of them wrote the next.
    final Map<@Nullable Object, List<Operation>> readers = new LinkedHashMap<>();

    final Map<@Nullable Object, List<Write>> next = new HashMap<>();

    Key(Object name) {
      this.name = name;
    }

    boolean isCommitted(Write write) {
      return write.transaction().outcome() == RecordedOutcome.OK
          || readers.containsKey(write.value());
    }
  }

  private final Dependencies dependencies;
  private final Map<Object, Key> keys = new LinkedHashMap<>();
  private final MissedWrites missed;
  private final List<Query> queries = new ArrayList<>();
  private boolean infersMisses;

  private RwRegister(Dependencies dependencies, MissedWrites missed) {
    this.dependencies = dependencies;
    this.missed = missed;
  }

  static void read(Dependencies into, MissedWrites missed) throws HistoryFormatException {
    RwRegister all = new RwRegister(into, missed);
    for (Operation each : into.history.operations()) {
      List<TransactionMicroOperation> steps =
          TransactionMicroOperation.of(each, TransactionModel.RW_REGISTER);
      all.writes(each, steps);
      if (each.outcome() == RecordedOutcome.OK) {
        all.reads(each, steps);
      }
    }
    all.infersMisses =
        !all.queries.isEmpty() || all.keys.values().stream().anyMatch(key -> key.isDeleted);
    for (Key key : all.keys.values()) {
      all.depend(key);
      if (all.infersMisses) {
        all.addMisses(key);
      }
    }
  }

  private Key key(Object name) {
    return keys.computeIfAbsent(name, Key::new);
  }

  private void writes(Operation transaction, List<TransactionMicroOperation> steps)
      throws HistoryFormatException {
    Set<Object> later = new HashSet<>();
    for (int i = steps.size() - 1; i >= 0; i--) {
      TransactionMicroOperation step = steps.get(i);
      if (!step.write()) {
        continue;
      }
      Object value = version(transaction, i, step);
      Key key = key(step.key());
      if (transaction.outcome() == RecordedOutcome.FAIL) {
        key.failed.put(value, transaction);
        continue;
      }
      key.isDeleted |= value instanceof Deletion;
      Write other = key.writes.put(value, new Write(transaction, value, later.add(step.key())));
      if (other != null) {
        throw Dependencies.repeated(key.name, value, other.transaction(), transaction);
      }
    }
  }

  private static Object version(Operation transaction, int index, TransactionMicroOperation write) {
    Object value = write.value();
    return value == null ? new Deletion(transaction.index(), index) : value;
  }

  /// What a transaction has read and written so far.
  private static final class View {
    final Operation transaction;
    final Map<Object, @Nullable Object> known = new HashMap<>();

    /// The values that it read before it wrote their keys.
    final Map<Object, @Nullable Object> found = new LinkedHashMap<>();

    final Map<Object, Object> written = new LinkedHashMap<>();

    View(Operation transaction) {
      this.transaction = transaction;
    }
  }

  private void reads(Operation transaction, List<TransactionMicroOperation> steps)
      throws HistoryFormatException {
    View view = new View(transaction);
    for (int i = 0; i < steps.size(); i++) {
      TransactionMicroOperation step = steps.get(i);
      if (step.value() == UnrecordedValue.UNSAID) {
        continue;
      }
      if (step.query()) {
        query(view, PredicateRead.parse(transaction, step.key(), step.value()));
      } else if (step.write()) {
        view.written.put(step.key(), version(transaction, i, step));
        view.known.put(step.key(), step.value());
      } else {
        read(view, step.key(), step.value());
      }
    }
    view.found.forEach(
        (name, value) -> {
          Key key = key(name);
          key.readers.computeIfAbsent(value, _ -> new ArrayList<>()).add(transaction);
          Object after = view.written.get(name);
          if (after != null) {
            key.next
                .computeIfAbsent(value, _ -> new ArrayList<>())
                .add(new Write(transaction, after, true));
          }
        });
  }

  private void read(View view, Object key, @Nullable Object value) {
    if (!view.known.containsKey(key)) {
      view.found.put(key, value);
    } else if (!Objects.equals(view.known.get(key), value)) {
      dependencies.found(
          IsolationPhenomenon.INTERNAL,
          Text.format(
              "%s read %s after it had read or written %s itself",
              name(view.transaction),
              OperationDescriptions.held(key, value),
              OperationDescriptions.held(key, view.known.get(key))),
          view.transaction);
    }
    view.known.put(key, value);
  }

  private void query(View view, PredicateRead read) {
    Operation transaction = view.transaction;
    Optional<String> fault = read.fault();
    if (fault.isPresent()) {
      dependencies.found(
          IsolationPhenomenon.INVALID_RESULT,
          Text.format(
              "%s queried %s and received %s", name(transaction), read.predicate(), fault.get()),
          transaction);
      return;
    }
    Set<Object> explained = new HashSet<>();
    for (Map.Entry<Object, Object> item : read.results()) {
      read(view, item.getKey(), item.getValue());
      explained.add(item.getKey());
    }
    view.written.forEach(
        (key, value) -> {
          if (explained.add(key) && isCovered(read, key, value)) {
            dependencies.found(
                IsolationPhenomenon.INTERNAL,
                Text.format(
                    "%s queried %s and missed %s, which it had written itself",
                    name(transaction), read.predicate(), OperationDescriptions.held(key, value)),
                transaction);
          }
        });
    queries.add(new Query(transaction, read, explained));
  }

  private static boolean isCovered(PredicateRead read, Object key, Object version) {
    return !(version instanceof Deletion) && read.covers(key, version);
  }

  /// Records the writes that reads of this key did not return.
  private void addMisses(Key key) {
    key.readers.forEach(
        (value, readers) -> {
          if (value == null || key.writes.containsKey(value)) {
            Predicate<Object> isConsistent =
                value == null ? Deletion.class::isInstance : value::equals;
            readers.forEach(each -> addMisses(each, key, Dependencies.RW, value, isConsistent));
          }
        });
    for (Query query : queries) {
      if (!query.explained().contains(key.name)) {
        addMisses(
            query.transaction(),
            key,
            Dependencies.PREDICATE_RW,
            query.read().predicate(),
            version -> !isCovered(query.read(), key.name, version));
      }
    }
  }

  /// @param read the value or the predicate, for the explanation
  /// @param isConsistent whether the reader could have seen a version
  private void addMisses(
      Operation reader, Key key, int kind, @Nullable Object read, Predicate<Object> isConsistent) {
    List<Integer> masking = new ArrayList<>();
    List<Write> absent = new ArrayList<>();
    for (Write write : key.writes.values()) {
      if (write.transaction().index() == reader.index()) {
        continue;
      }
      if (isConsistent.test(write.value())) {
        // A read that returned an intermediate value is reported as G1b instead.
        if (write.last() || write.value().equals(read)) {
          masking.add(write.transaction().index());
        }
      } else if (write.last() && key.isCommitted(write)) {
        absent.add(write);
      }
    }
    for (Write write : absent) {
      Because because = new Because(key.name, read, write.value());
      missed.add(new Miss(reader.index(), write.transaction().index(), kind, because, masking));
    }
  }

  private void depend(Key key) {
    key.readers.forEach((value, readers) -> depend(key, value, readers));
    key.next.forEach(
        (value, writes) -> {
          if (writes.size() > 1 && (value != null || !key.isDeleted)) {
            dependencies.lostUpdate(
                writes.get(0).transaction(),
                writes.get(1).transaction(),
                OperationDescriptions.held(key.name, value));
          }
        });
  }

  private void depend(Key key, @Nullable Object value, List<Operation> readers) {
    if (value == null) {
      if (!infersMisses) {
        first(key, readers);
      }
      return;
    }
    Write write = key.writes.get(value);
    if (write == null) {
      dependencies.unexplained(
          readers.getFirst(), key.name, new Seen(value, key.failed.get(value)));
      return;
    }
    Because read = new Because(key.name, value, null);
    List<Write> next = key.next.getOrDefault(value, List.of());
    for (Write each : next) {
      Because because = new Because(key.name, value, each.value());
      dependencies.add(
          write.transaction().index(), each.transaction().index(), Dependencies.WW, because);
    }
    for (Operation reader : readers) {
      dependencies.add(write.transaction().index(), reader.index(), Dependencies.WR, read);
      if (!write.last() && reader.index() != write.transaction().index()) {
        dependencies.intermediate(reader, key.name, write);
      }
      for (Write each : next) {
        Because because = new Because(key.name, value, each.value());
        dependencies.add(reader.index(), each.transaction().index(), Dependencies.RW, because);
      }
    }
  }

  /// Who read nothing came before all who wrote.
  private void first(Key key, List<Operation> readers) {
    int joint = dependencies.addJoint();
    for (Operation reader : readers) {
      dependencies.add(reader.index(), joint, Dependencies.RW, new Because(key.name, null, null));
    }
    for (Write write : key.writes.values()) {
      if (key.isCommitted(write)) {
        dependencies.add(
            joint,
            write.transaction().index(),
            Dependencies.PASS,
            new Because(key.name, null, write.value()));
      }
    }
  }
}
