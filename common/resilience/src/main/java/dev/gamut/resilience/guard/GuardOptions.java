package dev.gamut.resilience.guard;

import static dev.gamut.base.Invariant.require;
import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.resilience.CircuitBreaker;
import dev.gamut.resilience.RetryBudget;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The configuration of a [Guard]. Immutable: each `with` method returns a modified copy and
/// documents its default.
///
/// ```java
/// GuardOptions options =
///     GuardOptions.defaults().withDeadline(Duration.ofMillis(800)).withConcurrency(20);
/// ```
public final class GuardOptions {
  private static final GuardOptions DEFAULTS = new GuardOptions();

  // Each is set before anybody else sees the object, and never again.
  private long deadlineNanos = 5_000_000_000L;
  private long slowNanos = Long.MAX_VALUE;
  private int concurrencyMax = 100;
  private long waitNanos;
  private int attemptsMax = 3;
  private long pauseNanos = 100_000_000;
  private long pauseNanosMax = 1_000_000_000;
  private RetryBudget.Config budget = RetryBudget.Config.defaults();
  private CircuitBreaker.Config breaker = CircuitBreaker.Config.defaults();
  private GuardFailureClassifier failures = GuardFailureClassifier.defaults();
  private Consumer<? super StateChange> listener = unused -> {};

  private GuardOptions() {}

  private GuardOptions(GuardOptions from) {
    deadlineNanos = from.deadlineNanos;
    slowNanos = from.slowNanos;
    concurrencyMax = from.concurrencyMax;
    waitNanos = from.waitNanos;
    attemptsMax = from.attemptsMax;
    pauseNanos = from.pauseNanos;
    pauseNanosMax = from.pauseNanosMax;
    budget = from.budget;
    breaker = from.breaker;
    failures = from.failures;
    listener = from.listener;
  }

  /// Returns the default options.
  public static GuardOptions defaults() {
    return DEFAULTS;
  }

  private GuardOptions with(Consumer<GuardOptions> change) {
    GuardOptions changed = new GuardOptions(this);
    change.accept(changed);
    return changed;
  }

  /// Sets the maximum duration of a call, including waits and retries. [Guard#within] overrides it.
  /// The default is 5 seconds.
  public GuardOptions withDeadline(Duration deadline) {
    long nanos = positive(deadline, "deadline");
    return with(it -> it.deadlineNanos = nanos);
  }

  /// Sets the latency above which the circuit breaker counts a response as a failure. By default,
  /// no response within the deadline counts as slow.
  public GuardOptions withSlowAfter(Duration slow) {
    long nanos = positive(slow, "slow");
    return with(it -> it.slowNanos = nanos);
  }

  /// Sets the maximum number of concurrent calls, so that a slow service cannot exhaust the
  /// application's threads and connections. Further calls are rejected immediately. The default is
  /// 100.
  public GuardOptions withConcurrency(int max) {
    return withConcurrency(max, Duration.ZERO);
  }

  /// Sets the maximum number of concurrent calls, and how long a blocking call waits for a free
  /// slot before it is rejected. Asynchronous calls never wait.
  public GuardOptions withConcurrency(int max, Duration wait) {
    require(max > 0, "the concurrency limit must be positive, not %d", max);
    long nanos = nanos(requireGiven(wait, "wait"));
    return with(
        it -> {
          it.concurrencyMax = max;
          it.waitNanos = nanos;
        });
  }

  /// Sets the maximum number of attempts of an idempotent call, including the first. The default is
  /// 3. Retries stop earlier if the next attempt would start after the deadline, the circuit
  /// breaker opens, or the retry budget is exhausted.
  public GuardOptions withAttempts(int max) {
    require(max > 0, "the number of attempts must be positive, not %d", max);
    return with(it -> it.attemptsMax = max);
  }

  /// Sets the exponential backoff. The delay before a retry is random, with an upper bound that
  /// starts at `first` and doubles with each retry up to `longest`. The defaults are 100 ms and 1
  /// second. A longer delay in the `Retry-After` header of an HTTP response, in seconds or as a
  /// date, takes precedence.
  public GuardOptions withBackoff(Duration first, Duration longest) {
    long firstNanos = positive(first, "first");
    long longestNanos = positive(longest, "longest");
    require(
        firstNanos <= longestNanos,
        "the initial backoff %s exceeds the maximum backoff %s",
        first,
        longest);
    return with(
        it -> {
          it.pauseNanos = firstNanos;
          it.pauseNanosMax = longestNanos;
        });
  }

