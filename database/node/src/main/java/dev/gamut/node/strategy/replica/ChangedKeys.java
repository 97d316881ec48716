package dev.gamut.node.strategy.replica;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.TrackedPosition;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.ReadChangedKeys;
import dev.gamut.wire.Result;
import dev.gamut.wire.TrackedChanges;
import dev.gamut.wire.TrackedChanges.State;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Reads from a change feed which keys have changed, for incremental backups. An instance covers
/// the changes up to the position at which it was created.
public final class ChangedKeys {
  /// The bytes to scan for one page of changed keys, if the feed's records contain no values.
  private static final Limit KEY_RECORDS_BYTES_MAX =
      new Limit("replica.changed-keys-bytes", 128 << 10, 200, 2000);

  private final ChangeFeed feed;
  private final BiConsumer<Store.Range, Consumer<Store.Page>> records;
  private final TrackedPosition end;
  private final boolean isTracked;
  private LongSupplier from;

  /// Creates a reader of the keys that have changed so far.
  ///
  /// @param reached the position up to which the feed is in the store
  /// @param records scans the feed
  public ChangedKeys(
      ChangeFeed feed,
      PartitionPosition reached,
      BiConsumer<Store.Range, Consumer<Store.Page>> records) {
    this.feed = feed;
    this.records = records;
    this.end = new TrackedPosition(reached, feed.last(), feed.lastMillis());
    long first = feed.keysFrom();
    this.isTracked = feed.isTracked() && first <= reached.index();
    this.from = () -> first;
  }

  /// Reads a page of the keys that changed after position `after`, from a view of the change feed.
  /// Retention cannot delete records from a view.
  void readFromView(Bytes after, int countMax, Consumer<Result> callback) {
    start(after, callback, position -> read(position, countMax, Limits.PAGE_SIZE_MAX, callback));
  }

  /// Reads a page of changed keys from the live store of a leaderless replica. The requested
  /// position may come from another replica, and is then translated to this replica's log.
  public void readFromReplica(Store store, ReadChangedKeys requested, Consumer<Result> callback) {
    from = feed::keysFrom;
    Consumer<PartitionPosition> read =
        position -> read(position, requested.countMax(), requested.size(), callback);
    start(
        requested.after(),
        callback,
        resumeFrom -> {
          PartitionPosition here = end.position();
          if (resumeFrom.origin() == here.origin()) {
            read.accept(resumeFrom);
          } else if (resumeFrom.seen().reaches(here.seen())) {
            callback.accept(TrackedChanges.of(State.END, end.encode()));
          } else {
            FeedPositionSearch.run(
                store,
                feed,
                feed.keysFrom(),
                resumeFrom.seen(),
                index -> {
                  if (index == null) {
                    callback.accept(TrackedChanges.of(State.GONE, end.encode()));
                  } else {
                    read.accept(new PartitionPosition(index, 0, here.origin(), resumeFrom.seen()));
                  }
                });
          }
        });
  }

  /// Validates the position `after` at which an incremental backup wants to resume, and passes the
  /// position from which to read to `then`. Responds through `callback` instead if there is nothing
  /// to read from: changes are not tracked, the position is empty or invalid, or a rollback of this
  /// replica's disk has lost the history that contains it.
  private void start(Bytes after, Consumer<Result> callback, Consumer<PartitionPosition> then) {
    if (!isTracked || after.isEmpty()) {
      callback.accept(
          isTracked
              ? TrackedChanges.of(State.GONE, end.encode())
              : TrackedChanges.of(State.UNTRACKED, Bytes.EMPTY));
      return;
    }
    TrackedPosition requested;
    try {
      requested = TrackedPosition.decode(after);
      if (requested.position().isOfReplica() != end.position().isOfReplica()) {
        throw new MalformedException("it belongs to a table with another strategy");
      }
    } catch (MalformedException e) {
      callback.accept(
          Result.Refused.of(Result.Reason.BAD_REQUEST, "invalid position: " + e.getMessage()));
      return;
    }
    if (requested.position().origin() != end.position().origin() || requested.isWithinRead()) {
      then.accept(requested.position());
      return;
    }
    verify(
        requested,
        isSameHistory -> {
          if (isSameHistory) {
            then.accept(afterWitness(requested));
          } else {
            callback.accept(TrackedChanges.of(State.DIVERGED, end.encode()));
          }
        });
  }

