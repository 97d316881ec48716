package dev.gamut.checker.graph;

import java.util.Arrays;

/// Edges of several kinds between nodes that are numbered from 0. Immutable.
///
/// Edges are kept in arrays, by the node that they leave: histories of 100,000 operations have
/// millions of them.
public final class Graph {
  private final int[] first;
  private final int[] targets;
  private final int[] reasons;
  private final byte[] kinds;

  private Graph(int[] first, int[] targets, int[] reasons, byte[] kinds) {
    this.first = first;
    this.targets = targets;
    this.reasons = reasons;
    this.kinds = kinds;
  }

  public static Builder builder(int nodes) {
    return new Builder(nodes);
  }

  public int nodes() {
    return first.length - 1;
  }

  /// The number of a node's first edge; its last one is before the first edge of the next node.
  public int firstEdge(int node) {
    return first[node];
  }

  public int target(int edge) {
    return targets[edge];
  }

  public int kind(int edge) {
    return kinds[edge];
  }

  /// What the builder was given with this edge.
  public int reason(int edge) {
    return reasons[edge];
  }

  /// The same edges the other way round.
  public Graph reversed() {
    Builder reversed = builder(nodes());
    for (int node = 0; node < nodes(); node++) {
      for (int edge = first[node]; edge < first[node + 1]; edge++) {
        reversed.add(targets[edge], node, kinds[edge], reasons[edge]);
      }
    }
    return reversed.build();
  }

  /// Returns a graph with only the edges of these kinds, a bit each.
  public Graph restrictedTo(int kindSet) {
    Builder restricted = builder(nodes());
    for (int node = 0; node < nodes(); node++) {
      for (int edge = first[node]; edge < first[node + 1]; edge++) {
        if (isIn(edge, kindSet)) {
          restricted.add(node, targets[edge], kinds[edge], reasons[edge]);
        }
      }
    }
    return restricted.build();
  }

  /// All nodes, each before those that its edges lead to; fewer when there is a cycle.
  public int[] topologicalOrder() {
    int[] waitingFor = new int[nodes()];
    for (int target : targets) {
      waitingFor[target]++;
    }
    int[] order = new int[nodes()];
    int count = 0;
    for (int node = 0; node < nodes(); node++) {
      if (waitingFor[node] == 0) {
        order[count++] = node;
      }
    }
    for (int next = 0; next < count; next++) {
      for (int edge = first[order[next]]; edge < first[order[next] + 1]; edge++) {
        if (--waitingFor[targets[edge]] == 0) {
          order[count++] = targets[edge];
        }
      }
    }
    return Arrays.copyOf(order, count);
  }

  /// Whether a set of kinds, a bit each, has that of an edge.
  boolean isIn(int edge, int kindSet) {
    return (kindSet >>> kinds[edge] & 1) != 0;
  }

  /// Collects edges in any order.
  public static final class Builder {
    private int nodes;
    private int count;
    private int[] sources = new int[1024];
    private int[] targets = new int[1024];
    private int[] reasons = new int[1024];
    private byte[] kinds = new byte[1024];

    private Builder(int nodes) {
      this.nodes = nodes;
    }

    /// A further node, and its number.
    public int addNode() {
      return nodes++;
    }

    /// @param kind 0 to 31
    /// @param reason any number that says more about the edge
    public void add(int source, int target, int kind, int reason) {
      if (count == sources.length) {
        int larger = count * 2;
        sources = Arrays.copyOf(sources, larger);
        targets = Arrays.copyOf(targets, larger);
        reasons = Arrays.copyOf(reasons, larger);
        kinds = Arrays.copyOf(kinds, larger);
      }
      sources[count] = source;
      targets[count] = target;
      reasons[count] = reason;
      kinds[count++] = (byte) kind;
    }

    public Graph build() {
      int[] first = new int[nodes + 1];
      for (int i = 0; i < count; i++) {
        first[sources[i] + 1]++;
      }
      for (int node = 0; node < nodes; node++) {
        first[node + 1] += first[node];
      }
      int[] next = first.clone();
      int[] sortedTargets = new int[count];
      int[] sortedReasons = new int[count];
      byte[] sortedKinds = new byte[count];
      for (int i = 0; i < count; i++) {
        int at = next[sources[i]]++;
        sortedTargets[at] = targets[i];
        sortedReasons[at] = reasons[i];
        sortedKinds[at] = kinds[i];
      }
      return new Graph(first, sortedTargets, sortedReasons, sortedKinds);
    }
  }
}
