package dev.gamut.redis.executor;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionToken;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.Value;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.command.ForeignWatch;
import dev.gamut.redis.data.Absence;
import dev.gamut.redis.data.IndexViolations;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisInternalKeys;
import dev.gamut.redis.data.RedisItemSource;
import dev.gamut.redis.data.RedisKeyspace;
import dev.gamut.redis.protocol.AttemptAborted;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads and writes the table of one executor, and waits for the results. Every write carries the
/// executor's fencing token, so it fails once a newer executor has started. Methods throw
/// [Resignation] if the table is unavailable.
final class ExecutorTableAccess {
  private static final RarePath COMMIT_IN_DOUBT = new RarePath("redis.commit-in-doubt");

  /// Deletes an item that never exists.
  static final ItemWrite NO_CHANGE = ItemWrite.delete(RedisInternalKeys.of("fence"));

  static final Commit.Rejected DISK_FULL =
      new Commit.Rejected(
          "the disk is full: only reads and deletes are accepted until space is freed", false);

  /// An undelivered pop stays among its node's replies until there is space to push it back.
  private static final Commit.Rejected REPLIES_TOO_LARGE =
      new Commit.Rejected(
          "the disk is full, and the node of this connection has more than 32 KiB of replies to"
              + " store: delete through another node, or use FLUSHDB",
          false);

  private static final String LOCK = RedisItems.EXECUTOR_LOCK;
  private static final long TIMEOUT_NANOS = 5_000_000_000L;

  /// Items that are read at once. Their sizes are unknown, and each can have 1 MiB.
  private static final Limit READ_COUNT = new Limit("redis.read-count", 32, 1, 4);

  private static final long TOKEN_OFFSET_MIN = 1 << 20;
  private static final long TOKEN_OFFSET_MAX = 1L << 52;

  final ExecutorItemCache cache = new ExecutorItemCache();

  private final RedisHost host;
  private final Table table;
  private long token;

  /// The log indexes of the first and the last write of [#fence], and of the last confirmed commit.
  private long firstIndex;

  private long fenceIndex;
  private long lastCommit;

  /// The session of [#fence], until the takeover ends or commits. No earlier executor writes after
  /// the fence, so the local replica has their internal items, which saves three round trips.
  private @Nullable SessionMarks takeover;

  final IndexAvailability indexes;

  /// What the commits declare, for the check before a table is converted.
  RequestIntent intent = RequestIntent.BATCH;

  /// @param position of the log; the item is at least that new
  /// @param lastWrite see [Absence]
  record Read(Item.@Nullable Sibling item, long position, Version lastWrite) {

    /// Returns whether the key was missing, and may have existed since an earlier position.
    boolean mayHaveExistedSince(long earlier) {
      return item == null && !new Absence(position, lastWrite).hasLastedSince(earlier);
    }
  }

  /// The outcome of a commit that is known.
  sealed interface Commit {
    record Applied() implements Commit {}

    /// An item has changed since it was read.
    record Conflict() implements Commit {}

    /// A watched key of another database has changed.
    record WatchChanged() implements Commit {}

    /// @param needsStaging whether a [StagedRedisCommit] of the same writes could succeed
    record Rejected(String reason, boolean needsStaging) implements Commit {}

    /// A synchronous index that the writes change is unavailable.
    record IndexUnavailable() implements Commit {}
  }

  ExecutorTableAccess(RedisHost host, Table table) {
    this.host = host;
    this.table = table;
    this.indexes = new IndexAvailability(host, table, this::readStored);
  }

  long origin() {
    return table.partitions().getFirst().origin();
  }

  /// See [IndexViolations#ofStaging].
  @Nullable String stagingFault(List<ItemWrite> writes) {
    return IndexViolations.ofStaging(host.catalog(), table, writes);
  }

  boolean isDiskFull() {
    return host.isDiskFull(table.partitions().getFirst().id());
  }

  private void submit(Call.OfTable call, Consumer<Reply> done) {
    host.call(RedisHost.NODE, new TableBoundCall(table.id(), call), done);
  }

  private Reply await(Call.OfTable call) {
    return host.steps().await(done -> submit(call, done));
  }

  private long timeoutNanos() {
    return host.withRoundTrips(TIMEOUT_NANOS, 4);
  }

  /// A write outlasts a cutover, because a timeout can leave its outcome unknown.
  private WriteTerms terms(RequestIntent intent) {
    return WriteTerms.within(host.withRoundTrips(TIMEOUT_NANOS, 20)).withIntent(intent);
  }

  private static @Nullable Version written(Reply reply) {
    return reply instanceof Reply.Written(Outcome outcome, _) ? outcome.written() : null;
  }

  private Reply deleteNothing(Condition condition) {
    return await(
        new Call.Delete(
            table.name(),
            NO_CHANGE.key(),
            condition,
            terms(RequestIntent.INTERNAL).in(requireNonNull(takeover))));
  }

