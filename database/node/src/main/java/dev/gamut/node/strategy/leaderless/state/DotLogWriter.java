package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.LogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/// Updates a replica's [DotLog] as log records are applied, or read again during recovery.
final class DotLogWriter {
  private final DotLog dotLog;
  private final boolean home;

  DotLogWriter(DotLog dotLog, boolean home) {
    this.dotLog = dotLog;
    this.home = home;
  }

  void note(long index, LogRecord record, Frontier before, Map<Bytes, Item> items) {
    switch (record) {
      case LogRecord.CoordinatedWrite mint -> note(index, mint.dot(), mint.encodedKey(), items);
      case LogRecord.ReplicatedWrite(Write write) -> {
        if (!before.covers(write.dot())) {
          note(index, write.dot(), write.encodedKey(), items);
        }
      }
      case LogRecord.Merge(List<TransferredItem> handed) ->
          handed.forEach(each -> note(index, each.dots().minus(before), each.encodedKey(), items));
      case LogRecord.PartialMerge(List<TransferredItem> merged, Frontier listed, _) -> {
        Frontier added = listed.minus(before);
        if (!added.isEmpty()) {
          merged.forEach(each -> note(index, each.dots().meet(added), each.encodedKey(), items));
        }
      }
      case LogRecord.Collect(List<Bytes> encodedKeys, Frontier collected) ->
          dotLog.collected(new HashSet<>(encodedKeys), collected);
      case LogRecord.Expire _,
          LogRecord.CaughtUp _,
          LogRecord.AllListed _,
          LogRecord.Removals _,
          LogRecord.ClockFloor _,
          LogRecord.KeepChanges _,
          LogRecord.Conflicts _ -> {}
    }
  }

  private void note(long index, Frontier dots, Bytes encodedKey, Map<Bytes, Item> items) {
    dots.forEach(
        (origin, first, last) -> {
          for (long i = first; i <= last; i++) {
            note(index, new Dot(origin, i), encodedKey, items);
          }
        });
  }

  /// Adds an entry. It is unsettled if its item is unknown because the previous process applied it.
  /// On a handoff node it is always unsettled, because hints are removed only by collection.
  private void note(long index, Dot dot, Bytes encodedKey, Map<Bytes, Item> items) {
    Item item = items.get(encodedKey);
    boolean settled =
        home
            && item != null
            && item.context().isEmpty()
            && item.live().size() == item.siblings().size();
    if (!Defect.FORGET_DOT_LOG.isPlanted()) {
      dotLog.add(index, dot, encodedKey, !settled);
    }
  }
}
