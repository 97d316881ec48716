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
  /// About as many records without values as are needed for one page of keys.
  private static final Limit KEY_RECORDS_BYTES_MAX =
      new Limit("replica.changed-keys-bytes", 128 << 10, 200, 2000);

  private final ChangeFeed feed;
  private final BiConsumer<Store.Range, Consumer<Store.Page>> records;
  private final TrackedPosition end;
  private final boolean isTracked;
  private LongSupplier from;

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

  /// Reads a page from a view of the feed, which retention does not affect.
  void ofView(Bytes after, int countMax, Consumer<Result> answer) {
    start(after, answer, position -> read(position, countMax, Limits.PAGE_SIZE_MAX, answer));
  }

  /// Reads a page from the store of a leaderless replica, also after a position of another replica.
  public void ofReplica(Store store, ReadChangedKeys asked, Consumer<Result> answer) {
    from = feed::keysFrom;
    Consumer<PartitionPosition> read =
        position -> read(position, asked.countMax(), asked.size(), answer);
    start(
        asked.after(),
        answer,
        there -> {
          PartitionPosition here = end.position();
          if (there.origin() == here.origin()) {
            read.accept(there);
          } else if (there.seen().reaches(here.seen())) {
            answer.accept(TrackedChanges.of(State.END, end.encode()));
          } else {
            PositionSearch.run(
                store,
                feed,
                feed.keysFrom(),
                there.seen(),
                index -> {
                  if (index == null) {
                    answer.accept(TrackedChanges.of(State.GONE, end.encode()));
                  } else {
                    read.accept(new PartitionPosition(index, 0, here.origin(), there.seen()));
                  }
                });
          }
        });
  }

  /// Continues if the position belongs to this replica's history, or to another replica.
  private void start(Bytes after, Consumer<Result> answer, Consumer<PartitionPosition> then) {
    if (!isTracked || after.isEmpty()) {
      answer.accept(
          isTracked
              ? TrackedChanges.of(State.GONE, end.encode())
              : TrackedChanges.of(State.UNTRACKED, Bytes.EMPTY));
      return;
    }
    TrackedPosition asked;
    try {
      asked = TrackedPosition.decode(after);
      if (asked.position().isOfReplica() != end.position().isOfReplica()) {
        throw new MalformedException("it belongs to a table with another strategy");
      }
    } catch (MalformedException e) {
      answer.accept(
          Result.Refused.of(Result.Reason.BAD_REQUEST, "invalid position: " + e.getMessage()));
      return;
    }
    if (asked.position().origin() != end.position().origin() || asked.isWithinRead()) {
      then.accept(asked.position());
      return;
    }
    verify(
        asked,
        isSameHistory -> {
          if (isSameHistory) {
            then.accept(afterWitness(asked));
          } else {
            answer.accept(TrackedChanges.of(State.DIVERGED, end.encode()));
          }
        });
  }

  /// Returns the position from which to resume. The feed had no change between the requested
  /// position and its witness, but may have some after a rollback to the witness.
  private PartitionPosition afterWitness(TrackedPosition asked) {
    PartitionPosition position = asked.position();
    long verified = Math.max(asked.witnessIndex(), from.getAsLong());
    return verified < position.index()
        ? new PartitionPosition(verified, 0, position.origin(), position.seen())
        : position;
  }

  private void verify(TrackedPosition asked, Consumer<Boolean> isSameHistory) {
    long witness = asked.witnessIndex();
    long reached = end.position().index();
    if (asked.position().index() > reached) {
      isSameHistory.accept(false);
    } else if (witness == 0) {
      // After a rollback, another table can have the same id.
      isSameHistory.accept(asked.witnessMillis() == feed.trackedMillis());
    } else if (witness <= from.getAsLong()) {
      isSameHistory.accept(true);
    } else if (witness > reached) {
      // It was taken from a batch that had not been written to the store yet.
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
                        && decode(found).time().millis() == asked.witnessMillis()));
          });
    }
  }

  private void read(PartitionPosition after, int countMax, int sizeMax, Consumer<Result> answer) {
    int count = Math.min(countMax, Limits.PAGE_COUNT_MAX);
    records.accept(
        feed.after(after, count, feed.isKept() ? sizeMax : KEY_RECORDS_BYTES_MAX.cap(sizeMax)),
        page -> {
          boolean isGone = after.index() < from.getAsLong();
          answer.accept(isGone ? TrackedChanges.of(State.GONE, end.encode()) : keys(page, count));
        });
  }

  /// Ends the page after the record that reaches `countMax` keys.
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
