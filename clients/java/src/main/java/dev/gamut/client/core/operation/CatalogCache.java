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

/// The catalog as this client last heard of it. It is asked for only when somebody needs a newer
/// one, from one node at a time, and everybody who asks meanwhile shares the next question.
public final class CatalogCache extends TimedTask {
  private static final int FORBIDDEN_COUNT_MAX = 3;

  private final OperationDispatcher dispatcher;
  private final SiteChoice sites;
  private @Nullable CatalogView view;
  private Consumer<Catalog> news = unused -> {};

  /// Those who asked before the question under way was sent, and those who asked since: its answer
  /// may be older than what the latter know.
  private List<CatalogWaiter> asked = new ArrayList<>();

  private List<CatalogWaiter> next = new ArrayList<>();
  private boolean isAsking;
  private @Nullable PendingOperation question;
  private long versionWanted;
  private @Nullable RequestChannel informed;

  /// Since when all nodes refuse connections.
  private long refusedSinceNanos;

  private int failures;

  /// How many nodes in a row did not take this client; one that was away may not know its user yet.
  private int forbidden;

  private String lastError = "";

  CatalogCache(OperationDispatcher dispatcher) {
    this.dispatcher = dispatcher;
    this.sites = new SiteChoice(dispatcher);
    this.refusedSinceNanos = dispatcher.now();
  }

  /// @param listener hears each catalog from now on, and the one that is there at once
  public void tell(Consumer<Catalog> listener) {
    news = listener;
    if (view != null) {
      listener.accept(view.catalog());
    }
  }

  @Nullable
  public CatalogView view() {
    return view;
  }

  /// Why there is no newer catalog, for messages.
  public String lastError() {
    return lastError;
  }

  /// The reply to who waited for a catalog in vain: how far it got.
  public Reply.Failed unavailable() {
    Reply.Failed replaced = failureIfReplaced();
    if (replaced != null) {
      return replaced;
    }
    List<RequestChannel> sources = sources(dispatcher.now());
    return ErrorMessages.noCatalog(
        lastError,
        sources.stream().filter(RequestChannel::isOpen).map(RequestChannel::address).toList(),
        sources.stream().map(RequestChannel::address).toList());
  }

  /// Returns a failure if the search for each member has led to another cluster, or else null. One
  /// reused address is not enough while any member responds.
  Reply.@Nullable Failed failureIfReplaced() {
    CatalogView known = view;
    return known != null && known.members().stream().allMatch(RequestChannel::hasMetOtherCluster)
        ? ErrorMessages.clusterReplaced(known.catalog().cluster())
        : null;
  }

  /// A change made this version: an older catalog is no news any more.
  public void wantVersion(long version) {
    versionWanted = Math.max(versionWanted, version);
  }

  /// Notes a node that has a newer catalog. The catalog leader may be distant or unreachable.
  void askFirst(RequestChannel node) {
    informed = node;
  }

  public void await(CatalogWaiter waiter, long nowNanos) {
    if (isAsking && isUnsent(question)) {
      asked.add(waiter);
      return;
    }
    next.add(waiter);
    if (!isAsking) {
      ask(nowNanos);
    }
  }

  private static boolean isUnsent(@Nullable PendingOperation question) {
    OperationAttempt attempt = question == null ? null : question.latest;
    return attempt != null && attempt.isWaiting();
  }

  /// The time to try again after all nodes had failed.
  @Override
  public void fire(long nowNanos) {
    isAsking = false;
    ask(nowNanos);
  }

  private void ask(long nowNanos) {
    if (dispatcher.isClosed()) {
      return;
    }
    next.removeIf(waiter -> !waiter.awaitsCatalog());
    asked.removeIf(waiter -> !waiter.awaitsCatalog());
    asked.addAll(next);
    next.clear();
    if (asked.isEmpty()) {
      return;
    }
    isAsking = true;
    RequestChannel first = informed;
    informed = null;
    if (first != null && first.isOpen()) {
      ask(first, nowNanos);
      return;
    }
    List<RequestChannel> sources = sources(nowNanos);
    for (RequestChannel source : sources) {
      if (failures == 0 && source.isOpen() && source.isInReach(nowNanos)) {
        ask(source, nowNanos);
        return;
      }
    }
    for (int i = 0; i < sources.size(); i++) {
      RequestChannel source = sources.get((failures + i) % sources.size());
      if (source.isUsable(nowNanos)) {
        ask(source, nowNanos);
        return;
      }
    }
    rest(nowNanos);
  }

  private void ask(RequestChannel source, long nowNanos) {
    CatalogView known = view;
    long knownVersion = known == null ? -1 : known.catalog().version();
    long deadline =
        nowNanos
            + dispatcher.channels().withRoundTrips(dispatcher.config().attemptTimeoutNanos(), 2);
    question =
        dispatcher.askNode(
            source, new Operation.GetCatalog(knownVersion), deadline, this::answered);
  }

