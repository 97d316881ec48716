package dev.gamut.simulation.workload.backup;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.LogicalProcess;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads whole tables as a full backup does, in small pages.
record FullBackupReads(ClusterClient calls) {
  private static final int PAGE_COUNT = 50;
  private static final int PAGE_BYTES = 64 << 10;

  /// Returns the rows of a table in key order, or null if some may be missing.
  ///
  /// @param snapshot for a table whose writes are ordered
  @Nullable List<Reply.Row> read(Table table, Reply.Views snapshot) throws InterruptedException {
    if (snapshot.gaps().stream().anyMatch(gap -> gap.table().id().equals(table.id()))) {
      return null;
    }
    List<Reply.Row> rows = new ArrayList<>();
    for (PartitionDescriptor partition : table.partitions()) {
      boolean isRead =
          partition.isLeaderless()
              ? merge(table, partition, rows)
              : read(
                  snapshot.views().stream()
                      .filter(view -> view.partition().equals(partition.id()))
                      .findAny()
                      .orElseThrow(),
                  rows);
      if (!isRead) {
        return null;
      }
    }
    return rows;
  }

  private boolean read(Reply.PartitionView view, List<Reply.Row> rows) throws InterruptedException {
    for (Bytes from = Bytes.EMPTY; from != null; ) {
      if (!(calls.ask(
              new BackupCall.ReadView(
                  view, from, PAGE_COUNT, PAGE_BYTES, BasicWorkload.TIMEOUT_NANOS))
          instanceof Reply.Page page)) {
        return false;
      }
      rows.addAll(page.rows());
      from = page.resume();
    }
    return true;
  }

  private boolean merge(Table table, PartitionDescriptor partition, List<Reply.Row> rows)
      throws InterruptedException {
    List<NodeId> settled = List.of();
    for (Bytes from = partition.from(); from != null; ) {
      Call scan =
          new BackupCall.ScanReplicas(
                  table.id(),
                  from,
                  List.of(),
                  settled,
                  PAGE_COUNT,
                  PAGE_BYTES,
                  LogicalProcess.SECOND / 2)
              .forRestore();
      if (!(calls.ask(scan) instanceof Reply.MergedPage merged) || !merged.isComplete()) {
        return false;
      }
      rows.addAll(merged.page().rows());
      from = merged.page().resume();
      settled = merged.settled();
    }
    return true;
  }
}
