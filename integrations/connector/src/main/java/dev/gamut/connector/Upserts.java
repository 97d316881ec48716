package dev.gamut.connector;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Invariant;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Refusal;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Applies upserts and deletes so that repeating them gives the same result, under every strategy.
/// The writes of one key are applied in order, and those of different keys concurrently.
public final class Upserts {
  /// Nodes shed larger bursts of batch requests, which costs more time than it saves.
  private static final int IN_FLIGHT_MAX = 100;

  private static final int ROUND_COUNT_MAX = 1_000;
  private static final long ROUND_BYTES_MAX = 8 << 20;
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Table table;
  private final Duration timeout;

  /// @param value [Value#TOMBSTONE] for a delete
  public record Write(Key key, Value value) {}

  /// The cluster has not confirmed some writes in time. They may have been applied.
  public static final class TimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    TimeoutException(String message) {
      super(message);
    }
  }

  /// @param timeout how long to retry without any progress
  public Upserts(Table table, Duration timeout) {
    this.table = table;
    this.timeout = timeout;
  }

  /// Applies all valid writes.
  ///
  /// @return the reasons why the other writes are invalid, by their index
  /// @throws GamutException if the table accepts no such writes from this client
  public SortedMap<Integer, String> apply(List<Write> writes)
      throws TimeoutException, InterruptedException {
    Map<Key, ArrayDeque<Integer>> pending = new LinkedHashMap<>();
    for (int i = 0; i < writes.size(); i++) {
      pending.computeIfAbsent(writes.get(i).key(), unused -> new ArrayDeque<>()).add(i);
    }
    SortedMap<Integer, String> invalid = new TreeMap<>();
    long progressNanos = System.nanoTime();
    while (!pending.isEmpty()) {
      String trouble = null;
      Map<Integer, CompletableFuture<WriteResult>> round = Map.of();
      try {
        ConflictPolicy policy = policy();
        round = send(writes, pending.values(), policy);
        // A write that waited for the cutover of a migration may have needed a context.
        if (policy == ConflictPolicy.LAST_WRITER_WINS && policy() != policy) {
          continue;
        }
      } catch (GamutException e) {
        round = Map.of();
        trouble = transientOrThrow(e);
      }
      for (Map.Entry<Integer, CompletableFuture<WriteResult>> each : round.entrySet()) {
        String failure = await(each.getValue(), reason -> invalid.put(each.getKey(), reason));
        if (failure == null) {
          progressNanos = System.nanoTime();
          Key key = writes.get(each.getKey()).key();
          ArrayDeque<Integer> queue = requireNonNull(pending.get(key));
          queue.remove();
          if (queue.isEmpty()) {
            pending.remove(key);
          }
        } else {
          trouble = failure;
        }
      }
      if (trouble != null && System.nanoTime() - progressNanos > timeout.toNanos()) {
        throw new TimeoutException("cannot write to table " + table.name() + ": " + trouble);
      } else if (trouble != null) {
        Thread.sleep(PAUSE);
      }
    }
    return invalid;
  }

  private ConflictPolicy policy() {
    TableSpec spec = table.spec();
    ConflictPolicy policy =
        spec.strategy().hasQuorums() ? spec.quorums().conflict() : ConflictPolicy.LAST_WRITER_WINS;
    Invariant.require(
        policy != ConflictPolicy.COUNTER,
        "table %s stores counters, which cannot be overwritten; use another table",
        table.name());
    return policy;
  }

  /// Sends the first pending write of some keys, and returns when all of them have ended.
  private Map<Integer, CompletableFuture<WriteResult>> send(
      List<Write> writes, Collection<ArrayDeque<Integer>> pending, ConflictPolicy policy)
      throws InterruptedException {
    Semaphore window = new Semaphore(IN_FLIGHT_MAX);
    Map<Integer, CompletableFuture<WriteResult>> round = new LinkedHashMap<>();
    long bytes = 0;
    for (ArrayDeque<Integer> queue : pending) {
      Write write = writes.get(queue.element());
      window.acquire();
      // Without the context of a read, a write would become a sibling of the old value.
      CompletableFuture<WriteResult> sent =
          policy == ConflictPolicy.LAST_WRITER_WINS
              ? send(write, WriteOptions.DEFAULT)
              : table
                  .async()
                  .get(write.key())
                  .thenCompose(old -> send(write, WriteOptions.seen(old.context())));
      round.put(queue.element(), sent.whenComplete((result, failure) -> window.release()));
      bytes += write.value().bytes().length();
      if (round.size() == ROUND_COUNT_MAX || bytes > ROUND_BYTES_MAX) {
        break;
      }
    }
    window.acquire(IN_FLIGHT_MAX);
    return round;
  }

  private CompletableFuture<WriteResult> send(Write write, WriteOptions options) {
    return write.value().isTombstone()
        ? table.async().delete(write.key(), options)
        : table.async().put(write.key(), write.value(), options);
  }

  /// Returns why a write must be retried, or null if it was applied or is invalid.
  private static @Nullable String await(
      CompletableFuture<WriteResult> write, Consumer<String> invalid) throws InterruptedException {
    try {
      WriteResult result = write.get();
      return result.isApplied() ? null : "a write ended as " + result;
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof GamutException.LimitException
          || cause instanceof GamutException.BadRequestException) {
        invalid.accept(String.valueOf(cause.getMessage()));
        return null;
      }
      if (cause instanceof GamutException failure) {
        return transientOrThrow(failure);
      }
      throw new IllegalStateException(cause);
    }
  }

  private static String transientOrThrow(GamutException failure) {
    if (!isTransient(failure)) {
      throw failure;
    }
    return String.valueOf(failure.getMessage());
  }

  /// Returns whether the same call may succeed later.
  public static boolean isTransient(GamutException failure) {
    if (failure instanceof GamutException.ForbiddenException) {
      // A rotation invalidates the token before its successor is in the credentials directory.
      return String.valueOf(failure.getMessage()).contains(User.INVALID_TOKEN);
    }
    return failure.refusal().retry() == Refusal.Retry.LATER
        && !(failure instanceof GamutException.ClosedException)
        && !(failure instanceof GamutException.ClusterReplacedException);
  }
}
