package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.AcceptorKey;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.BallotNumber;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BinaryOperator;

/// Checks each promise of a node's Paxos acceptor against its earlier answers, across restarts:
///
/// - it has promised or accepted no higher ballot;
/// - it reports the last ballot that it accepted, or a later one, unless that round is settled and
///   its state may have been discarded.
///
/// An acceptance is not checked, because an acceptor may confirm an earlier one again after a
/// higher promise.
final class AcceptorPreconditions {
  private static final Comparator<BallotNumber> ORDER =
      Comparator.comparing(BallotNumber::round, Long::compareUnsigned)
          .thenComparing(BallotNumber::proposer, Long::compareUnsigned);
  private static final BinaryOperator<BallotNumber> LATER = BinaryOperator.maxBy(ORDER);

  private final Map<AcceptorKey, BallotNumber> promised = new HashMap<>();
  private final Map<AcceptorKey, BallotNumber> accepted = new HashMap<>();

  void accepting(AcceptorKey key, BallotNumber ballot) {
    promised.merge(key, ballot, LATER);
    accepted.merge(key, ballot, LATER);
  }

  void promising(AcceptorKey key, BallotNumber ballot, BallotNumber reported, long settledBelow) {
    BallotNumber highest = promised.merge(key, ballot, LATER);
    Invariant.check(
        highest.equals(ballot),
        "promise precondition: %s promises %s after %s",
        key,
        ballot,
        highest);
    BallotNumber last = accepted.getOrDefault(key, reported);
    Invariant.check(
        ORDER.compare(reported, last) >= 0 || Long.compareUnsigned(last.round(), settledBelow) < 0,
        "promise precondition: %s reports %s, but has accepted %s",
        key,
        reported,
        last);
  }
}
