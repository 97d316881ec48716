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
import org.jspecify.annotations.Nullable;

/// Records which changes of its table a global index includes. Stored as `format u8 = 1 · known
/// millis, or the build, LEB128 · position text`.
///
/// @param position the position in the table's change feed up to which the index includes all
///   changes; null while the index is being built
/// @param knownMillis the time up to which the index includes all changes, in milliseconds since
///   1970
/// @param build identifies the running build, so that the progress of an earlier build is ignored;
///   0 once the index is built, or if an earlier release started the build
public record IndexState(@Nullable ChangePosition position, long knownMillis, long build) {
  private static final int FORMAT = 1;

  public IndexState(ChangePosition position, long knownMillis) {
    this(position, knownMillis, 0);
  }

  public static IndexState building(long build) {
    return new IndexState(null, 0, build);
  }

  /// Returns whether the index is built, and includes the given log index of each partition.
  public boolean includes(Map<PartitionId, Long> needed) throws MalformedException {
    if (position == null) {
      return false;
    }
    for (Map.Entry<PartitionId, Long> each : needed.entrySet()) {
      Bytes known = position.partitions().get(each.getKey());
      if (each.getValue() > (known == null ? 0 : PartitionPosition.read(known).index())) {
        return false;
      }
    }
    return true;
  }

  public Value encode() {
    ByteWriter out = new ByteWriter(64).u8(FORMAT).varint(position == null ? build : knownMillis);
    return Value.bytes(out.text(position == null ? "" : position.toString()).take());
  }

  /// @param item the row that stores the state; null if no build has started
  public static IndexState of(@Nullable Item item) throws MalformedException {
    if (item == null) {
      return building(0);
    }
    ByteReader in = new ByteReader(item.single().value().bytes());
    if (in.u8() != FORMAT) {
      throw new MalformedException("the index state was written by a newer release");
    }
    long known = in.varint();
    String position = in.text();
    in.finish();
    return position.isEmpty()
        ? building(known)
        : in.valid("a position", unused -> new IndexState(ChangePosition.parse(position), known));
  }
}
