package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.StorageImage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A disk is reverted while the only other replica of its latest write is down.
final class UndetectedRevertTest {
  private static final long SECOND = MigratingCluster.SECOND;
  private static final NodeId REVERTED = new NodeId(1);
  private static final NodeId UNAWARE = new NodeId(2);
  private static final NodeId WITNESS = new NodeId(3);

  private final ThreeSites sites = new ThreeSites();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesBeforeAndAfterTheRevertSurvive(boolean isConditional) {
    Condition condition = isConditional ? new Condition.Absent() : new Condition.Always();
    Quorums quorums = new Quorums(2, 2, false, ConflictPolicy.SIBLINGS);
    sites.create(
        new TableSpec("t", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 3, List.of(), quorums));
    put("first", condition);
    sites.stop(UNAWARE);
    sites.world.runFor(3 * SECOND);
    StorageImage copy = requireNonNull(StorageImage.of(sites.machine(REVERTED)));
    put("before", condition);
    sites.stop(WITNESS);
    sites.stop(REVERTED);
    sites.cluster.replaceDisk(sites.machine(REVERTED), copy);
    sites.machine(REVERTED).restart();
    sites.machine(REVERTED).supervise(true);
    sites.machine(UNAWARE).restart();
    sites.world.runFor(10 * SECOND);
    put("after", condition);
    sites.machine(WITNESS).restart();
    sites.world.runFor(40 * SECOND);

    for (String key : List.of("first", "before", "after")) {
      assertEquals(key, sites.read("t", key));
    }
    assertNull(sites.cluster.divergence());
  }

  private void put(String key, Condition condition) {
    ThreeSites.write(sites.clientOf(REVERTED), MigratingCluster.put("t", key, key, condition));
  }
}
