package dev.gamut.model.internal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.ChangeWitness;
import dev.gamut.model.PartitionPosition;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The delivered part of a [dev.gamut.model.ChangeRecord] of an ordered table. Internal and
/// immutable.
///
/// The partition's position remains before the record, and the next reader omits these changes. A
/// [ChangePosition] stores this as the [ChangeWitness] of partition 2^30 + ID, which release 0.5.0
/// ignores.
///
/// @param index the record's log entry
/// @param number the [PartitionPosition#records] after the record
/// @param millis the time of the entry
/// @param count the number of delivered changes
public record PartialChangeRecord(long index, long number, long millis, long count) {
  public static final PartitionId FIRST = new PartitionId(1 << 30);

  /// Differs from the first byte of every [PartitionPosition].
  private static final int KIND = 0x7f;

  public static PartitionId key(PartitionId partition) {
    return new PartitionId(FIRST.value() + partition.value());
  }

  /// Returns how much of a record precedes a position.
  ///
  /// @param end the partition's position after the record
  public static PartialChangeRecord in(
      ChangePosition position, PartitionId partition, PartitionPosition end, HybridTime time) {
    PartialChangeRecord none =
        new PartialChangeRecord(end.lastRead(), end.records(), time.millis(), 0);
    ChangeWitness saved = position.witnesses().get(key(partition));
    PartialChangeRecord part =
        saved == null ? none : none.withCount(saved.readTo() - saved.index());
    return part.witness().equals(saved) ? part : none;
  }

  public PartialChangeRecord withCount(long delivered) {
    return new PartialChangeRecord(index, number, millis, delivered);
  }

  private ChangeWitness witness() {
    return new ChangeWitness(number, index, millis, index + count);
  }

  /// Replaces the partial record of a partition; null removes it.
  public static ChangePosition set(
      ChangePosition position, PartitionId partition, @Nullable PartialChangeRecord part) {
    if (part == null && !position.witnesses().containsKey(key(partition))) {
      return position;
    }
    SortedMap<PartitionId, ChangeWitness> witnesses = new TreeMap<>(position.witnesses());
    witnesses.compute(key(partition), (unused, old) -> part == null ? null : part.witness());
    return new ChangePosition(position.kind(), position.table(), position.partitions(), witnesses);
  }

  /// Returns bytes that a client uses in place of a [PartitionPosition], and never sends.
  public Bytes encode() {
    return new ByteWriter(24)
        .u8(KIND)
        .varint(index)
        .varint(number)
        .varint(millis)
        .varint(count)
        .take();
  }

  /// Reverses [#encode], and returns null for a [PartitionPosition].
  public static @Nullable PartialChangeRecord decode(Bytes encoded) {
    ByteReader in = new ByteReader(encoded);
    try {
      return encoded.isEmpty() || in.u8() != KIND
          ? null
          : new PartialChangeRecord(in.varint(), in.varint(), in.varint(), in.varint());
    } catch (MalformedException e) {
      throw new IllegalArgumentException("invalid partial record", e);
    }
  }
}
