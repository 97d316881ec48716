package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.LostValue.Absence;
import dev.gamut.model.internal.Markers;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import java.util.List;
import java.util.Map;

/// Adapts the conflict log entries that handoff nodes create. A handoff node does not receive a
/// key's later writes, so its entries are incomplete until a replica takes them over.
final class HandoffConflicts {
  private HandoffConflicts() {}

  /// Returns the keys whose items are needed to apply a record.
  static List<Bytes> keysToRead(LeaderlessLogRecord record) {
    return record instanceof LeaderlessLogRecord.Conflicts(List<LostValue> lost)
        ? lost.stream()
            .filter(HandoffConflicts::isIncomplete)
            .map(LostValue::encodedKey)
            .distinct()
            .toList()
        : record.encodedKeys();
  }

  /// Returns conflict log entries as this node stores them. A handoff node marks them as
  /// incomplete, and a replica removes that mark where it can track the key's later writes.
  static List<LostValue> recordable(
      List<LostValue> lost, Map<Bytes, Item> items, Frontier seen, boolean isReplica) {
    return lost.isEmpty()
        ? lost
        : lost.stream()
            .map(
                each ->
                    isReplica
                        ? adopt(each, items.getOrDefault(each.encodedKey(), Item.NOTHING), seen)
                        : each.with(Absence.UNKNOWN))
            .toList();
  }

  private static boolean isIncomplete(LostValue entry) {
    return Absence.of(entry.lost()) == Absence.UNKNOWN;
  }

  /// Converts a conflict log entry, which records a value that lost a conflict, when this replica
  /// receives it from a handoff node.
  ///
  /// A handoff node marks its entries as incomplete, because it cannot tell whether the key was
  /// written again later. This replica can, so it clears the mark. The mark stays only if this
  /// replica has already removed the winning value and its successors from its item (`stored`).
  private static LostValue adopt(LostValue entry, Item stored, Frontier seen) {
    boolean isRemoved =
        seen.covers(entry.winner().dot())
            && Markers.removeAll(stored).siblings().stream()
                .allMatch(each -> each.version().compareTo(entry.winner()) < 0);
    Item.Sibling lost = entry.lost();
    return isIncomplete(entry) && !isRemoved
        ? new LostValue(
            entry.encodedKey(), new Item.Sibling(lost.version(), lost.value()), entry.winner())
        : entry;
  }
}
