package dev.gamut.redis.data;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A consistent snapshot of one table, for reads whose keys change faster than they can be
/// validated. Opening it briefly delays the table's writes. Confined to one event loop.
public final class RedisTableSnapshot {
  private static final long CONTENDED_NANOS_MAX = 1_000_000_000;
  private static final RarePath EARLY = new RarePath("redis.early-snapshot");
  private static final Reply UNAVAILABLE =
      Reply.Failed.of(Failure.Reason.UNAVAILABLE, "the snapshot of a contended key is unavailable");

  private final BiConsumer<Call, Consumer<Reply>> client;
  private final Reply.Views views;
  private final long timeoutNanos;

  private RedisTableSnapshot(
      BiConsumer<Call, Consumer<Reply>> client, Reply.Views views, long timeoutNanos) {
    this.client = client;
    this.views = views;
    this.timeoutNanos = timeoutNanos;
  }

  /// Returns whether a read that has failed its validation has been retried for long enough.
  public static boolean isDue(RedisHost host, long startNanos) {
    return host.nanos() - startNanos > host.withRoundTrips(CONTENDED_NANOS_MAX, 6)
        || EARLY.isTaken();
  }

  /// Opens a snapshot, which the caller must close.
  ///
  /// @param id a random number
  /// @param done receives null if it cannot be opened
  public static void open(
      BiConsumer<Call, Consumer<Reply>> client,
      String table,
      long id,
      long timeoutNanos,
      Consumer<@Nullable RedisTableSnapshot> done) {
    client.accept(
        new BackupCall.OpenViews(List.of(table), id, timeoutNanos),
        reply ->
            done.accept(
                reply instanceof Reply.Views views
                    ? new RedisTableSnapshot(client, views, timeoutNanos)
                    : null));
  }

  /// Reads an item. The reply is a [Reply.Read] without a receipt, or a failure.
  public void get(Key key, Consumer<Reply> done) {
    Reply.PartitionView view =
        views.views().stream().filter(each -> isFor(each, key)).findFirst().orElse(null);
    if (view == null
        || views.gaps().stream().anyMatch(gap -> gap.partition().equals(view.partition()))) {
      done.accept(UNAVAILABLE);
      return;
    }
    client.accept(
        new BackupCall.ReadView(view, encode(key, view.table()), 1, 1, timeoutNanos),
        reply -> {
          if (reply instanceof Reply.Page(List<Reply.Row> rows, _)) {
            boolean exists = !rows.isEmpty() && rows.getFirst().key().equals(key);
            done.accept(new Reply.Read(exists ? rows.getFirst().item() : null, null));
          } else {
            done.accept(UNAVAILABLE);
          }
        });
  }

  private static boolean isFor(Reply.PartitionView view, Key key) {
    return view.table().locate(encode(key, view.table())).id().equals(view.partition());
  }

  private static Bytes encode(Key key, Table table) {
    return key.encodedKey(table.spec().partitionBy());
  }

  /// Releases the snapshot, without waiting.
  public void close() {
    client.accept(new BackupCall.CloseViews(views.views(), timeoutNanos), _ -> {});
  }
}
