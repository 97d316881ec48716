package dev.gamut.client.core.index;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Value;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An upper bound on the table writes that a global index reflects, as a log index for each
/// partition. A session that queries the index records it, because a missing row can reveal any of
/// those writes. The index worker deletes rows before it advances [IndexState], so it stores this
/// bound first.
///
/// `format u8 = 1 · count LEB128 · (partition LEB128 · log index LEB128)… · build LEB128`. Build 0
/// is omitted.
public final class IndexHorizon {
  private static final int FORMAT = 1;

  private final Map<PartitionId, Long> indexes = new TreeMap<>();
  private long build;

  /// @param item the row [IndexRows#HORIZON]; null if it does not exist
  public static IndexHorizon of(@Nullable Item item) throws MalformedException {
    IndexHorizon horizon = new IndexHorizon();
    if (item != null) {
      ByteReader in = new ByteReader(item.single().value().bytes());
      if (in.u8() != FORMAT) {
        throw new MalformedException("the index was written by a newer release");
      }
      for (int count = in.count(2); count > 0; count--) {
        horizon.indexes.put(new PartitionId(in.natural()), in.varint());
      }
      horizon.build = in.remaining() > 0 ? in.varint() : 0;
      in.finish();
    }
    return horizon;
  }

  /// Extends the horizon to a position of the table's change feed.
  public void include(ChangePosition position) throws MalformedException {
    for (Map.Entry<PartitionId, Bytes> each : position.partitions().entrySet()) {
      indexes.merge(each.getKey(), PartitionPosition.read(each.getValue()).lastRead(), Math::max);
    }
  }

  /// Returns the number of the last completed build; 0 if release 0.5.0 or earlier ran it.
  public long build() {
    return build;
  }

  public void setBuild(long completed) {
    build = completed;
  }

  public long indexOf(PartitionId partition) {
    return indexes.getOrDefault(partition, 0L);
  }

  public Value encode() {
    ByteWriter out = new ByteWriter().u8(FORMAT).varint(indexes.size());
    indexes.forEach((partition, index) -> out.varint(partition.value()).varint(index));
    return Value.bytes((build == 0 ? out : out.varint(build)).take());
  }
}
