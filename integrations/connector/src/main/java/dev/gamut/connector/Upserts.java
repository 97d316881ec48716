package dev.gamut.connector;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.client.AsyncTable;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.model.Catalog;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Refusal;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.model.internal.SynchronousRows;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Applies upserts and deletes so that repeating them gives the same result, under every strategy.
/// The writes of one key are applied in order, and those of different keys concurrently.
///
/// In a table with a unique index, writes of different keys can depend on each other: one frees a
/// value, and the next takes it. A round then ends before the first repeated key or value, so that
/// a write cannot take a value that an earlier one still needs, and a duplicate is retried while
/// the round also writes the document that has the value. No sequence that is valid in order is
/// rejected.
public final class Upserts {
  /// Nodes shed larger bursts of batch requests, which costs more time than it saves.
  private static final int IN_FLIGHT_MAX = 100;

  private static final int ROUND_COUNT_MAX = 1_000;
  private static final long ROUND_BYTES_MAX = 8 << 20;
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final String LATE = "the time limit of the batch has passed";

  private final Gamut gamut;
  private final Table table;
  private final boolean reloadsToken;
  private final LongSupplier remainingNanos;

  /// @param value [Value#TOMBSTONE] for a delete
  /// @param fence returns the options with the writer's fencing token, if the table orders writes
  public record Write(Key key, Value value, Supplier<WriteOptions> fence) {
    public Write(Key key, Value value) {
      this(key, value, () -> WriteOptions.DEFAULT);
    }
  }

  /// The cluster has not confirmed some writes in time. They may have been applied.
  public static final class TimeoutException extends IOException {
    private static final long serialVersionUID = 1;

    TimeoutException(String message) {
      super(message);
    }
  }

  /// @param reloadsToken see [ConnectionSettings#reloadsToken]
  /// @param remainingNanos the time left for all writes. None is sent or retried after it, because
  ///   the caller's work may have passed to another process, whose newer values it would overwrite.
  public Upserts(Gamut gamut, String table, boolean reloadsToken, LongSupplier remainingNanos) {
    this.reloadsToken = reloadsToken;
    this.gamut = gamut;
    this.table = gamut.table(table);
    this.remainingNanos = remainingNanos;
  }

  /// Applies all valid writes.
  ///
  /// @param ended receives the index of each write that is applied or invalid, and in the latter
  ///   case the error. A write that violates a unique index is invalid
  /// @throws GamutException if the table accepts no such writes from this client
  public void apply(List<Write> writes, BiConsumer<Integer, Optional<GamutException>> ended)
      throws TimeoutException, InterruptedException {
    Map<Key, ArrayDeque<Integer>> pending = new LinkedHashMap<>();
    for (int i = 0; i < writes.size(); i++) {
      pending.computeIfAbsent(writes.get(i).key(), unused -> new ArrayDeque<>()).add(i);
    }
    List<SynchronousIndex> unique = writes.size() == 1 ? List.of() : null;
    String trouble = null;
    while (!pending.isEmpty()) {
      if (remainingNanos.getAsLong() <= 0) {
        throw new TimeoutException(
            "cannot write to table " + table.name() + ": " + requireNonNullElse(trouble, LATE));
      }
      if (trouble != null) {
        Thread.sleep(PAUSE);
      }
      try {
        if (unique == null) {
          unique = uniqueIndexes();
        }
        List<Integer> next = nextWrites(pending.values(), !unique.isEmpty());
        trouble = applyRound(writes, untilRepeatedValue(writes, next, unique), pending, ended);
      } catch (GamutException e) {
        trouble = transientOrThrow(e);
      }
    }
  }

  private List<SynchronousIndex> uniqueIndexes() {
    Catalog catalog = gamut.catalog();
    var found = catalog.table(table.name());
    return found == null
        ? List.of()
        : SynchronousIndex.tablesOf(catalog, found).stream()
            .map(rows -> requireNonNull(SynchronousIndex.of(rows.spec())))
            .filter(SynchronousIndex::isUnique)
            .toList();
  }

