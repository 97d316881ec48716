package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.TableState;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads a table's change feed from all its partitions concurrently. Changes are ordered within a
/// partition, and interleaved across partitions as they arrive. Used only on the client's event
/// loop.
///
/// Only one page of each partition is read ahead, so a slow reader holds no resources on the nodes.
/// While a partition is unreachable, the others continue, and it resumes when it recovers.
///
/// If a migration replaces the table, all its partitions are read to their end before those of the
/// successor, which preserves the order of each key's changes.
public final class ChangeReader {
  /// How long a node waits for a change. A longer wait would make it appear unresponsive.
  private static final int WAIT_MILLIS = 500;

  /// How long before the reader's deadline a node reports that it has no changes.
  private static final int ANSWER_MILLIS = 50;

  private static final long TIMEOUT_NANOS = 5_000_000_000L;
  private static final long PAUSE_NANOS = 100_000_000L;

  /// How long available changes are held back for the partitions that have not responded yet; see
  /// [#nextOrNone].
  private static final long GATHER_NANOS = 1_000_000_000L;

  private final BiConsumer<Call, Consumer<Reply>> client;
  private final Loop loop;
  private final Clock clock;
  private final String name;

  /// The index of the only partition to read; -1 for all.
  private final int only;

  private final FeedSuccessorSearch search;
  private final FollowedPartitions sources = new FollowedPartitions();
  private @Nullable Table table;

  private ChangePosition begin;
  private ChangePosition position;

  private @Nullable Consumer<Reply> reader;
  private Loop.@Nullable Timer timer;
  private @Nullable Reply failure;
  private boolean isOpening;

  private boolean hasAnswered;

  /// Whether the table had no partitions, and thus no items, when it was last checked.
  private boolean isUncut;

  /// Whether the current request waits for new changes until `untilNanos`. If false, it returns
  /// only the changes that already exist.
  private boolean isPatient;

  private long untilNanos;
  private long timeoutNanos = TIMEOUT_NANOS;

  /// Whether the current request is a [#nextOrNone], whose empty page must prove that no partition
  /// has more changes.
  private boolean isExact;

  /// Whether available changes are being held back until the other partitions respond or `timer`
  /// fires.
  private boolean isGathering;

  private boolean isClosed;
  private int pageSizeMax = ChangePage.SIZE_MAX;
  private FeedConfirmationPolicy confirmation = FeedConfirmationPolicy.EVERY_POLL;

  /// @param client submits calls to the core
  /// @param only the zero-based index of the only partition to read; -1 for all
  public ChangeReader(
      BiConsumer<Call, Consumer<Reply>> client,
      Loop loop,
      Clock clock,
      String name,
      ChangePosition from,
      int only) {
    this.client = client;
    this.loop = loop;
    this.clock = clock;
    this.name = name;
    this.begin = from;
    this.position = from;
    this.only = only;
    this.search = new FeedSuccessorSearch(client, name, only);
  }

  /// Delivers the next changes as a [Reply.Changes] as soon as there are any. The reply is empty if
  /// the wait expires and the partitions confirm that they have no changes, or if a partition has
  /// failed. Only one request may be outstanding.
  ///
  /// @param waitNanos how long to wait; 0 to wait only until all partitions were queried
  public void next(long waitNanos, Consumer<Reply> done) {
    isExact = false;
    begin(waitNanos, done);
  }

  /// Like [#next], for a caller that treats an empty page as the end, or opens a new reader at its
  /// position. A page is empty only if every partition has reported its start and that it has no
  /// more changes. Otherwise the call fails as unavailable after five seconds.
  ///
  /// A page is returned only after every partition has responded, or a second has passed. Otherwise
  /// a caller that opens a reader for each page would only ever see the fastest partitions.
  public void nextOrNone(long waitNanos, Consumer<Reply> done) {
    isExact = true;
    begin(waitNanos, done);
  }

