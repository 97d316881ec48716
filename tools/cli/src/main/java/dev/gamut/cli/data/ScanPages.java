package dev.gamut.cli.data;

import dev.gamut.admin.PartitionView;
import dev.gamut.backup.item.ExportedItemFields;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.SliceScan.Slice;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableIdentity;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The items of a range, page after page.
public final class ScanPages {
  private static final int PAGE = 1000;
  private static final PageRequest KEYS_PAGE = new PageRequest(4000, Limits.PAGE_SIZE_MAX, null);

  /// Slices that are read at a time, with one page in flight each.
  private static final int PARALLELISM = 8;

  private final PartialReads reads;
  private final String table;
  private final ScanRange range;

  /// @param skipsMissing whether partitions that no node can read are left out
  public ScanPages(
      TcpClient client, String table, ScanRange range, ReadTerms terms, boolean skipsMissing) {
    this.reads = new PartialReads(client, table, terms, skipsMissing);
    this.table = table;
    this.range = range;
  }

  /// @param from where an earlier scan ended; null for the beginning
  /// @return where it goes on, if there may be more
  public @Nullable Bytes read(@Nullable Bytes from, long limit, Consumer<Reply.Row> each)
      throws InterruptedException {
    return read(Selection.ALL, from, limit, each);
  }

  @Nullable Bytes read(
      Selection selection, @Nullable Bytes from, long limit, Consumer<Reply.Row> each)
      throws InterruptedException {
    long left = limit;
    Bytes next = from;
    do {
      PageRequest first = PageRequest.first((int) Math.min(PAGE, left));
      Reply.Page page = page(next == null ? first : first.after(next), selection);
      page.rows().forEach(each);
      left -= page.rows().size();
      next = page.resume();
    } while (next != null && left > 0);
    return next;
  }

  /// Reads every item of the range exactly once, even if the table is converted meanwhile. After a
  /// change of its key order the new table is read from the start, without the keys seen before.
  ///
  /// @param first the table when the caller began
  /// @param stopsAt whether to stop instead of continuing in a converted table
  /// @return the table at which it stopped, or null once all items are read
  /// @throws CommandException if it is dropped, renamed or replaced by a restore
  public @Nullable Table readAll(Table first, Predicate<Table> stopsAt, Consumer<Reply.Row> each)
      throws InterruptedException {
    return readAll(first, false, stopsAt, each);
  }

  /// Reads every key like [#readAll], but without values, from several partitions in parallel, and
  /// therefore in no particular order.
  public void readKeys(Table first, Consumer<Key> each) throws InterruptedException {
    var _ = readAll(first, true, _ -> false, row -> each.accept(row.key()));
  }

  private @Nullable Table readAll(
      Table first, boolean keysOnly, Predicate<Table> stopsAt, Consumer<Reply.Row> each)
      throws InterruptedException {
    List<UnreadSlices> earlier = new ArrayList<>();
    Consumer<Reply.Row> once =
        row -> {
          if (earlier.isEmpty() || earlier.stream().allMatch(pass -> pass.contains(row.key()))) {
            each.accept(row);
          }
        };
    Table current = first;
    UnreadSlices unread = new UnreadSlices(first, keysOnly);
    for (Reply failure; (failure = readSlices(current, unread, keysOnly, once)) != null; ) {
      current = converted(current, failure);
      if (stopsAt.test(current)) {
        return current;
      }
      if (current.spec().partitionBy() != unread.order()) {
        earlier.add(unread);
        unread = new UnreadSlices(current, keysOnly);
      }
    }
    return null;
  }

  private record InFlight(Slice slice, PageRequest page, CompletableFuture<Reply> reply) {}

  /// Reads and removes slices, and returns the first failure, or null once none is left.
  private @Nullable Reply readSlices(
      Table of, UnreadSlices unread, boolean keysOnly, Consumer<Reply.Row> each)
      throws InterruptedException {
    ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    BiConsumer<Slice, PageRequest> submit =
        (slice, page) ->
            inFlight.add(new InFlight(slice, page, reads.submit(page, scan(of, slice, keysOnly))));
    Iterator<Slice> waiting = unread.slices().iterator();
    while (waiting.hasNext() || !inFlight.isEmpty()) {
      while (waiting.hasNext() && inFlight.size() < PARALLELISM) {
        submit.accept(waiting.next(), keysOnly ? KEYS_PAGE : PageRequest.first(PAGE));
      }
      InFlight oldest = inFlight.remove();
      Slice slice = oldest.slice();
      Reply reply = reads.await(oldest.reply(), oldest.page(), scan(of, slice, keysOnly));
      if (!(reply instanceof Reply.Page(List<Reply.Row> rows, Bytes resume))) {
        return reply;
      }
      if (resume == null) {
        unread.remove(slice);
      } else {
        submit.accept(slice, oldest.page().after(resume));
        if (!rows.isEmpty()) {
          unread.advance(slice, rows.getLast().key());
        }
      }
      rows.forEach(each);
    }
    return null;
  }

