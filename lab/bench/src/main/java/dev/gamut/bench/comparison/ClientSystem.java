package dev.gamut.bench.comparison;

import dev.gamut.bench.ClosedLoop;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.SystemUnderTest.LockService;
import dev.gamut.bench.openloop.FixedRateLoad;
import dev.gamut.iosystem.program.ExternalPrograms.NodeProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// A system whose client runs in this process. Its operations may be called from any thread.
public abstract class ClientSystem implements SystemUnderTest {
  private static final int LOADERS = 8;

  /// Within etcd's limit of 128 operations and 1.5 MiB for a transaction.
  private static final int BATCH_ITEMS_MAX = 125;

  private static final int BATCH_BYTES_MAX = 256 << 10;
  private static final Duration BATCH_RETRY_TIME = Duration.ofMinutes(2);

  private static final int VERIFIED_KEYS = 20;
  private static final long VERIFICATION_SECONDS = 30;

  /// The number of items that a transaction writes.
  protected static final int TRANSACTION_ITEMS = 3;

  /// An item of a bulk load.
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and too frequent to copy.
  public record KeyValue(byte[] key, byte[] value) {}

  /// Completes when the write is durable; exceptionally when that is not known.
  ///
  /// @param client the logical client, from 0, so that a peer may spread them over connections
  protected abstract CompletableFuture<@Nullable Void> put(int client, byte[] key, byte[] value);

  /// The value as of some moment between call and completion, null for none.
  protected abstract CompletableFuture<byte @Nullable []> get(int client, byte[] key);

  /// The value that one replica holds, null for none. Not every peer is asked this.
  protected CompletableFuture<byte @Nullable []> getOne(int client, byte[] key) {
    throw new UnsupportedOperationException(name() + " has no single-replica read workload");
  }

  /// Counts with the number of all clients, or writes three items of this key at one moment. Not
  /// every peer is asked this.
  protected CompletableFuture<@Nullable Void> transact(
      OperationType work, int client, byte[] key, byte[] value) {
    throw new UnsupportedOperationException(name() + " does not support workload " + work.label());
  }

  /// Reads one of the items that [#transact] writes for a key; null if it does not exist.
  ///
  /// @param item from 0 to [#TRANSACTION_ITEMS], exclusive
  protected CompletableFuture<byte @Nullable []> getTransacted(
      OperationType work, byte[] key, int item) {
    throw new UnsupportedOperationException(name() + " does not support workload " + work.label());
  }

  /// Writes a batch, not necessarily atomically. Completes when all of it is durable.
  protected CompletableFuture<@Nullable Void> putAll(int client, List<KeyValue> items) {
    return CompletableFuture.allOf(
            items.stream()
                .map(item -> put(client, item.key(), item.value()))
                .toArray(CompletableFuture[]::new))
        .thenApply(_ -> null);
  }

  /// Returns the number of keys that this system stores for a load.
  protected int keys(LoadPlan load) {
    return load.keys();
  }

  @Override
  public final void fill(LoadPlan load, LongConsumer loaded)
      throws IOException, InterruptedException {
    AtomicLong next = new AtomicLong();
    AtomicLong written = new AtomicLong();
    int keys = keys(load);
    int size = Math.clamp(BATCH_BYTES_MAX / load.valueSize(), 1, BATCH_ITEMS_MAX);
    List<Callable<Boolean>> loaders = new ArrayList<>();
    for (int i = 0; i < LOADERS; i++) {
      int client = i;
      loaders.add(
          () -> {
            for (long from = next.getAndAdd(size); from < keys; from = next.getAndAdd(size)) {
              List<KeyValue> batch =
                  LongStream.range(from, Math.min(keys, from + size))
                      .mapToObj(ClientSystem::key)
                      .map(key -> new KeyValue(key, value(key, load.valueSize())))
                      .toList();
              putWithRetries(client, batch);
              loaded.accept(written.addAndGet(batch.size()));
            }
            return true;
          });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(LOADERS)) {
      for (Future<Boolean> loader : threads.invokeAll(loaders)) {
        loader.get();
      }
    } catch (ExecutionException failure) {
      throw new IOException("cannot load " + name() + ": " + failure.getCause(), failure);
    }
  }

