package dev.gamut.importing;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.importing.ImportRun.Wanted;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.ExactNumbers;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.RequestIntent;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sets replicated counters to given values by adding the difference. It reads enough replicas to
/// see every acknowledged increment, because a repeated import would otherwise count twice. For a
/// multi-leader table, that requires the replicas of every site.
final class CounterImportWriter implements ImportRun.Target {
  private final ClusterClient client;
  private final TableId id;
  private final TableSpec table;
  private final long timeoutNanos;
  private final @Nullable ImportMergedReader sites;

  /// @param sites null to read only the nearest site
  CounterImportWriter(
      ClusterClient client, Table table, long timeoutNanos, @Nullable ImportMergedReader sites) {
    this.sites = sites;
    this.client = client;
    this.id = table.id();
    this.table = table.spec();
    this.timeoutNanos = timeoutNanos;
  }

  @Override
  public CompletableFuture<List<Reply>> write(List<Wanted> wanted) {
    List<Key> keys = wanted.stream().map(Wanted::key).toList();
    CompletableFuture<List<Reply>> found =
        sites == null || sites.isReplaced() ? read(keys) : sites.read(keys);
    return found.thenCompose(sums -> add(wanted, sums));
  }

  private CompletableFuture<List<Reply>> read(List<Key> keys) {
    ReadTerms terms = ReadTerms.allAcknowledged(timeoutNanos);
    return client
        .submit(new TableBoundCall(id, new Call.GetMany(table.name(), keys, terms)))
        .thenApply(found -> ImportWriter.each(found, keys.size()));
  }

  private CompletableFuture<List<Reply>> add(List<Wanted> wanted, List<Reply> found) {
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < wanted.size(); i++) {
      replies.add(
          found.get(i) instanceof Reply.Read(Item item, _)
              ? add(wanted.get(i), item)
              : CompletableFuture.completedFuture(found.get(i)));
    }
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> replies.stream().map(CompletableFuture::join).toList());
  }

  CompletableFuture<Reply> add(Wanted wanted, @Nullable Item found) {
    BigDecimal missing;
    DocumentChange change;
    try {
      BigDecimal before = found == null ? BigDecimal.ZERO : number(found.single().value());
      missing = number(wanted.values().getFirst().value()).subtract(before);
      change = Change.add(missing);
    } catch (IllegalArgumentException noNumber) {
      return rejected(
          "a counter table accepts only numbers in the format of `gamut export`: "
              + noNumber.getMessage());
    }
    if (missing.signum() == 0 && found != null) {
      return CompletableFuture.completedFuture(ImportWriter.UNCHANGED);
    }
    Call.Update add =
        new Call.Update(
            table.name(),
            wanted.key(),
            change,
            new Condition.Always(),
            WriteTerms.within(timeoutNanos).withIntent(RequestIntent.INTERNAL));
    return client.submit(new TableBoundCall(id, add)).thenCompose(CounterImportWriter::ended);
  }

  private static BigDecimal number(Value value) {
    return ExactNumbers.parse(value.asText());
  }

  /// Nothing is added again that may have been counted, or may yet.
  private static CompletableFuture<Reply> ended(Reply reply) {
    return switch (reply) {
      case Reply.Written(Outcome.Changed _, _) ->
          CompletableFuture.completedFuture(ImportWriter.UNCHANGED);
      case Reply.Written(Outcome.Unknown _, _) ->
          rejected(
              "it is unknown whether the number was added; import the rejects file, which adds"
                  + " only what is missing");
      default -> CompletableFuture.completedFuture(reply);
    };
  }

  /// Of this line only: the others go on.
  private static CompletableFuture<Reply> rejected(String why) {
    return CompletableFuture.completedFuture(Reply.Failed.of(Failure.Reason.LIMIT, why));
  }
}
