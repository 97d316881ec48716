package dev.gamut.client;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.client.snapshot.ClusterSnapshot.ViewLostException;
import dev.gamut.client.snapshot.MergedReplicaScans;
import dev.gamut.client.snapshot.PartitionRowPager;
import dev.gamut.client.snapshot.SnapshotOmissions;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableIdentity;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads a split of a leaderless or multi-leader table. Such a split may show later writes, so it
/// continues in the target table of a migration.
final class ConvergentSplitPages implements PartitionRowPager {
  /// The memory for the rows of one pass over a reordered table.
  private static final Limit REORDERED_BYTES_MAX =
      new Limit("client.split-reordered-bytes", 32 << 20, 4_000, 6_000);

  private static final int ROW_OVERHEAD_BYTES = 256;

  private final ClientSnapshotCalls client;
  private final SnapshotSplit split;
  private final SnapshotOmissions omissions;
  private Table table;

  /// The first encoded key that has not been read; null after the end of the table.
  private @Nullable Bytes from;

  private @Nullable PartitionRowPager merged;
  private @Nullable Bytes scanToken;
  private Bytes scanFrom = Bytes.EMPTY;

  ConvergentSplitPages(ClientSnapshotCalls client, SnapshotSplit split, SnapshotOmissions omissions)
      throws ViewLostException {
    this.client = client;
    this.split = split;
    this.omissions = omissions;
    this.from = split.bounds().from();
    this.table = find();
  }

  /// Returns the table of the split, or the one to which it was migrated.
  private Table find() throws ViewLostException {
    Reply reply = client.ask(new Call.GetTable(split.table(), client.timeoutNanos()));
    if (isMissing(reply)) {
      throw new ViewLostException(ClusterSnapshot.describe(reply));
    }
    Table found = ClientReplyConverter.as(Reply.TableIs.class, reply).table();
    if (!TableIdentity.of(found).table().equals(split.tableId())) {
      throw new ViewLostException("table " + split.table() + " was replaced");
    }
    return found;
  }

  private static boolean isMissing(Reply reply) {
    return reply instanceof Reply.Failed(Failure why)
        && why.reason() == Failure.Reason.NO_SUCH_TABLE;
  }

  @Override
  public Reply.@Nullable Page next(int countMax) throws IOException, InterruptedException {
    while (from != null) {
      if (table.spec().partitionBy() != split.order()) {
        return reorder(from);
      }
      try {
        return table.spec().strategy().hasQuorums() ? merge(from, countMax) : scan(from, countMax);
      } catch (ViewLostException lost) {
        Table target = find();
        if (target.id().equals(table.id())) {
          throw lost;
        }
        table = target;
        merged = null;
        scanToken = null;
      }
    }
    return null;
  }

  /// Reads the entire table, over which the split's keys are now spread, and returns the first of
  /// them in their original order. [SnapshotSplit#after] depends on that order.
  private Reply.Page reorder(Bytes start) throws IOException, InterruptedException {
    PartitionRowPager all =
        new ConvergentSplitPages(client, split.wholeTable(table.spec().partitionBy()), omissions);
    TreeMap<Bytes, Reply.Row> rows = new TreeMap<>();
    Bytes end = null;
    long bytes = 0;
    for (Reply.Page page = all.next(PAGE_COUNT); page != null; page = all.next(PAGE_COUNT)) {
      for (Reply.Row row : page.rows()) {
        Bytes key = row.key().encodedKey(split.order());
        boolean isInPass = key.compareTo(start) >= 0 && (end == null || key.compareTo(end) < 0);
        if (isInPass && split.contains(row.key())) {
          rows.put(key, row);
          bytes += sizeBytes(key, row);
        }
      }
      while (rows.size() > 1 && REORDERED_BYTES_MAX.isExceededBy(bytes)) {
        end = rows.lastKey();
        bytes -= sizeBytes(end, requireNonNull(rows.remove(end)));
      }
    }
    from = end;
    return new Reply.Page(List.copyOf(rows.values()), end);
  }

  private static long sizeBytes(Bytes key, Reply.Row row) {
    return ROW_OVERHEAD_BYTES + 2L * key.length() + row.item().sizeBytes();
  }

  private Reply.@Nullable Page merge(Bytes start, int countMax)
      throws IOException, InterruptedException {
    PartitionDescriptor partition = table.locate(start);
    if (merged == null) {
      merged =
          new MergedReplicaScans(client, client.responsiveMembers(), omissions)
              .pages(table, partition, start);
    }
    Reply.Page page = merged.next(countMax);
    if (page == null) {
      return null;
    }
    from = page.resume();
    if (from == null) {
      // The split can span several partitions of a target table.
      from = partition.to();
      merged = null;
    }
    return new Reply.Page(page.rows(), from);
  }

  private Reply.Page scan(Bytes start, int countMax) throws ViewLostException {
    scanFrom = scanToken == null ? start : scanFrom;
    Call.Scan all =
        new Call.Scan(
            table.name(),
            new ScanRange.All(),
            new PageRequest(countMax, PAGE_BYTES, scanToken),
            ReadTerms.allAcknowledged(client.timeoutNanos()));
    SliceScan rest = new SliceScan(all, new SliceScan.Slice(scanFrom, split.bounds().to()), false);
    Reply reply = client.ask(new TableBoundCall(table.id(), rest));
    if (isMissing(reply)) {
      throw new ViewLostException(ClusterSnapshot.describe(reply));
    }
    Reply.Page page = ClientReplyConverter.as(Reply.Page.class, reply);
    scanToken = page.resume();
    if (scanToken == null) {
      from = null;
    } else if (!page.rows().isEmpty()) {
      from = split.after(page.rows().getLast().key()).bounds().from();
    }
    return new Reply.Page(page.rows(), from);
  }
}
