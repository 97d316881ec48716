package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.strategy.replica.ReplicaObserver.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the configuration changes of one Raft group (dissertation §4.1, §4.2.1), and that the
/// catalog agrees with them:
///
/// - an entry is applied only when the voters of a current configuration have committed it;
/// - a leader changes at most one voter, and only after its previous change and an entry of its own
///   term are committed;
/// - a learner is promoted only when it has the previous configuration;
/// - the catalog withdraws a replica, which deletes its data, only after the group has committed a
///   configuration in which it does not vote;
/// - the catalog completes a move only after the group has committed the new voter.
///
/// A commit is not observable until it is applied. An entry therefore counts as committed once the
/// durable logs of a majority have reached it, which is true of every committed entry.
final class MembershipPreconditions {
  private final PartitionId partition;

  /// Every configuration that a leader has appended, including overwritten ones.
  private final List<Configuration> configurations = new ArrayList<>();

  /// The highest index that each node has ever had durable, by term.
  private final Map<NodeId, TreeMap<Long, Long>> durable = new HashMap<>();

  /// The same, but only of entries that a node stored during their own term.
  private final Map<NodeId, TreeMap<Long, Long>> storedInTerm = new HashMap<>();

  private final Map<NodeId, Long> currentTerms = new HashMap<>();

  private @Nullable Configuration lastApplied;

  /// @param previous the preceding configuration in the same log; null for the initial one
  private record Configuration(
      long index, long term, Voters voters, @Nullable Configuration previous) {
    @Override
    public String toString() {
      return Text.format("%s (entry %d of term %d)", voters, index, term);
    }
  }

  MembershipPreconditions(PartitionId partition) {
    this.partition = partition;
  }

  void durable(NodeId node, long index, long term) {
    durable.computeIfAbsent(node, _ -> new TreeMap<>()).merge(term, index, Math::max);
    if (term >= currentTerms.getOrDefault(node, 0L)) {
      storedInTerm.computeIfAbsent(node, _ -> new TreeMap<>()).merge(term, index, Math::max);
    }
  }

  void enteredTerm(NodeId node, long term) {
    currentTerms.put(node, term);
  }

  /// An entry may be applied only after a majority has stored it, or a later entry, during the term
  /// of that entry (dissertation §3.6.2). Copies that a later leader makes do not suffice.
  void checkCommitted(LogEntry entry) {
    Configuration applied = lastApplied;
    if (applied == null || isAcknowledged(entry, applied.voters())) {
      return;
    }
    Invariant.check(
        configurations.stream()
            .anyMatch(
                each -> each.index() > applied.index() && isAcknowledged(entry, each.voters())),
        "apply precondition: entry %d of term %d in %s is applied, but no majority has stored it"
            + " or a later entry during that entry's term",
        entry.index(),
        entry.term(),
        partition);
  }

  private boolean isAcknowledged(LogEntry entry, Voters voters) {
    return voters.nodes().stream()
        .flatMap(voter -> storedBy(voter).tailMap(entry.term()).keySet().stream())
        .anyMatch(
            term ->
                voters.isQuorum(voter -> storedBy(voter).getOrDefault(term, 0L) >= entry.index()));
  }

  private SortedMap<Long, Long> storedBy(NodeId node) {
    return storedInTerm.getOrDefault(node, new TreeMap<>());
  }

  /// A write may be acknowledged only when enough voters of one configuration have stored it: of
  /// the configuration that precedes its entry, or of a later one. The leader always counts.
  void checkCopies(NodeId leader, long index, long term, int copies) {
    Configuration oldest = lastApplied;
    while (oldest != null && oldest.index() > index) {
      oldest = oldest.previous();
    }
    long fromIndex = oldest == null ? 0 : oldest.index();
    long most =
        configurations.stream()
            .filter(each -> each.index() >= fromIndex)
            .mapToLong(
                each ->
                    Stream.concat(Stream.of(leader), each.voters().nodes().stream())
                        .distinct()
                        .filter(node -> hasReached(node, index, term))
                        .count())
            .max()
            .orElse(copies);
    Invariant.check(
        most >= copies,
        "acknowledgment precondition: %s acknowledges entry %d of %s on %d voters instead of %d",
        leader,
        index,
        partition,
        most,
        copies);
  }

