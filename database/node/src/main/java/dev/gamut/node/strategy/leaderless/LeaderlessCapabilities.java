package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.NodeId;
import dev.gamut.model.Level;
import dev.gamut.model.LevelOffer;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;

/// The abilities of leaderless tables: which levels they offer, how many replicas a read needs, and
/// which requests Paxos decides.
record LeaderlessCapabilities(TableSpec table, PartitionDescriptor descriptor, NodeId self) {
  /// Of which quorums are counted.
  int replicaCount() {
    return descriptor.countInSite(table);
  }

  LevelOffer offer(Level.Kind level) {
    return LevelOffer.of(table.strategy(), table.quorums(), level);
  }

  /// The condition for which a read waits that Paxos does not decide.
  ///
  /// @param given the level that its receipt names
  /// @param durable of an atomic read, replicas that must hold what is found before it is answered
  record Reading(Level.Kind given, int quorum, int durable) {}

  Reading reading(NodeCall call) {
    Envelope asked = call.request().envelope();
    int count = replicaCount();
    Quorums quorums = table.quorums();
    Level.Kind kind = asked.level().rungs().getFirst().kind();
    // A session that does not know any more what it has seen here has to see everything.
    SessionNeed session = call.sessionNeed();
    boolean isForgotten = kind == Level.Kind.SESSION && session != null && session.mark() == null;
    boolean isOfOne = kind == Level.Kind.EVENTUAL || kind == Level.Kind.SESSION;
    boolean isOfTable = kind == Level.Kind.OF_TABLE || isOfOne;
    int least = isOfTable && !isForgotten ? 1 : quorums.regularReaders(count);
    // A handoff node has only what the replicas lack.
    boolean isReplica = descriptor.replicas().contains(self);
    int usual = isOfOne && isReplica ? 1 : quorums.read();
    int durable = kind == Level.Kind.ATOMIC ? quorums.write() : 0;
    int wanted = asked.quorum() == 0 ? usual : asked.quorum();
    int quorum = Math.max(durable, Math.max(least, wanted));
    boolean isRegular = quorums.isRegular(quorum, count);
    Level.Kind given =
        switch (kind) {
          case ATOMIC, CAUSAL, SESSION -> kind;
          case EVENTUAL, REGULAR, BOUNDED, LINEARIZABLE, OF_TABLE ->
              isRegular ? Level.Kind.REGULAR : Level.Kind.EVENTUAL;
        };
    return new Reading(given, quorum, durable);
  }

  /// Whether a call needs a decision.
  boolean isDecided(NodeCall call) {
    return RequestRules.isDecided(RequestShape.of(call.request()), table);
  }
}
