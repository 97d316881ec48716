package dev.gamut.replication.paxos;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import java.util.ArrayList;
import java.util.List;

/// Writers that meet at one key. Each reaches a majority that has as few acceptors in common with
/// the last as can be, and is left alone when its proposal is decided and nobody else knows, or at
/// any step before that. That it was decided the others hear later: while they are in doubt of what
/// the next one proposed, or when that is decided too.
final class Contest {
  private static final int WRITERS_MIN = 3;
  private static final int WRITERS_MAX = 5;

  /// What an operation takes that has to finish another one first, and some more.
  private static final int STEPS_MAX = 60;

  private static final double LEFT_EARLY = 0.3;
  private static final double PAUSE = 0.2;

  private final RandomSource entropy;
  private final List<PaxosNode> nodes;

  /// What the schedule does for a contest.
  interface Steps {
    void begin(PaxosNode writer);

    /// Whether what was begun last has ended.
    boolean isDone();

    /// Keeps others from hearing of what the writer decided.
    void holdBack(PaxosNode writer);

    /// So long that acceptors let go of what nobody asks for.
    void letTimePass();

    /// Delivers something between a writer and whom it reaches, if there is anything.
    void deliver(PaxosNode writer, List<NodeId> reached);
  }

  Contest(RandomSource entropy, List<PaxosNode> nodes) {
    this.entropy = entropy;
    this.nodes = nodes;
  }

  void run(Steps steps) {
    List<NodeId> last = List.of();
    long writers = entropy.between(WRITERS_MIN, WRITERS_MAX);
    for (int i = 0; i < writers; i++) {
      PaxosNode writer = nodes.get(entropy.below(nodes.size()));
      List<NodeId> reached = majority(writer.id, last);
      steps.begin(writer);
      int count = entropy.chance(LEFT_EARLY) ? entropy.below(STEPS_MAX) : STEPS_MAX;
      for (int step = 0; step < count && !steps.isDone(); step++) {
        PaxosNode acceptor = node(reached.get(entropy.below(reached.size())));
        if (acceptor.up && acceptor.unsyncedCount() > 0) {
          acceptor.sync();
        } else {
          steps.deliver(writer, reached);
        }
      }
      steps.holdBack(writer);
      if (entropy.chance(PAUSE)) {
        steps.letTimePass();
      }
      last = reached;
    }
  }

  private PaxosNode node(NodeId id) {
    return nodes.get(id.value() - 1);
  }

  /// The writer, and rather those that the last one did not reach.
  private List<NodeId> majority(NodeId writer, List<NodeId> last) {
    List<NodeId> reached = new ArrayList<>(List.of(writer));
    List<NodeId> left = new ArrayList<>(nodes.stream().map(node -> node.id).toList());
    left.remove(writer);
    while (reached.size() <= nodes.size() / 2) {
      List<NodeId> others = left.stream().filter(node -> !last.contains(node)).toList();
      List<NodeId> from = others.isEmpty() ? left : others;
      NodeId next = from.get(entropy.below(from.size()));
      left.remove(next);
      reached.add(next);
    }
    return reached;
  }
}