  /// An overloaded system may reject a batch. Loading is not measured, so it is retried.
  private void putWithRetries(int client, List<KeyValue> batch)
      throws ExecutionException, InterruptedException {
    long deadline = System.nanoTime() + BATCH_RETRY_TIME.toNanos();
    while (true) {
      try {
        putAll(client, batch).get();
        return;
      } catch (ExecutionException failure) {
        if (System.nanoTime() - deadline > 0) {
          throw failure;
        }
        Thread.sleep(100);
      }
    }
  }

  @Override
  public final LoadResult load(OperationType work, LoadPlan load) throws InterruptedException {
    int size = load.valueSize();
    ClosedLoop.Operation operation =
        (client, index) -> {
          byte[] key = key(index);
          return switch (work) {
            case PUT -> put(client, key, value(key, size)).thenApply(_ -> true);
            case GET -> get(client, key).thenApply(found -> isValueOf(key, size, found));
            case GET_ONE -> getOne(client, key).thenApply(found -> isValueOf(key, size, found));
            case LOCK -> lock(client);
            case CHANGE, TRANSACTION, TRANSACTION_ACROSS ->
                transact(work, client, key, value(key, size)).thenApply(_ -> true);
            case BOOKING, INSERT_UNIQUE, PUT_INDEXED ->
                throw new IllegalArgumentException(work.label() + " is an application workload");
          };
        };
    LoadPlan own = load.withKeys(keys(load));
    return own.perSecond() > 0 ? FixedRateLoad.run(own, operation) : ClosedLoop.run(own, operation);
  }

  /// Writes new values with the operation of the workload, and compares what is read afterwards. A
  /// load alone would also count requests that are acknowledged without having any effect.
  @Override
  public final Optional<String> verify(OperationType work, LoadPlan load)
      throws InterruptedException {
    boolean isTransaction =
        work == OperationType.TRANSACTION || work == OperationType.TRANSACTION_ACROSS;
    if (!isTransaction && work != OperationType.PUT) {
      return Optional.empty();
    }
    int keys = keys(load);
    try {
      for (long i = 0; i < VERIFIED_KEYS; i++) {
        byte[] key = key(i * keys / VERIFIED_KEYS);
        byte[] value = value(key, load.valueSize());
        (isTransaction ? transact(work, 0, key, value) : put(0, key, value))
            .get(VERIFICATION_SECONDS, TimeUnit.SECONDS);
        for (int item = 0; item < (isTransaction ? TRANSACTION_ITEMS : 1); item++) {
          var read = isTransaction ? getTransacted(work, key, item) : get(0, key);
          if (!Arrays.equals(value, read.get(VERIFICATION_SECONDS, TimeUnit.SECONDS))) {
            String name = new String(key, StandardCharsets.US_ASCII);
            return Optional.of("an acknowledged write of " + name + " cannot be read");
          }
        }
      }
    } catch (ExecutionException | TimeoutException failure) {
      return Optional.of("cannot verify the writes: " + failure);
    }
    return Optional.empty();
  }

  private CompletableFuture<Boolean> lock(int client) {
    String own = "lock-" + client;
    return locks()
        .acquire(client, own, LockService.LONG_LEASE)
        .thenCompose(_ -> locks().release(client, own))
        .thenApply(_ -> true);
  }

  @Override
  public final double clientCpuSeconds() {
    return NodeProcesses.cpuSeconds(ProcessHandle.current());
  }

  /// Returns `key` followed by the index in 13 digits.
  static byte[] key(long index) {
    byte[] key = "key0000000000000".getBytes(StandardCharsets.US_ASCII);
    int at = key.length;
    for (long rest = index; rest > 0; rest /= 10) {
      key[--at] = (byte) ('0' + rest % 10);
    }
    return key;
  }

  /// Returns a value that starts with its key, so that a read can be checked. The rest is random,
  /// and therefore incompressible.
  static byte[] value(byte[] key, int size) {
    byte[] value = new byte[size];
    ThreadLocalRandom.current().nextBytes(value);
    System.arraycopy(key, 0, value, 0, key.length);
    return value;
  }

  private static boolean isValueOf(byte[] key, int size, byte @Nullable [] value) {
    return value != null
        && value.length == size
        && Arrays.equals(value, 0, key.length, key, 0, key.length);
  }
}
