package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.cli.local.Startup.Health;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.testing.FreePorts;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class StartupTest {
  @Test
  void theProgressOfARebuildIsSummarizedFromTheLog() {
    TransferSummary summary = new TransferSummary();
    assertFalse(summary.isRunning());
    """
    transfer-start partition=p1 from=n1 bytes=0 estimatedBytes=9 kind=snapshot
    transfer-start partition=p2 from=n2 bytes=0 estimatedBytes=unknown kind=rebuild
    transfer-wait partition=p3
    transfer-end partition=p1 from=n1 bytes=1048576 estimatedBytes=9 outcome=complete
    transfer-start partition=p3 from=n1 bytes=0 estimatedBytes=9 kind=snapshot
    transfer-end partition=p3 from=n1 bytes=5000000 estimatedBytes=9 outcome=aborted
    transfer-progress partition=p2 from=n2 bytes=2097152 estimatedBytes=unknown millis=5000
    """
        .lines()
        .forEach(line -> summary.add("2026-01-01T00:00:00Z INFO " + line));
    assertTrue(summary.isRunning());
    assertEquals(
        "receiving 1 replica (1 complete, " + Text.size(3 << 20) + " in total so far)",
        summary.toText());
  }

  @Test
  void aNodeThatServesAlreadyIsWaitedForBecauseOfItsHttpPort() throws IOException {
    MemberAddress member =
        new MemberAddress(new NodeId(1), "127.0.0.1", FreePorts.next(), FreePorts.next());
    Health health = Health.of(member, NodeSockets.PLAIN);
    assertEquals(
        "n1, whose HTTP port is not open yet; it last logged: mode-changed mode=serving",
        Startup.waitedFor("n1", health, "mode-changed mode=serving"));
    assertEquals(
        "n1, which is not serving yet; it last logged: mode-changed mode=recovering",
        Startup.waitedFor("n1", Health.NOT_SERVING, "mode-changed mode=recovering"));
  }

  @Test
  @Tag("slow")
  @Timeout(60)
  void anIsolatedNodeHasStartedAlthoughItCannotFinishARebuild() throws IOException {
    try (EmbeddedCluster cluster =
        Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3).withHttp())) {
      var _ = cluster.client().createTable(TableSpec.local("t").withPartitions(3));
      var table = cluster.client().createTable(TableSpec.leaderless("r").withPartitions(1));
      PartitionDescriptor partition = table.lineage().newest().partitions().getFirst();
      NodeId node = new NodeId(1);
      int port = Integer.parseInt(cluster.httpAddresses().getFirst().replaceAll(".*:", ""));
      MemberAddress member = new MemberAddress(node, "127.0.0.1", FreePorts.next(), port);
      cluster.stop(3);
      long timeoutNanos = TimeUnit.SECONDS.toNanos(30);
      var _ =
          cluster
              .client()
              .call(
                  new Call.RebuildReplica(
                      partition.id(), node, partition.originOf(node), true, timeoutNanos));
      assertReaches(Health.CATCHING_UP, member, cluster.client());

      cluster.stop(2);

      assertReaches(Health.SERVING, member, cluster.client());
    }
  }

  private static void assertReaches(Health expected, MemberAddress member, Gamut client) {
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (Health.of(member, NodeSockets.PLAIN) != expected && System.nanoTime() < deadlineNanos) {
      var _ = client.catalog();
    }
    assertEquals(expected, Health.of(member, NodeSockets.PLAIN));
  }
}
