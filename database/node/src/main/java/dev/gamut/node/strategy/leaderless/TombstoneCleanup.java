package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.ItemWriter;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Scans a replica's items for tombstones that the dot log (the in-memory map from recent dots to
/// their keys) does not list. These *untracked* tombstones predate the process, were evicted from
/// the dot log, or arrived in a full sync. On a handoff node, the same scan finds the writes that
/// have been delivered to the replicas. One such scan is a *sweep*.
///
/// A sweep reads the whole partition, so it starts only once an untracked dot is collectable. It
/// reads one page at a time, and the next one when the tombstones have been removed. On a busy loop
/// it slows down to one page per maintenance interval wherever tombstones are sparse.
///
/// A page has 256 items, and tombstones are sparse below one in eight. A loop is busy in each
/// second in which it has received more than 32 requests.
final class TombstoneCleanup {
  private static final int COUNT_MAX = 256;
  private static final Limit BYTES_MAX =
      new Limit("leaderless.sweep-page-bytes", 256 << 10, 100, 1_000);

  /// The estimated number of bytes that removing a tombstone writes, for pacing.
  private static final int DELETE_BYTES = 64;

  /// The number of requests in a maintenance interval above which the event loop counts as busy, so
  /// that the scan for tombstones slows down.
  private static final int IDLE_REQUESTS_MAX = 32;

  /// The number of items per tombstone above which a scanned page counts as having few tombstones.
  /// A busy event loop scans such regions more slowly.
  private static final int ITEMS_PER_TOMBSTONE_MAX = 8;

  private static final RarePath YIELD = new RarePath("leaderless.sweep-yield");

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final Collector collector;
  private final boolean isHandoffNode;

  /// For each origin, a range of dots that may include tombstones which the dot log does not list.
  /// The next scan of all items looks for them.
  private final Map<Long, Range> untracked = new TreeMap<>();

  /// The dots whose tombstones the current scan of all items looks for, because the dot log does
  /// not list them.
  private Frontier sought = Frontier.EMPTY;

  /// The key at which the current scan for tombstones continues; null if no scan is running.
  private @Nullable Bytes from;

  private Frontier collectable = Frontier.EMPTY;
  private long requestsBeforeInterval;
  private boolean isPageInFlight;
  private boolean isClosed;

  /// Removes the collectable tombstones of some keys.
  interface Collector {
    /// Removes from the items of these keys the tombstones whose dots are in `collectable`, and
    /// then calls `done`.
    void collect(List<Bytes> encodedKeys, Frontier collectable, Runnable done);
  }

  private record Range(long first, long last) {
    Range hull(Range other) {
      return new Range(Math.min(first, other.first), Math.max(last, other.last));
    }
  }

  TombstoneCleanup(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      boolean isHandoffNode,
      Collector collector) {
    this.isHandoffNode = isHandoffNode;
    this.host = host;
    this.descriptor = descriptor;
    this.collector = collector;
  }

  void collectable(Frontier dots) {
    collectable = dots;
  }

  /// Schedules a scan of all items for any tombstones with these dots. It is needed for dots that
  /// the dot log does not list, because their keys are unknown. Their writes must already be in the
  /// store.
  void addUntracked(Frontier dots) {
    dots.forEach(this::addUntracked);
  }

  /// Registers a dot that may be a tombstone which the dot log does not list, so that a later scan
  /// of all items finds it. Its write must already be in the store.
  void addUntracked(Dot dot) {
    addUntracked(dot.origin(), dot.sequence(), dot.sequence());
  }

  private void addUntracked(long origin, long first, long last) {
    untracked.merge(origin, new Range(first, last), Range::hull);
  }

  /// Starts a scan of all items for collectable tombstones if one is due, or resumes one that has
  /// paused because the event loop was busy.
  void runMaintenance() {
    requestsBeforeInterval = host.backpressure().requestCount();
    if (from == null) {
      startIfDue();
    }
    readPage();
  }

  private void startIfDue() {
    Frontier dots = Frontier.EMPTY;
    for (Map.Entry<Long, Range> entry : untracked.entrySet()) {
      Range range = entry.getValue();
      dots = dots.join(Frontier.ofRange(entry.getKey(), range.first(), range.last()));
    }
    if (dots.intersects(collectable)) {
      sought = dots;
      untracked.clear();
      from = StoreKeys.itemsFrom(descriptor);
    }
  }

  private void readPage() {
    Bytes start = from;
    if (start == null || isPageInFlight || isClosed) {
      return;
    }
    isPageInFlight = true;
    int countMax = host.limits().page(COUNT_MAX);
    Store.Range range =
        new Store.Range(start, StoreKeys.itemsTo(descriptor), countMax, BYTES_MAX.getInt());
    host.store().scan(range, this::sweep);
  }

  private void sweep(Store.Page page) {
    List<Bytes> encodedKeys = new ArrayList<>();
    for (Store.Entry entry : page.entries()) {
      Item item = ItemWriter.decode(entry.value());
      Item rest = isHandoffNode ? item.without(collectable) : item.withoutTombstones(collectable);
      if (!rest.equals(item)) {
        encodedKeys.add(StoreKeys.encodedKeyOf(entry.key()));
      }
      for (Item.Sibling sibling : rest.siblings()) {
        // A collectable marker that remains is in use until the next reset of its counter.
        if ((isHandoffNode || sibling.value().isTombstone())
            && sought.covers(sibling.dot())
            && !collectable.covers(sibling.dot())) {
          addUntracked(sibling.dot());
        }
      }
    }
    from = page.next();
    boolean isSparse = page.entries().size() > encodedKeys.size() * ITEMS_PER_TOMBSTONE_MAX;
    long bytes = (long) encodedKeys.size() * DELETE_BYTES;
    Runnable next = () -> host.loop().post(() -> endPage(isSparse));
    if (encodedKeys.isEmpty()) {
      next.run();
    } else {
      collector.collect(
          encodedKeys,
          collectable,
          () -> host.backpressure().paceMaintenance(descriptor, bytes, next));
    }
  }

  private void endPage(boolean isSparse) {
    isPageInFlight = false;
    long requests = host.backpressure().requestCount() - requestsBeforeInterval;
    boolean yields = (isSparse && requests > IDLE_REQUESTS_MAX) || YIELD.isTaken();
    if (!yields && host.hasDiskSpace()) {
      readPage();
    }
  }

  void close() {
    isClosed = true;
  }
}
