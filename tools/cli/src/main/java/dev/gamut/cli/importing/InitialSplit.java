package dev.gamut.cli.importing;

import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.CatalogWait;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.internal.PlannedSplit;
import dev.gamut.wire.CatalogChange;
import java.util.List;

/// Splits a range table before its first import, unless another writer was faster.
record InitialSplit(TcpClient client, Table table, long timeoutNanos, OutputOptions output) {
  /// After this time, the import runs alongside the migration of a [PlannedSplit].
  private static final int WAIT_SECONDS = 60;

  int partitions() {
    return table.isCut() ? PlannedSplit.partitions(table.spec()) : table.spec().partitionCount();
  }

  boolean isDue() throws InterruptedException {
    return !table.isCut() || (partitions() > 0 && isEmpty());
  }

  private boolean isEmpty() throws InterruptedException {
    Call scan =
        new Call.Scan(
            table.name(),
            new ScanRange.All(),
            PageRequest.first(1),
            ReadTerms.within(timeoutNanos));
    return client.ask(scan) instanceof Reply.Page page && page.rows().isEmpty();
  }

  void apply(List<Bytes> points) throws InterruptedException {
    if (table.isCut() ? migrate(points) : place(points)) {
      output.progress(
          Text.format(
              "split %s into %s, at %s",
              table.name(),
              Text.count(points.size() + 1, "partition"),
              String.join(", ", points.stream().map(Replies::shown).toList())));
    }
  }

  private boolean place(List<Bytes> points) throws InterruptedException {
    Reply reply = client.ask(new Call.CutTable(table.name(), points, timeoutNanos));
    if (reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.TABLE_EXISTS) {
      output.progress(failure.message());
      return false;
    }
    if (!(reply instanceof Reply.Changed)) {
      throw Replies.unexpected(reply);
    }
    return true;
  }

  /// The import does not depend on the split, which needs the catalog and all replicas.
  private boolean migrate(List<Bytes> points) throws InterruptedException {
    if (points.isEmpty()) {
      return false;
    }
    Call split = new Call.Change(new CatalogChange.PreSplitTable(table.id(), points), timeoutNanos);
    if (client.members(timeoutNanos).stream().anyMatch(member -> member.status() == null)
        || !(client.ask(split) instanceof Reply.Changed)) {
      output.progress(
          Text.format(
              "%s cannot be split now. Once all nodes are reachable, run:"
                  + " gamut table alter %s --partitions %d",
              table.name(), table.name(), partitions()));
      return false;
    }
    return isReplaced(
        new CatalogWait(client, timeoutNanos, WAIT_SECONDS, output)
            .await(_ -> "splitting " + table.name(), this::isReplaced));
  }

  private boolean isReplaced(Catalog catalog) {
    Table current = catalog.table(table.name());
    return current == null || !current.id().equals(table.id());
  }
}
