package dev.gamut.importing;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Reads items from all sites and handoff nodes, including writes that have not been replicated
/// yet. Thread-safe.
public final class ImportMergedReader implements AutoCloseable {
  private final ClusterClient client;
  private final Table table;
  private final long timeoutNanos;

  /// Nodes that did not respond last time, and that were not needed.
  private volatile List<NodeId> skipped = List.of();

  private volatile boolean isReplaced;

  /// @param client prefers no site, and is closed with this reader
  public ImportMergedReader(ClusterClient client, Table table, long timeoutNanos) {
    this.client = client;
    this.table = table;
    this.timeoutNanos = timeoutNanos;
  }

  /// Returns whether a quorum read of a table can miss acknowledged writes.
  public static boolean areNeededFor(TableSpec table) {
    return table.strategy().isOfSites() || table.quorums().sloppy();
  }

  /// Returns whether the table was migrated or dropped, so that it must be read by name.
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
