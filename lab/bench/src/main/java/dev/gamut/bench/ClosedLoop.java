package dev.gamut.bench;

import static dev.gamut.base.Invariant.require;

import dev.gamut.bench.mix.MixedLoadRunner;
import dev.gamut.bench.mix.MixedLoadRunner.MixPlan;
import dev.gamut.bench.mix.MixedLoadRunner.MixReport;
import dev.gamut.bench.mix.OperationMix;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Runs a [LoadPlan]: a [MixedLoadRunner] of one kind of operation.
public final class ClosedLoop {
  public static final OperationMix ONE_KIND = new OperationMix(Map.of(OperationMix.Kind.GET, 1));

  private ClosedLoop() {}

  /// One operation of a logical client.
  @FunctionalInterface
  public interface Operation {
    /// Begins one on this key, a fresh random choice; completes with whether the answer was right.
    CompletableFuture<Boolean> begin(int client, int key);
  }

  public static LoadResult run(LoadPlan plan, Operation operation) throws InterruptedException {
    return run(plan, operation, System::nanoTime);
  }

  static LoadResult run(LoadPlan plan, Operation operation, LongSupplier clock)
      throws InterruptedException {
    AtomicReference<@Nullable String> first = new AtomicReference<>();
    MixReport report =
        MixedLoadRunner.run(
            new MixPlan(plan.clients(), ONE_KIND, plan.keys(), plan.duration(), plan.seed()),
            target(operation, first),
            _ -> {},
            clock);
    MixReport.Row all = report.rows().getLast();
    List<Double> micros = all.micros();
    return new LoadResult(
        all.count(),
        report.failures(),
        plan.duration().toNanos() / 1e9,
        micros.getFirst(),
        micros.get(2),
        micros.get(3),
        micros.getLast(),
        Optional.ofNullable(first.get()).or(() -> report.errors().keySet().stream().findFirst()));
  }

  /// Adapts an operation so that wrong answers count as errors.
  ///
  /// @param first receives the description of the first error
  public static MixedLoadRunner.Target target(
      Operation operation, AtomicReference<@Nullable String> first) {
    return (client, _, key) ->
        operation
            .begin(client, key)
            .handle(
                (isRight, failure) -> {
                  String error = error(isRight, failure);
                  if (!error.isEmpty()) {
                    first.compareAndSet(null, error);
                  }
                  return error.isEmpty() ? "" : "failed";
                });
  }

  private static String error(@Nullable Boolean isRight, @Nullable Throwable failure) {
    return failure != null
        ? failure.toString()
        : Boolean.TRUE.equals(isRight) ? "" : "a wrong answer";
  }

  /// A closed loop: each logical client has one operation under way, and begins the next when it
  /// ends.
  ///
  /// @param clients logical clients, so operations in flight
  /// @param keys how many keys there are, chosen from uniformly
  /// @param valueSize bytes a value, at least those of a key
  /// @param duration how long clients begin new operations
  /// @param seed the choice of keys
  /// @param perSecond the rate of an open loop, which replaces the closed loop; 0 for none
  public record LoadPlan(
      int clients, int keys, int valueSize, Duration duration, long seed, int perSecond) {
    public static final int KEY_SIZE = 16;

    public LoadPlan(int clients, int keys, int valueSize, Duration duration, long seed) {
      this(clients, keys, valueSize, duration, seed, 0);
    }

    public LoadPlan {
      require(clients > 0, "clients not positive: %d", clients);
      require(perSecond >= 0, "rate is negative: %d", perSecond);
      require(keys > 0, "keys not positive: %d", keys);
      require(valueSize >= KEY_SIZE, "value of %d bytes cannot hold its key", valueSize);
      require(duration.isPositive(), "duration not positive: %s", duration);
    }

    public LoadPlan lasting(Duration other) {
      return new LoadPlan(clients, keys, valueSize, other, seed, perSecond);
    }

    public LoadPlan seeded(long other) {
      return new LoadPlan(clients, keys, valueSize, duration, other, perSecond);
    }

    public LoadPlan withKeys(int other) {
      return new LoadPlan(clients, other, valueSize, duration, seed, perSecond);
    }

    public LoadPlan atRate(int other) {
      return new LoadPlan(clients, keys, valueSize, duration, seed, other);
    }
  }

  /// What a load saw.
  ///
  /// @param operations completed and right, within the time
  /// @param failures answered wrongly or not at all
  /// @param seconds of the load
  /// @param p50Micros half of the operations took at most this
  /// @param p99Micros 99 of 100 operations took at most this
  /// @param p999Micros the 99.9th percentile; NaN if the load generator does not report it
  /// @param maxMicros the longest took this
  /// @param firstFailure what the first failure said
  public record LoadResult(
      long operations,
      long failures,
      double seconds,
      double p50Micros,
      double p99Micros,
      double p999Micros,
      double maxMicros,
      Optional<String> firstFailure) {
    public double perSecond() {
      return operations / seconds;
    }
  }
}
