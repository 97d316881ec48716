package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The last change of a partition that somebody has read: where it was, and when it was made. After
/// a backup was put back there is another change at that place, or none, and what the reader has
/// missed is not known. Immutable.
///
/// Those of a position, format 1: `format u8 = 1 · earliest millis LEB128 · (partition LEB128, as
/// the difference to the one before · origin LEB128 · index LEB128 · millis LEB128, behind the
/// earliest · read to LEB128, behind the index)…`.
///
/// @param origin of the replica whose log it is; 0 where there is one log
/// @param index of the log's entry that made the change; 0 where there was none yet
/// @param millis when it was made, by the log
/// @param readTo up to this entry there was no other change. Programs of earlier releases hand on a
///   witness with later positions: it says nothing of what lies between
public record ChangeWitness(long origin, long index, long millis, long readTo) {
  private static final int FORMAT = 1;

  /// The last change before a position; null for a position that no node gave.
  ///
  /// @param position in a partition, see [PartitionPosition]
  public static @Nullable ChangeWitness of(Bytes position, HybridTime time) {
    try {
      PartitionPosition behind = PartitionPosition.read(position);
      return new ChangeWitness(
          behind.origin(), behind.lastRead(), time.millis(), behind.lastRead());
    } catch (MalformedException unused) {
      return null;
    }
  }

  /// The same for who has read on to a position and found no other change.
  public ChangeWitness readTo(PartitionPosition position) {
    return new ChangeWitness(origin, index, millis, Math.max(index, position.lastRead()));
  }

  static Bytes encode(SortedMap<PartitionId, ChangeWitness> all) {
    // An FeedPositionClusterTag has no time, and must not lengthen the times of the others.
    long earliest =
        all.entrySet().stream()
            .filter(each -> each.getKey().value() != 0 || each.getValue().millis() != 0)
            .mapToLong(each -> each.getValue().millis())
            .min()
            .orElse(0);
    ByteWriter out = new ByteWriter(16 + 12 * all.size()).u8(FORMAT).varint(earliest);
    long before = 0;
    for (Map.Entry<PartitionId, ChangeWitness> each : all.entrySet()) {
      ChangeWitness witness = each.getValue();
      out.varint(each.getKey().value() - before).varint(witness.origin()).varint(witness.index());
      out.varint(witness.millis() - earliest).varint(witness.readTo() - witness.index());
      before = each.getKey().value();
    }
    return out.take();
  }

  /// Nothing for a format of a later release.
  static SortedMap<PartitionId, ChangeWitness> decode(Bytes bytes) throws MalformedException {
    TreeMap<PartitionId, ChangeWitness> all = new TreeMap<>();
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != FORMAT) {
      return all;
    }
    long earliest = in.varint();
    long id = 0;
    while (in.remaining() > 0) {
      id += in.natural();
      long origin = in.varint();
      long index = in.varint();
      long millis = earliest + in.varint();
      all.put(new PartitionId(id), new ChangeWitness(origin, index, millis, index + in.varint()));
    }
    return all;
  }
}
