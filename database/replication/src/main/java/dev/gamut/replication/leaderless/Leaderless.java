package dev.gamut.replication.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.base.Version;
import dev.gamut.model.CallerWrites;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy;
import dev.gamut.replication.leaderless.antientropy.AntiEntropy.ReplicaLag;
import dev.gamut.replication.leaderless.antientropy.ConsistencyCheck;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.Marking;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.HybridClock;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessInitialState;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import dev.gamut.replication.leaderless.state.WritePermits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A replica or handoff node of a leaderless or multi-leader partition, as a deterministic state
/// machine: it receives events and the time, and emits effects. Any replica can coordinate a
/// request.
///
///     write      assign a dot (the write's unique id) and a timestamp, and log the write; then
///                [WriteCoordinator] replicates it and waits for a quorum
///     read       [ReadCoordinator] compares the local item with those of other replicas, and
///                [ReadRepair] updates the replicas that are behind
///     serve      store the writes, and respond to the requests, of other replicas
///     converge   [AntiEntropy] fetches the writes that did not arrive
///
/// A dot is sent only after its record is durable and applied, so a crash cannot cause it to be
/// assigned twice. A multi-leader write waits only for a quorum in its own site, and reaches the
/// other sites asynchronously. Conditional writes to leaderless tables use Paxos (`Proposer`).
///
/// See `docs/internals/protocols/leaderless.md`.
public final class Leaderless {
  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final HybridClock clock;
  private final WriteCoordinator writeCoordinator;
  private final ReadCoordinator readCoordinator;
  private final AntiEntropy antiEntropy;
  private final ConsistencyCheck consistencyCheck;
  private final WriteDeduplication deduplication;

  public Leaderless(LeaderlessInitialState start) {
    state = new LeaderlessState(start);
    replicaSet = start.replicaSet();
    clock = state.clock();
    antiEntropy = new AntiEntropy(state);
    deduplication = new WriteDeduplication(state, antiEntropy);
    writeCoordinator = new WriteCoordinator(state, deduplication);
    readCoordinator = new ReadCoordinator(state);
    consistencyCheck = new ConsistencyCheck(state, antiEntropy);
  }

  /// Sets what this replica may write. By default, it writes no markers.
  public void setPermits(WritePermits permits) {
    state.setPermits(permits);
  }

  /// Sets which operation IDs may have been used, if the replica has forgotten later ones.
  public void setUsedNumbers(Supplier<WriteNumbers> numbers) {
    deduplication.numbers = numbers;
  }

  /// Sets the source of the round trip to the most distant node. By default, it is negligible.
  public void setRoundTrip(LongSupplier nanos) {
    deduplication.lookups().roundTripNanos = nanos;
  }

  /// Starts the replica. Must be called once, before any event.
  ///
  /// @param seen the writes that it has applied, which include its entire log
  /// @param left the writes to which the previous process assigned a dot, if they are still in the
  ///   log
  public void start(
      Frontier seen,
      List<LeaderlessInitialState.Left> left,
      Now now,
      List<LeaderlessEffect> effects) {
    state.begin(now, effects);
    clock.dots().begin(seen);
    deduplication.start(seen, left);
    antiEntropy.leases().honor();
    antiEntropy.start(seen);
    consistencyCheck.start();
    state.end();
  }

  /// Adopts the members of a new catalog epoch. Only messages of the same epoch are accepted.
  public void reconfigure(ReplicaSet.Members members, Now now, List<LeaderlessEffect> effects) {
    state.begin(now, effects);
    List<NodeId> before = replicaSet.lookupPeers();
    // The remaining replicas take over from a removed one, without its record of recent writes.
    boolean wasTakingOver = replicaSet.isTakingOver() || replicaSet.shrinksTo(members);
    replicaSet.reconfigure(members);
    deduplication.reconfigure(before, wasTakingOver);
    antiEntropy.reconfigure();
    consistencyCheck.reconfigure();
    readCoordinator.reconfigure();
    resendPending();
    state.end();
  }

  /// Resends pending requests after a reconfiguration: other nodes may count toward a quorum, and
  /// messages to nodes that were not yet in this epoch are dropped.
  private void resendPending() {
    writeCoordinator.resendPending();
    readCoordinator.resendPending();
    deduplication.lookups().askAgain(seen());
  }