  /// Returns the writes before the first that has the unique value of an earlier one.
  private static List<Integer> untilRepeatedValue(
      List<Write> writes, List<Integer> next, List<SynchronousIndex> unique) {
    int end = next.size();
    for (SynchronousIndex index : unique) {
      Set<Bytes> taken = new HashSet<>();
      for (int i = 0; i < end; i++) {
        Write write = writes.get(next.get(i));
        Set<Bytes> entries =
            SynchronousRows.entriesOf(index.index().fields(), true, write.key(), write.value());
        if (entries.stream().anyMatch(taken::contains)) {
          end = i;
        }
        taken.addAll(entries);
      }
    }
    return next.subList(0, end);
  }

  /// Removes the writes that end from `pending`, and returns why others must be retried, or null.
  private @Nullable String applyRound(
      List<Write> writes,
      List<Integer> next,
      Map<Key, ArrayDeque<Integer>> pending,
      BiConsumer<Integer, Optional<GamutException>> ended)
      throws InterruptedException {
    TableSpec spec = table.spec();
    if (spec.strategy().ordersWrites()) {
      // Obtaining a token can fail, which must not happen while writes are in flight.
      for (int index : next) {
        var unused = writes.get(index).fence().get();
      }
    }
    Map<Integer, CompletableFuture<WriteResult>> round = send(writes, next, spec);
    // A write that waited for the cutover of a migration may have needed a context, no fence, or
    // another quorum.
    if ((policy(spec) == ConflictPolicy.LAST_WRITER_WINS || readQuorum(spec) > 0)
        && !acceptsSameWrites(spec, table.spec())) {
      return null;
    }
    String trouble = null;
    Map<Integer, GamutException> invalid = new HashMap<>();
    Map<Integer, Key> blockers = new LinkedHashMap<>();
    for (Map.Entry<Integer, CompletableFuture<WriteResult>> each : round.entrySet()) {
      int index = each.getKey();
      String failure = await(each.getValue(), error -> invalid.put(index, error));
      if (invalid.get(index) instanceof GamutException.DuplicateValueException duplicate) {
        blockers.put(index, duplicate.existingKey());
      } else if (failure == null) {
        remove(pending, writes.get(index).key());
        ended.accept(index, Optional.ofNullable(invalid.get(index)));
      } else if (trouble == null) {
        trouble = failure;
      }
    }
    // If a round has only duplicates, the next one would have the same result.
    Set<Key> changing = new HashSet<>();
    if (blockers.size() < round.size()) {
      round.keySet().forEach(index -> changing.add(writes.get(index).key()));
    }
    blockers.values().removeIf(changing::contains);
    for (int index : blockers.keySet()) {
      remove(pending, writes.get(index).key());
      ended.accept(index, Optional.ofNullable(invalid.get(index)));
    }
    return trouble;
  }

  private static void remove(Map<Key, ArrayDeque<Integer>> pending, Key key) {
    ArrayDeque<Integer> queue = requireNonNull(pending.get(key));
    queue.remove();
    if (queue.isEmpty()) {
      pending.remove(key);
    }
  }

  /// Returns the indexes of the writes that can be sent together, at most one for each key.
  ///
  /// @param isOrdered whether no write may overtake one that is not sent
  private static List<Integer> nextWrites(
      Collection<ArrayDeque<Integer>> pending, boolean isOrdered) {
    Stream<Integer> firsts = pending.stream().map(ArrayDeque::element);
    if (isOrdered) {
      int firstRepeat =
          pending.stream()
              .flatMap(queue -> queue.stream().skip(1).limit(1))
              .reduce(Integer.MAX_VALUE, Math::min);
      firsts = firsts.filter(index -> index < firstRepeat).sorted();
    }
    return firsts.limit(ROUND_COUNT_MAX).toList();
  }

  private boolean acceptsSameWrites(TableSpec one, TableSpec other) {
    return policy(one) == policy(other)
        && readQuorum(one) == readQuorum(other)
        && one.strategy().ordersWrites() == other.strategy().ordersWrites();
  }

  /// Returns the quorum that the read before a write must specify, because the table's default
  /// level can be weaker; 0 for none. Clients that specify one prevent some migrations.
  private static int readQuorum(TableSpec spec) {
    boolean mayBeWeaker =
        !spec.settings().defaultLevel().equals(Level.OF_TABLE)
            || spec.settings().whenOverloaded().readsAreEventual();
    return mayBeWeaker && spec.strategy().hasQuorums() && !spec.quorums().conditionalOnly()
        ? spec.quorums().read()
        : 0;
  }

