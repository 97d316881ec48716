package dev.gamut.simulation.cluster;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static java.time.Duration.ofHours;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A retry gets its first answer and a reused operation id is refused, whatever the table has
/// become in between.
final class RetriesAcrossMigrationsTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(MigratingCluster.TIMEOUT_NANOS);

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final Reply.Granted client =
      (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, MigratingCluster.TIMEOUT_NANOS));
  private final List<Sent> sent = new ArrayList<>();

  /// @param others different requests that the same partition decides
  private record Sent(OperationId id, Call write, List<Outcome> outcomes, List<Call> others) {}

  private static TableSpec hashed(TableSpec table, int partitions) {
    return table.withReplicas(3).withPartitions(partitions);
  }

  private static TableSpec ranged(TableSpec table, String... splitAt) {
    return table.withReplicas(3).byRange(splitAt).forNodes(3);
  }

  private static Call.Put put(String key, String text) {
    return MigratingCluster.put("a", key, text, ALWAYS);
  }

  private static Call.Update add(String table, String key, long amount) {
    return new Call.Update(table, Key.of(key), Change.add(amount), ALWAYS, TERMS);
  }

  private static Call transact(Call.Update... writes) {
    return new Call.Transact(List.of(writes).stream().map(Call.Part::of).toList(), TERMS);
  }

  private static Call batch(String text) {
    List<Call.Entry> entries =
        List.of(
            new Call.Entry(Key.of("b1"), Value.text(text), ALWAYS),
            new Call.Entry(Key.of("y2"), Value.text(text), ALWAYS));
    return new Call.PutMany("a", entries, TERMS);
  }

  private static List<Reply> parts(Reply reply) {
    return reply instanceof Reply.Many(List<Reply> replies) ? replies : List.of(reply);
  }

  private static List<Outcome> outcomes(Reply reply) {
    return parts(reply).stream()
        .map(part -> assertInstanceOf(Reply.Written.class, part, part::toString).outcome())
        .toList();
  }

  private void send(Call write, Call... others) {
    OperationId id = new OperationId(client.client(), 10L * sent.size() + 1, 1, client.expires());
    Reply reply = cluster.call(new Call.Named(write, id));
    sent.add(new Sent(id, write, outcomes(reply), List.of(others)));
  }

  private void assertRetriesAreRecognized() {
    for (Sent each : sent) {
      for (Call other : each.others()) {
        for (Reply reply : parts(cluster.call(new Call.Named(other, each.id())))) {
          assertTrue(
              reply instanceof Reply.Failed(Failure why)
                  && why.reason() == Failure.Reason.OPERATION_ID_REUSED,
              () -> "a reused ID was accepted: " + other + " was answered " + reply);
        }
      }
      Reply again = cluster.call(new Call.Named(each.write(), each.id()));
      assertEquals(each.outcomes(), outcomes(again), each.write()::toString);
    }
  }

  private void convertAndRetry(TableSpec... tables) {
    for (TableSpec table : tables) {
      cluster.convert(table);
      assertRetriesAreRecognized();
    }
  }

  private void sendPlainWrites(String suffix) {
    send(put("c" + suffix, "one"), put("c" + suffix, "two"));
    send(new Call.Delete("a", Key.of("d" + suffix), ALWAYS, TERMS), put("d" + suffix, "one"));
    send(
        MigratingCluster.put("a", "x" + suffix, "one", new Condition.Absent()),
        MigratingCluster.put("a", "x" + suffix, "two", new Condition.Absent()));
    send(batch("one" + suffix), batch("two"));
  }

  @Test
  void plainWritesAreRecognizedThroughEveryStrategyAndKeyOrder() {
    cluster.create(hashed(TableSpec.consensus("a"), 2));
    sendPlainWrites("0");
    convertAndRetry(ranged(TableSpec.singleLeader("a"), "m"));
    sendPlainWrites("1");
    convertAndRetry(hashed(TableSpec.leaderless("a").lastWriterWins(), 2));
    sendPlainWrites("2");
    convertAndRetry(ranged(TableSpec.leaderless("a").lastWriterWins(), "e"));
    sendPlainWrites("3");
    convertAndRetry(TableSpec.local("a").withPartitions(1), ranged(TableSpec.consensus("a"), "m"));
    assertEquals("one", cluster.read("a", "c2"));
  }

  @Test
  void anIncrementIsCountedOnceOnItsWayThroughACounterTable() {
    cluster.create(hashed(TableSpec.consensus("a"), 1));
    send(add("a", "n", 5), add("a", "n", 6));
    cluster.convert(ranged(TableSpec.leaderless("a").counters(), "m"));
    convertAndRetry(ranged(TableSpec.consensus("a"), "e"));
    assertEquals("5", cluster.read("a", "n"));
  }

  /// The sum that the caller was told is not kept, so only the replaced table can repeat it.
  @Test
  void anIncrementOfALeaderlessCounterIsNotCountedAgainOrMistakenForAnother() {
    cluster.create(hashed(TableSpec.leaderless("a").counters(), 1));
    OperationId id = new OperationId(client.client(), 1, 1, client.expires());
    List<Outcome> first =
        outcomes(cluster.call(new Call.Named(add("a", "n", 5), id, AttemptAge.first(0))));
    long sentNanos = cluster.world.nowNanos();
    cluster.convert(ranged(TableSpec.consensus("a"), "m"));
    AttemptAge age = AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
    assertEquals(first, outcomes(cluster.call(new Call.Named(add("a", "n", 5), id, age))));
    cluster.convert(hashed(TableSpec.consensus("a"), 2));
    assertEquals(
        List.of(new Outcome.Unknown(Outcome.Cause.FORGOTTEN)),
        outcomes(cluster.call(new Call.Named(add("a", "n", 5), id))));
    assertInstanceOf(Reply.Failed.class, cluster.call(new Call.Named(add("a", "n", 6), id)));
    assertEquals("5", cluster.read("a", "n"));
  }

  /// The client adds the table's time to live to a put, so a retry differs from its first attempt.
  @Test
  void putsAreRecognizedAfterAConversionChangesTheTimeToLive() {
    createAccounts();
    sendPlainWrites("0");
    convertAndRetry(hashed(TableSpec.leaderless("a").lastWriterWins(), 2).withTtl(ofHours(1)));
    sendPlainWrites("1");
    convertAndRetry(ranged(TableSpec.consensus("a"), "m").withTtl(ofHours(2)));
    Call.Part order = Call.Part.of(put("order", "tv"));
    Call.Part debit = Call.Part.of(add("a", "ann", -10));
    Call.Part receipt = Call.Part.of(MigratingCluster.put("b", "receipt", "tv", ALWAYS));
    send(
        new Call.Transact(List.of(debit, order, receipt), TERMS),
        new Call.Transact(List.of(debit, order), TERMS));
    send(new Call.Transact(List.of(order), TERMS));
    convertAndRetry(
        hashed(TableSpec.consensus("b"), 2).withTtl(ofHours(3)),
        ranged(TableSpec.consensus("a"), "m", "t"));
    assertEquals("-10", cluster.read("a", "ann"));
  }

  /// The target tables reject some of these writes. A retry without an age receives that error.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRetryWithAnAgeIsNotRejectedAfterAForcedMigration(boolean isConditionalOnly) {
    createAccounts();
    cluster.world.runFor(5 * MigratingCluster.SECOND);
    long sentNanos = cluster.world.nowNanos();
    send(put("plain", "1"));
    send(MigratingCluster.put("a", "conditional", "1", new Condition.Absent()));
    send(new Call.Delete("a", Key.of("deleted"), ALWAYS, TERMS));
    send(batch("1"));
    send(add("a", "n", 5));
    send(transact(add("a", "ann", -10), add("b", "bob", 10)));
    send(transact(add("b", "bob", 10), add("a", "ann", -10)));
    TableSpec leaderless = hashed(TableSpec.leaderless("a"), 1);
    cluster.convert(
        isConditionalOnly ? leaderless.with(Quorums.majorities(3).onlyConditional()) : leaderless);

    for (Sent each : sent) {
      var _ = cluster.call(new Call.Named(each.write(), each.id()));
      AttemptAge age = AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
      List<Outcome> again = outcomes(cluster.call(new Call.Named(each.write(), each.id(), age)));
      assertTrue(
          again.equals(each.outcomes())
              || again.stream().allMatch(Outcome.Unknown.class::isInstance),
          () -> each + ": " + again);
    }
    assertEquals("5", cluster.read("a", "n"));
    assertEquals("20", cluster.read("b", "bob"));
  }

  @Test
  void aRenamedTableKeepsItsIdentity() {
    createAccounts();
    send(transact(add("a", "ann", -10), add("b", "bob", 10)));
    cluster.convert(ranged(TableSpec.consensus("b"), "m"));
    cluster.change(new CatalogChange.RenameTable("b", "c"));
    cluster.convert(hashed(TableSpec.consensus("c"), 2));
    Call again = transact(add("a", "ann", -10), add("c", "bob", 10));
    Sent first = sent.getFirst();
    assertEquals(first.outcomes(), outcomes(cluster.call(new Call.Named(again, first.id()))));
    assertEquals("10", cluster.read("c", "bob"));
  }

  private void sendTransactions(String suffix) {
    Call.Update debit = add("a", "ann" + suffix, -10);
    send(transact(debit), transact(debit, add("b", "eve", 50)));
    send(transact(debit, add("b", "bob" + suffix, 10)), transact(debit, add("b", "eve", 10)));
    send(transact(debit, add("a", "zoe" + suffix, 10)), transact(debit, add("a", "zed", 10)));
  }

  private void createAccounts() {
    cluster.create(ranged(TableSpec.consensus("a")));
    cluster.create(hashed(TableSpec.consensus("b"), 1));
  }

  @Test
  void transactionsAreRecognizedWhilePartitionsSplitAndMerge() {
    createAccounts();
    sendTransactions("0");
    convertAndRetry(hashed(TableSpec.consensus("b"), 2), ranged(TableSpec.consensus("a"), "m"));
    sendTransactions("1");
    convertAndRetry(ranged(TableSpec.consensus("b")), hashed(TableSpec.consensus("a"), 1));
    sendTransactions("2");
    convertAndRetry(ranged(TableSpec.consensus("a"), "m"));
    for (String suffix : List.of("0", "1", "2")) {
      assertEquals("-30", cluster.read("a", "ann" + suffix));
      assertEquals("10", cluster.read("b", "bob" + suffix));
      assertEquals("10", cluster.read("a", "zoe" + suffix));
    }
    assertNull(cluster.read("b", "eve"));
    assertNull(cluster.read("a", "zed"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void transactionsCommitThroughoutTheCutoverOfAParticipant(int partitions) {
    cluster.create(hashed(TableSpec.consensus("a"), 1));
    cluster.create(hashed(TableSpec.consensus("b"), partitions));
    cluster.setWorkerRoundTrip(20_000_000);
    var before = cluster.begin(ranged(TableSpec.consensus("b"), "m"));
    List<Reply> replies = new ArrayList<>();
    int count = 300;
    for (int i = 1; i <= count; i++) {
      Call transfer = transact(add("a", "k" + i, -1), add("b", "k" + i, 1));
      OperationId id = new OperationId(client.client(), i, 1, client.expires());
      cluster.client.submit(new Call.Named(transfer, id, AttemptAge.first(0)), replies::add);
      cluster.world.runFor(11_000_000);
    }
    assertTrue(cluster.isReplacedWithin(before, 0));
    assertTrue(cluster.holdsWithin(() -> replies.size() == count, 5));
    replies.removeIf(each -> each instanceof Reply.Written(Outcome.Applied _, _));
    assertEquals(List.of(), replies);
  }

  @Test
  void aTableThatWasCreatedAgainIsAnotherTable() {
    createAccounts();
    Call transfer = transact(add("a", "ann", -10), add("b", "bob", 10));
    send(transfer);
    cluster.convert(hashed(TableSpec.consensus("a"), 2));
    cluster.change(new CatalogChange.DropTable("b"));
    cluster.create(hashed(TableSpec.consensus("b"), 1));
    assertEquals(
        List.of(new Outcome.Unknown(Outcome.Cause.FORGOTTEN)),
        outcomes(cluster.call(new Call.Named(transfer, sent.getFirst().id()))));
    assertEquals("-10", cluster.read("a", "ann"));
    assertNull(cluster.read("b", "bob"));
  }

  @Test
  void anInheritedOutcomeThatAnswersAnyTransactionIsDetected() {
    assertDetected(
        Defect.COMMIT_BY_INHERITED_OUTCOME,
        "a reused ID was accepted",
        () -> new RetriesAcrossMigrationsTest().retryTransactionsAfterConverting("a"));
  }

  @Test
  void aFingerprintThatCoversTableIdsIsDetected() {
    assertDetected(
        Defect.FINGERPRINT_BY_TABLE_ID,
        "reason=OPERATION_ID_REUSED",
        () -> new RetriesAcrossMigrationsTest().retryTransactionsAfterConverting("b"));
  }

  @Test
  void aConditionalWriteStartsAgainAfterALateRejectionByTheReplacedTable() {
    cluster.create(hashed(TableSpec.consensus("a"), 1));
    var idle =
        new SimulatedApplicationClient(
            cluster.world, "idle", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    ThreeSites.write(idle, put("first", "v"));
    NodeId leader = cluster.table("a").partitions().getFirst().replicas().getFirst();
    cluster.convert(hashed(TableSpec.leaderless("a"), 1));
    LinkProfile slow = LinkProfile.remote(MigratingCluster.SECOND * 7 / 10);
    cluster.world.network().between(idle.machine(), cluster.machine(leader), slow);

    ThreeSites.write(idle, MigratingCluster.put("a", "k", "v", new Condition.Absent()));
  }

  @Test
  void aRebuiltReplicaRejectsAReusedIdWhoseValueWasDeleted() {
    ThreeSites sites = new ThreeSites();
    sites.create(hashed(TableSpec.leaderless("a"), 1));
    var granted =
        (Reply.Granted) sites.call(new Call.GrantClient(3_600_000, MigratingCluster.TIMEOUT_NANOS));
    OperationId id = new OperationId(granted.client(), 1, 1, granted.expires());
    long sentNanos = sites.world.nowNanos();
    Reply first = sites.call(new Call.Named(put("k", "one"), id, AttemptAge.first(0)));
    ThreeSites.write(sites.client, new Call.Delete("a", Key.of("k"), ALWAYS, TERMS));
    sites.world.runFor(20 * MigratingCluster.SECOND);
    sites.rebuild("a", new NodeId(3));
    sites.world.runFor(10 * MigratingCluster.SECOND);
    SimulatedApplicationClient pinned = sites.clientOf(new NodeId(3));
    AttemptAge age = AttemptAge.repeated(sites.world.nowNanos() - sentNanos);

    assertEquals(outcomes(first), outcomes(pinned.await(new Call.Named(put("k", "one"), id, age))));
    var other =
        ThreeSites.expect(Reply.Failed.class, pinned, new Call.Named(put("k", "two"), id, age));
    assertEquals(Failure.Reason.OPERATION_ID_REUSED, other.failure().reason());
  }

  @Test
  void aRetryThatBeganAfterTheCutoverDoesNotNeedTheReplacedTable() {
    Quorums counters = new Quorums(1, 2, false, ConflictPolicy.COUNTER);
    cluster.create(hashed(TableSpec.leaderless("a"), 1).with(counters));
    cluster.convert(hashed(TableSpec.consensus("a"), 1));
    cluster.stop(new NodeId(3));
    cluster.world.runFor(20 * MigratingCluster.SECOND);
    OperationId id = new OperationId(client.client(), 1, 1, client.expires());
    AttemptAge age = AttemptAge.repeated(5 * MigratingCluster.SECOND);

    Reply reply = cluster.call(new Call.Named(add("a", "k", 4), id, age));

    assertInstanceOf(Outcome.Changed.class, outcomes(reply).getFirst());
    assertEquals("4", cluster.read("a", "k"));
  }

  @Test
  void anIdExpiresWithinTheTimeoutIfAReplicaOfADroppedTableHasJustFailed() {
    cluster.create(hashed(TableSpec.consensus("a"), 1));
    cluster.world.runFor(15 * MigratingCluster.SECOND);
    cluster.machine(new NodeId(3)).pause(60 * MigratingCluster.SECOND);
    cluster.change(new CatalogChange.DropTable("a"));
    cluster.create(hashed(TableSpec.consensus("a"), 1));
    Call put = new Call.Put("a", Key.of("k"), Value.text("v"), ALWAYS, 2 * MigratingCluster.SECOND);

    Reply reply =
        cluster.call(new Call.Named(put, new OperationId(client.client(), 1, 1, client.expires())));

    assertEquals(List.of(new Outcome.Unknown(Outcome.Cause.EXPIRED)), outcomes(reply));
  }

  private void retryTransactionsAfterConverting(String table) {
    createAccounts();
    sendTransactions("");
    convertAndRetry(hashed(TableSpec.consensus(table), 2));
  }
}
