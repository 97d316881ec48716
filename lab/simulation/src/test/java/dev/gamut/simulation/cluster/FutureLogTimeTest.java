package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.model.Condition;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Items expire at half speed while the time of their log is ahead of the clocks.
final class FutureLogTimeTest {
  private final MigratingCluster nodes = new MigratingCluster(3);

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER", "LOCAL"})
  void anItemExpiresInAnIdlePartition(StrategyKind strategy) {
    createAheadOfClocks(strategy);
    restart();
    insert("k");
    nodes.world.runFor(7 * SECOND);
    assertEquals("v", nodes.read("t", "k"));
    nodes.world.runFor(2 * SECOND);
    assertNull(nodes.read("t", "k"));
    restart();
    assertNull(nodes.read("t", "k"));
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER", "LOCAL"})
  void anItemExpiresUnderTheLeaderWhoseClockWasWrong(StrategyKind strategy) {
    createAheadOfClocks(strategy);
    insert("k");
    for (int i = 0; i < 9; i++) {
      nodes.world.runFor(SECOND);
      insert("other" + i);
    }
    insert("k");
  }

  private void createAheadOfClocks(StrategyKind strategy) {
    int replicas = strategy == StrategyKind.LOCAL ? 1 : 3;
    nodes.create(
        new TableSpec("t", strategy, PartitionBy.HASH, 1, replicas, List.of())
            .withTtl(Duration.ofSeconds(4)));
    setClocks(120_000);
    insert("future");
    setClocks(0);
  }

  private void setClocks(long offsetMillis) {
    nodes.cluster.machines().forEach(machine -> machine.setClock(offsetMillis));
    nodes.world.runFor(5 * SECOND);
  }

  private void restart() {
    for (var machine : nodes.cluster.machines()) {
      machine.crash();
      machine.restart();
    }
    nodes.world.runFor(10 * SECOND);
  }

  private void insert(String key) {
    ThreeSites.write(nodes.client, MigratingCluster.put("t", key, "v", new Condition.Absent()));
  }
}
