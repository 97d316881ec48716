package dev.gamut.checker.transaction;

import dev.gamut.checker.graph.Graph;
import dev.gamut.checker.transaction.CycleRule.TimeOrder;
import dev.gamut.checker.transaction.Dependencies.Because;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// Infers anti-dependencies from reads that do not identify the version that they saw.
///
/// A query that omits a key saw the initial absence, a delete, or any value that does not match
/// (Adya's version set, "Weak consistency", 1999, §3.1.2). So for each committed write that the
/// reader would have returned, there are two explanations:
///
/// 1. The reader precedes the writer. This is an anti-dependency.
/// 2. Another write, which the read is consistent with, *masks* it: that write follows the writer
///    and precedes the reader.
///
/// The second is impossible if the known dependencies place every masking write before the writer
/// or after the reader. The anti-dependency is then added, which can exclude further masking
/// writes, so the inference repeats until it adds nothing or the graph has a cycle. Every added
/// edge holds in each execution that the isolation level allows, so there are no false positives.
/// Combinations of choices are not searched, because that problem is NP-complete.
final class MissedWrites {
  /// Reachability takes one bit for each pair of transactions.
  static final int TRANSACTIONS_MAX = 20_000;

  /// A committed write that a read did not return.
  ///
  /// @param kind [Dependencies#RW] or [Dependencies#PREDICATE_RW]
  /// @param masking the other transactions whose write to the key is consistent with the read
  record Miss(int reader, int writer, int kind, Because because, List<Integer> masking) {}

  private final Dependencies dependencies;
  private final int transactions;
  private List<Miss> undecided = new ArrayList<>();
  private boolean hasPredicateEdges;

  /// For each node, the transactions that follow it. Empty if the order is unknown.
  private BitSet[] successors = new BitSet[0];

  MissedWrites(Dependencies dependencies) {
    this.dependencies = dependencies;
    this.transactions = dependencies.history.operations().size();
  }

  void add(Miss miss) {
    undecided.add(miss);
  }

  /// Returns whether a query is known to have missed a write.
  boolean hasPredicateEdges() {
    return hasPredicateEdges;
  }

  /// Returns whether the history is too long to infer more than the writes that nothing masks.
  boolean isLimited() {
    return transactions > TRANSACTIONS_MAX && !undecided.isEmpty();
  }

  /// Adds the anti-dependencies that follow from the level and from this order of transactions.
  void infer(Isolation level, TimeOrder order) {
    if (!level.forbids(IsolationPhenomenon.G_SINGLE)) {
      return;
    }
    if (!level.forbids(IsolationPhenomenon.G_SINGLE_PHANTOM)) {
      undecided.removeIf(miss -> miss.kind() == Dependencies.PREDICATE_RW);
    }
    // Snapshot isolation allows cycles of anti-dependencies, so they imply no order.
    IsolationPhenomenon widest =
        level.forbids(IsolationPhenomenon.G2_ITEM)
            ? IsolationPhenomenon.G2_PHANTOM
            : IsolationPhenomenon.G1C;
    boolean hasGrown = true;
    while (hasGrown && !undecided.isEmpty()) {
      Graph graph = dependencies.graph();
      successors = successors(graph, order.addTo(widest.kindSet));
      boolean isAcyclic = successors.length > 0;
      if (!isAcyclic) {
        // The history is invalid. A last round lets the report include its phantoms.
        successors = successors(graph, order.addTo(IsolationPhenomenon.G1C.kindSet));
      }
      hasGrown = decide() && isAcyclic;
    }
  }

  /// Returns whether an edge was added.
  private boolean decide() {
    List<Miss> remaining = new ArrayList<>();
    boolean hasGrown = false;
    for (Miss miss : undecided) {
      if (miss.masking().stream().noneMatch(other -> canMask(other, miss))) {
        dependencies.add(miss.reader(), miss.writer(), miss.kind(), miss.because());
        hasPredicateEdges |= miss.kind() == Dependencies.PREDICATE_RW;
        hasGrown = true;
      } else if (miss.masking().stream().noneMatch(other -> masks(other, miss))) {
        remaining.add(miss);
      }
    }
    undecided = remaining;
    return hasGrown;
  }

  private boolean canMask(int other, Miss miss) {
    return !precedes(other, miss.writer()) && !precedes(miss.reader(), other);
  }

  private boolean masks(int other, Miss miss) {
    return precedes(miss.writer(), other) && precedes(other, miss.reader());
  }

  private boolean precedes(int first, int second) {
    return successors.length > 0 && successors[first].get(second);
  }

  /// Returns the transitive closure of these kinds of edges, or an empty array if they have a cycle
  /// or the history is too long.
  private BitSet[] successors(Graph all, int kindSet) {
    Graph graph = all.restrictedTo(kindSet);
    int[] order = graph.topologicalOrder();
    if (order.length < graph.nodes() || transactions > TRANSACTIONS_MAX) {
      return new BitSet[0];
    }
    BitSet[] closure = new BitSet[graph.nodes()];
    for (int i = order.length - 1; i >= 0; i--) {
      int node = order[i];
      closure[node] = new BitSet();
      for (int edge = graph.firstEdge(node); edge < graph.firstEdge(node + 1); edge++) {
        int target = graph.target(edge);
        closure[node].or(closure[target]);
        if (target < transactions) {
          closure[node].set(target);
        }
      }
    }
    return closure;
  }
}
