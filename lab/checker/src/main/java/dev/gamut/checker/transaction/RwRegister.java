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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Dependencies of transactions on registers. A register holds nothing before it is first written,
/// and what a transaction writes comes after what it read there.
final class RwRegister {
  private static final class Key {
    final Object name;
    final Map<Object, Write> writes = new LinkedHashMap<>();
    final Map<Object, Operation> failed = new HashMap<>();

    /// By value that was read, null for nothing: who read it, and who of them wrote the next.
    final Map<@Nullable Object, List<Operation>> readers = new LinkedHashMap<>();

    final Map<@Nullable Object, List<Write>> next = new HashMap<>();

    Key(Object name) {
      this.name = name;
    }
  }

  private final Dependencies dependencies;
  private final Map<Object, Key> keys = new LinkedHashMap<>();

  private RwRegister(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  static void read(Dependencies into) throws HistoryFormatException {
    RwRegister all = new RwRegister(into);
    for (Operation each : into.history.operations()) {
      List<TransactionMicroOperation> steps =
          TransactionMicroOperation.of(each, TransactionModel.RW_REGISTER);
      all.writes(each, steps);
      if (each.outcome() == RecordedOutcome.OK) {
        all.reads(each, steps);
      }
    }
    for (Key key : all.keys.values()) {
      all.depend(key);
    }
  }

  private Key key(Object name) {
    return keys.computeIfAbsent(name, Key::new);
  }

  private void writes(Operation transaction, List<TransactionMicroOperation> steps)
      throws HistoryFormatException {
    Set<Object> later = new HashSet<>();
    for (TransactionMicroOperation step : steps.reversed()) {
      Object value = step.value();
      if (!step.write() || value == null) {
        continue;
      }
      Key key = key(step.key());
      if (transaction.outcome() == RecordedOutcome.FAIL) {
        key.failed.put(value, transaction);
        continue;
      }
      Write other = key.writes.put(value, new Write(transaction, value, later.add(step.key())));
      if (other != null) {
        throw Dependencies.repeated(key.name, value, other.transaction(), transaction);
      }
    }
  }

  private void reads(Operation transaction, List<TransactionMicroOperation> steps) {
    Map<Object, @Nullable Object> known = new HashMap<>();
    Map<Object, @Nullable Object> found = new LinkedHashMap<>();
    Map<Object, Object> written = new HashMap<>();
    for (TransactionMicroOperation step : steps) {
      Object value = step.value();
      if (value == UnrecordedValue.UNSAID) {
        continue;
      }
      if (step.write()) {
        if (value != null) {
          written.put(step.key(), value);
        }
      } else if (!known.containsKey(step.key())) {
        found.put(step.key(), value);
      } else if (!Objects.equals(known.get(step.key()), value)) {
        dependencies.found(
            IsolationPhenomenon.INTERNAL,
            Text.format(
                "%s read %s after it had read or written %s itself",
                name(transaction),
                OperationDescriptions.held(step.key(), value),
                OperationDescriptions.held(step.key(), known.get(step.key()))),
            transaction);
      }
      known.put(step.key(), value);
    }
    found.forEach(
        (name, value) -> {
          Key key = key(name);
          key.readers.computeIfAbsent(value, _ -> new ArrayList<>()).add(transaction);
          Object after = written.get(name);
          if (after != null) {
            key.next
                .computeIfAbsent(value, _ -> new ArrayList<>())
                .add(new Write(transaction, after, true));
          }
        });
  }

  private void depend(Key key) {
    key.readers.forEach((value, readers) -> depend(key, value, readers));
    key.next.forEach(
        (value, writes) -> {
          if (writes.size() > 1) {
            dependencies.lostUpdate(
                writes.get(0).transaction(),
                writes.get(1).transaction(),
                OperationDescriptions.held(key.name, value));
          }
        });
  }

  private void depend(Key key, @Nullable Object value, List<Operation> readers) {
    if (value == null) {
      first(key, readers);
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
      boolean certain =
          write.transaction().outcome() == RecordedOutcome.OK
              || key.readers.containsKey(write.value());
      if (certain) {
        dependencies.add(
            joint,
            write.transaction().index(),
            Dependencies.PASS,
            new Because(key.name, null, write.value()));
      }
    }
  }
}
