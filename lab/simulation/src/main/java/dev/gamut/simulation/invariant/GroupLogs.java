package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.replica.ReplicaObserver.Voters;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the replicas of one group wrote and applied, on all nodes and over restarts.
final class GroupLogs {
  private static final int LISTS_MAX = 4;

  private final LogEntryObservations<Written> written = new LogEntryObservations<>();
  private final Map<NodeId, ObservedReplicaLogs> replicas = new HashMap<>();
  private @Nullable Applied[] applied = new Applied[64];
  private @Nullable Applied newest;

  /// Who voted lately, by the logs of the leaders, latest first. A change may be taken back, and an
  /// entry is applied a moment after it was committed.
  private final ArrayDeque<Voters> voters = new ArrayDeque<>();

  /// The index of the latest of these lists, or of the last entry that its leader began with.
  private long lastListed;

  private long lastTerm;

  /// Whether replicas forget what they have, one after the other.
  private boolean isDropped;

  record Written(int payloadHash, long previousTerm) {}

  record Applied(long index, long term, int payloadHash, int resultHash) {}

  /// A node has forgotten its replica.
  ///
  /// @param exists whether the partition is still there for others
  void removed(NodeId node, boolean exists) {
    replicas.remove(node);
    isDropped |= !exists;
  }

  /// Whether a node votes by the latest list.
  boolean isVoter(NodeId node) {
    Voters latest = voters.peekFirst();
    return latest != null && latest.nodes().contains(node);
  }

  ObservedReplicaLogs logs(NodeId node) {
    return replicas.computeIfAbsent(node, _ -> new ObservedReplicaLogs());
  }

  long appliedAnywhere() {
    return newest == null ? 0 : newest.index();
  }

  @Nullable Applied appliedAt(long index) {
    return index < applied.length ? applied[(int) index] : null;
  }

  void applies(Applied first) {
    int index = (int) first.index();
    if (index >= applied.length) {
      applied = Arrays.copyOf(applied, Math.max(index + 1, 2 * applied.length));
    }
    applied[index] = first;
    if (appliedAnywhere() < index) {
      newest = first;
    }
  }

  /// A replica leads, and its log ends there. One that was paused may say so late.
  void leads(long lastIndex, long term, Voters electors) {
    if (term >= lastTerm) {
      lastTerm = term;
      lastListed = lastIndex;
      add(electors);
    }
  }

  /// A replica has appended a list; returns whether it was the first. Those that are behind append
  /// old ones, and a deposed leader may append one at any index.
  boolean listed(long index, long term, Voters electors) {
    boolean isNew = term >= lastTerm && index > lastListed;
    if (isNew) {
      lastListed = index;
      add(electors);
    }
    return isNew;
  }

  private void add(Voters electors) {
    if (!electors.equals(voters.peekFirst())) {
      voters.addFirst(electors);
    }
    if (voters.size() > LISTS_MAX) {
      voters.removeLast();
    }
  }

  /// What the first to write this entry wrote; null when `mine` is that.
  @Nullable Written written(LogEntry entry, Written mine) {
    return written.putIfAbsent(entry.index(), entry.term(), mine);
  }

  void checkComplete(PartitionId partition, NodeId leader, long term, MirroredLog log) {
    Applied highest = newest;
    if (highest != null && term >= highest.term()) {
      Invariant.check(
          log.holds(highest.index(), highest.term()),
          "leader completeness: %s leads %s in term %d without entry %d of term %d",
          leader,
          partition,
          term,
          highest.index(),
          highest.term());
    }
  }

  void checkQuorum(PartitionId partition, NodeId node, LogEntry entry) {
    boolean isCommitted =
        isDropped
            || voters.isEmpty()
            || voters.stream().anyMatch(list -> list.isQuorum(voter -> hasDurable(voter, entry)));
    Invariant.check(
        isCommitted,
        "quorum durability: %s applies entry %d of %s, which %d of %s have durable",
        node,
        entry.index(),
        partition,
        voters.isEmpty()
            ? 0
            : voters.getFirst().nodes().stream().filter(voter -> hasDurable(voter, entry)).count(),
        voters);
  }

  private boolean hasDurable(NodeId voter, LogEntry entry) {
    ObservedReplicaLogs logs = replicas.get(voter);
    return logs != null && logs.holdDurably(entry);
  }
}
