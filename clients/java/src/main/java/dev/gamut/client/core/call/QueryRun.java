package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.client.core.operation.PartitionRoute;
import dev.gamut.client.core.operation.PendingOperation;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects one page of a query on a local index. Any partition may have matches, so it queries all
/// of them, several at a time, and merges their results in index order, or in its reverse.
final class QueryRun {
  private static final Limit WIDTH = new Limit("client.query-width", 16, 1, 3);

  /// The minimum number of bytes to request from a partition. Each is asked for only a share of the
  /// page, because most pages need a little from every partition.
  private static final int SIZE_MIN = 4 << 10;

  private static final Limit COUNT_MIN = new Limit("client.query-rows-min", 16, 1, 2);

  /// The number of requests for one page with a [PageBudget], which the partitions share. Each
  /// request examines a bounded number of items, and each partition receives at least two.
  private static final Limit FILTERED_READS_MAX =
      new Limit("client.query-filtered-reads", 50, 1, 4);

  private static final RarePath SHORT_READ = new RarePath("client.query-short-read");

  private final OperationDispatcher dispatcher;
  private final QueryPlan plan;
  private final Selection selection;
  private final ReadTerms terms;
  private final long deadlineNanos;
  private final PageBudget budget;
  private final Consumer<Reply> done;
  private final List<Part> parts = new ArrayList<>();
  private final List<Reply.Row> rows = new ArrayList<>();
  private final int countMax;
  private final int sizeMax;
  private long sizeLeft;
  private int inFlightCount;
  private boolean isDone;

  /// The position at which the next page starts; null until this page has advanced.
  private @Nullable Bytes reached;

  /// The position that the query had reached before a migration changed the key order; empty if
  /// none did. Matches before it were already returned. See [PageToken].
  private Bytes other = Bytes.EMPTY;

  /// The buffered matches and progress of one partition.
  private static final class Part {
    final PartitionDescriptor partition;
    final ArrayDeque<Result.Match> found = new ArrayDeque<>();
    Bytes start;
    @Nullable PendingOperation pending;
    String address = "";
    boolean isComplete;
    long askedNanos;
    long nanos;
    long examined;
    long matched;
    int requests;

    Part(PartitionDescriptor partition, Bytes start) {
      this.partition = partition;
      this.start = start;
    }

    boolean needsFetch() {
      return found.isEmpty() && !isComplete;
    }
  }

  QueryRun(
      OperationDispatcher dispatcher,
      QueryPlan plan,
      Call.Query query,
      ClientCore.CallContext context) {
    this.dispatcher = dispatcher;
    this.plan = plan;
    this.selection = plan.selection();
    this.terms = query.terms();
    this.deadlineNanos = context.deadlineNanos();
    this.budget = PageBudget.of(selection, dispatcher.now(), deadlineNanos);
    this.done = context.done();
    this.countMax = query.page().countMax();
    this.sizeMax = query.page().sizeMax();
    this.sizeLeft = sizeMax;
  }

  /// @param start the start of the page in every partition
  void start(QueryPlan.Position start, List<PartitionId> without) {
    other = start.other();
    for (PartitionDescriptor partition : plan.table().table().partitions()) {
      if (!without.contains(partition.id())) {
        parts.add(new Part(partition, start.start()));
      }
    }
    ResponseCollector<Part> tracked = new ResponseCollector<>(parts.size(), all -> proceed());
    for (int i = 0; i < parts.size(); i++) {
      track(parts.get(i), tracked.part(i));
    }
  }

  private void track(Part part, Consumer<Part> tracked) {
    UntrackedPartition untracked =
        UntrackedPartition.find(plan.table(), part.partition.from(), terms);
    if (untracked == null) {
      tracked.accept(part);
    } else {
      untracked.track(
          dispatcher, deadlineNanos, () -> tracked.accept(part), reply -> answered(part, reply));
    }
  }

  /// Merges matches in index order, as long as the next match of every partition is known.
  private void proceed() {
    while (!isDone && !fetchMissingMatches()) {
      Part next = null;
      for (Part part : parts) {
        Result.Match match = part.found.peek();
        if (match != null && (next == null || isBefore(match, next))) {
          next = part;
        }
      }
      Bytes frontier = isFull() ? null : frontier();
      if (frontier != null
          && (next == null || !selection.hasPassed(frontier, next.found.element().position()))) {
        reached = endsAnywhere() ? frontier : reached;
        finish(true);
      } else if (next == null || isFull()) {
        finish(next != null);
      } else {
        take(next.found.remove());
      }
    }
  }

  private boolean isBefore(Result.Match match, Part other) {
    return selection.compare(match.position(), other.found.element().position()) < 0;
  }

