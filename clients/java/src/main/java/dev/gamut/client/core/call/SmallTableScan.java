package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SliceScan;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Reads all documents of a small table, so that a query can be answered while its global index is
/// still being built. Even a short build takes many round trips, and if its worker fails, another
/// takes over only after the worker's lease has expired.
final class SmallTableScan {
  private static final Limit DELAY_NANOS =
      new Limit("client.index-build-wait-nanos", 500_000_000, 0, 20_000_000);
  private static final int PARTITION_ROWS_MAX = 1_000;

  private final BiConsumer<Call.OfTable, Consumer<Reply>> client;
  private final Table table;
  private boolean isAbandoned;

  SmallTableScan(BiConsumer<Call.OfTable, Consumer<Reply>> client, Table table) {
    this.client = client;
    this.table = table;
  }

  boolean isAbandoned() {
    return isAbandoned;
  }

  boolean isDue(long waitedNanos) {
    return !isAbandoned && DELAY_NANOS.isReachedBy(waitedNanos);
  }

  /// Reads all partitions in parallel from their leaders, as the build does.
  ///
  /// @param incomplete runs instead of `done` if the table is too large or cannot be read
  void read(ReadTerms query, long leftNanos, Consumer<List<Reply.Row>> done, Runnable incomplete) {
    // An eventual query retains time for the index, which it can read without leaders.
    long nanos = query.level().equals(Level.eventual()) ? Math.ceilDiv(leftNanos, 2) : leftNanos;
    List<PartitionDescriptor> partitions = table.partitions();
    PageRequest page =
        new PageRequest(PARTITION_ROWS_MAX, Limits.PAGE_SIZE_MAX / partitions.size(), null);
    Call.Scan scan =
        new Call.Scan(
            table.name(), new ScanRange.All(), page, query.with(Level.linearizable(), nanos));
    ResponseCollector<Reply> pages =
        new ResponseCollector<>(partitions.size(), all -> collect(all, done, incomplete));
    for (int i = 0; i < partitions.size(); i++) {
      var slice = new SliceScan.Slice(partitions.get(i).from(), partitions.get(i).to());
      client.accept(new SliceScan(scan, slice, false), pages.part(i));
    }
  }

  private void collect(List<Reply> pages, Consumer<List<Reply.Row>> done, Runnable incomplete) {
    List<Reply.Row> documents = new ArrayList<>();
    for (Reply reply : pages) {
      if (!(reply instanceof Reply.Page page) || page.resume() != null) {
        isAbandoned =
            !(reply instanceof Reply.Failed(Failure why)
                && why.reason() == Failure.Reason.UNAVAILABLE);
        incomplete.run();
        return;
      }
      documents.addAll(page.rows());
    }
    done.accept(documents);
  }
}
