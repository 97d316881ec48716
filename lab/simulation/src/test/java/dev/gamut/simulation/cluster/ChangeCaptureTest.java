package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.read.ChangeCapture;
import dev.gamut.backup.read.ChangeCaptureResult;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TrackedChanges;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tracked changes are returned completely, or reported as unavailable or lost.
final class ChangeCaptureTest {
  private static final int PAGE_BYTES = 1_000;
  private static final String NOT_BROKEN = "the lost changes were not reported";
  private static final String REGRESSED = "an older item was archived";

  /// A table of a simulated cluster, and its copy that is maintained from the tracked changes.
  private static final class Follower implements ClusterClient {
    final MigratingCluster cluster = new MigratingCluster(3);
    final Map<String, String> copy = new TreeMap<>();
    Map<String, Bytes> positions = Map.of();
    long timeoutNanos = 2 * SECOND;
    Runnable beforeRead = () -> {};
    int largeFirstPages;
    long mergesPerRoundMax;
    boolean isEpochUnconfirmed;

    Follower(TableSpec table, boolean isTracked) {
      this(table, isTracked, 0);
    }

    Follower(TableSpec table, boolean isTracked, long delayNanos) {
      this(table, isTracked, delayNanos, 1);
    }

    Follower(TableSpec table, boolean isTracked, long delayNanos, int partitions) {
      cluster.world.runFor(delayNanos);
      cluster.change(new BackupChange.TrackChanges(isTracked));
      cluster.create(table.withPartitions(partitions));
      cluster.world.runFor(3 * SECOND);
      assertTrue(capture().isBroken(), "there is no earlier position");
      assertFalse(positions.isEmpty());
    }

    @Override
    public Reply ask(Call call) {
      Reply reply =
          call instanceof BackupCall.ReadChangedItems read
              ? readSmallPage(read)
              : cluster.call(call);
      return isEpochUnconfirmed && reply instanceof Reply.MergedPage merged
          ? new Reply.MergedPage(merged.page(), merged.unread(), merged.settled(), false)
          : reply;
    }

    private Reply readSmallPage(BackupCall.ReadChangedItems read) {
      Reply reply =
          cluster.call(
              new BackupCall.ReadChangedItems(
                  read.view(),
                  read.after(),
                  read.from(),
                  read.countMax(),
                  PAGE_BYTES,
                  read.timeoutNanos()));
      if (read.from().isEmpty() && reply instanceof Reply.Part(TrackedChanges changes)) {
        for (Result.EncodedItem each : changes.page().items()) {
          if (each.item().siblings().size() == 1
              && each.item().single().value().asText().length() > PAGE_BYTES) {
            largeFirstPages++;
          }
        }
      }
      return reply;
    }

    @Override
    public List<Reply> askAll(List<? extends Call> calls) {
      long merges = calls.stream().filter(BackupCall.ScanReplicas.class::isInstance).count();
      mergesPerRoundMax = Math.max(mergesPerRoundMax, merges);
      return calls.stream().map(this::ask).toList();
    }

    @Override
    public List<Reply> askAllDuring(List<? extends Call> all, Work work) throws IOException {
      work.run();
      return askAll(all);
    }

    @Override
    public CompletableFuture<Reply> submit(Call call) {
      return CompletableFuture.completedFuture(ask(call));
    }

    @Override
    public RuntimeException failure(Reply reply) {
      return BackupException.of(reply);
    }

    @Override
    public long timeoutNanos() {
      return timeoutNanos;
    }

    void put(String key, String text) {
      Reply reply = ask(MigratingCluster.put("t", key, text, new Condition.Always()));
      assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    }

    ChangeCaptureResult capture(NodeId... down) {
      try {
        Reply.Views views =
            ask(new BackupCall.OpenViews(List.of("t"), 1, 10 * SECOND), Reply.Views.class);
        Table table = requireNonNull(views.catalog().table("t"));
        beforeRead.run();
        ChangeCaptureResult captured =
            new ChangeCapture(this, views.views(), List.of(down), 2, this::add)
                .read(List.of(table), _ -> positions)
                .get(table.id());
        positions = requireNonNull(captured).positions();
        return captured;
      } catch (IOException | InterruptedException e) {
        throw new AssertionError(e);
      }
    }

