package dev.gamut.cli.table;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class CanceledMoveTest {
  @Test
  void dataThatOnlyTheDestinationMayHaveIsDiscardedOnlyWithLost() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(4))) {
      String create = "table create t --strategy leaderless --partitions 1 -N 3";
      assertEquals(0, run(cluster, create + " --conflict last-writer-wins").exit());
      PartitionDescriptor partition = partition(cluster);
      NodeId to = other(partition.replicas());
      cluster.stop(to.value());
      String move = "table move t --from " + partition.replicas().getFirst() + " --to " + to;
      assertEquals(ExitCode.UNKNOWN.code(), run(cluster, move + " --wait 0").exit());
      assertEquals(0, run(cluster, move + " --cancel").exit());

      Run repeated = run(cluster, move + " --cancel");
      assertEquals(ExitCode.REFUSED.code(), repeated.exit(), repeated.out());
      assertTrue(repeated.err().contains("add --lost"), repeated.err());
      assertNotNull(partition(cluster).peers().move());

      assertEquals(0, run(cluster, move + " --cancel --lost").exit());
      assertNull(partition(cluster).peers().move());
    }
  }

  @Test
  void aDestinationThatRespondsKeepsHandingOff() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(4))) {
      String create = "table create t --strategy leaderless --partitions 1 -N 3";
      assertEquals(0, run(cluster, create + " --conflict last-writer-wins").exit());
      List<NodeId> replicas = partition(cluster).replicas();
      // Neither the move nor the handoff can finish without this replica.
      cluster.stop(replicas.getLast().value());
      String move = "table move t --from " + replicas.getFirst() + " --to " + other(replicas);
      assertEquals(ExitCode.UNKNOWN.code(), run(cluster, move + " --wait 0").exit());
      assertEquals(0, run(cluster, move + " --cancel").exit());

      Run repeated = run(cluster, move + " --cancel");
      assertEquals(0, repeated.exit(), repeated.err());
      assertTrue(isWithdrawing(cluster));
    }
  }

  @Test
  void theDrainOfAHandoffNodeCannotBeCanceled() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(5))) {
      String create = "table create t --strategy leaderless --partitions 1 -N 3 --sloppy";
      assertEquals(0, run(cluster, create).exit());
      NodeId handoff = partition(cluster).peers().fallbacks().getFirst();
      cluster.stop(partition(cluster).replicas().getLast().value());
      var drain = new CatalogChange.SetMemberState(handoff, Member.State.DRAINING);
      var _ = cluster.client().call(new Call.Change(drain, 10_000_000_000L));
      for (int i = 0; i < 600 && !isWithdrawing(cluster); i++) {
        LockSupport.parkNanos(50_000_000);
      }
      NodeId from = requireNonNull(partition(cluster).peers().move()).from();

      Run canceled = run(cluster, "table move t --cancel --from " + from + " --to " + handoff);
      assertEquals(ExitCode.REFUSED.code(), canceled.exit(), canceled.out());
      assertTrue(
          canceled.err().contains("gamut node drain " + handoff + " --lost"), canceled.err());
      assertTrue(isWithdrawing(cluster));
    }
  }

  @Test
  void aMoveOutOfTheHomeSiteWarnsThatItWillBeUndone() throws Exception {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(2).withSites("eu", "us");
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      assertEquals(0, run(cluster, "table create t --partitions 1 -N 1 --home eu").exit());
      Run moved = run(cluster, "table move t --from n1 --to n2");
      assertEquals(0, moved.exit(), moved.err());
      assertTrue(moved.err().contains("back to the home site eu"), moved.err());
    }
  }

  private static boolean isWithdrawing(EmbeddedCluster cluster) {
    Move move = partition(cluster).peers().move();
    return move != null && move.stage() == Move.Stage.WITHDRAWING;
  }

  private static NodeId other(List<NodeId> replicas) {
    return IntStream.rangeClosed(1, 4)
        .mapToObj(NodeId::new)
        .filter(node -> !replicas.contains(node))
        .findFirst()
        .orElseThrow();
  }

  private static PartitionDescriptor partition(EmbeddedCluster cluster) {
    return requireNonNull(cluster.client().catalog().table("t")).partitions().getFirst();
  }

  private static Run run(EmbeddedCluster cluster, String command) {
    String servers = String.join(",", cluster.addresses());
    return Run.gamut((command + " --server " + servers).split(" ", -1));
  }
}
