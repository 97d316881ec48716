package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Refusal;
import dev.gamut.model.TableId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.RestoreStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Retries of writes that their callers number, as over HTTP and gRPC.
final class NumberedRetriesTest {
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS);
  private static final Call TRANSFER =
      new Call.Transact(List.of(Call.Part.of(add("a")), Call.Part.of(add("b"))), TERMS);

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final Reply.Granted client =
      (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
  private long sentNanos;

  private static TableSpec spec(String name) {
    return TableSpec.consensus(name).withPartitions(1).withReplicas(name.equals("a") ? 3 : 1);
  }

  private static Call.Update add(String table) {
    return new Call.Update(table, Key.of("k"), Change.add(1), new Condition.Always(), TERMS);
  }

  private Call named(Call write, long number, AttemptAge age) {
    OperationId id = new OperationId(client.client(), number, 1, client.expires());
    return new Call.Named(write, id, age);
  }

  private Reply send(Call write, long number, AttemptAge age) {
    return cluster.call(named(write, number, age));
  }

  private Reply send(Call write, long number) {
    sentNanos = cluster.world.nowNanos();
    return send(write, number, AttemptAge.first(0));
  }

  private Reply retry(Call write, long number) {
    cluster.world.runFor(SECOND);
    return send(write, number, AttemptAge.repeated(cluster.world.nowNanos() - sentNanos));
  }

  private static Outcome outcome(Reply reply) {
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }

  private static Refusal refusal(Reply reply) {
    return assertInstanceOf(Reply.Failed.class, reply, reply::toString)
        .failure()
        .reason()
        .refusal();
  }

  private void rename(String from, String to) {
    cluster.change(new CatalogChange.RenameTable(from, to));
  }

  private void restore(String name) {
    cluster.change(new CatalogChange.OfRestore(new RestoreStep.Stage(spec(name), null, "backup")));
    TableId staged = requireNonNull(TableRestore.stagedFor(cluster.catalog(), name)).id();
    cluster.change(new CatalogChange.OfRestore(new RestoreStep.Publish(List.of(staged), true)));
  }

  @BeforeEach
  void createTables() {
    cluster.create(spec("a"));
    cluster.create(spec("b"));
  }

  @Test
  void anAbortForAnUnavailablePartitionAsksForANewOperationId() {
    NodeId node = cluster.table("b").partitions().getFirst().replicas().getFirst();
    cluster.stop(node);
    cluster.world.runFor(5 * SECOND);
    assertEquals(Refusal.TRANSACTION_CONFLICT, refusal(send(TRANSFER, 1)));
    assertEquals(Refusal.TRANSACTION_CONFLICT, refusal(retry(TRANSFER, 1)));
    assertNull(cluster.read("a", "k"));
  }

  /// A transaction that has read its key collides with the table lock immediately. Others wait.
  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void aTransactionThatMeetsACutoverHasOneOutcome(boolean isSingleLeader, boolean hasRead) {
    TableSpec home = isSingleLeader ? TableSpec.singleLeader("c") : TableSpec.consensus("c");
    cluster.create(home.withPartitions(1).withReplicas(3));
    cluster.create(spec("d"));
    Condition read = hasRead ? new Condition.Absent() : new Condition.Always();
    Call transfer =
        new Call.Transact(
            List.of(new Call.Part("c", Key.of("k"), read, add("c")), Call.Part.of(add("d"))),
            TERMS);
    List<Reply> replies = submitAfterHandover(named(transfer, 1, AttemptAge.first(0)));
    cluster.setWorkerRoundTrip(SECOND / 50);
    cluster.convert(home.withPartitions(2).withReplicas(3));
    assertTrue(cluster.holdsWithin(() -> !replies.isEmpty(), 20));

    Outcome later = outcome(send(transfer, 1));
    assertInstanceOf(Outcome.Applied.class, later);
    assertEquals(later, outcome(replies.getFirst()));
    assertEquals("1", cluster.read("c", "k"));
    assertEquals("1", cluster.read("d", "k"));
  }

  /// Submits a call when the table is locked and its copy has received the last outcomes.
  private List<Reply> submitAfterHandover(Call call) {
    List<Reply> replies = new ArrayList<>();
    cluster.workerReplies =
        (step, reply) -> {
          if (step instanceof TableBoundCall(_, MigrationCall.SendRequest of)
              && of.request() instanceof MigrationRequest.Open) {
            cluster.workerReplies = (_, later) -> later;
            cluster.client.submit(call, replies::add);
          }
          return reply;
        };
    return replies;
  }

  @Test
  void aRetryThatWaitsInTheGatewayIsNotAppliedToANewTableWithTheSameName() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1)));
    SimulatedApplicationClient second =
        new SimulatedApplicationClient(
            cluster.world, "gateway", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    SimulatedMachine gateway = second.machine();
    NetworkPartition cut =
        cluster
            .world
            .network()
            .partition(
                List.of(gateway),
                cluster.world.machines().stream().filter(each -> each != gateway).toList());
    List<Reply> replies = new ArrayList<>();
    AttemptAge age = AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
    second.submit(named(add("b"), 1, age), replies::add);
    rename("b", "c");
    cluster.create(spec("b"));
    cluster.world.runFor(4 * SECOND);
    cluster.world.network().mend(cut);
    assertTrue(cluster.holdsWithin(() -> !replies.isEmpty(), 20));
    assertNull(cluster.read("b", "k"));
    assertInstanceOf(Outcome.Unknown.class, outcome(replies.getFirst()));
  }

  @Test
  void aRetryIsNotAppliedToANewTableWithTheNameOfARenamedOne() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1)));
    rename("b", "c");
    rename("c", "d");
    cluster.create(spec("b"));
    assertInstanceOf(Outcome.Unknown.class, outcome(retry(add("b"), 1)));
    assertNull(cluster.read("b", "k"));

    cluster.world.runFor(5 * SECOND);
    Outcome later = outcome(send(add("b"), 2));
    assertInstanceOf(Outcome.Changed.class, later);
    assertEquals(later, outcome(retry(add("b"), 2)));
  }

  @Test
  void withoutAnAgeOnlyANewWriteIsAppliedToTheNextTableOfAName() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1)));
    assertInstanceOf(Outcome.Applied.class, outcome(send(TRANSFER, 2)));
    rename("b", "c");
    cluster.create(spec("b"));

    assertInstanceOf(Outcome.Unknown.class, outcome(send(add("b"), 1, AttemptAge.UNKNOWN)));
    assertInstanceOf(Outcome.Unknown.class, outcome(send(TRANSFER, 2, AttemptAge.UNKNOWN)));
    Outcome next = outcome(send(add("b"), 3, AttemptAge.UNKNOWN));
    assertEquals(next, outcome(send(add("b"), 3, AttemptAge.UNKNOWN)));
    assertEquals("1", cluster.read("b", "k"));
    assertEquals("2", cluster.read("c", "k"));
  }

  @Test
  void aRetryIsUnknownAfterTheRenamedTableIsDropped() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1)));
    rename("b", "c");
    cluster.change(new CatalogChange.DropTable("c"));
    cluster.create(spec("b"));

    assertInstanceOf(Outcome.Unknown.class, outcome(retry(add("b"), 1)));
    assertInstanceOf(Outcome.Unknown.class, outcome(send(add("b"), 1, AttemptAge.UNKNOWN)));
    assertNull(cluster.read("b", "k"));
  }

  @ParameterizedTest
  @CsvSource({"consensus, false", "leaderless, false", "consensus, true", "leaderless, true"})
  void afterADropANewWriteWithoutAnAgeSucceeds(String strategy, boolean restarts) {
    TableSpec table =
        TableOptions.create("c", Map.of("strategy", strategy, "partitions", "1")).forNodes(3);
    Call put = MigratingCluster.put("c", "k", "v", new Condition.Always());
    cluster.create(table);
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 1, AttemptAge.UNKNOWN)));
    if (restarts) {
      restartNodes();
    }
    cluster.change(new CatalogChange.DropTable("c"));
    cluster.create(table);
    if (restarts) {
      restartNodes();
    }
    assertInstanceOf(Outcome.Unknown.class, outcome(send(put, 1, AttemptAge.UNKNOWN)));
    assertNull(cluster.read("c", "k"));
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 2, AttemptAge.UNKNOWN)));
  }

  private void restartNodes() {
    cluster.world.runFor(SECOND);
    for (Member member : cluster.catalog().members()) {
      cluster.stop(member.id());
      cluster.machine(member.id()).restart();
    }
    cluster.world.runFor(5 * SECOND);
  }

  @Test
  void anIncrementFromAnOldConnectionCountsOnceAfterAllReplicasRestart() {
    cluster.create(
        TableOptions.create(
                "c", Map.of("strategy", "leaderless", "partitions", "1", "conflict", "counter"))
            .forNodes(3));
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("c"), 1)));
    assertInstanceOf(Outcome.Changed.class, outcome(retry(add("c"), 3)));
    restartNodes();
    AttemptAge connection = AttemptAge.first(120 * SECOND);

    assertInstanceOf(Outcome.Changed.class, outcome(send(add("c"), 2, connection)));
    Reply late = send(add("c"), 3, connection);

    assertEquals("3", cluster.read("c", "k"), late::toString);
  }

  @ParameterizedTest
  @CsvSource({"restart", "restore", "move", "forget"})
  void aFirstAttemptIsAppliedAlthoughSeveralBatchesOvertookIt(String event) {
    cluster.create(
        TableOptions.create("c", Map.of("strategy", "leaderless", "partitions", "1")).forNodes(1));
    Call put = MigratingCluster.put("c", "k", "v", new Condition.Always());
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 3_000)));
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 1_000_000)));
    switch (event) {
      case "restart" -> restartNodes();
      case "restore" -> restore("c");
      case "move" -> cluster.table("c").partitions().forEach(this::move);
      default -> {
        cluster.world.runFor(40 * SECOND);
        for (int i = 0; i < 260; i++) {
          assertTrue(
              SimulatedColocatedClient.isApplied(
                  cluster.call(MigratingCluster.put("c", "k" + i, "v", new Condition.Always()))));
        }
      }
    }

    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 1, AttemptAge.UNKNOWN)));
  }

  @Test
  void aWriteThatALaterOneOvertookIsAppliedToTheRestoredTable() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 2)));
    restore("b");
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1, AttemptAge.UNKNOWN)));
    assertInstanceOf(Outcome.Unknown.class, outcome(send(add("b"), 2, AttemptAge.UNKNOWN)));
  }

  @ParameterizedTest
  @CsvSource({"b", "new"})
  void aRestoredTableAcceptsEarlierIdsOnlyFromItsOwnCluster(String table) {
    restore(table);
    assertInstanceOf(Outcome.Changed.class, outcome(send(add(table), 1, AttemptAge.UNKNOWN)));
    OperationId foreign = new OperationId(client.client() + (1L << 40), 1, 1, client.expires());
    assertInstanceOf(
        Outcome.Unknown.class, outcome(cluster.call(new Call.Named(add(table), foreign))));
  }

  @Tag("slow")
  @Test
  void retriesAreToldFromNewWritesAfterTheHistoryHasOverflowed() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1)));
    cluster.change(new CatalogChange.DropTable("b"));
    cluster.create(spec("b"));
    for (int i = 0; i < 130; i++) {
      rename("a", "c");
      rename("c", "a");
    }
    assertInstanceOf(Outcome.Unknown.class, outcome(retry(add("b"), 1)));
    assertInstanceOf(Outcome.Unknown.class, outcome(send(add("b"), 1, AttemptAge.UNKNOWN)));
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 2, AttemptAge.UNKNOWN)));
  }

  @Test
  void theNumbersOfADroppedTableOutliveItsOnlyNode() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1)));
    NodeId node = cluster.table("b").partitions().getFirst().replicas().getFirst();
    cluster.change(new CatalogChange.DropTable("b"));
    cluster.create(spec("b").withReplicas(3));
    cluster.world.runFor(SECOND);
    cluster.stop(node);
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 2, AttemptAge.UNKNOWN)));
    assertInstanceOf(Outcome.Unknown.class, outcome(send(add("b"), 1, AttemptAge.UNKNOWN)));
  }

  @ParameterizedTest
  @CsvSource({"move", "restart migrate", "migrate move"})
  void aLeaderlessRetryIsRecognizedWithoutTheReplicaThatAppliedIt(String steps) {
    TableSpec table =
        TableOptions.create("c", Map.of("strategy", "leaderless", "partitions", "1")).forNodes(1);
    cluster.create(table);
    Call put = MigratingCluster.put("c", "k", "v", new Condition.Always());
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 1, AttemptAge.UNKNOWN)));
    assertTrue(
        SimulatedColocatedClient.isApplied(
            cluster.call(new Call.Delete("c", Key.of("k"), new Condition.Always(), TERMS))));
    cluster.world.runFor(40 * SECOND);
    for (String step : steps.split(" ", -1)) {
      switch (step) {
        case "restart" -> restartNodes();
        case "migrate" -> cluster.convert(table.withPartitions(2));
        default -> cluster.table("c").partitions().forEach(this::move);
      }
    }
    assertInstanceOf(Reply.Written.class, send(put, 1, AttemptAge.UNKNOWN));
    assertNull(cluster.read("c", "k"));
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 2, AttemptAge.UNKNOWN)));
  }

  @Test
  @Tag("slow")
  void aValidClientIdOutlastsManyOthersAndMigrations() {
    TableSpec table =
        TableOptions.create(
                "c",
                Map.of("strategy", "leaderless", "partitions", "1", "conflict", "last-writer-wins"))
            .forNodes(1);
    cluster.create(table);
    Call put = MigratingCluster.put("c", "k", "first", new Condition.Always());
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 1, AttemptAge.UNKNOWN)));
    Call later = MigratingCluster.put("c", "k", "later", new Condition.Always());
    for (int i = 1; i <= 16_400; i++) {
      OperationId id = new OperationId(client.client() + 1_000 + i, 1, 1, client.expires());
      assertTrue(
          SimulatedColocatedClient.isApplied(
              cluster.call(new Call.Named(later, id, AttemptAge.first(0)))));
    }
    restartNodes();
    Call other = MigratingCluster.put("c", "other", "v", new Condition.Always());
    int number = 2;
    for (TableSpec next : List.of(spec("c"), table)) {
      assertInstanceOf(Outcome.Applied.class, outcome(send(other, number++, AttemptAge.UNKNOWN)));
      cluster.convert(next);
      assertEquals(
          new Outcome.Unknown(Outcome.Cause.FORGOTTEN), outcome(send(put, 1, AttemptAge.UNKNOWN)));
      assertEquals("later", cluster.read("c", "k"));
    }
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, number, AttemptAge.UNKNOWN)));
  }

  private void move(PartitionDescriptor partition) {
    NodeId from = partition.replicas().getFirst();
    NodeId to = new NodeId(from.value() % 3 + 1);
    cluster.change(new CatalogChange.MoveReplica(partition.id(), from, to, false));
    assertTrue(
        cluster.holdsWithin(
            () -> cluster.table("c").locate(partition.from()).participants().equals(List.of(to)),
            30));
  }

  @Test
  void aRetryReturnsItsOutcomeIfTheTableHasItsNameBack() {
    Outcome first = outcome(send(add("b"), 1));
    rename("b", "c");
    rename("c", "b");
    assertEquals(first, outcome(retry(add("b"), 1)));
  }

  @Test
  void aRetriedTransactionIsUnknownOnceAnyOfItsTablesIsReplaced() {
    assertInstanceOf(Outcome.Applied.class, outcome(send(TRANSFER, 1)));
    restore("b");
    assertInstanceOf(Outcome.Unknown.class, outcome(retry(TRANSFER, 1)));
    assertEquals("1", cluster.read("a", "k"));
  }

  @Test
  void aRetryIsNotAppliedToATableWhoseBackupMayContainIt() {
    assertInstanceOf(Outcome.Changed.class, outcome(send(add("b"), 1)));
    cluster.change(new CatalogChange.DropTable("b"));
    restore("b");
    assertInstanceOf(Outcome.Unknown.class, outcome(retry(add("b"), 1)));
  }

  @Test
  void aRetryIsNotAppliedAfterTheCatalogHasForgottenThatItsTableWasDropped() {
    TableSpec table = TableSpec.leaderless("c").withPartitions(1).withReplicas(3);
    cluster.create(table);
    Call put = MigratingCluster.put("c", "k", "v", new Condition.Always());
    assertInstanceOf(Outcome.Applied.class, outcome(send(put, 1)));
    cluster.change(new CatalogChange.DropTable("c"));
    cluster.create(table);

    Duration later = Duration.ofDays(2);
    cluster.world.machines().forEach(machine -> machine.setClock(later.toMillis()));
    cluster.world.runFor(30 * SECOND);
    rename("a", "d");
    sentNanos -= later.toNanos();
    assertInstanceOf(Outcome.Unknown.class, outcome(retry(put, 1)));
    assertInstanceOf(Outcome.Unknown.class, outcome(send(put, 1, AttemptAge.UNKNOWN)));
    assertNull(cluster.read("c", "k"));
  }
}
