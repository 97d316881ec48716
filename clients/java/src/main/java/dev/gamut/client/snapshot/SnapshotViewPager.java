package dev.gamut.client.snapshot;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ViewAddress;
import dev.gamut.client.snapshot.ClusterSnapshot.ViewLostException;
import dev.gamut.model.Catalog;
import dev.gamut.model.TableId;
import org.jspecify.annotations.Nullable;

/// Reads a partition of a consensus, single-leader or local table from an open view.
public final class SnapshotViewPager implements PartitionRowPager {
  private static final RarePath SHORT_PAGE = new RarePath("client.view-short-page");

  private final ClusterClient client;
  private final SnapshotOmissions omissions;
  private final String table;
  private final TableId tableId;
  private final ViewAddress view;
  private @Nullable Bytes from;

  /// @param from the first encoded key
  public SnapshotViewPager(
      ClusterClient client,
      SnapshotOmissions omissions,
      String table,
      TableId tableId,
      ViewAddress view,
      Bytes from) {
    this.client = client;
    this.omissions = omissions;
    this.table = table;
    this.tableId = tableId;
    this.view = view;
    this.from = from;
  }

  @Override
  public Reply.@Nullable Page next(int countMax) throws ViewLostException, InterruptedException {
    for (int failures = 1; from != null; failures++) {
      int bytes = SHORT_PAGE.isTaken() ? 1 : PAGE_BYTES;
      Reply reply =
          client.ask(new BackupCall.ReadViewAt(view, from, countMax, bytes, client.timeoutNanos()));
      ClusterSnapshot.checkReplaced(client, reply, table, tableId);
      if (reply instanceof Reply.Page page) {
        from = page.resume();
        return page;
      } else if (failures <= ClusterSnapshot.retries(client, reply)) {
        client.sleep(ClusterSnapshot.PAUSE_MILLIS);
      } else if (isDropped(client.catalog())) {
        omissions.add(table, null, ClusterSnapshot.DROPPED);
        from = null;
      } else {
        throw new ViewLostException(
            Text.format(
                "%s of table %s: %s", view.partition(), table, ClusterSnapshot.describe(reply)));
      }
    }
    return null;
  }

  /// Returns whether the table is gone, and no other has taken its name.
  private boolean isDropped(Catalog now) {
    return now.table(tableId) == null && now.table(table) == null;
  }
}
