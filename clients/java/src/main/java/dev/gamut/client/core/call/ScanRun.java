package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PartitionRoute;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects one page of a scan. It reads partitions sequentially or several at a time, and takes
/// their items in ascending or descending key order until the page is full or the range is
/// exhausted.
///
/// A step covers the part of the range that was in one partition when the step was planned. The
/// catalog can change concurrently, so a step continues from the end of the partition that actually
/// responded. A partition that was split or merged is thus read completely and only once.
final class ScanRun {
  /// The minimum number of rows that a scan requests at a time if a migration has changed the
  /// table's key order during the scan. The scan then reads rows that earlier pages have returned,
  /// and skips them, so it must read more rows than fit on a page.
  private static final int FILTERED_COUNT_MIN = 1_000;

  private static final Limit SLOW_PAGE_NANOS =
      new Limit("client.scan-slow-nanos", 1_000_000_000, 0, 2_000_000);

  /// A page with a [PageBudget] ends after this many responses that did not reach the end of their
  /// partition. Each response covers a bounded number of items.
  private static final Limit FILTERED_READS_MAX = new Limit("client.scan-filtered-reads", 50, 1, 4);

  /// The minimum number of items that a quorum scan with a filter requests from each replica.
  private static final Limit QUORUM_FILTERED_COUNT_MIN =
      new Limit("client.scan-quorum-filtered-rows", 500, 1, 4);

  private static final int WIDTH_MAX = 32;
  private static final RarePath SHORT_READ = new RarePath("client.scan-short-read");

  private final OperationDispatcher dispatcher;
  private final ScanPlan plan;
  private final Selection selection;
  private final ReadTerms terms;
  private final RequestShape stated;
  private final long startNanos;
  private final long deadlineNanos;
  private final PageBudget budget;
  private final Consumer<Reply> done;
  private final List<PartitionId> without;
  private final boolean keysOnly;
  private final ArrayDeque<Step> steps = new ArrayDeque<>();
  private final List<Reply.Row> rows = new ArrayList<>();
  private final List<Runnable> sessionUpdates = new ArrayList<>();
  private int completedSteps;
  private int partialReads;
  private int countLeft;
  private long sizeLeft;
  private final int readers;
  private boolean isDone;
  private Bytes pageFrom = Bytes.EMPTY;
  private EmptyScanRanges searched = new EmptyScanRanges();

  private @Nullable ReorderedScanPage reordered;

  /// The position from which no `Step`, the read of one partition, has been created yet; null once
  /// the steps reach the end of the range.
  private @Nullable Bytes unplanned;

  /// The part of the scanned key range that lies in one partition, and the progress of reading it.
  private static final class Step {
    final Bytes start;

    /// The keys that remain to be read. An ascending scan raises `from`, and a descending one
    /// lowers `to`.
    Bytes from;

    @Nullable Bytes to;
    final List<Result.EncodedItem> items = new ArrayList<>();
    @Nullable PendingOperation inFlight;
    @Nullable QuorumPage quorum;
    @Nullable UntrackedPartition untracked;
    @Nullable Reply failure;
    boolean isComplete;

    Step(Bytes start, Bytes from, @Nullable Bytes to) {
      this.start = start;
      this.from = from;
      this.to = to;
    }

    /// Returns the first key that may have an item not yet on a page; null for the end of the
    /// table.
    @Nullable Bytes searchedTo() {
      return items.isEmpty() ? (isComplete ? to : from) : items.getFirst().encodedKey();
    }

    boolean isOpen() {
      return inFlight == null
          && quorum == null
          && untracked == null
          && failure == null
          && !isComplete;
    }
  }

  ScanRun(
      OperationDispatcher dispatcher,
      ScanPlan plan,
      Call.Scan scan,
      boolean keysOnly,
      ClientCore.CallContext context) {
    this.dispatcher = dispatcher;
    this.plan = plan;
    this.selection = plan.selection();
    this.terms = scan.terms();
    RequestShape.Kind kind =
        plan.needsKeyOrder() ? RequestShape.Kind.RANGE_SCAN : RequestShape.Kind.SCAN;
    this.stated = RequestShape.of(kind, RequestShape.Guard.NONE, terms.level(), terms.quorum());
    this.readers = QuorumPage.readers(plan.table().table(), scan.terms());
    this.startNanos = dispatcher.now();
    this.deadlineNanos = context.deadlineNanos();
    this.budget = PageBudget.of(selection, startNanos, deadlineNanos);
    this.done = context.done();
    this.without = scan.page().without();
    this.keysOnly = keysOnly;
    this.countLeft = scan.page().countMax();
    this.sizeLeft = scan.page().sizeMax();
  }

