package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// A retry needs no other site if all attempts of its write were confined to one.
final class ConfinedRetriesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final AttemptAge FIRST = AttemptAge.first(0);
  private static final long TIMEOUT_NANOS = 4 * SECOND;
  private static final Call DELETE = new Call.Delete("t", Key.of("k"), ALWAYS, TIMEOUT_NANOS);

  record Kind(String strategy, String policy, int nodesPerSite) {}

  static List<Kind> kinds() {
    List<Kind> kinds = new ArrayList<>();
    for (String policy : List.of("counter", "siblings", "add-wins", "last-writer-wins")) {
      kinds.add(new Kind("multi-leader", policy, 1));
      kinds.add(new Kind("leaderless", policy, 1));
    }
    kinds.add(new Kind("multi-leader", "siblings", 3));
    return kinds;
  }

  static List<Kind> replicatedCounters() {
    return List.of(new Kind("multi-leader", "counter", 2));
  }

  @ParameterizedTest
  @MethodSource({"kinds", "replicatedCounters"})
  void anIsolatedSiteExecutesARetryOnce(Kind kind) {
    Run run = new Run(kind);
    NetworkPartition cut = run.isolate();
    write(run.gateway, run.confined(run.write(1), 1, run.age()));
    run.sites.world.runFor(SECOND);
    write(run.gateway, run.confined(DELETE, 2, run.age()));
    write(run.gateway, run.confined(run.write(4), 3, run.age()));
    write(run.gateway, run.confined(DELETE, 2, run.age()));
    write(run.gateway, run.confined(run.write(1), 1, run.age()));
    run.sites.heal(cut);
    assertEquals("4", run.values());
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aRestartedNodeExecutesOnlyTheRetriesThatItHasNotApplied(Kind kind) {
    Run run = new Run(kind);
    NetworkPartition cut = run.isolate();
    write(run.gateway, run.confined(run.write(1), 1, FIRST));
    write(run.gateway, run.confined(DELETE, 2, FIRST));
    run.sites.restart(run.site.getFirst());
    run.sites.world.runFor(3 * SECOND);
    write(run.gateway, run.confined(run.write(4), 3, run.age()));
    Reply _ = run.gateway.await(run.confined(DELETE, 2, run.age()));
    Reply _ = run.gateway.await(run.confined(run.write(1), 1, run.age()));
    run.sites.heal(cut);
    assertEquals("4", run.values());
  }

  @ParameterizedTest
  @MethodSource({"kinds", "replicatedCounters"})
  void aJavaClientRetriesAWriteThatItsConnectionLost(Kind kind) {
    Run run = new Run(kind);
    NetworkPartition cut = run.isolate();
    run.contactNodes();
    List<Reply> replies = new ArrayList<>();
    NetworkPartition own =
        run.sites
            .world
            .network()
            .partition(
                List.of(run.gateway.machine()), run.site.stream().map(run.sites::machine).toList());
    run.gateway.submit(run.write(1, 30 * SECOND), replies::add);
    run.sites.world.runFor(5 * SECOND);
    run.sites.heal(own);
    run.sites.world.runFor(15 * SECOND);
    assertTrue(isApplied(replies.getFirst()), replies::toString);
    run.sites.heal(cut);
    assertEquals("1", run.values());
  }

  @ParameterizedTest
  @CsvSource({"multi-leader", "leaderless"})
  void aConfinedWriteIsRejectedInsteadOfLeavingItsSite(String strategy) {
    Run run = new Run(new Kind(strategy, "counter", 1));
    SiteScope foreign = run.scopeOf(run.remote).forToken(run.scope.token());
    Call.Named first = numbered(run.write(1), 1, FIRST);
    assertEquals(
        ConfinedCall.REJECTED,
        run.sites.clientNear(run.remote).await(new ConfinedCall(first, foreign)));
    run.sites.machine(run.site.getFirst()).supervise(false);
    run.sites.machine(run.site.getFirst()).crash();
    run.contactNodes();
    assertEquals(ConfinedCall.REJECTED, run.gateway.await(new ConfinedCall(first, run.scope)));
    assertEquals(
        ConfinedCall.REJECTED, run.gateway.await(run.confined(run.write(4), 2, run.age())));
    write(run.gateway, first);
  }

  @ParameterizedTest
  @CsvSource({"multi-leader", "leaderless"})
  void aConfinedWriteRetainsItsConnectionWhileItsReplicaWaits(String strategy) {
    Run run = new Run(new Kind(strategy, "siblings", 1));
    var node = run.sites.machine(run.site.getFirst());
    node.disk().stall(run.sites.world.fault(FaultKind.DISK_STALLED));
    List<Reply> replies = new ArrayList<>();

    run.gateway.submit(run.confined(run.write(1, 10 * SECOND), 1, FIRST), replies::add);
    run.sites.world.runFor(SECOND * 7 / 2);
    // Any further request makes the channel check how long the node has been unresponsive.
    run.gateway.submit(new Call.GetStatus(SECOND), _ -> {});
    run.sites.world.runFor(SECOND / 10);
    node.releaseDisk();
    run.sites.world.runFor(SECOND);

    assertTrue(isApplied(replies.getFirst()), replies::toString);
  }

  /// The network splits at each step of an attempt in another site. Then an earlier one arrives.
  @ParameterizedTest
  @CsvSource({"multi-leader, 1, false", "multi-leader, 2, false", "leaderless, 1, true"})
  void aDelayedRetryDoesNotRepeatALaterAttempt(String strategy, int nodes, boolean restarts) {
    for (int step = 0; step < 8; step++) {
      Run run = new Run(new Kind(strategy, "counter", nodes));
      SimulatedApplicationClient other = run.sites.clientNear(run.remote);
      write(other, run.write(4));
      run.sites.setRoundTripExcept(SECOND / 10, other, run.remote);
      other.submit(numbered(run.write(1), 1, run.age()), _ -> {});
      run.sites.world.runFor(step * SECOND / 25);
      NetworkPartition cut = run.isolate();
      if (restarts) {
        run.sites.restart(run.site.getFirst());
        run.sites.world.runFor(3 * SECOND);
      }
      Reply late = run.gateway.await(run.confined(run.write(1), 1, run.age()));
      run.sites.heal(cut);
      String sum = run.values();
      assertTrue("5".equals(sum) || ("4".equals(sum) && !isApplied(late)), sum);
    }
  }

  /// The site answers the lookup of a later attempt, but is isolated before that write arrives.
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "multi-leader, siblings, 1, true",
    "multi-leader, add-wins, 3, false",
    "leaderless, last-writer-wins, 1, true",
    "leaderless, siblings, 1, false"
  })
  void aDelayedDeleteIsNotRepeatedAfterARestartOrManyLookups(
      String strategy, String policy, int nodes, boolean restarts) {
    Run run = new Run(new Kind(strategy, policy, nodes));
    var world = run.sites.world;
    SimulatedApplicationClient other = run.sites.clientNear(run.remote);
    write(other, run.write(1));
    LinkProfile distant = new LinkProfile(SECOND / 20, 0, 1L << 30, 1L << 26);
    for (NodeId from : run.sites.nodes().stream().filter(it -> !run.site.contains(it)).toList()) {
      run.site.forEach(
          to -> world.network().between(run.sites.machine(from), run.sites.machine(to), distant));
    }
    world.runFor(3 * SECOND);
    // In a site with several replicas, the first one misses the lookup.
    var missing = run.site.stream().limit(nodes / 2).map(run.sites::machine).toList();
    var remote = run.sites.nodes().stream().filter(it -> !run.site.contains(it));
    NetworkPartition partial =
        world.network().partition(remote.map(run.sites::machine).toList(), missing);
    List<Reply> replies = new ArrayList<>();
    other.submit(numbered(DELETE, 1, run.age()), replies::add);
    world.runFor(SECOND / 200);
    for (int number = 2; !restarts && number < 300; number++) {
      Call unrelated = new Call.Delete("t", Key.of("k" + number), ALWAYS, TIMEOUT_NANOS);
      other.submit(numbered(unrelated, number, run.age()), _ -> {});
    }
    assertTrue(world.runUntil(() -> !replies.isEmpty(), world.nowNanos() + SECOND));
    assertTrue(isApplied(replies.getFirst()), replies::toString);
    NetworkPartition cut = run.isolate();
    world.network().mend(partial);
    if (restarts) {
      run.sites.restart(run.site.getFirst());
      run.contactNodes();
    }
    write(run.gateway, run.confined(run.write(4), 300, run.age()));
    world.runFor(SECOND);
    Reply _ = run.gateway.await(run.confined(DELETE, 1, run.age()));
    run.sites.heal(cut);
    assertEquals("4", run.values());
  }

  @ParameterizedTest
  @CsvSource({"multi-leader", "leaderless"})
  void aDelayedPutFindsTheAttemptThatBypassedItsSite(String strategy) {
    Run run = new Run(new Kind(strategy, "last-writer-wins", 1));
    SimulatedApplicationClient other = run.sites.clientNear(run.remote);
    write(other, run.write(2));
    run.sites.setRoundTripExcept(SECOND / 10, run.gateway, run.site.getFirst());
    NetworkPartition cut = run.isolate();
    write(other, numbered(run.write(1), 1, run.age()));
    run.sites.world.runFor(2 * SECOND);
    write(other, run.write(4));
    run.sites.world.runFor(2 * SECOND);
    run.sites.world.network().mend(cut);
    run.sites.world.runFor(SECOND / 2);
    Reply _ = run.gateway.await(run.confined(run.write(1), 1, run.age()));
    run.sites.world.runFor(10 * SECOND);
    assertEquals("4", run.values());
  }

  @ParameterizedTest
  @CsvSource({"multi-leader", "leaderless"})
  void aTokenRemainsValidForUnchangedTables(String strategy) {
    Run run = new Run(new Kind(strategy, "counter", 1));
    run.sites.create(TableSpec.multiLeader("u").withReplicas(1).withPartitions(1));
    run.scope = run.scopeOf(run.site.getFirst()).forToken(run.scope.token());
    NetworkPartition cut = run.isolate();
    write(run.gateway, run.confined(run.write(1), 1, run.age()));
    assertEquals(ConfinedCall.REJECTED, run.gateway.await(run.confined(batch("u"), 2, run.age())));
    run.sites.heal(cut);
    assertEquals("1", run.values());
  }

  @Test
  void aGatewayRejectsATokenForATableThatItDoesNotKnowYet() {
    Run run = new Run(new Kind("multi-leader", "siblings", 1));
    run.sites.create(TableSpec.multiLeader("u").withReplicas(1).withPartitions(1));
    run.scope = run.scope.forToken(run.scopeOf(run.site.getFirst()).token());
    Call put = MigratingCluster.put("u", "k", "v", ALWAYS);
    assertEquals(ConfinedCall.REJECTED, run.gateway.await(run.confined(put, 1, FIRST)));
  }

  @ParameterizedTest
  @CsvSource({"multi-leader, counter", "leaderless, siblings"})
  void aTokenFromAfterAMigrationNeedsNoReplacedTable(String strategy, String policy) {
    Run run = new Run(new Kind(strategy, policy, 1));
    Call early = run.write(1);
    write(run.gateway, run.confined(early, 1, FIRST));
    run.sites.convert(run.sites.table("t").spec().withPartitions(2));
    run.scope = run.scopeOf(run.site.getFirst()).forToken(run.scope.token());
    write(run.gateway, run.confined(early, 1, run.age()));
    assertEquals("1", run.values());
    write(run.gateway, DELETE);
    run.fetchToken();
    NetworkPartition cut = run.isolate();
    write(run.gateway, run.confined(run.write(4), 2, run.age()));
    write(run.gateway, run.confined(run.write(4), 2, run.age()));
    run.sites.heal(cut);
    assertEquals("4", run.values());
  }

  @ParameterizedTest
  @CsvSource({"siblings, 1", "add-wins, 3"})
  void aBatchIsRetriedInAnIsolatedSite(String policy, int nodes) {
    Run run = new Run(new Kind("multi-leader", policy, nodes));
    NetworkPartition cut = run.isolate();
    write(run.gateway, run.confined(batch("t"), 1, run.age()));
    write(run.gateway, run.confined(batch("t"), 21, FIRST));
    write(run.gateway, DELETE);
    write(run.gateway, run.write(4));
    write(run.gateway, run.confined(batch("t"), 1, run.age()));
    write(run.gateway, run.confined(batch("t"), 21, run.age()));
    run.sites.heal(cut);
    assertEquals("4", run.values());
  }

  @Test
  void aBatchIsRejectedWholeIfSomeItemsNeedAnotherSite() {
    Run run = new Run(new Kind("multi-leader", "siblings", 2));
    run.sites.create(TableSpec.multiLeader("u").withReplicas(1).withPartitions(8));
    run.fetchToken();
    write(run.gateway, batch("u"));
    run.sites.stop(run.site.getLast());
    run.sites.world.runFor(10 * SECOND);
    assertEquals(ConfinedCall.REJECTED, run.gateway.await(run.confined(batch("u"), 1, FIRST)));
    write(run.gateway, numbered(batch("u"), 1, FIRST));
    assertEquals(ConfinedCall.REJECTED, run.gateway.await(run.confined(batch("u"), 21, run.age())));
  }

  @Test
  void aBatchOfALeaderlessTableFailsOverDespiteItsToken() {
    Run run = new Run(new Kind("leaderless", "siblings", 1));
    run.sites.stop(run.site.getFirst());
    run.contactNodes();
    write(run.gateway, run.confined(batch("t"), 1, FIRST));
  }

  private static Call batch(String table) {
    List<Call.Entry> entries =
        IntStream.rangeClosed(1, 20)
            .mapToObj(i -> new Call.Entry(Key.of("k".repeat(i)), Value.text("1"), ALWAYS))
            .toList();
    return new Call.PutMany(table, entries, TIMEOUT_NANOS);
  }

  private static boolean isApplied(Reply reply) {
    if (reply instanceof Reply.Many(List<Reply> each)) {
      return each.stream().allMatch(ConfinedRetriesTest::isApplied);
    }
    return reply instanceof Reply.Written written && written.outcome().written() != null;
  }

  private static void write(SimulatedApplicationClient client, Call call) {
    Reply reply = client.await(call);
    assertTrue(isApplied(reply), reply::toString);
  }

  private static Call.Named numbered(Call write, long number, AttemptAge age) {
    return new Call.Named(write, new OperationId(7, number, 1, HybridTime.ofMillis(1L << 44)), age);
  }

  /// A table, and a gateway in a site that does not have the partition's retry coordinator.
  private static final class Run {
    final ThreeSites sites;
    final Kind kind;
    final List<NodeId> site;
    final NodeId remote;
    final SimulatedApplicationClient gateway;
    SiteScope scope;
    long startNanos;

    Run(Kind kind) {
      this.kind = kind;
      sites = new ThreeSites(3 * kind.nodesPerSite());
      Map<String, String> options =
          new TreeMap<>(Map.of("strategy", kind.strategy(), "conflict", kind.policy()));
      options.putAll(Map.of("partitions", "1", "replicas", "" + kind.nodesPerSite()));
      if (kind.strategy().equals("leaderless")) {
        options.putAll(Map.of("replicas", "3", "writeQuorum", "1", "readQuorum", "1"));
      }
      sites.create(TableOptions.create("t", options));
      List<NodeId> replicas = sites.table("t").partitions().getFirst().replicas();
      remote = replicas.getFirst();
      site = replicas.subList(replicas.size() - kind.nodesPerSite(), replicas.size());
      gateway = sites.clientNear(site.getFirst());
      ThreeSites.write(gateway, DELETE);
      sites.world.runFor(12 * SECOND);
      fetchToken();
    }

    void fetchToken() {
      scope = scopeOf(site.getFirst());
      startNanos = sites.world.nowNanos();
    }

    SiteScope scopeOf(NodeId node) {
      return SiteScope.of(
          expect(Reply.CatalogIs.class, gateway, new Call.GetCatalog(SECOND)).catalog(), node);
    }

    NetworkPartition isolate() {
      var side = new ArrayList<>(site.stream().map(sites::machine).toList());
      side.add(gateway.machine());
      var others = sites.world.machines().stream().filter(each -> !side.contains(each)).toList();
      NetworkPartition cut = sites.world.network().partition(side, others);
      sites.world.runFor(11 * SECOND);
      return cut;
    }

    /// Lets the gateway notice which of its idle connections are dead.
    void contactNodes() {
      Reply _ = gateway.await(new Call.GetStatus(TIMEOUT_NANOS));
      sites.world.runFor(5 * SECOND);
    }

    String values() {
      Call get =
          new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS));
      Item item = requireNonNull(expect(Reply.Read.class, gateway, get).item());
      return String.join(",", item.live().stream().map(each -> each.value().asText()).toList());
    }

    AttemptAge age() {
      return AttemptAge.repeated(sites.world.nowNanos() - startNanos + 1);
    }

    Call confined(Call write, long number, AttemptAge age) {
      return new ConfinedCall(numbered(write, number, age), scope);
    }

    Call write(long value) {
      return write(value, TIMEOUT_NANOS);
    }

    Call write(long value, long timeoutNanos) {
      return kind.policy().equals("counter")
          ? new Call.Update(
              "t", Key.of("k"), Change.add(value), ALWAYS, WriteTerms.within(timeoutNanos))
          : new Call.Put("t", Key.of("k"), Value.text("" + value), ALWAYS, timeoutNanos);
    }
  }
}
