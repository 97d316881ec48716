package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Flag;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Sequences of steps that random runs rarely take.
final class RareSequencesTest {
  private static final String ONCE = "a retry leaves a later write";
  private static final String REGULAR = "a regular read sees the preceding write";
  private static final Key KEY = Key.of("k");
  private static final Call PUT = MigratingCluster.put("t", "k", "v", new Condition.Always());
  private static final Call DELETE =
      new Call.Delete("t", KEY, new Condition.Always(), TIMEOUT_NANOS);

  @Test
  void aMigrationRetainsOutcomes() {
    MigratingCluster cluster = new MigratingCluster(3);
    TableSpec table = TableSpec.consensus("t").withReplicas(3);
    cluster.create(table.withPartitions(1));
    Call delete = new Call.Named(DELETE, newId(cluster));
    write(cluster.client, delete);
    write(cluster.client, PUT);
    cluster.convert(table.withPartitions(2));
    assertEquals("v", cluster.read("t", "k"));
    cluster.call(delete);
    assertEquals("v", cluster.read("t", "k"), ONCE);
  }

  /// Some puts arrive while the lock of the cutover is being replicated.
  @Test
  void aWriteAcknowledgedDuringACutoverIsMigrated() {
    MigratingCluster cluster = new MigratingCluster(3);
    cluster.create(
        TableSpec.singleLeader("t").with(Acknowledgement.ASYNC).withReplicas(3).withPartitions(1));
    write(cluster.client, PUT);
    cluster.setRoundTrip(SECOND / 25);
    Table source = cluster.begin(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    List<String> acknowledged = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      String key = "k" + i;
      cluster.client.submit(
          MigratingCluster.put("t", key, "v", new Condition.Always()),
          reply -> {
            if (SimulatedColocatedClient.isApplied(reply)) {
              acknowledged.add(key);
            }
          });
      cluster.world.runFor(SECOND / 50);
    }
    assertTrue(cluster.isReplacedWithin(source, 60));
    for (String key : List.copyOf(acknowledged)) {
      assertEquals("v", cluster.read("t", key), "an acknowledged write is migrated");
    }
  }

  @Test
  void aRetryInAnotherSiteLeavesALaterWrite() {
    var cluster = new MigratingCluster(RunParameters.toMeasureSites(2, Quorums.majorities(2)));
    cluster.create(TableSpec.multiLeader("t").withReplicas(2).withPartitions(1));
    SimulatedApplicationClient first = clientIn(cluster, "s0");
    SimulatedApplicationClient second = clientIn(cluster, "s1");
    OperationId id = newId(cluster);
    cluster.world.runFor(5 * SECOND);
    List<SimulatedMachine> nodes = cluster.cluster.machines();
    var cut = cluster.world.network().partition(nodes.subList(0, 2), nodes.subList(2, 4));
    long sentNanos = cluster.world.nowNanos();
    write(first, new Call.Named(DELETE, id, AttemptAge.first(0)));
    write(second, PUT);
    second.await(
        new Call.Named(DELETE, id, AttemptAge.repeated(cluster.world.nowNanos() - sentNanos)));
    cluster.world.network().mend(cut);
    cluster.world.runFor(15 * SECOND);
    assertEquals("v", cluster.read("t", "k"), ONCE);
  }

  @Test
  void aStaleReadOfASloppyTableHasAnEventualReceipt() {
    MigratingCluster cluster = new MigratingCluster(3);
    Quorums sloppy = new Quorums(1, 1, true, ConflictPolicy.SIBLINGS);
    cluster.create(TableSpec.leaderless("t").withReplicas(1).withPartitions(1).with(sloppy));
    var partition = cluster.table("t").partitions().getFirst();
    cluster.world.runFor(2 * SECOND);
    cluster.stop(partition.replicas().getFirst());
    cluster.world.runFor(10 * SECOND);
    write(cluster.client, PUT);
    cluster.stop(partition.peers().fallbacks().getFirst());
    cluster.machine(partition.replicas().getFirst()).restart();
    cluster.world.runFor(10 * SECOND);
    Reply reply =
        cluster.call(new Call.Get("t", KEY, new ReadTerms(Level.OF_TABLE, true, TIMEOUT_NANOS)));
    assertTrue(
        reply instanceof Reply.Read(var item, var receipt)
            && receipt != null
            && (item != null || receipt.level() == Level.Kind.EVENTUAL),
        REGULAR + ": " + reply);
  }

  /// The read finds the old value expired while the put is being replicated.
  @Test
  void anExpirationThatDeletesALaterWriteIsDetected() {
    assertDetected(
        Defect.EXPIRE_ANY_VERSION,
        "expiry precondition",
        () -> {
          MigratingCluster cluster = new MigratingCluster(3);
          cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
          write(cluster.client, PUT);
          cluster.setRoundTrip(SECOND / 10);
          Value expiring = Value.text("old").withTtl(1);
          write(
              cluster.client,
              new Call.Put("t", KEY, expiring, new Condition.Always(), TIMEOUT_NANOS));

          cluster.client.submit(new Call.Get("t", KEY, ReadTerms.within(TIMEOUT_NANOS)), _ -> {});
          cluster.world.runFor(SECOND / 20);
          write(cluster.client, PUT);
          cluster.world.runFor(SECOND);

          assertEquals("v", cluster.read("t", "k"));
        });
  }

  @Test
  void anExplicitLevelIsNotDegraded() {
    MigratingCluster cluster = new MigratingCluster(3);
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    cluster.change(
        new CatalogChange.AlterTable(
            "t", TableAlteration.parse(Map.of("whenOverloaded", "level=eventual, flag=lite"))));
    cluster.change(new CatalogChange.SetFlag(Flag.on("lite")));
    cluster.world.runFor(2 * SECOND);

    Reply reply =
        cluster.call(
            new Call.Get("t", KEY, new ReadTerms(Level.linearizable(), true, TIMEOUT_NANOS)));

    assertTrue(
        reply instanceof Reply.Read(_, var receipt)
            && receipt != null
            && receipt.level() == Level.Kind.LINEARIZABLE,
        "the requested level: " + reply);
  }

  private static SimulatedApplicationClient clientIn(MigratingCluster cluster, String site) {
    return new SimulatedApplicationClient(
        cluster.world, site, ClientConfig.of(cluster.cluster.addresses()).withSite(site), _ -> {});
  }

  private static OperationId newId(MigratingCluster cluster) {
    var granted = (Reply.Granted) cluster.call(new Call.GrantClient(600_000, TIMEOUT_NANOS));
    return new OperationId(granted.client(), 1, 1, granted.expires());
  }

  private static void write(SimulatedApplicationClient client, Call call) {
    Reply reply = client.await(call);
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }
}
