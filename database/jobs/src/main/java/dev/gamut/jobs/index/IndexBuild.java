package dev.gamut.jobs.index;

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
import dev.gamut.jobs.turn.Backfill;
import dev.gamut.jobs.turn.BuildProgress;
import dev.gamut.jobs.turn.TablePages;
import dev.gamut.jobs.turn.Turn;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.IndexOverflow;
import dev.gamut.model.PartitionBy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the rows of all documents that a table has.
final class IndexBuild implements Backfill.Target {
  /// So many rows are written within a second or two, on a busy machine too.
  private static final int PAGE_COUNT = 250;

  private static final int PAGE_SIZE = 256 << 10;

  private final IndexTurn turn;
  private final Backfill backfill;

  IndexBuild(IndexTurn turn) {
    this.turn = turn;
    this.backfill =
        new Backfill(
            turn.turn,
            turn.reader,
            TablePages.sequential(turn.reader, PAGE_COUNT, PAGE_SIZE),
            this);
  }

  /// Goes on with what an earlier worker has begun.
  ///
  /// @param build that the index's state names
  void goOn(long build) {
    turn.askRows(
        new Call.Get(
            turn.worker.rows.name(), IndexRows.PROGRESS, ReadTerms.within(Turn.TIMEOUT_NANOS)),
        reply -> {
          try {
            BuildProgress progress =
                reply instanceof Reply.Read(var item, _) && item != null
                    ? BuildProgress.of(item.single().value().bytes())
                    : null;
            if (progress == null || progress.build() != build) {
              begin();
            } else {
              backfill.goOn(progress);
            }
          } catch (MalformedException _) {
            begin();
          }
        });
  }

  void begin() {
    long build = turn.surroundings().entropy().nextLong() & Long.MAX_VALUE;
    List<Call> unseal = IndexRows.seals(turn.worker.rows).stream().map(turn::delete).toList();
    turn.note(IndexState.building(build), () -> turn.write(unseal, () -> clear(build, null)));
  }

  private void clear(long build, @Nullable Bytes resume) {
    Call scan =
        new Call.Scan(
            turn.worker.rows.name(),
            new ScanRange.All(),
            new PageRequest(PAGE_COUNT, PAGE_SIZE, resume),
            ReadTerms.within(Turn.TIMEOUT_NANOS));
    turn.askRows(
        scan,
        turn.turn.inPage(
            page -> {
              List<Call> deletes = new ArrayList<>();
              for (Reply.Row row : page.rows()) {
                if (!row.key().equals(IndexRows.STATE)) {
                  deletes.add(turn.delete(row.key()));
                }
              }
              Bytes next = page.resume();
              turn.write(
                  deletes,
                  () -> {
                    if (next == null) {
                      backfill.begin(build);
                    } else {
                      clear(build, next);
                    }
                  });
            }));
  }

  @Override
  public void write(List<Reply.Row> page, Runnable then) {
    List<Call> puts = new ArrayList<>();
    PartitionBy order = turn.worker.table.spec().partitionBy();
    for (Reply.Row row : page) {
      Bytes place = row.key().place(order);
      for (Bytes entry : IndexOverflow.storedEntries(turn.worker.index, row.item())) {
        puts.add(turn.put(IndexRows.row(entry, place), IndexRows.value(place)));
      }
    }
    turn.write(puts, then);
  }

  @Override
  public void follow(List<TableChange> changes, Runnable then) {
    turn.write(turn.writes(changes), then);
  }

  @Override
  public void note(BuildProgress progress, Runnable then) {
    turn.write(List.of(turn.put(IndexRows.PROGRESS, IndexRows.value(progress.encode()))), then);
  }

  @Override
  public void finished(BuildProgress progress) {
    // The last page can reflect deletes after the progress's position.
    turn.reader.findEnd(
        end -> {
          if (end.kind() != ChangePosition.Kind.OF_TABLE) {
            turn.turn.pause(() -> finished(progress));
          } else {
            turn.recordBuild(progress.build(), end, () -> publish(progress));
          }
        });
  }

  private void publish(BuildProgress progress) {
    turn.note(
        new IndexState(progress.position(), progress.knownMillis()),
        () ->
            turn.write(
                List.of(turn.delete(IndexRows.PROGRESS)),
                () -> turn.follow(progress.position(), progress.knownMillis())));
  }
}
