package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.paxos.AcceptorGarbageCollection;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEffect;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent;
import dev.gamut.replication.paxos.BallotFloor;
import dev.gamut.replication.paxos.GarbageCollectionConfig;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Garbage-collects the Paxos acceptor states (promised and accepted ballots) of idle keys.
/// Connects [AcceptorGarbageCollection] to the replica's log, store and network, and drives it from
/// periodic maintenance.
final class AcceptorGarbageCollector {
  private static final Limit PAGE_BYTES_MAX =
      new Limit("paxos.collection-page-bytes", 256 << 10, 200, 600);

  private final ReplicaHost host;
  private final Shared replica;
  private final AcceptorGarbageCollection collection;
  private final AcceptorStateReader stateReader;
  private final ArrayDeque<GarbageCollectionEvent> waiting = new ArrayDeque<>();
  private boolean stepping;
  private boolean closed;

  /// The components of a leaderless replica that the garbage collector for Paxos state uses.
  record Shared(
      LeaderlessStateMachine machine,
      LeaderlessLog log,
      PaxosCoordinator coordinator,
      int channel) {}

  AcceptorGarbageCollector(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      Shared replica,
      GarbageCollectionConfig config) {
    this.host = host;
    this.replica = replica;
    this.collection = new AcceptorGarbageCollection(config);
    this.stateReader =
        new AcceptorStateReader(host, descriptor, replica.machine(), config.pageCount());
    reconfigure(descriptor);
  }

  void reconfigure(PartitionDescriptor next) {
    List<NodeId> others = new ArrayList<>(next.replicas());
    others.remove(host.self());
    boolean isStable = next.peers().move() == null && next.peers().rebuilding().isEmpty();
    collection.reconfigure(others, !isStable);
  }

  /// Advances the garbage collection, unless the disk is full: collection must append to the log.
  void runMaintenance() {
    if (replica.machine().rules().replica() && host.hasDiskSpace()) {
      BallotFloor floor = replica.machine().acceptor().floor();
      replica.coordinator().raised(floor.refusedBelow());
      step(new GarbageCollectionEvent.Tick(floor, replica.machine().acceptor().count()));
    }
  }

  void received(NodeId from, PaxosMessage.OfFloor message) {
    if (host.hasDiskSpace()) {
      step(new GarbageCollectionEvent.Received(from, message));
    }
  }

  private void step(GarbageCollectionEvent event) {
    waiting.add(event);
    if (stepping || closed) {
      return;
    }
    stepping = true;
    for (GarbageCollectionEvent next = waiting.poll(); next != null; next = waiting.poll()) {
      List<GarbageCollectionEffect> effects = new ArrayList<>();
      collection.step(next, host.now(), effects);
      effects.forEach(this::execute);
    }
    stepping = false;
  }

  private void execute(GarbageCollectionEffect effect) {
    switch (effect) {
      case GarbageCollectionEffect.Send(NodeId to, PaxosMessage.OfFloor message) ->
          host.send(to, out -> PaxosCodec.write(out.u8(replica.channel()), message));
      case GarbageCollectionEffect.Log(PaxosMessage record) ->
          replica.log().append(PaxosRecord.encode(record), HybridTime.ZERO, _ -> {});
      case GarbageCollectionEffect.Walk(long lap, Bytes from) ->
          stateReader.read(
              lap,
              from,
              PAGE_BYTES_MAX.getInt(),
              page -> step(new GarbageCollectionEvent.Walked(lap, page.entries(), page.next())));
      case GarbageCollectionEffect.Finish(Bytes key) ->
          replica.coordinator().decide(key, () -> step(new GarbageCollectionEvent.Finished(key)));
    }
  }

  void close() {
    closed = true;
  }
}
