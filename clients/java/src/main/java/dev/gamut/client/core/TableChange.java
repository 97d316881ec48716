package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.internal.PartialChangeRecord;
import org.jspecify.annotations.Nullable;

/// A change to one key, as delivered by a table's change feed.
///
/// @param time the time of the change in the partition's log
/// @param before the previous item; null if the key did not exist, and an item without siblings if
///   [#isBeforeOmitted]
/// @param after the new item; null if the key was deleted
/// @param version the version of the new item, or of the deletion
/// @param read the reader's position in the table's feed. For the key's partition, it is before
///   this change; `position()` combines it with `next`
/// @param partition the key's partition
/// @param next the partition's position after this change. If the change is not the last of its
///   record (the changes that were stored together), this is a [PartialChangeRecord], or in a
///   leaderless or multi-leader table the position before the record
public record TableChange(
    Key key,
    HybridTime time,
    @Nullable Item before,
    @Nullable Item after,
    Version version,
    ChangePosition read,
    PartitionId partition,
    Bytes next) {
  /// Returns whether the feed did not store the previous item, so that it is unknown whether the
  /// key existed.
  public boolean isBeforeOmitted() {
    return ChangeRecord.ItemChange.isOmitted(before);
  }

  /// Returns the position from which a reader resumes after this change.
  public ChangePosition position() {
    PartialChangeRecord part = PartialChangeRecord.decode(next);
    Bytes reached = part == null ? next : read.partitions().getOrDefault(partition, Bytes.EMPTY);
    boolean isBeforeAll = reached.equals(read.partitions().get(partition));
    return PartialChangeRecord.set(
        isBeforeAll ? read : read.with(partition, reached, ChangeWitness.of(reached, time)),
        partition,
        part);
  }

  /// Returns whether this is the last of the changes that were stored together.
  public boolean endsRecord() {
    return PartialChangeRecord.decode(next) == null
        && !next.equals(read.partitions().getOrDefault(partition, Bytes.EMPTY));
  }
}
