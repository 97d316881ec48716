package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableId;

/// Asks any node whether a former table of a name may have applied a write. The response is a
/// [Result.Changed] with the ordinal of a [Verdict].
///
/// @param current the table that has the name now
/// @param catalogVersion the version that the node must have applied
/// @param isFirst whether the attempt has age 0. It may follow rejected ones, which do not count
public record FindFormerWrite(
    String name, TableId current, OperationId id, long catalogVersion, boolean isFirst)
    implements Operation.NodeRead {
  static final int NUMBER = 69;

  /// The ordinals are part of the wire format.
  public enum Verdict {
    /// Neither this number nor a higher one was used.
    LATER,
    UNUSED,
    USED,
    /// A fault has made the client's numbers unavailable.
    UNKNOWN,
    /// The number may be used, but is no longer tracked exactly.
    UNTRACKED
  }

  void writeTo(ByteWriter out) {
    id.write(out.u8(NUMBER).text(name).varint(current.value()));
    out.varint(catalogVersion).bool(isFirst);
  }

  static FindFormerWrite readFields(ByteReader in) throws MalformedException {
    return new FindFormerWrite(
        in.text(), new TableId(in.natural()), OperationId.read(in), in.varint(), in.bool());
  }
}
