package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Cuts after a committed transaction on three tables, one of which failed before it could finish.
final class UnfinishedTransactionSnapshotTest {
  private static final NodeId HOME = new NodeId(1);
  private static final NodeId FINISHED = new NodeId(2);
  private static final NodeId UNFINISHED = new NodeId(3);

  private final MigratingCluster cluster = new MigratingCluster(3);

  /// For each node, a table that only it stores.
  private final Map<NodeId, String> tables = new TreeMap<>();

  @BeforeEach
  void commitWithoutOneParticipant() {
    for (int i = 0; tables.size() < 3; i++) {
      cluster.create(TableSpec.consensus("t" + i).withPartitions(1).withReplicas(1));
      tables.putIfAbsent(
          cluster.table("t" + i).partitions().getFirst().replicas().getFirst(), "t" + i);
    }
    commit("warm-up");
    // The decision waits for the slow participant, and the other one fails meanwhile.
    LinkProfile slow = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);
    cluster.world.network().between(cluster.machine(HOME), cluster.machine(FINISHED), slow);
    cluster.world.after(SECOND / 5, () -> cluster.stop(UNFINISHED));
    commit("transfer");
    cluster.setRoundTrip(200_000);
    cluster.world.runFor(3 * SECOND);
  }

  private String table(NodeId node) {
    return requireNonNull(tables.get(node));
  }

  private void commit(String key) {
    List<Call.Part> parts =
        Stream.of(HOME, FINISHED, UNFINISHED)
            .map(node -> MigratingCluster.put(table(node), key, "1", new Condition.Always()))
            .map(Call.Part::of)
            .toList();
    Reply reply = cluster.call(new Call.Transact(parts, WriteTerms.within(TIMEOUT_NANOS)));
    assertInstanceOf(Outcome.Applied.class, assertInstanceOf(Reply.Written.class, reply).outcome());
  }

  private Reply.Views open(NodeId... nodes) {
    List<String> names = Stream.of(nodes).map(this::table).toList();
    long start = cluster.world.nowNanos();
    Reply reply = cluster.call(new BackupCall.OpenViews(names, start, 60 * SECOND));
    assertTrue(cluster.world.nowNanos() - start < 10 * SECOND, "it waited for a node that is down");
    return assertInstanceOf(Reply.Views.class, reply);
  }

  private static List<String> incomplete(Reply.Views cut) {
    return cut.gaps().stream().map(gap -> gap.table().name()).toList();
  }

  private void failOverToTheParticipant() {
    cluster.stop(HOME);
    cluster.machine(UNFINISHED).supervise(true);
    cluster.machine(UNFINISHED).restart();
    cluster.world.runFor(10 * SECOND);
  }

  @Test
  void onlyTheTableThatIsDownIsMissing() {
    Reply.Views cut = open(HOME, FINISHED, UNFINISHED);
    assertEquals(List.of(table(UNFINISHED)), incomplete(cut));
    assertEquals(2, cut.views().size());
  }

  @Test
  void aParticipantIsInDoubtWhileItsCoordinatorIsDown() {
    failOverToTheParticipant();
    Reply.Views cut = open(FINISHED, UNFINISHED);
    assertEquals(List.of(table(UNFINISHED)), incomplete(cut));
    assertTrue(cut.gaps().getFirst().reason().contains("in doubt"), cut.gaps().toString());
    assertEquals(2, cut.views().size());
  }

  @Test
  void aParticipantIsInDoubtAlsoIfTheTableOfItsCoordinatorWasDropped() {
    cluster.change(new CatalogChange.DropTable(table(HOME)));
    failOverToTheParticipant();
    Reply reply =
        cluster.call(new BackupCall.OpenViews(List.of(table(UNFINISHED)), 1, 10 * SECOND));
    assertEquals(
        List.of(table(UNFINISHED)), incomplete(assertInstanceOf(Reply.Views.class, reply)));
  }
}
