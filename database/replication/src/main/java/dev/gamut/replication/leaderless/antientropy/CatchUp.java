package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.message.FullSyncFilter;
import dev.gamut.replication.leaderless.message.FullSyncPosition;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Transfers the writes that a replica has been missing for some time.
///
///     fetch       request the keys of the missing dots from a peer's dot log
///     full sync   if no dot log has them, scan a peer's items in key order ([FullSync]), and
///                 copy those that may differ ([FullSyncFilter])
///
/// The next page is requested only when the previous one is applied, and the dots of a full sync
/// are added to the frontier only at its end. Memory use therefore depends neither on the size of
/// the partition nor on the speed of the store. During a full sync, the replica also fetches the
/// new writes that it misses, because the dot logs may drop them before the sync ends. From a
/// replica in another site, each origin is fetched by a separate request. A distant source sends
/// a *window* of several pages in one response.
public final class CatchUp {
  /// The number of request timeouts without progress after which a full sync yields to other
  /// transfers.
  private static final int STALLED_TIMEOUTS_MAX = 30;

  private static final RarePath SUSPEND = new RarePath("leaderless.sync-suspension");
  private static final RarePath INTERRUPT = new RarePath("leaderless.sync-interruption");
  private static final RarePath FULL_SYNC = new RarePath("leaderless.full-sync");
  private static final RarePath UNFILTERED = new RarePath("leaderless.sync-unfiltered");

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final Map<NodeId, AntiEntropyPeerState> peers;
  private final AntiEntropyRequests requests;
  private final UnlistedDotScan unlistedScan;
  private final CollectedDeleteGuard deleteGuard;
  private @Nullable FullSync sync;

  /// The position of an interrupted full sync, until the next exchange resumes it.
  private @Nullable FullSyncPosition interrupted;

  /// The position of a full sync that had no source. A later sync may continue from it.
  private @Nullable FullSyncPosition suspended;

  /// During a full sync, the dots that peers had reported by the previous exchange.
  private Frontier reported = Frontier.EMPTY;

  /// Rotates the fetches during a full sync among the peers.
  private int fetchCount;

  private int pageBytesMax;
  private int windowBytesMax;
  private long receivedBytes;
  private @Nullable NodeId latestSource;

  CatchUp(
      LeaderlessState state,
      Map<NodeId, AntiEntropyPeerState> peers,
      CollectedDeleteGuard deleteGuard) {
    this.state = state;
    this.deleteGuard = deleteGuard;
    this.replicaSet = state.start().replicaSet();
    this.peers = peers;
    this.requests = new AntiEntropyRequests(state);
    this.unlistedScan = new UnlistedDotScan(state, peers);
    this.pageBytesMax = state.start().config().fetchBytesMax();
    this.windowBytesMax = pageBytesMax;
  }

  void restore(@Nullable FullSyncPosition position) {
    interrupted = position;
  }

  /// Drops the requests of the previous epoch. A full sync keeps its position.
  void reconfigure() {
    requests.clear();
    if (sync != null) {
      interrupted = sync.resumableAt(sync.position().next());
      sync = null;
    }
  }

  boolean isBusy() {
    return !requests.isEmpty() || sync != null;
  }

  /// Returns whether a full sync is in progress, or a peer has more than `count` missing writes.
  public boolean isBehindBy(long count) {
    return sync != null
        || interrupted != null
        || peers.values().stream().anyMatch(peer -> peer.missingThere().dotCount() > count);
  }

  /// Limits the size of the responses that are requested from now on.
  public void limitPages(int bytesMax) {
    pageBytesMax = state.start().config().page(bytesMax);
    windowBytesMax = state.start().config().window(bytesMax);
  }

  /// Returns the approximate size of all items that were accepted since the replica started.
  public long receivedBytes() {
    return receivedBytes;
  }

  /// Returns the peer that sent the latest items, or null if none has.
  public @Nullable NodeId latestSource() {
    return latestSource;
  }

  public UnlistedDotScan unlistedScan() {
    return unlistedScan;
  }

  void scanIfDue(Frontier seen, Frontier unlisted) {
    if (sync == null) {
      unlistedScan.beginIfDue(seen, unlisted);
    }
  }

  /// Continues the full sync, if there is one, or starts a transfer.
  void beginIfDue(Frontier seen, long lackedNanos) {
    requests.expire();
    if (interrupted != null) {
      sync = new FullSync(interrupted, state.nowNanos());
      interrupted = null;
    }
    if (sync != null && sync.scan == null && !requests.hasPage()) {
      resume(sync, seen);
    }
    if (sync != null) {
      fetchNewWrites(seen.join(sync.position().target()));
    } else if (requests.isEmpty()) {
      begin(seen, lackedNanos);
    }
  }

