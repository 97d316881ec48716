package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Tracks which changes of a table a global index must include before it can serve a query, and
/// supplies those that the index lacks.
///
/// Another node replaces a failed index worker only when its lease has expired. If the index stalls
/// or is slow to catch up, the query therefore reads the missing changes from the table's feed.
final class IndexBacklog {
  private static final Limit STALL_NANOS =
      new Limit("client.index-stall-nanos", 500_000_000, 0, 10_000_000);
  private static final int WAIT_MILLIS = 500;
  private static final int PAGE_BYTES = 256 << 10;

  /// The longest that a query waits for the index to advance before it reads the change feed
  /// itself, and how long it reads the feed before it checks the index again.
  private static final long ROUND_NANOS = 2_000_000_000;

  private static final RarePath SHORT_PAGE = new RarePath("client.index-short-backlog");

  private final BiConsumer<Call.OfTable, Consumer<Reply>> client;
  private final Table table;
  private final LongSupplier elapsedNanos;
  private final LongSupplier timeoutNanos;
  private final Consumer<Reply.Row> changed;

  /// For each partition of the table, the log index up to which the query must reflect its changes.
  private final Map<PartitionId, Long> needed = new TreeMap<>();

  /// The position up to which the query has read each partition's feed.
  private final Map<PartitionId, Bytes> readUpTo = new TreeMap<>();

  private @Nullable ChangePosition indexed;
  private long readAtNanos;

  /// @param elapsedNanos returns the time since the query started
  /// @param changed receives each new state of a document that is read from the feed
  IndexBacklog(
      BiConsumer<Call.OfTable, Consumer<Reply>> client,
      Table table,
      LongSupplier elapsedNanos,
      LongSupplier timeoutNanos,
      Consumer<Reply.Row> changed) {
    this.client = client;
    this.table = table;
    this.elapsedNanos = elapsedNanos;
    this.timeoutNanos = timeoutNanos;
    this.changed = changed;
  }

  /// Determines the changes that the query must reflect: the writes that `session` has seen, or all
  /// acknowledged writes if it is null.
  void require(@Nullable SessionView session, Runnable done, Consumer<Reply> failed) {
    List<PartitionId> unknown = new ArrayList<>();
    for (PartitionDescriptor partition : table.partitions()) {
      Long seen = session == null ? null : IndexObservation.needed(session, table, partition);
      if (seen == null) {
        unknown.add(partition.id());
      } else {
        needed.put(partition.id(), seen);
      }
    }
    ResponseCollector<Reply> ends =
        new ResponseCollector<>(unknown.size(), all -> takeEnds(unknown, all, done, failed));
    for (int i = 0; i < unknown.size(); i++) {
      client.accept(page(unknown.get(i), Operation.ReadChanges.FROM_NOW, 1, 0), ends.part(i));
    }
  }

  private void takeEnds(
      List<PartitionId> partitions, List<Reply> ends, Runnable done, Consumer<Reply> failed) {
    for (int i = 0; i < partitions.size(); i++) {
      if (!(ends.get(i) instanceof Reply.PartitionChanges end)) {
        failed.accept(ends.get(i));
        return;
      }
      try {
        needed.put(partitions.get(i), PartitionPosition.read(end.next()).index());
      } catch (MalformedException e) {
        failed.accept(
            Reply.Failed.of(
                Failure.Reason.UNAVAILABLE, "a node sent an invalid position: " + e.getMessage()));
        return;
      }
    }
    done.run();
  }

  /// Reports whether the query has all required changes, from a built index or from the feed.
  void cover(IndexState state, Consumer<Boolean> done) throws MalformedException {
    long waitedNanos = elapsedNanos.getAsLong();
    ChangePosition position = requireNonNull(state.position());
    if (!position.equals(indexed)) {
      // The first wait counts from the start of the query, because a client that is far from the
      // nodes has no time to read the index's state twice.
      readAtNanos = Math.min(ROUND_NANOS, (indexed == null ? 0 : waitedNanos) + STALL_NANOS.get());
      indexed = position;
    }
    boolean isIncluded = state.includes(needed);
    if (isIncluded || waitedNanos < readAtNanos) {
      done.accept(isIncluded);
      return;
    }
    List<PartitionId> partitions = List.copyOf(needed.keySet());
    ResponseCollector<Boolean> results =
        new ResponseCollector<>(partitions.size(), all -> done.accept(!all.contains(false)));
    for (int i = 0; i < partitions.size(); i++) {
      Bytes stored = position.partitions().getOrDefault(partitions.get(i), Bytes.EMPTY);
      Bytes own = readUpTo.getOrDefault(partitions.get(i), stored);
      Bytes after = indexOf(own) >= indexOf(stored) ? own : stored;
      read(partitions.get(i), after, waitedNanos + ROUND_NANOS, results.part(i));
    }
  }

  private static long indexOf(Bytes position) throws MalformedException {
    return position.isEmpty() ? 0 : PartitionPosition.read(position).index();
  }

  private void read(PartitionId partition, Bytes after, long untilNanos, Consumer<Boolean> done)
      throws MalformedException {
    boolean isComplete = indexOf(after) >= requireNonNull(needed.get(partition));
    // A read without a position would skip the changes that are no longer retained.
    if (isComplete || after.isEmpty() || elapsedNanos.getAsLong() >= untilNanos) {
      done.accept(isComplete);
      return;
    }
    client.accept(
        page(partition, after, SHORT_PAGE.isTaken() ? 1 : PAGE_BYTES, WAIT_MILLIS),
        reply -> {
          try {
            if (reply instanceof Reply.PartitionChanges page && !page.isGone()) {
              take(page);
              readUpTo.put(partition, page.next());
              read(partition, page.next(), untilNanos, done);
            } else {
              done.accept(false);
            }
          } catch (MalformedException e) {
            done.accept(false);
          }
        });
  }

  private void take(Reply.PartitionChanges page) throws MalformedException {
    for (Result.EncodedChange encoded : page.records()) {
      for (ChangeRecord.ItemChange change : ChangeRecord.decode(encoded.record()).changes()) {
        Item after = change.after();
        if (after != null) {
          Key key = Key.fromEncodedKey(table.spec().partitionBy(), change.encodedKey());
          changed.accept(new Reply.Row(key, after));
        }
      }
    }
  }

  private Call.ReadChanges page(PartitionId partition, Bytes after, int sizeMax, int waitMillis) {
    return new Call.ReadChanges(
        table.name(), partition, after, sizeMax, waitMillis, timeoutNanos.getAsLong());
  }
}
