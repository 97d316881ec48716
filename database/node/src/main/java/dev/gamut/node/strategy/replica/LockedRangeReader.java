package dev.gamut.node.strategy.replica;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Text;
import dev.gamut.io.Loop;
import dev.gamut.model.Item;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeLock;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.Result;
import dev.gamut.wire.Selection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the items that match the ranges which a transaction has locked in this partition.
///
/// No item can start to match while the lock is held, so the pages need not be read from one state.
/// An item counts as expired only if its deadline precedes the prepare's log entry, which no later
/// leader can reverse. The transaction's keys were validated at that time too, so it cannot find
/// one item both present and expired.
public final class LockedRangeReader {
  /// More matches than a transaction can account for: its keys, and as many excluded documents.
  public static final int MATCH_COUNT_MAX = 2 * Limits.TRANSACTION_KEY_COUNT_MAX + 1;

  private static final Limit PAGE_COUNT = new Limit("transaction.range-page", 256, 1, 4);
  private static final int FIRST_QUERY_COUNT = 16;
  private static final long EXAMINED_BYTES_MAX = 64 << 20;

  /// The work after which the reads of a transaction continue in a later turn of the event loop. An
  /// item counts as its size plus [#ITEM_BYTES].
  private static final Limit TURN_BYTES =
      new Limit("transaction.range-turn-bytes", 1 << 20, 1, 2_000);

  private static final int ITEM_BYTES = 512;
  private static final int MATCH_BYTES_MAX = Limits.TRANSACTION_SIZE_MAX;

  private static final Outcome.Aborted TOO_MANY =
      new Outcome.Aborted(
          -1,
          Text.format(
              "a range read examines more than %d items or %d MiB in one partition; narrow the"
                  + " range, or query an index",
              RangeRead.EXAMINED_MAX, EXAMINED_BYTES_MAX >> 20));

  private final Store store;
  private final Loop loop;
  private final PartitionDescriptor descriptor;
  private final Function<HybridTime, IndexReader> indexesAt;
  private final Supplier<Applier> appliers;

  LockedRangeReader(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LocalIndexes indexes,
      Supplier<Applier> appliers) {
    this.store = host.store();
    this.loop = host.loop();
    this.descriptor = descriptor;
    this.appliers = appliers;
    this.indexesAt =
        time ->
            new IndexReader(
                host.store(),
                descriptor,
                indexes,
                ItemExpiry.atLogTime(host, () -> time),
                (_, item) -> item.shown());
  }

  /// Reads the ranges, and calls one of the callbacks.
  ///
  /// @param prepared the time of the log entry that locked the ranges
  /// @param isLocked returns whether the transaction still holds its locks; the reads stop
  ///   otherwise
  /// @param found receives the encoded keys of each range's matches
  public void read(
      List<RangeLock> ranges,
      HybridTime prepared,
      BooleanSupplier isLocked,
      Consumer<List<List<Bytes>>> found,
      Consumer<Outcome.Aborted> failed) {
    Reads all = new Reads(ranges.size() + 1, isLocked, found, failed);
    for (RangeLock range : ranges) {
      all.pages.add(new Read(all, range, prepared)::start);
    }
    all.readPages();
    all.completed();
  }

  /// The reads for one transaction.
  private final class Reads {
    final Applier applier = appliers.get();
    final BooleanSupplier isLocked;
    final List<List<Bytes>> matches = new ArrayList<>();
    final Consumer<List<List<Bytes>>> found;
    final Consumer<Outcome.Aborted> failed;
    Outcome.@Nullable Aborted fault;
    long matchBytes;
    int pendingCount;

    /// The reads of pages that have yet to start.
    final Deque<Runnable> pages = new ArrayDeque<>();

    long turnBytes;
    boolean isReading;

    Reads(
        int pendingCount,
        BooleanSupplier isLocked,
        Consumer<List<List<Bytes>>> found,
        Consumer<Outcome.Aborted> failed) {
      this.isLocked = isLocked;
      this.pendingCount = pendingCount;
      this.found = found;
      this.failed = failed;
    }

    /// Starts the waiting reads. The store can respond immediately, so they are spread over turns.
    void readPages() {
      if (isReading) {
        return;
      }
      isReading = true;
      while (!pages.isEmpty() && turnBytes < TURN_BYTES.get()) {
        Runnable page = pages.remove();
        turnBytes += ITEM_BYTES;
        if (fault != null || applier.isClosed()) {
          completed();
        } else {
          page.run();
        }
      }
      isReading = !pages.isEmpty();
      if (isReading) {
        loop.post(this::resume);
      }
    }

