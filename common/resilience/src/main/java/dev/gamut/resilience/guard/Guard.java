package dev.gamut.resilience.guard;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Protects an application from failures of a service that it calls, with a deadline, a concurrency
/// limit (bulkhead), a circuit breaker and retries. Create one guard per service and reuse it,
/// because its state is shared across calls. Thread-safe.
///
/// ```java
/// Guard stock = Guard.of("stock");
///
/// HttpResponse<String> apples =
///     stock.idempotent().call(
///         attempt -> http.send(get("/apples", attempt.timeLeft()), BodyHandlers.ofString()));
/// ```
///
/// Every call has a deadline, and the number of concurrent calls is limited. When most calls fail,
/// the circuit breaker rejects further calls until a trial call succeeds. Idempotent calls are
/// retried with exponential backoff, within a retry budget. [GuardOptions] lists the defaults.
public final class Guard {
  private final GuardCore core;
  private final CallKind kind;

  /// A blocking call. It runs in the caller's thread unless it is hedged.
  @FunctionalInterface
  public interface Call<T extends @Nullable Object, X extends Exception> {
    T run(Attempt attempt) throws X, InterruptedException;
  }

  /// An asynchronous call.
  @FunctionalInterface
  public interface AsyncCall<T extends @Nullable Object> {
    CompletionStage<T> run(Attempt attempt) throws Exception;
  }

  private Guard(GuardCore core, CallKind kind) {
    this.core = core;
    this.kind = kind;
  }

  /// Creates a guard with the default options.
  ///
  /// @param service the name of the service, used in messages and metrics
  public static Guard of(String service) {
    return of(service, GuardOptions.defaults());
  }

  /// Creates a guard with the given options. Several guards can share the same options.
  public static Guard of(String service, GuardOptions options) {
    RandomSource random = () -> ThreadLocalRandom.current().nextLong();
    return of(service, options, new SystemGuardTimers(), random);
  }

  static Guard of(String service, GuardOptions options, GuardTimers timers, RandomSource random) {
    requireGiven(service, "service");
    requireGiven(options, "options");
    CallKind kind = new CallKind(options.deadlineNanos(), false, false);
    return new Guard(new GuardCore(service, options, timers, random), kind);
  }

  /// Returns a view of this guard that retries failed calls. Use it only for calls that the service
  /// can safely execute twice, such as reads.
  public Guard idempotent() {
    return new Guard(core, new CallKind(kind.deadlineNanos(), true, kind.hedged()));
  }

  /// Returns a view of this guard that hedges idempotent calls. When a call takes longer than the
  /// 95th percentile, a second attempt starts concurrently, and the first successful response is
  /// used. Hedged attempts consume the retry budget. Blocking calls run in their own virtual
  /// threads, which do not have the caller's thread-local variables.
  public Guard hedged() {
    return new Guard(core, new CallKind(kind.deadlineNanos(), true, true));
  }

  /// Returns a view of this guard with the given deadline per call, including retries. If the
  /// deadline is zero or negative, a call fails immediately, so you can pass the remaining time of
  /// an incoming request directly.
  public Guard within(Duration deadline) {
    long nanos = GuardOptions.nanos(requireGiven(deadline, "deadline"));
    return new Guard(core, new CallKind(nanos, kind.idempotent(), kind.hedged()));
  }

  /// Executes a call and returns its result. An exception from the call is rethrown after the last
  /// retry.
  ///
  /// @throws GuardException.NotPermittedException if the call is not made because the circuit
  ///   breaker is open or the concurrency limit is reached
  /// @throws GuardException.DeadlineExceededException if the deadline passes. The thread is then
  ///   interrupted, which stops interruptible operations such as [java.net.http.HttpClient#send]. A
  ///   call that ignores interrupts needs its own timeout, see [Attempt#timeLeft]
  /// @throws GuardException.InterruptedCallException if other code interrupts the thread
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    requireGiven(call, "call");
    return kind.hedged()
        ? new HedgedCall<>(core, kind, call).run()
        : new BlockingCall<>(core, kind, call).run();
  }

  /// Executes an asynchronous call. It fails like [#call], but always through the returned future.
  /// Canceling that future or reaching the deadline cancels the future that the call returned.
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(AsyncCall<T> call) {
    return new AsyncGuardCall<>(core, kind, requireGiven(call, "call")).start();
  }

  /// Returns the state of the circuit breaker and the counters of all calls so far.
  public GuardMetrics metrics() {
    return core.metrics();
  }

  /// Returns the name of the service.
  public String service() {
    return core.service();
  }

  /// Calls that wait for others to end.
  int waiting() {
    return core.bulkhead().waiting();
  }

  @Override
  public String toString() {
    return core.service() + ": " + core.metrics();
  }

  /// What the program says of a call before it is made.
  record CallKind(long deadlineNanos, boolean idempotent, boolean hedged) {
    CallKind {
      Invariant.require(idempotent || !hedged, "a hedged call must be idempotent");
    }
  }
}
