package dev.gamut.checker.session;

import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.graph.Graph;
import dev.gamut.checker.graph.ShortestCycle;
import dev.gamut.checker.graph.ShortestCycle.Link;
import dev.gamut.checker.graph.StrongComponents;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// What breaks a level: two writes that must each come before the other.
///
/// @param graph the [AccessOrderConstraints] of the level
record ConstraintCycleFinder(SessionAccesses all, SessionLevel level, Graph graph) {
  private static final int ANOMALIES_MAX = 10;
  private static final int ALL_KINDS = -1;

  /// The guarantees of which the stronger levels are made, to name the one that was broken.
  private static final List<SessionLevel> GUARANTEES =
      List.of(
          SessionLevel.READ_YOUR_WRITES,
          SessionLevel.MONOTONIC_READS,
          SessionLevel.MONOTONIC_WRITES,
          SessionLevel.WRITES_FOLLOW_READS);

  /// The anomalies of a level. Where a session guarantee alone is broken it is named, since that is
  /// easier to understand.
  static List<Anomaly> of(SessionAccesses all, SessionLevel level, Graph graph) {
    List<Anomaly> anomalies = new ConstraintCycleFinder(all, level, graph).find();
    if (anomalies.isEmpty() || GUARANTEES.contains(level)) {
      return anomalies;
    }
    for (SessionLevel guarantee : GUARANTEES) {
      List<Anomaly> simpler =
          new ConstraintCycleFinder(all, guarantee, AccessOrderConstraints.of(all, guarantee))
              .find();
      if (!simpler.isEmpty()) {
        return simpler;
      }
    }
    return anomalies;
  }

  private List<Anomaly> find() {
    List<int[]> components = StrongComponents.of(graph, ALL_KINDS);
    components.removeIf(component -> !hasTwoWrites(component));
    components.sort(Comparator.comparingInt(component -> component.length));
    if (components.isEmpty()) {
      return List.of();
    }
    ShortestCycle search =
        new ShortestCycle(graph, ALL_KINDS, AccessOrderConstraints.SESSION, new TwoWrites(all));
    List<List<Link>> cycles = new ArrayList<>();
    for (int[] component : components.subList(0, Math.min(ANOMALIES_MAX, components.size()))) {
      List<Link> cycle = search.in(component, cycles.size() + 1);
      if (cycle != null) {
        cycles.add(cycle);
      }
    }
    cycles.sort(Comparator.comparingInt(List::size));
    return cycles.stream().map(cycle -> CycleExplanation.of(all, name(cycle), cycle)).toList();
  }

  private boolean hasTwoWrites(int[] component) {
    int writes = 0;
    for (int access : component) {
      writes += all.write[access] ? 1 : 0;
    }
    return writes > 1;
  }

  /// The bad patterns of Bouajjani et al.; a session guarantee has no name but its own.
  private String name(List<Link> cycle) {
    if (GUARANTEES.contains(level)) {
      return level.word();
    }
    if (level == SessionLevel.SEQUENTIAL) {
      return "no one order";
    }
    long outdated =
        cycle.stream().filter(link -> link.kind() == AccessOrderConstraints.OUTDATED).count();
    boolean first = cycle.stream().anyMatch(link -> link.kind() == AccessOrderConstraints.FIRST);
    return outdated == 0
        ? "CyclicCO"
        : outdated > 1 ? "CyclicCF" : first ? "WriteCOInitRead" : "WriteCORead";
  }

  /// Walks from a write that pass another one.
  private record TwoWrites(SessionAccesses all) implements ShortestCycle.Rule {
    @Override
    public int states() {
      return 2;
    }

    @Override
    public int after(int state, int kind, int target, int start) {
      return state == 1 || (all.write[target] && all.write[start] && target != start) ? 1 : 0;
    }

    @Override
    public boolean closes(int state) {
      return state == 1;
    }
  }
}