  /// The catalog's own leader first, when it is known: it has heard of everything.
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
    PendingOperation answered = question;
    question = null;
    long now = dispatcher.now();
    if (reply instanceof Reply.Failed failed) {
      lastError = lastError(failed.failure(), answered);
      boolean isForbidden = failed.failure().reason() == Failure.Reason.FORBIDDEN;
      forbidden = isForbidden ? forbidden + 1 : 0;
      if (isForbidden && forbidden >= Math.min(FORBIDDEN_COUNT_MAX, sources(now).size())) {
        refuse(failed);
      } else if (view == null && isInVain(now)) {
        refuse(unavailable());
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

  /// Contacts all nodes concurrently, and redirects the question to the first that responds. Behind
  /// a network partition, dialing them in turn would take one timeout for each.
  private void probeAll(long nowNanos) {
    Operation.NodeRead probe =
        new Operation.GetCatalog(view == null ? -1 : view.catalog().version());
    long deadline = nowNanos + dispatcher.config().attemptTimeoutNanos();
    for (RequestChannel source : sources(nowNanos)) {
      if (isUnsent(question) && source.isUsable(nowNanos) && source.isInReach(nowNanos)) {
        dispatcher.askNode(
            source,
            probe,
            deadline,
            reply -> {
              if (reply instanceof Reply.Part && question != null && isUnsent(question)) {
                dispatcher.cancel(question);
                ask(source, dispatcher.now());
              }
            });
      }
    }
  }

  /// What can be heard from the node that was asked has been heard.
  private void settle(long now) {
    if (!isAsNewAsWanted()) {
      lastError = view == null ? lastError : "the nodes that responded have an older catalog";
      failed(now);
      return;
    }
    failures = 0;
    isAsking = false;
    List<CatalogWaiter> ready = asked;
    asked = new ArrayList<>();
    for (CatalogWaiter waiter : ready) {
      if (waiter.awaitsCatalog()) {
        waiter.catalogRefreshed(now);
      }
    }
    if (!isAsking) {
      ask(now);
    }
  }

  /// Whether it is not worth waiting for a node that was never reached.
  private boolean isInVain(long nowNanos) {
    List<RequestChannel> sources = sources(nowNanos);
    if (!sources.stream().allMatch(peer -> peer.isRefusing())) {
      refusedSinceNanos = nowNanos;
    }
    return nowNanos - refusedSinceNanos >= dispatcher.config().refusedNanosMax()
        || sources.stream().allMatch(peer -> peer.isUnknownHost());
  }

  private static String lastError(Failure failure, @Nullable PendingOperation question) {
    if (question == null || failure.reason() != Failure.Reason.UNAVAILABLE) {
      return failure.message();
    }
    RequestChannel node = question.node;
    return question.lastError.isEmpty() && node != null
        ? ErrorMessages.noAnswer(node, node.isOpen())
        : question.lastError;
  }

  /// Nobody will tell the catalog, however long one waits.
  private void refuse(Reply.Failed why) {
    isAsking = false;
    List<CatalogWaiter> refused = asked;
    asked = new ArrayList<>();
    for (CatalogWaiter waiter : refused) {
      if (waiter.awaitsCatalog()) {
        waiter.catalogRefused(why);
      }
    }
    if (!isAsking) {
      ask(dispatcher.now());
    }
  }

  /// Asks the next node at once, until each has had its turn.
  private void failed(long nowNanos) {
    failures++;
    if (failures % sources(nowNanos).size() == 0) {
      rest(nowNanos);
    } else {
      isAsking = false;
      ask(nowNanos);
    }
  }

  private void rest(long nowNanos) {
    dispatcher
        .queue()
        .set(this, nowNanos + 1 + dispatcher.channels().backoff().delayNanos(failures));
  }

  /// @param encoded empty when there is no newer one
  /// @return whether it could be used, and is as new as wanted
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

  /// Nothing is routed by the first one before it is known which site is near.
  private void install(Catalog catalog) {
    if (view == null && sites.isProbing()) {
      return;
    }
    if (view == null && sites.isToBeFound(catalog)) {
      dispatcher.channels().follow(catalog, dispatcher.config().seeds());
      sites.find(
          catalog,
          () -> {
            place(catalog);
            settle(dispatcher.now());
          });
    } else {
      place(catalog);
    }
  }

  /// Looks now and then whether the client's site is still the nearest.
  void reconsiderSite(CatalogView current, long nowNanos) {
    if (sites.isDue(nowNanos)) {
      sites.find(
          current.catalog(),
          () -> {
            CatalogView known = view;
            if (known != null && !known.site().equals(sites.site(known.catalog()))) {
              place(known.catalog());
            }
          });
    }
  }

  private void place(Catalog catalog) {
    view = new CatalogView(catalog, dispatcher.channels(), sites.site(catalog), view);
    dispatcher.channels().follow(catalog, dispatcher.config().seeds());
    Set<String> addresses = new HashSet<>();
    catalog.members().stream().map(Member::address).forEach(addresses::add);
    dispatcher.channels().retain(addresses);
    news.accept(catalog);
  }

  /// Whether it is as new as all changes that this client knows to be made.
  public boolean isAsNewAsWanted() {
    return view != null && view.catalog().version() >= versionWanted;
  }
}