  private PartialReads.Question scan(Table of, Slice slice, boolean keysOnly) {
    return (page, terms) ->
        new TableBoundCall(
            of.id(), new SliceScan(new Call.Scan(table, range, page, terms), slice, keysOnly));
  }

  /// Returns what a table was converted into, or throws the failure of its scan.
  private Table converted(Table before, Reply reply) throws InterruptedException {
    if (!(reply instanceof Reply.Failed(Failure failure))
        || failure.reason() != Failure.Reason.NO_SUCH_TABLE) {
      throw Replies.unexpected(reply);
    }
    Table now = Tables.find(reads.client, table, reads.terms.timeoutNanos());
    if (now.id().equals(before.id())
        || !TableIdentity.of(now).table().equals(TableIdentity.of(before).table())) {
      throw CommandException.refused(
          "table " + table + " was dropped or replaced while it was being read",
          "The result is incomplete. Run the command again.");
    }
    return now;
  }

  /// Partitions that were left out; null for none.
  public @Nullable MissingPartitions leftOut() {
    return reads.leftOut();
  }

  private Reply.Page page(PageRequest request, Selection selection) throws InterruptedException {
    Reply reply =
        reads.ask(
            request,
            (page, terms) -> SelectiveRead.of(new Call.Scan(table, range, page, terms), selection));
    if (!(reply instanceof Reply.Page page)) {
      throw Replies.unexpected(reply);
    }
    return page;
  }

  static void say(OutputOptions output, Reply.Row row) {
    if (output.isJson()) {
      output.say("", ExportedItemFields.of(row, false));
    } else {
      String value = Replies.text(row.item(), output.isShown());
      output.say(Replies.shown(row.key()) + "\t" + value, Map.of());
    }
  }

  /// Reads of all partitions of a table, which say soon which of them no node can read, or leave
  /// those out.
  static final class PartialReads {
    /// The minimum wait for a page before the search for missing partitions.
    private static final long WAIT_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

    /// That search starts this long before the timeout, because a node may only be slow.
    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(8);

    /// The time in which a node must report its status.
    private static final long STATUS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final TcpClient client;
    private final String table;
    private final ReadTerms terms;
    private final boolean skipsMissing;
    private @Nullable MissingPartitions missing;

    /// What asks for a page.
    interface Question {
      Call of(PageRequest page, ReadTerms terms);
    }

    /// @param skipsMissing whether partitions that no node can read are left out
    PartialReads(TcpClient client, String table, ReadTerms terms, boolean skipsMissing) {
      this.client = client;
      this.table = table;
      this.terms = terms;
      this.skipsMissing = skipsMissing;
    }

    /// Partitions that were left out; null for none.
    @Nullable MissingPartitions leftOut() {
      return missing;
    }

    Reply ask(PageRequest page, Question question) throws InterruptedException {
      return await(submit(page, question), page, question);
    }

    /// Sends a request, which [#await] completes.
    CompletableFuture<Reply> submit(PageRequest page, Question question) {
      return client.submit(
          question.of(missing == null ? page : page.without(missing.ids()), terms));
    }

    /// The search for missing partitions neither delays nor repeats a request that is merely slow.
    Reply await(CompletableFuture<Reply> request, PageRequest page, Question question)
        throws InterruptedException {
      long waitNanos = Math.max(WAIT_NANOS_MIN, terms.timeoutNanos() - SEARCH_NANOS);
      if (hasResult(
          request,
          new CompletableFuture<Boolean>()
              .completeOnTimeout(true, waitNanos, TimeUnit.NANOSECONDS))) {
        return get(request);
      }
      CompletableFuture<Reply> status =
          client.submit(new Call.GetStatus(Math.min(STATUS_NANOS, terms.timeoutNanos())));
      if (!hasResult(request, status) && get(status) instanceof Reply.Statuses(var members)) {
        Table known =
            client
                .ask(new Call.RecallTable(table, terms.timeoutNanos()), Reply.TableIs.class)
                .table();
        MissingPartitions found = MissingPartitions.of(known, members);
        if (!found.isEmpty()) {
          if (!skipsMissing) {
            throw found.failure();
          }
          missing = found;
          return get(submit(page, question));
        }
      }
      return get(request);
    }

