package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The scan with which a backup reads a leaderless table.
final class MergedScanTest {
  private static final long TIMEOUT = 10_000_000_000L;

  private final SimulatedWorld world =
      new SimulatedWorld(1, FaultMix.quiet().with(FaultKind.FRAME_LOST, 0.3));
  private final SimulatedServerCluster cluster =
      new SimulatedServerCluster(world, 3, SimulatedServerCluster.Setup.USUAL);

  /// A conditional write is acknowledged when a majority has accepted it. The commit messages that
  /// put it into their items can be lost with the proposer.
  @Test
  void aConditionalWriteIsFoundWithoutItsProposer() {
    int complete = completeScans(false);
    assertTrue(complete > 100, complete + " scans were complete");
  }

  /// With lost messages and little time, replicas often cannot complete the write.
  @Test
  void aScanIsIncompleteIfTheReplicasCannotCompleteAConditionalWrite() {
    int complete = completeScans(true);
    assertTrue(complete > 0, "no scan was complete");
  }

  /// Scans after each of 200 writes, and requires the write in every scan that is complete.
  private int completeScans(boolean isHurried) {
    cluster.start();
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, cluster.machines().getFirst(), cluster.addresses());
    TableSpec spec = TableSpec.leaderless("t").withPartitions(1).forNodes(3);
    ask(client, new Call.CreateTable(spec, TIMEOUT));
    Table table = ((Reply.TableIs) ask(client, new Call.GetTable("t", TIMEOUT))).table();
    PartitionDescriptor partition = table.partitions().getFirst();
    int checked = 0;
    for (int i = 0; i < 200; i++) {
      Key key = Key.of("k" + i);
      world.takeChances(true);
      Reply put =
          ask(
              client,
              new Call.Put(
                  "t", key, Value.text("v"), new Condition.Absent(), WriteTerms.within(TIMEOUT)));
      world.takeChances(isHurried);
      if (put instanceof Reply.Written(Outcome.Applied(Version version), _)) {
        List<NodeId> proposer =
            partition.replicas().stream()
                .filter(node -> partition.originOf(node) == version.dot().origin())
                .toList();
        Call scan =
            new BackupCall.ScanReplicas(
                table.id(),
                partition.from(),
                proposer,
                List.of(),
                1_000,
                1 << 20,
                isHurried ? TIMEOUT / 200 : TIMEOUT);
        if (ask(client, scan) instanceof Reply.MergedPage merged && merged.isComplete()) {
          assertTrue(
              merged.page().rows().stream().anyMatch(row -> row.key().equals(key)), key.toString());
          checked++;
        }
      }
    }
    return checked;
  }

  private static Reply ask(SimulatedColocatedClient client, Call call) {
    List<Reply> replies = new ArrayList<>();
    client.await(call, replies::add);
    return replies.getFirst();
  }
}
