package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static dev.gamut.simulation.cluster.ConvertingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.Operation.ReadChanges;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Each replica of a leaderless partition has its own change feed, and a switch between them
/// repeats changes. A reader that switches with every page might never advance.
final class RemoteFeedReaderTest {
  private static final int WRITES = 12;

  private final ConvertingCluster cluster =
      new ConvertingCluster(
          RunParameters.toMeasureSites(3, new Quorums(2, 2, false, ConflictPolicy.SIBLINGS)));

  @Test
  void aReaderThatCannotReachItsSiteStaysWithOneReplica() throws MalformedException {
    TableSpec table = TableSpec.multiLeader("t").withReplicas(3).withPartitions(1);
    cluster.create(table.withChanges(Duration.ofHours(1)));
    cluster.world.runFor(2 * SECOND);
    for (int i = 0; i < WRITES; i++) {
      Call put =
          new Call.Put("t", Key.of("k" + i), Value.text("v"), new Condition.Always(), SECOND);
      assertTrue(NodeClient.isApplied(cluster.call(put)));
    }
    ClientConfig config = ClientConfig.of(cluster.cluster.addresses()).withSite("s0");
    ProgramClient reader = new ProgramClient(cluster.world, "reader", config, _ -> {});
    List<SimulatedMachine> site =
        cluster.catalog().members().stream()
            .filter(member -> member.site().equals("s0"))
            .map(member -> cluster.machine(member.id()))
            .toList();
    cluster.world.network().partition(List.of(reader.machine()), site);
    cluster.world.runFor(10 * SECOND);
    PartitionId partition = cluster.table("t").partitions().getFirst().id();

    Set<Long> origins = new TreeSet<>();
    Bytes position = ReadChanges.FROM_FIRST;
    for (int i = 0; i < WRITES; i++) {
      Reply reply =
          reader.await(new Call.ReadChanges("t", partition, position, 1, 0, TIMEOUT_NANOS));
      position = assertInstanceOf(Reply.PartitionChanges.class, reply, reply::toString).next();
      origins.add(PartitionPosition.read(position).origin());
    }
    assertEquals(1, origins.size(), origins::toString);
  }
}
