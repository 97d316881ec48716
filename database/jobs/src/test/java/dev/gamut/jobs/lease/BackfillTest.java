package dev.gamut.jobs.lease;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.io.Loop;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.lock.ClaimId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A backfill of a table with two pages and no changes, whose followers lag.
final class BackfillTest {
  private static final Table TABLE =
      new Table(
          new TableId(1),
          TableSpec.consensus("t")
              .withPartitions(1)
              .withReplicas(1)
              .withChanges(Duration.ofDays(1)),
          List.of(
              new PartitionDescriptor(
                  new PartitionId(1),
                  new TableId(1),
                  1,
                  1,
                  Bytes.EMPTY,
                  null,
                  List.of(new NodeId(1)))));
  private static final Bytes SECOND_PAGE = Bytes.utf8("second");

  private final StepLoop loop = new StepLoop();
  private final RecordingTarget target = new RecordingTarget();

  /// Completes the write of a page only when the test tells it to.
  private static final class RecordingTarget implements Backfill.Target {
    final List<String> steps = new ArrayList<>();
    final List<String> values = new ArrayList<>();
    final List<Runnable> unfinishedWrites = new ArrayList<>();

    @Override
    public void write(List<Reply.Row> page, Runnable then) {
      steps.add("page");
      page.forEach(row -> values.add(row.item().single().value().asText()));
      unfinishedWrites.add(then);
    }

    @Override
    public void follow(List<TableChange> changes, Runnable then) {
      steps.add("changes");
      then.run();
    }

    @Override
    public void saveProgress(BackfillProgress progress, Runnable then) {
      steps.add("checkpoint");
      then.run();
    }

    @Override
    public void finished(BackfillProgress progress) {
      steps.add("finished");
    }
  }

  private void respond(Call call, Consumer<Reply> done) {
    Reply reply =
        switch (call) {
          case Call.RecallCatalog _ ->
              new Reply.CatalogIs(Catalog.first(new UUID(1, 1), List.of()));
          case Call.RecallTable _ -> new Reply.TableIs(TABLE);
          case Call.ReadChanges _ ->
              new Reply.PartitionChanges(
                  List.of(), new PartitionPosition(1, 0, 0, Frontier.EMPTY).encode(), false, "");
          case Call.Scan scan -> page(scan);
          default -> throw new AssertionError(call);
        };
    Loop.Timer _ = loop.schedule(loop.monotonicNanos() + 1_000_000, () -> done.accept(reply));
  }

  private static Reply page(Call.Scan scan) {
    boolean isCurrent = scan.terms().level().equals(Level.linearizable());
    Item item = Item.of(Version.NONE, Value.text(isCurrent ? "current" : "stale"));
    boolean isFirst = !SECOND_PAGE.equals(scan.page().resume());
    return new Reply.Page(
        List.of(new Reply.Row(Key.of(isFirst ? "a" : "b"), item)), isFirst ? SECOND_PAGE : null);
  }

  private void begin() {
    JobContext context =
        new JobContext(
            this::respond, loop, loop, RandomSource.seeded(1), "test", 3_600_000, 1 << 10);
    JobLease lease =
        new JobLease(
            new LeasedJob(context, "lock", _ -> {}),
            context,
            new ClaimId(1, 1),
            1,
            loop.monotonicNanos());
    JobTableReader reader = new JobTableReader(lease, this::respond, TABLE, () -> {});
    new Backfill(lease, reader, BackfillPageSource.sequential(reader, 1, 1 << 10), target).begin(1);
    letTimePass();
  }

  private void letTimePass() {
    for (int i = 0; i < 100; i++) {
      loop.pass(10_000_000);
    }
  }

  /// A page that is written after a later change would overwrite that change.
  @Test
  void aPageIsWrittenBeforeAnyLaterStep() {
    assertDetected(
        Defect.WRITE_PAGE_LATE,
        "steps before the first page is written",
        () -> new BackfillTest().assertStepsAreSequential());
  }

  private void assertStepsAreSequential() {
    begin();
    assertEquals(List.of("page"), target.steps, "steps before the first page is written");
    target.unfinishedWrites.removeFirst().run();
    letTimePass();
    assertEquals(List.of("page", "changes", "checkpoint", "page"), target.steps);
    target.unfinishedWrites.removeFirst().run();
    assertEquals("finished", target.steps.getLast());
  }

  /// The change that made the value current precedes the position in the change feed, so nothing
  /// would correct a stale page.
  @Test
  void aPageContainsEveryEarlierWrite() {
    begin();
    assertEquals(List.of("current"), target.values, "values of the first page");
  }
}