  /// Requests the next page after an interruption, or suspends a sync that has no source.
  private void resume(FullSync current, Frontier seen) {
    long stalledNanos = state.nowNanos() - current.advancedNanos();
    if (seen.coversAll(current.position().target())) {
      sync = null;
      return;
    }
    if (stalledNanos >= STALLED_TIMEOUTS_MAX * requests.timeoutNanos() || SUSPEND.isTaken()) {
      suspend(current);
      return;
    }
    NodeId source = current.chooseSource(peers, seen, state.unresponsive());
    if (source != null) {
      DefensiveBranch.FULL_SYNC_RESUMED.taken();
      requestPage(source, current, pageBytesMax, seen);
    } else if (replicaSet.sourceReplicas().stream().allMatch(this::hasReported)) {
      suspend(current);
    }
  }

  private void suspend(FullSync current) {
    FullSyncPosition position = current.resumableAt(current.position().next());
    suspended = position == null ? suspended : position;
    sync = null;
  }

  private void beginFullSync(NodeId source, AntiEntropyPeerState peer, Frontier seen) {
    DefensiveBranch.FULL_SYNC_STARTED.taken();
    FullSyncPosition start = new FullSyncPosition(peer.seen(), Bytes.EMPTY);
    if (suspended != null && FullSync.canContinue(suspended, peer, seen)) {
      start = FullSync.continuedBy(suspended, peer);
      suspended = null;
    }
    sync = new FullSync(source, peer.replica, start, state.nowNanos());
    requestPage(source, sync, pageBytesMax, seen);
  }

  private boolean hasReported(NodeId replica) {
    AntiEntropyPeerState peer = peers.get(replica);
    return peer == null || peer.isResponsive();
  }

  /// @param covered the dots that are seen, or will be at the end of the full sync
  private void fetchNewWrites(Frontier covered) {
    Frontier missing = reported.minus(covered);
    List<NodeId> holders = new ArrayList<>();
    reported = Frontier.EMPTY;
    peers.forEach(
        (node, peer) -> {
          reported = reported.join(peer.seen());
          if (!state.unresponsive().isAway(node)
              && missing.intersects(peer.seen())
              && !mayUndoDeletes(peer)) {
            holders.add(node);
          }
        });
    if (!holders.isEmpty() && !requests.hasFetch()) {
      fetch(holders.get(Math.floorMod(fetchCount++, holders.size())), missing, pageBytesMax);
    }
  }

  /// Starts a transfer from the best peer whose writes have been missing for `lackedNanos`. It
  /// prefers a responsive peer, then one whose dot log has the keys, then the one with most writes.
  private void begin(Frontier seen, long lackedNanos) {
    NodeId best = null;
    AntiEntropyPeerState of = null;
    for (Map.Entry<NodeId, AntiEntropyPeerState> entry : peers.entrySet()) {
      AntiEntropyPeerState peer = entry.getValue();
      if (peer.isLackedFor(lackedNanos, state.now())
          && !mayUndoDeletes(peer)
          && mayBeAsked(peer, seen)
          && (of == null || compare(entry.getKey(), peer, best, of, seen) > 0)) {
        best = entry.getKey();
        of = peer;
      }
    }
    if (best == null || of == null) {
      return;
    }
    if (of.isForgotten() || (of.replica && FULL_SYNC.isTaken())) {
      if (!unlistedScan.isRunning()) {
        beginFullSync(best, of, seen);
      }
    } else {
      Frontier missing = of.missingThere().minus(seen);
      if (!replicaSet.isFar(best)) {
        fetch(best, missing, pageBytesMax);
        return;
      }
      for (int i = 0; i < missing.originCount(); i++) {
        long origin = missing.origin(i);
        fetch(best, missing.meet(Frontier.ofRange(origin, 1, missing.last(origin))), pageBytesMax);
      }
    }
  }

  private boolean mayUndoDeletes(AntiEntropyPeerState peer) {
    return !peer.replica && deleteGuard.mayLackDeletes();
  }