    /// Waits for the request or the event, and returns whether the request has a conclusive reply.
    private static boolean hasResult(CompletableFuture<Reply> request, CompletableFuture<?> event)
        throws InterruptedException {
      Object _ = get(CompletableFuture.anyOf(request, event));
      return request.isDone() && !isUnavailable(get(request));
    }

    private static <T> T get(CompletableFuture<T> future) throws InterruptedException {
      try {
        return future.get();
      } catch (ExecutionException e) {
        throw new IllegalStateException("the client failed", e.getCause());
      }
    }

    private static boolean isUnavailable(Reply reply) {
      return reply instanceof Reply.Failed(Failure failure)
          && failure.reason() == Failure.Reason.UNAVAILABLE;
    }
  }

  /// Partitions of a table that no node which answers can read: all their replicas are on nodes
  /// that do not answer, or have lost what they had.
  ///
  /// @param byReason in words, where they are and why they cannot be read
  public record MissingPartitions(Table table, Map<String, List<PartitionId>> byReason) {
    static final String SKIP =
        "Skip partitions that no reachable node can read, and list them at the end.";

    private static final String SILENT = ", which is unreachable";
    private static final String LOST = ", which lost their data";

    static MissingPartitions of(Table table, List<Reply.MemberStatus> members) {
      Map<NodeId, NodeStatus> told = PartitionView.known(members).nodes();
      Map<String, List<PartitionId>> byReason = new LinkedHashMap<>();
      for (PartitionDescriptor partition : table.partitions()) {
        String why = why(partition, told);
        if (why != null) {
          byReason.computeIfAbsent(why, _ -> new ArrayList<>()).add(partition.id());
        }
      }
      return new MissingPartitions(table, byReason);
    }

    /// Null while one replica may answer, if only later.
    private static @Nullable String why(
        PartitionDescriptor partition, Map<NodeId, NodeStatus> told) {
      List<String> reasons = new ArrayList<>();
      for (NodeId node : partition.replicas()) {
        NodeStatus status = told.get(node);
        if (status == null) {
          reasons.add(node + SILENT);
        } else if (status.replicas().stream().anyMatch(each -> isDamaged(each, partition))) {
          reasons.add(node + LOST);
        } else {
          return null;
        }
      }
      return "on " + String.join(", and ", reasons);
    }

    private static boolean isDamaged(
        NodeStatus.ReplicaStatus replica, PartitionDescriptor partition) {
      return replica.partition().equals(partition.id()) && PartitionView.isDamaged(replica);
    }

    boolean isEmpty() {
      return byReason.isEmpty();
    }

    List<PartitionId> ids() {
      return byReason.values().stream().flatMap(List::stream).toList();
    }

    public CommandException failure() {
      return CommandException.unavailable(
          Text.format(
              "%d of %d partitions of %s cannot be read: %s",
              ids().size(), table.partitions().size(), table.name(), describe()),
          (describe().contains(SILENT) ? "Start the unreachable nodes. " : "")
              + (describe().contains(LOST)
                  ? "If a disk failure was temporary, restart that node. "
                  : "")
              + "To read the other partitions, add --skip-missing.");
    }

    /// How a command ends that has read what it can.
    ///
    /// @param leftOut null for nothing
    static ExitCode ended(@Nullable MissingPartitions leftOut) {
      if (leftOut == null) {
        return ExitCode.DONE;
      }
      throw CommandException.unavailable(
          Text.format(
              "skipped %d of %d partitions of %s: %s",
              leftOut.ids().size(),
              leftOut.table.partitions().size(),
              leftOut.table.name(),
              leftOut.describe()),
          "All other partitions were read.");
    }

    private String describe() {
      List<String> parts = new ArrayList<>();
      byReason.forEach(
          (why, partitions) ->
              parts.add(
                  String.join(", ", partitions.stream().map(PartitionId::toString).toList())
                      + " "
                      + why));
      return String.join("; ", parts);
    }
  }
}
