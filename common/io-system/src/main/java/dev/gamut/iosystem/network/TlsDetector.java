package dev.gamut.iosystem.network;

import dev.gamut.iosystem.tls.TlsEndpoint;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/// Finds out whether an accepted connection is encrypted, by the tenth byte: in a frame it is the
/// payload's format, 1, and in the first record of TLS it belongs to the version, 3. The first
/// bytes would not do, because a frame begins with a checksum.
final class TlsDetector extends ByteToMessageDecoder {
  private static final int OFFSET = 9;
  private static final int TLS = 3;

  private final TlsEndpoint tls;

  TlsDetector(TlsEndpoint tls) {
    this.tls = tls;
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (in.readableBytes() <= OFFSET) {
      return;
    }
    if (in.getByte(in.readerIndex() + OFFSET) == TLS) {
      context.pipeline().addAfter(context.name(), null, tls.accepting(context.alloc()));
    }
    context.pipeline().remove(this);
  }
}
