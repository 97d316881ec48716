package dev.gamut.checker.session;

import static dev.gamut.checker.session.SessionAccesses.NONE;

import dev.gamut.checker.graph.Graph;

/// Which access must come before which, by a level. The level is broken exactly when two writes
/// must each come before the other.
///
/// A read stands for the moment when its session has seen all that it read of the key so far. So a
/// read and the one write that it saw may well each come "before" the other.
final class AccessOrderConstraints {
  /// A key's first value comes before all writes to it.
  static final int FIRST = 0;

  /// An access comes after the earlier ones of its session.
  static final int SESSION = 1;

  /// A read comes after the write that it saw.
  static final int SEEN = 2;

  /// What a read had to take into account comes before the write that it saw. The reason is the
  /// read.
  static final int OUTDATED = 3;

  /// A read comes before the write that replaced what it saw. Only in one order of all operations.
  static final int REPLACED = 4;

  private static final int CHAINS_AT_ONCE = 64;

  private final SessionAccesses all;
  private final SessionLevel level;
  private final Graph.Builder graph;
  private final int[] order;

  private AccessOrderConstraints(SessionAccesses all, SessionLevel level) {
    this.all = all;
    this.level = level;
    this.graph = Graph.builder(all.count());
    this.order = causalOrder(all);
  }

  static Graph of(SessionAccesses all, SessionLevel level) {
    AccessOrderConstraints constraints = new AccessOrderConstraints(all, level);
    constraints.base();
    switch (level) {
      case READ_YOUR_WRITES, MONOTONIC_READS -> constraints.own();
      case MONOTONIC_WRITES, CAUSAL, SESSION ->
          constraints.others(new SessionKeyAccesses(all, true));
      case WRITES_FOLLOW_READS -> constraints.others(new SessionKeyAccesses(all, false));
      case SEQUENTIAL -> {
        return new TotalOrderConstraints(all, constraints.graph).saturate();
      }
    }
    return constraints.graph.build();
  }

  private boolean causal() {
    return switch (level) {
      case CAUSAL, SESSION, SEQUENTIAL -> true;
      case READ_YOUR_WRITES, MONOTONIC_READS, MONOTONIC_WRITES, WRITES_FOLLOW_READS -> false;
    };
  }

  /// Levels that promise nothing about other keys order the accesses to each key by itself.
  private void base() {
    for (int access = all.keys.size(); access < all.count(); access++) {
      if (all.write[access]) {
        graph.add(all.key[access], access, FIRST, NONE);
      } else {
        graph.add(all.source[access], access, SEEN, NONE);
      }
      if (causal()) {
        after(all.previous[access], access);
      } else {
        after(all.previousRead[access], access);
        if (all.write[access]) {
          after(all.previousWrite[access], access);
        }
      }
    }
  }

  private void after(int previous, int access) {
    if (previous != NONE) {
      graph.add(previous, access, SESSION, NONE);
    }
  }

  private void own() {
    for (int read = all.keys.size(); read < all.count(); read++) {
      if (!all.write[read]) {
        int before = all.previousRead[read];
        boolean reads = level == SessionLevel.MONOTONIC_READS;
        outdated(reads && before != NONE ? all.source[before] : NONE, read);
        outdated(reads ? NONE : all.previousWrite[read], read);
      }
    }
  }

  private void outdated(int older, int read) {
    if (older != NONE && older != all.source[read]) {
      graph.add(older, all.source[read], OUTDATED, read);
    }
  }

  /// Few chains at a time, so that memory is bounded when there are thousands.
  private void others(SessionKeyAccesses index) {
    for (int from = 0; from < all.chains(); from += CHAINS_AT_ONCE) {
      int to = Math.min(all.chains(), from + CHAINS_AT_ONCE);
      AccessVectorClocks known = new AccessVectorClocks(all, from, to - from);
      for (int access : order) {
        known.learn(access, causal());
        if (!all.write[access]) {
          outdated(access, known, index, from, to);
        }
      }
    }
  }

  private void outdated(
      int read, AccessVectorClocks known, SessionKeyAccesses index, int from, int to) {
    int key = all.key[read];
    int source = all.source[read];
    int before = all.previous[read];
    if (before == NONE) {
      return;
    }
    for (int group = index.firstGroup(key, from); group < index.endGroup(key); group++) {
      int chain = index.chain(group);
      if (chain >= to) {
        return;
      }
      int latest = index.latest(group, known.place(before, chain));
      boolean obvious =
          causal() && latest != NONE && known.place(source, chain) >= all.place[latest];
      if (!obvious) {
        outdated(latest, read);
      }
    }
  }

  /// The accesses, each after the one before it in its session and the write that it saw. Where
  /// conditional writes saw each other in a circle there is no such order, and some come too early:
  /// they are an anomaly however much is known of the others.
  private static int[] causalOrder(SessionAccesses all) {
    int[] order = new int[all.count()];
    boolean[] begun = new boolean[all.count()];
    int[] path = new int[all.count()];
    int placed = 0;
    for (int access = 0; access < all.count(); access++) {
      int depth = begun[access] ? 0 : 1;
      path[0] = access;
      while (depth > 0) {
        int last = path[depth - 1];
        begun[last] = true;
        int before = unbegun(all, last, begun);
        if (before == NONE) {
          order[placed++] = last;
          depth--;
        } else {
          path[depth++] = before;
        }
      }
    }
    return order;
  }

  private static int unbegun(SessionAccesses all, int access, boolean[] begun) {
    int previous = all.previous[access];
    if (previous != NONE && !begun[previous]) {
      return previous;
    }
    int source = all.source[access];
    return source != NONE && !begun[source] ? source : NONE;
  }
}
