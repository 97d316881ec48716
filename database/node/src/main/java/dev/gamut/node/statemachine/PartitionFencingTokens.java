package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.model.Condition;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.FenceRecords.Header;
import dev.gamut.storage.ReadAhead;
import dev.gamut.storage.Store;
import dev.gamut.wire.FencePage;
import dev.gamut.wire.FencePage.Position;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tracks the highest fencing token that a partition has seen for each lock, to reject the writes
/// of a holder that was paused while its lock passed to another. This is replicated state.
///
/// A partition retains the token of every lock in the store ([FenceRecords]), and caches some. The
/// code that applies a log entry first calls [#fetch], and can then use [#checkToken] and [#adopt]
/// without waiting.
///
/// Replicas of release 0.5.0 instead have all tokens in memory. Beyond a limit they evict the
/// lowest, which becomes the *floor* for all locks without a record. A partition does the same
/// until it first receives a token at cluster version 1, see [#retainAll].
public final class PartitionFencingTokens {
  /// The maximum number of fencing tokens that a partition has in memory, unless a simulation sets
  /// fewer.
  static final int COUNT_MAX = FencingTokens.COUNT_MAX;

  private final Store store;
  private final FenceRecords records;
  private final int countMax;

  /// The cached tokens, by lock name. Never iterated, because the order is not deterministic.
  private final Map<String, Seen> locks = new HashMap<>();

  private final TreeSet<Seen> lowestFirst =
      new TreeSet<>(Comparator.comparingLong(Seen::token).thenComparing(Seen::lock));

  /// The fencing token records that have changed but are not in the store yet, by store key. An
  /// empty value stands for an evicted token.
  private final TreeMap<Bytes, Bytes> unwritten = new TreeMap<>();

  private Header header = Header.NONE;

  /// The position of the log entry that is being applied. It is recorded with each token that the
  /// entry raises.
  private Position position = Position.START;

  /// A log position such that every token that was raised after it is in the cache; null if no such
  /// position is known yet.
  private @Nullable Position cachedAfter;

  /// The highest fencing token of one lock.
  ///
  /// @param at the log entry that raised the token; the start of the log if the token was read from
  ///   the store
  private record Seen(String lock, long token, Position at) {}

  /// Creates the instance for a leaderless or multi-leader replica. Such a replica does not check
  /// fencing tokens, and only retains them for a later migration.
  public PartitionFencingTokens(Store store, PartitionDescriptor descriptor) {
    this(store, descriptor, COUNT_MAX);
  }

  PartitionFencingTokens(Store store, PartitionDescriptor descriptor, int countMax) {
    this.store = store;
    this.records = new FenceRecords(store, descriptor);
    this.countMax = countMax;
  }

  /// Returns the names of the locks whose fencing tokens an operation checks or imports.
  public static List<String> locksOf(Operation operation) {
    return switch (operation) {
      case Operation.Write write ->
          write.condition() instanceof Condition.Fenced fenced ? List.of(fenced.lock()) : List.of();
      case Operation.OfTransaction(TransactionRequest.Prepare it) -> locksOf(it.steps());
      case Operation.OfTransaction(TransactionRequest.Decide it) -> locksOf(it.steps());
      case Operation.MigrationOperation(MigrationRequest.MergeFences it) ->
          List.copyOf(it.tokens().tokens().keySet());
      case Operation.MigrationOperation(MigrationRequest.AdoptState it) ->
          locksOfPages(List.of(it.state()));
      case Operation.MigrationOperation(MigrationRequest.MergeOutcomes it) ->
          locksOfPages(it.pages());
      default -> List.of();
    };
  }

  private static List<String> locksOf(List<Step> steps) {
    List<String> found = new ArrayList<>();
    for (Step step : steps) {
      Operation.Write write = step.write();
      if (write != null) {
        found.addAll(locksOf(write));
      }
    }
    return found;
  }

  private static List<String> locksOfPages(List<Bytes> pages) {
    return pages.stream()
        .flatMap(page -> decode(MigratedWriteOutcomes.fencesOf(page)).tokens().keySet().stream())
        .toList();
  }

  /// Decodes the fencing tokens that a migration's source table has encoded with [#toBytes].
  public static FencingTokens decode(Bytes tokens) {
    try {
      return tokens.isEmpty() ? FencingTokens.NONE : FencingTokens.read(new ByteReader(tokens));
    } catch (MalformedException e) {
      throw new IllegalStateException("the fencing tokens of another replica cannot be read", e);
    }
  }

  /// Returns whether Redis commands have written to this partition. The node that executes them
  /// holds a lock, and its writes carry that lock's fencing token. That token is always cached, so
  /// this needs no read.
  boolean knowsExecutor() {
    return locks.containsKey(RedisItems.EXECUTOR_LOCK);
  }

