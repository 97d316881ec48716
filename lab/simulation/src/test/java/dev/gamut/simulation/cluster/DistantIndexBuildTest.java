package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A query waits for the build of its global index, so the build must take few round trips.
final class DistantIndexBuildTest {
  private static final long ROUND_TRIP_NANOS = 800_000_000;

  @Test
  void aNewIndexOfASmallTableIsAvailableWithinTwentyRoundTrips() {
    MigratingCluster cluster = new MigratingCluster(3);
    cluster.create(
        TableSpec.consensus("t")
            .withReplicas(3)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1)));
    ThreeSites.write(
        cluster.client,
        new Call.Put(
            "t", Key.of("k"), Value.document("{\"n\":1}"), new Condition.Always(), 10 * SECOND));
    cluster.setRoundTrip(ROUND_TRIP_NANOS);
    cluster
        .cluster
        .machines()
        .forEach(
            node ->
                cluster
                    .world
                    .network()
                    .between(cluster.client.machine(), node, LinkProfile.local()));
    cluster.world.runFor(30 * SECOND);
    cluster.change(
        new CatalogChange.CreateIndex(
            "t", IndexSpec.local("by", "n").with(IndexSpec.Scope.GLOBAL)));
    // A query that waited longer would scan the table.
    ReadTerms terms = new ReadTerms(Level.eventual(), false, SECOND / 4);
    cluster.world.runFor(5 * SECOND + 20 * ROUND_TRIP_NANOS - terms.timeoutNanos());
    Call query =
        new Call.Query(
            "t", IndexRange.between("by", List.of(1), null, null), PageRequest.first(10), terms);

    assertEquals(1, ThreeSites.expect(Reply.Queried.class, cluster.client, query).rows().size());
  }
}
