package dev.gamut.wire;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;

/// Asks a replica of a migrated table for the latest write of a key, even if that is a delete or
/// has expired. The response is a [Result.MigrationState] with its version, or [Result.Missing] if
/// the replica has not recorded such writes since the cutover. Requires cluster version 1.
public record FindLatestWrite(PartitionId partition, Bytes encodedKey)
    implements Operation.NodeRead {
  static final int NUMBER = 71;

  void writeTo(ByteWriter out) {
    out.u8(NUMBER).varint(partition.value()).bytes(encodedKey);
  }
}
