package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.replication.leaderless.antientropy.ConsistencyCheck.ConsistencyCheckResult;
import dev.gamut.replication.leaderless.message.CatchUpState;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.state.HybridClock;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Anti-entropy: makes the replicas of a leaderless partition converge, whichever messages were
/// lost. Replicas compare frontiers, which are the sets of writes that they have seen.
///
///     exchange   periodically send this replica's frontier to its peers, and record theirs
///     fetch      request the writes that have been missing here for some time ([CatchUp])
///     collect    compute the writes that all replicas have seen ([#common]), and from them the
///                tombstones that can be removed ([TombstoneHorizon])
///
/// A handoff node fetches nothing, and discards a write only when every replica has it. Frontiers
/// received in an earlier epoch of the replica set do not count.
///
/// A network partition can isolate a site for hours. Writes are not sent there during that time,
/// but the frontier is sent every second, so both sides start to catch up when the link returns.
///
/// A handoff node never reports a write as superseded merely because it has seen and discarded it,
/// since a replica that joins later lacks that write. Its response to a fetch lists only the dots
/// that it rejected, or that its items contain or supersede. A replica obtains any other dot by a
/// full sync.
///
/// See `docs/internals/protocols/leaderless.md`.
public final class AntiEntropy {
  /// The number of exchange periods between frontier updates to a silent replica in another site.
  private static final int PROBE_EXCHANGES = 2;

  /// A write that is missing for this many exchange periods is no longer assumed to be in transit.
  private static final int APART_EXCHANGES = 4;

  private static final RarePath EARLY_FETCH = new RarePath("leaderless.early-fetch");

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final HybridClock clock;
  private final Map<NodeId, AntiEntropyPeerState> peers = new TreeMap<>();
  private Frontier seen = Frontier.EMPTY;
  private Frontier unlisted = Frontier.EMPTY;
  private Frontier common = Frontier.EMPTY;
  private final StableWrites stable = new StableWrites();
  private TombstoneHorizon horizon;
  private boolean moved;

  /// On a handoff node, the durable lower bound for all timestamps that it will assign.
  private HybridTime floor;

  private UnaryOperator<HybridTime> floorLimit = UnaryOperator.identity();
  private long floorStatedNanos = Long.MIN_VALUE;
  private final FloorHolds floorHolds = new FloorHolds();
  private final MarkerLeases leases;
  private final ConvergedWrites convergedWrites;
  private final CollectedDeleteGuard deleteGuard;
  private final CatchUp catching;

  /// The replication lag between this replica and one peer, as known to this replica.
  ///
  /// @param lacks the number of local writes that the peer is not known to have; 0 for a handoff
  ///   node, which needs none
  /// @param holds the number of the peer's writes that this replica lacks
  /// @param behindNanos for how long either side has been missing a write; 0 if neither is
  /// @param silentNanos the time since the peer's last frontier update; -1 if there has been none
  /// @param compared the result of the consistency check against the peer
  public record ReplicaLag(
      NodeId node,
      long lacks,
      long holds,
      long behindNanos,
      long silentNanos,
      ConsistencyCheckResult compared) {}

