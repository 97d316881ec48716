package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Distant followers notice their leader's failure at the same time, and must not split the vote.
final class DistantElectionTest {
  @Test
  void everyPartitionFailsOverWithinTenRoundTrips() {
    MigratingCluster cluster = new MigratingCluster(3);
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(24));
    cluster.setRoundTrip(800_000_000);
    cluster.world.runFor(15 * SECOND);
    List<Key> keys = IntStream.range(0, 100).mapToObj(i -> Key.of("k" + i)).toList();
    Call read = new Call.GetMany("t", keys, new ReadTerms(Level.linearizable(), false, 8 * SECOND));
    var _ = cluster.call(read);

    cluster.stop(new NodeId(1));

    if (!(cluster.call(read) instanceof Reply.Many(List<Reply> replies))) {
      throw new AssertionError("the batch failed");
    }
    replies.forEach(reply -> assertInstanceOf(Reply.Read.class, reply));
  }
}