  /// Returns the component that tracks which writes this replica and its peers have.
  public AntiEntropy antiEntropy() {
    return antiEntropy;
  }

  /// Returns whether any read or write is pending.
  public boolean isBusy() {
    return pendingWrites() > 0 || readCoordinator.isBusy();
  }

  /// Returns the number of writes that this replica coordinates and that wait for a quorum.
  public int pendingWrites() {
    return writeCoordinator.pendingWrites();
  }

  /// Returns whether any two write quorums of a size have a node in common.
  public boolean quorumsOverlap(int quorum) {
    return replicaSet.quorumsOverlap(quorum);
  }

  /// Returns whether a node is a replica in another site.
  public boolean isInOtherSite(NodeId node) {
    return replicaSet.isFar(node);
  }

  public void step(LeaderlessEvent event, Now now, List<LeaderlessEffect> effects) {
    state.begin(now, effects);
    if (clock.correct(now)) {
      antiEntropy.clockReset();
    }
    switch (event) {
      case LeaderlessEvent.Put put -> put(put);
      case LeaderlessEvent.LookUpRetry recall -> deduplication.lookups().begin(recall, seen());
      case LeaderlessEvent.Get get -> readCoordinator.start(get);
      case LeaderlessEvent.Received(NodeId from, LeaderlessMessage message) ->
          received(from, message);
      case LeaderlessEvent.Applied applied -> applied(applied);
      case LeaderlessEvent.ItemRead(LeaderlessContinuation purpose, Item item) ->
          itemRead(purpose, item);
      case LeaderlessEvent.MissedRead(
              LeaderlessContinuation.Missed(NodeId to, long id),
              List<TransferredItem> items) ->
          state.send(to, new LeaderlessMessage.Fetched(id, items));
      case LeaderlessEvent.WalkRead(
              LeaderlessContinuation.Walk(NodeId to, long id),
              List<TransferredItem> items,
              Bytes next) -> {
        if (to.equals(replicaSet.self())) {
          antiEntropy.catching().ownItemsRead(id, items, next, seen());
        } else {
          state.send(to, new LeaderlessMessage.FullSyncResponse(id, items, next));
        }
      }
      case LeaderlessEvent.KeysRead(LeaderlessContinuation.OfKeys purpose, MerkleKeyPage page) ->
          consistencyCheck.keysRead(purpose, page);
      case LeaderlessEvent.TimerFired(LeaderlessTimer timer) -> timerFired(timer);
      case LeaderlessEvent.Converge() -> antiEntropy.exchangeNow();
      case LeaderlessEvent.ConvergenceLogged(var writes) -> antiEntropy.convergenceLogged(writes);
      case LeaderlessEvent.PeerEnded(NodeId peer) -> {
        writeCoordinator.peerExited(peer);
        readCoordinator.peerExited(peer);
      }
    }
    state.end();
  }

  /// The writes that this replica has seen.
  public Frontier seen() {
    return antiEntropy.seen();
  }

  /// Returns the lag of the other replicas; on a handoff node, that of the replicas it delivers to.
  public List<ReplicaLag> standings(Now now) {
    state.at(now);
    return antiEntropy.standings(consistencyCheck);
  }

  private void put(LeaderlessEvent.Put put) {
    if (deduplication.isOfAnother(put.encodedKey(), put.name(), put.value())) {
      state.add(LeaderlessEffect.WriteRefused.idReused(put.call()));
      return;
    }
    if (deduplication.isUnderWay(put, seen())) {
      return;
    }
    if (antiEntropy.isBeginning()) {
      state.add(LeaderlessEffect.WriteRefused.beginning(put.call()));
      return;
    }
    Version version = CausalWriteTimestamps.assign(put, seen(), state);
    if (version == null) {
      state.add(LeaderlessEffect.WriteRefused.clockAhead(put.call()));
      return;
    }
    Item.Sibling sibling = new Item.Sibling(version, put.value(), put.name());
    deduplication.note(put.encodedKey(), sibling);
    LeaderlessLogRecord.CoordinatedWrite mint =
        new LeaderlessLogRecord.CoordinatedWrite(
            put.encodedKey(), sibling, replaced(put), marking(put, sibling));
    state.add(new LeaderlessEffect.Log(mint, new LeaderlessContinuation.Write(put, mint.dot())));
  }

