package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.FencingTokens;

/// The response to [MigrationRequest.ReadFences]: `tokens · next bytes · term varint · index
/// varint`.
///
/// @param next where the next page starts; empty after the last
/// @param at the page reflects all log entries up to this one
public record FencePage(FencingTokens tokens, Bytes next, Position at) {
  /// The position of a log entry. The term orders entries whose index a failover has reused.
  public record Position(long term, long index) {
    public static final Position START = new Position(0, 0);

    public boolean isAfter(Position other) {
      return term == other.term ? index > other.index : term > other.term;
    }

    public ByteWriter write(ByteWriter out) {
      return out.varint(term).varint(index);
    }

    public static Position read(ByteReader in) throws MalformedException {
      return new Position(in.varint(), in.varint());
    }
  }

  public Bytes encode() {
    ByteWriter out = new ByteWriter();
    tokens.write(out);
    return at.write(out.bytes(next)).take();
  }

  public static FencePage decode(Bytes encoded) throws MalformedException {
    ByteReader in = new ByteReader(encoded);
    return new FencePage(FencingTokens.read(in), in.bytes(), Position.read(in));
  }
}
