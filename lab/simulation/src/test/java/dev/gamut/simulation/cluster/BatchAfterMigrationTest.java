package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.RunParameters;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BatchAfterMigrationTest {
  @Test
  void aStaleClientsBatchFollowsTheRulesOfTheNewStrategy() {
    MigratingCluster cluster =
        new MigratingCluster(
            new RunParameters(
                3,
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                StrategyKind.MULTI_LEADER,
                PartitionBy.HASH,
                Quorums.majorities(1),
                false,
                true));
    cluster.create(TableSpec.multiLeader("t").withReplicas(1).withPartitions(1));
    SimulatedApplicationClient stale =
        new SimulatedApplicationClient(
            cluster.world, "stale", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    assertInstanceOf(Reply.CatalogIs.class, stale.await(new Call.GetCatalog(TIMEOUT_NANOS)));
    cluster.convert(TableSpec.leaderless("t").withReplicas(3).withPartitions(1));
    List<Call.Entry> entries =
        List.of(
            new Call.Entry(Key.of("a"), Value.text("v"), new Condition.Always()),
            new Call.Entry(Key.of("b"), Value.text("v"), new Condition.Absent()));
    Reply reply = stale.await(new Call.PutMany("t", entries, WriteTerms.within(TIMEOUT_NANOS)));
    assertTrue(
        assertInstanceOf(Reply.Many.class, reply).replies().stream()
            .allMatch(SimulatedColocatedClient::isApplied),
        reply::toString);
  }
}
