package dev.gamut.node.strategy;

import dev.gamut.model.StrategyKind;
import dev.gamut.node.strategy.consensus.ConsensusStrategy;
import dev.gamut.node.strategy.leaderless.LeaderlessStrategy;
import dev.gamut.node.strategy.local.LocalStrategy;
import dev.gamut.node.strategy.replica.ReplicaStrategy;

/// Maps each [StrategyKind] to its implementation.
public final class StrategyRegistry {
  private static final ReplicaStrategy LOCAL = new LocalStrategy();
  private static final ReplicaStrategy CONSENSUS = new ConsensusStrategy();
  private static final ReplicaStrategy LEADERLESS = new LeaderlessStrategy();

  private StrategyRegistry() {}

  public static ReplicaStrategy of(StrategyKind kind) {
    return switch (kind) {
      case LOCAL -> LOCAL;
      case CONSENSUS -> CONSENSUS;
      case SINGLE_LEADER -> CONSENSUS;
      case LEADERLESS, MULTI_LEADER -> LEADERLESS;
    };
  }
}
