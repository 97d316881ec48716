package dev.gamut.jobs.index;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CausalPastCarrier;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.index.IndexHorizon;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.client.core.index.IndexState;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.jobs.lease.JobTableReader;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.IndexOverflow;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Updates a global index from its table's change feed, under one lease.
///
/// It resumes at the saved position, and so repeats the later changes. Each change deletes and
/// writes rows unconditionally, so the rows of the last change remain. All writes carry the lock's
/// fencing token, so a late one cannot undo those of the next holder.
///
/// An index without a position is built first; see [IndexBuild].
final class IndexJob {
  private static final long MILLI = 1_000_000;
  private static final long WAIT_NANOS = 500 * MILLI;

  /// While nothing changes the time up to which that is known is noted so often.
  private static final Limit QUIET_NANOS =
      new Limit("jobs.index-quiet-nanos", 5_000 * MILLI, 0, 1_000_000_000);

  final IndexWorker worker;
  final JobLease lease;
  final JobTableReader reader;
  private final IndexBuild builder;
  private long savedNanos;
  private ChangePosition saved = ChangePosition.START;
  private long knownMillis;
  private IndexHorizon horizon = new IndexHorizon();

  /// The unconfirmed causal past of each partition's changes, where there is any.
  private final Map<PartitionId, CausalPast> pasts = new TreeMap<>();

  IndexJob(IndexWorker worker, JobLease lease) {
    this.worker = worker;
    this.lease = lease;
    this.reader = new JobTableReader(lease, this::askTable, worker.table, this::rebuild);
    reader.requireOldValues();
    this.builder = new IndexBuild(this);
  }

  private void rebuild() {
    builder.begin();
  }

  private void askTable(Call call, Consumer<Reply> done) {
    worker
        .table()
        .accept(
            call,
            reply -> {
              if (call instanceof Call.ReadChanges read
                  && reply instanceof Reply.PartitionChanges page) {
                pasts.compute(
                    read.partition(), (_, _) -> page.past().isEmpty() ? null : page.past());
              }
              done.accept(reply);
            });
  }

  /// Returns the terms of a write after which readers can observe that a document has no row.
  private WriteTerms withCausalPast() {
    WriteTerms terms = WriteTerms.within(JobLease.TIMEOUT_NANOS);
    return pasts.values().stream()
        .reduce(CausalPast::and)
        .map(CausalPastCarrier::new)
        .map(terms::in)
        .orElse(terms);
  }

  JobContext context() {
    return lease.context();
  }

  void begin() {
    askRows(
        new Call.Get(worker.rows.name(), IndexRows.STATE, ReadTerms.within(JobLease.TIMEOUT_NANOS)),
        reply -> {
          try {
            IndexState state = IndexState.of(reply instanceof Reply.Read read ? read.item() : null);
            ChangePosition position = state.position();
            if (position == null) {
              builder.resume(state.build());
            } else {
              follow(position, state.knownMillis());
            }
          } catch (MalformedException _) {
            end();
          }
        });
  }

  void end() {
    lease.end();
  }

  /// Asks the table of the index until there is an answer. What cannot be ends the lease.
  void askRows(Call call, Consumer<Reply> done) {
    lease.ask(worker.rows(), call, done);
  }

  /// Writes all of them at once, and goes on when all are there.
  void write(Collection<Call> writes, Runnable then) {
    lease.askAll(worker.rows(), writes, then);
  }

  private Condition condition() {
    return new Condition.Fenced(lease.lock(), lease.token(), new Condition.Always());
  }

  Call put(Key row, Value value) {
    return new Call.Put(worker.rows.name(), row, value, condition(), JobLease.TIMEOUT_NANOS);
  }

  Call delete(Key row) {
    return new Call.Delete(worker.rows.name(), row, condition(), withCausalPast());
  }

  void saveState(IndexState state, Runnable then) {
    savedNanos = context().nowNanos();
    askRows(put(IndexRows.STATE, state.encode()), _ -> then.run());
  }

