package dev.gamut.jobs.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.TableChange;
import dev.gamut.io.StepLoop;
import dev.gamut.jobs.lease.BackfillProgress;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.lease.JobLeases;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A worker has a checkpoint on the replica with origin 23, and then receives a change.
final class MigrationJobTest {
  private static final PartitionId SOURCE = new PartitionId(1);
  private static final ChangePosition CHECKPOINT =
      ChangePosition.of(new TableId(1)).with(SOURCE, position(23, 659, seen(243, 356)));

  private final List<MigrationRequest> requests = new ArrayList<>();

  private static Frontier seen(long first, long second) {
    return Frontier.ofRange(23, 1, first).join(Frontier.ofRange(24, 1, second));
  }

  private static Bytes position(long origin, long index, Frontier seen) {
    return new PartitionPosition(index, 0, origin, seen).encode();
  }

  private static Table table(int number, TableSpec spec) {
    TableId id = new TableId(number);
    List<NodeId> nodes = List.of(new NodeId(1));
    var partition =
        new PartitionDescriptor(new PartitionId(number), id, 1, 1, Bytes.EMPTY, null, nodes);
    return new Table(id, spec.withPartitions(1).withReplicas(1), List.of(partition));
  }

  private void respond(Call call, Consumer<Reply> done) {
    if (call instanceof TableBoundCall(_, MigrationCall.SendRequest asked)) {
      requests.add(asked.request());
      done.accept(new Reply.Part(new Result.MigrationState(Bytes.EMPTY, Version.NONE)));
    } else if (call instanceof TableBoundCall(_, MigrationCall.ScanStored _)) {
      done.accept(new Reply.Page(List.of(), Bytes.utf8("next")));
    }
  }

  /// Returns a lease of a migration without a recorded table identity, as release 0.4.0 starts it.
  private MigrationJob newTurn() {
    StepLoop loop = new StepLoop();
    JobContext context =
        new JobContext(
            this::respond, loop, loop, RandomSource.seeded(1), "test", 3_600_000, 1 << 10);
    MigrationWorker worker =
        new MigrationWorker(
            context,
            Catalog.first(new UUID(1, 1), List.of()),
            table(1, TableSpec.consensus("source")),
            table(2, TableSpec.consensus("target")));
    return new MigrationJob(worker, JobLeases.granted(context));
  }

  private void followChangeAt(Bytes next) {
    MigrationJob lease = newTurn();
    lease.started(BackfillProgress.begin(1, 1, CHECKPOINT), requests::clear);
    Item item = Item.of(Version.NONE, Value.text("value"));
    TableChange change =
        new TableChange(
            Key.of("k"), HybridTime.ZERO, null, item, Version.NONE, CHECKPOINT, SOURCE, next);
    lease.follow(List.of(change), () -> {});
  }

  private void assertRewoundTo(Frontier seen) throws MalformedException {
    var note = assertInstanceOf(MigrationRequest.NoteProgress.class, requests.getFirst());
    ChangePosition saved = BackfillProgress.of(note.progress()).position();
    var resumed = PartitionPosition.read(saved.partitions().getOrDefault(SOURCE, Bytes.EMPTY));
    assertEquals(seen, resumed.seen());
    assertTrue(resumed.isOfReplica());
    assertFalse(List.of(23L, 24L).contains(resumed.origin()), "a replica would resume by index");
    assertInstanceOf(MigrationRequest.Adopt.class, requests.getLast());
  }

  @Test
  void aMigrationThatRelease040StartedKeepsProgressFormat1() {
    List<BackfillProgress> saved = new ArrayList<>();
    newTurn().pages().next(BackfillProgress.begin(1, 1, CHECKPOINT), (_, next) -> saved.add(next));

    assertEquals(Bytes.utf8("next"), saved.getFirst().resume());
    assertEquals(1, saved.getFirst().encode().get(0));
  }

  @Test
  void rewindsTheCheckpointBeforeItAppliesAnOlderChange() throws MalformedException {
    followChangeAt(position(24, 700, seen(193, 438)));

    assertRewoundTo(seen(193, 356));
  }

  /// Replica 23 may have delivered writes beyond a gap, which the checkpoint's frontier omits.
  @Test
  void dropsTheIndexOfTheCheckpointAfterAnyFailover() throws MalformedException {
    followChangeAt(position(24, 700, seen(243, 438)));

    assertRewoundTo(seen(243, 356));
  }

  @Test
  void dropsTheIndexOfTheCheckpointIfItsReplicaRepeatsChanges() throws MalformedException {
    followChangeAt(position(23, 658, seen(243, 356)));

    assertRewoundTo(seen(243, 356));
  }

  @Test
  void keepsTheCheckpointWhileItsReplicaAdvances() {
    followChangeAt(position(23, 660, seen(244, 356)));

    assertEquals(1, requests.size());
    assertInstanceOf(MigrationRequest.Adopt.class, requests.getFirst());
  }
}
