package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// When tombstones may go: once everything is common that may have been written by somebody who had
/// not seen them. A late write with an earlier stamp would win against nothing.
///
/// When all replicas have seen some dots, a barrier is drawn through all that anybody has. What
/// replicas write after that is stamped later. A handoff node never sees the deletes of replicas;
/// it states a floor under its later stamps instead, and what it had then is before the barrier as
/// well.
final class TombstoneHorizon {
  /// What was common when the barrier was drawn.
  private Frontier passing = Frontier.EMPTY;

  private Frontier passed = Frontier.EMPTY;

  /// What must be common before that is passed.
  private Frontier drawn = Frontier.EMPTY;

  /// No earlier than any stamp in [#passing].
  private HybridTime time = HybridTime.ZERO;

  /// Of each handoff node: earlier than whatever it will stamp.
  private final Map<NodeId, HybridTime> floors = new TreeMap<>();

  TombstoneHorizon(List<NodeId> handoffNodes) {
    handoffNodes.forEach(fallback -> floors.put(fallback, HybridTime.ZERO));
  }

  /// @param has all that the handoff node had when it stated that
  void stated(NodeId fallback, HybridTime floor, Frontier has) {
    HybridTime before = floors.getOrDefault(fallback, HybridTime.ZERO);
    if (floor.compareTo(before) > 0) {
      floors.put(fallback, floor);
      if (before.compareTo(time) < 0 && floor.compareTo(time) >= 0) {
        drawn = drawn.join(has);
      }
    }
  }

  /// Whether anything more may be collected.
  ///
  /// @param common to all replicas
  /// @param all that anybody has
  /// @param now no earlier than any stamp in it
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

  /// Of these dots tombstones may go.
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
