package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class IsolatedHealthTest {
  @Test
  void anIsolatedNodeIsServingAlthoughItCannotFinishARebuild() {
    try (EmbeddedCluster cluster =
        Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3).withHttp())) {
      Gamut gamut = cluster.client();
      var _ = gamut.createTable(TableSpec.local("t").withPartitions(3));
      var table = gamut.createTable(TableSpec.leaderless("r").withPartitions(1));
      PartitionDescriptor partition = table.lineage().newest().partitions().getFirst();
      NodeId node = new NodeId(1);
      cluster.stop(3);
      long timeoutNanos = TimeUnit.SECONDS.toNanos(30);
      var _ =
          gamut.call(
              new Call.RebuildReplica(
                  partition.id(), node, partition.originOf(node), true, timeoutNanos));
      assertReaches(ServingStatus.NOT_SERVING, cluster);

      cluster.stop(2);

      assertReaches(ServingStatus.SERVING, cluster);
    }
  }

  private static void assertReaches(ServingStatus expected, EmbeddedCluster cluster) {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(cluster.httpAddresses().getFirst()).usePlaintext().build();
    try {
      var changes =
          HealthGrpc.newBlockingStub(channel)
              .withDeadlineAfter(30, TimeUnit.SECONDS)
              .watch(HealthCheckRequest.getDefaultInstance());
      if (changes.next().getStatus() != expected) {
        assertEquals(expected, changes.next().getStatus());
      }
    } finally {
      channel.shutdownNow();
    }
  }
}
