package dev.gamut.replication.paxos;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEffect;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A node's [AcceptorGarbageCollection], which walks through its states a key at a time.
final class StateWalks {
  private final PaxosNode node;
  private final AcceptorGarbageCollection collecting;

  /// By operation, below zero: it only finishes what is in doubt.
  private final Map<Long, Bytes> finishing = new HashMap<>();

  private long lastOperation;
  private final ArrayDeque<GarbageCollectionEvent> waiting = new ArrayDeque<>();

  StateWalks(PaxosNode node, long quietNanos) {
    this.node = node;
    this.collecting = new AcceptorGarbageCollection(new GarbageCollectionConfig(quietNanos, 1, 1));
    this.lastOperation = -1_000_000L * node.id.value();
  }

  void reconfigure(List<NodeId> homes, boolean moving) {
    collecting.reconfigure(homes.stream().filter(home -> !home.equals(node.id)).toList(), moving);
  }

  void tick(Now now) {
    step(new GarbageCollectionEvent.Tick(node.floor(), node.states.size()), now);
  }

  void received(NodeId from, PaxosMessage.OfFloor message, Now now) {
    step(new GarbageCollectionEvent.Received(from, message), now);
  }

  void finished(long operation, Now now) {
    step(new GarbageCollectionEvent.Finished(requireNonNull(finishing.remove(operation))), now);
  }

  private void step(GarbageCollectionEvent event, Now now) {
    waiting.add(event);
    for (GarbageCollectionEvent next = waiting.poll(); next != null; next = waiting.poll()) {
      List<GarbageCollectionEffect> effects = new ArrayList<>();
      collecting.step(next, now, effects);
      effects.forEach(effect -> carryOut(effect, now));
    }
  }

  private void carryOut(GarbageCollectionEffect effect, Now now) {
    switch (effect) {
      case GarbageCollectionEffect.Send(NodeId to, PaxosMessage.OfFloor message) ->
          node.send(to, message);
      case GarbageCollectionEffect.Log(PaxosMessage message) -> node.log(message);
      case GarbageCollectionEffect.Walk(long lap, Bytes from) -> waiting.add(walk(lap, from));
      case GarbageCollectionEffect.Finish(Bytes key) -> {
        finishing.put(--lastOperation, key);
        node.step(new PaxosEvent.Begin(lastOperation, key), now);
      }
    }
  }

  private GarbageCollectionEvent walk(long lap, Bytes from) {
    Map.Entry<Bytes, AcceptorState> state = node.states.ceilingEntry(from);
    if (state == null) {
      return new GarbageCollectionEvent.Walked(lap, List.of(), null);
    }
    return new GarbageCollectionEvent.Walked(
        lap,
        List.of(new GarbageCollectionEvent.Held(state.getKey(), state.getValue())),
        node.states.higherKey(state.getKey()));
  }
}