  /// Excludes all earlier executors. The token is a log index, so no other executor has it. A
  /// converted or restored table has a new log but the old tokens, which an offset overcomes.
  void fence() {
    takeover = new SessionMarks(SessionToken.EMPTY);
    Reply reply = deleteNothing(new Condition.Always());
    Version first = written(reply);
    for (long offset = 0;
        first != null && offset <= TOKEN_OFFSET_MAX;
        offset = Math.max(TOKEN_OFFSET_MIN, offset * 4)) {
      token = first.dot().sequence() + offset;
      reply = deleteNothing(fenced(new Condition.Always()));
      Version version = written(reply);
      if (version != null) {
        firstIndex = first.dot().sequence();
        fenceIndex = version.dot().sequence();
        lastCommit = fenceIndex;
        cache.reset(fenceIndex);
        return;
      }
      if (!(reply instanceof Reply.Failed(Failure failure)
          && failure.reason() == Failure.Reason.FENCED)) {
        break;
      }
    }
    throw Resignation.of(reply);
  }

  /// Makes linearizable reads current again, instead of as new as the fence.
  void endTakeover() {
    takeover = null;
  }

  private ReadTerms readTerms(Level level, boolean wantsReceipt, RequestIntent declared) {
    SessionMarks session = takeover;
    ReadTerms terms =
        new ReadTerms(session == null ? level : Level.session(), wantsReceipt, timeoutNanos())
            .withIntent(declared);
    return session == null ? terms : terms.in(session);
  }

  long lastCommit() {
    return lastCommit;
  }

  ExecutorTakeover fenceEntries() {
    return new ExecutorTakeover(origin(), firstIndex, fenceIndex);
  }

  /// Resigns if a newer executor has started. Its writes can make the items look inconsistent.
  void requireFence() {
    var _ = commit(List.of(), Map.of());
  }

  private Condition fenced(Condition and) {
    return new Condition.Fenced(LOCK, token, and);
  }

  /// Reads items in order, and stops early once they amount to `bytesMax`.
  List<Read> read(List<Key> keys, Level level, long bytesMax) {
    return read(keys, level, bytesMax, RequestIntent.REVALIDATE);
  }

  /// Reads some keys of large collections, and declares that the table must keep its executor.
  List<Read> readOwners(List<Key> keys) {
    return read(
        keys,
        Level.linearizable(),
        RedisKeyspace.UNRESERVED_BYTES_MAX.get(),
        RequestIntent.ONE_PARTITION);
  }

  private List<Read> read(List<Key> keys, Level level, long bytesMax, RequestIntent declared) {
    ReadTerms terms = readTerms(level, true, declared);
    List<Reply> replies =
        host.steps().await(done -> readNext(keys, terms, bytesMax, new ArrayList<>(), done));
    List<Read> reads = new ArrayList<>(replies.size());
    for (Reply reply : replies) {
      if (!(reply instanceof Reply.Read(Item item, Receipt receipt)) || receipt == null) {
        throw unreadable(reply);
      }
      reads.add(
          new Read(
              item == null ? null : detached(item.latest().single()),
              receipt.position(),
              receipt.version()));
    }
    return reads;
  }

  private static Resignation unreadable(Reply reply) {
    return new Resignation(String.valueOf(Resignation.of(reply).getMessage()), false);
  }

  /// A cached slice would retain the whole frame in which it arrived.
  static Item.Sibling detached(Item.Sibling item) {
    Value value = item.value();
    return new Item.Sibling(
        item.version(), new Value(value.kind(), value.bytes().copy(), value.ttlMillis()));
  }

  private void readNext(
      List<Key> keys,
      ReadTerms terms,
      long bytesLeft,
      List<Reply> replies,
      Consumer<List<Reply>> done) {
    List<Key> slice =
        keys.subList(replies.size(), replies.size() + READ_COUNT.cap(keys.size() - replies.size()));
    submit(
        new Call.GetMany(table.name(), slice, terms),
        reply -> {
          long left = bytesLeft;
          for (Reply each : reply instanceof Reply.Many(List<Reply> all) ? all : List.of(reply)) {
            replies.add(each);
            left =
                each instanceof Reply.Read(Item item, _)
                    ? left
                        - READ_COUNT.production() * Long.BYTES
                        - (item == null ? 0 : item.sizeBytes())
                    : -1;
          }
          if (left < 0 || replies.size() == keys.size()) {
            done.accept(replies);
          } else {
            readNext(keys, terms, left, replies, done);
          }
        });
  }

  /// Returns the value of an item by a linearizable read, or null.
  @Nullable Bytes readValue(Key key) {
    Value value = readStored(key);
    return value == null ? null : value.bytes();
  }