  private @Nullable Marking marking(LeaderlessEvent.Put put, Item.Sibling sibling) {
    if (!marksWrites(put.view())) {
      return null;
    }
    List<Marker> markers = markersReplacing(put.view());
    // An application can retry without an age, on any side of a network partition.
    boolean mayBeMissed = put.name().isOfCaller() && !replicaSet.quorumsOverlap(put.quorum());
    if ((mayBeMissed || replicaSet.canHandOff())
        && !put.value().isTombstone()
        && !put.name().isNone()) {
      markers = new ArrayList<>(markers);
      markers.add(Marker.Attempt.of(sibling));
    }
    return new Marking(
        put.isRetry(),
        !put.name().isNone() && antiEntropy.leases().isGranted(),
        put.past(),
        put.isRetry() ? antiEntropy.converged() : antiEntropy.stable(),
        markers);
  }

  private boolean marksWrites(Item view) {
    return state.writesMarkers() || (state.start().rules().keepsSiblings() && Markers.areIn(view));
  }

  /// Returns the markers of a write that replaces everything in an item.
  public List<Marker> markersReplacing(Item view) {
    if (view.siblings().isEmpty() || !marksWrites(view)) {
      return List.of();
    }
    return new Marking(false, Frontier.EMPTY, antiEntropy.stable(), List.of())
        .replacing(view, view.seen(), state.start().rules().counts());
  }

  /// Returns the context that a client's write replaces. Under add-wins, a put without a context
  /// replaces the writes that every replica has, because any reader of this write has seen those
  /// too.
  private @Nullable Context replaced(LeaderlessEvent.Put put) {
    boolean isAdd =
        state.start().rules().conflict() == ConflictPolicy.ADD_WINS && !put.value().isTombstone();
    return put.context() == null && isAdd
        ? new Context(antiEntropy.common(), HybridTime.ZERO)
        : put.context();
  }

  /// Assigns a dot, and a timestamp later than `after`, to a write that is decided elsewhere.
  /// Returns null if the clock is not trusted. The write must be logged in this loop iteration, so
  /// that a later dot cannot survive a crash without it. It must also be durable before other nodes
  /// receive it, and its dot must eventually be seen.
  public @Nullable Version assignVersion(HybridTime after, Now now) {
    return clock.next(after, now);
  }

  /// Returns a write of only a marker, to be logged in this turn; null if none is permitted now.
  public @Nullable LeaderlessLogRecord mark(Bytes encodedKey, Marker marker, Now now) {
    state.at(now);
    Version version = state.nextOwnVersion(HybridTime.ZERO);
    return version == null
        ? null
        : new LeaderlessLogRecord.CoordinatedWrite(
            encodedKey, marker.carriedBy(version), null, Marking.PLAIN);
  }

  /// Returns the clock, for writes that enter this replica's log other than through its events.
  public HybridClock clock() {
    return clock;
  }

  /// Records that a write that was decided elsewhere is being logged.
  public void decided(Write write, Now now) {
    state.at(now);
    deduplication.note(write.encodedKey(), write.sibling());
  }

  /// Returns whether an attempt that claims to be the first may be a delayed one of a write that
  /// was since applied elsewhere, and that this replica has forgotten. Another replica may remember
  /// it.
  public boolean mayBeForgotten(long sentNanos) {
    return deduplication.mayBeForgotten(sentNanos);
  }

  /// Returns whether a client may have sent a write so long ago that its operation ID is forgotten.
  public boolean mayHaveForgotten(WriteName name) {
    return deduplication.mayHaveForgotten(name);
  }

  /// Returns the version assigned to the write with the given operation ID, if it is remembered.
  public @Nullable Version known(Bytes encodedKey, WriteName name) {
    return deduplication.known(encodedKey, name);
  }

  /// Returns the dots of a key's remembered writes that first arrived at or after a time.
  public Frontier arrivedSince(Bytes encodedKey, long nanos) {
    return deduplication.arrivedSince(encodedKey, nanos);
  }

  /// Returns the records of up to `countMax` of the latest writes that clients have numbered.
  public List<CallerWrites> callerWrites(int countMax) {
    return deduplication.ofCallers(seen(), countMax);
  }