  /// Returns the log position from which an incremental backup resumes reading changed keys. It can
  /// be earlier than the requested one.
  ///
  /// Besides its position, the backup remembers an earlier change (the witness). If the replica has
  /// a different change there, its disk was rolled back. A rollback to exactly that change goes
  /// undetected, and may have put new changes between it and the requested position. Reading
  /// therefore resumes right after the witness.
  private PartitionPosition afterWitness(TrackedPosition requested) {
    PartitionPosition position = requested.position();
    long verified = Math.max(requested.witnessIndex(), from.getAsLong());
    return verified < position.index()
        ? new PartitionPosition(verified, 0, position.origin(), position.seen())
        : position;
  }

  private void verify(TrackedPosition requested, Consumer<Boolean> isSameHistory) {
    long witness = requested.witnessIndex();
    long reached = end.position().index();
    if (requested.position().index() > reached) {
      isSameHistory.accept(false);
    } else if (witness == 0) {
      // The position names no change to check, so compare when tracking started. After a disk
      // rollback, another table can have the same ID.
      isSameHistory.accept(requested.witnessMillis() == feed.trackedMillis());
    } else if (witness <= from.getAsLong()) {
      isSameHistory.accept(true);
    } else if (witness > reached) {
      // The change to check comes from a batch that had not been written to the store yet.
      isSameHistory.accept(witness <= end.witnessIndex());
    } else {
      records.accept(
          feed.firstFrom(witness),
          page -> {
            Store.Entry found = page.entries().isEmpty() ? null : page.entries().getFirst();
            isSameHistory.accept(
                witness <= from.getAsLong()
                    || (found != null
                        && StoreKeys.changeIndex(found.key()) == witness
                        && decode(found).time().millis() == requested.witnessMillis()));
          });
    }
  }

  private void read(PartitionPosition after, int countMax, int sizeMax, Consumer<Result> callback) {
    int count = Math.min(countMax, Limits.PAGE_COUNT_MAX);
    records.accept(
        feed.after(
            after, count, feed.recordsValues() ? sizeMax : KEY_RECORDS_BYTES_MAX.cap(sizeMax)),
        page -> {
          boolean isTrimmed = after.index() < from.getAsLong();
          callback.accept(
              isTrimmed ? TrackedChanges.of(State.GONE, end.encode()) : keys(page, count));
        });
  }

  /// Collects the changed keys from a page of change feed records. Stops after the record that
  /// brings the number of keys to `countMax`, or at the position that the feed had when this reader
  /// was created.
  private TrackedChanges keys(Store.Page page, int countMax) {
    SortedSet<Bytes> keys = new TreeSet<>();
    PartitionPosition last = null;
    for (Store.Entry entry : page.entries()) {
      long index = StoreKeys.changeIndex(entry.key());
      if (index > end.position().index()) {
        return TrackedChanges.ofKeys(State.END, keys, end.encode());
      }
      if (last != null && keys.size() >= countMax) {
        return TrackedChanges.ofKeys(State.MORE, keys, TrackedPosition.within(last).encode());
      }
      ChangeRecord record = decode(entry);
      record.changes().forEach(change -> keys.add(change.encodedKey()));
      last =
          new PartitionPosition(
              record.hasMore() ? index - 1 : index,
              record.hasMore() ? StoreKeys.changeNumber(entry.key()) + 1 : 0,
              end.position().origin(),
              requireNonNullElse(record.seen(), Frontier.EMPTY));
    }
    return page.next() == null || last == null
        ? TrackedChanges.ofKeys(State.END, keys, end.encode())
        : TrackedChanges.ofKeys(State.MORE, keys, TrackedPosition.within(last).encode());
  }

  private static ChangeRecord decode(Store.Entry entry) {
    try {
      return ChangeRecord.decode(entry.value());
    } catch (MalformedException e) {
      throw new IllegalStateException("a change in the store cannot be read", e);
    }
  }
}
