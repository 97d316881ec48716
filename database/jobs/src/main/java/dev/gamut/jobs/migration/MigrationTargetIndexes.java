package dev.gamut.jobs.migration;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.jobs.index.IndexWorker;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.lease.JobTableReader;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Builds the global indexes of a migration's target, and decides when they permit a cutover.
///
/// The builds start only when the target has caught up, because any follower with a completed build
/// serves `eventual` queries. An index can still fall behind the target's change feed afterward.
final class MigrationTargetIndexes {
  /// Below the 30 seconds after which every read must see a write (guarantee 10).
  private static final long LAG_NANOS_MAX = 20_000_000_000L;

  private final MigrationWorker worker;
  private final JobLease lease;
  private final JobTableReader target;

  /// The log index that each partition of the target had reached at [#sampledNanos]. It is retained
  /// between checks, because an index never reaches the current end of a busy feed.
  private final Map<PartitionId, Long> required = new TreeMap<>();

  private long sampledNanos;
  private boolean isStarted;

  MigrationTargetIndexes(MigrationWorker worker, JobLease lease) {
    this.worker = worker;
    this.lease = lease;
    this.target =
        new JobTableReader(lease, worker.boundTo(worker.target), worker.target, lease::end);
  }

  /// Runs one of the two continuations. The target must have caught up with the source.
  void check(List<Table> indexes, Runnable ready, Runnable behind) {
    if (!isStarted) {
      isStarted = true;
      indexes.forEach(this::startWorker);
    }
    boolean isSampleRecent =
        !required.isEmpty() && lease.context().nowNanos() - sampledNanos < LAG_NANOS_MAX;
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

  private void startWorker(Table rows) {
    GlobalIndex index = Objects.requireNonNull(GlobalIndex.of(rows.spec()));
    IndexWorker started = new IndexWorker(lease.context(), worker.target, rows, index.index());
    lease.onEnd(() -> started.close(() -> {}));
    started.start();
  }

  private void require(ChangePosition end) {
    sampledNanos = lease.context().nowNanos();
    try {
      for (Map.Entry<PartitionId, Bytes> each : end.partitions().entrySet()) {
        required.put(each.getKey(), PartitionPosition.read(each.getValue()).index());
      }
    } catch (MalformedException _) {
      lease.end();
    }
  }

  private void compare(List<Table> indexes, Runnable ready, Runnable behind) {
    if (indexes.isEmpty()) {
      ready.run();
      return;
    }
    Table rows = indexes.getFirst();
    lease.ask(
        worker.boundTo(rows),
        new Call.Get(rows.name(), IndexRows.STATE, ReadTerms.within(JobLease.TIMEOUT_NANOS)),
        reply -> {
          try {
            IndexState state = IndexState.of(reply instanceof Reply.Read read ? read.item() : null);
            if (state.includes(required)) {
              compare(indexes.subList(1, indexes.size()), ready, behind);
            } else {
              behind.run();
            }
          } catch (MalformedException _) {
            lease.end();
          }
        });
  }
}