  /// Makes the partition retain a fencing token for every lock from now on, instead of evicting the
  /// lowest ones beyond a limit as release 0.5.0 does.
  public void retainAll(Store.Batch batch) {
    if (!header.retainsAll()) {
      long highest = lowestFirst.isEmpty() ? 0 : lowestFirst.last().token();
      change(new Header(header.floor(), true, highest), batch);
    }
  }

  /// Returns the store keys that [#fetch] would read for the given locks, for prefetching.
  List<Bytes> keysToRead(List<String> wanted) {
    return uncached(wanted).stream().map(records::key).toList();
  }

  private List<String> uncached(List<String> wanted) {
    return wanted.isEmpty() || !header.retainsAll()
        ? List.of()
        : wanted.stream()
            .filter(lock -> !lock.isEmpty() && !locks.containsKey(lock))
            .distinct()
            .toList();
  }

  /// Caches the fencing tokens that a command of an ordered partition uses, and then runs `done`.
  void fetch(Command command, LogEntry entry, Store.Batch batch, Runnable done) {
    // A migration later asks for the tokens raised since its first read. Only a partition that
    // retains all tokens records the log position of each change.
    if (command.retainsFences()
        || command.operation()
            instanceof Operation.MigrationOperation(MigrationRequest.ReadFences _)) {
      retainAll(batch);
    }
    fetch(locksOf(command.operation()), new Position(entry.term(), entry.index()), done);
  }

  /// Caches the tokens of the locks that the log entry at a position uses, and then runs `done`.
  public void fetch(List<String> wanted, Position at, Runnable done) {
    position = at;
    if (cachedAfter == null && !at.equals(Position.START)) {
      cachedAfter = at;
    }
    List<String> missing = uncached(wanted);
    if (missing.isEmpty()) {
      done.run();
    } else {
      new Fetch(missing, done).proceed();
    }
  }

  /// Reads the tokens of several locks into the cache, one at a time. It loops while the store
  /// responds immediately, because recursion could overflow the stack.
  private final class Fetch {
    private final List<String> wanted;
    private final Runnable done;
    private final ReadAhead readAhead;
    private int next;
    private boolean isReading;
    private boolean isLooping;

    Fetch(List<String> wanted, Runnable done) {
      this.wanted = wanted;
      this.done = done;
      this.readAhead = new ReadAhead(store, wanted.size(), i -> records.key(wanted.get(i)));
    }

    void proceed() {
      isLooping = true;
      while (!isReading && next < wanted.size()) {
        isReading = true;
        store.get(records.key(wanted.get(next)), this::found);
      }
      isLooping = false;
      if (isReading) {
        readAhead.waitingFor(next);
      } else {
        readAhead.close();
        done.run();
      }
    }

    private void found(@Nullable Bytes record) {
      // The store still has a token that the pending batch evicts, which must not be cached.
      String lock = wanted.get(next++);
      if (record != null && !unwritten.containsKey(records.key(lock))) {
        cache(lock, FenceRecords.Token.decode(record).token());
      }
      isReading = false;
      if (!isLooping) {
        proceed();
      }
    }
  }

  /// Records the fencing token of a write and returns null or, if the token is stale, returns the
  /// error message for the write.
  @Nullable String checkToken(String lock, long token, Store.Batch batch) {
    Seen seen = locks.get(lock);
    if (token < (seen == null ? header.floor() : seen.token())) {
      DefensiveBranch.STALE_FENCING_TOKEN.taken();
      return fault(lock, token, seen);
    }
    raise(lock, token, batch);
    evict(batch);
    return null;
  }

  /// Merges in the fencing tokens that a migration or restore has copied from another partition,
  /// retaining the higher token of each lock.
  public void adopt(FencingTokens other, Store.Batch batch) {
    raiseFloor(other.floor(), batch);
    other.tokens().forEach((lock, token) -> raise(lock, token, batch));
    evict(batch);
  }

  /// Encodes the fencing tokens for the target table of a migration's cutover, with the floor, the
  /// lowest token accepted for other locks. Returns no bytes if there are none. A partition that
  /// never evicts tokens may have too many, so it encodes only the floor, and its tokens must be
  /// read in pages with [#read].
  public Bytes toBytes() {
    SortedMap<String, Long> tokens = new TreeMap<>();
    if (!header.retainsAll()) {
      lowestFirst.forEach(each -> tokens.put(each.lock(), each.token()));
    }
    return header.floor() == 0 && tokens.isEmpty()
        ? Bytes.EMPTY
        : new FencingTokens(header.floor(), tokens).encode();
  }

  /// Encodes the in-memory fencing token state that must be equal on all replicas, so that a
  /// simulation can compare it.
  Bytes inMemoryState() {
    return new ByteWriter().bytes(header.encode()).bool(knowsExecutor()).raw(toBytes()).take();
  }

