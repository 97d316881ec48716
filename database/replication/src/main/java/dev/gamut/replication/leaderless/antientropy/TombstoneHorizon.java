package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Determines which tombstones can be collected. A tombstone must remain until every replica has
/// all writes that were made without knowledge of it. Otherwise a late write with an earlier
/// timestamp would find no tombstone to lose against.
///
/// When all replicas have seen some dots, the union of all nodes' frontiers becomes a *barrier*.
/// Replicas give later writes later timestamps, so those dots are collectable once every replica
/// has reached the barrier. A handoff node never sees the replicas' deletes. It instead reports a
/// *floor* under its future timestamps, and the writes that it had then are added to the barrier.
///
/// On a last-writer-wins table, a handoff node that is assigned to an existing partition joins the
/// quorums only once it has logged such a floor. Otherwise a write older than a delete would win on
/// the replicas that had collected the tombstone, and lose on the others.
final class TombstoneHorizon {
  /// The dots that every replica had when the barrier was set, which become collectable next.
  private Frontier passing = Frontier.EMPTY;

  private Frontier passed = Frontier.EMPTY;

  /// The barrier: the writes that every replica must have before `passing` becomes collectable.
  private Frontier drawn = Frontier.EMPTY;

  /// An upper bound for the timestamps of the writes in [#passing].
  private HybridTime time = HybridTime.ZERO;

  /// For each handoff node, the lower bound that it has reported for its future timestamps.
  private final Map<NodeId, HybridTime> floors = new TreeMap<>();

  TombstoneHorizon(List<NodeId> handoffNodes) {
    handoffNodes.forEach(fallback -> floors.put(fallback, HybridTime.ZERO));
  }

  /// @param has the handoff node's frontier when it reported the floor
  void stated(NodeId fallback, HybridTime floor, Frontier has) {
    HybridTime before = floors.getOrDefault(fallback, HybridTime.ZERO);
    if (floor.compareTo(before) > 0) {
      floors.put(fallback, floor);
      if (before.compareTo(time) < 0 && floor.compareTo(time) >= 0) {
        drawn = drawn.join(has);
      }
    }
  }

  /// Advances the horizon if the barrier is reached, and returns whether more dots are collectable.
  ///
  /// @param common the writes that every replica has
  /// @param all the writes that any node has
  /// @param now an upper bound for the timestamps of those writes
  boolean pass(Frontier common, Frontier all, HybridTime now) {
    Frontier before = passed;
    if (isOpen(common)) {
      passed = passing;
      if (!passing.equals(common)) {
        passing = common;
        drawn = all;
        time = now;
        passed = isOpen(common) ? passing : passed;
      }
    }
    return !passed.equals(before);
  }

  /// Discards the current barrier and the floors.
  void restart() {
    passing = passed;
    time = HybridTime.ZERO;
    floors.replaceAll((_, _) -> HybridTime.ZERO);
  }

  /// Returns the dots whose tombstones can be collected.
  Frontier passed() {
    return passed;
  }

  private boolean isOpen(Frontier common) {
    for (HybridTime floor : floors.values()) {
      if (floor.compareTo(time) < 0) {
        DefensiveBranch.TOMBSTONES_AWAIT_HANDOFF_NODE.taken();
        return false;
      }
    }
    return common.coversAll(drawn);
  }
}
