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
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Dependencies of transactions on lists. The longest list that was read of a key tells the order
/// of its appends; every other read is a beginning of it. What was appended and is in no list came
/// after all that was read.
final class ListAppend {
  /// What a transaction found before its own appends.
  private record Read(Operation transaction, List<?> list) {}

  private static final class Key {
    final Object name;
    final Map<Object, Write> appends = new LinkedHashMap<>();
    final Map<Object, Operation> failed = new HashMap<>();
    final List<Read> reads = new ArrayList<>();
    final Set<Integer> writers = new HashSet<>();
    List<?> longest = List.of();
    @Nullable Operation longestBy;

    Key(Object name) {
      this.name = name;
    }
  }

  private final Dependencies dependencies;
  private final Map<Object, Key> keys = new LinkedHashMap<>();

  private ListAppend(Dependencies dependencies) {
    this.dependencies = dependencies;
  }

  static void read(Dependencies into) throws HistoryFormatException {
    ListAppend all = new ListAppend(into);
    for (Operation each : into.history.operations()) {
      List<TransactionMicroOperation> steps =
          TransactionMicroOperation.of(each, TransactionModel.LIST_APPEND);
      all.appends(each, steps);
      if (each.outcome() == RecordedOutcome.OK) {
        all.reads(each, steps);
      }
    }
    for (Key key : all.keys.values()) {
      all.order(key);
      all.depend(key);
    }
  }

  private Key key(Object name) {
    return keys.computeIfAbsent(name, Key::new);
  }

  private void appends(Operation transaction, List<TransactionMicroOperation> steps)
      throws HistoryFormatException {
    Set<Object> later = new HashSet<>();
    for (TransactionMicroOperation step : steps.reversed()) {
      Object element = step.value();
      if (!step.write() || element == null) {
        continue;
      }
      Key key = key(step.key());
      if (transaction.outcome() == RecordedOutcome.FAIL) {
        key.failed.put(element, transaction);
        continue;
      }
      key.writers.add(transaction.index());
      Write other =
          key.appends.put(element, new Write(transaction, element, later.add(step.key())));
      if (other != null) {
        throw Dependencies.repeated(key.name, element, other.transaction(), transaction);
      }
    }
  }

  /// What a transaction knows of a list: what it read, and what it appended since.
  private static final class View {
    @Nullable List<?> read;
    final List<Object> appended = new ArrayList<>();

    /// Whether a list can follow from this.
    boolean allows(List<?> list) {
      List<?> before = read;
      int own = appended.size();
      return list.size() >= own
          && list.subList(list.size() - own, list.size()).equals(appended)
          && (before == null || list.subList(0, list.size() - own).equals(before));
    }
  }

  private void reads(Operation transaction, List<TransactionMicroOperation> steps)
      throws HistoryFormatException {
    Map<Object, View> views = new HashMap<>();
    for (TransactionMicroOperation step : steps) {
      View view = views.computeIfAbsent(step.key(), _ -> new View());
      Object value = step.value();
      if (step.write()) {
        if (value != null) {
          view.appended.add(value);
        }
      } else if (value != UnrecordedValue.UNSAID) {
        List<?> list = list(transaction, value);
        if (!view.allows(list)) {
          dependencies.found(
              IsolationPhenomenon.INTERNAL,
              Text.format(
                  "%s read %s, which is inconsistent with its own earlier reads and appends",
                  name(transaction), OperationDescriptions.held(step.key(), list)),
              transaction);
          return;
        }
        saw(transaction, key(step.key()), list, view);
        view.read = list;
        view.appended.clear();
      }
    }
  }

  private static void saw(Operation transaction, Key key, List<?> list, View view) {
    if (view.read == null) {
      key.reads.add(new Read(transaction, list.subList(0, list.size() - view.appended.size())));
    }
    if (list.size() > key.longest.size()) {
      key.longest = list;
      key.longestBy = transaction;
    }
  }

