package dev.gamut.checker.session;

import static dev.gamut.checker.session.SessionAccesses.NONE;

import dev.gamut.checker.graph.Graph;

/// How much of some chains each access knows of: a vector clock (Mattern, "Virtual time and global
/// states of distributed systems", 1989).
final class AccessVectorClocks {
  private final SessionAccesses all;
  private final int firstChain;
  private final int width;
  private final int[] places;

  AccessVectorClocks(SessionAccesses all, int firstChain, int chains) {
    this.all = all;
    this.firstChain = firstChain;
    this.width = chains;
    this.places = new int[all.count() * width];
  }

  /// Up to which place of a chain an access knows; 0 for nothing.
  int place(int access, int chain) {
    return places[access * width + chain - firstChain];
  }

  /// Call it for those that came before first.
  ///
  /// @param causal whether an access knows all that led to it; otherwise a read only teaches its
  ///   session what the writer's session had done before the write
  void learn(int access, boolean causal) {
    join(access, all.previous[access]);
    int source = all.source[access];
    if (causal) {
      join(access, source);
      learn(access, access);
    } else if (source != NONE) {
      int before = all.previous[source];
      learn(access, before);
      if (before != NONE && all.operation[before] == all.operation[source]) {
        learn(access, all.previous[before]);
      }
    }
  }

  /// What every access knows by all edges of a graph.
  ///
  /// @param order of all accesses, along the edges
  static AccessVectorClocks of(
      SessionAccesses all, Graph graph, int[] order, int firstChain, int chains) {
    AccessVectorClocks known = new AccessVectorClocks(all, firstChain, chains);
    for (int access : order) {
      known.learn(access, access);
      for (int edge = graph.firstEdge(access); edge < graph.firstEdge(access + 1); edge++) {
        known.join(graph.target(edge), access);
      }
    }
    return known;
  }

  private void join(int access, int other) {
    if (other != NONE) {
      int to = access * width;
      int from = other * width;
      for (int i = 0; i < width; i++) {
        places[to + i] = Math.max(places[to + i], places[from + i]);
      }
    }
  }

  private void learn(int access, int of) {
    int chain = of == NONE ? NONE : all.chain[of];
    if (chain >= firstChain && chain < firstChain + width) {
      int at = access * width + chain - firstChain;
      places[at] = Math.max(places[at], all.place[of]);
    }
  }
}
