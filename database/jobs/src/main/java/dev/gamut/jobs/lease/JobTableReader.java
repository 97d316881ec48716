package dev.gamut.jobs.lease;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.TableChange;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.client.core.call.FeedConfirmationPolicy;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Table;
import dev.gamut.model.internal.RestoreUndoMark;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a table's items page by page, and its changes after a position, until a [JobLease] ends.
public final class JobTableReader {
  private static final Limit FIRST_PAGE_ROWS =
      new Limit("jobs.first-page-rows", Integer.MAX_VALUE, 1, 4);

  private final JobLease lease;
  private final BiConsumer<Call, Consumer<Reply>> client;
  private final Table table;
  private final Runnable onChangesGone;
  private ChangeReader changes;
  private boolean requiresOldValues;

  /// Behind the changes that were handed out.
  private ChangePosition position = ChangePosition.NOW;

  /// @param client takes calls for the table
  /// @param onChangesGone called when changes are not kept any more that were asked for: only the
  ///   items themselves say what was missed
  public JobTableReader(
      JobLease lease,
      BiConsumer<Call, Consumer<Reply>> client,
      Table table,
      Runnable onChangesGone) {
    this.lease = lease;
    this.client = client;
    this.table = table;
    this.onChangesGone = onChangesGone;
    this.changes = changes(ChangePosition.NOW);
    lease.onEnd(() -> changes.close());
  }

  private ChangeReader changes(ChangePosition from) {
    JobContext of = lease.context();
    // A job follows the table under any name, so it misses nothing when a restore is undone.
    ChangePosition valid = RestoreUndoMark.marked(from, RestoreUndoMark.millis(table.spec()));
    ChangeReader reader = new ChangeReader(client, of.loop(), of.clock(), table.name(), valid, -1);
    reader.setConfirmation(FeedConfirmationPolicy.NEVER);
    return reader;
  }

  /// Makes a change without its old value count as a change that is no longer retained. A partition
  /// can record such changes for a moment after its table was altered to store old values again.
  public void requireOldValues() {
    requiresOldValues = true;
  }

  Table table() {
    return table;
  }

  /// Returns the position after the changes that were handed out.
  public ChangePosition position() {
    return position;
  }

  /// Continues with the changes behind a position.
  public void readFrom(ChangePosition from) {
    changes.close();
    changes = changes(from);
    position = from;
  }

  /// Responds with the next changes, or with none when the time is up.
  public void next(long waitNanos, Consumer<Reply.Changes> done) {
    changes.next(
        waitNanos,
        reply -> {
          if (lease.isOver()) {
            return;
          }
          switch (reply) {
            case Reply.Changes found
                when requiresOldValues
                    && found.changes().stream().anyMatch(TableChange::isBeforeOmitted) ->
                onChangesGone.run();
            case Reply.Changes found -> {
              position = found.position();
              done.accept(found);
            }
            case Reply.ChangesGone _ -> onChangesGone.run();
            default -> lease.end();
          }
        });
  }

  /// Responds with the position after the table's latest change. It has no partitions if some did
  /// not respond.
  public void findEnd(Consumer<ChangePosition> done) {
    ChangeReader probe = changes(ChangePosition.NOW);
    probe.next(
        0,
        reply -> {
          probe.close();
          if (!lease.isOver()) {
            done.accept(
                reply instanceof Reply.Changes found ? found.position() : ChangePosition.NOW);
          }
        });
  }

  /// Returns whether all changes up to a result of [#findEnd] were handed out.
  public boolean hasRead(ChangePosition end) {
    for (PartitionDescriptor partition : table.partitions()) {
      PartitionPosition wanted = positionIn(end, partition.id());
      PartitionPosition read = positionIn(partition.id());
      if (wanted == null) {
        continue;
      }
      if (read == null
          || (partition.isLeaderless()
              ? !read.seen().coversAll(wanted.seen())
              : read.index() < wanted.index())) {
        return false;
      }
    }
    return true;
  }

  /// Responds with a page of the items as the last write has left them: a replica that is behind
  /// could miss changes that were read already.
  public void page(int countMax, int sizeMax, @Nullable Bytes resume, Consumer<Reply.Page> done) {
    Call scan =
        new Call.Scan(
            table.name(),
            new ScanRange.All(),
            new PageRequest(
                resume == null ? FIRST_PAGE_ROWS.cap(countMax) : countMax, sizeMax, resume),
            new ReadTerms(Level.linearizable(), false, JobLease.TIMEOUT_NANOS));
    lease.ask(client, scan, lease.inPage(done));
  }

  /// The same as it is stored: items whose time is up are there until they are deleted.
  ///
  /// Of a leaderless partition the replica is read whose changes were. While that does not answer
  /// the page is empty and ends where it began: the next changes come from another one.
  public void storedPage(int countMax, int sizeMax, Bytes from, Consumer<Reply.Page> done) {
    PartitionDescriptor partition = table.locate(from);
    int count = from.equals(partition.from()) ? FIRST_PAGE_ROWS.cap(countMax) : countMax;
    Call scan =
        new MigrationCall.ScanStored(
            table.name(), from, origin(partition), count, sizeMax, JobLease.TIMEOUT_NANOS);
    if (!partition.isLeaderless()) {
      lease.ask(client, scan, lease.inPage(done));
      return;
    }
    client.accept(
        scan,
        reply -> {
          if (lease.isOver()) {
            return;
          }
          if (reply instanceof Reply.Page page) {
            done.accept(page);
          } else {
            lease.pause(() -> done.accept(new Reply.Page(List.of(), from)));
          }
        });
  }

  private long origin(PartitionDescriptor partition) {
    PartitionPosition read = positionIn(partition.id());
    return read == null ? 0 : read.origin();
  }

  /// Up to where the changes of a partition were handed out; null before it has said where they
  /// begin.
  public @Nullable PartitionPosition positionIn(PartitionId partition) {
    return positionIn(position, partition);
  }

  private static @Nullable PartitionPosition positionIn(
      ChangePosition position, PartitionId partition) {
    try {
      return PartitionPosition.read(position.partitions().getOrDefault(partition, Bytes.EMPTY));
    } catch (MalformedException _) {
      return null;
    }
  }
}
