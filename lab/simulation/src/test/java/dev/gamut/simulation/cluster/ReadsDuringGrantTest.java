package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A user is granted a range table while reading it with a catalog that hides its split points.
final class ReadsDuringGrantTest {
  private static final List<String> KEYS = List.of("a", "b", "c");
  private static final long ROUND_TRIP_NANOS = 400_000_000;

  private final ThreeSites cluster = new ThreeSites();
  private final SimulatedApplicationClient user =
      cluster.newClient(ClientConfig.of(List.of("n1:1")).withPrincipal("app"));

  @Test
  void aSnapshotHasTheRealSplitPoints() {
    create(TableSpec.consensus("t").withReplicas(3));
    Call open = new BackupCall.OpenViews(List.of("t"), 1, TIMEOUT_NANOS);
    for (Reply.Views opened : duringGrants(Reply.Views.class, open)) {
      assertEquals(List.of(), opened.gaps());
      assertFalse(opened.views().getFirst().table().hidesKeys());
    }
  }

  @Test
  void aFeedReadsTheRequestedPartition() {
    create(TableSpec.consensus("t").withReplicas(3).withChanges(Duration.ofHours(1)));
    PartitionId middle = cluster.table("t").partitions().get(1).id();
    Call start = new Call.ReadChanges("t", middle, Bytes.EMPTY, 1_000, 0, TIMEOUT_NANOS);
    Bytes position = expect(Reply.PartitionChanges.class, cluster.client, start).next();
    Call read = new Call.ReadChanges("t", middle, position, 1_000, 0, TIMEOUT_NANOS);
    Reply.PartitionChanges expected = expect(Reply.PartitionChanges.class, cluster.client, read);
    assertEquals(1, expected.records().size());
    for (Reply.PartitionChanges changes : duringGrants(Reply.PartitionChanges.class, read)) {
      assertEquals(expected.records(), changes.records());
    }
  }

  @Test
  void aQueryReadsEachPartitionOnce() {
    create(TableSpec.consensus("t").withReplicas(3));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.local("names", "name")));
    cluster.world.runFor(5 * SECOND);
    IndexRange all = IndexRange.equalTo("names", List.of("x"));
    Call query = new Call.Query("t", all, PageRequest.first(10), ReadTerms.within(TIMEOUT_NANOS));
    for (Reply.Queried page : duringGrants(Reply.Queried.class, query)) {
      assertEquals(
          KEYS.stream().map(Key::of).toList(), page.rows().stream().map(Reply.Row::key).toList());
    }
  }

  @ParameterizedTest
  @MethodSource("calls")
  void aGrantAppliesToTheNextTableWithTheName(Call call) {
    create(TableSpec.consensus("t").withReplicas(3));
    assertEquals(
        Failure.Reason.FORBIDDEN, expect(Reply.Failed.class, user, call).failure().reason());
    user.machine().pause(60 * SECOND);
    cluster.change(new CatalogChange.RenameTable("t", "former"));
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(2));
    var rights = new TreeMap<>(Map.of("t", Right.WRITE));
    cluster.change(new CatalogChange.ChangeRights("app", rights, true));
    user.machine().resume();
    Reply reply = user.await(call);
    assertFalse(reply instanceof Reply.Failed, reply::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aSnapshotNeedsNoPrivilegeForATableThatLosesItsNameMeanwhile(int trips) {
    create(TableSpec.consensus("t").withReplicas(3));
    setReadable(true);
    expect(Reply.CatalogIs.class, user, new Call.GetCatalog(TIMEOUT_NANOS));
    List<Reply> replies = new ArrayList<>();
    user.submit(new BackupCall.OpenViews(List.of("t"), 1, TIMEOUT_NANOS), replies::add);
    cluster.world.runFor(trips * ROUND_TRIP_NANOS);

    cluster.change(new CatalogChange.RenameTable("t", "former"));
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));

    assertTrue(cluster.holdsWithin(() -> !replies.isEmpty(), 30));
    assertInstanceOf(Reply.Views.class, replies.getFirst(), replies::toString);
  }

  static List<Call> calls() {
    ReadTerms terms = ReadTerms.within(TIMEOUT_NANOS);
    Call.Put put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    return List.of(
        put,
        new Call.Get("t", Key.of("k"), terms),
        new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), terms),
        new Call.Transact(List.of(Call.Part.of(put)), WriteTerms.within(TIMEOUT_NANOS)),
        new BackupCall.OpenViews(List.of("t"), 1, TIMEOUT_NANOS));
  }

  private void create(TableSpec table) {
    cluster.create(table.byRange("b", "c"));
    Value value = Value.document("{\"name\":\"x\"}");
    for (String key : KEYS) {
      write(
          cluster.client,
          new Call.Put("t", Key.of(key), value, new Condition.Always(), TIMEOUT_NANOS));
    }
    User app = new User("app", User.digest("token"), Map.of());
    cluster.change(new CatalogChange.SetUser(app, CatalogChange.SetUser.Part.NEW));
    LinkProfile slow = new LinkProfile(ROUND_TRIP_NANOS / 2, 0, 1L << 30, 1L << 26);
    for (NodeId node : cluster.nodes()) {
      cluster.world.network().between(user.machine(), cluster.machine(node), slow);
    }
  }

  /// Repeats a call with a grant before each of its round trips, and returns the successful
  /// replies.
  private <R extends Reply> List<R> duringGrants(Class<R> type, Call call) {
    List<Reply> replies = new ArrayList<>();
    for (int trips = 0; trips < 4; trips++) {
      expect(Reply.CatalogIs.class, user, new Call.GetCatalog(TIMEOUT_NANOS));
      user.submit(call, replies::add);
      cluster.world.runFor(trips * ROUND_TRIP_NANOS);
      setReadable(true);
      int count = trips + 1;
      assertTrue(cluster.holdsWithin(() -> replies.size() == count, 20));
      setReadable(false);
    }
    replies.removeIf(
        reply ->
            reply instanceof Reply.Failed(var why) && why.reason() == Failure.Reason.FORBIDDEN);
    assertFalse(replies.isEmpty());
    return replies.stream().map(reply -> assertInstanceOf(type, reply, reply::toString)).toList();
  }

  private void setReadable(boolean isGranted) {
    var rights = new TreeMap<>(Map.of("t", Right.READ));
    cluster.change(new CatalogChange.ChangeRights("app", rights, isGranted));
  }
}
