package dev.gamut.redis.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import java.util.List;

/// The binary form in which nodes exchange and store replies. Unlike RESP, it is the same for both
/// protocol versions. A reply is a type (u8) and its content:
///
///     0  status   bytes    4  string     bytes
///     1  error    bytes    5  nil        is an array u8
///     2  integer  i64      6  Boolean    u8
///     3  double   i64      7  aggregate  Resp.Shape u8 · count varint · reply…
public final class RespCodec {
  /// The largest reply that a client receives.
  public static final int REPLY_SIZE_MAX = 16 << 20;

  /// Replaces a reply above that size.
  public static final Resp.Fault TOO_LARGE =
      new Resp.Fault(
          "ERR the command was executed, but its reply exceeds 16 MiB: request less data");

  private static final int DEPTH_MAX = 64;

  private RespCodec() {}

  /// Returns whether a reply certainly exceeds [#REPLY_SIZE_MAX] in RESP.
  public static boolean isTooLarge(Resp reply) {
    return sizeMin(reply) > REPLY_SIZE_MAX;
  }

  /// Returns whether a reply can exceed [#REPLY_SIZE_MAX] in either version of RESP.
  public static boolean mayBeTooLarge(Resp reply) {
    return sizeMax(reply) > REPLY_SIZE_MAX;
  }

  private static long sizeMax(Resp reply) {
    return switch (reply) {
      case Resp.Bulk(Bytes bytes) -> 15L + bytes.length();
      case Resp.Status(String text) -> 3 + 3L * text.length();
      case Resp.Fault(String text) -> 3 + 3L * text.length();
      case Resp.Int _, Resp.Real _, Resp.Bool _, Resp.Nil _ -> 32;
      case Resp.Aggregate(_, List<Resp> parts) ->
          13 + parts.stream().mapToLong(part -> 2 + sizeMax(part)).sum();
    };
  }

  private static long sizeMin(Resp reply) {
    return switch (reply) {
      case Resp.Bulk(Bytes bytes) -> 6L + bytes.length();
      case Resp.Aggregate(_, List<Resp> parts) ->
          parts.stream().mapToLong(RespCodec::sizeMin).sum();
      default -> 3;
    };
  }

  /// Appends a reply.
  public static void write(Resp reply, ByteWriter out) {
    switch (reply) {
      case Resp.Status(String text) -> out.u8(0).bytes(Bytes.wrap(text.getBytes(UTF_8)));
      case Resp.Fault(String text) -> out.u8(1).bytes(Bytes.wrap(text.getBytes(UTF_8)));
      case Resp.Int(long value) -> out.u8(2).i64(value);
      case Resp.Real(double value) -> out.u8(3).i64(Double.doubleToLongBits(value));
      case Resp.Bulk(Bytes bytes) -> out.u8(4).bytes(bytes);
      case Resp.Nil(boolean isArray) -> out.u8(5).bool(isArray);
      case Resp.Bool(boolean value) -> out.u8(6).bool(value);
      case Resp.Aggregate(Resp.Shape shape, List<Resp> parts) ->
          out.u8(7).u8(shape.ordinal()).list(parts, part -> write(part, out));
    }
  }

  /// Reads a reply. Its strings share the reader's array.
  public static Resp read(ByteReader in) throws MalformedException {
    return read(in, 0);
  }

  private static Resp read(ByteReader in, int depth) throws MalformedException {
    int kind = in.u8();
    if (depth > DEPTH_MAX) {
      throw new MalformedException("a reply is nested too deeply");
    }
    return switch (kind) {
      case 0 -> new Resp.Status(in.bytes().toUtf8());
      case 1 -> new Resp.Fault(in.bytes().toUtf8());
      case 2 -> new Resp.Int(in.i64());
      case 3 -> new Resp.Real(Double.longBitsToDouble(in.i64()));
      case 4 -> new Resp.Bulk(in.bytes());
      case 5 -> new Resp.Nil(in.bool());
      case 6 -> new Resp.Bool(in.bool());
      case 7 ->
          new Resp.Aggregate(
              in.constant("shape", Resp.Shape.values()), in.list(2, part -> read(part, depth + 1)));
      default -> throw new MalformedException("unknown reply type " + kind);
    };
  }
}