  private void begin(long waitNanos, Consumer<Reply> done) {
    cancelTimer();
    reader = done;
    isPatient = waitNanos > 0;
    isGathering = false;
    if (!isReplaced()) {
      sources.wake();
    }
    untilNanos = clock.monotonicNanos() + (isPatient ? waitNanos : timeoutNanos);
    timer = loop.schedule(untilNanos, this::timeIsUp);
    if (table != null || failure != null) {
      proceed();
    } else if (!isOpening) {
      isOpening = true;
      open();
    }
  }

  private void timeIsUp() {
    // Keep waiting for the partitions to confirm that they have no changes. Each of those requests
    // ends with a response or a failure, however distant the replicas are.
    boolean isConfirming =
        confirmation == FeedConfirmationPolicy.EVERY_POLL
            && (isPatient
                ? isBegun() || isUncut
                : table != null || !(isUncut || search.hasFailed()))
            && sources.trouble().isEmpty()
            && clock.monotonicNanos() - untilNanos < 6 * TIMEOUT_NANOS;
    if (isGathering && isBegun() && sources.havePages()) {
      isExact = false;
      proceed();
    } else if (hasNone()
        || !(isExact || isConfirming)
        || Defect.ANSWER_BEFORE_ALL_HAVE_BEGUN.isPlanted()) {
      answer(List.of());
    } else if (isPatient || isConfirming) {
      long nanos = isPatient && (isExact || isUncut) ? timeoutNanos : PAUSE_NANOS;
      isPatient = false;
      timer = loop.schedule(clock.monotonicNanos() + nanos, this::timeIsUp);
      proceed();
    } else {
      end(ChangeErrors.unresponsive(name, sources.trouble()));
    }
  }

  private boolean hasNone() {
    return table != null && sources.haveNone() && (!needsConfirmation() || sources.areConfirmed());
  }

  /// Returns whether a replica's empty page must be confirmed by the leader or a quorum before it
  /// counts as the end of the feed. A leaderless table that a migration has replaced needs no
  /// confirmation, because each of its replicas had every write at the cutover.
  private boolean needsConfirmation() {
    return (table != null && isReplaced())
        ? table.spec().strategy().ordersWrites()
        : confirmation == FeedConfirmationPolicy.EVERY_POLL;
  }

  private boolean isReplaced() {
    return table != null && TableState.of(table).isReplaced();
  }

  /// Sets the time that is added to the timeout for the distance between the nodes.
  public void extendTimeout(long nanos) {
    timeoutNanos = TIMEOUT_NANOS + nanos;
  }

  public void setConfirmation(FeedConfirmationPolicy when) {
    confirmation = when;
    search.acceptTemporaryFeed(when == FeedConfirmationPolicy.NEVER);
  }

  /// Returns whether each partition has reported the reader's starting position in it. Until then,
  /// no complete table-wide position can be returned.
  private boolean isBegun() {
    return table != null && sources.haveBegun();
  }

  /// Sets the size of a returned page, so that the simulator reaches it with little data.
  public void limitPages(int sizeMax) {
    pageSizeMax = sizeMax;
  }

  public void close() {
    isClosed = true;
    reader = null;
    cancelTimer();
  }

  private void open() {
    search.find(
        position,
        reply -> {
          switch (reply) {
            case Reply.TableIs(Table found) when found.isCut() -> {
              isUncut = false;
              read(found);
            }
            case Reply.TableIs(Table found) -> awaitCut(found);
            case Reply.ChangesGone gone -> fail(gone);
            default -> later(reply, this::open);
          }
        });
  }

  /// Waits for a range table that has no partitions yet to be split. It has no items, so reading
  /// "from now" equals reading "from the start".
  private void awaitCut(Table found) {
    begin = ChangePosition.of(found.id());
    position = begin;
    isUncut = true;
    if (isPatient || reader == null) {
      pause(this::open);
      return;
    }
    long poll = untilNanos;
    search.confirmUnsplit(
        isUnsplit -> {
          if (isUnsplit && poll == untilNanos) {
            end(new Reply.Changes(List.of(), begin, ""));
          }
          pause(this::open);
        });
  }

