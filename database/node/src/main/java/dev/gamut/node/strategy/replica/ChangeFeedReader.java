package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.io.Loop;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionPosition;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.FeedEndRequest;
import dev.gamut.wire.Operation.ReadChanges;
import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Serves a partition's change feed from this replica's applied state. A consumer that has read all
/// changes waits for the next one, up to the timeout that it specifies.
public final class ChangeFeedReader {
  private static final long MILLI = 1_000_000L;

  /// The size to which a change record is shortened before it is sent. It leaves space for
  /// positions and versions within 4 MiB, the limit of a frame and the default limit of a gRPC
  /// message. Only a record that has both the old and the new siblings of a key can be larger.
  private static final int RECORD_SIZE_MAX = (4 << 20) - (32 << 10);

  private static final Result FEED_STARTING =
      Result.Refused.forNow(Result.Reason.RECOVERING, "the partition's change feed is starting");

  private static final RarePath SHORT_PAGE = new RarePath("replica.short-feed-page");
  private static final RarePath EARLY_TIMEOUT = new RarePath("replica.early-feed-timeout");

  private final ReplicaHost host;
  private final ChangeFeed feed;
  private final FeedProgress progress;
  private List<Waiting> waiting = new ArrayList<>();
  private Loop.@Nullable Timer timer;
  private long timerNanos;

  /// A consumer's request for changes that has no response yet. Its `position` refers to this
  /// replica's log, even if the consumer sent a position from another replica.
  private record Waiting(
      ReadChanges request,
      PartitionPosition position,
      FeedFloor floor,
      long untilNanos,
      Consumer<Result> callback) {
    /// Returns the log index up to which the consumer has read all changes.
    long after() {
      return position.index();
    }
  }

  /// How far a replica's change feed has been written to the store.
  public interface FeedProgress {
    /// Returns the last applied log index.
    long index();

    /// Returns the origin of the leaderless replica whose own log this feed follows; 0 if all
    /// replicas of the partition share one log.
    default long origin() {
      return 0;
    }

    /// Returns the writes that this leaderless replica has seen; empty for an ordered partition.
    default Frontier seen() {
      return Frontier.EMPTY;
    }

    /// Returns the progress of a change feed whose replicas all share one log. It consists only of
    /// the last applied log index, which `index` supplies.
    static FeedProgress ofLog(LongSupplier index) {
      return index::getAsLong;
    }

    /// Returns the feed position at which a consumer has read the changes of all applied log
    /// entries.
    default PartitionPosition position() {
      return new PartitionPosition(index(), 0, origin(), seen());
    }
  }

  public ChangeFeedReader(ReplicaHost host, ChangeFeed feed, FeedProgress progress) {
    this.host = host;
    this.feed = feed;
    this.progress = progress;
  }

  /// Reads a page of changes.
  ///
  /// @param deadlineNanos the request's deadline
  public void read(ReadChanges request, long deadlineNanos, Consumer<Result> callback) {
    // The feed's in-memory state includes the batch that is being applied. A returned position must
    // not be ahead of the store, or a consumer would find a write neither in the table nor in the
    // changes after that position.
    if (!feed.recordsValues() || feed.from() > progress.index()) {
      callback.accept(FEED_STARTING);
    } else if (request.after().equals(ReadChanges.FROM_START)) {
      // If this replica's feed started late, the consumer must get older changes from another.
      answerWithStart(callback, feed.hasShortHistory());
    } else if (request.after().equals(ReadChanges.FROM_NOW)) {
      // Omit trailing entries without changes: a consumer would wait in vain to reach them.
      long index = Math.clamp(feed.last(), feed.from(), progress.index());
      PartitionPosition end = at(index, 0, progress.seen());
      Frontier seen = progress.seen();
      Bytes next =
          request.equals(FeedEndRequest.REQUEST)
              ? end.encode(seen)
              : FeedFloor.NONE.encode(end, seen);
      callback.accept(emptyPage(next, false));
    } else if (request.after().equals(ReadChanges.FROM_FIRST) && feed.hasBackfill()) {
      answerWithStart(callback, true);
    } else {
      readAfter(request, deadlineNanos, callback);
    }
  }

