package dev.gamut.client.core.operation;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client's cached copy of the catalog. It is fetched on demand from one node at a time.
/// Waiters that arrive while a request is in flight share the next request.
public final class CatalogCache extends TimedTask {
  private static final int FORBIDDEN_COUNT_MAX = 3;

  private final OperationDispatcher dispatcher;
  private final ClientSiteSelector sites;
  private @Nullable CatalogView view;
  private Consumer<Catalog> catalogListener = unused -> {};

  /// The tasks that started waiting before the catalog request in flight was sent. Later tasks are
  /// in `nextWaiters`, because the response to that request may be too old for them.
  private List<CatalogWaiter> currentWaiters = new ArrayList<>();

  private List<CatalogWaiter> nextWaiters = new ArrayList<>();
  private boolean isFetching;
  private @Nullable PendingOperation request;
  private long versionWanted;
  private @Nullable RequestChannel preferredSource;

  /// The start of the current period in which connection attempts to all known nodes have been
  /// refused. The client stops waiting for its first catalog if this lasts too long.
  private long refusedSinceNanos;

  private int failures;

  /// The number of consecutive nodes that have denied this client access. One denial is not final,
  /// because a node that was unreachable may not know the client's user yet.
  private int forbidden;

  private String lastError = "";

  CatalogCache(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.sites = new ClientSiteSelector(dispatcher);
    this.refusedSinceNanos = dispatcher.now();
  }

  /// Sets the listener, which immediately receives the cached catalog, if any, and then each new
  /// one.
  public void setListener(Consumer<Catalog> listener) {
    catalogListener = listener;
    if (view != null) {
      listener.accept(view.catalog());
    }
  }

  @Nullable
  public CatalogView view() {
    return view;
  }

  /// Returns why the last refresh failed, for error messages.
  public String lastError() {
    return lastError;
  }

  /// Returns the error for a call that timed out while it waited for the catalog.
  public Reply.Failed unavailable() {
    Reply.Failed replaced = failureIfReplaced();
    if (replaced != null) {
      return replaced;
    }
    List<RequestChannel> sources = sources(dispatcher.now());
    return ClientErrorMessages.noCatalog(
        lastError,
        sources.stream().filter(RequestChannel::isOpen).map(RequestChannel::address).toList(),
        sources.stream().map(RequestChannel::address).toList());
  }

  /// Returns a failure if the attempts to connect to every known member have reached another
  /// cluster, or else null. One reused address is not enough while any member responds.
  Reply.@Nullable Failed failureIfReplaced() {
    CatalogView known = view;
    return known != null && known.members().stream().allMatch(RequestChannel::hasMetOtherCluster)
        ? ClientErrorMessages.clusterReplaced(known.catalog().cluster())
        : null;
  }

  /// Records a catalog version that is known to exist. Refreshes then continue until they obtain at
  /// least that version.
  public void wantVersion(long version) {
    versionWanted = Math.max(versionWanted, version);
  }

  /// Makes the next refresh query a node that is known to have a newer catalog, instead of the
  /// catalog leader, which may be distant or unreachable.
  void preferSource(RequestChannel node) {
    preferredSource = node;
  }

  public void await(CatalogWaiter waiter, long nowNanos) {
    if (isFetching && isUnsent(request)) {
      currentWaiters.add(waiter);
      return;
    }
    nextWaiters.add(waiter);
    if (!isFetching) {
      fetch(nowNanos);
    }
  }

  private static boolean isUnsent(@Nullable PendingOperation request) {
    OperationAttempt attempt = request == null ? null : request.latest;
    return attempt != null && attempt.isWaiting();
  }

  /// Fetches the catalog again when the backoff ends that follows a failure on every node.
  @Override
  public void fire(long nowNanos) {
    isFetching = false;
    fetch(nowNanos);
  }

  private void fetch(long nowNanos) {
    if (dispatcher.isClosed()) {
      return;
    }
    nextWaiters.removeIf(waiter -> !waiter.awaitsCatalog());
    currentWaiters.removeIf(waiter -> !waiter.awaitsCatalog());
    currentWaiters.addAll(nextWaiters);
    nextWaiters.clear();
    if (currentWaiters.isEmpty()) {
      return;
    }
    isFetching = true;
    RequestChannel first = preferredSource;
    preferredSource = null;
    if (first != null && first.isOpen()) {
      fetch(first, nowNanos);
      return;
    }
    List<RequestChannel> sources = sources(nowNanos);
    for (RequestChannel source : sources) {
      if (failures == 0 && source.isOpen() && source.isReachable(nowNanos)) {
        fetch(source, nowNanos);
        return;
      }
    }
    for (int i = 0; i < sources.size(); i++) {
      RequestChannel source = sources.get((failures + i) % sources.size());
      if (source.isUsable(nowNanos)) {
        fetch(source, nowNanos);
        return;
      }
    }
    scheduleRetry(nowNanos);
  }

