package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A rebuild without force discards no write, even if only that replica has it.
final class UnforcedRebuildTest {
  private final ThreeSites sites = new ThreeSites();

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void theReplicaFirstHandsOverAWriteWithOneCopy(int number) {
    NodeId node = new NodeId(number);
    Quorums quorums = new Quorums(2, 2, false, ConflictPolicy.SIBLINGS);
    sites.create(
        new TableSpec("t", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 3, List.of(), quorums));
    SimulatedApplicationClient local = sites.clientOf(node);
    ThreeSites.write(local, put("first"));
    long origin = partition().originOf(node);
    CatalogChange rebuild = new CatalogChange.RebuildReplica(partition().id(), node, origin, false);

    NetworkPartition cut = sites.isolate(node, local);
    ThreeSites.write(local, put("alone"));
    sites.world.runFor(10 * ThreeSites.SECOND);
    SimulatedApplicationClient operator = sites.clientOf(new NodeId(number % 3 + 1));
    Reply rejection =
        ThreeSites.expect(
            Reply.Failed.class, operator, new Call.Change(rebuild, ThreeSites.TIMEOUT_NANOS));
    assertTrue(rejection.toString().contains("is unreachable"), rejection::toString);
    sites.heal(cut);
    assertEquals(origin, partition().originOf(node));

    cut = sites.cutFromPeers(node);
    ThreeSites.write(local, put("recent"));
    sites.world.network().mend(cut);
    sites.change(rebuild);
    assertNotEquals(origin, partition().originOf(node));
    assertTrue(sites.holdsWithin(() -> !partition().isRebuilding(node), 30));
    ThreeSites.write(local, put("last"));
    assertEquals("alone", sites.read("t", "alone"));
    assertEquals("recent", sites.read("t", "recent"));
  }

  private PartitionDescriptor partition() {
    return sites.table("t").partitions().getFirst();
  }

  private static Call put(String key) {
    return new Call.Put(
        "t",
        Key.of(key),
        Value.text(key),
        new Condition.Always(),
        new WriteTerms(false, 1, ThreeSites.TIMEOUT_NANOS));
  }
}
