package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.MigrationStep;
import dev.gamut.wire.NodeStatus;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the commands that the contract test does not generate, with distant and lagging nodes.
final class OperatorCommandsTest {
  private static final long ROUND_TRIP_NANOS = 400_000_000;

  private final ThreeSites sites = new ThreeSites(4);

  private static TableSpec table(String strategy) {
    return TableOptions.create(
        "t", Map.of("strategy", strategy, "partitions", "1", "replicas", "3"));
  }

  private PartitionDescriptor partition() {
    return sites.table("t").partitions().getFirst();
  }

  private static Call put(String key) {
    return MigratingCluster.put("t", key, "v", new Condition.Always());
  }

  private void makeDistant(NodeId node) {
    LinkProfile link = new LinkProfile(ROUND_TRIP_NANOS / 2, 0, 1L << 30, 1L << 26);
    for (NodeId other : sites.nodes()) {
      if (!other.equals(node)) {
        sites.world.network().between(sites.machine(node), sites.machine(other), link);
      }
    }
  }

  /// Makes a distant replica miss a put and a delete, and leaves it partitioned.
  private NetworkPartition writeWithout(NodeId lagging) {
    makeDistant(lagging);
    write(sites.client, put("deleted"));
    sites.world.runFor(5 * SECOND);
    NetworkPartition cut = sites.isolate(lagging);
    sites.world.runFor(10 * SECOND);
    write(sites.client, put("added"));
    write(
        sites.client,
        new Call.Delete("t", Key.of("deleted"), new Condition.Always(), TIMEOUT_NANOS));
    return cut;
  }

  private static boolean exists(SimulatedApplicationClient client, String key) {
    Call get = new Call.Get("t", Key.of(key), ReadTerms.within(3 * TIMEOUT_NANOS));
    return expect(Reply.Read.class, client, get).item() != null;
  }

  /// Reads both writes through a node until a command has completed, and once afterward.
  private void assertWritesAreVisibleUntil(NodeId node, BooleanSupplier isComplete) {
    SimulatedApplicationClient reader = sites.clientOf(node);
    assertTrue(
        sites.holdsWithin(
            () -> {
              boolean wasComplete = isComplete.getAsBoolean();
              assertTrue(exists(reader, "added"));
              assertFalse(exists(reader, "deleted"));
              return wasComplete;
            },
            120));
  }

  @Test
  void aForcedRebuildRetainsTheWritesThatALaggingReplicaLacks() {
    sites.create(table("leaderless"));
    NodeId rebuilt = partition().replicas().getFirst();
    NodeId lagging = partition().replicas().getLast();
    NetworkPartition cut = writeWithout(lagging);
    sites.rebuild("t", rebuilt);
    sites.world.network().mend(cut);
    assertWritesAreVisibleUntil(lagging, () -> !partition().isRebuilding(rebuilt));
    sites.stop(partition().replicas().get(1));
    assertWritesAreVisibleUntil(rebuilt, () -> true);
  }

  @ParameterizedTest
  @CsvSource({"consensus, drain", "single-leader, move", "leaderless, drain", "leaderless, move"})
  void replacingALostReplicaRetainsTheWritesThatALaggingOneLacks(String strategy, String command) {
    sites.create(table(strategy));
    PartitionDescriptor before = partition();
    NodeId lost = before.replicas().getFirst();
    NodeId lagging = before.replicas().getLast();
    NodeId spare =
        sites.nodes().stream()
            .filter(node -> !before.replicas().contains(node))
            .toList()
            .getFirst();
    NetworkPartition cut = writeWithout(lagging);
    sites.stop(lost);
    sites.world.runFor(10 * SECOND);
    sites.world.network().mend(cut);
    CatalogChange change =
        command.equals("drain")
            ? new CatalogChange.SetMemberState(lost, Member.State.LOST)
            : new CatalogChange.MoveReplica(before.id(), lost, spare, true);
    expect(Reply.Changed.class, sites.client, new Call.Change(change, 3 * TIMEOUT_NANOS));
    assertWritesAreVisibleUntil(lagging, () -> !partition().participants().contains(lost));
    sites.stop(before.replicas().get(1));
    assertWritesAreVisibleUntil(spare, () -> true);
  }

