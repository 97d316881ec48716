package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An attempt with age 0 reaches the next table with a name. It is a duplicate if a proxy has
/// delayed it past its retry, but not if the former table has only rejected the write.
final class FirstAttemptsAfterNameChangeTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final AttemptAge FIRST = AttemptAge.first(0);
  private static final long TIMEOUT_NANOS = 5 * SECOND;

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final Reply.Granted client =
      (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));

  @ParameterizedTest
  @CsvSource({
    "leaderless, false, true",
    "leaderless, false, false",
    "single-leader, false, true",
    "consensus, false, false",
    "consensus, true, true"
  })
  void anAppliedWriteIsNotRepeated(String strategy, boolean isTransaction, boolean renames) {
    create(strategy);
    Call write = isTransaction ? transaction(ALWAYS) : put("k", ALWAYS);
    assertApplied(send(write, 2, AttemptAge.repeated(SECOND)));
    replace(strategy, renames);

    assertApplied(send(put("later", ALWAYS), 3, FIRST));
    assertEquals(
        new Reply.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), null),
        send(write, 2, FIRST));
    assertNull(cluster.read("t", "k"));
    assertApplied(send(put("earlier", ALWAYS), 1, FIRST));
  }

  @ParameterizedTest
  @CsvSource({"leaderless", "consensus"})
  void aWriteFarBelowTheHighestNumberIsNotRepeated(String strategy) {
    create(strategy);
    assertApplied(send(put("k", ALWAYS), 2, AttemptAge.repeated(SECOND)));
    assertApplied(send(put("later", ALWAYS), 5_000, FIRST));
    replace(strategy, true);

    assertEquals(
        new Reply.Written(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), null),
        send(put("k", ALWAYS), 2, FIRST));
    assertNull(cluster.read("t", "k"));
    assertApplied(send(put("skipped", ALWAYS), 3, FIRST));
  }

  /// A sloppy table is not locked, so it completes writes after its nodes have applied the rename.
  @Test
  void aWriteInFlightDuringTheChangeIsNotRepeated() {
    cluster.create(
        TableOptions.create(
            "t",
            Map.of(
                "strategy", "leaderless", "partitions", "4", "replicas", "3", "sloppy", "true")));
    cluster.world.runFor(5 * SECOND);
    assertApplied(cluster.call(put("k", ALWAYS)));
    cluster.copier.submit(
        new Call.Change(new CatalogChange.RenameTable("t", "u"), TIMEOUT_NANOS), _ -> {});
    Map<Integer, Reply> replies = new TreeMap<>();
    for (int i = 1; i <= 250; i++) {
      int number = i;
      cluster.client.submit(
          numbered(put("k" + i, ALWAYS), i, AttemptAge.repeated(SECOND)),
          reply -> replies.put(number, reply));
      cluster.world.runFor(SECOND / 3_000);
    }
    cluster.world.runFor(TIMEOUT_NANOS);
    create("leaderless");

    assertTrue(replies.values().removeIf(reply -> !SimulatedColocatedClient.isApplied(reply)));
    assertFalse(replies.isEmpty());
    for (int number : replies.keySet()) {
      assertFalse(
          SimulatedColocatedClient.isApplied(send(put("k" + number, ALWAYS), number, FIRST)));
    }
    assertApplied(send(put("new", ALWAYS), 251, AttemptAge.UNKNOWN));
  }

  @Test
  void aWriteThatOutlastsTheReportsIsNotRepeated() {
    cluster.create(
        TableOptions.create(
            "t",
            Map.of(
                "strategy", "leaderless", "partitions", "1", "replicas", "3", "writeQuorum", "1")));
    cluster.world.runFor(5 * SECOND);
    assertApplied(cluster.call(put("earlier", ALWAYS)));
    var slow = cluster.machine(new NodeId(3));
    LinkProfile link = new LinkProfile(SECOND, 0, 1L << 30, 1L << 26);
    for (int peer = 1; peer <= 2; peer++) {
      cluster.world.network().profile(slow, cluster.machine(new NodeId(peer)), link);
    }
    cluster.client.submit(numbered(put("k", ALWAYS), 1, AttemptAge.repeated(SECOND)), _ -> {});
    cluster.world.runFor(SECOND / 10);
    cluster.copier.submit(
        new Call.Change(new CatalogChange.RenameTable("t", "u"), TIMEOUT_NANOS), _ -> {});
    cluster.world.runFor(3 * SECOND / 2);
    cluster.setRoundTrip(200_000);
    cluster.world.runFor(TIMEOUT_NANOS);
    create("leaderless");

    assertNotNull(cluster.read("u", "k"));
    assertFalse(SimulatedColocatedClient.isApplied(send(put("k", ALWAYS), 1, FIRST)));
    assertApplied(send(put("new", ALWAYS), 2, FIRST));
  }

  @Test
  void aRejectedWriteCanBeSentAgain() {
    create("leaderless");
    List<NodeId> majority = List.of(new NodeId(2), new NodeId(3));
    majority.forEach(cluster::stop);
    cluster.world.runFor(11 * SECOND);
    assertFalse(SimulatedColocatedClient.isApplied(send(put("k", ALWAYS), 1, FIRST)));
    majority.forEach(node -> cluster.machine(node).restart());
    cluster.world.runFor(11 * SECOND);
    replace("leaderless", true);
    assertApplied(send(put("k", ALWAYS), 1, FIRST));
  }

  @Test
  void aTransactionThatWasOnlyPreparedCanBeSentAgain() {
    create("consensus");
    Call write = transaction(new Condition.Absent());
    assertApplied(cluster.call(put("k", ALWAYS)));
    assertFalse(SimulatedColocatedClient.isApplied(send(write, 1, FIRST)));
    replace("consensus", true);
    assertApplied(send(write, 1, FIRST));
  }

  @Test
  void aNewWriteNeedsNoReportOfAStoppedNode() {
    create("consensus");
    cluster.stop(new NodeId(3));
    cluster.world.runFor(11 * SECOND);
    replace("consensus", true);
    assertApplied(send(put("k", ALWAYS), 1, FIRST));
  }

  private void create(String strategy) {
    cluster.create(
        TableOptions.create("t", Map.of("strategy", strategy, "partitions", "4", "replicas", "3")));
    cluster.world.runFor(5 * SECOND);
  }

  private void replace(String strategy, boolean renames) {
    cluster.change(
        renames ? new CatalogChange.RenameTable("t", "u") : new CatalogChange.DropTable("t"));
    create(strategy);
  }

  private Reply send(Call write, long number, AttemptAge age) {
    return cluster.call(numbered(write, number, age));
  }

  private Call numbered(Call write, long number, AttemptAge age) {
    OperationId id = new OperationId(client.client(), number, 1, client.expires());
    return new Call.Named(write, id, age);
  }

  private static Call.Put put(String key, Condition condition) {
    return new Call.Put("t", Key.of(key), Value.text("v"), condition, TIMEOUT_NANOS);
  }

  private static Call transaction(Condition condition) {
    return new Call.Transact(
        Stream.of("a", "b", "c", "d", "k").map(key -> Call.Part.of(put(key, condition))).toList(),
        WriteTerms.within(TIMEOUT_NANOS));
  }

  private static void assertApplied(Reply reply) {
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }
}
