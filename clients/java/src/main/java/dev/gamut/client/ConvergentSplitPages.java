package dev.gamut.client;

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
import dev.gamut.client.snapshot.Omissions;
import dev.gamut.client.snapshot.ReplicaScans;
import dev.gamut.client.snapshot.RowPages;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reads a split of a leaderless or multi-leader table. Such a split may show later writes, so it
/// continues in the target table of a migration, provided that its keys have the same order.
final class ConvergentSplitPages implements RowPages {
  private final ClientSnapshotCalls client;
  private final SnapshotSplit split;
  private final Omissions omissions;
  private Table table;

  /// The first encoded key that has not been read; null after the end of the table.
  private @Nullable Bytes from;

  private @Nullable RowPages merged;
  private @Nullable Bytes scanToken;
  private Bytes scanFrom = Bytes.EMPTY;

  ConvergentSplitPages(ClientSnapshotCalls client, SnapshotSplit split, Omissions omissions)
      throws ViewLostException {
    this.client = client;
    this.split = split;
    this.omissions = omissions;
    this.from = split.bounds().from();
    this.table = find(split.tableId());
  }

  /// Returns the table with this id, or the one to which it was migrated.
  private Table find(TableId id) throws ViewLostException {
    Reply reply = client.ask(new Call.GetTable(split.table(), client.timeoutNanos()));
    if (isMissing(reply)) {
      throw new ViewLostException(ClusterSnapshot.describe(reply));
    }
    Table found = Results.as(Reply.TableIs.class, reply).table();
    boolean isSuccessor =
        TableIdentity.of(found).table().equals(id)
            && TableIdentity.of(found).order() == found.spec().partitionBy();
    if (!isSuccessor && !TableCopy.hasOrderOf(found, id)) {
      throw new ViewLostException("table " + split.table() + " was converted or replaced");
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
      try {
        return table.spec().strategy().hasQuorums() ? merge(from, countMax) : scan(from, countMax);
      } catch (ViewLostException lost) {
        Table target = find(table.id());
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

  private Reply.@Nullable Page merge(Bytes start, int countMax)
      throws IOException, InterruptedException {
    PartitionDescriptor partition = table.locate(start);
    if (merged == null) {
      merged = new ReplicaScans(client, client.members(), omissions).pages(table, partition, start);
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
    Reply.Page page = Results.as(Reply.Page.class, reply);
    scanToken = page.resume();
    if (scanToken == null) {
      from = null;
    } else if (!page.rows().isEmpty()) {
      from = split.after(page.rows().getLast().key()).bounds().from();
    }
    return new Reply.Page(page.rows(), from);
  }
}
