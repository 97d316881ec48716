package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.report.NodeReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Leaders are in their table's home site whenever possible, in a cluster of three distant sites.
final class HomeSiteTest {
  private static final long MILLI = SECOND / 1_000;
  private static final String HOME = "s2";
  private static final int PARTITIONS = 4;

  private ThreeSites cluster = new ThreeSites();
  private final Map<SimulatedMachine, String> sites = new LinkedHashMap<>();
  private final List<String> leaderChanges = new ArrayList<>();
  private long roundTripNanos = 100 * MILLI;
  private int numbers;

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "single-leader"})
  void writesAndLocksTakeOneRoundTripAndTransactionsTwo(String strategy) {
    SimulatedApplicationClient app = start(6);
    create("a", Map.of("strategy", strategy, "home", HOME));
    create("b", Map.of("strategy", strategy));
    setHome("b", HOME);
    setHome(LocksTable.NAME, HOME);
    awaitLeadersIn(HOME, "a", "b", LocksTable.NAME);
    assertEquals(Set.copyOf(nodesOf(HOME)), Set.copyOf(leaders("a")));
    ThreeSites.write(app, put("a"));
    assertNearTheLimit(app);

    // The client has learned the leaders in other sites, and is idle while they return.
    nodesOf(HOME).forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    IntStream.range(0, 16).forEach(_ -> ThreeSites.write(app, transaction()));
    IntStream.range(0, 16).forEach(_ -> ThreeSites.write(app, put("a")));
    assertTrue(succeeded(app.await(acquire())));
    nodesOf(HOME).forEach(node -> cluster.machine(node).restart());
    awaitLeadersIn(HOME, "a", "b", LocksTable.NAME);
    assertRoundTrips(2.2, app, put("a")); // Only this request finds the connections closed.
    assertNearTheLimit(app);
  }

  @Test
  void consecutiveTransactionsDoNotWaitForTheItemThatTheyRewrite() {
    SimulatedApplicationClient app = start(3);
    create("a", Map.of("home", HOME));
    create("b", Map.of("home", HOME, "reads", "lease"));
    awaitLeadersIn(HOME, "a", "b");
    Call.Put stock = put("b");
    ThreeSites.write(app, stock);
    cluster.world.runFor(5 * SECOND);
    for (int i = 0; i < 4; i++) {
      Reply read = app.await(new Call.Get("b", stock.key(), ReadTerms.within(5 * SECOND)));
      Item item = requireNonNull(((Reply.Read) read).item());
      Condition unchanged = new Condition.VersionIs(item.single().version());
      List<Call.Part> parts =
          List.of(Call.Part.of(put("a")), new Call.Part("b", stock.key(), unchanged, stock));
      List<Double> waits = new ArrayList<>();
      app.submit(
          new Call.Transact(parts, WriteTerms.within(5 * SECOND)),
          reply -> {
            assertTrue(succeeded(reply), reply::toString);
            long committedNanos = cluster.world.nowNanos();
            app.submit(
                new Call.Get("b", stock.key(), ReadTerms.within(5 * SECOND)),
                _ ->
                    waits.add(
                        (cluster.world.nowNanos() - committedNanos) / (1.0 * roundTripNanos)));
          });
      assertTrue(cluster.holdsWithin(() -> !waits.isEmpty(), 10));
      assertTrue(waits.getFirst() <= 0.2, waits + " round trips");
    }
  }

  private void assertNearTheLimit(SimulatedApplicationClient app) {
    for (int i = 0; i < 12; i++) {
      assertRoundTrips(1.2, app, put("a"));
      assertRoundTrips(1.2, app, put("b"));
      assertRoundTrips(1.2, app, acquire());
      assertRoundTrips(2.5, app, transaction());
    }
  }

  private void assertRoundTrips(double max, SimulatedApplicationClient app, Call call) {
    long startNanos = cluster.world.nowNanos();
    List<Double> taken = new ArrayList<>();
    app.submit(
        call,
        reply -> {
          assertTrue(succeeded(reply), reply::toString);
          taken.add((double) (cluster.world.nowNanos() - startNanos) / roundTripNanos);
        });
    assertTrue(cluster.holdsWithin(() -> !taken.isEmpty(), 10));
    assertTrue(taken.getFirst() <= max, () -> taken + " round trips for " + call);
  }

  @ParameterizedTest
  @CsvSource({"'', 100", "'', 400", "semi-sync, 400", "async, 100", "async, 400"})
  void leadersReturnAndFollowAChangeWithoutFailingARequest(String acknowledge, int millis) {
    roundTripNanos = millis * MILLI;
    SimulatedApplicationClient app = start(3);
    create("b", Map.of("home", HOME, "reads", "lease"));
    create(
        "a",
        acknowledge.isEmpty()
            ? Map.of("home", HOME)
            : Map.of("home", HOME, "strategy", "single-leader", "acknowledge", acknowledge));
    setHome(LocksTable.NAME, HOME);
    String[] tables = {"a", "b", LocksTable.NAME};
    awaitLeadersIn(HOME, tables);
    nodesOf(HOME).forEach(cluster::stop);
    cluster.world.runFor(15 * SECOND);

    Load load = new Load(app, !acknowledge.equals("async"));
    cluster.world.runFor(3 * SECOND);
    nodesOf(HOME).forEach(node -> cluster.machine(node).restart());
    awaitLeadersIn(HOME, tables);
    Stream.of(tables).forEach(table -> setHome(table, "s0"));
    awaitLeadersIn("s0", tables);
    leaderChanges.clear();
    cluster.world.runFor(5 * SECOND);
    load.assertAllSucceeded();
    assertEquals(List.of(), leaderChanges);
  }

  @Test
  void anotherReplicaAtHomeSucceedsALeaderThatFails() {
    var _ = start(6);
    create("a", Map.of("home", HOME, "replicas", "5"));
    awaitLeadersIn(HOME, "a");
    for (NodeId node : nodesOf(HOME)) {
      leaderChanges.clear();
      cluster.stop(node);
      cluster.world.runFor(5 * SECOND);
      NodeId other = nodesOf(HOME).stream().filter(each -> !each.equals(node)).toList().getFirst();
      assertEquals(PARTITIONS / 2, leaderChanges.size(), leaderChanges::toString);
      assertEquals(Set.of(other), Set.copyOf(leaders("a")));
      cluster.machine(node).restart();
      assertTrue(cluster.holdsWithin(() -> leaders("a").contains(node), 30));
      cluster.world.runFor(5 * SECOND);
    }
  }

  @Test
  void leadersDoNotFollowASiteThatKeepsFailing() {
    var _ = start(3);
    create("a", Map.of("home", HOME, "partitions", "1"));
    awaitLeadersIn(HOME, "a");
    leaderChanges.clear();
    for (int i = 0; i < 12; i++) {
      NetworkPartition cut = cluster.cutFromPeers(nodesOf(HOME).getFirst());
      cluster.world.runFor(4 * SECOND);
      cluster.world.network().mend(cut);
      cluster.world.runFor(8 * SECOND);
    }
    assertTrue(leaderChanges.size() <= 5, leaderChanges::toString);
    awaitLeadersIn(HOME, "a");
  }

  @Test
  void anOperatorsChoiceLastsUntilTheHomeSiteChanges() {
    var _ = start(3);
    create("a", Map.of("home", HOME, "partitions", "1"));
    awaitLeadersIn(HOME, "a");
    NodeId chosen = nodesOf("s0").getFirst();
    ThreeSites.expect(
        Reply.Changed.class, cluster.client, new Call.ChooseLeader("a", chosen, 10 * SECOND));
    cluster.world.runFor(30 * SECOND);
    assertEquals(List.of(chosen), leaders("a"));
    PartitionId partition = cluster.table("a").partitions().getFirst().id();
    assertTrue(statuses().anyMatch(status -> NodeReport.of(status).isChosenLeader(partition)));
    setHome("a", "s1");
    awaitLeadersIn("s1", "a");
    assertFalse(statuses().anyMatch(status -> NodeReport.of(status).isChosenLeader(partition)));
  }

  @Test
  void leadersStayAtHomeWhileANodeThereIsDrained() {
    SimulatedApplicationClient app = start(6);
    create("a", Map.of("home", HOME));
    awaitLeadersIn(HOME, "a");
    Load load = new Load(app, false);
    leaderChanges.clear();
    cluster.change(
        new CatalogChange.SetMemberState(nodesOf(HOME).getFirst(), Member.State.DRAINING));
    NodeId remaining = nodesOf(HOME).getLast();
    assertTrue(cluster.holdsWithin(() -> Set.copyOf(leaders("a")).equals(Set.of(remaining)), 60));
    cluster.world.runFor(5 * SECOND);
    load.assertAllSucceeded();
    assertEquals(PARTITIONS / 2, leaderChanges.size(), leaderChanges::toString);
  }

  @Test
  void anOnlyReplicaMovesHomeWithoutFailingARequest() {
    SimulatedApplicationClient app = start(3);
    create("a", Map.of("replicas", "1"));
    Load load = new Load(app, false);
    setHome("a", HOME);
    awaitLeadersIn(HOME, "a");
    load.assertAllSucceeded();
  }

  /// Starts the cluster, and returns a client in the home site.
  private SimulatedApplicationClient start(int nodes) {
    cluster = nodes == 3 ? cluster : new ThreeSites(nodes);
    cluster.catalog().members().forEach(each -> sites.put(cluster.machine(each.id()), each.site()));
    SimulatedApplicationClient app =
        cluster.newClient(ClientConfig.of(cluster.cluster.addresses()).withSite(HOME));
    sites.put(app.machine(), HOME);
    sites.forEach(
        (one, site) ->
            sites.forEach(
                (other, otherSite) -> {
                  long nanos = site.equals(otherSite) ? MILLI / 4 : roundTripNanos / 2;
                  if (!one.equals(other)) {
                    cluster
                        .world
                        .network()
                        .between(one, other, new LinkProfile(nanos, 0, 1L << 30, 1L << 26));
                  }
                }));
    cluster.world.runFor(10 * SECOND);
    return app;
  }

  /// Creates a table, and records each election of one of its leaders.
  private void create(String name, Map<String, String> options) {
    Map<String, String> all = new TreeMap<>(Map.of("partitions", "" + PARTITIONS));
    all.putAll(options);
    cluster.create(TableOptions.create(name, all).forNodes(3));
    if (name.equals("a")) {
      List<PartitionDescriptor> partitions = cluster.table(name).partitions();
      Pattern election = Pattern.compile("partition=(\\S+) leader=n\\d+ term=\\d+");
      Set<String> seen = new HashSet<>();
      cluster.world.onNote(
          note -> {
            Matcher found = election.matcher(note);
            if (found.find()
                && partitions.stream().anyMatch(each -> found.group(1).equals("" + each.id()))
                && seen.add(found.group())) {
              leaderChanges.add(found.group());
            }
          });
    }
  }

  private void setHome(String table, String site) {
    cluster.change(
        new CatalogChange.AlterTable(table, TableAlteration.parse(Map.of("home", site))));
  }

  private List<NodeId> nodesOf(String site) {
    return cluster.nodes().stream()
        .filter(node -> site.equals(sites.get(cluster.machine(node))))
        .toList();
  }

  private Stream<NodeStatus> statuses() {
    return ThreeSites.expect(Reply.Statuses.class, cluster.client, new Call.GetStatus(SECOND))
        .members()
        .stream()
        .flatMap(member -> Stream.ofNullable(member.status()));
  }

  private List<NodeId> leaders(String table) {
    TableId id = cluster.table(table).id();
    return statuses()
        .flatMap(
            status ->
                status.replicas().stream()
                    .filter(each -> each.table().equals(id) && each.role().equals("leader"))
                    .map(_ -> status.node()))
        .toList();
  }

  private void awaitLeadersIn(String site, String... tables) {
    for (String table : tables) {
      int count = cluster.table(table).partitions().size();
      assertTrue(
          cluster.holdsWithin(
              () -> leaders(table).stream().filter(nodesOf(site)::contains).count() == count, 40),
          () -> table + " is led by " + leaders(table));
    }
    cluster.world.runFor(2 * SECOND);
  }

  /// Returns a put with the default timeout of clients.
  private Call.Put put(String table) {
    return new Call.Put(
        table, Key.of("k" + numbers++), Value.text("v"), new Condition.Always(), 5 * SECOND);
  }

  private Call acquire() {
    numbers++;
    Claim claim = new Claim(new ClaimId(1, numbers), "lock" + numbers, "app", 1, 30_000);
    return new LockCall.Acquire(claim, 0, 5 * SECOND);
  }

  private Call transaction() {
    Condition always = new Condition.Always();
    WriteTerms terms = WriteTerms.within(5 * SECOND);
    List<Call.Part> parts = new ArrayList<>();
    for (String table : List.of("a", "b")) {
      Key key = Key.of("t" + numbers++);
      parts.add(
          new Call.Part(
              table, key, always, new Call.Update(table, key, Change.add(1), always, terms)));
    }
    return new Call.Transact(parts, terms);
  }

  private static boolean succeeded(Reply reply) {
    return reply instanceof Reply.LockIs(LockAnswer answer, _)
        ? answer.state() == LockAnswer.State.HELD
        : SimulatedColocatedClient.isApplied(reply);
  }

  /// Submits puts, lock requests and optionally transactions at a fixed rate.
  private final class Load {
    private final SimulatedApplicationClient app;
    private final boolean hasTransactions;
    private final List<Key> keys = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private int pending;
    private boolean isStopped;

    Load(SimulatedApplicationClient app, boolean hasTransactions) {
      this.app = app;
      this.hasTransactions = hasTransactions;
      next();
    }

    private void next() {
      if (isStopped) {
        return;
      }
      Call.Put put = put("a");
      keys.add(put.key());
      submit(put);
      if (keys.size() % 2 == 0) {
        submit(acquire());
      } else if (hasTransactions) {
        submit(transaction());
      }
      cluster.world.after(40 * MILLI, this::next);
    }

    private void submit(Call call) {
      pending++;
      app.submit(
          call,
          reply -> {
            pending--;
            if (!succeeded(reply)) {
              failures.add(call.getClass().getSimpleName() + ": " + reply);
            }
          });
    }

    void assertAllSucceeded() {
      isStopped = true;
      assertTrue(cluster.holdsWithin(() -> pending == 0, 30));
      assertEquals(List.of(), failures);
      for (Key key : keys) {
        pending++;
        app.submit(
            new Call.Get("a", key, ReadTerms.within(10 * SECOND)),
            reply -> {
              pending--;
              if (!(reply instanceof Reply.Read read && read.item() != null)) {
                failures.add(key + " was lost: " + reply);
              }
            });
      }
      assertTrue(cluster.holdsWithin(() -> pending == 0, 30));
      assertEquals(List.of(), failures);
    }
  }
}