  /// Returns whether a peer may be the source of a transfer. A handoff node or leaving replica
  /// discards writes that every replica has, although its frontier still includes them. Each
  /// complete replica's first frontier update includes those writes. A full sync from such a node
  /// is therefore allowed only once this replica has them, to obtain the writes that no replica
  /// has.
  private boolean mayBeAsked(AntiEntropyPeerState peer, Frontier seen) {
    if (peer.replica || !peer.isForgotten()) {
      return true;
    }
    List<AntiEntropyPeerState> sourceReplicas =
        replicaSet.sourceReplicas().stream().map(peers::get).filter(Objects::nonNull).toList();
    List<AntiEntropyPeerState> heard =
        sourceReplicas.stream().filter(AntiEntropyPeerState::isResponsive).toList();
    return heard.isEmpty()
        ? sourceReplicas.isEmpty()
        : heard.stream().allMatch(replica -> seen.coversAll(replica.first()));
  }

  private int compare(
      NodeId one,
      AntiEntropyPeerState of,
      @Nullable NodeId other,
      AntiEntropyPeerState than,
      Frontier seen) {
    int present =
        Boolean.compare(
            other != null && state.unresponsive().isAway(other), state.unresponsive().isAway(one));
    int knowing = Boolean.compare(than.isForgotten(), of.isForgotten());
    if (present != 0 || knowing != 0) {
      return present != 0 ? present : knowing;
    }
    if (of.isForgotten() && of.replica && than.replica) {
      // A full sync copies all that its source has by now, not only the overdue writes.
      return Long.compare(of.seen().minus(seen).dotCount(), than.seen().minus(seen).dotCount());
    }
    int more = Long.compare(of.missingThere().dotCount(), than.missingThere().dotCount());
    // A full sync from a handoff node copies only the writes stored there, not the partition.
    return more == 0 && of.isForgotten() ? Boolean.compare(than.replica, of.replica) : more;
  }

  private void fetch(NodeId from, Frontier wanted, int bytesMax) {
    if (!wanted.isEmpty()) {
      long id = requests.add(from, wanted);
      state.send(from, new LeaderlessMessage.Fetch(id, wanted, bytesMax));
    }
  }

  private void requestPage(NodeId source, FullSync current, int bytesMax, Frontier seen) {
    Bytes from = current.position().next();
    FullSyncFilter filter =
        canFilter(seen) && !UNFILTERED.isTaken() ? current.filter : FullSyncFilter.ALL;
    if (filter != null && filter.reaches(from)) {
      long id = requests.add(source, Frontier.EMPTY);
      state.send(
          source, new LeaderlessMessage.FullSyncRequest(id, from, bytesMax, filter.from(from)));
      return;
    }
    LeaderlessContinuation.Walk purpose =
        new LeaderlessContinuation.Walk(replicaSet.self(), state.nextId());
    current.scan = new FullSync.Scan(purpose.id(), seen, source, bytesMax);
    state.add(
        new LeaderlessEffect.ReadAll(
            from, pageBytesMax, windowBytesMax, FullSyncFilter.of(seen), purpose));
  }

  /// Returns whether a full sync may skip items by a `FullSyncFilter`. A new replica must not,
  /// because it can lack deletes whose tombstones are collected, so that no item names them.
  private boolean canFilter(Frontier seen) {
    return state.isUpgraded()
        && !seen.isEmpty()
        && replicaSet.completeReplicas().contains(replicaSet.self());
  }

  /// Continues with the result of a scan of this replica's own items.
  public void ownItemsRead(
      long id, List<TransferredItem> items, @Nullable Bytes next, Frontier seen) {
    if (id == UnlistedDotScan.READ_ID) {
      unlistedScan.pageRead(items, next, seen);
    } else if (sync != null && sync.scan != null && sync.scan.id() == id) {
      FullSync.Scan scan = sync.scan;
      List<Bytes> keys = items.stream().map(TransferredItem::encodedKey).toList();
      sync.filter = new FullSyncFilter(scan.seen(), new TreeSet<>(keys), next);
      sync.scan = null;
      requestPage(scan.source(), sync, scan.bytesMax(), seen);
    }
  }

  /// Logs the items of a fetch response. The next fetch starts once they are applied.
  ///
  /// @param believed those of the items whose timestamps are acceptable now
  public void fetched(
      NodeId from, LeaderlessMessage.Fetched fetched, List<TransferredItem> believed) {
    if (!requests.isAwaited(from, fetched.id())) {
      return;
    }
    AntiEntropyPeerState peer = peers.get(from);
    if (fetched.items().isEmpty() && peer != null) {
      // The peer cannot find the keys. The next exchange fetches from another peer if possible.
      AntiEntropyRequests.Request request = requests.remove(fetched.id());
      if (request != null && request.wanted().intersects(peer.missingThere())) {
        peer.forgot();
      }
    } else if (!believed.isEmpty()) {
      accept(from, fetched.id(), believed);
      logPages(
          believed,
          (page, _) -> state.frontierLimit().fetched(page),
          new LeaderlessContinuation.Fetched(fetched.id()));
    }
  }

