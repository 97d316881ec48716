package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.range.RangeDelete;
import dev.gamut.client.range.RangeDelete.Progress;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// A range delete removes what a delete of each of its keys would remove.
final class RangeDeleteViewTest {
  private static final Key KEY = Key.of("k");
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS);
  private static final NodeId FIRST = new NodeId(1);
  private static final Filter OPEN = Filter.eq("status", "open");

  private final ThreeSites sites = new ThreeSites();

  static List<Arguments> sessions() {
    TableSpec sloppy =
        TableSpec.leaderless("t")
            .withReplicas(3)
            .with(new Quorums(2, 2, true, ConflictPolicy.SIBLINGS));
    TableSpec ofSites = TableSpec.multiLeader("t").withReplicas(1).with(Quorums.majorities(1));
    return List.of(
        Arguments.of(ofSites, false),
        Arguments.of(ofSites, true),
        Arguments.of(sloppy, false),
        Arguments.of(sloppy, true));
  }

  @ParameterizedTest
  @MethodSource("sessions")
  void aSessionDeletesItsOwnWriteOrFails(TableSpec spec, boolean overflows) {
    sites.create(spec.withPartitions(1));
    SimulatedApplicationClient local =
        sites.warmClientsOf(List.of(FIRST), new Call.Delete("t", KEY, ALWAYS, TERMS)).getFirst();
    NetworkPartition cut = sites.isolate(FIRST, local);
    SessionMarks writer = new SessionMarks(SessionToken.EMPTY);
    WriteTerms oneCopy = new WriteTerms(false, 1, TIMEOUT_NANOS, writer);
    ThreeSites.write(local, new Call.Put("t", KEY, Value.text("v"), ALWAYS, oneCopy));
    WriteTerms terms = TERMS.in(overflows ? overflowed(writer.token()) : writer);

    assertNotNull(page(send(sites.client), null, terms).error());
    sites.heal(cut);
    assertEquals(new Progress(1, null, null), page(send(sites.client), null, terms));
    sites.world.runFor(15 * SECOND);
    assertNull(sites.read("t", "k"));
  }

  @Test
  void aTableWithoutOverlappingQuorumsNeedsOnlyThose() {
    Quorums one = new Quorums(1, 1, false, ConflictPolicy.LAST_WRITER_WINS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(one));
    SimulatedApplicationClient local =
        sites.warmClientsOf(List.of(FIRST), new Call.Delete("t", KEY, ALWAYS, TERMS)).getFirst();
    sites.isolate(FIRST, local);
    ThreeSites.write(local, new Call.Put("t", KEY, Value.text("v"), ALWAYS, TERMS));
    sites.world.runFor(11 * SECOND);

    assertEquals(new Progress(1, null, null), page(send(local), null, TERMS));
  }

  @Test
  void aMigrationBeforeTheScanWithTheReadQuorumRepeatsThePage() {
    Quorums quorums = new Quorums(2, 1, false, ConflictPolicy.LAST_WRITER_WINS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    ThreeSites.write(sites.client, new Call.Put("t", KEY, Value.text("v"), ALWAYS, TERMS));
    var client = send(sites.client);
    CompletableFuture<Reply> firstScan = new CompletableFuture<>();
    var page =
        new RangeDelete("t", new ScanRange.All(), null, 10)
            .page(
                call ->
                    call instanceof Call.Scan && !firstScan.isDone()
                        ? firstScan
                        : client.apply(call),
                null,
                TERMS);
    sites.world.runFor(SECOND);
    sites.convert(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    firstScan.complete(Reply.Failed.of(Failure.Reason.UNAVAILABLE, "too few replicas"));

    assertTrue(sites.holdsWithin(page::isDone, 30));
    assertNull(page.join().error());
    assertNotNull(page.join().token());
    assertEquals(new Progress(1, null, null), page(client, null, TERMS));
  }

  /// A gateway adds the session to each call, so the terms of the range delete lack it.
  @Test
  void aSessionOfAGatewayDeletesItsOwnWriteOrFails() {
    Quorums quorums = new Quorums(1, 2, false, ConflictPolicy.SIBLINGS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    SimulatedApplicationClient local =
        sites.warmClientsOf(List.of(FIRST), new Call.Delete("t", KEY, ALWAYS, TERMS)).getFirst();
    NetworkPartition cut = sites.isolate(FIRST, local);
    SessionMarks session = new SessionMarks(SessionToken.EMPTY);
    ThreeSites.write(
        sites.client, new Call.Put("t", KEY, Value.text("v"), ALWAYS, TERMS.in(session)));
    var gateway =
        send(local)
            .compose(
                (Call call) ->
                    call instanceof Call.Scan scan
                        ? new Call.Scan("t", scan.range(), scan.page(), scan.terms().in(session))
                        : call);

    assertNotNull(page(gateway, null, TERMS).error());
    sites.heal(cut);
    sites.world.runFor(15 * SECOND);
    assertEquals(new Progress(1, null, null), page(gateway, null, TERMS));
  }

  private static SessionMarks overflowed(SessionToken token) {
    var marks = new LinkedHashMap<>(token.marks());
    marks.keySet().retainAll(List.of(PartitionId.CATALOG));
    return new SessionMarks(new SessionToken(token.stamp(), marks, true, false));
  }

  static List<TableSpec> linearizable() {
    return List.of(
        TableSpec.consensus("t").withReplicas(3),
        TableSpec.local("t"),
        TableSpec.leaderless("t").withReplicas(3).with(Quorums.majorities(3).onlyConditional()));
  }

  @ParameterizedTest
  @MethodSource("linearizable")
  void anItemThatIsRewrittenAfterTheScanIsDeletedIfItStillMatches(TableSpec spec) {
    sites.create(spec.withPartitions(1));
    assertEquals(new Progress(1, null, null), deleteDuringRewrites(null, "paid", 1));
    assertNull(sites.read("t", "k"));
    assertEquals(new Progress(1, null, null), deleteDuringRewrites(OPEN, "open", 1));
    assertNull(sites.read("t", "k"));
    assertEquals(new Progress(0, null, null), deleteDuringRewrites(OPEN, "paid", 1));
    assertNotNull(sites.read("t", "k"));
  }

  @ParameterizedTest
  @MethodSource("linearizable")
  void constantRewritesEndWithADeleteOrAnError(TableSpec spec) {
    sites.create(spec.withPartitions(1));
    Progress page = deleteDuringRewrites(OPEN, "open", Integer.MAX_VALUE);
    assertEquals(spec.strategy().ordersWrites(), page.error() == null);
    assertEquals(page.error() == null, sites.read("t", "k") == null);
  }

  /// Creates an open item, and sets its status just before each of the first `count` deletes.
  private Progress deleteDuringRewrites(@Nullable Filter filter, String status, int count) {
    ThreeSites.write(sites.client, put("open", new Condition.Absent()));
    var client = send(sites.client);
    AtomicInteger left = new AtomicInteger(count);
    return page(
        call ->
            call instanceof Call.Delete && left.getAndDecrement() > 0
                ? client
                    .apply(put(status, new Condition.Present()))
                    .thenCompose(_ -> client.apply(call))
                : client.apply(call),
        filter,
        TERMS);
  }

  private static Call put(String status, Condition condition) {
    return new Call.Put(
        "t", KEY, Value.document("{\"status\":\"" + status + "\"}"), condition, TERMS);
  }

  private static Function<Call, CompletableFuture<Reply>> send(SimulatedApplicationClient client) {
    return call -> {
      CompletableFuture<Reply> reply = new CompletableFuture<>();
      client.submit(call, reply::complete);
      return reply;
    };
  }

  private Progress page(
      Function<Call, CompletableFuture<Reply>> client, @Nullable Filter filter, WriteTerms terms) {
    var page = new RangeDelete("t", new ScanRange.All(), filter, 10).page(client, null, terms);
    assertTrue(sites.holdsWithin(page::isDone, 30));
    return page.join();
  }
}