  private void read(Table found) {
    table = found;
    List<PartitionDescriptor> partitions = found.partitions();
    if (only >= partitions.size()) {
      fail(ChangeErrors.noSuchPartition(name, only, partitions.size()));
      return;
    }
    sources.add(found, only < 0 ? partitions : List.of(partitions.get(only)), begin, position);
    if (position.kind() != ChangePosition.Kind.OF_TABLE) {
      position = ChangePosition.of(found.id());
    } else if (only >= 0) {
      position = position.of(partitions.get(only).id());
    }
    position = search.marked(position);
    proceed();
  }

  /// Delivers a page if one is ready, and requests the pages that are missing.
  private void proceed() {
    if (isClosed) {
      return;
    }
    if (failure != null) {
      end(failure);
      return;
    }
    if (sources.areRestored()) {
      fail(ChangeErrors.restored(name, position));
      return;
    }
    if (reader != null && isBegun()) {
      takePages();
    }
    TableId next = table != null && isReplaced() ? TableState.of(table).successor() : null;
    if (next != null && reader != null && hasNone()) {
      continueIn(next);
      return;
    }
    if (!isPatient && reader != null && hasNone()) {
      answer(List.of());
      return;
    }
    boolean isEnding = reader != null && (!isPatient || isReplaced()) && sources.haveNone();
    boolean isPeriodic =
        confirmation != FeedConfirmationPolicy.NEVER && !isReplaced() && reader != null;
    for (FollowedPartition source : sources.all()) {
      boolean confirms =
          (isEnding && needsConfirmation() && !source.confirmation.isConfirmed())
              || (isPeriodic && source.confirmation.isDue(source, clock.monotonicNanos()));
      boolean isWanted = confirms || !source.isIdle || waitMillis() > 0;
      if (!source.isAsking && source.page.isEmpty() && isWanted && sources.contains(source)) {
        ask(source, confirms);
      }
    }
  }

  /// Switches to the feed of a migration's target table, after the feed of the replaced table has
  /// been read to its end.
  private void continueIn(TableId next) {
    ChangePosition start = ChangePosition.of(next);
    if (only >= 0) {
      fail(ChangeErrors.repartitioned(name, only, start));
      return;
    }
    search.continueInSuccessor();
    openAt(start);
  }

  private void takePages() {
    if (table == null || !sources.havePages()) {
      return;
    }
    if (isExact && !sources.haveResponded()) {
      if (!isGathering) {
        isGathering = true;
        cancelTimer();
        timer = loop.schedule(clock.monotonicNanos() + GATHER_NANOS, this::timeIsUp);
      }
      return;
    }
    ChangePage page = new ChangePage(table.spec().partitionBy(), position, pageSizeMax);
    try {
      sources.fill(page);
    } catch (MalformedException e) {
      fail(ChangeErrors.received("an invalid change: " + e.getMessage()));
      return;
    }
    position = page.position();
    answer(page.changes());
  }

  private void ask(FollowedPartition source, boolean confirms) {
    source.isAsking = true;
    // The page is held until every partition has responded, so a partition's first request must not
    // wait at the node for a change.
    int wait = isExact && !source.isIdle ? 0 : waitMillis();
    wait = source.confirmation.request(source, confirms) ? ConfirmedRead.WAIT : wait;
    var done = search.detectingUndo((reply, isUndone) -> answered(source, reply, isUndone));
    client.accept(request(source, source.after(), sources.pageSizeMax(), wait), done);
  }

  private Call request(FollowedPartition source, Bytes after, int sizeMax, int waitMillis) {
    String of = table == null ? name : table.name();
    return new Call.ReadChanges(of, source.id, after, sizeMax, waitMillis, TIMEOUT_NANOS);
  }

  /// Returns how long a node may wait for a change without delaying the reader.
  private int waitMillis() {
    long left = (untilNanos - clock.monotonicNanos()) / 1_000_000;
    return isPatient ? Math.clamp(left - ANSWER_MILLIS, 0, WAIT_MILLIS) : 0;
  }

