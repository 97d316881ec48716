package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;

/// The coordinator's record of a committed transaction, retained until all participants have
/// finished it.
///
/// `1 u8 · transaction id · version · count LEB128 · partition LEB128…`
///
/// @param others the participants that are not yet known to have finished
public record CommitRecord(TransactionId id, Version version, List<PartitionId> others) {
  private static final int FORMAT = 1;

  Bytes encode() {
    ByteWriter out = new ByteWriter().u8(FORMAT);
    id.writeTo(out);
    version.write(out);
    return out.list(others, each -> out.varint(each.value())).take();
  }

  static CommitRecord decode(Bytes record) throws MalformedException {
    ByteReader in = new ByteReader(record);
    int format = in.u8();
    if (format != FORMAT) {
      throw Transactions.unknown(format);
    }
    return new CommitRecord(
        TransactionId.read(in), Version.read(in), in.list(1, PartitionId::read));
  }
}
