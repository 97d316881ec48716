package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartialRecord;
import org.jspecify.annotations.Nullable;

/// A change of a key of a table.
///
/// @param time when it was changed, by the partition's log
/// @param before what it held; null for nothing
/// @param after what it holds from then on; null for nothing
/// @param version that the item has since, or that its removal has
/// @param read up to where the other partitions had been read; the key's too, if `next` is not
///   behind this change
/// @param partition the key's
/// @param next the partition's position after this change. Within a record, it is a
///   [PartialRecord], or in a convergent table the position before the record
public record TableChange(
    Key key,
    HybridTime time,
    @Nullable Item before,
    @Nullable Item after,
    Version version,
    ChangePosition read,
    PartitionId partition,
    Bytes next) {
  /// Who goes on from here gets what comes next.
  public ChangePosition position() {
    PartialRecord part = PartialRecord.decode(next);
    Bytes reached = part == null ? next : read.partitions().getOrDefault(partition, Bytes.EMPTY);
    boolean isBeforeAll = reached.equals(read.partitions().get(partition));
    return PartialRecord.set(
        isBeforeAll ? read : read.with(partition, reached, ChangeWitness.of(reached, time)),
        partition,
        part);
  }

  /// Returns whether this is the last of the changes that were stored together.
  public boolean endsRecord() {
    return PartialRecord.decode(next) == null
        && !next.equals(read.partitions().getOrDefault(partition, Bytes.EMPTY));
  }
}
