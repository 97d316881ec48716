package dev.gamut.gateway.redis;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.redis.protocol.RespCodec;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Writes answers in RESP2 or RESP3.
final class RespWriter {

  /// Takes the place of a reply that the client has turned off.
  static final Resp NOTHING = new Resp.Aggregate(Resp.Shape.REPLIES, List.of());

  private final ByteWriter out = new ByteWriter(64);
  private final boolean isResp3;

  private RespWriter(boolean isResp3) {
    this.isResp3 = isResp3;
  }

  static Bytes encode(Resp answer, boolean isResp3) {
    RespWriter writer = new RespWriter(isResp3);
    try {
      writer.write(answer);
      return writer.out.take();
    } catch (RedisError tooLarge) {
      return encode(tooLarge.answer(), isResp3);
    }
  }

  /// Encodes a push message without its last part.
  static Bytes startOfPush(List<Resp> parts, boolean isResp3) {
    RespWriter writer = new RespWriter(isResp3);
    writer.line(isResp3 ? '>' : '*', Integer.toString(parts.size() + 1));
    parts.forEach(writer::write);
    return writer.out.take();
  }

  /// The parts of an answer that is one string, which stays where it is.
  static List<Bytes> around(Bytes string) {
    return List.of(Bytes.utf8("$" + string.length() + "\r\n"), string, Bytes.utf8("\r\n"));
  }

  private void write(Resp answer) {
    if (out.size() > RespCodec.REPLY_SIZE_MAX) {
      throw new RedisError(RespCodec.TOO_LARGE.text());
    }
    switch (answer) {
      case Resp.Status(String text) -> line('+', oneLine(text));
      case Resp.Fault(String text) -> line('-', oneLine(text));
      case Resp.Int(long value) -> line(':', Long.toString(value));
      case Resp.Real(double value) when isResp3 -> line(',', RedisNumbers.text(value));
      case Resp.Real(double value) -> write(Resp.text(RedisNumbers.text(value)));
      case Resp.Bool(boolean value) when isResp3 -> line('#', value ? "t" : "f");
      case Resp.Bool(boolean value) -> write(Resp.of(value));
      case Resp.Bulk(Bytes bytes) -> {
        line('$', Integer.toString(bytes.length()));
        out.raw(bytes).u8('\r').u8('\n');
      }
      case Resp.Nil _ when isResp3 -> line('_', "");
      case Resp.Nil(boolean isArray) -> line(isArray ? '*' : '$', "-1");
      case Resp.Aggregate(Resp.Shape shape, List<Resp> parts) -> write(inProtocol(shape), parts);
    }
  }

  private Resp.Shape inProtocol(Resp.Shape shape) {
    return isResp3 || shape == Resp.Shape.REPLIES
        ? shape
        : shape == Resp.Shape.KEYED ? Resp.Shape.PAIRS : Resp.Shape.ARRAY;
  }

  private void write(Resp.Shape shape, List<Resp> parts) {
    switch (shape) {
      case ARRAY -> line('*', Integer.toString(parts.size()));
      case SET -> line('~', Integer.toString(parts.size()));
      case PUSH -> line('>', Integer.toString(parts.size()));
      case REPLIES -> {}
      case MAP, KEYED -> line('%', Integer.toString(parts.size() / 2));
      case PAIRS -> line('*', Integer.toString(parts.size() / 2));
    }
    for (int i = 0; i < parts.size(); i++) {
      if (shape == Resp.Shape.PAIRS && i % 2 == 0) {
        line('*', "2");
      }
      write(parts.get(i));
    }
  }

  /// A line end in a key that an error names would begin another answer.
  private static String oneLine(String text) {
    return text.replace('\r', ' ').replace('\n', ' ');
  }

  private void line(char type, String text) {
    out.u8(type).raw(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8))).u8('\r').u8('\n');
  }
}