  /// Returns whether this replica remembers a different write to the key with the same operation
  /// ID.
  public boolean isOfAnother(Bytes encodedKey, WriteName name, Value value) {
    return deduplication.isOfAnother(encodedKey, name, value);
  }

  /// Returns whether this replica remembers an operation ID only for other keys.
  public boolean isOfAnotherKey(Bytes encodedKey, WriteName name) {
    return deduplication.isOfAnotherKey(encodedKey, name);
  }

  public boolean grantCheck(NodeId coordinator, WriteName name, long untilNanos) {
    return deduplication.grantCheck(coordinator, name, untilNanos);
  }

  private void received(NodeId from, LeaderlessMessage message) {
    state.unresponsive().contacted(from);
    if (message.isLogged() && antiEntropy.isBeginning()) {
      return;
    }
    switch (message) {
      case LeaderlessMessage.Question question -> state.add(read(from, question));
      case LeaderlessMessage.WriteRequest(long id, Write write) ->
          antiEntropy
              .deleteGuard()
              .whenSafe(from, write.encodedKey(), write.item(), () -> store(from, id, write));
      case LeaderlessMessage.WriteResponse(long id) -> {
        writeCoordinator.stored(from, id);
        readCoordinator.readRepair().stored(from, id);
      }
      case LeaderlessMessage.ClockSkewRejected _ -> clock.refused(from, state.now());
      case LeaderlessMessage.DigestResponse(long id, List<Dot> dots) ->
          readCoordinator.receiveDots(from, id, dots);
      case LeaderlessMessage.RetryLookupRequest question ->
          state.send(from, deduplication.lookups().answer(from, question, seen()));
      case LeaderlessMessage.RetryLookupResponse answer -> deduplication.answered(from, answer);
      case LeaderlessMessage.ItemResponse(long id, Item item) -> {
        readCoordinator.receiveItem(from, id, item);
        deduplication.lookups().itemIs(from, id, item);
        antiEntropy.deleteGuard().itemReceived(from, id, item);
      }
      case LeaderlessMessage.Repair(long id, TransferredItem transferred) ->
          antiEntropy
              .deleteGuard()
              .whenSafe(
                  from,
                  transferred.encodedKey(),
                  transferred.item(),
                  () -> repair(transferred, new LeaderlessContinuation.Stored(from, id)));
      case LeaderlessMessage.FrontierUpdate frontierIs -> {
        if (antiEntropy.frontierIs(from, frontierIs)) {
          resendPending();
        }
      }
      case LeaderlessMessage.Fetched fetched ->
          antiEntropy.catching().fetched(from, fetched, transferred(fetched.items()));
      case LeaderlessMessage.FullSyncResponse walked ->
          antiEntropy.catching().fullSyncPage(from, walked, transferred(walked.items()), seen());
      case LeaderlessMessage.AboutHashes about -> consistencyCheck.received(from, about);
    }
  }

  /// Returns the local read that serves another replica's request.
  private LeaderlessEffect read(NodeId from, LeaderlessMessage.Question question) {
    LeaderlessConfig config = state.start().config();
    return switch (question) {
      case LeaderlessMessage.DigestRequest(long id, Bytes encodedKey) ->
          new LeaderlessEffect.ReadItem(encodedKey, new LeaderlessContinuation.Dots(from, id));
      case LeaderlessMessage.ItemRequest(long id, Bytes encodedKey) ->
          new LeaderlessEffect.ReadItem(encodedKey, new LeaderlessContinuation.WholeItem(from, id));
      case LeaderlessMessage.Fetch(long id, Frontier wanted, int bytesMax) ->
          new LeaderlessEffect.ReadMissed(
              wanted,
              config.page(bytesMax),
              config.window(bytesMax),
              new LeaderlessContinuation.Missed(from, id));
      case LeaderlessMessage.FullSyncRequest(long id, Bytes start, int bytesMax, var filter) ->
          new LeaderlessEffect.ReadAll(
              start,
              config.page(bytesMax),
              config.window(bytesMax),
              filter,
              new LeaderlessContinuation.Walk(from, id));
    };
  }