  /// Starts to read the page of the scan that begins at `position`.
  void start(ScanPlan.Position position) {
    pageFrom = position.next();
    searched = position.searched();
    if (!position.other().isEmpty()) {
      reordered = new ReorderedScanPage(plan, position, countLeft, sizeLeft);
      countLeft =
          reordered.keepsOrder() ? Limits.PAGE_COUNT_MAX : Math.max(countLeft, FILTERED_COUNT_MIN);
      sizeLeft = Limits.PAGE_SIZE_MAX;
    }
    unplanned = plan.isEmpty() ? null : pageFrom;
    proceed();
  }

  private void proceed() {
    while (steps.size() < width() && unplanned != null) {
      if (selection.isDescending()) {
        planBefore(unplanned);
      } else {
        plan(unplanned);
      }
    }
    if (steps.isEmpty()) {
      finish(null);
      return;
    }
    Step head = steps.getFirst();
    for (Step step : List.copyOf(steps)) {
      // A partition after the first is read ahead only until it has returned items, because more
      // may not fit on this page.
      if (step.isOpen() && (step == head || step.items.isEmpty())) {
        request(step);
      }
      if (isDone) {
        return;
      }
    }
  }

  /// Returns how many partitions to read concurrently. If the page is slow to fill, the number
  /// grows with the partitions already read, up to a limit. Otherwise a scan with few matches would
  /// take one sequential round trip for each partition.
  private int width() {
    boolean isSlow = SLOW_PAGE_NANOS.isExceededBy(dispatcher.now() - startNanos);
    return Math.max(plan.width(), isSlow ? Math.min(completedSteps, WIDTH_MAX) : 1);
  }

  private void plan(Bytes start) {
    PartitionDescriptor partition = plan.table().table().locate(start);
    Bytes to = ScanPlan.earlier(partition.to(), plan.to());
    boolean isLast = to == null || to.equals(plan.to());
    unplanned = isLast ? null : to;
    Bytes from = searched.nextUnread(start);
    if (from == null || (to != null && from.compareTo(to) >= 0)) {
      return;
    }
    if (!without.contains(partition.id())) {
      steps.add(new Step(start, from, to));
    }
  }

  /// Plans the next step of a descending scan, which reads the keys before `end`.
  private void planBefore(Bytes end) {
    List<PartitionDescriptor> all = plan.table().table().partitions();
    int index = end.isEmpty() ? all.size() - 1 : plan.table().table().indexOf(end);
    boolean isAtBoundary = !end.isEmpty() && all.get(index).from().equals(end);
    PartitionDescriptor partition = all.get(isAtBoundary ? index - 1 : index);
    boolean isLast = partition.from().compareTo(plan.from()) <= 0;
    Bytes from = isLast ? plan.from() : partition.from();
    unplanned = isLast ? null : from;
    if ((end.isEmpty() || from.compareTo(end) < 0) && !without.contains(partition.id())) {
      steps.add(new Step(from, from, end.isEmpty() ? null : end));
    }
  }

  /// Returns the position from which a step continues.
  private Bytes positionOf(Step step) {
    return selection.isDescending() ? requireNonNullElse(step.to, Bytes.EMPTY) : step.from;
  }

  private void request(Step step) {
    step.untracked = UntrackedPartition.find(plan.table(), step.from, terms);
    if (step.untracked == null) {
      read(step);
    } else {
      step.untracked.track(
          dispatcher,
          deadlineNanos,
          () -> unlessDone(() -> read(step)),
          reply -> unlessDone(() -> answered(step, reply)));
    }
  }

  /// Returns the next request of a step. A quorum returns whole items, matching or not, because an
  /// item is only known once the replicas' versions have been merged.
  private Operation.Scan operation(Step step) {
    boolean filtersHere = readers > 0 && selection.filter() != null;
    int count = filtersHere ? Math.max(countLeft, QUORUM_FILTERED_COUNT_MIN.getInt()) : countLeft;
    int size = SHORT_READ.isTaken() ? 1 : (int) sizeLeft;
    boolean omitsValues = keysOnly || (selection.isCount() && selection.filter() == null);
    Selection sent = readers > 0 ? selection.directionOnly() : selection;
    return new Operation.Scan(step.from, step.to, plan.filter(), count, size, omitsValues, sent);
  }