  public AntiEntropy(LeaderlessState state) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.config = state.start().config();
    this.clock = state.clock();
    this.floor = state.start().time();
    this.leases = new MarkerLeases(state, peers);
    this.convergedWrites = new ConvergedWrites(state, peers.values());
    meetPeers();
    this.horizon = newBarrier();
    this.deleteGuard = new CollectedDeleteGuard(state, peers, () -> seen);
    this.catching = new CatchUp(state, peers, deleteGuard);
  }

  private TombstoneHorizon newBarrier() {
    return new TombstoneHorizon(replicaSet.isReplica() ? replicaSet.handoffNodes() : List.of());
  }

  /// Recreates the state of each peer: every node that may have writes to fetch, or may lack writes
  /// that this replica has.
  private void meetPeers() {
    peers.clear();
    replicaSet.others().forEach(replica -> peers.put(replica, new AntiEntropyPeerState(true)));
    if (replicaSet.isReplica()) {
      replicaSet
          .handoffNodes()
          .forEach(fallback -> peers.put(fallback, new AntiEntropyPeerState(false)));
      NodeId leaver = replicaSet.leaver();
      if (leaver != null) {
        peers.put(leaver, new AntiEntropyPeerState(false));
      }
    }
  }

  /// Restarts anti-entropy in a new catalog epoch. Frontiers from earlier epochs are discarded,
  /// because peers may since have dropped data that a joining replica has not seen.
  public void reconfigure() {
    moved = true;
    meetPeers();
    horizon = newBarrier();
    stable.reconfigure();
    catching.reconfigure();
    deleteGuard.reconfigure();
    start(seen);
  }

  /// Returns whether this joining replica has seen every write in each source replica's first
  /// frontier update of this epoch. A source takes this replica into account only from that update
  /// on.
  public boolean isCaughtUp() {
    for (NodeId elder : replicaSet.sourceReplicas()) {
      AntiEntropyPeerState peer = peers.get(elder);
      if (peer != null && !(peer.isResponsive() && seen.coversAll(peer.first()))) {
        return false;
      }
    }
    return replicaSet.sourceReplicas().isEmpty() || !clock.isBehind();
  }

  /// Returns whether this handoff node must reject writes, because it has not yet learned the
  /// replicas' latest timestamp.
  public boolean isBeginning() {
    return clock.isBehind() && !replicaSet.isReplica();
  }

  /// Returns the union of all nodes' frontiers; null until every peer has reported in this epoch.
  public @Nullable Frontier everybodys() {
    return peers.values().stream().allMatch(AntiEntropyPeerState::isResponsive)
        ? everything()
        : null;
  }

  /// Whether every replica that is not lost has seen all that this replica has.
  public boolean isHandedOver() {
    for (NodeId elder : replicaSet.sourceReplicas()) {
      AntiEntropyPeerState peer = peers.get(elder);
      if (peer != null && !(peer.isResponsive() && peer.seen().coversAll(seen))) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether a peer has reported all the given writes in this epoch.
  public boolean hasSeen(NodeId node, Frontier writes) {
    AntiEntropyPeerState peer = peers.get(node);
    return peer != null && peer.seen().coversAll(writes);
  }

  public Frontier seen() {
    return seen;
  }

  /// The writes that every replica has seen, as far as this one knows.
  public Frontier common() {
    return common;
  }

  /// Returns the part of [#common] of which this replica has every other attempt.
  public Frontier stable() {
    return stable.get();
  }

  /// Returns [#common], together with the writes that a peer or an earlier process has logged as
  /// such.
  public Frontier converged() {
    return common.join(convergedWrites.known());
  }

  public ConvergedWrites convergedWrites() {
    return convergedWrites;
  }

  /// Reports durably logged [#converged] writes in the next exchange.
  public void convergenceLogged(Frontier writes) {
    convergedWrites.logged(writes);
    for (AntiEntropyPeerState peer : peers.values()) {
      if (!convergedWrites.reportTo(peer).isEmpty()) {
        peer.resendFrontier();
        state.ensure(LeaderlessTimer.EXCHANGE, config.nextExchange(state.nowNanos()));
      }
    }
  }

  /// Returns the dots whose tombstones can be collected. Every replica has all writes that were
  /// executed without knowledge of them.
  public Frontier collectable() {
    return horizon.passed();
  }

  /// Returns whether this handoff node has logged a clock floor (a lower bound for its timestamps)
  /// since the given time. Until it does, the replicas retain the markers of all later writes.
  public boolean hasStatedFloorSince(long nanos) {
    return floorStatedNanos >= nanos;
  }

  public FloorHolds floorHolds() {
    return floorHolds;
  }

  public CollectedDeleteGuard deleteGuard() {
    return deleteGuard;
  }

  public MarkerLeases leases() {
    return leases;
  }

  /// Sets a function that can lower the floor that a handoff node reports, to retain tombstones.
  public void limitFloor(UnaryOperator<HybridTime> limit) {
    floorLimit = limit;
  }

  /// Restores the stored sync state. Call it before the replica starts.
  public void restore(CatchUpState stored) {
    unlisted = stored.unlisted();
    catching.restore(stored.position());
  }

  public void start(Frontier applied) {
    seen = applied;
    state.frontierLimit().update(seen);
    if (peers.isEmpty()) {
      // Without peers, no exchange will run to compute the writes that all replicas have.
      seenByAll();
    }
    if (!peers.isEmpty() || !unlisted.isEmpty()) {
      exchange(config.exchangeNanos());
    }
  }

  public void seenMore(Frontier frontier, Frontier highestUnlisted) {
    if (frontier.equals(seen) && highestUnlisted.equals(unlisted)) {
      return;
    }
    seen = frontier;
    unlisted = highestUnlisted;
    state.frontierLimit().update(seen);
    if (replicaSet.isReplica() && replicaSet.others().isEmpty()) {
      seenByAll();
    }
    if (!peers.isEmpty()) {
      state.ensure(LeaderlessTimer.EXCHANGE, config.nextExchange(state.nowNanos()));
    }
  }

  /// Handles a peer's frontier update. Returns whether it is the peer's first since a change of
  /// epoch, in which case the caller resends pending requests.
  public boolean frontierIs(NodeId from, LeaderlessMessage.FrontierUpdate told) {
    AntiEntropyPeerState peer = peers.get(from);
    if (peer == null) {
      return false;
    }
    if (clock.dots().hasLostAny(told.frontier())) {
      state.add(new LeaderlessEffect.StateLost(from));
    }
    boolean isFirst = moved && !peer.isResponsive();
    boolean isBack = isSilent(from, peer);
    peer.contacted(told.frontier(), state.now());
    convergedWrites.received(peer, told.converged());
    if (told.grantsLease()) {
      leases.received(from);
    }
    if (isFirst || isBack) {
      // The peer dropped updates sent before it entered this epoch, or the link lost them.
      peer.resendFrontier();
      sendFrontiers(from, peer);
    }
    boolean mayTell =
        clock.isBehind() ? replicaSet.sourceReplicas().contains(from) : !replicaSet.isReplica();
    if (mayTell && !replicaSet.isLeaving()) {
      // After a restart, a floor of zero would look as if no replica had reported one.
      boolean isUnwritten = told.floor().equals(HybridTime.ZERO) && !replicaSet.isReplica();
      state(isUnwritten ? new HybridTime(1) : told.floor());
    }
    if (replicaSet.isReplica()) {
      contacted(from, peer, told);
    } else if (!replicaSet.isLeaving()) {
      seenByAll();
    }
    return isFirst;
  }

  private void contacted(
      NodeId from, AntiEntropyPeerState peer, LeaderlessMessage.FrontierUpdate told) {
    // A future floor does not hold once the handoff node resets its clock.
    if (!peer.replica
        && !from.equals(replicaSet.leaver())
        && !clock.isFuture(told.floor(), state.now())) {
      horizon.stated(from, told.floor(), peer.seen());
    }
    peer.compare(seen, state.now());
    if (!peer.missingThere().isEmpty()) {
      state.ensure(LeaderlessTimer.EXCHANGE, config.nextExchange(state.nowNanos()));
    }
    seenByAll();
  }

  /// Adopts and logs a replica's latest timestamp as a lower bound for this node's timestamps,
  /// which then holds across restarts. A handoff node never sees the replicas' deletes, and a
  /// joining replica misses the collected ones, so either could otherwise assign earlier
  /// timestamps.
  private void state(HybridTime time) {
    if (time.compareTo(floor) <= 0) {
      clock.knows();
    } else if (clock.excessMillis(time, state.now()) <= 0) {
      clock.adopt(time);
      HybridTime next = clock.isBehind() ? time : floorHolds.limit(time, state.nowNanos());
      if (next.compareTo(floor) > 0) {
        state.add(
            new LeaderlessEffect.Log(
                new LeaderlessLogRecord.ClockFloor(next), new LeaderlessContinuation.Floor(next)));
      }
    }
  }

  /// Discards what depended on a fast clock, and logs its new time for the next start.
  public void clockReset() {
    floor = HybridTime.ZERO;
    horizon.restart();
    LeaderlessLogRecord record = new LeaderlessLogRecord.ClockFloor(clock.last());
    state.add(new LeaderlessEffect.Log(record, new LeaderlessContinuation.Housekeeping()));
  }

  /// Records that a logged clock floor is durable, so that the next exchange can report it.
  public void stated(HybridTime time) {
    floorStatedNanos = state.nowNanos();
    clock.knows();
    floor = time.compareTo(floor) > 0 ? time : floor;
    state.ensure(LeaderlessTimer.EXCHANGE, config.nextExchange(state.nowNanos()));
  }

  /// Returns the replication lag between this replica and each peer.
  public List<ReplicaLag> standings(ConsistencyCheck consistencyCheck) {
    List<ReplicaLag> all = new ArrayList<>(peers.size());
    peers.forEach(
        (node, peer) ->
            all.add(peer.standing(node, seen, consistencyCheck.with(node), state.now())));
    return all;
  }

  /// Returns whether this replica or a peer has lacked a write of the other for several exchanges.
  boolean isOutOfSync(NodeId node) {
    AntiEntropyPeerState peer = peers.get(node);
    return peer == null
        || peer.isOutOfSyncFor(APART_EXCHANGES * config.exchangeNanos(), state.now());
  }

  private void seenByAll() {
    if (replicaSet.isLeaving()) {
      return;
    }
    Frontier all = replicaSet.isReplica() ? seen.bases() : null;
    for (Map.Entry<NodeId, AntiEntropyPeerState> entry : peers.entrySet()) {
      AntiEntropyPeerState peer = entry.getValue();
      boolean isSkipped =
          replicaSet.isFar(entry.getKey()) && Defect.COLLECT_WITHOUT_FAR_SITES.isPlanted();
      if (!peer.replica || isSkipped) {
        continue;
      }
      if (!peer.isResponsive()) {
        return;
      }
      all =
          all == null
              ? peer.seen()
              : all.meet(replicaSet.isReplica() ? peer.seen().bases() : peer.seen());
    }
    if (all == null) {
      return;
    }
    if (!replicaSet.isReplica()) {
      boolean early = Defect.FORGET_BEFORE_HANDED_OVER.isPlanted();
      state.add(new LeaderlessEffect.TombstonesCollectable(early ? seen : all));
      return;
    }
    // Until a leaving replica responds in this epoch, it may still serve reads of the previous one,
    // so sessions must remember the writes that it lacks.
    AntiEntropyPeerState leaver =
        replicaSet.leaver() == null ? null : peers.get(replicaSet.leaver());
    if (leaver != null && !leaver.isResponsive()) {
      return;
    }
    if (!all.equals(common)) {
      common = all;
      state.add(new LeaderlessEffect.SeenByAll(all));
    }
    convergedWrites.update(common);
    Frontier reported = everything();
    stable.update(common, reported, seen);
    // A retiring handoff node states no clock floor, and takes writes again if its move is
    // canceled.
    if (leaver == null && !hasFutureMarker() && horizon.pass(common, reported, clock.latest())) {
      state.add(new LeaderlessEffect.TombstonesCollectable(horizon.passed()));
    }
  }

  /// Returns whether a stored marker has a future timestamp, which postpones collection. Such a
  /// marker would remove later adds, but only on the replicas that have not collected it.
  private boolean hasFutureMarker() {
    return state.start().rules().keepsSiblings() && !clock.latest().equals(clock.last());
  }

  private Frontier everything() {
    Frontier all = seen.join(unlisted);
    for (AntiEntropyPeerState peer : peers.values()) {
      all = all.join(peer.seen());
    }
    return all;
  }

  public void timerFired() {
    exchange(config.exchangeNanos());
  }

  /// Sends this replica's frontier to all peers, and immediately fetches the writes that it lacks.
  public void exchangeNow() {
    peers.values().forEach(AntiEntropyPeerState::resendFrontier);
    exchange(0);
  }

  /// @param lackedNanos writes that are missing for less than this may be in transit, and are not
  ///   fetched
  private void exchange(long lackedNanos) {
    boolean lacking = false;
    boolean silent = false;
    for (Map.Entry<NodeId, AntiEntropyPeerState> entry : peers.entrySet()) {
      AntiEntropyPeerState peer = entry.getValue();
      silent |= noteSilence(entry.getKey(), peer);
      sendFrontiers(entry.getKey(), peer);
      if (replicaSet.isReplica()) {
        peer.compare(seen, state.now());
      }
      lacking |= !peer.missingThere().isEmpty();
    }
    if (replicaSet.isReplica()) {
      catching.beginIfDue(seen, EARLY_FETCH.isTaken() ? 0 : lackedNanos);
      catching.scanIfDue(seen, unlisted);
      // The peers may have reported these writes before they were applied here.
      seenByAll();
    }
    long idle = silent ? probeNanos() : config.idleExchangeNanos();
    state.ensure(
        LeaderlessTimer.EXCHANGE,
        lacking || catching.isBusy() || !unlisted.isEmpty()
            ? config.nextExchange(state.nowNanos())
            : state.nowNanos() + idle);
  }

  private long probeNanos() {
    return PROBE_EXCHANGES * config.exchangeNanos();
  }

  /// Returns whether a replica in another site is overdue with its frontier update, and if so marks
  /// it as unresponsive.
  private boolean noteSilence(NodeId node, AntiEntropyPeerState peer) {
    boolean isSilent = isSilent(node, peer);
    if (isSilent && peer.isResponsive()) {
      state.unresponsive().unresponsive(node);
    }
    return isSilent;
  }

  private boolean isSilent(NodeId node, AntiEntropyPeerState peer) {
    return replicaSet.isFar(node) && peer.isSilentFor(2 * config.idleExchangeNanos(), state.now());
  }

  private void sendFrontiers(NodeId to, AntiEntropyPeerState peer) {
    HybridTime stated = replicaSet.isReplica() ? clock.last() : floorLimit.apply(floor);
    long idle = isSilent(to, peer) ? probeNanos() : config.idleExchangeNanos();
    // Include the highest unlisted dots, so that tombstones remain until all replicas have the
    // unlisted writes.
    Frontier reported = seen.join(unlisted);
    if (peer.sendFrontier(reported, stated, idle, state.now())) {
      Frontier logged = convergedWrites.reportTo(peer);
      state.send(
          to, new LeaderlessMessage.FrontierUpdate(reported, stated, leases.grant(), logged));
    }
  }

  public CatchUp catching() {
    return catching;
  }
}
