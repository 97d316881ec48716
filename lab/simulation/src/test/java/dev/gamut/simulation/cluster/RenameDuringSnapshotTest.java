package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RenameDuringSnapshotTest {
  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = 30_000 * MILLI;

  @Test
  void aSnapshotWithTheOldNameHasNoWriteThatFollowsTheRename() {
    ThreeSites sites = new ThreeSites();
    SimulatedApplicationClient near = sites.clientNear(new NodeId(1));
    SimulatedApplicationClient far = sites.clientNear(new NodeId(1));
    sites.setRoundTrip(MILLI);
    for (NodeId node : sites.nodes()) {
      sites
          .world
          .network()
          .between(
              far.machine(),
              sites.machine(node),
              new LinkProfile(100 * MILLI, 0, 1L << 30, 1L << 26));
    }
    sites.change(
        new CatalogChange.CreateTable(TableSpec.consensus("t0").withPartitions(1).forNodes(3)));
    for (int i = 0; i < 14; i++) {
      List<Reply> opened = new ArrayList<>();
      far.submit(new BackupCall.OpenViews(null, 100L * i + 1, TIMEOUT), opened::add);
      sites.world.runFor(i * 50L * MILLI);
      String next = "t" + (i + 1);
      var _ =
          ThreeSites.expect(
              Reply.Changed.class,
              near,
              new Call.Change(new CatalogChange.RenameTable("t" + i, next), TIMEOUT));
      ThreeSites.write(
          near, new Call.Put(next, Key.of(next), Value.text("v"), new Condition.Always(), TIMEOUT));
      assertTrue(sites.world.runUntil(() -> !opened.isEmpty(), sites.world.nowNanos() + TIMEOUT));

      Reply.Views snapshot = assertInstanceOf(Reply.Views.class, opened.getFirst());
      assertEquals(List.of(), snapshot.gaps());
      Call read =
          new BackupCall.ReadView(snapshot.views().getFirst(), Bytes.EMPTY, 100, 4 << 10, TIMEOUT);
      if (snapshot.catalog().table(next) == null) {
        assertEquals(i, ThreeSites.expect(Reply.Page.class, far, read).rows().size());
      }
      var _ = far.await(new BackupCall.CloseViews(snapshot.views(), TIMEOUT));
    }
  }
}