  private void answered(FollowedPartition source, Reply reply, boolean isUndone) {
    if (isClosed || !sources.contains(source)) {
      return;
    }
    if (isUndone) {
      openAt(isBegun() ? position : begin);
      return;
    }
    if (!(reply instanceof Reply.PartitionChanges page)) {
      source.trouble = reply instanceof Reply.Failed(Failure why) ? why.message() : "";
      source.confirmation.failed(source);
      later(reply, () -> askAgain(source));
      return;
    }
    if (source.isReplaced()) {
      RestoredFeedPosition.search(
          (after, done) -> client.accept(request(source, after, 1, 0), done),
          page.next(),
          source.readMillis(),
          start -> {
            source.resumeAt(start);
            position = position.with(source.id, start, null);
            proceed();
          });
      return;
    }
    boolean isLost = page.isGone() && !source.isUnproven();
    if (isLost && !page.doubt().isEmpty()) {
      // An unreachable replica may retain the changes, so wait until it is declared lost.
      source.trouble = page.doubt();
      pause(() -> askAgain(source));
      return;
    }
    source.isAsking = false;
    source.trouble = "";
    if (isLost) {
      fail(ChangeErrors.expired(name, position.with(source.id, page.next(), null)));
      return;
    }
    try {
      boolean wasOpening = source.isOpening();
      source.take(page);
      source.confirmation.succeeded(source, wasOpening, clock.monotonicNanos());
    } catch (MalformedException e) {
      fail(ChangeErrors.received("an invalid change: " + e.getMessage()));
      return;
    }
    if (source.isLagging()) {
      source.isAsking = true;
      pause(() -> askAgain(source));
      return;
    }
    if (!source.isReplaced() && (source.page.isEmpty() || Defect.SKIP_READ_AHEAD.isPlanted())) {
      position = source.in(position);
    }
    proceed();
  }

  private void askAgain(FollowedPartition source) {
    source.isAsking = false;
    proceed();
  }

  /// Retries after a transient failure, and ends the feed after a permanent one.
  private void later(Reply reply, Runnable again) {
    if (FeedSuccessorSearch.isTransient(reply)) {
      pause(again);
    } else if (reply instanceof Reply.Failed && !search.isNewest() && !hasAnswered) {
      // The table may have been replaced, or its change feed enabled, since it was cached.
      openAt(begin);
    } else if (reply instanceof Reply.Failed failed && table != null) {
      findOther(table, failed);
    } else if (reply instanceof Reply.Failed) {
      fail(reply);
    } else {
      fail(ChangeErrors.received("an unexpected response: " + reply));
    }
  }

  /// Reopens the feed if a migration has replaced the table that was being read, which continues
  /// under another name. Otherwise ends the feed with an error.
  private void findOther(Table of, Reply.Failed failed) {
    search.findAgain(
        of,
        failed,
        this::pause,
        reply -> {
          if (isClosed || !of.equals(table)) {
            return;
          }
          if (reply instanceof Reply.TableIs) {
            openAt(isBegun() ? position : begin);
          } else {
            fail(reply);
          }
        });
  }

  /// Reopens the feed at a position, in the table that the catalog leader has for it.
  private void openAt(ChangePosition from) {
    sources.clear();
    table = null;
    begin = from;
    position = from;
    search.askLeader();
    open();
  }

  private void pause(Runnable again) {
    Runnable unlessClosed =
        () -> {
          if (!isClosed) {
            again.run();
          }
        };
    Loop.Timer unused = loop.schedule(clock.monotonicNanos() + PAUSE_NANOS, unlessClosed);
  }

  private void fail(Reply failed) {
    failure = failed;
    end(failed);
  }

  private void answer(List<TableChange> changes) {
    hasAnswered |= isBegun();
    String trouble = sources.trouble();
    boolean isEmpty = isUncut && confirmation == FeedConfirmationPolicy.NEVER;
    if (changes.isEmpty() && trouble.isEmpty() && !isEmpty && !hasNone()) {
      trouble = "a partition has not responded yet";
    }
    end(new Reply.Changes(changes, isBegun() ? position : begin, trouble));
  }

  private void end(Reply reply) {
    Consumer<Reply> done = reader;
    reader = null;
    cancelTimer();
    if (done != null) {
      done.accept(reply);
    }
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
