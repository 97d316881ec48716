package dev.gamut.importing;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.NodeReleases;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Reads items from all sites and handoff nodes, including writes that have not been replicated
/// yet. Thread-safe.
final class MergedReads implements AutoCloseable {
  private final TcpClient client;
  private final Table table;
  private final long timeoutNanos;

  /// Nodes that did not respond last time, and that were not needed.
  private volatile List<NodeId> skipped = List.of();

  private volatile boolean isReplaced;

  private MergedReads(TcpClient client, Table table, long timeoutNanos) {
    this.client = client;
    this.table = table;
    this.timeoutNanos = timeoutNanos;
  }

  /// Returns whether a quorum read of a table can miss acknowledged writes.
  static boolean areNeededFor(TableSpec table) {
    return table.strategy().isOfSites() || table.quorums().sloppy();
  }

  /// Returns null if the table does not need such reads.
  static @Nullable MergedReads open(TcpClient client, ConnectionOptions connection, TableSpec spec)
      throws IOException, InterruptedException {
    if (!areNeededFor(spec)) {
      return null;
    }
    long timeoutNanos = connection.timeoutNanos();
    NodeReleases.requireSupported(client.members(timeoutNanos));
    Table table = client.catalog(timeoutNanos).table(spec.name());
    return table != null ? new MergedReads(connection.openIn(""), table, timeoutNanos) : null;
  }

  /// Returns whether the table was converted or dropped, so that it must be read by name.
  boolean isReplaced() {
    return isReplaced;
  }

  /// Returns a [Reply.Read] or a failure for each key.
  CompletableFuture<List<Reply>> read(List<Key> keys) {
    List<CompletableFuture<Reply>> replies = keys.stream().map(this::read).toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> replies.stream().map(CompletableFuture::join).toList());
  }

  private CompletableFuture<Reply> read(Key key) {
    Bytes encodedKey = key.encodedKey(table.spec().partitionBy());
    return client
        .submit(
            new BackupCall.ScanReplicas(
                table.id(), encodedKey, skipped, List.of(), 1, 1, timeoutNanos))
        .thenApply(reply -> item(key, reply));
  }

  private Reply item(Key key, Reply reply) {
    if (reply
        instanceof Reply.MergedPage(Reply.Page page, List<NodeId> unread, _, boolean isComplete)) {
      skipped = isComplete ? unread : List.of();
      if (!isComplete) {
        return Reply.Failed.of(
            Failure.Reason.UNAVAILABLE,
            "writes may be stored only on " + unread + ", which could not be read");
      }
      boolean exists = !page.rows().isEmpty() && page.rows().getFirst().key().equals(key);
      return new Reply.Read(exists ? page.rows().getFirst().item() : null, null);
    }
    skipped = List.of();
    if (reply instanceof Reply.Failed(Failure failure)) {
      // No partitions yet: the table is split on first use, and so has no items.
      if (failure.reason() == Failure.Reason.BAD_REQUEST && !table.isCut()) {
        return new Reply.Read(null, null);
      }
      if (failure.reason() == Failure.Reason.NO_SUCH_TABLE) {
        isReplaced = true;
        return Reply.Failed.of(Failure.Reason.UNAVAILABLE, failure.message());
      }
    }
    return reply;
  }

  @Override
  public void close() {
    client.close();
  }
}
