package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A replica misses a retry, and then receives its number late.
final class RetryBacklogTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final AttemptAge RETRY = AttemptAge.repeated(SECOND);
  private static final long TIMEOUT_NANOS = 5 * SECOND;

  @ParameterizedTest
  @CsvSource({"0, false, true", "300, true, false"})
  void aDelayedAttemptKeepsALaterWrite(
      int otherClients, boolean writesAgain, boolean losesNotices) {
    ThreeSites sites = new ThreeSites();
    var options =
        Map.of(
            "strategy", "leaderless", "conflict", "add-wins", "partitions", "1", "replicas", "3");
    sites.create(TableOptions.create("t", new TreeMap<>(options)));
    List<NodeId> nodes = sites.table("t").partitions().getFirst().replicas();
    Call delete = new Call.Delete("t", Key.of("k"), ALWAYS, TIMEOUT_NANOS);
    var clients = sites.warmClientsOf(List.of(nodes.getLast(), nodes.getFirst()), delete);
    SimulatedApplicationClient gateway = clients.getFirst();
    SimulatedApplicationClient other = clients.getLast();

    NetworkPartition cut = sites.cutFromPeers(nodes.getLast());
    ThreeSites.write(other, numbered(7, "k", RETRY));
    ThreeSites.write(other, delete);
    for (int i = 0; i < otherClients; i++) {
      ThreeSites.write(other, numbered(100 + i, "k" + i, RETRY));
    }
    if (writesAgain) {
      // Moves the client to the last page of the backlog.
      var next = new OperationId(7, 2, 1, HybridTime.ofMillis(1L << 44));
      ThreeSites.write(other, new Call.Named(put("next", "1"), next, AttemptAge.first(0)));
    }
    sites.world.network().mend(cut);
    if (losesNotices) {
      loseNotices(sites);
      for (int i = 0; i < 100; i++) {
        Call put = put("other" + i, "1");
        sites.world.after(i * SECOND / 250, () -> gateway.submit(put, _ -> {}));
      }
      sites.world.runFor(SECOND / 5 + SECOND / 500);
    }
    ThreeSites.write(gateway, put("k", "4"));
    Reply _ = gateway.await(numbered(7, "k", AttemptAge.first(0)));
    sites.world.runFor(10 * SECOND);

    Call get =
        new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS));
    Item item = expect(Reply.Read.class, gateway, get).item();
    assertEquals(
        List.of("4"),
        item == null ? List.of() : item.live().stream().map(it -> it.value().asText()).toList());
  }

  private static void loseNotices(ThreeSites sites) {
    SimulatedWireFormat format = new SimulatedWireFormat(_ -> true);
    var network = sites.world.network();
    network.dropFrames(
        frame ->
            format.split(MessageFormat.Traffic.PEER, frame).stream()
                .anyMatch(message -> message.type().matches("RetryNotice|Move5")));
    sites.world.after(SECOND, () -> network.dropFrames(_ -> false));
  }

  private static Call put(String key, String value) {
    return new Call.Put("t", Key.of(key), Value.text(value), ALWAYS, TIMEOUT_NANOS);
  }

  private static Call numbered(long client, String key, AttemptAge age) {
    var id = new OperationId(client, 1, 1, HybridTime.ofMillis(1L << 44));
    return new Call.Named(put(key, "1"), id, age);
  }
}
