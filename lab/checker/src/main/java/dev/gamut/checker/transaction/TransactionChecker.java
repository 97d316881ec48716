package dev.gamut.checker.transaction;

import static dev.gamut.checker.transaction.Dependencies.name;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.graph.Graph;
import dev.gamut.checker.graph.ShortestCycle;
import dev.gamut.checker.graph.ShortestCycle.Link;
import dev.gamut.checker.graph.StrongComponents;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.transaction.CycleRule.TimeOrder;
import dev.gamut.checker.transaction.Dependencies.Because;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Judges transactions by a level of [Isolation]. The levels forbid phenomena; those that are found
/// are certain, but which write replaced which is not always known, so some may go unnoticed.
public final class TransactionChecker {
  private static final int COMPONENTS_MAX = 20;

  private final Dependencies dependencies;
  private final boolean lists;
  private final Isolation level;
  private Graph graph;
  private final List<Anomaly> anomalies = new ArrayList<>();

  private TransactionChecker(Dependencies dependencies, TransactionModel model, Isolation level) {
    this.lists = model == TransactionModel.LIST_APPEND;
    this.dependencies = dependencies;
    this.level = level;
    this.graph = dependencies.graph();
  }

  /// @throws HistoryFormatException when the history is none of such transactions, or a value was
  ///   written twice
  public static ConsistencyVerdict check(History history, TransactionModel model, Isolation level)
      throws HistoryFormatException {
    Dependencies dependencies = new Dependencies(history);
    MissedWrites missed = new MissedWrites(dependencies);
    switch (model) {
      case LIST_APPEND -> ListAppend.read(dependencies);
      case RW_REGISTER -> RwRegister.read(dependencies, missed);
    }
    TransactionChecker checker = new TransactionChecker(dependencies, model, level);
    for (IsolationPhenomenon each : IsolationPhenomenon.values()) {
      if (level.forbids(each)) {
        checker.anomalies.addAll(dependencies.found(each));
      }
    }
    for (TimeOrder order : level.orders()) {
      if (order == TimeOrder.NONE || checker.anomalies.isEmpty()) {
        missed.infer(level, order);
        checker.graph = dependencies.graph();
        checker.cycles(IsolationPhenomenon.CYCLES, order);
        if (missed.hasPredicateEdges()) {
          checker.cycles(IsolationPhenomenon.PHANTOMS, order);
        }
      }
    }
    ConsistencyVerdict verdict = ConsistencyVerdict.of(history, level.word(), checker.anomalies);
    return missed.isLimited()
        ? verdict.noting(
            Text.format(
                "The history has more than %,d transactions, so phantoms of items that were"
                    + " deleted or changed were not checked.",
                MissedWrites.TRANSACTIONS_MAX))
        : verdict;
  }

  /// The worst cycles, a short one of each component.
  private void cycles(List<IsolationPhenomenon> phenomena, TimeOrder order) {
    int found = anomalies.size();
    for (IsolationPhenomenon phenomenon : phenomena) {
      if (level.forbids(phenomenon) && anomalies.size() == found) {
        cycles(phenomenon, order);
      }
    }
  }

  private void cycles(IsolationPhenomenon phenomenon, TimeOrder order) {
    int kindSet = order.addTo(phenomenon.kindSet);
    int transactions = dependencies.history.operations().size();
    List<int[]> components = StrongComponents.of(graph, kindSet);
    if (components.isEmpty()) {
      return;
    }
    components.sort(Comparator.comparingInt(component -> component.length));
    ShortestCycle search =
        new ShortestCycle(
            graph,
            kindSet,
            new ShortestCycle.Special(order.kind, Dependencies.PASS),
            new CycleRule(phenomenon, transactions));
    List<Anomaly> found = new ArrayList<>();
    for (int i = 0; i < components.size() && found.size() < COMPONENTS_MAX; i++) {
      List<Link> cycle = search.in(components.get(i), i + 1);
      if (cycle != null) {
        found.add(anomaly(phenomenon.word + order.suffix, cycle));
      }
    }
    found.sort(Comparator.comparingInt(each -> each.links().size()));
    anomalies.addAll(found);
  }

  private Anomaly anomaly(String name, List<Link> cycle) {
    List<Operation> operations = new ArrayList<>();
    List<String> links = new ArrayList<>();
    for (Link link : cycle) {
      operations.add(dependencies.transaction(link.source()));
      links.add(told(link));
    }
    return new Anomaly(name, String.join("; ", links), operations, links);
  }

  private String told(Link link) {
    String source = name(dependencies.transaction(link.source()));
    String target = name(dependencies.transaction(link.target()));
    if (link.kind() == Dependencies.PROCESS) {
      return source + " continued with " + target;
    }
    if (link.kind() == Dependencies.REALTIME) {
      return source + " completed before " + target + " started";
    }
    Because because = dependencies.reason(link.reason());
    Object after = dependencies.reason(link.lastReason()).after();
    if (link.kind() == Dependencies.PREDICATE_RW) {
      return Text.format(
          "%s queried %s and missed %s, which %s wrote",
          source, because.before(), OperationDescriptions.held(because.key(), after), target);
    }
    String before = OperationDescriptions.held(because.key(), because.before());
    String wrote = source + (lists ? " appended " + element(because) : " wrote " + before);
    return switch (link.kind()) {
      case Dependencies.WW -> wrote + ", and " + target + replaced(after);
      case Dependencies.WR -> wrote + ", and " + target + " read it";
      default -> source + " read " + before + ", and " + target + replaced(after);
    };
  }

  private static String element(Because because) {
    return OperationDescriptions.held(null, because.before())
        + " to "
        + OperationDescriptions.name(because.key());
  }

  private String replaced(@Nullable Object after) {
    if (after instanceof RwRegister.Deletion) {
      return " deleted it";
    }
    String by = OperationDescriptions.held(null, after);
    return lists ? " appended " + by + " to it" : " replaced it with " + by;
  }
}
