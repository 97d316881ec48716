package dev.gamut.client;

import dev.gamut.base.Invariant;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.io.Credentials;
import dev.gamut.model.Priority;
import dev.gamut.rpc.RoundTripEstimate;
import dev.gamut.wire.ClientApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The connection settings and time limits of a client. Immutable and thread-safe.
///
/// ```java
/// ClientOptions options =
///     ClientOptions.of("db1:7400", "db2:7400").withDeadline(Duration.ofMillis(800));
/// Gamut gamut = Gamut.connect(options);
/// ```
public final class ClientOptions {
  static final Duration USUAL_DEADLINE = Duration.ofSeconds(5);

  private final ClientConfig config;
  private final ClientApi api;
  private final @Nullable Duration deadline;
  private final Watchers watchers;

  /// Null for connections that are not encrypted.
  private final @Nullable Credentials credentials;

  /// What looks at the program's calls.
  ///
  /// @param listener null for none
  private record Watchers(
      boolean hasLoopNotices, boolean hasStrictTransactions, @Nullable CallListener listener) {}

  private ClientOptions(
      ClientConfig config,
      ClientApi api,
      @Nullable Duration deadline,
      Watchers watchers,
      @Nullable Credentials credentials) {
    this.config = config;
    this.api = api;
    this.deadline = deadline;
    this.watchers = watchers;
    this.credentials = credentials;
  }

  private ClientOptions with(ClientConfig changed) {
    return new ClientOptions(changed, api, deadline, watchers, credentials);
  }

  /// Returns the default options for the given nodes. The default deadline is five seconds.
  ///
  /// The default deadline grows by 20 round trips between distant nodes. A call's deadline
  /// overrides that of its table handle, which overrides the client's. An unknown host fails
  /// immediately if there is no other address.
  ///
  /// @param addresses node addresses in the form `host:port`; one reachable node is sufficient
  public static ClientOptions of(String... addresses) {
    List<String> given =
        Invariant.requireAllGiven(
            Arrays.asList(Invariant.requireGiven(addresses, "addresses")), "addresses");
    return of(ClientConfig.of(given)).withLoopNotices(true);
  }

  static ClientOptions of(ClientConfig config) {
    return of(config, ClientApi.JAVA);
  }

  /// Returns options for Gamut's own tools and gateways, with loop notices disabled.
  ///
  /// @param api the API that the client serves, which nodes record in the usage data of tables
  public static ClientOptions of(ClientConfig config, ClientApi api) {
    Invariant.requireGiven(config, "config");
    Invariant.requireGiven(api, "api");
    return new ClientOptions(config, api, null, new Watchers(false, false, null), null);
  }

  /// Returns a copy of these options with the given default deadline: the time limit, including
  /// retries, of calls that specify none.
  ///
  /// @throws IllegalArgumentException if the deadline is not positive or exceeds [#longestDeadline]
  public ClientOptions withDeadline(Duration deadline) {
    requireTime(deadline, "deadline");
    Invariant.require(
        deadline.compareTo(longestDeadline()) <= 0,
        "the deadline %s exceeds the maximum of %s; raise it with" + " withLongestDeadline",
        deadline,
        longestDeadline());
    return new ClientOptions(config, api, deadline, watchers, credentials);
  }

  /// Returns a copy of these options with the given attempt timeout: how long the client waits for
  /// a response before it also tries another replica. The default is one second. A shorter timeout
  /// finds a new leader sooner but causes more retries when nodes are only slow.
  public ClientOptions withAttemptTimeout(Duration timeout) {
    requireTime(timeout, "timeout");
    return with(config.withAttemptTimeoutNanos(timeout.toNanos()));
  }

  /// Returns a copy of these options with the given maximum deadline for any call. The cluster
  /// retains the outcome of each write for twice this time.
  ///
  /// @param longest five seconds to twelve hours; the default is five minutes
  public ClientOptions withLongestDeadline(Duration longest) {
    requireTime(longest, "longest");
    return with(config.withClientLifetimeMillis(2 * longest.toMillis()));
  }

  /// Returns a copy of these options that makes calls fail immediately, instead of at their
  /// deadline, once no node has accepted a connection for the given time. This applies only to a
  /// client that has never reached a node. It is disabled by default, because an application may
  /// start before its cluster.
  public ClientOptions withGivingUpAfter(Duration refused) {
    requireTime(refused, "refused");
    return with(config.withRefusedNanosMax(refused.toNanos()));
  }

  /// Returns a copy of these options with the given memory limits.
  ///
  /// One table can use 80% of either limit.
  ///
  /// @param inFlight the maximum bytes of outstanding requests per node; further requests wait in
  ///   the client. The default is 8 MiB
  /// @param pending the maximum bytes of all unfinished calls; further calls fail with a
  ///   [GamutException.OverloadedException]. The default is 256 MiB
  public ClientOptions withLimits(long inFlight, long pending) {
    ClientConfig.LimitConfig limits = new ClientConfig.LimitConfig(inFlight, pending);
    return with(config.withLimits(limits));
  }

