package dev.gamut.checker.transaction;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.graph.Graph;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How the transactions of a history depend on each other, and what else was found wrong with them.
/// The first nodes are the transactions, by index.
final class Dependencies {
  /// One wrote over what the other had written.
  static final int WW = 0;

  /// One read what the other had written.
  static final int WR = 1;

  /// One read what the other then wrote over.
  static final int RW = 2;

  static final int PROCESS = 3;
  static final int REALTIME = 4;

  /// Leads on from a node that many edges share, as part of the one before.
  static final int PASS = 5;

  /// A query of one did not return a matching item that the other wrote.
  static final int PREDICATE_RW = 6;

  private static final int EACH_MAX = 10;

  /// Why one transaction depends on another.
  ///
  /// @param before the value that was read or replaced, or the predicate of a query
  /// @param after the value that was written, if any
  record Because(Object key, @Nullable Object before, @Nullable Object after) {}

  final History history;
  private final Graph.Builder graph;
  private final List<Because> reasons = new ArrayList<>();
  private final Map<IsolationPhenomenon, List<Anomaly>> found = new HashMap<>();

  Dependencies(History history) {
    this.history = history;
    this.graph = Graph.builder(history.operations().size());
    addSessions();
    addTime();
  }

  /// Nothing when both are the same transaction.
  void add(int source, int target, int kind, Because because) {
    if (source != target) {
      graph.add(source, target, kind, reasons.size());
      reasons.add(because);
    }
  }

  /// A node that stands between many transactions and many others.
  int addJoint() {
    return graph.addNode();
  }

  void found(IsolationPhenomenon phenomenon, String sentence, Operation... operations) {
    List<Anomaly> all = found.computeIfAbsent(phenomenon, _ -> new ArrayList<>());
    if (all.size() < EACH_MAX) {
      all.add(Anomaly.of(phenomenon.word, sentence, operations));
    }
  }

  List<Anomaly> found(IsolationPhenomenon phenomenon) {
    return found.getOrDefault(phenomenon, List.of());
  }

  Because reason(int number) {
    return reasons.get(number);
  }

  Operation transaction(int index) {
    return history.operations().get(index);
  }

  /// `session 3 (line 12)`.
  static String name(Operation transaction) {
    String where = OperationDescriptions.where(transaction);
    return "session "
        + transaction.process()
        + (where.isEmpty() ? " (operation " + transaction.index() + ")" : where);
  }

  Graph graph() {
    return graph.build();
  }

  private void addSessions() {
    Map<Integer, Integer> latest = new HashMap<>();
    for (Operation each : history.operations()) {
      if (each.outcome() == RecordedOutcome.OK) {
        Integer before = latest.put(each.process(), each.index());
        if (before != null) {
          graph.add(before, each.index(), PROCESS, 0);
        }
      }
    }
  }

  /// A line of moments, one for each end of a transaction: it leads there, and from there to all
  /// that began later. So there are few edges, although most transactions precede most others.
  private void addTime() {
    Operation[] endsAt = new Operation[history.events()];
    Operation[] beginsAt = new Operation[history.events()];
    for (Operation each : history.operations()) {
      if (each.outcome() != RecordedOutcome.FAIL) {
        beginsAt[each.invocation().event()] = each;
        if (each.outcome() == RecordedOutcome.OK
            && each.completion().event() != OperationCompletion.NEVER) {
          endsAt[each.completion().event()] = each;
        }
      }
    }
    int moment = -1;
    for (int event = 0; event < history.events(); event++) {
      if (beginsAt[event] != null && moment >= 0) {
        graph.add(moment, beginsAt[event].index(), REALTIME, 0);
      }
      if (endsAt[event] != null) {
        int next = graph.addNode();
        graph.add(endsAt[event].index(), next, REALTIME, 0);
        if (moment >= 0) {
          graph.add(moment, next, REALTIME, 0);
        }
        moment = next;
      }
    }
  }

  static HistoryFormatException repeated(
      Object key, Object value, Operation first, Operation second) {
    return new HistoryFormatException(
        second.invocation().line(),
        Text.format(
            "%s was written by %s and by %s, so reads of it are ambiguous. Write each value"
                + " only once",
            OperationDescriptions.held(key, value), name(first), name(second)));
  }

  /// A value that no transaction wrote, unless one that failed did.
  void unexplained(Operation reader, Object key, Seen seen) {
    String read =
        Text.format("%s read %s", name(reader), OperationDescriptions.held(key, seen.value()));
    Operation failed = seen.failed();
    if (failed == null) {
      found(IsolationPhenomenon.GARBAGE_READ, read + ", which was never written", reader);
    } else {
      found(
          IsolationPhenomenon.G1A,
          read + ", which " + name(failed) + " wrote and rolled back",
          failed,
          reader);
    }
  }

  /// A value that was read, and the failed transaction that had written it, if any.
  record Seen(@Nullable Object value, @Nullable Operation failed) {}

  void intermediate(Operation reader, Object key, Write write) {
    found(
        IsolationPhenomenon.G1B,
        Text.format(
            "%s read %s, which %s overwrote before it completed",
            name(reader),
            OperationDescriptions.held(key, write.value()),
            name(write.transaction())),
        write.transaction(),
        reader);
  }

  /// @param last whether its transaction wrote nothing to the key after it
  record Write(Operation transaction, Object value, boolean last) {}

  void lostUpdate(Operation first, Operation second, String read) {
    found(
        IsolationPhenomenon.LOST_UPDATE,
        Text.format("%s and %s both read %s and overwrote it", name(first), name(second), read),
        first,
        second);
  }
}