  @ParameterizedTest
  @CsvSource({"consensus, leaderless", "leaderless, single-leader"})
  void aForcedReversalOfAMigrationRetainsLaterWrites(String original, String migrated) {
    sites.create(table(original));
    sites.convert(table(migrated));
    Table before = sites.table("t");
    NodeId lagging = partition().replicas().getLast();
    NetworkPartition cut = writeWithout(lagging);
    var _ =
        sites.begin(
            TableCopy.reverting(requireNonNull(TableCopy.before(before.spec())), before.id()));
    sites.change(new CatalogChange.AdvanceMigration(before.id(), MigrationStep.ACCEPT_LOSS, 0));
    sites.world.runFor(10 * SECOND);
    sites.world.network().mend(cut);
    assertWritesAreVisibleUntil(lagging, () -> !sites.table("t").id().equals(before.id()));
    assertEquals(original, sites.table("t").spec().strategy().label());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDistantNodeRejectsADroppedUserUnlessItIsListed(boolean isPartitioned) {
    sites.create(table("leaderless"));
    User app = new User("app", User.digest("token"), Map.of("t", Right.READ));
    sites.change(new CatalogChange.SetUser(app, CatalogChange.SetUser.Part.NEW));
    NodeId distant = Collections.max(partition().replicas());
    makeDistant(distant);
    SimulatedApplicationClient user =
        sites.newClient(ClientConfig.of(List.of(distant + ":1")).withPrincipal("app"));
    var others = sites.nodes().stream().filter(node -> !node.equals(distant)).map(sites::machine);
    var _ = sites.world.network().partition(List.of(user.machine()), others.toList());
    Call get =
        new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS));
    expect(Reply.Read.class, user, get);

    NetworkPartition cut = isPartitioned ? sites.cutFromPeers(distant) : null;
    Call drop = new AdminCall(new CatalogChange.RemoveUser("app"), false, 2 * TIMEOUT_NANOS);
    assertEquals(
        isPartitioned ? List.of(distant) : List.of(),
        expect(Reply.Confirmed.class, sites.client, drop).unreachable());
    if (cut != null) {
      sites.world.network().mend(cut);
      sites.world.runFor(10 * SECOND);
    }
    assertEquals(
        Failure.Reason.FORBIDDEN, expect(Reply.Failed.class, user, get).failure().reason());
  }

  /// `gamut repair` takes a write that has been missing for under two seconds to be in flight.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstStatusReportsHowLongReplicasHaveLagged(boolean isHint) {
    sites.create(table("leaderless").with(new Quorums(1, 1, true, ConflictPolicy.SIBLINGS)));
    PartitionDescriptor partition = partition();
    NodeId holder = (isHint ? partition.hintHolders() : partition.replicas()).getLast();
    SimulatedApplicationClient writer = sites.clientOf(holder);
    write(writer, put("replicated"));
    sites.world.runFor(5 * SECOND);
    var _ = sites.cutFromPeers(holder);
    sites.world.runFor(10 * SECOND);
    write(writer, put("stranded"));
    sites.world.runFor(20 * SECOND);

    long lagMillis =
        expect(Reply.Statuses.class, sites.client, new Call.GetStatus(TIMEOUT_NANOS))
            .members()
            .stream()
            .flatMap(member -> requireNonNull(member.status()).replicas().stream())
            .filter(replica -> replica.partition().equals(partition.id()))
            .flatMap(replica -> replica.peers().stream())
            .filter(peer -> peer.lacks() > 0)
            .mapToLong(NodeStatus.PeerStatus::behindMillis)
            .max()
            .orElseThrow();
    assertTrue(lagMillis > 15_000, lagMillis + " ms");
  }
}
