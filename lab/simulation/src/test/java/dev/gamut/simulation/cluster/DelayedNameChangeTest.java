package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.ReportSequences.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Retries of writes that a table accepts between the proposal and the commit of its drop or
/// rename.
final class DelayedNameChangeTest {
  private static final TableSpec TABLE =
      TableOptions.create(
          "t",
          Map.of("strategy", "leaderless", "replicas", "3", "readQuorum", "1", "writeQuorum", "1"));

  private final MigratingCluster cluster = new MigratingCluster(3);
  private long sentNanos;

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void theNextTableAppliesOnlyNewWrites(boolean isRename, boolean hasAge) {
    Reply.Granted id = writeDuringChange(isRename);
    AttemptAge age =
        hasAge ? AttemptAge.repeated(cluster.world.nowNanos() - sentNanos) : AttemptAge.UNKNOWN;
    assertEquals(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), put(id, 1, age));
    assertNull(cluster.read("t", "k1"));
    assertInstanceOf(Outcome.Applied.class, put(id, 2, age));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("large")
  void theWriteIsRecognizedAfterOtherNumbersAreLost(boolean isTooLarge) {
    Reply.Granted id = writeDuringChange(false);
    Reply.Granted later = grant();
    if (isTooLarge) {
      reportTooManyClients(1);
    } else {
      report(Page.LOST, Map.of());
    }
    assertEquals(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), put(id, 1, AttemptAge.UNKNOWN));
    assertInstanceOf(Outcome.Applied.class, put(id, 2, AttemptAge.UNKNOWN));
    assertInstanceOf(Outcome.Applied.class, put(later, 1, AttemptAge.UNKNOWN));
  }

  @Test
  @Tag("large")
  void catalogIdsAreRecognizedAfterTheSizeLimit() {
    Reply.Granted id = grant();
    var _ = writeDuringChange(false);
    report(Page.MORE, Map.of(id.client(), SequenceWindow.of(2)));
    reportTooManyClients(1);
    assertEquals(new Outcome.Unknown(Outcome.Cause.EXPIRED), put(id, 2, AttemptAge.first(0)));
    assertInstanceOf(Outcome.Applied.class, put(id, 3, AttemptAge.first(0)));

    Reply.Granted later = grant();
    report(Page.LAST, Map.of(later.client(), SequenceWindow.of(1)));
    assertEquals(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), put(later, 1, AttemptAge.UNKNOWN));
  }

  @Test
  void firstAttemptsNeedANewIdIfTheOnlyCopyOfANumberMayBeLost() {
    Reply.Granted id = grant();
    var _ = writeDuringChange(false);
    report(Page.LOST, Map.of());
    assertEquals(new Outcome.Unknown(Outcome.Cause.EXPIRED), put(id, 1, AttemptAge.first(0)));
    assertInstanceOf(Outcome.Applied.class, put(grant(), 1, AttemptAge.first(0)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("large")
  void theIdExpiresIfItsOwnNumbersAreLost(boolean isTooLarge) {
    Reply.Granted id = writeDuringChange(false);
    if (isTooLarge) {
      reportTooManyClients(WriteName.NODE_CLIENT_MIN);
    } else {
      SequenceWindow evicted = SequenceWindow.of(id.expires().millis());
      report(Page.LAST, Map.of(MigratedWriteOutcomes.EVICTED_IDS, evicted));
    }
    assertEquals(new Outcome.Unknown(Outcome.Cause.EXPIRED), put(id, 2, AttemptAge.UNKNOWN));
    assertInstanceOf(Outcome.Applied.class, put(grant(), 1, AttemptAge.UNKNOWN));
  }

  @Test
  void theJavaClientDoesNotRetryTheWriteOfAnIsolatedNodeInTheNextTable() {
    ThreeSites sites = new ThreeSites();
    NodeId isolated = new NodeId(3);
    sites.create(TABLE.withPartitions(1));
    SimulatedApplicationClient writer = sites.clientNear(isolated);
    ThreeSites.write(writer, MigratingCluster.put("t", "before", "v", new Condition.Always()));
    var _ = sites.cutFromPeers(isolated);
    NetworkPartition apart = sites.isolate(isolated, writer);
    sites.world.runFor(10 * SECOND);
    assertInstanceOf(
        Reply.Confirmed.class,
        sites.call(new AdminCall(new CatalogChange.DropTable("t"), true, 60 * SECOND)));
    sites.create(TABLE.withPartitions(1));
    sites.setRoundTrip(SECOND / 10);

    List<Reply> replies = new ArrayList<>();
    writer.submit(MigratingCluster.put("t", "k", "v", new Condition.Always()), replies::add);
    sites.world.runFor(SECOND / 25);
    sites.world.network().mend(apart);
    var _ = sites.isolate(isolated);
    sites.world.runFor(2 * TIMEOUT_NANOS);

    assertTrue(
        replies.getFirst() instanceof Reply.Written(Outcome.Unknown _, _), replies::toString);
    assertNull(sites.read("t", "k"));
    ThreeSites.write(writer, MigratingCluster.put("t", "later", "v", new Condition.Always()));
  }

  /// Returns an ID that was granted during the change, and whose first write the old table applied.
  private Reply.Granted writeDuringChange(boolean isRename) {
    cluster.create(TABLE.withPartitions(1));
    cluster.stop(new NodeId(3));
    cluster.world.runFor(5 * SECOND);
    // Lets the client find the catalog leader.
    cluster.create(TableSpec.consensus("other").withPartitions(1).withReplicas(1));
    NetworkPartition cut = cluster.world.network().partition(side(1), side(2));
    CatalogChange change =
        isRename ? new CatalogChange.RenameTable("t", "u") : new CatalogChange.DropTable("t");
    List<Reply> replies = new ArrayList<>();
    cluster.client.submit(new AdminCall(change, true, 60 * SECOND), replies::add);
    cluster.world.runFor(5 * SECOND);

    Reply.Granted id = grant();
    sentNanos = cluster.world.nowNanos();
    assertInstanceOf(Outcome.Applied.class, put(id, 1, AttemptAge.first(0)));
    cluster.world.network().mend(cut);
    assertTrue(cluster.holdsWithin(() -> !replies.isEmpty(), 20));
    cluster.create(TableSpec.consensus("t").withPartitions(1).withReplicas(3));
    return id;
  }

  private Reply.Granted grant() {
    return (Reply.Granted) cluster.call(new Call.GrantClient(600_000, TIMEOUT_NANOS));
  }

  private void reportTooManyClients(long firstClient) {
    SequenceWindow large =
        SequenceWindow.unionOf(
            LongStream.rangeClosed(1, 245).mapToObj(i -> SequenceWindow.of(2 * i)).toList());
    for (int page = 0; page < 300; page++) {
      Map<Long, SequenceWindow> clients = new TreeMap<>();
      for (int i = 0; i < 15; i++) {
        clients.put(firstClient + page * 15L + i, large);
      }
      report(Page.MORE, clients);
    }
  }

  /// Reports on behalf of the stopped node.
  private void report(Page page, Map<Long, SequenceWindow> clients) {
    cluster.change(
        new CatalogChange.ReportSequences(1, new NodeId(3), page, new TreeMap<>(clients)));
    cluster.world.runFor(SECOND / 20);
  }

  private List<SimulatedMachine> side(int node) {
    return List.of(cluster.machine(new NodeId(node)));
  }

  private Outcome put(Reply.Granted grant, long number, AttemptAge age) {
    OperationId id = new OperationId(grant.client(), number, 1, grant.expires());
    Call put = MigratingCluster.put("t", "k" + number, "v", new Condition.Always());
    Reply reply = cluster.call(new Call.Named(put, id, age));
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }
}
