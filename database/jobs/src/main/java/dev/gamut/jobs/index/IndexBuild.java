package dev.gamut.jobs.index;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.TableChange;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.jobs.lease.Backfill;
import dev.gamut.jobs.lease.BackfillPageSource;
import dev.gamut.jobs.lease.BackfillProgress;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.internal.IndexOverflow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Writes the rows of all documents that a table has.
///
/// Queries wait for the build, so independent steps overlap. The first page is read while the old
/// rows are deleted, and the end of the change feed is read while the last page is written.
final class IndexBuild implements Backfill.Target {
  /// So many rows are written within a second or two, on a busy machine too.
  private static final int PAGE_COUNT = 250;

  private static final int PAGE_SIZE = 256 << 10;
  private static final RarePath REBUILD = new RarePath("jobs.index-rebuild");
  private static final Limit FIRST_CLEARED_ROWS =
      new Limit("jobs.index-cleared-rows", PAGE_COUNT, 1, 3);

  private final IndexJob job;
  private final Backfill backfill;
  private final Backfill.Pages pages;

  /// The steps that wait until the old rows are deleted; null if no deletion is in progress.
  private @Nullable List<Runnable> awaitingClear;

  private boolean isLastPage;

  /// The end of the change feed after the last page was read, once it is known.
  private ChangePosition end = ChangePosition.NOW;

  IndexBuild(IndexJob job) {
    this.job = job;
    this.pages = BackfillPageSource.sequential(job.reader, PAGE_COUNT, PAGE_SIZE);
    this.backfill = new Backfill(job.lease, job.reader, this::readPage, this);
  }

  /// Resumes the work of an earlier lease holder.
  ///
  /// @param build that the index's state names
  void resume(long build) {
    if (build == 0) {
      begin();
      return;
    }
    job.askRows(
        new Call.Get(
            job.worker.rows.name(), IndexRows.PROGRESS, ReadTerms.within(JobLease.TIMEOUT_NANOS)),
        reply -> {
          try {
            BackfillProgress progress =
                reply instanceof Reply.Read(var item, _) && item != null
                    ? BackfillProgress.of(item.single().value().bytes())
                    : null;
            if (progress == null || progress.build() != build) {
              begin();
            } else {
              backfill.resume(progress);
            }
          } catch (MalformedException _) {
            begin();
          }
        });
  }

  void begin() {
    if (awaitingClear != null) {
      awaitingClear.add(this::begin);
      return;
    }
    awaitingClear = new ArrayList<>();
    end = ChangePosition.NOW;
    long build = job.context().entropy().nextLong() & Long.MAX_VALUE;
    List<Call> unseal = IndexRows.seals(job.worker.rows).stream().map(job::delete).toList();
    Runnable done = IndexJob.afterBoth(() -> clear(null));
    job.saveState(IndexState.building(build), done);
    job.write(unseal, done);
    backfill.begin(build);
  }

  private void readPage(BackfillProgress from, BiConsumer<List<Reply.Row>, BackfillProgress> done) {
    pages.next(
        from,
        (rows, next) -> {
          isLastPage = next.resume() == null;
          if (awaitingClear == null) {
            done.accept(rows, next);
          } else {
            awaitingClear.add(() -> done.accept(rows, next));
          }
        });
  }

  private void cleared() {
    List<Runnable> steps = Objects.requireNonNull(awaitingClear);
    awaitingClear = null;
    steps.forEach(Runnable::run);
  }

  private void clear(@Nullable Bytes resume) {
    Call scan =
        new Call.Scan(
            job.worker.rows.name(),
            new ScanRange.All(),
            new PageRequest(
                resume == null ? FIRST_CLEARED_ROWS.getInt() : PAGE_COUNT, PAGE_SIZE, resume),
            ReadTerms.within(JobLease.TIMEOUT_NANOS));
    job.askRows(
        scan,
        job.lease.inPage(
            page -> {
              List<Call> deletes = new ArrayList<>();
              for (Reply.Row row : page.rows()) {
                if (!row.key().equals(IndexRows.STATE)) {
                  deletes.add(job.delete(row.key()));
                }
              }
              Bytes next = page.resume();
              job.write(
                  deletes,
                  () -> {
                    if (next == null) {
                      cleared();
                    } else {
                      clear(next);
                    }
                  });
            }));
  }

  @Override
  public void write(List<Reply.Row> page, Runnable then) {
    List<Call> puts = new ArrayList<>();
    PartitionBy order = job.worker.table.spec().partitionBy();
    for (Reply.Row row : page) {
      Bytes encodedKey = row.key().encodedKey(order);
      for (Bytes entry : IndexOverflow.storedEntries(job.worker.index, row.item())) {
        puts.add(job.put(IndexRows.row(entry, encodedKey), IndexRows.value(encodedKey)));
      }
    }
    if (isLastPage) {
      Runnable done = IndexJob.afterBoth(then);
      job.write(puts, done);
      findEnd(done);
    } else {
      job.write(puts, then);
    }
  }

  /// The last page can reflect deletes after the progress's position.
  private void findEnd(Runnable then) {
    job.reader.findEnd(
        found -> {
          end = found;
          then.run();
        });
  }

  @Override
  public void follow(List<TableChange> changes, Runnable then) {
    job.write(job.writes(changes), then);
  }

  @Override
  public void saveProgress(BackfillProgress progress, Runnable then) {
    job.write(List.of(job.put(IndexRows.PROGRESS, IndexRows.value(progress.encode()))), then);
  }

  @Override
  public void finished(BackfillProgress progress) {
    if (end.kind() != ChangePosition.Kind.OF_TABLE) {
      job.lease.pause(() -> findEnd(() -> finished(progress)));
    } else if (REBUILD.isTaken()) {
      begin();
    } else {
      job.recordBuild(progress.build(), end, () -> publish(progress));
    }
  }

  private void publish(BackfillProgress progress) {
    job.saveState(
        new IndexState(progress.position(), progress.knownMillis()),
        () ->
            job.write(
                List.of(job.delete(IndexRows.PROGRESS)),
                () -> job.follow(progress.position(), progress.knownMillis())));
  }
}
