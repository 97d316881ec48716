package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import dev.gamut.node.strategy.replica.ReplicaObserver.Voters;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Votes and leaders of all groups, over restarts (Raft dissertation §3.4 and figure 3.2):
///
/// - election safety: at most one leader a term;
/// - one vote: no node's journal holds votes for two candidates in one term;
/// - votes are durable: who leads was elected by a majority whose votes are in their journals,
///   since a vote that a crash takes back may be given twice;
/// - terms do not go back: a node never starts with an older term than its journal had held.
final class ElectionSafety {
  private final Map<Place, NodeId> leaders = new HashMap<>();

  /// The candidates that a journal has held a vote for: several only if it forgot an earlier one.
  private final Map<Vote, List<NodeId>> votes = new HashMap<>();

  private final Map<Voter, Long> terms = new HashMap<>();

  /// Who left a group, and so forgot its votes. When it joins again, it is its leader's voter.
  private final Set<Voter> forgetful = new HashSet<>();

  private record Place(PartitionId partition, long term) {}

  private record Vote(PartitionId partition, long term, NodeId voter) {}

  private record Voter(PartitionId partition, NodeId voter) {}

  /// The journal of a voter holds this state.
  ///
  /// @param mayLose whether its disk may have lost an earlier vote without knowing
  /// @return whether that is a vote which it had not cast before
  boolean holds(
      PartitionId partition, NodeId voter, ReplicaObserver.Ballot state, boolean mayLose) {
    terms.merge(new Voter(partition, voter), state.term(), Math::max);
    NodeId candidate = state.vote();
    if (candidate == null) {
      return false;
    }
    Vote vote = new Vote(partition, state.term(), voter);
    List<NodeId> cast = votes.computeIfAbsent(vote, _ -> new ArrayList<>(1));
    NodeId before = cast.isEmpty() ? null : cast.getFirst();
    boolean isNew = !cast.contains(candidate);
    if (isNew) {
      cast.add(candidate);
    }
    Invariant.check(
        mayLose
            || before == null
            || before.equals(candidate)
            || forgetful.contains(new Voter(partition, voter)),
        "one vote: %s votes for %s and for %s in term %d of %s",
        voter,
        before == null ? candidate : before,
        candidate,
        state.term(),
        partition);
    return isNew;
  }

  /// A voter starts with the state that it found in its journal.
  void starts(PartitionId partition, NodeId voter, ReplicaObserver.Ballot state) {
    long known = terms.getOrDefault(new Voter(partition, voter), 0L);
    Invariant.check(
        state.term() >= known,
        "terms do not go back: %s starts in term %d of %s, its journal had held %d",
        voter,
        state.term(),
        partition,
        known);
    holds(partition, voter, state, false);
  }

  /// A voter has forgotten its replica. The votes that it cast still count.
  void removed(PartitionId partition, NodeId voter) {
    terms.remove(new Voter(partition, voter));
    forgetful.add(new Voter(partition, voter));
  }

  void leads(PartitionId partition, long term, NodeId leader, Voters voters) {
    NodeId other = leaders.putIfAbsent(new Place(partition, term), leader);
    Invariant.check(
        other == null || other.equals(leader),
        "election safety: %s and %s lead %s in term %d",
        leader,
        other == null ? leader : other,
        partition,
        term);
    long durable =
        voters.nodes().stream().filter(v -> votesOf(partition, term, v).contains(leader)).count();
    Invariant.check(
        voters.isQuorum(voter -> votesOf(partition, term, voter).contains(leader)),
        "votes are durable: %s leads %s in term %d by %d durable votes of %d voters",
        leader,
        partition,
        term,
        durable,
        voters.nodes().size());
  }

  private List<NodeId> votesOf(PartitionId partition, long term, NodeId voter) {
    return votes.getOrDefault(new Vote(partition, term, voter), List.of());
  }
}
