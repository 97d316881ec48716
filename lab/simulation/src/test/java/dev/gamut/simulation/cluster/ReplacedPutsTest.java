package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A write replaces a put whose first attempt is unreachable, and the put is retried.
final class ReplacedPutsTest {
  private static final Key KEY = Key.of("k");
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS / 2);
  private static final ReadTerms READ = new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS);
  private static final AttemptAge FIRST = AttemptAge.first(0);

  private final ThreeSites cluster = new ThreeSites();
  private final List<SimulatedApplicationClient> clients = new ArrayList<>();
  private final SessionMarks session = new SessionMarks(SessionToken.EMPTY);
  private List<NodeId> nodes = List.of();

  private void create(Map<String, String> options) {
    cluster.create(TableOptions.create("t", options).withPartitions(1));
    nodes = cluster.table("t").partitions().getFirst().participants();
    for (NodeId node : nodes) {
      clients.add(cluster.clientOf(node));
      write(clients.getLast(), new Call.Delete("t", Key.of("other"), ALWAYS, TERMS));
    }
    cluster.world.runFor(12 * SECOND);
  }

  private void createMultiLeader(String policy) {
    create(
        Map.of("strategy", "multi-leader", "replicas", "1", "conflict", policy, "changes", "1h"));
  }

  private void createSloppy(int replicas) {
    create(
        Map.of(
            "strategy",
            "leaderless",
            "sloppy",
            "true",
            "replicas",
            "" + replicas,
            "writeQuorum",
            "1",
            "readQuorum",
            "1"));
  }

  private static Call put(long client, WriteTerms terms, AttemptAge age) {
    OperationId id = new OperationId(client, 1, 1, HybridTime.ofMillis(1L << 44));
    return new Call.Named(new Call.Put("t", KEY, Value.text("v"), ALWAYS, terms), id, age);
  }

  private static Call replace(Item read) {
    return new Call.Put("t", KEY, Value.text("later"), new Condition.Seen(Context.of(read)), TERMS);
  }

  private Call deleteWithToken() {
    SessionMarks resumed = new SessionMarks(SessionToken.parse(session.token().text()));
    return new Call.Delete("t", KEY, ALWAYS, TERMS.in(resumed));
  }

  private Item read(int node, String path, ReadTerms terms) {
    if (path.equals("scan")) {
      Call scan = new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), terms);
      return expect(Reply.Page.class, clients.get(node), scan).rows().getFirst().item();
    }
    Item item = expect(Reply.Read.class, clients.get(node), new Call.Get("t", KEY, terms)).item();
    return item == null ? Item.NOTHING : item;
  }

  private void assertSecondNodeShows(String... values) {
    assertEquals(
        List.of(values),
        read(1, "get", READ).siblings().stream().map(each -> each.value().asText()).toList());
  }

  @ParameterizedTest
  @CsvSource({"siblings, get, false", "add-wins, scan, false", "siblings, get, true"})
  void aContextFromBeforeThePartitionIsDetectedReplacesTheRetry(
      String policy, String path, boolean isAlreadyReplaced) {
    createMultiLeader(policy);
    var _ = cluster.cutFromPeers(nodes.getFirst());
    write(clients.get(0), put(9, TERMS, FIRST));
    if (isAlreadyReplaced) {
      write(clients.get(0), replace(read(0, path, READ)));
    }
    write(clients.get(1), replace(read(0, path, READ)));
    cluster.world.runFor(11 * SECOND);

    write(clients.get(1), put(9, TERMS, AttemptAge.UNKNOWN));

    assertSecondNodeShows("later");
  }

  @Test
  void aSessionsDeleteReplacesAClientsOwnResend() {
    createSloppy(1);
    var _ = cluster.cutFromPeers(nodes.getFirst());
    cluster.world.runFor(11 * SECOND);
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), put(WriteName.OWN_CLIENT_MIN, TERMS, FIRST));
    read(0, "get", READ.in(session));
    write(clients.get(1), deleteWithToken());

    AttemptAge age = AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
    write(clients.get(1), put(WriteName.OWN_CLIENT_MIN, TERMS, age));

    assertSecondNodeShows();
  }

  @ParameterizedTest
  @CsvSource({"siblings, put", "siblings, scan", "add-wins, get"})
  void aSessionsDeleteThatArrivesAfterTheRetryReplacesIt(String policy, String path) {
    createMultiLeader(policy);
    var _ = cluster.cutFromPeers(nodes.getFirst());
    NetworkPartition third = cluster.cutFromPeers(nodes.getLast());
    cluster.world.runFor(11 * SECOND);
    write(clients.get(0), put(9, path.equals("put") ? TERMS.in(session) : TERMS, FIRST));
    read(0, path, path.equals("put") ? READ : READ.in(session));
    write(clients.get(2), deleteWithToken());
    write(clients.get(1), put(9, TERMS, AttemptAge.UNKNOWN));

    cluster.heal(third);

    assertSecondNodeShows();
  }

  @Test
  void aPutWithoutAnAgeIsAcceptedIfAReachableReplicaHasTheReplacedWrites() {
    createSloppy(2);
    write(clients.get(0), put(9, TERMS.in(session), FIRST));
    cluster.world.runFor(SECOND / 5);
    var _ = cluster.cutFromPeers(nodes.getFirst());
    cluster.world.runFor(11 * SECOND);
    write(clients.get(2), deleteWithToken());

    write(clients.get(2), put(10, TERMS, AttemptAge.UNKNOWN));

    cluster.world.runFor(SECOND);
    assertSecondNodeShows("v");
  }

  @Test
  void theContextOfAChangeReplacesTheRetry() throws MalformedException {
    createMultiLeader("siblings");
    var _ = cluster.cutFromPeers(nodes.getFirst());
    cluster.world.runFor(11 * SECOND);
    write(clients.get(0), put(9, TERMS, FIRST));
    write(clients.get(0), put(10, TERMS, FIRST));
    Bytes last = poll(poll(Operation.ReadChanges.FROM_START).next()).records().getLast().record();
    write(
        clients.get(1),
        replace(requireNonNull(ChangeRecord.decode(last).changes().getLast().after())));

    write(clients.get(1), put(9, TERMS, AttemptAge.UNKNOWN));

    assertSecondNodeShows("later");
  }

  private Reply.PartitionChanges poll(Bytes after) {
    PartitionId partition = cluster.table("t").partitions().getFirst().id();
    return expect(
        Reply.PartitionChanges.class,
        clients.get(0),
        new Call.ReadChanges("t", partition, after, 1 << 16, 0, TIMEOUT_NANOS));
  }
}
