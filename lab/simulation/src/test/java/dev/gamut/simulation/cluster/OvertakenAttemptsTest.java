package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SiteScope;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An attempt reaches its gateway after a retry has succeeded elsewhere. A proxy hides the delay.
final class OvertakenAttemptsTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final AttemptAge FIRST = AttemptAge.first(0);
  private static final AttemptAge RETRY = AttemptAge.repeated(SECOND);
  private static final long TIMEOUT_NANOS = 4 * SECOND;
  private static final Key KEY = Key.of("k");
  private static final Call DELETE = new Call.Delete("t", KEY, ALWAYS, TIMEOUT_NANOS);

  @ParameterizedTest
  @CsvSource({
    "multi-leader, siblings, true",
    "multi-leader, add-wins, false",
    "multi-leader, last-writer-wins, true",
    "multi-leader, counter, true",
    "leaderless, add-wins, true",
    "leaderless, last-writer-wins, false",
    "sloppy, siblings, true"
  })
  void anIsolatedSiteRejectsOnlyTheOvertakenFirstAttempt(
      String strategy, String policy, boolean deletes) {
    Run run = new Run(strategy, policy, 1);
    Call overtaken = deletes ? DELETE : run.put(1);
    write(run.other, numbered(overtaken, 2, RETRY));
    run.cut(run.site, run.far);
    run.sites.world.runFor(11 * SECOND);
    write(run.gateway, numbered(run.put(4), 1, FIRST));
    run.assertHasNoEffect(numbered(overtaken, 2, FIRST));
  }

  @ParameterizedTest
  @CsvSource({"multi-leader", "leaderless"})
  void aReplicaRecognizesAFirstAttemptByItsNumber(String strategy) {
    Run run = new Run(strategy, "last-writer-wins", 1);
    run.cut(run.site, run.far);
    run.sites.world.runFor(11 * SECOND);
    write(run.other, numbered(run.put(1), 1, RETRY));
    write(run.other, run.put(4));
    run.sites.heal(run.cuts.removeLast());
    run.assertHasNoEffect(numbered(run.put(1), 1, FIRST));
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aReplicaLearnsOfALookupFromItsSite(boolean wasDisconnected) {
    Run run = new Run("multi-leader", "last-writer-wins", 3);
    var catalog = expect(Reply.CatalogIs.class, run.gateway, new Call.GetCatalog(SECOND)).catalog();
    List<NodeId> first = run.site.subList(0, 1);
    run.cut(first, run.far);
    run.cut(wasDisconnected ? first : List.of(), run.site.subList(1, 3));
    write(run.other, numbered(DELETE, 1, RETRY));
    run.sites.world.network().mend(run.cuts.removeLast());
    run.cut(run.site, run.far);
    write(run.gateway, run.put(4));
    run.assertHasNoEffect(
        new ConfinedCall(
            numbered(DELETE, 1, wasDisconnected ? RETRY : FIRST),
            SiteScope.of(catalog, first.getFirst())));
  }

  @Test
  void aFullDiskRecordsALookup() {
    Run run = new Run("multi-leader", "siblings", 1);
    var disk = run.sites.machine(run.site.getFirst()).disk();
    disk.full(true);
    Value large = Value.text("x".repeat(4_000));
    int count = 0;
    while (SimulatedColocatedClient.isApplied(
        run.gateway.await(new Call.Put("t", Key.of("f" + count), large, ALWAYS, SECOND)))) {
      count++;
    }
    write(run.other, numbered(DELETE, 1, RETRY));
    run.cut(run.site, run.far);
    disk.full(false);
    run.sites.restart(run.site.getFirst());
    run.sites.world.runFor(11 * SECOND);
    write(run.gateway, run.put(4));
    run.assertHasNoEffect(numbered(DELETE, 1, FIRST));
  }

  /// After rejections only, a client sends age 0 again.
  @ParameterizedTest
  @CsvSource({"multi-leader, siblings", "leaderless, last-writer-wins"})
  void aFailedLookupDoesNotBlockTheNextFirstAttempt(String strategy, String policy) {
    Run run = new Run(strategy, policy, 1);
    run.cut(List.of(run.far.getLast()), List.of(run.far.getFirst(), run.site.getFirst()));
    run.sites.world.runFor(11 * SECOND);
    Reply _ = run.other.await(numbered(DELETE, 1, RETRY));
    write(run.gateway, numbered(DELETE, 1, FIRST));
  }

  private static void write(SimulatedApplicationClient client, Call call) {
    assertNotNull(expect(Reply.Written.class, client, call).outcome().written());
  }

  private static Call.Named numbered(Call write, long number, AttemptAge age) {
    return new Call.Named(write, new OperationId(7, number, 1, HybridTime.ofMillis(1L << 44)), age);
  }

  /// A table, a gateway in a distant site, and another gateway. Each reaches only one replica.
  private static final class Run {
    final ThreeSites sites;
    final String policy;
    final List<NodeId> site;
    final List<NodeId> far;
    final SimulatedApplicationClient gateway;
    final SimulatedApplicationClient other;
    final List<NetworkPartition> cuts = new ArrayList<>();

    Run(String strategy, String policy, int nodesPerSite) {
      this.policy = policy;
      sites = new ThreeSites(3 * nodesPerSite);
      Map<String, String> options = new TreeMap<>(Map.of("conflict", policy, "partitions", "1"));
      if (strategy.equals("multi-leader")) {
        options.putAll(Map.of("strategy", strategy, "replicas", "" + nodesPerSite));
      } else {
        options.putAll(Map.of("strategy", "leaderless", "writeQuorum", "1", "readQuorum", "1"));
        options.putAll(Map.of("replicas", "3", "sloppy", "" + strategy.equals("sloppy")));
      }
      sites.create(TableOptions.create("t", options));
      List<NodeId> replicas = sites.table("t").partitions().getFirst().replicas();
      far = replicas.subList(0, 2 * nodesPerSite);
      site = replicas.subList(far.size(), replicas.size());
      LinkProfile distant = new LinkProfile(SECOND / 20, 0, 1L << 30, 1L << 26);
      for (NodeId from : far) {
        site.forEach(
            to -> sites.world.network().between(sites.machine(from), sites.machine(to), distant));
      }
      var clients = sites.warmClientsOf(List.of(site.getFirst(), far.getFirst()), DELETE);
      gateway = clients.getFirst();
      other = clients.getLast();
    }

    void cut(List<NodeId> left, List<NodeId> right) {
      var side = left.stream().map(sites::machine).toList();
      cuts.add(sites.world.network().partition(side, right.stream().map(sites::machine).toList()));
    }

    Call put(long value) {
      return policy.equals("counter")
          ? new Call.Update("t", KEY, Change.add(value), ALWAYS, WriteTerms.within(TIMEOUT_NANOS))
          : new Call.Put("t", KEY, Value.text("" + value), ALWAYS, TIMEOUT_NANOS);
    }

    void assertHasNoEffect(Call late) {
      Reply _ = gateway.await(late);
      cuts.forEach(sites.world.network()::mend);
      sites.world.runFor(10 * SECOND);
      Call get = new Call.Get("t", KEY, new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS));
      Item item = expect(Reply.Read.class, gateway, get).item();
      assertEquals(
          List.of("4"),
          item == null ? List.of() : item.live().stream().map(it -> it.value().asText()).toList());
    }
  }
}