  private void read(Step step) {
    Operation.Scan scan = operation(step);
    PendingOperation.Where where =
        new PendingOperation.Where(
            plan.table().table().name(),
            plan.tableId(),
            plan.table().table().spec().partitionBy(),
            step.from);
    if (readers > 0) {
      QuorumPage page =
          new QuorumPage(
              dispatcher,
              plan,
              new QuorumPage.PageRead(scan, terms, deadlineNanos, stated),
              readers);
      step.quorum = page;
      page.start(reply -> dispatcher.steps().run(done, () -> answered(step, reply)));
      return;
    }
    // The receipt names the replica, which decides whether the epoch must be confirmed.
    ReadTerms sent =
        terms.intent() == RequestIntent.ALL_ACKNOWLEDGED
                && plan.table().table().spec().strategy().hasQuorums()
            ? new ReadTerms(
                terms.level(), true, terms.quorum(), terms.timeoutNanos(), terms.session())
            : terms;
    PendingOperation.Spec spec =
        new PendingOperation.Spec(scan, sent, deadlineNanos, where).statedAs(stated);
    PendingOperation pending =
        dispatcher.prepare(
            spec, reply -> dispatcher.steps().run(done, () -> checkEpoch(step, reply)));
    step.inFlight = pending;
    dispatcher.submit(pending);
  }

  /// Processes one replica's response to a scan. If the scan must see every acknowledged write and
  /// that replica is being moved, it first confirms that the partition's epoch is still current. A
  /// single replica has all writes of a table that writes to all replicas, but only while it
  /// belongs to the replica set.
  private void checkEpoch(Step step, Reply reply) {
    PartitionRoute by = step.inFlight == null ? null : step.inFlight.answeredBy;
    PartitionDescriptor partition = by == null ? null : by.descriptor();
    boolean readsAll =
        terms.intent() == RequestIntent.ALL_ACKNOWLEDGED && reply instanceof Reply.Part;
    EpochCheck epoch =
        readsAll && partition != null && partition.isLeaderless()
            ? new EpochCheck(dispatcher, partition)
            : null;
    NodeId server = step.inFlight == null ? null : step.inFlight.servedBy;
    if (epoch == null
        || epoch.replaced() == null
        || (server != null && !server.equals(epoch.replaced()))) {
      answered(step, reply);
      return;
    }
    epoch.confirm(
        false,
        deadlineNanos,
        () -> unlessDone(() -> answered(step, reply)),
        () -> unlessDone(() -> request(step)),
        failed -> unlessDone(() -> answered(step, failed)));
  }

  private void unlessDone(Runnable work) {
    if (!isDone) {
      dispatcher.steps().run(done, work);
    }
  }

  private void answered(Step step, Reply reply) {
    PartitionRoute by = step.inFlight == null ? null : step.inFlight.answeredBy;
    if (step.quorum != null && reply instanceof Reply.Part) {
      sessionUpdates.add(step.quorum.sessionUpdate());
    }
    step.inFlight = null;
    step.quorum = null;
    step.untracked = null;
    if (reply instanceof Reply.Part(Result.Page page)) {
      step.items.addAll(readers > 0 ? selected(page.items()) : page.items());
      partialReads += page.next() == null ? 0 : 1;
      if (selection.isDescending()) {
        retreat(step, page.next(), by == null ? null : by.descriptor());
      } else {
        advance(step, page, by == null ? null : by.descriptor());
      }
    } else {
      step.failure = reply;
    }
    if (!isDone) {
      take();
    }
  }

  private List<Result.EncodedItem> selected(List<Result.EncodedItem> merged) {
    if (selection.equals(selection.directionOnly())) {
      return merged;
    }
    List<Result.EncodedItem> selected = new ArrayList<>();
    for (Result.EncodedItem each : merged) {
      Item item = selection.apply(each.item());
      if (item != null) {
        selected.add(new Result.EncodedItem(each.encodedKey(), item));
      }
    }
    return selected;
  }

  private static void retreat(
      Step step, @Nullable Bytes next, @Nullable PartitionDescriptor partition) {
    Bytes end = partition == null ? null : partition.to();
    if (end != null && (step.to == null || end.compareTo(step.to) < 0)) {
      // The partition was split. Its upper part comes first, so the response is discarded.
      step.items.clear();
      step.from = end;
    } else if (next != null && next.compareTo(step.from) > 0) {
      step.to = next;
    } else if (step.from.equals(step.start)) {
      step.isComplete = true;
    } else {
      step.to = step.from;
      step.from = step.start;
    }
  }

