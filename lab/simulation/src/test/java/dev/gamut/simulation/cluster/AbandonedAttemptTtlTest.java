package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An attempt that still waits on a node when another one is acknowledged must not extend the TTL.
final class AbandonedAttemptTtlTest {
  private static final OperationId ID = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
  private static final long TTL_NANOS = 30 * SECOND;

  private final ThreeSites sites = new ThreeSites(5);

  /// Without an age, the attempt waits for a poll, and otherwise for its lookup.
  @ParameterizedTest
  @CsvSource({
    "SIBLINGS, false, 1, false",
    "SIBLINGS, false, 2, false",
    "SIBLINGS, true, 2, false",
    "SIBLINGS, true, 2, true",
    "ADD_WINS, false, 1, false",
    "ADD_WINS, true, 2, false",
    "ADD_WINS, true, 2, true",
    "LAST_WRITER_WINS, false, 1, false",
    "LAST_WRITER_WINS, true, 2, false",
    "LAST_WRITER_WINS, true, 2, true"
  })
  void theWaitOfAnAttemptDoesNotExtendItsTtl(
      ConflictPolicy policy, boolean isSloppy, int writers, boolean hasAge) {
    assertExpiresOnTime(new Quorums(2, writers, isSloppy, policy), hasAge, false);
  }

  /// Under last-writer-wins, an attempt cannot be backdated past the writes of other keys.
  @ParameterizedTest
  @CsvSource({"1, false", "2, false", "2, true"})
  void writesToOtherKeysDoNotExtendTheTtl(int writers, boolean hasAge) {
    Quorums quorums = new Quorums(2, writers, true, ConflictPolicy.LAST_WRITER_WINS);
    assertExpiresOnTime(quorums, hasAge, true);
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "0, 15", "400, 15"})
  void aPutWithoutAnAgeSucceedsDuringAPartition(long roundTripMillis, long afterSeconds) {
    Quorums quorums = new Quorums(2, 2, true, ConflictPolicy.LAST_WRITER_WINS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    List<NodeId> nodes = sites.table("t").partitions().getFirst().participants();
    SimulatedApplicationClient client =
        sites.warmClientsOf(nodes.subList(2, 3), put("x")).getFirst();
    sites.setRoundTripExcept(200_000 + roundTripMillis * 1_000_000, client, nodes.get(2));
    sites.world.runFor(15 * SECOND);
    nodes.subList(0, 2).forEach(sites::cutFromPeers);
    sites.world.runFor(afterSeconds * SECOND);

    write(client, new Call.Named(put("k"), ID, AttemptAge.UNKNOWN));
  }

  private void assertExpiresOnTime(Quorums quorums, boolean hasAge, boolean isBusy) {
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    List<NodeId> nodes = sites.table("t").partitions().getFirst().participants();
    List<SimulatedApplicationClient> clients = sites.warmClientsOf(nodes.subList(0, 3), put("x"));
    SimulatedApplicationClient other =
        sites.warmClientsOf(nodes.subList(2, 3), put("x")).getFirst();
    List<SimulatedMachine> machines = nodes.stream().map(sites::machine).toList();
    List<SimulatedMachine> left = machines.subList(0, 2);
    List<SimulatedMachine> right =
        sites.nodes().stream().map(sites::machine).filter(each -> !left.contains(each)).toList();
    NetworkPartition cut = sites.world.network().partition(left, right);

    AttemptAge age = hasAge ? AttemptAge.repeated(3 * SECOND / 2) : AttemptAge.UNKNOWN;
    clients.getLast().submit(new Call.Named(put("k"), ID, age), _ -> {});
    sites.world.runFor(SECOND / 50);
    NetworkPartition _ =
        sites.world.network().partition(List.of(clients.getLast().machine()), machines);
    write(clients.getFirst(), new Call.Named(put("k"), ID, AttemptAge.first(0)));
    long expiryNanos = sites.world.nowNanos() + TTL_NANOS;
    for (int i = 0; i < 32; i++) {
      if (isBusy) {
        other.submit(put("x"), _ -> {});
      }
      sites.world.runFor(SECOND / 4);
    }
    sites.heal(cut);

    sites.world.runFor(expiryNanos - SECOND / 4 - sites.world.nowNanos());
    assertEquals("v", sites.read("t", "k"));
    sites.world.runFor(SECOND / 2);
    assertNull(sites.read("t", "k"));
  }

  private static Call put(String key) {
    Value value = Value.text("v").withTtl(TTL_NANOS / 1_000_000);
    return new Call.Put("t", Key.of(key), value, new Condition.Always(), 7 * SECOND);
  }
}