  /// Writes what changes behind a position, for as long as the lease lasts.
  void follow(ChangePosition position, long known) {
    knownMillis = known;
    askRows(
        new Call.Get(
            worker.rows.name(), IndexRows.HORIZON, ReadTerms.within(JobLease.TIMEOUT_NANOS)),
        reply -> {
          try {
            horizon = IndexHorizon.of(reply instanceof Reply.Read read ? read.item() : null);
            reader.readFrom(position);
            follow();
          } catch (MalformedException _) {
            end();
          }
        });
  }

  /// Writes the rows of the changes up to a position, after the horizon if any row is deleted.
  private void writeUpTo(ChangePosition position, Collection<Call> writes, Runnable then) {
    if (writes.stream().noneMatch(Call.Delete.class::isInstance)) {
      write(writes, then);
    } else {
      extendHorizon(position, () -> write(writes, then));
    }
  }

  void recordBuild(long build, ChangePosition end, Runnable then) {
    horizon.setBuild(build);
    List<Call> seals = IndexRows.seals(worker.rows).stream().map(this::seal).toList();
    Runnable done = afterBoth(then);
    write(seals, done);
    extendHorizon(end, done);
  }

  /// Returns the callback for two concurrent steps.
  static Runnable afterBoth(Runnable then) {
    int[] left = {2};
    return () -> {
      if (--left[0] == 0) {
        then.run();
      }
    };
  }

  private Call seal(Key key) {
    Value empty = Value.bytes(Bytes.EMPTY);
    return new Call.Put(worker.rows.name(), key, empty, condition(), withCausalPast());
  }

  private void extendHorizon(ChangePosition position, Runnable then) {
    try {
      horizon.include(position);
      askRows(put(IndexRows.HORIZON, horizon.encode()), _ -> then.run());
    } catch (MalformedException _) {
      end();
    }
  }

  private void follow() {
    long askedMillis = context().nowMillis();
    reader.next(
        WAIT_NANOS,
        changes -> {
          List<TableChange> all = changes.changes();
          boolean isQuiet = all.isEmpty() && changes.trouble().isEmpty();
          long known = isQuiet ? askedMillis : all.isEmpty() ? 0 : all.getLast().time().millis();
          knownMillis = Math.max(knownMillis, known);
          Collection<Call> writes = writes(all);
          // A session may wait for a position to which nothing has changed.
          boolean isDue =
              !changes.position().equals(saved)
                  || QUIET_NANOS.isReachedBy(context().nowNanos() - savedNanos);
          IndexState state = new IndexState(changes.position(), knownMillis);
          if (Defect.NOTE_INDEX_BEFORE_WRITTEN.isPlanted()) {
            saveState(state, () -> write(writes, this::follow));
            return;
          }
          writeUpTo(
              changes.position(),
              writes,
              () -> {
                if (isDue) {
                  saved = changes.position();
                  saveState(state, this::follow);
                } else {
                  follow();
                }
              });
        });
  }

  /// What becomes of the rows by some changes, the last one of each counts.
  Collection<Call> writes(List<TableChange> changes) {
    Map<Key, Call> writes = new LinkedHashMap<>();
    for (TableChange change : changes) {
      Bytes encodedKey = change.key().encodedKey(worker.table.spec().partitionBy());
      Set<Key> before = rows(change.before(), encodedKey);
      Set<Key> after = rows(change.after(), encodedKey);
      for (Key row : before) {
        if (!after.contains(row)) {
          writes.put(row, delete(row));
        }
      }
      for (Key row : after) {
        if (!before.contains(row)) {
          writes.put(row, put(row, IndexRows.value(encodedKey)));
        }
      }
    }
    return writes.values();
  }

  /// Long entries of a document may share one.
  private Set<Key> rows(@Nullable Item item, Bytes encodedKey) {
    Set<Key> rows = new LinkedHashSet<>();
    if (item != null) {
      IndexOverflow.storedEntries(worker.index, item)
          .forEach(entry -> rows.add(IndexRows.row(entry, encodedKey)));
    }
    return rows;
  }
}