  private static void advance(
      Step step, Result.Page page, @Nullable PartitionDescriptor partition) {
    Bytes end = ScanPlan.earlier(step.to, partition == null ? null : partition.to());
    Bytes next = page.next() != null ? page.next() : end;
    if (next == null || (step.to != null && next.compareTo(step.to) >= 0)) {
      step.isComplete = true;
    } else {
      step.from = next;
    }
  }

  /// Moves the buffered items to the page in key order, up to the first partition that has not been
  /// read completely. Then ends the page or reads more.
  private void take() {
    while (!steps.isEmpty()) {
      Step head = steps.getFirst();
      if (!takeItems(head)) {
        return;
      }
      if (isFull()) {
        finish(head.isComplete ? keyAfter(head) : positionOf(head));
        return;
      }
      if (head.failure != null) {
        fail(head, head.failure);
        return;
      }
      if (!head.isComplete && hasExaminedEnough() && !positionOf(head).equals(pageFrom)) {
        finish(positionOf(head));
        return;
      }
      if (!head.isComplete) {
        break;
      }
      steps.removeFirst();
      completedSteps++;
    }
    if (steps.isEmpty() && hasExaminedEnough()) {
      finish(unplanned);
    } else {
      proceed();
    }
  }

  /// Moves the items that were read from one partition to the page, and returns false if that has
  /// ended the page.
  private boolean takeItems(Step head) {
    for (Result.EncodedItem item : head.items) {
      if (isFull()) {
        finish(selection.positionAt(item.encodedKey()));
        return false;
      }
      if (!add(item)) {
        return false;
      }
    }
    head.items.clear();
    return true;
  }

  private boolean hasExaminedEnough() {
    return (budget.isLimited() && FILTERED_READS_MAX.isReachedBy(partialReads))
        || budget.isSpent(dispatcher.now());
  }

  private boolean isFull() {
    return countLeft <= 0 || sizeLeft <= 0;
  }

  /// Ends the page after a failure. Any progress is returned as a page, even an empty one, so that
  /// a range that takes longer than one call can be completed. If the failure persists, the next
  /// page reports it.
  private void fail(Step head, Reply failure) {
    boolean mayKeepOrder = reordered != null && reordered.keepsOrder() && !reordered.isSlow();
    if (mayKeepOrder || positionOf(head).equals(pageFrom)) {
      end(failure);
    } else {
      finish(positionOf(head));
    }
  }

  /// Returns the position after one partition's part of the scanned range, or null if the scan ends
  /// there.
  private @Nullable Bytes keyAfter(Step step) {
    if (selection.isDescending()) {
      return step.from.equals(plan.from()) ? null : step.from;
    }
    return step.to == null || step.to.equals(plan.to()) ? null : step.to;
  }

  private boolean add(Result.EncodedItem item) {
    try {
      Key key = Key.fromEncodedKey(plan.table().table().spec().partitionBy(), item.encodedKey());
      if (reordered != null) {
        if (!reordered.offer(item.encodedKey(), new Reply.Row(key, item.item()))) {
          finish(item.encodedKey());
        }
        return !isDone;
      }
      rows.add(new Reply.Row(key, item.item()));
    } catch (MalformedException e) {
      end(
          Reply.Failed.of(
              Failure.Reason.UNAVAILABLE, "a node sent an invalid key: " + e.getMessage()));
      return false;
    }
    countLeft--;
    sizeLeft -= item.encodedKey().length() + item.item().sizeBytes();
    return true;
  }

  private void finish(@Nullable Bytes next) {
    sessionUpdates.forEach(Runnable::run);
    if (reordered != null) {
      end(reordered.page(next));
      return;
    }
    end(new Reply.Page(rows, next == null ? null : plan.token(position(next))));
  }

  /// Returns the resume position, including the later key ranges that concurrent reads have found
  /// to be empty, so that the next page skips them.
  private ScanPlan.Position position(Bytes next) {
    for (Step step : steps.stream().limit(plan.width()).toList()) {
      if (!selection.isDescending() && step.start.compareTo(next) >= 0) {
        searched.add(step.start, step.searchedTo());
      }
    }
    searched.removeBefore(next);
    return new ScanPlan.Position(next, searched, Bytes.EMPTY);
  }

  private void end(Reply reply) {
    isDone = true;
    for (Step step : steps) {
      PendingOperation asking = step.inFlight;
      if (asking != null) {
        dispatcher.cancel(asking);
      }
      QuorumPage quorum = step.quorum;
      if (quorum != null) {
        quorum.cancel();
      }
    }
    done.accept(reply);
  }
}
