package dev.gamut.replication.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Replicas that look up one write in virtual time. A subclass provides the network.
abstract class LookupFixture {
  static final long MILLI = 1_000_000;
  static final Bytes KEY = Bytes.utf8("k");
  static final WriteName NAME = new WriteName(7, 1);

  final List<HomeReplica> replicas = new ArrayList<>();
  List<NodeId> nodes = List.of();
  long millis = 1;

  abstract void execute(HomeReplica from, LeaderlessEffect effect);

  abstract void deliverMessages();

  void start(ConflictPolicy policy, int count) {
    nodes = IntStream.rangeClosed(1, count).mapToObj(NodeId::new).toList();
    nodes.forEach(id -> replicas.add(newReplica(id, policy)));
    replicas.forEach(replica -> replica.start(now()));
  }

  HomeReplica newReplica(NodeId id, ConflictPolicy policy) {
    ReplicaSet set = new ReplicaSet(id, nodes, List.of());
    MergeRules rules = new MergeRules(policy, 64, true);
    var replica = new HomeReplica(id, set, rules, LeaderlessConfig.defaults(), this::execute);
    replica.writesMarkers = true;
    return replica;
  }

  void runFor(long durationMillis) {
    for (long end = millis + durationMillis; millis < end; millis += 10) {
      deliverMessages();
      for (HomeReplica replica : replicas) {
        while (replica.unsyncedCount() > 0) {
          replica.sync(now());
        }
        replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.RECALLS), now());
        replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.WRITES), now());
      }
    }
  }

  Now now() {
    return new Now(millis * MILLI, 10_000 + millis);
  }
}