  private @Nullable Value readStored(Key key) {
    Item.Sibling item = read(List.of(key), Level.linearizable(), 0).getFirst().item();
    return item == null ? null : item.value();
  }

  /// Returns the version of an item by a linearizable read, or null.
  @Nullable Version readVersion(Key key) {
    Item.Sibling item = read(List.of(key), Level.linearizable(), 0).getFirst().item();
    return item == null ? null : item.version();
  }

  /// Reads internal items by a linearizable scan. The page is empty only at the end.
  RedisItemSource.Page scanInternal(String prefix, Bytes from, int count, boolean isKeysOnly) {
    Bytes start = Bytes.utf8(prefix);
    ScanRange range =
        new ScanRange.Sorted(
            RedisInternalKeys.PARTITION_KEY,
            from.compareTo(start) > 0 ? from : start,
            start.prefixEnd());
    Reply.Page page = scan(range, SliceScan.Slice.ALL, count, isKeysOnly);
    return new RedisItemSource.Page(
        page.rows(),
        page.resume() == null ? null : page.rows().getLast().key().sortKey().successor());
  }

  /// Reads keys by a linearizable scan, and skips the internal items.
  ///
  /// @throws AttemptAborted if the table is overloaded
  RedisItemSource.Page scanKeys(Bytes from, int count) {
    Reply.Page page = scan(new ScanRange.All(), new SliceScan.Slice(from, null), count, true);
    if (page.resume() == null) {
      return new RedisItemSource.Page(page.rows(), null);
    }
    Key last = page.rows().getLast().key();
    PartitionBy order = table.spec().partitionBy();
    return new RedisItemSource.Page(
        page.rows(),
        RedisInternalKeys.isInternal(last)
            ? RedisInternalKeys.end(order)
            : last.encodedKey(order).successor());
  }

  private Reply.Page scan(ScanRange range, SliceScan.Slice slice, int count, boolean isKeysOnly) {
    ReadTerms terms = readTerms(Level.linearizable(), false, RequestIntent.INTERNAL);
    PageRequest request = PageRequest.first(Math.min(count, Limits.PAGE_COUNT_MAX));
    while (true) {
      Reply reply =
          await(
              new SliceScan(new Call.Scan(table.name(), range, request, terms), slice, isKeysOnly));
      if (range instanceof ScanRange.All
          && reply instanceof Reply.Failed(Failure failure)
          && failure.reason() == Failure.Reason.OVERLOADED) {
        throw AttemptAborted.tryAgain("cannot list keys: " + Resignation.of(reply).getMessage());
      }
      if (!(reply instanceof Reply.Page page)) {
        throw unreadable(reply);
      }
      if (page.resume() == null || !page.rows().isEmpty()) {
        return page;
      }
      request = request.after(page.resume());
    }
  }

  /// Commits writes and checks conditions in one log entry.
  Commit commit(List<ItemWrite> writes, Map<Key, Condition> conditions) {
    return commit(writes, conditions, List.of());
  }

  /// Also checks keys of other tables, in a two-phase commit.
  Commit commit(List<ItemWrite> given, Map<Key, Condition> conditions, List<ForeignWatch> foreign) {
    endTakeover();
    // A write carries the fencing token, so there must be one.
    List<ItemWrite> writes = given.isEmpty() ? List.of(NO_CHANGE) : given;
    if (isDiskFull()) {
      if (writes.stream().anyMatch(this::storesData)) {
        return DISK_FULL;
      }
      if (valueBytes(writes) > TransactionRequest.FULL_DISK_BATCH_BYTES_MAX) {
        return REPLIES_TOO_LARGE;
      }
    }
    if (indexes.rejects(writes)) {
      return new Commit.IndexUnavailable();
    }
    WriteTerms terms = terms(intent);
    Condition always = new Condition.Always();
    Map<Key, Condition> unwritten = new LinkedHashMap<>(conditions);
    List<Call.Part> parts = new ArrayList<>(writes.size());
    for (ItemWrite write : writes) {
      Condition read = unwritten.isEmpty() ? null : unwritten.remove(write.key());
      parts.add(
          new Call.Part(
              table.name(),
              write.key(),
              read == null ? always : read,
              write.call(table.name(), parts.isEmpty() ? fenced(always) : always, terms)));
    }
    unwritten.forEach((key, read) -> parts.add(new Call.Part(table.name(), key, read, null)));
    return commitParts(parts, foreign, writes);
  }

