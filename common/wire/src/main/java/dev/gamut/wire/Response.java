package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Receipt;
import org.jspecify.annotations.Nullable;

/// A node's response to the request with the same id on the same connection.
///
/// @param receipt present if the request asked for one and the operation produced one
public record Response(long requestId, Result result, @Nullable Receipt receipt) {
  public void write(ByteWriter out) {
    out.varint(requestId).bool(receipt != null);
    if (receipt != null) {
      receipt.write(out);
    }
    result.write(out);
  }

  public static Response read(ByteReader in) throws MalformedException {
    long requestId = in.varint();
    Receipt receipt = in.bool() ? Receipt.read(in) : null;
    Response answer = new Response(requestId, Result.read(in), receipt);
    in.finish();
    return answer;
  }
}
