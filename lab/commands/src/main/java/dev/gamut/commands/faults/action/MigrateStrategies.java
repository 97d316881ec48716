package dev.gamut.commands.faults.action;

import dev.gamut.commands.faults.FaultTestAction;
import dev.gamut.commands.faults.Round;
import java.io.IOException;
import java.util.random.RandomGenerator;

/// Converts a leaderless table to consensus, to multi-leader, to consensus, and back to leaderless.
public record MigrateStrategies(String name, String table) implements FaultTestAction {
  private static final String CONSENSUS = "--strategy consensus --replicas 3 --siblings latest";
  private static final int MULTI_LEADER_MILLIS_MAX = 3_000;

  @Override
  public boolean isFault() {
    return false;
  }

  @Override
  public void perform(Round round, RandomGenerator random)
      throws IOException, InterruptedException {
    StrategyMigration.run(round, table, CONSENSUS);
    // With one node in each site, a multi-leader table acknowledges a write that one disk has.
    round.unreplicatedWrites().lockInterruptibly();
    try {
      StrategyMigration.run(round, table, "--strategy multi-leader --replicas 1");
      Thread.sleep(random.nextInt(MULTI_LEADER_MILLIS_MAX));
      StrategyMigration.run(round, table, CONSENSUS);
    } finally {
      round.unreplicatedWrites().unlock();
    }
    StrategyMigration.run(round, table, "--strategy leaderless");
  }
}
