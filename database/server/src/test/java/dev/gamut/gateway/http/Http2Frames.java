package dev.gamut.gateway.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/// An HTTP/2 client for tests that decide about each frame (RFC 9113). Frames are buffered and
/// leave together when the client next reads.
final class Http2Frames implements AutoCloseable {
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final short INITIAL_WINDOW_SIZE = 4;

  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();

  /// @param windowSize bytes of each response body that the server may send
  Http2Frames(int port, int windowSize) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 64 << 10));
    out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    ByteBuffer settings = ByteBuffer.allocate(6).putShort(INITIAL_WINDOW_SIZE).putInt(windowSize);
    frame(Http2FrameTypes.SETTINGS, 0, 0, settings.array());
  }

  void headers(int streamId, Http2Headers headers, boolean isLast)
      throws IOException, Http2Exception {
    ByteBuf block = Unpooled.buffer();
    encoder.encodeHeaders(streamId, headers, block);
    int flags = END_HEADERS | (isLast ? END_STREAM : 0);
    frame(Http2FrameTypes.HEADERS, flags, streamId, ByteBufUtil.getBytes(block));
  }

  void data(int streamId, int size, boolean isLast) throws IOException {
    frame(Http2FrameTypes.DATA, isLast ? END_STREAM : 0, streamId, new byte[size]);
  }

  void cancel(int streamId) throws IOException {
    byte[] code = ByteBuffer.allocate(4).putInt((int) Http2Error.CANCEL.code()).array();
    frame(Http2FrameTypes.RST_STREAM, 0, streamId, code);
  }

  void goAway() throws IOException {
    frame(Http2FrameTypes.GO_AWAY, 0, 0, new byte[8]);
  }

  private void frame(int type, int flags, int streamId, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(streamId);
    out.write(payload);
  }

  /// Returns the next status or reset of a stream, or the error that ends the connection.
  String next(int streamId) throws IOException, Http2Exception {
    out.flush();
    while (true) {
      int lengthAndType = in.readInt();
      in.skipNBytes(1);
      int stream = in.readInt();
      ByteBuf payload = Unpooled.wrappedBuffer(in.readNBytes(lengthAndType >>> 8));
      String event =
          switch ((byte) lengthAndType) {
            case Http2FrameTypes.HEADERS -> "" + decoder.decodeHeaders(stream, payload).status();
            case Http2FrameTypes.RST_STREAM -> "reset " + Http2Error.valueOf(payload.getInt(0));
            case Http2FrameTypes.GO_AWAY ->
                payload.getInt(4) == 0 ? "" : "goaway " + Http2Error.valueOf(payload.getInt(4));
            default -> "";
          };
      if (!event.isEmpty() && (stream == streamId || stream == 0)) {
        return event;
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
