package dev.gamut.jobs.copy;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.jobs.turn.TableReader;
import dev.gamut.jobs.turn.Turn;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Decides when the global indexes of a migration's target are recent enough for a cutover.
///
/// A completed build does not show that. An index is often built while the target is still empty,
/// and then receives the copied documents, however old, through the target's change feed.
final class TargetIndexes {
  /// Below the 30 seconds after which every read must see a write (guarantee 10).
  private static final long LAG_NANOS_MAX = 20_000_000_000L;

  private final CopyWorker worker;
  private final Turn turn;
  private final TableReader target;

  /// The log index that each partition of the target had reached at [#sampledNanos]. It is retained
  /// between checks, because an index never reaches the current end of a busy feed.
  private final Map<PartitionId, Long> required = new TreeMap<>();

  private long sampledNanos;

  TargetIndexes(CopyWorker worker, Turn turn) {
    this.worker = worker;
    this.turn = turn;
    this.target = new TableReader(turn, worker.only(worker.copy), worker.copy, turn::end);
  }

  /// Runs one of the two continuations. The target must have caught up with the source.
  void check(List<Table> indexes, Runnable ready, Runnable behind) {
    boolean isSampleRecent =
        !required.isEmpty() && turn.surroundings().nowNanos() - sampledNanos < LAG_NANOS_MAX;
    if (indexes.isEmpty() || isSampleRecent) {
      compare(indexes, ready, behind);
      return;
    }
    target.findEnd(
        end -> {
          if (end.kind() == ChangePosition.Kind.OF_TABLE) {
            require(end);
            compare(indexes, ready, behind);
          } else {
            behind.run();
          }
        });
  }

  private void require(ChangePosition end) {
    sampledNanos = turn.surroundings().nowNanos();
    try {
      for (Map.Entry<PartitionId, Bytes> each : end.partitions().entrySet()) {
        required.put(each.getKey(), PartitionPosition.read(each.getValue()).index());
      }
    } catch (MalformedException _) {
      turn.end();
    }
  }

  private void compare(List<Table> indexes, Runnable ready, Runnable behind) {
    if (indexes.isEmpty()) {
      ready.run();
      return;
    }
    Table rows = indexes.getFirst();
    turn.ask(
        worker.only(rows),
        new Call.Get(rows.name(), IndexRows.STATE, ReadTerms.within(Turn.TIMEOUT_NANOS)),
        reply -> {
          try {
            IndexState state = IndexState.of(reply instanceof Reply.Read read ? read.item() : null);
            if (state.includes(required)) {
              compare(indexes.subList(1, indexes.size()), ready, behind);
            } else {
              behind.run();
            }
          } catch (MalformedException _) {
            turn.end();
          }
        });
  }
}
