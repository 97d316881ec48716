package dev.gamut.gateway;

import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads the items of a batch a few at a time, to limit the size of the response. An item that does
/// not fit gets an error in its position, and can be requested again.
///
/// An unresponsive partition must not use up the time for the others, so each group of reads first
/// gets only a part of the timeout. A key that times out is deferred, with the other keys of its
/// partition, until the rest are read. Each further round doubles the time, until the deadline.
final class BatchRead {
  /// The total size of values in bytes above which the remaining items of a batch are not read.
  static final int SIZE_MAX = 4 << 20;

  private static final int AT_ONCE = 16;
  private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final Reply FULL =
      failed(
          Failure.Reason.LIMIT,
          Text.format(
              "not read: the preceding items of this batch exceed %d bytes; request it again",
              SIZE_MAX));
  private static final Reply TOO_LATE =
      failed(Failure.Reason.UNAVAILABLE, "not read: the request timed out; request it again");

  private final Call.GetMany all;
  private final World world;
  private final long deadlineNanos;

  /// The reply for each key, in request order. A deferred key has the error that caused the
  /// deferral.
  private final List<Reply> replies;

  /// The indexes of the keys that remain to be read in this round.
  private ArrayDeque<Integer> wanted = new ArrayDeque<>();

  private ArrayDeque<Integer> putOff = new ArrayDeque<>();

  /// The partitions that did not respond in this round, each with its error.
  private final Map<PartitionId, Reply> silent = new HashMap<>();

  private @Nullable Table table;
  private long patienceNanos = PATIENCE_NANOS;
  private long size;

  /// The services that a batch read needs.
  ///
  /// @param ask executes a call
  /// @param hold reserves memory for the bytes of values that were read, and throws if none is
  ///   available
  record World(
      Function<Call, CompletableFuture<Reply>> ask, LongSupplier nanoTime, LongConsumer hold) {}

  BatchRead(Call.GetMany all, World world) {
    this.all = all;
    this.world = world;
    this.deadlineNanos = world.nanoTime().getAsLong() + all.timeoutNanos();
    this.replies = new ArrayList<>(Collections.nCopies(all.keys().size(), TOO_LATE));
    for (int i = 0; i < all.keys().size(); i++) {
      wanted.add(i);
    }
  }

  /// Extends the timeout of each group of reads by the network latency to distant nodes.
  BatchRead withLatency(long nanos) {
    patienceNanos += nanos;
    return this;
  }

  private static Reply failed(Failure.Reason reason, String message) {
    return new Reply.Failed(new Failure(reason, message));
  }

  CompletableFuture<Reply> next() {
    if (wanted.isEmpty()) {
      wanted = putOff;
      putOff = new ArrayDeque<>();
      silent.clear();
      patienceNanos *= 2;
    }
    long left = deadlineNanos - world.nanoTime().getAsLong();
    if (size > SIZE_MAX) {
      wanted.forEach(i -> replies.set(i, FULL));
      putOff.forEach(i -> replies.set(i, FULL));
    }
    if (wanted.isEmpty() || left <= 0 || size > SIZE_MAX) {
      return CompletableFuture.completedFuture(new Reply.Many(replies));
    }
    List<Integer> part = part();
    if (part.isEmpty()) {
      return next();
    }
    // If no other key waits, a short attempt would only fail between distant sites.
    boolean isLast = left <= patienceNanos || (wanted.isEmpty() && putOff.isEmpty());
    long time = isLast ? left : patienceNanos;
    ReadTerms terms = all.terms().with(all.terms().level(), time);
    List<Key> keys = part.stream().map(all.keys()::get).toList();
    return world
        .ask()
        .apply(new Call.GetMany(all.table(), keys, terms))
        .thenCompose(reply -> take(part, reply, isLast));
  }

  /// Returns the indexes of the next few keys to read. Defers the keys whose partitions have not
  /// responded in this round.
  private List<Integer> part() {
    List<Integer> part = new ArrayList<>(AT_ONCE);
    while (part.size() < AT_ONCE && !wanted.isEmpty()) {
      int i = wanted.remove();
      PartitionId partition = silent.isEmpty() ? null : partition(i);
      Reply why = partition == null ? null : silent.get(partition);
      if (why == null) {
        part.add(i);
      } else {
        replies.set(i, why);
        putOff.add(i);
      }
    }
    return part;
  }

  private @Nullable PartitionId partition(int index) {
    Table known = table;
    return known == null || !known.isCut()
        ? null
        : known.locate(all.keys().get(index).encodedKey(known.spec().partitionBy())).id();
  }

  /// Records the replies for a group of keys, defers those that failed temporarily, and continues
  /// the batch.
  ///
  /// @param isLast whether this is the last try, so that no key is deferred
  private CompletableFuture<Reply> take(List<Integer> part, Reply reply, boolean isLast) {
    boolean isPutOff = !isLast && isTransient(reply);
    if (!(reply instanceof Reply.Many) && !isPutOff) {
      return CompletableFuture.completedFuture(reply);
    }
    List<Reply> each =
        reply instanceof Reply.Many many ? many.replies() : Collections.nCopies(part.size(), reply);
    List<Integer> late = new ArrayList<>();
    for (int i = 0; i < part.size(); i++) {
      replies.set(part.get(i), each.get(i));
      if (!isLast && isTransient(each.get(i))) {
        late.add(part.get(i));
      }
    }
    long read = CallPayloadSizes.of(reply);
    size += read;
    world.hold().accept(read);
    putOff.addAll(late);
    return late.isEmpty() || wanted.isEmpty() ? next() : noteSilent(late);
  }

  private static boolean isTransient(Reply reply) {
    return reply instanceof Reply.Failed(Failure failure)
        && (failure.reason() == Failure.Reason.UNAVAILABLE
            || failure.reason() == Failure.Reason.OVERLOADED);
  }

  /// Marks the partitions of the given keys as unresponsive, so that their other keys are deferred,
  /// and continues the batch. Fetches the table's partition boundaries first if necessary.
  private CompletableFuture<Reply> noteSilent(List<Integer> late) {
    if (table != null) {
      late.forEach(this::noteSilent);
      return next();
    }
    return world
        .ask()
        .apply(new Call.GetTable(all.table(), PATIENCE_NANOS))
        .thenCompose(
            reply -> {
              table = reply instanceof Reply.TableIs(Table found) ? found : null;
              late.forEach(this::noteSilent);
              return next();
            });
  }

  private void noteSilent(int index) {
    PartitionId partition = partition(index);
    if (partition != null) {
      silent.put(partition, replies.get(index));
    }
  }
}
