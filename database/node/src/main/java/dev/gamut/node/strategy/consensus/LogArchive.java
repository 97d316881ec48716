package dev.gamut.node.strategy.consensus;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Holds, in the leader's store, the applied log entries that a follower will need after it has
/// installed a snapshot, when the journal has no space for them. All partitions of a node share the
/// journal, so retaining the entries there would eventually block all writes.
///
/// The archive is not durable state: its bounds exist only in memory, and a restart discards it.
///
/// The archive is abandoned (`log-archive-failed`), and the follower needs another snapshot, if the
/// disk is full, if the store is stalled while the journal is full, or if the archive exceeds both
/// 1 GiB and four times the partition's size. A follower that is persistently slower than the
/// writes does not catch up until they slow down. If it is the destination of a move, automatic
/// moves of other Raft replicas to its node also wait.
final class LogArchive {
  /// The size that an archive may reach however small its partition is.
  private static final Limit BYTES_ALLOWED = new Limit("consensus.archive-bytes", 1L << 30, 0, 500);

  /// An archive larger than `BYTES_ALLOWED` may grow to this multiple of the partition's size. A
  /// follower that needs a larger archive receives data more slowly than clients write it, and
  /// would never catch up.
  private static final int PARTITION_SIZES_MAX = 4;

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final int pageBytes;

  /// The archive contains the entries in `[first, end)`.
  private long first;

  private long end;

  /// The index of the last log entry that is to be copied from the journal into the archive.
  /// Copying runs in the background until it reaches this entry.
  private long target;

  private long bytes;
  private boolean isCopying;
  private boolean isStalled;
  private boolean isDeleting;
  private boolean isClosed;

  /// A counter that [#clear] increments. A copy from the journal that is in progress stops when it
  /// sees that the counter has changed.
  private long generation;

  LogArchive(ReplicaHost host, PartitionDescriptor descriptor, int pageBytes) {
    this.host = host;
    this.descriptor = descriptor;
    this.pageBytes = pageBytes;
  }

  /// Deletes the archived log entries that an earlier process left in the store. They are unusable,
  /// because the archive's bounds exist only in memory.
  void deleteLeftovers() {
    if (host.store().sizeBytes(key(0), key(Long.MAX_VALUE)) > 0) {
      delete();
    }
  }

  boolean isEmpty() {
    return first == end;
  }

  long first() {
    return first;
  }

  long end() {
    return end;
  }

  /// Returns why entries can no longer be archived; empty if they can.
  String obstacle() {
    if (host.isStoreFull()) {
      return "the disk is full";
    }
    if ((isStalled || isDeleting) && !host.hasDiskSpace()) {
      return "the journal is full and the store is stalled";
    }
    boolean isTooLarge =
        BYTES_ALLOWED.isExceededBy(bytes) && bytes > PARTITION_SIZES_MAX * partitionBytes();
    return isTooLarge ? "writes arrive faster than the replica catches up" : "";
  }

  private long partitionBytes() {
    return host.store().sizeBytes(StoreKeys.itemsFrom(descriptor), StoreKeys.itemsTo(descriptor));
  }

  /// Copies the log entries up to `lastIndex` from the journal into the archive, in the background.
  ///
  /// @param from where an empty archive starts
  void extend(long from, long lastIndex) {
    target = lastIndex;
    if (isCopying || isDeleting) {
      return;
    }
    if (isEmpty()) {
      first = from;
      end = from;
    }
    copyPage(generation);
  }

  private void copyPage(long startedIn) {
    if (startedIn != generation) {
      return;
    }
    isCopying = end <= target;
    if (isCopying) {
      host.readLog(end, target + 1, pageBytes, records -> write(records, startedIn));
    }
  }

  private void write(List<Bytes> records, long startedIn) {
    if (startedIn != generation) {
      return;
    }
    Store.Batch batch = new Store.Batch();
    for (int i = 0; i < records.size(); i++) {
      batch.put(key(end + i), records.get(i));
    }
    isCopying = !batch.isEmpty();
    isStalled = isCopying && host.store().write(batch) == Store.STALLED;
    if (isStalled) {
      host.store().onWritable(() -> write(records, startedIn));
    } else if (isCopying) {
      if (isEmpty()) {
        host.event(LogLine.of("log-archive-start", "partition", descriptor.id(), "index", first));
      }
      end += records.size();
      bytes += batch.sizeBytes();
      host.backpressure()
          .paceTransfer(descriptor.id(), batch.sizeBytes(), () -> copyPage(startedIn));
    }
  }

  /// Reads consecutive archived entries, starting at index `from`. The result is empty if the
  /// archive does not contain that index.
  void read(long from, long toExclusive, int bytesMax, Consumer<List<Bytes>> answer) {
    if (from < first || from >= end) {
      answer.accept(List.of());
      return;
    }
    long startedIn = generation;
    Store.Range range =
        new Store.Range(key(from), key(Math.min(toExclusive, end)), Integer.MAX_VALUE, bytesMax);
    host.store()
        .scan(
            range,
            page -> answer.accept(startedIn == generation ? consecutive(from, page) : List.of()));
  }

  private List<Bytes> consecutive(long from, Store.Page page) {
    List<Bytes> records = new ArrayList<>();
    for (Store.Entry entry : page.entries()) {
      if (!entry.key().equals(key(from + records.size()))) {
        break;
      }
      records.add(entry.value());
    }
    return records;
  }

  /// Discards all entries.
  void clear() {
    if (!isEmpty()) {
      host.event(LogLine.of("log-archive-end", "partition", descriptor.id(), "bytes", bytes));
      delete();
    }
    generation++;
    first = 0;
    end = 0;
    bytes = 0;
    isCopying = false;
    isStalled = false;
  }

  /// Stops copying log entries. The archived ones are deleted later, when the partition's next
  /// replica starts or its data is removed.
  void close() {
    isClosed = true;
    generation++;
  }

  private void delete() {
    Store.Batch batch = new Store.Batch().deleteRange(key(0), key(Long.MAX_VALUE));
    isDeleting = !isClosed && host.store().write(batch) == Store.STALLED;
    if (isDeleting) {
      host.store().onWritable(this::delete);
    }
  }

  private Bytes key(long index) {
    return StoreKeys.archivedEntry(descriptor, index);
  }
}
