package dev.gamut.importing;

import dev.gamut.backup.item.ValueWithExpiry;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.importing.ImportRun.Wanted;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.wire.RequestIntent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Sets keys to given values, idempotently.
///
/// If writes are totally ordered, a plain put suffices. In a leaderless table, a put without a
/// causal context would become a sibling, so the keys are read first, and values that differ are
/// replaced. The read uses enough replicas to see every acknowledged write, and falls back to the
/// table's read quorum for keys of which too few replicas respond.
final class ImportWriter implements ImportRun.Target {
  /// A read from more replicas than the table requires gets this fraction of the timeout.
  private static final int PATIENCE_PARTS = 5;

  /// A key holds what it is to hold.
  static final Reply UNCHANGED = new Reply.Written(new Outcome.Applied(Version.NONE), null);

  private final ClusterClient client;
  private final TableId id;
  private final TableSpec table;
  private final long timeoutNanos;

  ImportWriter(ClusterClient client, Table table, long timeoutNanos) {
    this.client = client;
    this.id = table.id();
    this.table = table.spec();
    this.timeoutNanos = timeoutNanos;
  }

  @Override
  public CompletableFuture<List<Reply>> write(List<Wanted> wanted) {
    if (table.strategy().ordersWrites()) {
      long now = System.currentTimeMillis();
      return put(
          wanted.stream()
              .map(one -> Call.Entry.of(one.key(), one.values().getFirst().writtenAt(now)))
              .toList());
    }
    List<Key> keys = wanted.stream().map(Wanted::key).toList();
    int quorum = readQuorum(table);
    boolean seesAll = !ImportMergedReader.areNeededFor(table);
    return read(keys, quorum, quorum == 0 ? timeoutNanos : timeoutNanos / PATIENCE_PARTS)
        .thenCompose(
            found ->
                quorum == 0 || found.stream().allMatch(Reply.Read.class::isInstance)
                    ? replace(wanted, found, seesAll)
                    : readMissed(keys, found).thenCompose(all -> replace(wanted, all, false)));
  }

  private CompletableFuture<List<Reply>> readMissed(List<Key> keys, List<Reply> found) {
    List<Integer> missed =
        IntStream.range(0, keys.size())
            .filter(i -> !(found.get(i) instanceof Reply.Read))
            .boxed()
            .toList();

    return read(missed.stream().map(keys::get).toList(), 0, timeoutNanos)
        .thenApply(
            again -> {
              List<Reply> all = new ArrayList<>(found);
              for (int i = 0; i < again.size(); i++) {
                all.set(missed.get(i), again.get(i));
              }
              return all;
            });
  }

  /// @param quorum 0 for the table's read quorum, even if its default level is weaker
  private CompletableFuture<List<Reply>> read(List<Key> keys, int quorum, long nanos) {
    int readers = Math.max(quorum, table.quorums().read());
    ReadTerms terms =
        table.quorums().conditionalOnly()
            ? ReadTerms.allAcknowledged(nanos)
            : new ReadTerms(Level.OF_TABLE, false, readers, nanos)
                .withIntent(RequestIntent.INTERNAL);
    return client
        .submit(new TableBoundCall(id, new Call.GetMany(table.name(), keys, terms)))
        .thenApply(reply -> each(reply, keys.size()));
  }

  /// How many replicas have to be read to see what an earlier import wrote; 0 where the table's own
  /// quorum does.
  static int readQuorum(TableSpec table) {
    Quorums quorums = table.quorums();
    int wanted = GuaranteedCopies.regularReaders(table);
    return quorums.conditionalOnly() || quorums.read() >= wanted ? 0 : wanted;
  }

  CompletableFuture<List<Reply>> put(List<Call.Entry> entries) {
    if (entries.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    WriteTerms terms = WriteTerms.within(timeoutNanos).withIntent(RequestIntent.INTERNAL);
    return client
        .submit(new TableBoundCall(id, new Call.PutMany(table.name(), entries, terms)))
        .thenApply(reply -> each(reply, entries.size()));
  }

  /// A reply for each of several calls that were made as one.
  static List<Reply> each(Reply reply, int count) {
    return reply instanceof Reply.Many(List<Reply> replies)
        ? replies
        : Collections.nCopies(count, reply);
  }

  /// @param sawAll whether the read saw every acknowledged write. Otherwise, an equal value may
  ///   have been replaced elsewhere, and must be written again
  private CompletableFuture<List<Reply>> replace(
      List<Wanted> wanted, List<Reply> found, boolean sawAll) {
    long now = System.currentTimeMillis();
    List<Call.Entry> entries = new ArrayList<>();
    List<@Nullable Reply> known = new ArrayList<>();
    for (int i = 0; i < wanted.size(); i++) {
      Wanted one = wanted.get(i);
      if (!(found.get(i) instanceof Reply.Read(Item item, _))) {
        known.add(found.get(i));
      } else if (sawAll && holds(item, one, now)) {
        known.add(UNCHANGED);
      } else {
        known.add(null);
        Condition condition = replacing(item);
        one.values()
            .forEach(v -> entries.add(new Call.Entry(one.key(), v.writtenAt(now), condition)));
      }
    }
    return put(entries).thenApply(written -> replies(wanted, known, written));
  }

  private Condition replacing(@Nullable Item item) {
    if (item != null) {
      return new Condition.Seen(Context.of(item));
    }
    return table.quorums().conditionalOnly() ? new Condition.Absent() : new Condition.Always();
  }

  private boolean holds(@Nullable Item item, Wanted wanted, long nowMillis) {
    List<ValueWithExpiry> values = wanted.values();
    long ttl = table.ttlMillis();
    return item != null
        && item.siblings().size() == values.size()
        && values.stream()
            .allMatch(v -> item.siblings().stream().anyMatch(s -> v.isIn(s, ttl, nowMillis)))
        && item.siblings().stream()
            .allMatch(s -> values.stream().anyMatch(v -> v.isIn(s, ttl, nowMillis)));
  }

  /// Of several writes for a key, the one that went worst.
  ///
  /// @param known null for a key that was written
  private static List<Reply> replies(
      List<Wanted> wanted, List<@Nullable Reply> known, List<Reply> written) {
    List<Reply> replies = new ArrayList<>();
    int next = 0;
    for (int i = 0; i < wanted.size(); i++) {
      Reply reply = known.get(i);
      if (reply == null) {
        int end = next + wanted.get(i).values().size();
        reply = worst(written.subList(next, end));
        next = end;
      }
      replies.add(reply);
    }
    return replies;
  }

  private static Reply worst(List<Reply> replies) {
    return replies.stream()
        .filter(reply -> !(reply instanceof Reply.Written(Outcome.Applied _, _)))
        .findFirst()
        .orElse(replies.getFirst());
  }
}