  /// Returns whether a partition has used up its share of the page's requests, or the page's time.
  private boolean isSpent(Part part) {
    if (!budget.isLimited() || part.pending != null || (reached == null && !endsAnywhere())) {
      return false;
    }
    return part.requests >= Math.max(2, FILTERED_READS_MAX.getInt() / parts.size())
        || (part.requests > 0 && budget.isSpent(dispatcher.now()));
  }

  /// Returns whether the page can end at any position. Without a filter, a token must refer to an
  /// item of the page; see [QueryPlan#token].
  private boolean endsAnywhere() {
    return selection.filter() != null;
  }

  /// Returns the earliest position from which a partition's matches are unknown, or null if the
  /// next match of every partition is known. The page cannot extend beyond it.
  private @Nullable Bytes frontier() {
    Bytes earliest = null;
    for (Part part : parts) {
      if (part.needsFetch() && (earliest == null || selection.compare(part.start, earliest) < 0)) {
        earliest = part.start;
      }
    }
    return earliest;
  }

  private boolean isFull() {
    return rows.size() >= countMax || sizeLeft <= 0;
  }

  /// Queries the partitions whose next match is unknown, and returns whether the merge must stop.
  private boolean fetchMissingMatches() {
    boolean isAnyMissing = false;
    for (Part part : parts) {
      if (part.needsFetch() && !isFull() && !isSpent(part)) {
        isAnyMissing = true;
        if (part.pending == null && !WIDTH.isReachedBy(inFlightCount) && !isDone) {
          ask(part);
        }
      }
    }
    return isAnyMissing || isDone;
  }

  private void ask(Part part) {
    int left = Math.min(countMax - rows.size(), Limits.PAGE_COUNT_MAX);
    int size = SHORT_READ.isTaken() ? 1 : Math.max(SIZE_MIN, 2 * sizeMax / parts.size());
    int count = Math.min(left, Math.max(COUNT_MIN.getInt(), 2 * left / parts.size()));
    Operation.Query query =
        new Operation.Query(
            plan.index().id(),
            plan.range().from(),
            plan.range().to(),
            part.start,
            count,
            Math.min(size, sizeMax),
            selection);
    PendingOperation pending =
        dispatcher.prepare(
            plan.table().spec(part.partition.from(), query, terms, deadlineNanos),
            reply -> dispatcher.steps().run(done, () -> answered(part, reply)));
    part.pending = pending;
    part.requests++;
    part.askedNanos = dispatcher.now();
    inFlightCount++;
    dispatcher.submit(pending);
  }

  private void answered(Part part, Reply reply) {
    if (isDone) {
      return;
    }
    PartitionRoute by = part.pending == null ? null : part.pending.answeredBy;
    part.pending = null;
    part.nanos += dispatcher.now() - part.askedNanos;
    inFlightCount--;
    if (!(reply instanceof Reply.Part(Result.Matches matches))) {
      end(reply);
      return;
    }
    part.address = by == null ? "" : by.preferredAddress();
    part.examined += matches.examined();
    part.matched += matches.items().size();
    part.found.addAll(matches.items());
    Bytes next = matches.next();
    part.isComplete = next == null;
    part.start = next == null ? part.start : next;
    proceed();
  }

  private void take(Result.Match match) {
    try {
      Key key = Key.fromEncodedKey(plan.table().table().spec().partitionBy(), match.encodedKey());
      if (!other.isEmpty()
          && selection.hasPassed(
              other,
              Bytes.concat(match.entry(), PageToken.inOtherOrder(plan.table().table(), key)))) {
        return;
      }
      rows.add(new Reply.Row(key, match.item()));
      reached = selection.positionAfter(match.position());
      sizeLeft -= match.position().length() + match.item().sizeBytes();
    } catch (MalformedException e) {
      end(
          Reply.Failed.of(
              Failure.Reason.UNAVAILABLE, "a node sent an invalid key: " + e.getMessage()));
    }
  }

  private void finish(boolean isMore) {
    List<Reply.PartitionRead> reads = new ArrayList<>();
    boolean isOpen = isMore;
    for (Part part : parts) {
      isOpen |= !part.isComplete;
      reads.add(
          new Reply.PartitionRead(
              part.partition.id(), part.address, part.examined, part.matched, part.nanos));
    }
    Bytes from = reached;
    end(new Reply.Queried(rows, isOpen && from != null ? plan.token(from, other) : null, reads));
  }

  private void end(Reply reply) {
    isDone = true;
    for (Part part : parts) {
      if (part.pending != null) {
        dispatcher.cancel(part.pending);
      }
    }
    done.accept(reply);
  }
}