  private void readAfter(ReadChanges request, long deadlineNanos, Consumer<Result> callback) {
    PartitionPosition position;
    FeedFloor floor;
    try {
      position =
          request.after().equals(ReadChanges.FROM_FIRST)
              ? at(feed.begin(), 0, Frontier.EMPTY)
              : PartitionPosition.read(request.after());
      if (position.isOfReplica() != (progress.origin() != 0)) {
        throw new MalformedException("it belongs to a table with another strategy");
      }
      floor = floor(request.after(), position);
    } catch (MalformedException e) {
      callback.accept(
          Result.Refused.of(
              Result.Reason.BAD_REQUEST, "invalid position for this partition: " + e.getMessage()));
      return;
    }
    long now = host.monotonicNanos();
    // Leave time for an empty response to arrive before the deadline.
    long waitNanos = Math.min(request.waitMillis() * MILLI, (deadlineNanos - now) / 2);
    Waiting reader = new Waiting(request, position, floor, now + waitNanos, callback);
    if (position.origin() == progress.origin() || Defect.TRUST_POSITION_OF_ANOTHER.isPlanted()) {
      read(reader);
    } else {
      translateAndRead(reader);
    }
  }

  private FeedFloor floor(Bytes after, PartitionPosition position) throws MalformedException {
    if (!position.isOfReplica() || after.equals(ReadChanges.FROM_FIRST)) {
      return FeedFloor.NONE;
    }
    FeedFloor floor = FeedFloor.of(after);
    if (position.origin() != progress.origin()) {
      return new FeedFloor(floor.dots(), host.wallMillis());
    }
    // If the consumer's floor includes lost writes, no replica ever reaches it. Drop it after twice
    // the retention period, when the older changes that it guards against have expired.
    boolean isExpired = (host.wallMillis() - floor.failoverMillis()) / 2 > feed.retentionMillis();
    return isExpired ? FeedFloor.NONE : floor;
  }

  /// Reads changes for a consumer whose position comes from another replica's feed. The position is
  /// first translated to one in this replica's log.
  private void translateAndRead(Waiting reader) {
    PartitionPosition all = progress.position();
    PartitionPosition foreign = reader.position();
    Consumer<@Nullable Long> found =
        index -> {
          if (index == null) {
            answerChangesGone(reader);
          } else {
            PartitionPosition local = at(index, 0, foreign.seen());
            read(
                new Waiting(
                    reader.request(),
                    local,
                    reader.floor(),
                    reader.untilNanos(),
                    reader.callback()));
          }
        };
    Frontier since =
        foreign.origin() == PartitionPosition.ANY_BACKFILL ? feed.backfillSince() : null;
    if (since != null && foreign.seen().reaches(since)) {
      found.accept(feed.hasBackfill() ? 0 : feed.from());
    } else if (foreign.seen().isEmpty() && feed.begin() >= feed.from()) {
      // The consumer has seen no write, so start at the beginning: the changes that a migration
      // added to the feed have no dots to search by.
      found.accept(feed.begin());
    } else if (foreign.seen().reaches(progress.seen())) {
      found.accept(Math.max(all.index(), feed.from()));
    } else {
      FeedPositionSearch.run(host.store(), feed, feed.start(), foreign.seen(), found);
    }
  }

  private PartitionPosition at(long index, int records, Frontier seen) {
    return new PartitionPosition(index, records, progress.origin(), seen);
  }

  private static Result emptyPage(Bytes position, boolean isTruncated) {
    return new Result.ChangesResult(List.of(), position, isTruncated);
  }

  private void answerChangesGone(Waiting reader) {
    answerWithStart(reader.callback(), true);
  }

  private void answerWithStart(Consumer<Result> callback, boolean isTruncated) {
    if (feed.start() > progress.index()) {
      callback.accept(FEED_STARTING);
    } else {
      long from = feed.hasBackfill() ? 0 : feed.start();
      seenAfter(
          from,
          seen ->
              callback.accept(
                  emptyPage(FeedFloor.NONE.encode(at(from, 0, seen), seen), isTruncated)));
    }
  }

  /// Finds the set of writes that this leaderless replica had seen just after log entry `index`.
  /// That set is stored with the next change, or is the replica's current one if no change follows.
  /// It becomes part of the consumer's position, so that another replica can find where the
  /// consumer resumes.
  private void seenAfter(long index, Consumer<Frontier> found) {
    Frontier seen = progress.seen();
    if (progress.origin() == 0) {
      found.accept(seen);
      return;
    }
    host.store()
        .scan(
            feed.firstFrom(index + 1),
            page ->
                found.accept(
                    page.entries().isEmpty()
                        ? seen
                        : FeedPositionSearch.seen(page.entries().getFirst())));
  }

  private boolean isTrimmed(long index) {
    return index < feed.from() && !feed.hasBackfill();
  }

