package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.testing.InjectedBug.assertDetected;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The log entries and round trips that transactions over two tables take.
final class CommitCostTest {
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS);
  private static final Condition ALWAYS = new Condition.Always();
  private static final Condition ABSENT = new Condition.Absent();
  private static final long ROUND_TRIP_NANOS = SECOND / 10;
  private static final NodeId NEAR = new NodeId(1);

  /// Starts three distant nodes, with a client and the leader of table `a` on the first.
  private static final class Sites {
    final ThreeSites cluster = new ThreeSites();
    final SimulatedApplicationClient client = cluster.clientNear(NEAR);

    Sites(NodeId leaderOfB) {
      cluster.create(TableSpec.consensus("a").withPartitions(1).withReplicas(3));
      cluster.create(TableSpec.consensus("b").withPartitions(1).withReplicas(3));
      cluster.setRoundTripExcept(ROUND_TRIP_NANOS, client, NEAR);
      cluster.world.runFor(5 * SECOND);
      var _ = cluster.call(new Call.ChooseLeader("a", NEAR, TIMEOUT_NANOS));
      var _ = cluster.call(new Call.ChooseLeader("b", leaderOfB, TIMEOUT_NANOS));
      // The client learns both leaders.
      ThreeSites.write(client, writeBoth("a", "b", "k"));
      ThreeSites.write(client, writeBoth("b", "a", "k"));
      cluster.world.runFor(2 * SECOND);
    }

    Outcome commit(Call call) {
      return ThreeSites.expect(Reply.Written.class, client, call).outcome();
    }

    Version version(String table) {
      Call get = new Call.Get(table, Key.of("k"), ReadTerms.within(TIMEOUT_NANOS));
      return requireNonNull(ThreeSites.expect(Reply.Read.class, client, get).item())
          .single()
          .version();
    }

    /// Writes an entry to the log of a table, and returns its index.
    long appendTo(String table) {
      Outcome outcome = commit(MigratingCluster.put(table, "other", "v", ALWAYS));
      return requireNonNull(outcome.written()).dot().sequence();
    }

    void assertRoundTrips(double max, String what, Runnable operation) {
      long startNanos = cluster.world.nowNanos();
      operation.run();
      double taken = (double) (cluster.world.nowNanos() - startNanos) / ROUND_TRIP_NANOS;
      assertTrue(taken <= max, what + " takes " + taken + " round trips");
    }
  }

  private static Call.Part put(String table, String key) {
    return Call.Part.of(MigratingCluster.put(table, key, "v", ALWAYS));
  }

  private static Call.Part delete(String table, String key) {
    return Call.Part.of(new Call.Delete(table, Key.of(key), ALWAYS, TERMS));
  }

  private static Call writeBoth(String home, String other, String key) {
    return new Call.Transact(List.of(put(home, key), put(other, key)), TERMS);
  }

  private static Call readBoth(String key, Condition inA, Condition inB) {
    return new Call.Transact(
        List.of(
            new Call.Part("a", Key.of(key), inA, null), new Call.Part("b", Key.of(key), inB, null)),
        TERMS);
  }

  private static Call readCurrent(Sites sites) {
    return readBoth(
        "k",
        new Condition.VersionIs(sites.version("a")),
        new Condition.VersionIs(sites.version("b")));
  }

  @Test
  void consecutiveTransactionsOnTheSameKeysTakeTwoRoundsEach() {
    Sites sites = new Sites(NEAR);
    for (String home : List.of("a", "a", "a", "b", "b", "a", "b", "a")) {
      Call call = writeBoth(home, home.equals("a") ? "b" : "a", "k");
      sites.assertRoundTrips(2.3, "a commit", () -> ThreeSites.write(sites.client, call));
    }
    sites.assertRoundTrips(1.3, "a read after a commit", () -> sites.version("b"));
  }

  @Test
  void aDelayedFinishIsDetected() {
    assertDetected(
        Defect.DELAY_FINISH_REQUESTS,
        "a commit takes",
        this::consecutiveTransactionsOnTheSameKeysTakeTwoRoundsEach);
  }

  @Test
  void concurrentTransactionsShareTheirFinishEntries() {
    Sites sites = new Sites(new NodeId(2));
    int count = 40;
    long first = sites.appendTo("b");
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sites.client.submit(writeBoth("a", "b", "k" + i), replies::add);
    }
    sites.cluster.world.runFor(3 * SECOND);

    assertEquals(count, replies.stream().filter(SimulatedColocatedClient::isApplied).count());
    long finishCount = sites.appendTo("b") - first - 1 - count;
    assertTrue(finishCount <= count / 5, finishCount + " finish entries");
    for (int i = 0; i < count; i++) {
      assertEquals("v", sites.cluster.read("b", "k" + i));
    }
  }

  @Test
  void aReadOnlyTransactionTakesOneRoundAndNoLogEntry() {
    Sites sites = new Sites(NEAR);
    Call read = readCurrent(sites);
    List<Long> next = List.of(sites.appendTo("a") + 1, sites.appendTo("b") + 1);
    sites.assertRoundTrips(1.3, "a validation", () -> ThreeSites.write(sites.client, read));
    assertEquals(next, List.of(sites.appendTo("a"), sites.appendTo("b")));
  }

  @Test
  void aReadOnlyTransactionConflictsWithACommitThatHasNotFinished() {
    Sites sites = new Sites(new NodeId(2));
    Call read = readCurrent(sites);
    ThreeSites.write(
        sites.client, new Call.Transact(List.of(put("a", "other"), put("b", "k")), TERMS));
    assertEquals(new Outcome.Aborted(1, ""), sites.commit(read));
  }

  @Test
  void aReadOnlyTransactionWithAnApplicationsIdRetainsItsOutcome() {
    Sites sites = new Sites(NEAR);
    var id = (Reply.Granted) sites.client.await(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
    Call read =
        new Call.Named(readCurrent(sites), new OperationId(id.client(), 1, 1, id.expires()));
    Outcome first = assertInstanceOf(Outcome.Applied.class, sites.commit(read));
    ThreeSites.write(sites.client, writeBoth("a", "b", "k"));
    assertEquals(first, sites.commit(read));
  }

  /// An item moves between the tables, so its key is never absent from both.
  @Test
  void absentKeysAreValidatedAtOneMoment() {
    Sites sites = new Sites(new NodeId(2));
    for (int millis = 0; millis < 600; millis += 30) {
      String key = "moving" + millis;
      ThreeSites.write(sites.client, MigratingCluster.put("b", key, "v", ALWAYS));
      sites.client.submit(
          new Call.Transact(List.of(put("a", key), delete("b", key)), TERMS), _ -> {});
      sites.cluster.world.runFor(millis * (SECOND / 1_000));
      Reply reply = sites.client.await(readBoth(key, ABSENT, ABSENT));
      assertFalse(SimulatedColocatedClient.isApplied(reply), "the item is in neither table");
      sites.cluster.world.runFor(SECOND);
    }
  }

  @Test
  void rereadingAbsentKeysIsDetected() {
    assertDetected(
        Defect.REREAD_ABSENT_KEYS, "in neither table", this::absentKeysAreValidatedAtOneMoment);
  }
}
