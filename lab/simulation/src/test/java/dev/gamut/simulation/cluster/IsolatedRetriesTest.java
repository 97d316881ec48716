package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An attempt is slow or lost while both sides of a network partition have a write quorum.
final class IsolatedRetriesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final AttemptAge FIRST = AttemptAge.first(0);
  private static final AttemptAge RETRY = AttemptAge.repeated(2 * SECOND);

  /// The default attempt timeout of the HTTP clients.
  private static final long TIMEOUT_NANOS = 2 * SECOND;

  private final ThreeSites sites = new ThreeSites();
  private List<NodeId> nodes = List.of();
  private List<SimulatedApplicationClient> clients = List.of();

  @ParameterizedTest
  @CsvSource({"multi-leader", "leaderless"})
  void bothSidesExecuteAPutWhoseFirstAttemptWasLost(String strategy) {
    create(strategy, "last-writer-wins");
    NetworkPartition cut = isolateFirstNode(11);

    write(clients.get(0), numbered(put("minority"), 1, RETRY));
    write(clients.get(1), numbered(put("majority"), 2, RETRY));

    sites.heal(cut);
    assertEquals("v", sites.read("t", "minority"));
    assertEquals("v", sites.read("t", "majority"));
  }

  @ParameterizedTest
  @CsvSource({"multi-leader", "leaderless"})
  void aRestartedNodeExecutesALastWriterWinsRetryInALongPartition(String strategy) {
    create(strategy, "last-writer-wins");
    isolateFirstNode(100);
    sites.restart(nodes.getFirst());
    sites.world.runFor(11 * SECOND);

    write(clients.getFirst(), numbered(put("k"), 1, RETRY));
    write(clients.getFirst(), numbered(put("own"), WriteName.OWN_CLIENT_MIN, RETRY));
  }

  @Test
  void aRetriedDeleteWithAContextIsExecuted() {
    create("multi-leader", "siblings");
    NetworkPartition cut = isolateFirstNode(100);
    Call get = new Call.Get("t", Key.of("old"), new ReadTerms(Level.eventual(), false, SECOND));
    Item item = requireNonNull(expect(Reply.Read.class, clients.getFirst(), get).item());
    Condition seen = new Condition.Seen(new Context(item.seen(), item.time()));

    write(clients.getFirst(), numbered(delete("old", seen), 1, RETRY));

    sites.heal(cut);
    assertNull(sites.read("t", "old"));
  }

  @Test
  void anUnmarkedPutThatTheOtherSideDeletedDoesNotReturn() {
    create("multi-leader", "add-wins");
    NetworkPartition cut = isolateFirstNode(11);
    for (long i = 1; i <= 600; i++) {
      Call put = MigratingCluster.put("t", "k", "v" + i, ALWAYS);
      write(clients.get(0), numbered(put, i << 40, FIRST));
    }
    write(clients.get(0), numbered(put("k"), 1, FIRST));
    write(clients.get(0), delete("k", ALWAYS));

    Reply retry = clients.get(1).await(numbered(put("k"), 1, RETRY));
    sites.world.runFor(40 * SECOND);
    sites.heal(cut);

    assertNull(sites.read("t", "k"), retry::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "siblings, false",
    "add-wins, true",
    "last-writer-wins, false",
    "last-writer-wins, true"
  })
  void aDelayedFirstAttemptSucceedsWithinItsTimeout(String policy, boolean deletes) {
    create("multi-leader", policy);
    isolateFirstNode(100);
    SimulatedApplicationClient client = clients.getFirst();
    write(client, put("k"));
    sites.setRoundTrip(2 * SECOND / 5);

    write(client, numbered(deletes ? delete("k", ALWAYS) : put("k"), 1, FIRST));
  }

  private void create(String strategy, String policy) {
    Map<String, String> options =
        new TreeMap<>(
            Map.of("strategy", strategy, "conflict", policy, "partitions", "1", "replicas", "1"));
    if (strategy.equals("leaderless")) {
      options.putAll(Map.of("replicas", "3", "writeQuorum", "1", "readQuorum", "1"));
    }
    sites.create(TableOptions.create("t", options));
    nodes = sites.table("t").partitions().getFirst().participants();
    clients = sites.warmClientsOf(nodes, put("old"));
  }

  private NetworkPartition isolateFirstNode(int seconds) {
    NetworkPartition cut = sites.cutFromPeers(nodes.getFirst());
    sites.world.runFor(seconds * SECOND);
    return cut;
  }

  private static Call put(String key) {
    return new Call.Put("t", Key.of(key), Value.text("v"), ALWAYS, TIMEOUT_NANOS);
  }

  private static Call delete(String key, Condition condition) {
    return new Call.Delete("t", Key.of(key), condition, TIMEOUT_NANOS);
  }

  /// A large write number makes the markers large.
  private static Call numbered(Call write, long client, AttemptAge age) {
    OperationId id = new OperationId(client, 1L << 50, 1, HybridTime.ofMillis(1L << 44));
    return new Call.Named(write, id, age);
  }
}