  /// Returns a copy of these options with the given priority for all calls. The default is
  /// [Priority#INTERACTIVE]. Overloaded nodes shed background work first and batch work next, so
  /// use a separate client for reports and imports.
  public ClientOptions withPriority(Priority priority) {
    return with(config.withPriority(priority));
  }

  /// Returns a copy of these options that specifies the client's site (region or data center). The
  /// client prefers that site's nodes: it reads and writes multi-leader tables there, and also uses
  /// them for other requests that any replica can serve. If no site is set, or the site has no
  /// nodes, the client uses the site with the lowest latency.
  ///
  /// @param site the site's name in the node configuration
  public ClientOptions inSite(String site) {
    return with(config.withSite(Invariant.requireGiven(site, "site")));
  }

  /// Returns a copy of these options that enables TLS and authenticates with the credentials in a
  /// directory. `gamut user create ann --save ann` creates such a directory: `ca.crt` contains the
  /// trusted certificate authorities, and `token` contains the user's token. Both files are read
  /// again for each new connection, and the client reconnects if a node rejects a token that has
  /// since been replaced in the directory.
  public ClientOptions withCredentials(Path folder) {
    Credentials found = Credentials.in(Invariant.requireGiven(folder, "folder").toString());
    return new ClientOptions(config, api, deadline, watchers, found);
  }

  /// Returns a copy of these options that enables TLS with the `ca.crt` in a directory and
  /// authenticates with the given token, for example one from an environment variable. See
  /// [#withCredentials(Path)].
  public ClientOptions withCredentials(Path folder, String token) {
    Credentials found =
        Credentials.in(Invariant.requireGiven(folder, "folder").toString())
            .withToken(Invariant.requireGiven(token, "token"));
    return new ClientOptions(config, api, deadline, watchers, found);
  }

  @Nullable Credentials credentials() {
    return credentials;
  }

  /// Returns a copy of these options with loop notices enabled (the default) or disabled. A loop
  /// notice is logged once for each code location that makes many sequential gets or puts that a
  /// batch could replace. See [Gamut#callLoops].
  ///
  /// A notice follows 30 such calls by one thread on one table, and has the measured time and an
  /// estimate for a batch. It goes to the `System.Logger` named `dev.gamut.client`, at level INFO.
  /// Ignore it if the calls depend on each other.
  public ClientOptions withLoopNotices(boolean wanted) {
    Watchers changed = new Watchers(wanted, watchers.hasStrictTransactions, watchers.listener);
    return new ClientOptions(config, api, deadline, changed, credentials);
  }

  boolean hasLoopNotices() {
    return watchers.hasLoopNotices;
  }

  /// Returns a copy of these options with strict transactions enabled or disabled (the default).
  ///
  /// A transaction function bypasses its transaction if it reads or writes items through a table
  /// handle of the same client, or starts another transaction. By default, the client logs a
  /// warning once for each such code location. In strict mode, the call throws an
  /// [IllegalStateException] and sends nothing, even if it is asynchronous. Calls on other threads
  /// are not checked.
  public ClientOptions withStrictTransactions(boolean isStrict) {
    Watchers changed = new Watchers(watchers.hasLoopNotices, isStrict, watchers.listener);
    return new ClientOptions(config, api, deadline, changed, credentials);
  }

  boolean hasStrictTransactions() {
    return watchers.hasStrictTransactions;
  }

  /// Returns a copy of these options with a listener that observes every call, such as the tracer
  /// in `gamut-opentelemetry`. By default, there is no listener and no overhead.
  public ClientOptions withCallListener(CallListener listener) {
    Invariant.requireGiven(listener, "listener");
    Watchers changed =
        new Watchers(watchers.hasLoopNotices, watchers.hasStrictTransactions, listener);
    return new ClientOptions(config, api, deadline, changed, credentials);
  }

  /// Returns the listener that was set with [#withCallListener], if any.
  public Optional<CallListener> callListener() {
    return Optional.ofNullable(watchers.listener);
  }

  @Nullable ObservedCalls observedCalls() {
    return watchers.listener == null ? null : new ObservedCalls(watchers.listener);
  }

  /// Returns the deadline of calls that specify none.
  public Duration deadline() {
    return deadline(0);
  }

  /// Returns the configured deadline, or else the default for nodes at the given distance.
  Duration deadline(long roundTripNanos) {
    if (deadline != null || roundTripNanos == 0) {
      return deadline == null ? USUAL_DEADLINE : deadline;
    }
    long nanos = USUAL_DEADLINE.toNanos() + RoundTripEstimate.PER_DEFAULT_TIMEOUT * roundTripNanos;
    return Duration.ofNanos(Math.min(nanos, config.timeoutNanosMax()));
  }

  /// Returns the maximum deadline that a call can specify.
  public Duration longestDeadline() {
    return Duration.ofNanos(config.timeoutNanosMax());
  }

  ClientApi api() {
    return api;
  }

  ClientConfig config() {
    return config;
  }

  static void requireTime(Duration time, String name) {
    Invariant.requireGiven(time, name);
    Invariant.require(time.isPositive(), "%s must be positive: %s", name, time);
  }

  @Override
  public String toString() {
    return config.seeds() + " within " + deadline();
  }
}
