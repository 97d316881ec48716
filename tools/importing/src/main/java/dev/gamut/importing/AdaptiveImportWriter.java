package dev.gamut.importing;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.importing.ImportRun.Wanted;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Table;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Writes each batch of an import in the way that the table requires at that moment, so that an
/// import continues across an online migration. Thread-safe.
public final class AdaptiveImportWriter implements ImportRun.Target {
  private final ClusterClient client;
  private final String name;
  private final long timeoutNanos;
  private final @Nullable ImportMergedReader sites;
  private final boolean ifAbsent;

  /// @param sites null to read counters from the nearest site only
  public AdaptiveImportWriter(
      ClusterClient client,
      String name,
      long timeoutNanos,
      @Nullable ImportMergedReader sites,
      boolean ifAbsent) {
    this.ifAbsent = ifAbsent;
    this.client = client;
    this.name = name;
    this.timeoutNanos = timeoutNanos;
    this.sites = sites;
  }

  @Override
  public CompletableFuture<List<Reply>> write(List<Wanted> wanted) {
    return client
        .submit(new Call.RecallTable(name, timeoutNanos))
        .thenCompose(
            reply ->
                reply instanceof Reply.TableIs(Table table)
                    ? write(table, wanted)
                    : CompletableFuture.completedFuture(ImportWriter.each(reply, wanted.size())));
  }

  private CompletableFuture<List<Reply>> write(Table table, List<Wanted> wanted) {
    List<Wanted> fitting = wanted.stream().filter(one -> fits(one, table)).toList();
    return writerFor(table)
        .write(fitting)
        .thenApply(
            replies -> {
              var next = replies.iterator();
              return wanted.stream()
                  .map(one -> fits(one, table) ? retriable(next.next()) : tooManyValues(one))
                  .toList();
            });
  }

  private ImportRun.Target writerFor(Table table) {
    if (ifAbsent) {
      return new IfAbsentImportWriter(client, table, timeoutNanos, sites);
    }
    return ItemConversion.counts(table.spec())
        ? new CounterImportWriter(client, table, timeoutNanos, sites)
        : new ImportWriter(client, table, timeoutNanos);
  }

  private static boolean fits(Wanted wanted, Table table) {
    return wanted.values().size() == 1
        || (table.spec().strategy().hasQuorums() && !ItemConversion.counts(table.spec()));
  }

  private static Reply tooManyValues(Wanted wanted) {
    return Reply.Failed.of(
        Failure.Reason.LIMIT,
        wanted.values().size() + " concurrent values, but the table stores only one per key");
  }

  /// The writers' calls are bound to one table. If it is gone, the next attempt finds its successor
  /// or reports that there is none.
  private static Reply retriable(Reply reply) {
    return reply instanceof Reply.Failed(Failure failure)
            && failure.reason() == Failure.Reason.NO_SUCH_TABLE
        ? Reply.Failed.of(Failure.Reason.UNAVAILABLE, failure.message())
        : reply;
  }
}