  private void accept(NodeId from, long id, List<TransferredItem> items) {
    requests.received(id);
    latestSource = from;
    receivedBytes += items.stream().mapToLong(TransferredItem::sizeBytes).sum();
  }

  public void merged(long id, Frontier seen) {
    AntiEntropyRequests.Request answered = requests.remove(id);
    AntiEntropyPeerState peer = answered == null ? null : peers.get(answered.peer());
    if (answered == null || peer == null) {
      return;
    }
    if (answered.isPage()) {
      peers.values().forEach(AntiEntropyPeerState::retryFetch);
    }
    boolean isPart = sync != null || replicaSet.isFar(answered.peer());
    Frontier left = (isPart ? answered.wanted() : peer.missingThere()).minus(seen);
    peer.compare(seen, state.now());
    int shareBytes = Math.max(pageBytesMax, windowBytesMax / (requests.count() + 1));
    fetch(answered.peer(), left, answered.isLatencyBound() ? shareBytes : pageBytesMax);
  }

  /// Logs a page of a full sync. The page is ignored unless all of its items are acceptable,
  /// because at the end this replica claims to have seen everything that the source had.
  public void fullSyncPage(
      NodeId from,
      LeaderlessMessage.FullSyncResponse page,
      List<TransferredItem> believed,
      Frontier seen) {
    FullSync current = sync;
    if (!requests.isAwaited(from, page.id())
        || current == null
        || believed.size() < page.items().size()) {
      return;
    }
    accept(from, page.id(), believed);
    if (believed.isEmpty()) {
      proceed(page.id(), page.next(), seen);
    } else {
      logPages(
          believed,
          (items, next) ->
              partialMerge(items, current.resumableAt(next == null ? page.next() : next)),
          new LeaderlessContinuation.Walked(page.id(), page.next()));
    }
  }

  private interface PageRecord {
    /// @param next the first key of the following page, or null for the last page of a window
    LeaderlessLogRecord of(List<TransferredItem> page, @Nullable Bytes next);
  }

  /// Logs one record per page, because a whole window can exceed the size limit of a record.
  private void logPages(
      List<TransferredItem> window, PageRecord record, LeaderlessContinuation then) {
    List<TransferredItem> page = new ArrayList<>();
    long bytes = 0;
    for (TransferredItem item : window) {
      if (bytes >= state.start().config().fetchBytesMax()) {
        state.add(
            new LeaderlessEffect.Log(
                record.of(page, item.encodedKey()), new LeaderlessContinuation.Housekeeping()));
        page = new ArrayList<>();
        bytes = 0;
      }
      page.add(item);
      bytes += item.sizeBytes();
    }
    state.add(new LeaderlessEffect.Log(record.of(page, null), then));
  }

  private static LeaderlessLogRecord partialMerge(
      List<TransferredItem> items, @Nullable FullSyncPosition end) {
    Frontier listed =
        Defect.LIST_DOTS_OF_FULL_SYNC.isPlanted() ? TransferredItem.dotsOf(items) : Frontier.EMPTY;
    return new LeaderlessLogRecord.PartialMerge(items, listed, end);
  }

  /// Requests the next page of the full sync, or ends the sync, once a page is durable and applied.
  public void proceed(long id, @Nullable Bytes next, Frontier seen) {
    FullSync current = sync;
    if (!requests.contains(id) || current == null) {
      return;
    }
    if (next != null && !Defect.END_WALK_EARLY.isPlanted()) {
      current.advance(next, state.nowNanos());
      AntiEntropyRequests.Request answered = Objects.requireNonNull(requests.remove(id));
      int bytesMax = answered.isLatencyBound() ? windowBytesMax : pageBytesMax;
      if (!INTERRUPT.isTaken()) {
        requestPage(answered.peer(), current, bytesMax, seen);
      }
      return;
    }
    sync = null;
    state.add(
        new LeaderlessEffect.Log(
            new LeaderlessLogRecord.CaughtUp(current.position().target()),
            new LeaderlessContinuation.Fetched(id)));
  }
}
