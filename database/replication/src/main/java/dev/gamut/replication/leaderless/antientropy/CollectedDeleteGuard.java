package dev.gamut.replication.leaderless.antientropy;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// Keeps a joining or rebuilding replica from storing a deleted value whose tombstone is collected.
///
/// Other replicas discard such a value because their frontiers cover it. A new replica's frontier
/// does so only after its full sync, which copies nothing for the deleted key. Until then, the
/// value can still arrive in a retransmitted write, a repair, a Paxos commit or a hint.
///
/// A collected write is in the first frontier that every complete replica reports in this epoch.
/// Before it stores such a write, the new replica merges a complete replica's item, whose context
/// supersedes the write if it was deleted.
public final class CollectedDeleteGuard {
  /// Beyond this number, the oldest deferred message is dropped. Its sender retransmits it.
  private static final int DEFERRED_MAX = 64;

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final Map<NodeId, AntiEntropyPeerState> peers;
  private final Supplier<Frontier> seen;
  private final SequencedMap<Long, Deferred> deferred = new LinkedHashMap<>();

  private record Deferred(NodeId source, Bytes encodedKey, Frontier dots, Runnable handler) {}

  CollectedDeleteGuard(
      LeaderlessState state, Map<NodeId, AntiEntropyPeerState> peers, Supplier<Frontier> seen) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.peers = peers;
    this.seen = seen;
  }

  /// Returns whether an item has a value that this replica cannot distinguish from a deleted one.
  public boolean mayBeDeleted(Item item) {
    return !possiblyDeleted(item).isEmpty();
  }

  /// Returns whether this replica may lack collected deletes, and so must not fetch from a handoff
  /// node, which never learns of them.
  boolean mayLackDeletes() {
    return replicaSet.isTakingOver()
        && !sources().isEmpty()
        && sources().stream()
            .map(peers::get)
            .filter(Objects::nonNull)
            .noneMatch(peer -> peer.isResponsive() && seen.get().coversAll(peer.first()));
  }

  /// Runs the handler of a message that stores an item, once that cannot undo a delete. The handler
  /// never runs if the complete replica does not respond.
  public void whenSafe(NodeId from, Bytes encodedKey, Item item, Runnable handler) {
    Frontier dots = possiblyDeleted(item);
    if (dots.isEmpty()) {
      handler.run();
      return;
    }
    long id = state.nextId();
    List<NodeId> sources = sources();
    NodeId source = sources.contains(from) ? from : sources.get(Math.floorMod(id, sources.size()));
    deferred.put(id, new Deferred(source, encodedKey, dots, handler));
    if (deferred.size() > DEFERRED_MAX) {
      deferred.pollFirstEntry();
    }
    state.send(source, new LeaderlessMessage.ItemRequest(id, encodedKey));
  }

  /// Handles a replica's item, if a deferred message waits for it.
  public void itemReceived(NodeId from, long id, Item current) {
    Deferred waiting = deferred.get(id);
    if (waiting == null || !waiting.source().equals(from)) {
      return;
    }
    deferred.remove(id);
    Frontier superseded = waiting.dots().meet(current.seen()).minus(dotsOf(current));
    if (!superseded.isEmpty()) {
      TransferredItem item = new TransferredItem(waiting.encodedKey(), current, superseded);
      if (state.clock().believed(List.of(item), state.now()).isEmpty()) {
        return;
      }
      state.add(
          new LeaderlessEffect.Log(
              state.frontierLimit().repair(item), new LeaderlessContinuation.Housekeeping()));
    }
    waiting.handler().run();
  }

  /// Drops the messages of the previous epoch.
  void reconfigure() {
    deferred.clear();
  }

  private Frontier possiblyDeleted(Item item) {
    if (!replicaSet.isTakingOver() || sources().isEmpty()) {
      return Frontier.EMPTY;
    }
    Frontier dots = dotsOf(item).minus(seen.get());
    for (NodeId source : sources()) {
      AntiEntropyPeerState peer = peers.get(source);
      if (peer != null && peer.isResponsive()) {
        dots = dots.meet(peer.first());
      }
    }
    return dots;
  }

  private List<NodeId> sources() {
    return replicaSet.completeReplicas().stream().filter(peers::containsKey).toList();
  }

  private static Frontier dotsOf(Item item) {
    return TransferredItem.of(Bytes.EMPTY, item).dots();
  }
}