  /// Sets the retry budget, which limits the load that the retries of all calls add to the service.
  ///
  /// @param perCall the retries allowed per call; 0.1 by default
  /// @param perSecond the additional retries allowed per second, for applications that call rarely;
  ///   3 by default
  public GuardOptions withRetryBudget(double perCall, double perSecond) {
    RetryBudget.Config changed =
        new RetryBudget.Config(perCall, perSecond, RetryBudget.Config.defaults().savedMax());
    return with(it -> it.budget = changed);
  }

  /// Sets when the circuit breaker opens. By default, it opens when half of at least 20 attempts
  /// within 10 seconds have failed.
  ///
  /// @param share the fraction of attempts in the window that must fail; above 0 and at most 1
  /// @param attemptsMin the minimum number of attempts in the window before the breaker can open
  public GuardOptions withBreaker(double share, int attemptsMin, Duration window) {
    long nanos = positive(window, "window");
    return with(
        it ->
            it.breaker =
                new CircuitBreaker.Config(
                    nanos,
                    attemptsMin,
                    share,
                    it.breaker.slowNanos(),
                    it.breaker.pauseMinNanos(),
                    it.breaker.pauseMaxNanos()));
  }

  /// Sets how long the circuit breaker stays open before it permits a trial call. The time starts
  /// at `first` and doubles after each failed trial up to `longest`; random jitter shortens it by
  /// up to half. The defaults are 1 second and 30 seconds.
  public GuardOptions withBreakerPause(Duration first, Duration longest) {
    long firstNanos = positive(first, "first");
    long longestNanos = positive(longest, "longest");
    return with(
        it ->
            it.breaker =
                new CircuitBreaker.Config(
                    it.breaker.windowNanos(),
                    it.breaker.callsMin(),
                    it.breaker.badShare(),
                    it.breaker.slowNanos(),
                    firstNanos,
                    longestNanos));
  }

  /// Adds a rule that classifies results or exceptions of a type as failures of the service. Only
  /// failures open the circuit breaker and are retried. Anything else is a normal response: a
  /// rejected order, for example, does not mean that the service is unhealthy. If several rules
  /// match, the one added last decides.
  ///
  /// By default, the following are failures:
  ///
  /// - an [java.io.IOException], except for a file that was not found, or a
  ///   [java.util.concurrent.TimeoutException], also as the cause of another exception;
  /// - a [java.net.http.HttpResponse] with status 408, 429, or 500 and above.
  ///
  /// ```java
  /// options.withFailureIf(OrdersDownException.class, _ -> true)
  ///     .withFailureIf(HttpResponse.class, response -> response.statusCode() == 503);
  /// ```
  public <T> GuardOptions withFailureIf(Class<T> type, Predicate<? super T> test) {
    requireGiven(type, "type");
    requireGiven(test, "test");
    return with(it -> it.failures = it.failures.and(type, test));
  }

  /// Sets the listener for state changes of the circuit breaker, replacing any previous listener.
  /// It is notified in order, on the thread whose call caused the change, so it should return
  /// quickly.
  public GuardOptions withListener(Consumer<? super StateChange> listener) {
    requireGiven(listener, "listener");
    return with(it -> it.listener = listener);
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  long slowNanos() {
    return slowNanos;
  }

  int concurrencyMax() {
    return concurrencyMax;
  }

  long waitNanos() {
    return waitNanos;
  }

  int attemptsMax() {
    return attemptsMax;
  }

  long pauseNanos() {
    return pauseNanos;
  }

  long pauseNanosMax() {
    return pauseNanosMax;
  }

  RetryBudget.Config budget() {
    return budget;
  }

  CircuitBreaker.Config breaker() {
    return breaker.withSlowNanos(slowNanos);
  }

  GuardFailureClassifier failures() {
    return failures;
  }

  Consumer<? super StateChange> listener() {
    return listener;
  }

  /// As nanoseconds, of which a long has 292 years; half of that can be added to any time.
  static long nanos(Duration duration) {
    return Math.min(Long.MAX_VALUE / 2, TimeUnit.NANOSECONDS.convert(duration));
  }

  private static long positive(Duration duration, String name) {
    requireGiven(duration, name);
    require(duration.isPositive(), "%s must be positive, not %s", name, duration);
    return nanos(duration);
  }
}