  private void store(NodeId from, long id, Write write) {
    HybridTime stamp = write.sibling().version().time();
    long ahead = clock.aheadMillis(stamp, state.now());
    if (ahead > 0) {
      state.send(from, new LeaderlessMessage.ClockSkewRejected(id, ahead));
      return;
    }
    clock.observe(stamp, state.now());
    boolean isSeen = seen().covers(write.dot());
    boolean responds = deduplication.mayAcknowledge(from, write.sibling().name());
    if (responds && isSeen) {
      state.send(from, new LeaderlessMessage.WriteResponse(id));
    }
    if (isSeen) {
      deduplication.acknowledged(write);
      return;
    }
    deduplication.arrived(write.encodedKey(), write.sibling());
    deduplication.markersArrived(write.encodedKey(), write.item());
    LeaderlessContinuation then =
        responds
            ? new LeaderlessContinuation.Stored(from, id)
            : new LeaderlessContinuation.Housekeeping();
    state.add(new LeaderlessEffect.Log(new LeaderlessLogRecord.ReplicatedWrite(write), then));
  }

  /// Returns the transferred items whose timestamps are trusted, and records them for
  /// deduplication.
  private List<TransferredItem> transferred(List<TransferredItem> items) {
    List<TransferredItem> believed = clock.believed(items, state.now());
    deduplication.transferred(believed);
    return believed;
  }

  private void repair(TransferredItem item, LeaderlessContinuation purpose) {
    if (!transferred(List.of(item)).isEmpty()) {
      state.add(new LeaderlessEffect.Log(state.frontierLimit().repair(item), purpose));
    }
  }

  private void applied(LeaderlessEvent.Applied applied) {
    antiEntropy.seenMore(applied.frontier(), applied.unlisted());
    switch (applied.purpose()) {
      case LeaderlessContinuation.Write of -> {
        Write coordinated = applied.coordinated();
        if (coordinated == null) {
          deduplication.forget(of);
          state.add(
              new LeaderlessEffect.WriteRefused(
                  of.call(), LeaderlessEffect.Reason.TOO_MANY_SIBLINGS));
        } else {
          deduplication.applied(coordinated);
          writeCoordinator.start(of, coordinated);
        }
      }
      case LeaderlessContinuation.Stored(NodeId from, long id) ->
          state.send(from, new LeaderlessMessage.WriteResponse(id));
      case LeaderlessContinuation.WrittenBack(long id) ->
          readCoordinator.readRepair().storedHere(id);
      case LeaderlessContinuation.Fetched(long id) -> antiEntropy.catching().merged(id, seen());
      case LeaderlessContinuation.Walked(long id, Bytes next) ->
          antiEntropy.catching().proceed(id, next, seen());
      case LeaderlessContinuation.Listed(Bytes next) ->
          antiEntropy.catching().unlistedScan().proceed(next);
      case LeaderlessContinuation.Floor(HybridTime time) -> antiEntropy.stated(time);
      case LeaderlessContinuation.Housekeeping() -> {}
      default -> throw new IllegalStateException("nothing is logged for " + applied.purpose());
    }
  }

  private void itemRead(LeaderlessContinuation purpose, Item item) {
    switch (purpose) {
      case LeaderlessContinuation.Read(long id) -> readCoordinator.ownRead(id, item);
      case LeaderlessContinuation.Dots(NodeId from, long id) ->
          state.send(
              from,
              new LeaderlessMessage.DigestResponse(id, LeaderlessMessage.DigestResponse.of(item)));
      case LeaderlessContinuation.WholeItem(NodeId from, long id) ->
          state.send(from, new LeaderlessMessage.ItemResponse(id, item));
      case LeaderlessContinuation.Twins duplicates -> deduplication.itemRead(duplicates, item);
      case LeaderlessContinuation.Suspect(long id) -> consistencyCheck.suspectRead(id, item);
      default -> throw new IllegalStateException("no item is read for " + purpose);
    }
  }

  private void timerFired(LeaderlessTimer timer) {
    if (state.fired(timer)) {
      switch (timer) {
        case WRITES -> writeCoordinator.timerFired();
        case READS -> readCoordinator.timerFired();
        case EXCHANGE -> antiEntropy.timerFired();
        case RECALLS, TWINS -> deduplication.timerFired(timer, seen());
        case COMPARE -> consistencyCheck.timerFired();
      }
    }
  }
}
