package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.backup.item.LostWrite;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// The marker with which a table with a change feed expires a value is not a later delete.
final class ExpiredWinnerTest {
  private static final Key KEY = Key.of("k");

  private final ThreeSites sites = new ThreeSites();

  @Test
  void aLostValueRemainsRestorableWhileItsWinnerExpires() {
    TableSpec spec = TableSpec.multiLeader("t").lastWriterWins().withChanges(Duration.ofHours(1));
    sites.create(spec.withReplicas(1).withPartitions(1));
    Table table = sites.table("t");
    NetworkPartition cut = sites.cutFromPeers(new NodeId(2));
    put(2, Value.text("lost"));
    sites.world.runFor(2 * SECOND);
    put(1, Value.text("winner").expiringAfter(Duration.ofSeconds(20)));
    sites.heal(cut);

    Call get = new Call.Get("t", KEY, LostWrite.readTerms(table.spec(), TIMEOUT_NANOS));
    Call list = new Call.GetConflicts("t", KEY, 10, TIMEOUT_NANOS);
    for (int i = 0; i < 100; i++) {
      sites.world.runFor(SECOND / 4);
      Reply.Read read = expect(Reply.Read.class, sites.client, get);
      Reply.Conflict loss =
          expect(Reply.Conflicts.class, sites.client, list).conflicts().getFirst();
      assertInstanceOf(
          LostWrite.Restoration.Write.class,
          LostWrite.of(LostWrite.Ledger.CONFLICTS, loss, table)
              .restorationAfter(read, false, sites.world.wallMillis()));
    }
  }

  private void put(int node, Value value) {
    ThreeSites.write(
        sites.clientOf(new NodeId(node)),
        new Call.Put("t", KEY, value, new Condition.Always(), TIMEOUT_NANOS));
  }
}