  private void fetch(RequestChannel source, long nowNanos) {
    CatalogView known = view;
    long knownVersion = known == null ? -1 : known.catalog().version();
    long deadline =
        nowNanos
            + dispatcher.channels().withRoundTrips(dispatcher.config().attemptTimeoutNanos(), 2);
    request =
        dispatcher.sendToNode(
            source, new Operation.GetCatalog(knownVersion), deadline, this::answered);
  }

  /// Returns the nodes that can supply the catalog. The presumed catalog leader comes first,
  /// because it has the latest version.
  private List<RequestChannel> sources(long nowNanos) {
    Set<RequestChannel> sources = new LinkedHashSet<>();
    CatalogView known = view;
    if (known != null) {
      RequestChannel first = known.catalogRoute().choose(nowNanos);
      if (first != null) {
        sources.add(first);
      }
      sources.addAll(known.members());
    }
    dispatcher.config().seeds().forEach(seed -> sources.add(dispatcher.channels().at(seed)));
    return List.copyOf(sources);
  }

  private void answered(Reply reply) {
    PendingOperation answered = request;
    request = null;
    long now = dispatcher.now();
    if (reply instanceof Reply.Failed failed) {
      lastError = lastError(failed.failure(), answered);
      boolean isForbidden = failed.failure().reason() == Failure.Reason.FORBIDDEN;
      forbidden = isForbidden ? forbidden + 1 : 0;
      if (isForbidden && forbidden >= Math.min(FORBIDDEN_COUNT_MAX, sources(now).size())) {
        failWaiters(failed);
      } else if (view == null && shouldStopWaiting(now)) {
        failWaiters(unavailable());
      } else {
        failed(now);
        RequestChannel source = answered == null ? null : answered.node;
        if (source != null && !source.isOpen() && !source.isRefusing()) {
          probeAll(now);
        }
      }
      return;
    }
    if (reply instanceof Reply.Part(Result.CatalogResult(Bytes encoded))
        && !take(encoded)
        && isAsNewAsWanted()) {
      // An invalid catalog, or that of another cluster, does not confirm the cached one.
      failed(now);
      return;
    }
    if (view != null || !sites.isProbing()) {
      settle(now);
    }
  }

  /// Contacts all nodes concurrently, and redirects the request to the first that responds. Behind
  /// a network partition, dialing them in turn would take one timeout for each.
  private void probeAll(long nowNanos) {
    Operation.NodeRead probe =
        new Operation.GetCatalog(view == null ? -1 : view.catalog().version());
    long deadline = nowNanos + dispatcher.config().attemptTimeoutNanos();
    for (RequestChannel source : sources(nowNanos)) {
      if (isUnsent(request) && source.isUsable(nowNanos) && source.isReachable(nowNanos)) {
        dispatcher.sendToNode(
            source,
            probe,
            deadline,
            reply -> {
              if (reply instanceof Reply.Part && request != null && isUnsent(request)) {
                dispatcher.cancel(request);
                fetch(source, dispatcher.now());
              }
            });
      }
    }
  }

  /// Resumes the tasks that wait for the catalog, after a node has responded. If the catalog is
  /// still older than a version that is known to exist, queries another node instead.
  private void settle(long now) {
    if (!isAsNewAsWanted()) {
      lastError = view == null ? lastError : "the nodes that responded have an older catalog";
      failed(now);
      return;
    }
    failures = 0;
    isFetching = false;
    List<CatalogWaiter> ready = currentWaiters;
    currentWaiters = new ArrayList<>();
    for (CatalogWaiter waiter : ready) {
      if (waiter.awaitsCatalog()) {
        waiter.catalogRefreshed(now);
      }
    }
    if (!isFetching) {
      fetch(now);
    }
  }

