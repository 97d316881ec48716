package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// Updates a replica's [DotLog] as log records are applied, or read again during recovery.
final class DotLogWriter {
  private final DotLog dotLog;
  private final boolean isReplica;

  DotLogWriter(DotLog dotLog, boolean isReplica) {
    this.dotLog = dotLog;
    this.isReplica = isReplica;
  }

  void add(long index, LeaderlessLogRecord record, Frontier before, Map<Bytes, Item> items) {
    switch (record) {
      case LeaderlessLogRecord.CoordinatedWrite coordinated ->
          add(index, coordinated.dot(), coordinated.encodedKey(), items);
      case LeaderlessLogRecord.ReplicatedWrite(Write write) -> {
        if (!before.covers(write.dot())) {
          add(index, write.dot(), write.encodedKey(), items);
        }
      }
      case LeaderlessLogRecord.Merge(List<TransferredItem> transferred) ->
          transferred.forEach(
              each -> add(index, each.dots().minus(before), each.encodedKey(), items));
      case LeaderlessLogRecord.PartialMerge(List<TransferredItem> merged, Frontier listed, _) -> {
        Frontier added = listed.minus(before);
        if (!added.isEmpty()) {
          merged.forEach(each -> add(index, each.dots().meet(added), each.encodedKey(), items));
        }
      }
      case LeaderlessLogRecord.Collect(List<Bytes> encodedKeys, Frontier collected) ->
          dotLog.collected(new HashSet<>(encodedKeys), collected);
      case LeaderlessLogRecord.Expire _,
          LeaderlessLogRecord.CaughtUp _,
          LeaderlessLogRecord.AllListed _,
          LeaderlessLogRecord.Removals _,
          LeaderlessLogRecord.ClockFloor _,
          LeaderlessLogRecord.KeepChanges _,
          LeaderlessLogRecord.Conflicts _ -> {}
    }
  }

  private void add(long index, Frontier dots, Bytes encodedKey, Map<Bytes, Item> items) {
    dots.forEach(
        (origin, first, last) -> {
          for (long i = first; i <= last; i++) {
            add(index, new Dot(origin, i), encodedKey, items);
          }
        });
  }

  /// Adds a dot to the dot log. The entry is marked for garbage collection if its item has a
  /// tombstone or context, or is unknown because the previous process applied it. On a handoff node
  /// it is always marked, because only collection removes the writes that the node has delivered.
  private void add(long index, Dot dot, Bytes encodedKey, Map<Bytes, Item> items) {
    Item item = items.get(encodedKey);
    boolean settled =
        isReplica
            && item != null
            && item.context().isEmpty()
            && item.live().size() == item.siblings().size();
    if (!Defect.FORGET_DOT_LOG.isPlanted()) {
      dotLog.add(index, dot, encodedKey, !settled);
    }
  }
}
