package dev.gamut.checker.session;

import static dev.gamut.checker.session.SessionAccesses.NONE;

import dev.gamut.checker.graph.Graph;

/// What one order of all accesses must keep, as far as it follows step by step: a write that comes
/// before a read of another one comes before that one too, and what comes after a write comes after
/// all who read the value that it replaced. Repeated until nothing new follows (Zennou et al.,
/// "Gradual consistency checking", 2019).
final class TotalOrderConstraints {
  private static final int ROUNDS_MAX = 30;

  /// How many numbers to keep at a time: 200 MB.
  private static final int KNOWN_MAX = 50_000_000;

  private final SessionAccesses all;
  private final Graph.Builder edges;
  private final SessionKeyAccesses writes;
  private int added;

  TotalOrderConstraints(SessionAccesses all, Graph.Builder edges) {
    this.all = all;
    this.edges = edges;
    this.writes = new SessionKeyAccesses(all, true);
  }

  /// The graph has a cycle when there is no such order. Without one there may still be none.
  Graph saturate() {
    int width = Math.clamp(KNOWN_MAX / all.count(), 1, all.chains());
    // What is known already is only recognised when all chains are at hand.
    int rounds = width == all.chains() ? ROUNDS_MAX : 1;
    Graph graph = edges.build();
    for (int round = 0; round < rounds; round++) {
      int[] order = graph.topologicalOrder();
      if (order.length < all.count()) {
        return graph;
      }
      added = 0;
      for (int from = 0; from < all.chains(); from += width) {
        int chains = Math.min(width, all.chains() - from);
        AccessVectorClocks known = AccessVectorClocks.of(all, graph, order, from, chains);
        for (int read = all.keys.size(); read < all.count(); read++) {
          if (!all.write[read]) {
            outdated(read, known, from, from + chains);
            replaced(read, known, from, from + chains);
          }
        }
      }
      if (added == 0) {
        return graph;
      }
      graph = edges.build();
    }
    return graph;
  }

  private void outdated(int read, AccessVectorClocks known, int from, int to) {
    int key = all.key[read];
    int source = all.source[read];
    for (int group = writes.firstGroup(key, from); group < writes.endGroup(key); group++) {
      int chain = writes.chain(group);
      if (chain >= to) {
        return;
      }
      int latest = writes.latest(group, known.place(read, chain));
      if (latest != NONE && latest != source && known.place(source, chain) < all.place[latest]) {
        edges.add(latest, source, AccessOrderConstraints.OUTDATED, read);
        added++;
      }
    }
  }

  private void replaced(int read, AccessVectorClocks known, int from, int to) {
    int source = all.source[read];
    int chain = all.chain[source];
    boolean first = chain == NONE;
    if (first ? from > 0 : chain < from || chain >= to) {
      return;
    }
    int key = all.key[read];
    int own = all.chain[read];
    boolean whole = to - from == all.chains();
    for (int group = writes.firstGroup(key, 0); group < writes.endGroup(key); group++) {
      int next = first ? writes.first(group) : writes.first(group, source, known);
      if (next == NONE || all.operation[next] == all.operation[read]) {
        // The write of a conditional operation follows its read anyway.
        continue;
      }
      if (!whole || known.place(next, own) < all.place[read]) {
        edges.add(read, next, AccessOrderConstraints.REPLACED, NONE);
        added++;
      }
    }
  }
}