  private void read(Waiting reader) {
    long after = reader.after();
    if (isTrimmed(after)) {
      answerChangesGone(reader);
      return;
    }
    PartitionPosition reached = progress.position();
    if (Math.min(feed.last(), reached.index()) <= after) {
      awaitChanges(reader, reached);
      return;
    }
    ReadChanges request = reader.request();
    Frontier applied = progress.seen();
    host.store()
        .scan(
            feed.after(
                reader.position(),
                Math.min(request.countMax(), host.limits().page(Limits.PAGE_COUNT_MAX)),
                SHORT_PAGE.isTaken() ? 1 : Math.min(request.sizeMax(), Limits.PAGE_SIZE_MAX)),
            page -> {
              // Retention may have deleted records during the scan.
              if (isTrimmed(after)) {
                read(reader);
              } else {
                answer(reader, page, reached, applied);
              }
            });
  }

  private void answer(
      Waiting reader, Store.Page page, PartitionPosition reached, Frontier applied) {
    List<Store.Entry> entries = page.entries();
    long last = entries.isEmpty() ? reader.after() : StoreKeys.changeIndex(entries.getLast().key());
    // The page may or may not contain changes that were applied during the scan.
    if (page.next() == null && last <= reached.index()) {
      reader.callback().accept(result(reader, entries, reached, applied));
    } else {
      seenAfter(
          last,
          later -> {
            if (isTrimmed(last)) {
              answerChangesGone(reader);
            } else {
              reader.callback().accept(result(reader, entries, null, later));
            }
          });
    }
  }

  /// Builds a page of changes from feed records, each with the position at which to resume after
  /// it.
  ///
  /// @param end the end of the feed; null unless the entries reach it
  /// @param applied the writes that the replica had seen after the last of the entries
  private Result result(
      Waiting reader,
      List<Store.Entry> entries,
      @Nullable PartitionPosition end,
      Frontier applied) {
    FeedFloor floor = reader.floor();
    ArrayDeque<Result.EncodedChange> records = new ArrayDeque<>();
    // After a change, the consumer has everything that the replica had seen before the next one.
    Frontier after = applied;
    for (Store.Entry entry : entries.reversed()) {
      Frontier before = FeedPositionSearch.seen(entry);
      PartitionPosition resumeAt =
          positionAfter(entry, ChangeRecord.hasMore(entry.value()) ? before : after);
      // Changes that come from a migration or a replica rebuild record no frontier, so use the
      // current one.
      Frontier highest = after.isEmpty() ? progress.seen() : after;
      records.addFirst(new Result.EncodedChange(floor.encode(resumeAt, highest), sendable(entry)));
      after = StoreKeys.changeNumber(entry.key()) == 0 ? before : after;
    }
    Bytes next =
        end == null && !records.isEmpty()
            ? records.getLast().position()
            : floor.encode(end == null ? reader.position() : end, applied);
    return new Result.ChangesResult(List.copyOf(records), next, false);
  }

  private static Bytes sendable(Store.Entry entry) {
    try {
      return ChangeRecord.shortened(entry.value(), RECORD_SIZE_MAX);
    } catch (MalformedException e) {
      throw new IllegalStateException("a change in the store cannot be read", e);
    }
  }

  private PartitionPosition positionAfter(Store.Entry entry, Frontier seen) {
    long index = StoreKeys.changeIndex(entry.key());
    return ChangeRecord.hasMore(entry.value())
        ? at(index - 1, StoreKeys.changeNumber(entry.key()) + 1, seen)
        : at(index, 0, seen);
  }

  private void awaitChanges(Waiting reader, PartitionPosition reached) {
    if (host.monotonicNanos() >= reader.untilNanos() || EARLY_TIMEOUT.isTaken()) {
      boolean isBehind = reached.index() < reader.position().lastRead();
      Bytes next = reader.floor().encode(isBehind ? reader.position() : reached, progress.seen());
      reader.callback().accept(emptyPage(next, false));
      return;
    }
    waiting.add(reader);
    if (timer == null || reader.untilNanos() < timerNanos) {
      schedule(reader.untilNanos());
    }
  }

  private void schedule(long atNanos) {
    if (timer != null) {
      timer.cancel();
    }
    timerNanos = atNanos;
    timer = host.loop().schedule(atNanos, this::onTimeout);
  }

  private void onTimeout() {
    timer = null;
    retryWaiting();
  }

  boolean isAwaited() {
    return !waiting.isEmpty();
  }

  /// Wakes the waiting consumers if new changes are in the store.
  public void applied() {
    if (!waiting.isEmpty()) {
      long last = feed.last();
      if (waiting.stream().anyMatch(reader -> reader.after() < last)) {
        retryWaiting();
      }
    }
  }

  private void retryWaiting() {
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    all.forEach(this::read);
  }

  public void close() {
    if (timer != null) {
      timer.cancel();
    }
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    all.forEach(
        reader ->
            reader
                .callback()
                .accept(Result.Refused.of(Result.Reason.DRAINING, "the replica is stopping")));
  }
}
