package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.redis.command.BlockingCommands;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.redis.protocol.RespCodec;

/// A reply that is kept until its gateway has acknowledged it.
///
/// @param wrote whether its job has changed a key
/// @param taken the elements to restore if no client receives it
record StoredReply(
    long number, long connection, Resp reply, boolean wrote, BlockingCommands.Taken taken) {
  private static final Resp LOST_READ =
      new Resp.Fault("TRYAGAIN the reply was lost in a failover, and nothing was changed");
  private static final Resp LOST_WRITE =
      new Resp.Fault("UNKNOWN the command was executed, but its reply was lost in a failover");

  boolean isPop() {
    return taken != BlockingCommands.Taken.NOTHING;
  }

  /// Returns a copy with an error in place of a reply that is too large to store.
  StoredReply withoutReply() {
    return new StoredReply(number, connection, wrote ? LOST_WRITE : LOST_READ, wrote, taken);
  }

  void write(ByteWriter out) {
    RespCodec.write(reply, out.varint(number).varint(connection).bool(wrote).u8(taken.ordinal()));
  }

  static StoredReply read(ByteReader in) throws MalformedException {
    long number = in.varint();
    long connection = in.varint();
    boolean wrote = in.bool();
    BlockingCommands.Taken taken =
        in.constant("origin of popped elements", BlockingCommands.Taken.values());
    return new StoredReply(number, connection, RespCodec.read(in), wrote, taken);
  }
}