  private static List<?> list(Operation transaction, @Nullable Object value)
      throws HistoryFormatException {
    if (value == null) {
      return List.of();
    }
    if (value instanceof List<?> list) {
      return list;
    }
    throw new HistoryFormatException(
        transaction.invocation().line(),
        "a list-append transaction read a value that is not a list");
  }

  /// Whether all reads fit one order, and all that was read was appended once.
  private void order(Key key) {
    Operation by = key.longestBy;
    if (by == null) {
      return;
    }
    key.reads.removeIf(
        read -> {
          boolean fits = key.longest.subList(0, read.list().size()).equals(read.list());
          if (!fits) {
            dependencies.found(
                IsolationPhenomenon.INCOMPATIBLE_ORDER,
                Text.format(
                    "%s read %s, and %s read %s: neither list is a prefix of the other",
                    name(read.transaction()),
                    OperationDescriptions.held(key.name, read.list()),
                    name(by),
                    OperationDescriptions.held(key.name, key.longest)),
                read.transaction(),
                by);
          }
          return !fits;
        });
    Set<Object> seen = new HashSet<>();
    for (Object element : key.longest) {
      if (!seen.add(element)) {
        dependencies.found(
            IsolationPhenomenon.DUPLICATE_ELEMENTS,
            Text.format(
                "%s read %s, which contains an element twice that was appended only once",
                name(by), OperationDescriptions.held(key.name, key.longest)),
            by);
      } else if (!key.appends.containsKey(element)) {
        dependencies.unexplained(by, key.name, new Seen(element, key.failed.get(element)));
      }
    }
  }

  private void depend(Key key) {
    List<?> order = key.longest;
    for (int i = 1; i < order.size(); i++) {
      Write before = key.appends.get(order.get(i - 1));
      Write after = key.appends.get(order.get(i));
      if (before != null && after != null) {
        depend(before.transaction(), after, Dependencies.WW, key, before.value());
      }
    }
    int end = end(key);
    Map<Integer, Operation> updates = new HashMap<>();
    for (Read read : key.reads) {
      Operation reader = read.transaction();
      int size = read.list().size();
      if (size > 0) {
        wrote(key, read, order.get(size - 1));
      }
      Write next = size < order.size() ? key.appends.get(order.get(size)) : null;
      if (next != null) {
        depend(reader, next, Dependencies.RW, key, read.list());
      } else if (size == order.size()) {
        Because because = new Because(key.name, read.list(), null);
        dependencies.add(reader.index(), end, Dependencies.RW, because);
      }
      Operation other =
          key.writers.contains(reader.index()) ? updates.putIfAbsent(size, reader) : null;
      if (other != null && other.index() != reader.index()) {
        dependencies.lostUpdate(other, reader, OperationDescriptions.held(key.name, read.list()));
      }
    }
  }

  private void wrote(Key key, Read read, @Nullable Object element) {
    Write append = element == null ? null : key.appends.get(element);
    if (append == null || append.transaction().index() == read.transaction().index()) {
      return;
    }
    Because because = new Because(key.name, element, null);
    dependencies.add(
        append.transaction().index(), read.transaction().index(), Dependencies.WR, because);
    if (!append.last()) {
      dependencies.intermediate(read.transaction(), key.name, append);
    }
  }

  private void depend(Operation source, Write target, int kind, Key key, @Nullable Object before) {
    Because because = new Because(key.name, before, target.value());
    dependencies.add(source.index(), target.transaction().index(), kind, because);
  }

  /// A joint that leads to all who appended what is in no list.
  private int end(Key key) {
    int end = dependencies.addJoint();
    Set<Object> seen = new HashSet<>(key.longest);
    for (Write each : key.appends.values()) {
      if (each.transaction().outcome() == RecordedOutcome.OK && !seen.contains(each.value())) {
        Because because = new Because(key.name, null, each.value());
        dependencies.add(end, each.transaction().index(), Dependencies.PASS, because);
      }
    }
    Write last = key.longest.isEmpty() ? null : key.appends.get(key.longest.getLast());
    if (last != null) {
      Because because = new Because(key.name, last.value(), null);
      dependencies.add(last.transaction().index(), end, Dependencies.WW, because);
    }
    return end;
  }
}
