package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableId;

/// A synchronous index, as the log of an indexed partition records it: `table varint · IndexSpec ·
/// unique u8 · hash u8`.
///
/// @param rows the table that stores the index
/// @param order the key order of the indexed table
public record IndexDefinition(TableId rows, IndexSpec index, boolean isUnique, PartitionBy order) {
  public IndexDefinition {
    index = index.with(IndexSpec.Scope.GLOBAL);
  }

  public void write(ByteWriter out) {
    index.write(out.varint(rows.value()));
    out.bool(isUnique).bool(order == PartitionBy.HASH);
  }

  public static IndexDefinition read(ByteReader in) throws MalformedException {
    return new IndexDefinition(
        new TableId(in.natural()),
        IndexSpec.read(in),
        in.bool(),
        in.bool() ? PartitionBy.HASH : PartitionBy.RANGE);
  }
}