    private void resume() {
      if (!isLocked.getAsBoolean()) {
        fault = Outcome.Aborted.COLLISION;
      }
      turnBytes = 0;
      isReading = false;
      readPages();
    }

    void completed() {
      if (--pendingCount > 0) {
        return;
      }
      if (applier.isClosed()) {
        failed.accept(Outcome.Aborted.unavailable(-1, "a replica discarded its data"));
      } else if (fault != null) {
        failed.accept(fault);
      } else {
        found.accept(matches);
      }
    }
  }

  /// The read of one range.
  private final class Read {
    private final Reads all;
    private final RangeLock range;
    private final HybridTime time;
    private final List<Bytes> matches = new ArrayList<>();
    private long examinedCount;
    private long examinedBytes;

    Read(Reads all, RangeLock range, HybridTime time) {
      this.time = time;
      this.all = all;
      this.range = range;
      all.matches.add(matches);
    }

    void start() {
      RangeLock.IndexBounds bounds = range.index();
      if (bounds != null && bounds.index().id() != 0) {
        query(bounds, Bytes.EMPTY, FIRST_QUERY_COUNT);
        return;
      }
      Bytes from = range.from().compareTo(descriptor.from()) > 0 ? range.from() : descriptor.from();
      scan(StoreKeys.item(descriptor.table(), from));
    }

    private void scan(Bytes from) {
      Bytes to = range.to();
      Bytes end = StoreKeys.itemsTo(descriptor);
      if (to != null && descriptor.holds(to)) {
        end = StoreKeys.item(descriptor.table(), to);
      }
      store.scan(
          new Store.Range(from, end, PAGE_COUNT.getInt(), Limits.PAGE_SIZE_MAX),
          page -> {
            for (Store.Entry entry : page.entries()) {
              Item item = ItemWriter.decode(entry.value());
              if (item.deadlineMillis() > time.millis()) {
                examine(StoreKeys.encodedKeyOf(entry.key()), item);
              }
            }
            count(page.entries().size());
            proceed(page.next(), this::scan);
          });
    }

    private void query(RangeLock.IndexBounds bounds, Bytes start, int count) {
      long id = bounds.index().id();
      IndexReader indexes = indexesAt.apply(time);
      Result.Refused refused = indexes.refusal(id);
      if (refused != null) {
        all.fault = Outcome.Aborted.unavailable(-1, refused.message());
        all.completed();
        return;
      }
      Selection direction = bounds.isDescending() ? Selection.ALL.descending() : Selection.ALL;
      indexes.read(
          new Operation.Query(
              id, bounds.from(), bounds.to(), start, count, Limits.PAGE_SIZE_MAX, direction),
          Store.Caller.PATIENT,
          found -> {
            Bytes next = found.matches().next();
            for (Result.Match each : found.matches().items()) {
              if (bounds.isBeyond(Bytes.concat(each.entry(), each.encodedKey()))) {
                next = null;
                break;
              }
              examine(each.encodedKey(), each.item());
            }
            count(found.matches().examined());
            proceed(next, position -> query(bounds, position, PAGE_COUNT.getInt()));
          });
    }

    private void count(long itemCount) {
      examinedCount += itemCount;
      all.turnBytes += itemCount * ITEM_BYTES;
    }

    private void examine(Bytes encodedKey, Item item) {
      Value value = item.single().value();
      examinedBytes += value.bytes().length();
      all.turnBytes += value.bytes().length();
      if (matches.size() < MATCH_COUNT_MAX && range.matches(encodedKey, value)) {
        matches.add(encodedKey);
        all.matchBytes += encodedKey.length();
      }
    }

    private void proceed(@Nullable Bytes next, Consumer<Bytes> readFrom) {
      boolean isDone = next == null || matches.size() >= MATCH_COUNT_MAX;
      if (all.matchBytes > MATCH_BYTES_MAX
          || (!isDone
              && (examinedCount > RangeRead.EXAMINED_MAX || examinedBytes > EXAMINED_BYTES_MAX))) {
        all.fault = TOO_MANY;
      }
      if (next == null || isDone || all.fault != null || all.applier.isClosed()) {
        all.completed();
      } else {
        all.pages.add(() -> readFrom.accept(next));
        all.readPages();
      }
    }
  }
}
