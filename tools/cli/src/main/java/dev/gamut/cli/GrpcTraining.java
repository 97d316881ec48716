package dev.gamut.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/// Sends gRPC calls for [NodeTraining]. It writes HTTP/2 frames (RFC 9113) and messages itself,
/// because a client library would add its classes and its profiles to the cache of every node.
final class GrpcTraining {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;

  private static final int CONCURRENT_CALLS = 32;

  private final DataInputStream in;
  private final DataOutputStream out;
  private final byte[] table;
  private int nextStreamId = 1;

  GrpcTraining(Socket socket, String table) throws IOException {
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 64 << 10));
    this.table = field(1, table.getBytes(UTF_8));
    out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(UTF_8));
    frame(SETTINGS, 0, 0, new byte[0]);
    frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(1 << 30).array());
  }

  /// Sends concurrent puts, gets and a delete, and waits for their responses.
  ///
  /// @return the number of calls that succeeded
  int round(int number) throws IOException {
    for (int i = 0; i < CONCURRENT_CALLS; i++) {
      byte[] key = field(2, field(1, ("key" + (number + i) % 1_000).getBytes(UTF_8)));
      byte[] value = field(3, field(1, new byte[100]));
      if (i == 0 && number % 16 == 0) {
        // Armeria serves this method. The others take the fast path.
        call("Transact", field(1, field(2, concat(table, key))));
      } else if (i == 0) {
        call("Delete", concat(table, key));
      } else if (i % 3 == 0) {
        call("Put", concat(table, key, value));
      } else {
        call("Get", concat(table, key));
      }
    }
    out.flush();
    return awaitResponses();
  }

  private int awaitResponses() throws IOException {
    int messages = 0;
    for (int ended = 0; ended < CONCURRENT_CALLS; ) {
      int lengthAndType = in.readInt();
      int type = lengthAndType & 0xff;
      int flags = in.readUnsignedByte();
      in.skipNBytes(Integer.BYTES + (lengthAndType >>> 8));
      if (type == SETTINGS && flags != ACK) {
        frame(SETTINGS, ACK, 0, new byte[0]);
      }
      messages += type == DATA ? 1 : 0;
      ended += type == HEADERS && (flags & END_STREAM) != 0 ? 1 : 0;
    }
    return messages;
  }

  private void call(String method, byte[] message) throws IOException {
    byte[] headers =
        concat(
            header(":method", "POST"),
            header(":scheme", "http"),
            header(":path", "/gamut.v1.Gamut/" + method),
            header(":authority", "localhost"),
            header("content-type", "application/grpc"),
            header("te", "trailers"),
            header("grpc-timeout", "10000000u"));
    frame(HEADERS, END_HEADERS, nextStreamId, headers);
    byte[] prefix = ByteBuffer.allocate(5).putInt(1, message.length).array();
    frame(DATA, END_STREAM, nextStreamId, concat(prefix, message));
    nextStreamId += 2;
  }

  private void frame(int type, int flags, int streamId, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(streamId);
    out.write(payload);
  }

  /// Encodes a literal header field with incremental indexing (RFC 7541 §6.2.1).
  private static byte[] header(String name, String value) {
    return concat(new byte[] {0x40}, sized(name.getBytes(UTF_8)), sized(value.getBytes(UTF_8)));
  }

  /// Encodes a length-delimited field of a message.
  private static byte[] field(int number, byte[] content) {
    return concat(new byte[] {(byte) (number << 3 | 2)}, sized(content));
  }

  /// @param content shorter than 127 bytes, so that both formats encode its length in one byte
  private static byte[] sized(byte[] content) {
    return concat(new byte[] {(byte) content.length}, content);
  }

  private static byte[] concat(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
