package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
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
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An attempt that still waits on a node when another one is acknowledged must not replace later
/// writes. Nodes 0 and 1 are replicas, and are separated from replica 2 and the handoff nodes.
final class AbandonedAttemptTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final Call DELETE = new Call.Delete("t", Key.of("k"), ALWAYS, TIMEOUT_NANOS);
  private static final OperationId ID =
      new OperationId(WriteName.OWN_CLIENT_MIN + 1, 1, 1, HybridTime.ZERO);

  private final ThreeSites sites = new ThreeSites(5);
  private List<NodeId> nodes = List.of();
  private List<SimulatedApplicationClient> clients = List.of();

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "ADD_WINS, true, 2, 2, 0",
    "ADD_WINS, true, 1, 2, 10",
    "SIBLINGS, true, 1, 2, 0",
    "SIBLINGS, true, 2, 2, 10",
    "LAST_WRITER_WINS, true, 2, 0, 0",
    "LAST_WRITER_WINS, true, 2, 0, 10",
    "LAST_WRITER_WINS, false, 2, 2, 0",
    "ADD_WINS, false, 2, 2, 0"
  })
  void aRetryThatWaitsForItsLookupLeavesALaterPut(
      ConflictPolicy policy, boolean deletes, int readers, int writer, int seconds) {
    create(new Quorums(readers, 2, true, policy));
    SimulatedApplicationClient abandoning =
        sites.warmClientsOf(nodes.subList(2, 3), put("x", "")).getFirst();
    NetworkPartition cut = cut(nodes.subList(0, 2), nodes.subList(2, 5));
    sites.world.runFor(seconds * SECOND);
    Call call = deletes ? DELETE : put("k", "repeated");

    abandon(abandoning, new Call.Named(call, ID, AttemptAge.repeated(3 * SECOND / 2)));
    write(clients.getFirst(), new Call.Named(call, ID, AttemptAge.first(0)));
    // This exceeds the clock skew.
    sites.world.runFor(SECOND / 10);
    write(clients.get(writer), put("k", "later"));
    sites.world.runFor(TIMEOUT_NANOS);
    sites.heal(cut);

    assertEquals("later", sites.read("t", "k"));
  }

  @ParameterizedTest
  @CsvSource({"SIBLINGS, 1", "ADD_WINS, 2", "LAST_WRITER_WINS, 2"})
  void aRetriedDeleteRemovesAnEarlierPutDuringAPartition(ConflictPolicy policy, int readers) {
    create(new Quorums(readers, 2, true, policy));
    NetworkPartition cut = cut(nodes.subList(0, 2), nodes.subList(2, 5));
    sites.world.runFor(10 * SECOND);

    write(clients.get(2), put("k", "earlier"));
    sites.world.runFor(SECOND / 5);
    write(clients.get(2), new Call.Named(DELETE, ID, AttemptAge.repeated(SECOND / 5)));
    sites.heal(cut);

    assertNull(sites.read("t", "k"));
  }

  @Test
  void aRetryOnABusyKeyDoesNotFailWithoutAFault() {
    create(new Quorums(2, 2, true, ConflictPolicy.LAST_WRITER_WINS));
    write(clients.getFirst(), put("k", "concurrent"));
    Call put = new Call.Put("t", Key.of("k"), Value.text("v"), ALWAYS, SECOND / 10);

    write(clients.getFirst(), new Call.Named(put, ID, AttemptAge.repeated(SECOND / 5)));
  }

  /// The handoff node waits for its read, while the replicas could collect the retry's marker.
  @ParameterizedTest
  @CsvSource({"0", "3", "6"})
  void anAddThatWaitsOnAHandoffNodeDoesNotReturnAfterItWasReplaced(int tenths) {
    create(new Quorums(3, 1, true, ConflictPolicy.ADD_WINS));
    sites.world.runFor(tenths * SECOND / 10);
    SimulatedApplicationClient abandoning =
        sites.warmClientsOf(nodes.subList(3, 4), put("x", "")).getFirst();
    dropItemResponses(Long.MAX_VALUE);
    Call call = new Call.Put("t", Key.of("k"), Value.text("repeated"), ALWAYS, 10 * SECOND);

    abandoning.submit(new Call.Named(call, ID, AttemptAge.first(0)), _ -> {});
    sites.world.runFor(SECOND / 4);
    NetworkPartition _ =
        sites.world.network().partition(List.of(abandoning.machine()), machines(nodes));
    write(clients.get(1), new Call.Named(call, ID, AttemptAge.repeated(SECOND / 5)));
    write(clients.get(1), put("k", "later"));

    Call get = new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, SECOND));
    for (int i = 0; i < 200; i++) {
      sites.world.runFor(SECOND / 20);
      SimulatedApplicationClient client = clients.get(i % 3);
      Item item = requireNonNull(ThreeSites.expect(Reply.Read.class, client, get).item());
      assertEquals("later", item.single().value().asText());
    }
  }

  @Test
  void aSlowFirstDeleteThatSeesALaterPutReceivesAResponse() {
    create(new Quorums(2, 2, false, ConflictPolicy.SIBLINGS));
    dropItemResponses(sites.world.nowNanos() + SECOND / 4);
    List<Reply> replies = new ArrayList<>();

    clients.getFirst().submit(DELETE, replies::add);
    sites.world.runFor(SECOND / 50);
    write(clients.get(1), put("k", "later"));
    sites.world.runFor(SECOND * 11 / 20);

    assertEquals(1, replies.size());
  }

  private void dropItemResponses(long untilNanos) {
    SimulatedWireFormat format = new SimulatedWireFormat(_ -> true);
    sites
        .world
        .network()
        .dropFrames(
            frame ->
                sites.world.nowNanos() < untilNanos
                    && format.split(MessageFormat.Traffic.PEER, frame).stream()
                        .anyMatch(message -> message.type().equals("ItemResponse")));
  }

  private void create(Quorums quorums) {
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    nodes = sites.table("t").partitions().getFirst().participants();
    clients = sites.warmClientsOf(nodes.subList(0, 3), put("x", ""));
  }

  /// Sends one attempt, and no other.
  private void abandon(SimulatedApplicationClient client, Call call) {
    client.submit(call, _ -> {});
    sites.world.runFor(SECOND / 50);
    NetworkPartition _ =
        sites.world.network().partition(List.of(client.machine()), machines(nodes));
  }

  private NetworkPartition cut(List<NodeId> left, List<NodeId> right) {
    return sites.world.network().partition(machines(left), machines(right));
  }

  private List<SimulatedMachine> machines(List<NodeId> ids) {
    return ids.stream().map(sites::machine).toList();
  }

  private static Call put(String key, String text) {
    return MigratingCluster.put("t", key, text, ALWAYS);
  }
}
