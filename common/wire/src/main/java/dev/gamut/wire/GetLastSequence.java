package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.TableId;

/// Asks a node for the highest sequence number that a client has sent to the former tables of a
/// name. The response is a [Result.Changed] with that number, or [#UNKNOWN].
///
/// @param current the table that has the name now
/// @param grantedMillis when the client id was issued
public record GetLastSequence(String name, TableId current, long client, long grantedMillis)
    implements Operation.NodeRead {
  /// The response of a node that may have forgotten writes of the client.
  public static final long UNKNOWN = Long.MAX_VALUE;

  static final int NUMBER = 69;

  void writeTo(ByteWriter out) {
    out.u8(NUMBER).text(name).varint(current.value()).varint(client).varint(grantedMillis);
  }

  static GetLastSequence readFields(ByteReader in) throws MalformedException {
    return new GetLastSequence(in.text(), new TableId(in.natural()), in.varint(), in.varint());
  }
}
