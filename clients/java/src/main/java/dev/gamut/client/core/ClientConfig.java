package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.model.Priority;
import dev.gamut.resilience.RetryBudget;
import java.util.List;
import java.util.function.Consumer;

/// The low-level configuration of a client. Sizes are in bytes.
///
/// @param seeds the `host:port` addresses of some nodes, of which one must respond
/// @param principal the user on whose behalf requests are sent; empty for none
/// @param attemptTimeoutNanos the time without a response after which an operation is also sent to
///   another replica. A lower value finds a new leader sooner, but causes more retries when nodes
///   are slow
/// @param clientLifetimeMillis the requested lifetime of a client ID, for which the cluster also
///   retains outcomes. Half of it is the maximum timeout of a write
/// @param backoff the delays between retries
/// @param limits the limits on pending requests
/// @param refusedNanosMax how long all nodes may refuse connections before a client that has never
///   connected fails its calls immediately. The default is unlimited, which suits applications that
///   can start before the cluster
/// @param retries the budget for retries after rejections and timeouts
/// @param site the site whose nodes are preferred, as its name or the address of one of its nodes;
///   empty for the site that responds fastest
/// @param priority the priority of requests. Overloaded nodes reject the lowest priority first
public record ClientConfig(
    List<String> seeds,
    String principal,
    long attemptTimeoutNanos,
    long clientLifetimeMillis,
    BackoffConfig backoff,
    LimitConfig limits,
    long refusedNanosMax,
    RetryBudget.Config retries,
    Priority priority,
    String site) {
  private static final long MILLI = 1_000_000;
  private static final long LIFETIME_MILLIS_MIN = 10_000;
  private static final long LIFETIME_MILLIS_MAX = 24 * 3_600_000L;

  /// Backoff with full jitter: retry `n` waits between 0 and `first * 2^n`, at most `max`.
  public record BackoffConfig(long firstNanos, long maxNanos) {
    public BackoffConfig {
      Invariant.require(
          0 < firstNanos && firstNanos <= maxNanos, "backoff from %d to %d", firstNanos, maxNanos);
    }
  }

  /// Limits in bytes.
  ///
  /// @param inFlightSizeMax the requests in flight to one node; further requests are queued
  /// @param pendingSizeMax all unfinished calls; further calls are rejected immediately
  public record LimitConfig(long inFlightSizeMax, long pendingSizeMax) {
    public LimitConfig {
      Invariant.require(
          0 < inFlightSizeMax && inFlightSizeMax <= pendingSizeMax,
          "%d bytes in flight of %d pending",
          inFlightSizeMax,
          pendingSizeMax);
    }
  }

  public ClientConfig {
    seeds = Invariant.requireAllGiven(seeds, "seeds");
    Invariant.requireGiven(principal, "principal");
    Invariant.requireGiven(backoff, "backoff");
    Invariant.requireGiven(limits, "limits");
    Invariant.requireGiven(retries, "retries");
    Invariant.requireGiven(priority, "priority");
    Invariant.requireGiven(site, "site");
    Invariant.require(!seeds.isEmpty(), "at least one node address is required%s", "");
    Invariant.require(attemptTimeoutNanos > 0, "attempt timeout %d", attemptTimeoutNanos);
    Invariant.require(
        LIFETIME_MILLIS_MIN <= clientLifetimeMillis && clientLifetimeMillis <= LIFETIME_MILLIS_MAX,
        "a client id of %d ms: the catalog grants %d to %d",
        clientLifetimeMillis,
        LIFETIME_MILLIS_MIN,
        LIFETIME_MILLIS_MAX);
    Invariant.require(
        clientLifetimeMillis * MILLI >= 4 * attemptTimeoutNanos,
        "a client id of %d ms outlives too few attempts",
        clientLifetimeMillis);
  }

  public ClientConfig(
      List<String> seeds,
      String principal,
      long attemptTimeoutNanos,
      long clientLifetimeMillis,
      BackoffConfig backoff,
      LimitConfig limits) {
    this(
        seeds,
        principal,
        attemptTimeoutNanos,
        clientLifetimeMillis,
        backoff,
        limits,
        Long.MAX_VALUE);
  }

  public ClientConfig(
      List<String> seeds,
      String principal,
      long attemptTimeoutNanos,
      long clientLifetimeMillis,
      BackoffConfig backoff,
      LimitConfig limits,
      long refusedNanosMax) {
    this(
        seeds,
        principal,
        attemptTimeoutNanos,
        clientLifetimeMillis,
        backoff,
        limits,
        refusedNanosMax,
        RetryBudget.Config.defaults(),
        Priority.INTERACTIVE,
        "");
  }

  public ClientConfig(
      List<String> seeds,
      String principal,
      long attemptTimeoutNanos,
      long clientLifetimeMillis,
      BackoffConfig backoff,
      LimitConfig limits,
      long refusedNanosMax,
      RetryBudget.Config retries,
      Priority priority) {
    this(
        seeds,
        principal,
        attemptTimeoutNanos,
        clientLifetimeMillis,
        backoff,
        limits,
        refusedNanosMax,
        retries,
        priority,
        "");
  }

  public static ClientConfig of(List<String> seeds) {
    return new ClientConfig(
        seeds,
        "",
        1000 * MILLI,
        600_000,
        new BackoffConfig(10 * MILLI, 1000 * MILLI),
        new LimitConfig(8 << 20, 256 << 20));
  }

  public ClientConfig withRetries(RetryBudget.Config retries) {
    return with(draft -> draft.retries = retries);
  }

  public ClientConfig withPriority(Priority priority) {
    return with(draft -> draft.priority = priority);
  }

  public ClientConfig withSite(String site) {
    return with(draft -> draft.site = site);
  }

  public ClientConfig withPrincipal(String principal) {
    return with(draft -> draft.principal = principal);
  }

  public ClientConfig withAttemptTimeoutNanos(long nanos) {
    return with(draft -> draft.attemptTimeoutNanos = nanos);
  }

  public ClientConfig withClientLifetimeMillis(long millis) {
    return with(draft -> draft.clientLifetimeMillis = millis);
  }

  public ClientConfig withLimits(LimitConfig limits) {
    return with(draft -> draft.limits = limits);
  }

  public ClientConfig withRefusedNanosMax(long nanos) {
    return with(draft -> draft.refusedNanosMax = nanos);
  }

  private ClientConfig with(Consumer<Draft> change) {
    Draft draft = new Draft(this);
    change.accept(draft);
    return new ClientConfig(
        seeds,
        draft.principal,
        draft.attemptTimeoutNanos,
        draft.clientLifetimeMillis,
        backoff,
        draft.limits,
        draft.refusedNanosMax,
        draft.retries,
        draft.priority,
        draft.site);
  }

  /// A mutable copy of the settings.
  private static final class Draft {
    private String principal;
    private long attemptTimeoutNanos;
    private long clientLifetimeMillis;
    private LimitConfig limits;
    private long refusedNanosMax;
    private RetryBudget.Config retries;
    private Priority priority;
    private String site;

    Draft(ClientConfig of) {
      principal = of.principal;
      attemptTimeoutNanos = of.attemptTimeoutNanos;
      clientLifetimeMillis = of.clientLifetimeMillis;
      limits = of.limits;
      refusedNanosMax = of.refusedNanosMax;
      retries = of.retries;
      priority = of.priority;
      site = of.site;
    }
  }

  /// Returns the maximum timeout of a call.
  public long timeoutNanosMax() {
    return clientLifetimeMillis * MILLI / 2;
  }
}
