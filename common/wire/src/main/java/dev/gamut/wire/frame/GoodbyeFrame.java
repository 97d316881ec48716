package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;

/// The last frame from the side that closes a connection deliberately. Its payload, in format 1, is
/// the reason as `text`.
public record GoodbyeFrame(String text) {
  public Bytes encode() {
    return new ByteWriter(64).text(text).take();
  }

  public static GoodbyeFrame decode(Bytes payload) throws MalformedException {
    ByteReader in = new ByteReader(payload);
    GoodbyeFrame goodbye = new GoodbyeFrame(in.text());
    in.finish();
    return goodbye;
  }
}
