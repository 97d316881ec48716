package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The attempts of one write reach different sides of a network partition.
final class PartitionedRetriesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS / 2);
  private static final AttemptAge FIRST = AttemptAge.first(0);

  private final ThreeSites cluster = new ThreeSites();
  private final List<NodeId> nodes = new ArrayList<>();
  private final List<SimulatedApplicationClient> clients = new ArrayList<>();

  /// Creates a table with W = 1. If it is sloppy, only the first node is a replica.
  private void create(String kind, String policy) {
    Map<String, String> options =
        new TreeMap<>(Map.of("conflict", policy, "partitions", "1", "replicas", "1"));
    options.putAll(
        kind.equals("sloppy")
            ? Map.of("strategy", "leaderless", "sloppy", "true")
            : Map.of("strategy", kind));
    if (kind.equals("leaderless")) {
      options.putAll(Map.of("replicas", "3", "writeQuorum", "1", "readQuorum", "1"));
    }
    cluster.create(TableOptions.create("t", options));
    nodes.addAll(cluster.table("t").partitions().getFirst().participants());
    clients.addAll(cluster.warmClientsOf(nodes, put("old", "v", TERMS)));
  }

  private NetworkPartition isolateFirstNode() {
    NetworkPartition cut = cluster.cutFromPeers(nodes.getFirst());
    cluster.world.runFor(11 * SECOND);
    return cut;
  }

  private static Call put(String key, String value, WriteTerms terms) {
    return new Call.Put("t", Key.of(key), Value.text(value), ALWAYS, terms);
  }

  private static Call delete(String key) {
    return new Call.Delete("t", Key.of(key), ALWAYS, TERMS);
  }

  private static Call numbered(Call write, long number, AttemptAge age) {
    return new Call.Named(write, new OperationId(9, number, 1, HybridTime.ofMillis(1L << 44)), age);
  }

  private AttemptAge since(long sentNanos) {
    return AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
  }

  @ParameterizedTest
  @CsvSource({
    "multi-leader, siblings, false",
    "multi-leader, last-writer-wins, false",
    "sloppy, add-wins, false",
    "sloppy, siblings, true",
    "sloppy, last-writer-wins, true"
  })
  void aResentDeleteLeavesALaterWrite(String kind, String policy, boolean hasAge) {
    create(kind, policy);
    NetworkPartition cut = isolateFirstNode();
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), numbered(delete("k"), 1, FIRST));
    cluster.world.runFor(SECOND);
    write(clients.get(1), put("k", "later", TERMS));

    Reply retry =
        clients
            .get(1)
            .await(numbered(delete("k"), 1, hasAge ? since(sentNanos) : AttemptAge.UNKNOWN));

    cluster.heal(cut);
    assertEquals("later", cluster.read("t", "k"), retry::toString);
  }

  @Test
  void anIsolatedSiteAcceptsWritesWithoutAnAgeThatAreSafeToRepeat() {
    create("multi-leader", "siblings");
    NetworkPartition cut = isolateFirstNode();

    write(clients.get(0), numbered(delete("old"), 1, AttemptAge.UNKNOWN));
    write(clients.get(0), numbered(put("k", "v", TERMS), 2, AttemptAge.UNKNOWN));

    cluster.heal(cut);
    assertNull(cluster.read("t", "old"));
    write(clients.get(0), numbered(delete("k"), 3, AttemptAge.UNKNOWN));
  }

  @ParameterizedTest
  @CsvSource({"10, 0", "0, 70"})
  void handoffNodesDoNotRepeatAPutThatMayLackItsMarker(int connectedSeconds, int cutSeconds) {
    create("sloppy", "siblings");
    if (cutSeconds > 0) {
      isolateFirstNode();
      cluster.world.runFor(cutSeconds * SECOND);
    }
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), numbered(put("k", "v", TERMS), 1, FIRST));
    write(clients.get(0), delete("k"));
    cluster.world.runFor(connectedSeconds * SECOND);
    isolateFirstNode();

    Reply retry = clients.get(1).await(numbered(put("k", "v", TERMS), 1, since(sentNanos)));

    assertFalse(SimulatedColocatedClient.isApplied(retry), retry::toString);
    write(clients.get(1), numbered(put("k", "new", TERMS), 2, FIRST));
  }

  @ParameterizedTest
  @CsvSource({
    "multi-leader, add-wins, put, false",
    "multi-leader, siblings, delete, false",
    "leaderless, add-wins, delete, false",
    "sloppy, add-wins, put, true",
    "sloppy, siblings, delete, true",
    "sloppy, siblings, delete, false"
  })
  void aRetryStaysReplacedWhileItsFirstAttemptIsUnreachable(
      String kind, String policy, String replacement, boolean hasAge) {
    create(kind, policy);
    NetworkPartition cut = isolateFirstNode();
    SimulatedApplicationClient other = clients.get(1);
    WriteTerms session = TERMS.in(new SessionMarks(SessionToken.EMPTY));
    write(other, numbered(put("other", "v", TERMS), 1, AttemptAge.UNKNOWN));
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), numbered(put("k", "v", session), 2, hasAge ? FIRST : AttemptAge.UNKNOWN));
    // These puts displace its ID from the session.
    for (int i = 100; i < 116; i++) {
      write(other, numbered(put("k" + i, "v", session), i, FIRST));
    }
    write(other, replacing(replacement, session));
    cluster.world.runFor(5 * SECOND);

    Call retry = put("k", "v", TERMS);
    Reply reply = other.await(numbered(retry, 2, hasAge ? since(sentNanos) : AttemptAge.UNKNOWN));

    assertFalse(SimulatedColocatedClient.isApplied(reply), reply::toString);
    write(other, numbered(put("other", "w", TERMS), 3, AttemptAge.UNKNOWN));
    cluster.heal(cut);
    assertEquals(replacement.equals("put") ? "later" : null, cluster.read("t", "k"));
    write(other, numbered(put("k", "new", TERMS), 4, AttemptAge.UNKNOWN));
  }

  private static Call replacing(String replacement, WriteTerms session) {
    return replacement.equals("put")
        ? put("k", "later", session)
        : new Call.Delete("t", Key.of("k"), ALWAYS, session);
  }

  @Test
  void aPutThatBeganAfterASessionsDeleteIsAccepted() {
    create("sloppy", "siblings");
    isolateFirstNode();
    SimulatedApplicationClient other = clients.get(1);
    WriteTerms session = TERMS.in(new SessionMarks(SessionToken.EMPTY));
    write(clients.get(0), put("k", "v", session));
    write(other, replacing("delete", session));

    write(other, numbered(put("k", "first", TERMS), 1, FIRST));
    cluster.world.runFor(5 * SECOND);
    write(other, numbered(put("k", "recent", TERMS), 2, AttemptAge.repeated(SECOND / 2)));
    Reply.Granted granted =
        expect(Reply.Granted.class, other, new Call.GrantClient(60_000, TIMEOUT_NANOS));
    OperationId id = new OperationId(granted.client(), 3, 1, granted.expires());
    write(other, new Call.Named(put("k", "new client", TERMS), id, AttemptAge.UNKNOWN));
  }

  @Test
  void aSessionsDeleteReplacesTheRetryOfAPutThatItHasSeen() {
    create("sloppy", "siblings");
    OperationId id = new OperationId(WriteName.OWN_CLIENT_MIN, 1, 1, HybridTime.ofMillis(1L << 44));
    NetworkPartition cut = isolateFirstNode();
    WriteTerms session = TERMS.in(new SessionMarks(SessionToken.EMPTY));
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), new Call.Named(put("k", "v", session), id, FIRST));
    write(clients.get(1), new Call.Delete("t", Key.of("k"), ALWAYS, session));
    Reply retry = clients.get(1).await(new Call.Named(put("k", "v", TERMS), id, since(sentNanos)));
    assertFalse(SimulatedColocatedClient.isApplied(retry), retry::toString);
    // Later writes displace the first attempt from the replica's memory.
    cluster.world.runFor(40 * SECOND);
    for (int i = 0; i < 260; i++) {
      write(clients.get(0), put("other" + i, "v", TERMS));
    }

    cluster.heal(cut);

    assertNull(cluster.read("t", "k"));
  }

  @ParameterizedTest
  @CsvSource({"0, true", "110, false"})
  void aRetryDoesNotReturnAfterItsDeleteOnAKeyWithManyMarkers(int cutSeconds, boolean isExecuted) {
    create("sloppy", "add-wins");
    NetworkPartition cut = isolateFirstNode();
    if (cutSeconds > 0) {
      cluster.world.runFor(cutSeconds * SECOND);
      cluster.restart(nodes.get(1));
      cluster.world.runFor(12 * SECOND);
    }
    for (int i = 1; i <= 600; i++) {
      OperationId id = new OperationId((1L << 40) * i, 1L << 50, 1, HybridTime.ofMillis(1L << 44));
      write(clients.get(0), new Call.Named(put("k", "v" + i, TERMS), id, FIRST));
    }
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), numbered(put("k", "v", TERMS), 1, FIRST));
    write(clients.get(0), delete("k"));

    Reply retry = clients.get(1).await(numbered(put("k", "v", TERMS), 1, since(sentNanos)));
    cluster.world.runFor(40 * SECOND);
    cluster.heal(cut);

    assertNull(cluster.read("t", "k"));
    assertEquals(isExecuted, SimulatedColocatedClient.isApplied(retry), retry::toString);
  }

  @Test
  void aDeleteThatAnotherSiteExecutedDoesNotClaimTheViewOfThisSite() {
    create("multi-leader", "siblings");
    NetworkPartition cut = isolateFirstNode();
    write(clients.get(1), put("k", "unseen", TERMS));
    Call delete = new Call.Delete("t", Key.of("k"), ALWAYS, new WriteTerms(true, 0, TIMEOUT_NANOS));
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), numbered(delete, 1, FIRST));
    cluster.heal(cut);

    List<Level.Kind> levels = new ArrayList<>();
    for (SimulatedApplicationClient client : clients.subList(0, 2)) {
      Reply.Written retry =
          expect(Reply.Written.class, client, numbered(delete, 1, since(sentNanos)));
      levels.add(requireNonNull(retry.receipt()).level());
    }
    assertEquals(List.of(Level.Kind.REGULAR, Level.Kind.EVENTUAL), levels);
    assertEquals("unseen", cluster.read("t", "k"));
  }

  @Test
  void aDistantHandoffNodeAcceptsANewWriteJustAfterAMigration() {
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    clients.addAll(cluster.warmClientsOf(cluster.nodes(), put("old", "v", TERMS)));
    cluster.setRoundTrip(SECOND / 5);
    cluster.world.runFor(12 * SECOND);
    Quorums sloppy = new Quorums(1, 1, true, ConflictPolicy.LAST_WRITER_WINS);
    Table before =
        cluster.begin(TableSpec.leaderless("t").withReplicas(2).withPartitions(1).with(sloppy));
    Table copy = requireNonNull(cluster.catalog().copyOf(cluster.table("t")));
    NodeId handoff = copy.partitions().getFirst().hintHolders().getFirst();
    SimulatedApplicationClient client = clients.get(handoff.value() - 1);
    cluster
        .world
        .network()
        .between(
            client.machine(),
            cluster.machine(handoff),
            new LinkProfile(100_000, 0, 1L << 30, 1L << 26));
    assertTrue(cluster.holdsWithin(() -> !cluster.table("t").id().equals(before.id()), 60));

    for (int number = 1; number <= 3; number++) {
      write(client, numbered(delete("old"), number, AttemptAge.UNKNOWN));
    }
  }
}