  private ConflictPolicy policy(TableSpec spec) {
    ConflictPolicy policy =
        spec.strategy().hasQuorums() ? spec.quorums().conflict() : ConflictPolicy.LAST_WRITER_WINS;
    Invariant.require(
        policy != ConflictPolicy.COUNTER,
        "table %s stores counters, which cannot be overwritten; use another table",
        table.name());
    return policy;
  }

  /// Sends some of the next writes, and returns when all of them have ended.
  private Map<Integer, CompletableFuture<WriteResult>> send(
      List<Write> writes, List<Integer> next, TableSpec spec) throws InterruptedException {
    ConflictPolicy policy = policy(spec);
    ReadOptions read = ReadOptions.DEFAULT.quorum(readQuorum(spec));
    Semaphore window = new Semaphore(IN_FLIGHT_MAX);
    Map<Integer, CompletableFuture<WriteResult>> round = new LinkedHashMap<>();
    long bytes = 0;
    for (int index : next) {
      Write write = writes.get(index);
      window.acquire();
      // Without the context of a read, a write would become a sibling of the old value.
      CompletableFuture<WriteResult> sent =
          policy == ConflictPolicy.LAST_WRITER_WINS
              ? send(
                  write,
                  spec.strategy().ordersWrites() ? write.fence().get() : WriteOptions.DEFAULT)
              : inTime(async -> async.get(write.key(), read))
                  .thenCompose(old -> send(write, WriteOptions.seen(old.context())));
      round.put(index, sent.whenComplete((result, failure) -> window.release()));
      bytes += write.value().bytes().length();
      if (bytes > ROUND_BYTES_MAX) {
        break;
      }
    }
    window.acquire(IN_FLIGHT_MAX);
    return round;
  }

  private CompletableFuture<WriteResult> send(Write write, WriteOptions options) {
    return inTime(
        async ->
            write.value().isTombstone()
                ? async.delete(write.key(), options)
                : async.put(write.key(), write.value(), options));
  }

  private <T> CompletableFuture<T> inTime(Function<AsyncTable, CompletableFuture<T>> call) {
    long nanos = Math.min(remainingNanos.getAsLong(), ConnectionSettings.DEADLINE.toNanos());
    return nanos > 0
        ? call.apply(table.within(Duration.ofNanos(nanos)).async())
        : CompletableFuture.failedFuture(new TimeoutException(LATE));
  }

  /// Returns why a write must be retried, or null if it was applied or is invalid.
  private @Nullable String await(
      CompletableFuture<WriteResult> write, Consumer<GamutException> invalid)
      throws InterruptedException {
    try {
      WriteResult result = write.get();
      return result.isApplied() ? null : "a write ended as " + result;
    } catch (ExecutionException e) {
      Throwable cause = e.getCause();
      if (cause instanceof GamutException.LimitException
          || cause instanceof GamutException.BadRequestException
          || cause instanceof GamutException.DuplicateValueException) {
        invalid.accept((GamutException) cause);
        return null;
      }
      if (cause instanceof TimeoutException) {
        return LATE;
      }
      if (cause instanceof GamutException failure) {
        return transientOrThrow(failure);
      }
      throw new IllegalStateException(cause);
    }
  }

  private String transientOrThrow(GamutException failure) {
    if (!isTransient(failure, reloadsToken)) {
      throw failure;
    }
    return String.valueOf(failure.getMessage());
  }

  /// Returns whether the same call may succeed later.
  ///
  /// @param reloadsToken see [ConnectionSettings#reloadsToken]
  public static boolean isTransient(GamutException failure, boolean reloadsToken) {
    if (failure instanceof GamutException.ForbiddenException) {
      // A rotation invalidates the token before its successor is in the credentials directory.
      return reloadsToken
          && String.valueOf(failure.getMessage()).contains(User.INVALID_TOKEN_CAUSE);
    }
    return failure.refusal().retry() == Refusal.Retry.LATER
        && !(failure instanceof GamutException.ClosedException)
        && !(failure instanceof GamutException.ClusterReplacedException);
  }
}