  private Commit commitParts(
      List<Call.Part> own, List<ForeignWatch> foreign, List<ItemWrite> writes) {
    if (foreign.isEmpty()) {
      return ownOutcome(await(new Call.Transact(own, terms(intent))), writes);
    }
    List<Call.Part> parts = new ArrayList<>(own);
    foreign.forEach(watch -> parts.add(watch.toPart()));
    Reply reply = await(new Call.Transact(parts, terms(intent)));
    if (ForeignWatch.hasChanged(reply, own.size())) {
      return new Commit.WatchChanged();
    }
    if (isFailed(reply, Failure.Reason.NO_SUCH_TABLE)) {
      List<String> missing =
          foreign.stream().map(ForeignWatch::table).distinct().filter(this::isMissing).toList();
      if (foreign.stream().anyMatch(each -> missing.contains(each.table()) && each.existed())) {
        return new Commit.WatchChanged();
      }
      // Keys that are only read, or already locked, let a transaction take effect at this moment.
      if (!missing.isEmpty()
          && writes.stream().allMatch(it -> RedisInternalKeys.isInternal(it.key()))) {
        return commitParts(
            own, foreign.stream().filter(each -> !missing.contains(each.table())).toList(), writes);
      }
      if (!missing.isEmpty()) {
        return new Commit.Rejected("a watched table does not exist", true);
      }
    } else if (!isFailed(reply, Failure.Reason.UNAVAILABLE)) {
      return outcome(reply, writes);
    }
    // The executor resigns only if its own table is the cause.
    requireFence();
    return new Commit.Conflict();
  }

  /// Rejects only this commit if a synchronous index is unavailable, but not the table itself.
  private Commit ownOutcome(Reply reply, List<ItemWrite> writes) {
    if (reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.UNAVAILABLE
        && !writes.stream().allMatch(it -> RedisInternalKeys.isInternal(it.key()))
        && !SynchronousIndex.tablesOf(host.catalog(), table).isEmpty()) {
      requireFence();
      indexes.suspect(writes);
      return new Commit.IndexUnavailable();
    }
    return outcome(reply, writes);
  }

  private boolean isMissing(String name) {
    Reply reply =
        host.steps()
            .await(
                done -> host.call(RedisHost.NODE, new Call.GetTable(name, timeoutNanos()), done));
    return isFailed(reply, Failure.Reason.NO_SUCH_TABLE);
  }

  private static boolean isFailed(Reply reply, Failure.Reason reason) {
    return reply instanceof Reply.Failed(Failure failure) && failure.reason() == reason;
  }

  /// Waits for the prepared transactions that use some keys, and returns false if one remains. Only
  /// a write waits for readers, so this submits deletes in a batch whose first condition fails.
  boolean awaitTransactions(List<Key> keys) {
    WriteTerms terms = terms(intent);
    Condition always = new Condition.Always();
    Call.ItemWrite failing = NO_CHANGE.call(table.name(), fenced(new Condition.Present()), terms);
    List<Call.Part> parts = new ArrayList<>();
    parts.add(new Call.Part(table.name(), NO_CHANGE.key(), new Condition.Absent(), failing));
    for (Key key : keys) {
      parts.add(
          new Call.Part(
              table.name(), key, always, new Call.Delete(table.name(), key, always, terms)));
    }
    return await(new Call.Transact(parts, terms))
            instanceof Reply.Written(Outcome.Aborted aborted, _)
        && !aborted.isCollision()
        && !aborted.isUnavailable();
  }

  private boolean storesData(ItemWrite write) {
    return write.value() != null
        && !RedisItems.holdsReplies(write.key().encodedKey(table.spec().partitionBy()));
  }

  private static long valueBytes(List<ItemWrite> writes) {
    return writes.stream().mapToLong(write -> write.size() - ItemWrite.sizeOf(write.key())).sum();
  }

  private Commit outcome(Reply reply, List<ItemWrite> writes) {
    Version version = written(reply);
    if (version != null) {
      if (COMMIT_IN_DOUBT.isTaken()) {
        throw new Resignation("the outcome of a commit is unknown", true);
      }
      lastCommit = version.dot().sequence();
      cache.committed(writes, version);
      return new Commit.Applied();
    }
    String violation = IndexViolations.reason(reply);
    if (violation != null) {
      return new Commit.Rejected(violation, false);
    }
    return switch (reply) {
      case Reply.Written(Outcome.Rejected _, _) -> new Commit.Conflict();
      case Reply.Written(Outcome.Aborted aborted, _) when aborted.isCollision() ->
          new Commit.Conflict();
      case Reply.Written(Outcome.Aborted aborted, _) when aborted.why().contains(LOCK) ->
          throw new Resignation("another node has taken over", false);
      case Reply.Written(Outcome.Aborted aborted, _) -> new Commit.Rejected(aborted.why(), true);
      case Reply.Failed(Failure failure)
          when failure.reason() == Failure.Reason.LIMIT
              || failure.reason() == Failure.Reason.BAD_REQUEST ->
          new Commit.Rejected(failure.message(), false);
      case Reply.Failed(Failure failure) when failure.reason() == Failure.Reason.READ_ONLY ->
          new Commit.Rejected(failure.message(), false);
      default -> throw Resignation.of(reply);
    };
  }
}