  /// Reads a page of fencing tokens for another table, including those in the pending batch.
  ///
  /// @param at the last applied entry
  public void read(MigrationRequest.ReadFences request, Position at, Consumer<FencePage> done) {
    long floor = header.floor();
    SortedMap<String, Long> changes = cachedChanges(request);
    if (changes != null) {
      done.accept(new FencePage(new FencingTokens(floor, changes), Bytes.EMPTY, at));
      return;
    }
    records.page(
        request,
        new TreeMap<>(unwritten),
        (tokens, next) -> done.accept(new FencePage(new FencingTokens(floor, tokens), next, at)));
  }

  /// Returns the fencing tokens that were raised after the request's log position, from the cache.
  /// Returns null if the cache may not have them all, or if they exceed a page. A cutover thus
  /// usually avoids scanning the store while the table is locked.
  private @Nullable SortedMap<String, Long> cachedChanges(MigrationRequest.ReadFences request) {
    if (!header.retainsAll() || cachedAfter == null || cachedAfter.isAfter(request.after())) {
      return null;
    }
    SortedMap<String, Long> changes = new TreeMap<>();
    long bytes = 0;
    for (Seen each : lowestFirst) {
      if (each.at().isAfter(request.after())) {
        changes.put(each.lock(), each.token());
        bytes += records.key(each.lock()).length() + Long.BYTES;
      }
    }
    return bytes <= Math.min(request.sizeMax(), MigrationRequest.ReadFences.SIZE_MAX)
        ? changes
        : null;
  }

  private String fault(String lock, long token, @Nullable Seen seen) {
    String why =
        seen == null
            ? Text.format(
                "the lock '%s' may have a newer holder: since a cluster restore or an eviction by"
                    + " release 0.5.0, tokens below %d are rejected, and this write has %d",
                lock, header.floor(), token)
            : Text.format(
                "the lock '%s' has a newer holder: its token is %d, this write has %d",
                lock, seen.token(), token);
    return why + ". Stop, and acquire the lock again";
  }

  private void raise(String lock, long token, Store.Batch batch) {
    Seen seen = locks.get(lock);
    // A lock with an empty name would have the same store key as the header record.
    if (lock.isEmpty() || (seen != null && token <= seen.token())) {
      return;
    }
    Position at = header.retainsAll() ? position : Position.START;
    cache(new Seen(lock, token, at));
    Bytes record = new FenceRecords.Token(token, at).encode();
    batch.put(records.key(lock), record);
    unwritten.put(records.key(lock), record);
    if (header.retainsAll() && token > header.highest()) {
      change(new Header(header.floor(), true, token), batch);
    }
  }

  private void cache(String lock, long token) {
    cache(new Seen(lock, token, Position.START));
  }

  private void cache(Seen next) {
    Seen before = locks.put(next.lock(), next);
    if (before != null) {
      lowestFirst.remove(before);
    }
    lowestFirst.add(next);
  }

  private void evict(Store.Batch batch) {
    while (!header.retainsAll() && locks.size() > countMax) {
      Seen lowest = lowestFirst.removeFirst();
      locks.remove(lowest.lock());
      batch.delete(records.key(lowest.lock()));
      unwritten.put(records.key(lowest.lock()), Bytes.EMPTY);
      raiseFloor(lowest.token(), batch);
    }
  }

  private void raiseFloor(long floor, Store.Batch batch) {
    if (floor > header.floor()) {
      change(new Header(floor, header.retainsAll(), header.highest()), batch);
    }
  }

  private void change(Header next, Store.Batch batch) {
    header = next;
    batch.put(records.headerKey(), next.encode());
  }

  /// Called when the pending batch is in the store. Empties the token cache if it is over its
  /// limit, which is safe because the store has every token.
  public void written() {
    unwritten.clear();
    if (header.retainsAll() && locks.size() > countMax) {
      Seen executor = locks.get(RedisItems.EXECUTOR_LOCK);
      locks.clear();
      lowestFirst.clear();
      cachedAfter = position.equals(Position.START) ? null : position;
      if (executor != null) {
        cache(executor.lock(), executor.token());
      }
    }
  }

  Store.Range range() {
    return records.range();
  }

  /// Discards the fencing tokens in memory, and reloads them from the store.
  public void load(Runnable done) {
    locks.clear();
    lowestFirst.clear();
    unwritten.clear();
    cachedAfter = null;
    records.header(
        stored -> {
          header = stored;
          if (stored.retainsAll()) {
            fetch(List.of(RedisItems.EXECUTOR_LOCK), Position.START, done);
          } else {
            records.readAll(this::cache, done);
          }
        });
  }
}