  /// Returns whether a client that has never reached a node should fail its calls before their
  /// deadlines: all known nodes have refused connections for the configured time, or none of their
  /// host names can be resolved.
  private boolean shouldStopWaiting(long nowNanos) {
    List<RequestChannel> sources = sources(nowNanos);
    if (!sources.stream().allMatch(peer -> peer.isRefusing())) {
      refusedSinceNanos = nowNanos;
    }
    return nowNanos - refusedSinceNanos >= dispatcher.config().refusedNanosMax()
        || sources.stream().allMatch(peer -> peer.isUnknownHost());
  }

  private static String lastError(Failure failure, @Nullable PendingOperation request) {
    if (request == null || failure.reason() != Failure.Reason.UNAVAILABLE) {
      return failure.message();
    }
    RequestChannel node = request.node;
    return request.lastError.isEmpty() && node != null
        ? ClientErrorMessages.noResponse(node, node.isOpen())
        : request.lastError;
  }

  /// Fails the current waiters, because waiting longer would not help.
  private void failWaiters(Reply.Failed why) {
    isFetching = false;
    List<CatalogWaiter> refused = currentWaiters;
    currentWaiters = new ArrayList<>();
    for (CatalogWaiter waiter : refused) {
      if (waiter.awaitsCatalog()) {
        waiter.catalogRefused(why);
      }
    }
    if (!isFetching) {
      fetch(dispatcher.now());
    }
  }

  /// Handles a failed catalog request by querying the next node. Backs off each time that all nodes
  /// have been tried.
  private void failed(long nowNanos) {
    failures++;
    if (failures % sources(nowNanos).size() == 0) {
      scheduleRetry(nowNanos);
    } else {
      isFetching = false;
      fetch(nowNanos);
    }
  }

  private void scheduleRetry(long nowNanos) {
    dispatcher
        .queue()
        .set(this, nowNanos + 1 + dispatcher.channels().backoff().delayNanos(failures));
  }

  /// Installs a catalog from a response, if it is valid and newer than the cached one.
  ///
  /// @param encoded empty if the node has no newer catalog
  /// @return whether the response was usable, and the cached catalog has the required version
  public boolean take(Bytes encoded) {
    if (encoded.isEmpty()) {
      return isAsNewAsWanted();
    }
    Catalog catalog;
    try {
      catalog = Catalog.decode(encoded);
    } catch (MalformedException e) {
      lastError = "a node sent an invalid catalog: " + e.getMessage();
      return false;
    }
    if (catalog.members().isEmpty()) {
      lastError = "a node sent a catalog without members";
      return false;
    }
    if (view != null && isOtherCluster(catalog, view.catalog())) {
      lastError = "a node belongs to another cluster; if the cluster was recreated, reconnect";
      return false;
    }
    if (view == null || catalog.version() > view.catalog().version()) {
      install(catalog);
    }
    return isAsNewAsWanted();
  }

  private static boolean isOtherCluster(Catalog one, Catalog other) {
    return !one.cluster().equals(other.cluster())
        || (one.instance() != 0 && other.instance() != 0 && one.instance() != other.instance());
  }

  /// Installs a catalog. The first one is not used for routing until the client's site is known.
  private void install(Catalog catalog) {
    if (view == null && sites.isProbing()) {
      return;
    }
    if (view == null && sites.needsProbing(catalog)) {
      dispatcher.channels().follow(catalog, dispatcher.config().seeds());
      sites.find(
          catalog,
          () -> {
            activate(catalog);
            settle(dispatcher.now());
          });
    } else {
      activate(catalog);
    }
  }

  /// Periodically checks whether the client's site is still the nearest.
  void reconsiderSite(CatalogView current, long nowNanos) {
    if (sites.isDue(nowNanos)) {
      sites.find(
          current.catalog(),
          () -> {
            CatalogView known = view;
            if (known != null && !known.site().equals(sites.site(known.catalog()))) {
              activate(known.catalog());
            }
          });
    }
  }

  private void activate(Catalog catalog) {
    view = new CatalogView(catalog, dispatcher.channels(), sites.site(catalog), view);
    dispatcher.channels().follow(catalog, dispatcher.config().seeds());
    Set<String> addresses = new HashSet<>();
    catalog.members().stream().map(Member::address).forEach(addresses::add);
    dispatcher.channels().retain(addresses);
    catalogListener.accept(catalog);
  }

  /// Returns whether the cached catalog includes every change that this client knows of.
  public boolean isAsNewAsWanted() {
    return view != null && view.catalog().version() >= versionWanted;
  }
}
