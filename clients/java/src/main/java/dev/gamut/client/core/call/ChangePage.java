package dev.gamut.client.core.call;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.internal.PartialChangeRecord;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Assembles a page of changes from several partitions, up to the size limit of a response. The
/// size includes each change's table-wide position, which is long if there are many partitions.
final class ChangePage {
  /// The size limit of a page in bytes. The first record of changes is included whatever its size.
  static final int SIZE_MAX = 1 << 20;

  /// The overhead of each change, apart from its values and position.
  private static final int FIELDS_SIZE = 256;

  private static final RarePath EARLY_END = new RarePath("client.feed-short-page");

  private final PartitionBy partitionBy;
  private final List<TableChange> changes = new ArrayList<>();
  private final long positionSize;
  private ChangePosition position;
  private long left;

  /// @param position the feed position before the page's first change
  ChangePage(PartitionBy partitionBy, ChangePosition position, int sizeMax) {
    this.left = EARLY_END.isTaken() ? 1 : sizeMax;
    this.partitionBy = partitionBy;
    this.position = position;
    this.positionSize = position.toString().length();
  }

  List<TableChange> changes() {
    return changes;
  }

  /// Returns the position after the last change.
  ChangePosition position() {
    return changes.isEmpty() ? position : changes.getLast().position();
  }

  /// Moves as many of a partition's buffered records to this page as fit. A record is a group of
  /// changes that were stored together.
  void take(FollowedPartition partition) throws MalformedException {
    List<Result.EncodedChange> records = partition.page;
    ChangePosition before = position;
    int taken = 0;
    for (Result.EncodedChange encoded : records) {
      ChangeRecord record = ChangeRecord.decode(encoded.record());
      if (!hasRoom(encoded.record().length(), record.changes().size())) {
        break;
      }
      if (record.changes().size() > 1) {
        // The position of each change but a record's last is based on the position just before the
        // record, so compute that. A record with one change can reuse an earlier position.
        before = position();
      }
      add(partition, record, before, encoded.position());
      taken++;
    }
    partition.page = records.subList(taken, records.size());
    position = position();
  }

  private boolean hasRoom(int recordSize, int changeCount) {
    // As JSON, values are up to about twice as long.
    long size = 2L * recordSize + changeCount * (FIELDS_SIZE + positionSize);
    boolean hasRoom = size <= left || changes.isEmpty();
    left = hasRoom ? left - size : 0;
    return hasRoom;
  }

  private void add(
      FollowedPartition partition, ChangeRecord record, ChangePosition before, Bytes behind)
      throws MalformedException {
    List<ItemChange> all = record.changes();
    PartitionPosition end = PartitionPosition.read(behind);
    Dot dot = new Dot(partition.origin, end.lastRead());
    PartialChangeRecord delivered =
        PartialChangeRecord.in(before, partition.id, end, record.time());
    for (int i = Math.clamp(delivered.count(), 0, all.size()); i < all.size(); i++) {
      ItemChange change = all.get(i);
      Bytes next = behind;
      if (i < all.size() - 1) {
        next =
            partition.isOrdered
                ? delivered.withCount(i + 1L).encode()
                : before.partitions().getOrDefault(partition.id, Bytes.EMPTY);
      }
      changes.add(
          new TableChange(
              Key.fromEncodedKey(partitionBy, change.encodedKey()),
              record.time(),
              change.before(),
              isGone(change.after()) ? null : change.after(),
              version(record, i, dot),
              before,
              partition.id,
              next));
    }
  }

  /// Returns whether an item represents a deletion: it is null, or the tombstone that a leaderless
  /// table stores.
  private static boolean isGone(@Nullable Item item) {
    return item == null || item.live().isEmpty();
  }

  /// Returns the version of a change. With totally ordered writes, a deletion has no stored
  /// version, so it is derived from the log entry. If the same entry replaces an expired item, the
  /// new item has the entry's version, and the expiry has the old item's expiration time.
  private static Version version(ChangeRecord record, int index, Dot dot) {
    ItemChange change = record.changes().get(index);
    Item after = change.after();
    if (after != null) {
      return after.latest().single().version();
    }
    Item before = change.before();
    return before != null
            && before.deadlineMillis() <= record.time().millis()
            && isReplaced(record, index)
        ? new Version(HybridTime.ofMillis(before.deadlineMillis()), before.latest().single().dot())
        : new Version(record.time(), dot);
  }

  /// Returns whether the change at `index` is followed by a write of the same key from the same log
  /// entry. Assumes so if the entry's changes continue in another record.
  private static boolean isReplaced(ChangeRecord record, int index) {
    List<ItemChange> all = record.changes();
    return index + 1 == all.size()
        ? record.hasMore()
        : all.get(index + 1).encodedKey().equals(all.get(index).encodedKey());
  }
}
