package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.Run;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class UnreplicatedWritesTest {
  @Test
  void aShutdownFailsIfItHadToKillANode(@TempDir Path folder) throws Exception {
    try (ScratchCluster scratch = ScratchCluster.start(folder, 1, 256)) {
      LocalCluster cluster = scratch.cluster();
      Shutdown shutdown = Shutdown.run(cluster, cluster.nodes(), Duration.ZERO, _ -> {});

      assertEquals(LocalNode.State.STOPPED, cluster.node("n1").state());
      CommandException failure = assertThrows(CommandException.class, shutdown::requireClean);
      assertEquals(4, failure.exit().code());
    }
  }

  @Test
  void downFailsIfAnAsyncLeaderCannotReplicateItsWrites(@TempDir Path folder) throws Exception {
    try (ScratchCluster scratch = ScratchCluster.start(folder, 2, 256);
        Gamut gamut = Gamut.connect(scratch.cluster().node("n1").member().frameAddress())) {
      TableSpec spec = TableSpec.singleLeader("events").with(Acknowledgement.ASYNC);
      Table events = gamut.createTable(spec.withReplicas(2).withPartitions(1));
      String leader =
          events
              .put("k", "1", WriteOptions.DEFAULT.withReceipt())
              .receipt()
              .orElseThrow()
              .servedBy()
              .toString();
      assertEquals("1", events.get("k").text().orElseThrow());
      scratch.cluster().pause(scratch.cluster().node(leader.equals("n1") ? "n2" : "n1"));
      assertTrue(events.put("k", "2").isApplied());
      scratch.cluster().kill(scratch.cluster().node(leader.equals("n1") ? "n2" : "n1"));

      Run down = Run.gamut("down", "--data", folder.toString());
      assertEquals(4, down.exit(), down::err);
      assertTrue(down.err().contains(leader + " stopped with writes"), down::err);
      assertEquals(0, Run.gamut("down", "--data", folder.toString()).exit());
    }
  }
}
