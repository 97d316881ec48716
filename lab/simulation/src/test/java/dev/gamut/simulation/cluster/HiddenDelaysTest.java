package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A proxy delays an attempt, so that its age is too low. Its coordinator has forgotten or missed
/// the attempt that succeeded.
final class HiddenDelaysTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final AttemptAge FIRST = AttemptAge.first(0);
  private static final AttemptAge RETRY = AttemptAge.repeated(SECOND);
  private static final long TIMEOUT_NANOS = 5 * SECOND;
  private static final Key KEY = Key.of("k");
  private static final Call DELETE = new Call.Delete("t", KEY, ALWAYS, TIMEOUT_NANOS);
  private static final Call GET =
      new Call.Get("t", KEY, new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS));

  private final ThreeSites sites = new ThreeSites();

  @ParameterizedTest
  @CsvSource({
    "counter, false, true, true",
    "counter, false, false, true",
    "counter, false, false, false",
    "counter, true, true, true",
    "siblings, false, true, true",
    "siblings, false, false, true",
    "siblings, true, false, false",
    "add-wins, false, false, false",
    "last-writer-wins, true, false, true"
  })
  void aForgottenWriteIsRecognizedByItsNumber(
      String policy, boolean deletes, boolean isFirst, boolean restarts) {
    Run run = new Run(policy, Map.of());
    Call overtaken = deletes ? DELETE : run.put(KEY, 1);
    write(run.other, numbered(overtaken, RETRY));
    write(run.other, DELETE);
    write(run.other, run.put(KEY, 4));
    run.forgetIds(restarts);
    Reply _ = run.other.await(numbered(overtaken, isFirst ? FIRST : RETRY));
    run.assertLaterWriteRemains();
  }

  @ParameterizedTest
  @CsvSource({"counter, false, true", "siblings, false, false", "last-writer-wins, true, true"})
  void aWriteFarBelowTheHighestNumberIsNotRepeated(
      String policy, boolean deletes, boolean isFirst) {
    Run run = new Run(policy, Map.of());
    Call overtaken = deletes ? DELETE : run.put(KEY, 1);
    write(run.other, numbered(overtaken, RETRY));
    write(run.other, numbered(run.put(Key.of("highest"), 1), 10_000, FIRST));
    write(run.other, DELETE);
    write(run.other, run.put(KEY, 4));
    run.forgetIds(true);
    Reply _ = run.other.await(numbered(overtaken, isFirst ? FIRST : RETRY));
    run.assertLaterWriteRemains();
    write(run.other, numbered(run.put(Key.of("skipped"), 1), 2, FIRST));
  }

  /// The numbers leave more gaps than a replica tracks, and number 1 is in the shortest.
  @ParameterizedTest
  @CsvSource({"counter", "siblings", "last-writer-wins"})
  void aNewWriteFarBelowTheHighestNumberSucceeds(String policy) {
    Run run = new Run(policy, Map.of());
    for (int i = 0; i < 80; i++) {
      write(run.other, numbered(run.put(Key.of("k" + i), 1), 3 + i * 1_000L, FIRST));
    }
    write(run.other, numbered(DELETE, 1, FIRST));
    write(run.other, numbered(run.put(KEY, 4), 2, FIRST));
    run.assertLaterWriteRemains();
  }

  @Test
  void aDelayAfterTheGatewayDoesNotDateAWriteWithoutAnAge() {
    Run run = new Run("siblings", Map.of());
    Call put = numbered(run.put(KEY, 1), AttemptAge.UNKNOWN);
    write(run.other, put);
    write(run.other, DELETE);
    write(run.other, run.put(KEY, 4));
    run.forgetIds(false);
    reconnect(run.gateway);
    var network = sites.world.network();
    NetworkPartition cut =
        network.partition(List.of(run.gateway.machine()), List.of(sites.machine(run.node)));
    run.gateway.submit(put, _ -> {});
    sites.world.runFor(SECOND / 2);
    network.mend(cut);
    run.assertLaterWriteRemains();
  }

  @ParameterizedTest
  @CsvSource({
    "siblings, true, crash, true",
    "siblings, true, partition, true",
    "siblings, true, partition, false",
    "siblings, false, interruption, true",
    "add-wins, false, crash, true",
    "add-wins, false, interruption, true",
    "add-wins, false, link, true",
    "add-wins, false, peers restart, true",
    "last-writer-wins, true, distance, false",
    "last-writer-wins, true, partition, true",
    "last-writer-wins, true, peers restart, true"
  })
  void aCoordinatorThatMissedTheRetryKeepsALaterWrite(
      String policy, boolean deletes, String fault, boolean coordinatesIt) {
    Run run = new Run(policy, Map.of());
    Call overtaken = deletes ? DELETE : run.put(KEY, 1);
    Runnable end = run.start(fault);
    write(run.other, numbered(overtaken, RETRY));
    if (!deletes) {
      write(run.other, DELETE);
    }
    if (!coordinatesIt) {
      write(run.other, run.put(KEY, 4));
      sites.world.runFor(SECOND / 10);
    }
    end.run();
    if (coordinatesIt) {
      write(run.gateway, run.put(KEY, 4));
    }
    Reply _ = run.gateway.await(numbered(overtaken, FIRST));
    run.assertLaterWriteRemains();
  }

  /// Each power failure loses a different part of the unsynchronized records.
  @ParameterizedTest
  @CsvSource({"0", "1", "2", "3"})
  void aLookupOnASloppyTableSurvivesACrash(int earlierCrashes) {
    Run run = new Run("siblings", Map.of("sloppy", "true", "writeQuorum", "1", "readQuorum", "1"));
    for (int i = 0; i < earlierCrashes; i++) {
      sites.restart(run.node);
      sites.world.runFor(11 * SECOND);
    }
    var machine = sites.machine(run.node);
    machine.disk().stall(sites.world.fault(FaultKind.DISK_STALLED));
    List<Reply> replies = new ArrayList<>();
    run.other.submit(numbered(DELETE, RETRY), replies::add);
    sites.world.runFor(SECOND);
    if (replies.isEmpty()) {
      machine.releaseDisk();
    }
    assertTrue(sites.holdsWithin(() -> !replies.isEmpty(), 5));
    assertTrue(SimulatedColocatedClient.isApplied(replies.getFirst()));
    NetworkPartition cut = sites.cutFromPeers(run.node);
    sites.restart(run.node);
    machine.releaseDisk();
    sites.world.runFor(11 * SECOND);
    SimulatedApplicationClient gateway = sites.clientOf(run.node);
    reconnect(gateway);
    write(gateway, run.put(KEY, 4));
    Reply _ = gateway.await(numbered(DELETE, FIRST));
    sites.heal(cut);
    run.assertLaterWriteRemains();
  }

  @ParameterizedTest
  @CsvSource({"siblings, true", "last-writer-wins, false", "last-writer-wins, true"})
  void aRetryWithMajorityQuorumsSucceedsWhileADiskHangs(String policy, String sloppy) {
    Run run = new Run(policy, Map.of("sloppy", sloppy));
    var machine = sites.machine(run.node);
    machine.disk().stall(sites.world.fault(FaultKind.DISK_STALLED));
    write(run.other, numbered(DELETE, RETRY));
    write(run.other, run.put(KEY, 4));
    run.gateway.submit(numbered(DELETE, FIRST), _ -> {});
    sites.world.runFor(SECOND / 10);
    machine.releaseDisk();
    run.assertLaterWriteRemains();
  }

  @ParameterizedTest
  @CsvSource({"0", "20", "60", "120", "200"})
  void aDeleteJustAfterAPartitionKeepsALaterWrite(long millis) {
    Run run = new Run("last-writer-wins", Map.of());
    Runnable end = run.start("partition");
    write(run.other, numbered(DELETE, RETRY));
    write(run.other, run.put(KEY, 4));
    sites.world.runFor(20 * SECOND + millis * 7_000_000);
    end.run();
    sites.world.runFor(millis * 1_000_000);
    Reply _ = run.gateway.await(numbered(DELETE, FIRST));
    run.assertLaterWriteRemains();
  }

  @ParameterizedTest
  @CsvSource({"1, true", "200, false", "200, true", "800, false", "800, true"})
  void aNewDeleteNeedsOnlyAQuorum(long roundTripMillis, boolean stopsPeer) {
    Run run = new Run("last-writer-wins", Map.of());
    sites.setRoundTrip(roundTripMillis * 1_000_000);
    if (stopsPeer) {
      sites.stop(run.peers.getLast());
    }
    sites.world.runFor(11 * SECOND);
    reconnect(run.gateway);
    write(run.gateway, numbered(DELETE, FIRST));
  }

  /// The first check is rejected as slow. The peers respond to the second one 625 ms after the
  /// first attempt, and then execute the retry. With W = 1, its lookup has preceded both checks. A
  /// short timeout ends the retry's wait for the coordinator of the first attempt.
  @ParameterizedTest
  @CsvSource({
    "2, 0, 350, 200, 5000",
    "2, 0, 630, 1100, 5000",
    "1, 220, 0, 200, 5000",
    "2, 0, 630, 750, 400"
  })
  void aRetryDuringTheCheckOfADeleteKeepsALaterWrite(
      int quorum, long firstMillis, long retryMillis, long responseMillis, long timeoutMillis) {
    Run run = new Run("last-writer-wins", Map.of("writeQuorum", "" + quorum));
    var network = sites.world.network();
    var peers = run.peers.stream().map(sites::machine).toList();
    network.between(peers.getFirst(), peers.getLast(), link(quorum == 1 ? 450 : 1));
    run.start("distance").run();
    SimulatedApplicationClient gateway = sites.clientOf(run.node);
    reconnect(gateway);
    write(gateway, DELETE);
    write(run.other, DELETE);
    Runnable put = () -> run.other.submit(run.put(KEY, 4), _ -> {});
    after(firstMillis, () -> gateway.submit(numbered(DELETE, FIRST), _ -> {}));
    Call retry = numbered(new Call.Delete("t", KEY, ALWAYS, timeoutMillis * 1_000_000), RETRY);
    after(retryMillis, () -> retryUntilApplied(run.other, retry, put));
    sites.world.runFor(SECOND * 6 / 10);
    peers.forEach(peer -> network.profile(peer, sites.machine(run.node), link(responseMillis)));
    run.assertLaterWriteRemains();
  }

  private static void retryUntilApplied(
      SimulatedApplicationClient client, Call write, Runnable next) {
    client.submit(
        write,
        reply -> {
          if (SimulatedColocatedClient.isApplied(reply)) {
            next.run();
          } else {
            retryUntilApplied(client, write, next);
          }
        });
  }

  private void after(long millis, Runnable action) {
    sites.world.after(millis * 1_000_000, action);
  }

  private static LinkProfile link(long millis) {
    return new LinkProfile(millis * 1_000_000, 0, 1L << 30, 1L << 26);
  }

  private static void write(SimulatedApplicationClient client, Call call) {
    Reply.Written reply = expect(Reply.Written.class, client, call);
    assertNotNull(reply.outcome().written(), reply::toString);
  }

  private static void reconnect(SimulatedApplicationClient client) {
    Reply _ = expect(Reply.Read.class, client, GET);
  }

  private static Call numbered(Call write, AttemptAge age) {
    return numbered(write, 1, age);
  }

  /// Declares the earlier writes finished, so that replicas summarize their numbers.
  private static Call numbered(Call write, long number, AttemptAge age) {
    OperationId id = new OperationId(7, number, number, HybridTime.ofMillis(1L << 44));
    return new Call.Named(write, id, age);
  }

  /// A leaderless table, a gateway that reaches only `node`, and one of another replica.
  private final class Run {
    final String policy;
    final NodeId node;
    final List<NodeId> peers;
    final SimulatedApplicationClient gateway;
    final SimulatedApplicationClient other;

    Run(String policy, Map<String, String> quorums) {
      this.policy = policy;
      Map<String, String> options = new TreeMap<>(quorums);
      options.putAll(
          Map.of("strategy", "leaderless", "conflict", policy, "partitions", "1", "replicas", "3"));
      sites.create(TableOptions.create("t", options));
      List<NodeId> replicas = sites.table("t").partitions().getFirst().replicas();
      node = replicas.getLast();
      peers = replicas.subList(0, 2);
      var clients = sites.warmClientsOf(List.of(node, peers.getFirst()), DELETE);
      gateway = clients.getFirst();
      other = clients.getLast();
    }

    Call put(Key key, long value) {
      return policy.equals("counter")
          ? new Call.Update("t", key, Change.add(value), ALWAYS, WriteTerms.within(TIMEOUT_NANOS))
          : new Call.Put("t", key, Value.text("" + value), ALWAYS, TIMEOUT_NANOS);
    }

    void forgetIds(boolean restarts) {
      sites.world.runFor(31 * SECOND);
      for (int i = 0; i < 260; i++) {
        write(other, put(Key.of("k" + i), 1));
      }
      sites.world.runFor(11 * SECOND);
      if (restarts) {
        sites.nodes().forEach(sites::restart);
        sites.world.runFor(11 * SECOND);
      }
      reconnect(other);
    }

    /// Keeps writes from reaching `node`, and returns the action that ends the fault.
    Runnable start(String fault) {
      var network = sites.world.network();
      return switch (fault) {
        case "distance" -> {
          LinkProfile distant = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);
          peers.forEach(peer -> network.between(sites.machine(peer), sites.machine(node), distant));
          sites.world.runFor(11 * SECOND);
          yield () -> {};
        }
        case "crash" -> {
          sites.stop(node);
          yield sites.machine(node)::restart;
        }
        case "link" -> {
          NetworkPartition _ =
              network.partition(
                  List.of(sites.machine(node)), List.of(sites.machine(peers.getFirst())));
          sites.world.runFor(11 * SECOND);
          yield () -> {};
        }
        case "peers restart" -> {
          Runnable mend = start("partition");
          yield () -> {
            sites.world.runFor(SECOND);
            peers.forEach(sites::restart);
            sites.world.runFor(11 * SECOND);
            mend.run();
          };
        }
        default -> {
          NetworkPartition cut = sites.cutFromPeers(node);
          sites.world.runFor(fault.equals("partition") ? 11 * SECOND : 0);
          yield () -> network.mend(cut);
        }
      };
    }

    void assertLaterWriteRemains() {
      sites.world.runFor(10 * SECOND);
      Item item = expect(Reply.Read.class, gateway, GET).item();
      assertEquals(
          List.of("4"),
          item == null ? List.of() : item.live().stream().map(it -> it.value().asText()).toList());
    }
  }
}
