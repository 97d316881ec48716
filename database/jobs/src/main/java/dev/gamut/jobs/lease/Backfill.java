package dev.gamut.jobs.lease;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.ChangePosition;
import java.util.List;
import java.util.function.BiConsumer;

/// Copies all items of a table to a target while the table is being written.
///
/// Each page is followed by the changes since the previous one, so the change feed must be retained
/// only for the duration of a page, however large the table is. A change to an item of a later page
/// is overwritten by that page. The progress is saved, so that another node can resume.
public final class Backfill {
  /// A table that is written without a pause always has some more.
  private static final Limit CHANGE_PAGES_MAX = new Limit("jobs.change-pages", 8, 1, 2);

  private static final RarePath HANDOVER = new RarePath("jobs.backfill-handover");

  private final JobLease lease;
  private final JobTableReader reader;
  private final Pages pages;
  private final Target target;

  /// How the items are read.
  public interface Pages {
    /// Reads the items that follow a progress, and responds with the progress after them.
    void next(BackfillProgress from, BiConsumer<List<Reply.Row>, BackfillProgress> done);
  }

  /// Where the items go.
  public interface Target {
    /// Nothing has been written yet.
    default void started(BackfillProgress progress, Runnable then) {
      then.run();
    }

    /// @param then called once all of it is written
    void write(List<Reply.Row> page, Runnable then);

    /// @param then called once all of it is written
    void follow(List<TableChange> changes, Runnable then);

    /// Notes how far it is.
    void saveProgress(BackfillProgress progress, Runnable then);

    /// All items were written; changes have been up to the progress's position.
    void finished(BackfillProgress progress);
  }

  public Backfill(JobLease lease, JobTableReader reader, Pages pages, Target target) {
    this.lease = lease;
    this.reader = reader;
    this.pages = pages;
    this.target = target;
  }

  /// Begins with the first item.
  ///
  /// @param build tells it from earlier ones
  public void begin(long build) {
    reader.readFrom(ChangePosition.NOW);
    open(build);
  }

  /// Finds out where the changes are now, which come behind what is read of the table.
  private void open(long build) {
    long askedMillis = lease.context().nowMillis();
    reader.next(
        0,
        changes -> {
          if (changes.position().kind() == ChangePosition.Kind.OF_TABLE) {
            BackfillProgress first = BackfillProgress.begin(build, askedMillis, changes.position());
            target.started(first, () -> copy(first));
          } else {
            open(build);
          }
        });
  }

  /// Resumes the work of an earlier lease holder.
  public void resume(BackfillProgress progress) {
    reader.readFrom(progress.position());
    follow(progress, 0);
  }

  private void copy(BackfillProgress progress) {
    pages.next(
        progress,
        (rows, next) -> {
          if (Defect.WRITE_PAGE_LATE.isPlanted()) {
            copied(next);
            target.write(rows, () -> {});
          } else {
            target.write(rows, () -> copied(next));
          }
        });
  }

  private void copied(BackfillProgress progress) {
    if (progress.isPartway()) {
      follow(progress, 0);
    } else {
      target.finished(progress);
    }
  }

  /// Writes what has changed meanwhile, and notes how far it is.
  private void follow(BackfillProgress progress, int pages) {
    long askedMillis = lease.context().nowMillis();
    reader.next(
        0,
        found -> {
          List<TableChange> changes = found.changes();
          boolean hasAll = changes.isEmpty() && found.trouble().isEmpty();
          long known = hasAll ? askedMillis : latest(changes);
          BackfillProgress next =
              progress.at(found.position(), Math.max(progress.knownMillis(), known));
          target.follow(
              changes,
              () -> {
                if (changes.isEmpty() || CHANGE_PAGES_MAX.isReachedBy(pages + 1)) {
                  target.saveProgress(next, HANDOVER.isTaken() ? lease::end : () -> copy(next));
                } else {
                  follow(next, pages + 1);
                }
              });
        });
  }

  private static long latest(List<TableChange> changes) {
    return changes.isEmpty() ? 0 : changes.getLast().time().millis();
  }
}
