package dev.gamut.importing;

import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.importing.ImportRun.Wanted;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes only the keys that do not exist, for `import --if-absent`.
///
/// It reads the keys so that it sees every acknowledged write, and then writes the absent ones,
/// conditionally where the table supports that. Elsewhere, a write between the two steps is
/// concurrent with the import, and the table's conflict policy applies.
final class IfAbsentImportWriter implements ImportRun.Target {
  private final ClusterClient client;
  private final Table table;
  private final long timeoutNanos;
  private final @Nullable ImportMergedReader merged;

  IfAbsentImportWriter(
      ClusterClient client, Table table, long timeoutNanos, @Nullable ImportMergedReader merged) {
    this.client = client;
    this.table = table;
    this.timeoutNanos = timeoutNanos;
    this.merged = merged;
  }

  @Override
  public CompletableFuture<List<Reply>> write(List<Wanted> wanted) {
    if (wanted.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    return read(wanted.stream().map(Wanted::key).toList())
        .thenCompose(
            found -> {
              List<CompletableFuture<Reply>> replies =
                  IntStream.range(0, wanted.size())
                      .mapToObj(i -> write(wanted.get(i), found.get(i)))
                      .toList();
              return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
                  .thenApply(_ -> replies.stream().map(CompletableFuture::join).toList());
            });
  }

  private CompletableFuture<List<Reply>> read(List<Key> keys) {
    if (!ImportMergedReader.areNeededFor(table.spec())) {
      Call.GetMany get =
          new Call.GetMany(table.name(), keys, ReadTerms.allAcknowledged(timeoutNanos));
      return client
          .submit(new TableBoundCall(table.id(), get))
          .thenApply(reply -> ImportWriter.each(reply, keys.size()));
    }
    if (merged != null && !merged.isReplaced()) {
      return merged.read(keys);
    }
    Reply failure =
        Reply.Failed.of(
            Failure.Reason.BAD_REQUEST,
            "cannot determine which keys exist: the table was migrated during the import");
    return CompletableFuture.completedFuture(ImportWriter.each(failure, keys.size()));
  }

  private CompletableFuture<Reply> write(Wanted wanted, Reply found) {
    if (!(found instanceof Reply.Read(Item item, _))) {
      return CompletableFuture.completedFuture(found);
    }
    long now = System.currentTimeMillis();
    List<ValueWithExpiry> live =
        wanted.values().stream().filter(each -> !each.isGoneAt(now)).toList();
    if (item != null || live.isEmpty()) {
      return CompletableFuture.completedFuture(ImportRun.SKIPPED);
    }
    if (ItemConversion.counts(table.spec())) {
      return new CounterImportWriter(client, table, timeoutNanos, merged).add(wanted, null);
    }
    boolean isConditional =
        table.spec().quorums().conditionalOnly()
            || (live.size() == 1 && !ImportMergedReader.areNeededFor(table.spec()));
    Condition condition = isConditional ? new Condition.Absent() : new Condition.Always();
    return new ImportWriter(client, table, timeoutNanos)
        .put(
            live.stream()
                .map(each -> new Call.Entry(wanted.key(), each.writtenAt(now), condition))
                .toList())
        .thenApply(IfAbsentImportWriter::outcome);
  }

  /// A retry would find the key, so it could not complete a partial write of concurrent values.
  private static Reply outcome(List<Reply> replies) {
    boolean isApplied =
        replies.stream().allMatch(each -> each instanceof Reply.Written(Outcome.Applied _, _));
    if (replies.size() > 1
        && !isApplied
        && !replies.stream().allMatch(Reply.Failed.class::isInstance)) {
      return rejection("some of its concurrent values may not have been written: check the item");
    }
    return replies.getFirst() instanceof Reply.Written(Outcome.Rejected _, _)
        ? ImportRun.SKIPPED
        : replies.getFirst();
  }

  private static Reply rejection(String reason) {
    return Reply.Failed.of(Failure.Reason.LIMIT, reason);
  }
}