  /// The first leader of a group is elected by its initial voters.
  void elected(Voters voters) {
    if (lastApplied == null) {
      lastApplied = new Configuration(0, 0, voters, null);
      configurations.add(lastApplied);
    }
  }

  void applied(LogEntry entry) {
    for (Configuration each : configurations) {
      if (each.index() == entry.index() && each.term() == entry.term()) {
        lastApplied = each;
      }
    }
  }

  /// A replica has appended a configuration to `log`. The first to do so is the leader.
  void appended(NodeId node, long index, Voters voters, MirroredLog log) {
    long term = log.term(index);
    if (lastApplied == null
        || configurations.stream().anyMatch(each -> each.index() == index && each.term() == term)) {
      return;
    }
    Configuration previous = latestBefore(index, log);
    Configuration next = new Configuration(index, term, voters, previous);
    configurations.add(next);
    String change =
        Text.format(
            "reconfiguration precondition: %s changes %s from %s to %s",
            node, partition, previous, next);
    Invariant.check(isCommitted(previous), "%s before the former is committed", change);
    Invariant.check(
        hasMajority(previous.voters(), 1, term), "%s before it has committed in its term", change);
    List<NodeId> added =
        voters.nodes().stream().filter(each -> !previous.voters().nodes().contains(each)).toList();
    long removed =
        previous.voters().nodes().stream().filter(each -> !voters.nodes().contains(each)).count();
    Invariant.check(added.size() + removed <= 1, "%s, by more than one voter", change);
    Invariant.check(
        added.stream().allMatch(each -> hasReached(each, previous.index(), previous.term())),
        "%s before the new voter has caught up",
        change);
  }

  /// Entries that a snapshot covers have no term in the log, but they were applied.
  private Configuration latestBefore(long index, MirroredLog log) {
    Configuration latest = configurations.getFirst();
    for (Configuration each : configurations) {
      long term = log.term(each.index());
      boolean isInLog = term < 0 ? isApplied(each) : term == each.term();
      if (isInLog && each.index() < index && each.index() > latest.index()) {
        latest = each;
      }
    }
    return latest;
  }

  private boolean isApplied(Configuration configuration) {
    Configuration applied = lastApplied;
    while (applied != null && applied.index() > configuration.index()) {
      applied = applied.previous();
    }
    return applied != null
        && applied.index() == configuration.index()
        && applied.term() == configuration.term();
  }

  private boolean isCommitted(Configuration configuration) {
    return isApplied(configuration)
        || hasMajority(configuration.voters(), configuration.index(), configuration.term());
  }

  private boolean hasMajority(Voters voters, long index, long term) {
    return voters.isQuorum(node -> hasReached(node, index, term));
  }

  /// Returns whether a majority of the voters has stored an entry, not counting one node.
  boolean hasMajorityWithout(NodeId node, long index, long term) {
    return lastApplied != null
        && lastApplied.voters().isQuorum(v -> !v.equals(node) && hasReached(v, index, term));
  }

  private boolean hasReached(NodeId node, long index, long term) {
    TreeMap<Long, Long> highest = durable.get(node);
    return highest != null && highest.tailMap(term).values().stream().anyMatch(i -> i >= index);
  }

  /// The catalog has changed the description of this partition.
  void described(PartitionDescriptor before, PartitionDescriptor after, CommittedCatalog catalog) {
    for (NodeId node : before.participants()) {
      if (!after.participants().contains(node) && !catalog.isLost(node)) {
        checkVotes(node, false, "withdraws the replica from");
      }
    }
    Move move = before.peers().move();
    if (move != null && move.isArriving() && after.replicas().contains(move.to())) {
      checkVotes(move.to(), true, "completes the move to");
    }
  }

  private void checkVotes(NodeId node, boolean votes, String change) {
    Configuration applied = lastApplied;
    if (applied != null) {
      Invariant.check(
          configurations.stream()
              .filter(each -> each.index() >= applied.index() && isCommitted(each))
              .anyMatch(each -> each.voters().nodes().contains(node) == votes),
          "membership precondition: the catalog %s %s, but the voters of %s are %s",
          change,
          node,
          partition,
          applied);
    }
  }
}
