package dev.gamut.replication.raft;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.RandomSource;
import dev.gamut.replication.raft.message.RaftConfig;

/// How hostile a run of [RaftSchedule] is.
record RaftWeather(
    int voters,
    int learners,
    RaftWorld.Conditions conditions,
    double crash,
    double cut,
    double pause,
    double compact,
    double lose,
    boolean blank,
    boolean tinyLimits,
    boolean tails,
    long faultMillis,
    int spares) {
  static RaftWeather draw(RandomSource entropy) {
    boolean tinyLimits = entropy.chance(0.7);
    int voters = new int[] {1, 2, 3, 3, 3, 3, 5, 5}[entropy.below(8)];
    int learners = entropy.chance(0.2) ? 1 : 0;
    RaftWorld.Conditions conditions =
        new RaftWorld.Conditions(
            entropy.chance(0.5) ? entropy.below(30) / 100.0 : 0,
            entropy.chance(0.5) ? entropy.below(30) / 100.0 : 0,
            entropy.chance(0.5) ? entropy.below(10) / 100.0 : 0,
            1 + entropy.below(!tinyLimits && entropy.chance(0.5) ? 200 : 20),
            1 + entropy.below(entropy.chance(0.2) ? 400 : 10));
    return new RaftWeather(
        voters,
        learners,
        conditions,
        entropy.chance(0.6) ? 0.3 : 0.02,
        entropy.chance(0.6) ? 0.4 : 0,
        entropy.chance(0.4) ? 0.2 : 0,
        entropy.chance(0.6) ? 0.5 : 0,
        entropy.chance(0.5) ? 0.3 : 0,
        entropy.chance(0.5),
        tinyLimits,
        entropy.chance(0.3),
        entropy.chance(0.3) ? 400 : 1500,
        entropy.chance(0.5) ? 1 + entropy.below(3) : 0);
  }

  RaftConfig config() {
    return tails ? limits().reportingTails() : limits();
  }

  RaftConfig catalogConfig() {
    return limits().forCatalog(ClusterVersion.LATEST);
  }

  private RaftConfig limits() {
    return tinyLimits ? tinyLimitsConfig() : RaftConfig.defaults();
  }

  private static RaftConfig tinyLimitsConfig() {
    RaftConfig standard = RaftConfig.defaults();
    return new RaftConfig(
        standard.electionTimeoutMinNanos(),
        standard.electionTimeoutMaxNanos(),
        standard.heartbeatNanos(),
        standard.commitNoticeNanos(),
        200,
        600,
        3,
        400,
        4000,
        standard.gatheringNanos(),
        3,
        400,
        2,
        false,
        false);
  }
}