    private void add(Table table, Bytes encodedKey, Item item) throws IOException {
      try {
        String key =
            Key.fromEncodedKey(table.spec().partitionBy(), encodedKey).partitionKey().toUtf8();
        copy.compute(
            key, (_, _) -> item.siblings().isEmpty() ? null : item.single().value().asText());
      } catch (MalformedException e) {
        throw new IOException(e);
      }
    }

    void assertContinues(Map<String, String> expected, NodeId... down) {
      ChangeCaptureResult captured = capture(down);
      assertFalse(captured.isBroken());
      assertEquals(List.of(), captured.reasons());
      assertEquals(expected, copy);
    }

    void runOnly(List<NodeId> nodes) {
      for (NodeId node : ALL) {
        if (!nodes.contains(node)) {
          cluster.stop(node);
        }
      }
      nodes.forEach(node -> cluster.machine(node).restart());
      cluster.world.runFor(10 * SECOND);
    }
  }

  private static final List<NodeId> ALL = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

  static List<TableSpec> tables() {
    return List.of(
        TableSpec.consensus("t"),
        TableSpec.singleLeader("t"),
        TableSpec.local("t"),
        TableSpec.leaderless("t").lastWriterWins());
  }

  @ParameterizedTest
  @MethodSource("tables")
  void putsAndDeletesAreReturnedAcrossRestartsAndChangesOfTheFeed(TableSpec table) {
    Follower follower = new Follower(table.forNodes(3), true);
    List.of("a", "b", "c", "d", "e").forEach(key -> follower.put(key, "1"));
    follower.assertContinues(Map.of("a", "1", "b", "1", "c", "1", "d", "1", "e", "1"));

    follower.put("a", "2");
    follower.cluster.change(
        new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("changes", "1d"))));
    follower.cluster.world.runFor(3 * SECOND);
    follower.put("b", "2");
    follower.cluster.change(
        new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("changes", "never"))));
    follower.cluster.world.runFor(3 * SECOND);
    assertTrue(
        SimulatedColocatedClient.isApplied(
            follower.ask(new Call.Delete("t", Key.of("c"), new Condition.Always(), 5 * SECOND))));
    follower.runOnly(List.of());
    follower.runOnly(ALL);
    follower.assertContinues(Map.of("a", "2", "b", "2", "d", "1", "e", "1"));
  }

  @Test
  void aLargeItemIsNotPartOfAFirstPage() {
    Follower follower = new Follower(TableSpec.consensus("t").forNodes(3), true);
    String large = "x".repeat(3 * PAGE_BYTES);
    follower.put("a", large);
    follower.put("b", "1");
    follower.put("c", large);
    follower.assertContinues(Map.of("a", large, "b", "1", "c", large));
    assertEquals(0, follower.largeFirstPages);
  }

  /// A round requests about eight pages, and a merge holds one from each of three replicas.
  @Test
  void aRoundCountsThePagesOfAllReplicas() {
    Follower follower =
        new Follower(TableSpec.leaderless("t").lastWriterWins().forNodes(3), true, 0, 8);
    Map<String, String> expected = new TreeMap<>();
    for (int i = 0; i < 40; i++) {
      follower.put("k" + i, "1");
      expected.put("k" + i, "1");
    }
    follower.assertContinues(expected);
    assertEquals(3, follower.mergesPerRoundMax);
  }

  @Test
  void consumersDoNotSeeTheChangesThatWereOnlyTracked() {
    Follower follower = new Follower(TableSpec.consensus("t").forNodes(3), true);
    follower.put("tracked", "1");
    follower.cluster.change(
        new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("changes", "1d"))));
    follower.cluster.world.runFor(3 * SECOND);
    follower.put("recorded", "1");
    follower.cluster.world.runFor(SECOND);

    PartitionId partition = follower.cluster.table("t").partitions().getFirst().id();
    Function<Bytes, Reply.PartitionChanges> read =
        after ->
            (Reply.PartitionChanges)
                follower.ask(new Call.ReadChanges("t", partition, after, 1 << 20, 0, 5 * SECOND));
    assertEquals(
        1, read.apply(read.apply(Operation.ReadChanges.FROM_START).next()).records().size());
    assertTrue(read.apply(Operation.ReadChanges.FROM_FIRST).isGone());
  }

  @Test
  void changesThatHaveExpiredAreReportedAsLost() {
    Follower follower =
        new Follower(
            TableSpec.consensus("t").withChanges(Duration.ofSeconds(1)).forNodes(3), false);
    follower.put("a", "1");
    follower.cluster.world.runFor(5 * SECOND);
    follower.put("b", "1");
    assertTrue(follower.capture().isBroken(), NOT_BROKEN);
  }

  @Test
  void aPositionFromAnotherHistoryIsReportedAsLost() {
    Follower lost = new Follower(TableSpec.consensus("t").forNodes(3), true);
    lost.put("a", "1");
    lost.assertContinues(Map.of("a", "1"));
    // The same cluster, rolled back to before that write.
    Follower restored = new Follower(TableSpec.consensus("t").forNodes(3), true);
    restored.cluster.world.runFor(SECOND);
    List.of("b", "c", "d").forEach(key -> restored.put(key, "1"));
    restored.positions = lost.positions;
    assertTrue(restored.capture().isBroken(), NOT_BROKEN);
  }

  @Test
  void aPositionWithoutChangesFromAnotherTableWithTheSameIdIsReportedAsLost() {
    Follower lost = new Follower(TableSpec.consensus("t").forNodes(3), true);
    Follower other = new Follower(TableSpec.consensus("t").forNodes(3), true, SECOND);
    List.of("b", "c", "d").forEach(key -> other.put(key, "1"));
    other.positions = lost.positions;
    assertTrue(other.capture().isBroken(), NOT_BROKEN);
  }

  @Test
  void aReplicaThatIsAloneDoesNotOverrideANewerItem() {
    Follower follower = new Follower(TableSpec.leaderless("t").lastWriterWins().forNodes(3), true);
    NodeId lagging = ALL.getLast();
    follower.put("k", "old");
    follower.cluster.world.runFor(SECOND);
    follower.cluster.stop(lagging);
    follower.put("k", "new");
    follower.assertContinues(Map.of("k", "new"), lagging);

    follower
        .cluster
        .world
        .network()
        .partition(
            List.of(follower.cluster.machine(lagging)),
            ALL.subList(0, 2).stream().map(follower.cluster::machine).toList());
    follower.cluster.machine(lagging).restart();
    follower.cluster.world.runFor(10 * SECOND);
    assertFalse(follower.capture(ALL.get(0), ALL.get(1)).reasons().isEmpty());
    assertEquals(Map.of("k", "new"), follower.copy, REGRESSED);
  }

  @Test
  void anIncompleteMergeIsReportedEvenIfEveryReplicaResponded() {
    Follower follower = new Follower(TableSpec.leaderless("t").lastWriterWins().forNodes(3), true);
    follower.put("k", "v");
    follower.isEpochUnconfirmed = true;
    ChangeCaptureResult captured = follower.capture();
    assertFalse(captured.isBroken());
    assertEquals(1, captured.reasons().size());
    follower.isEpochUnconfirmed = false;
    follower.assertContinues(Map.of("k", "v"));
  }

  @Test
  void aFrozenReplicaIsWaitedForOnlyIfItIsNeeded() {
    Follower follower = new Follower(TableSpec.leaderless("t").lastWriterWins().forNodes(3), true);
    follower.timeoutNanos = 30 * SECOND;
    follower.put("k", "1");
    follower.beforeRead = () -> follower.cluster.machine(ALL.get(0)).pause(600 * SECOND);
    long startNanos = follower.cluster.world.nowNanos();
    follower.assertContinues(Map.of("k", "1"));
    long nanos = follower.cluster.world.nowNanos() - startNanos;
    assertTrue(nanos < 5 * SECOND, nanos + " ns");

    follower.put("k", "2");
    follower.beforeRead = () -> follower.cluster.machine(ALL.get(1)).pause(8 * SECOND);
    follower.assertContinues(Map.of("k", "2"));
  }
}
