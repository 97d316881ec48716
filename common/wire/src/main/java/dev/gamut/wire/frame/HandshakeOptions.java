package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.wire.FrameSendTime;

/// The optional fields of a hello or welcome, each encoded as `code u8 · bytes`. Unknown codes are
/// skipped.
///
///     0  clock       welcome          i64: the node's monotonic clock at acceptance
///     1  membership  hello of a peer  standing u8 · voters · others, each as
///                                     count varint · node varint…
///     2  token       hello, over TLS  the user's token in UTF-8
///     3  instance    hello            i64: the instance ID that the dialer expects
///     4  round trip  welcome          i64: nanoseconds to the node's most distant peer
record HandshakeOptions(
    long clockNanos,
    ClusterMembership membership,
    String token,
    long instance,
    long roundTripNanos) {
  private static final int CLOCK = 0;
  private static final int MEMBERSHIP = 1;
  private static final int TOKEN = 2;
  private static final int INSTANCE = 3;
  private static final int ROUND_TRIP = 4;

  /// Leaves space for the rest of a handshake frame. A larger membership is omitted.
  private static final int MEMBERSHIP_SIZE_MAX = Hello.HANDSHAKE_SIZE_MAX - 256;

  Bytes encode() {
    ByteWriter out = new ByteWriter(32);
    if (clockNanos != FrameSendTime.UNKNOWN) {
      out.u8(CLOCK).bytes(new ByteWriter(8).i64(clockNanos).take());
    }
    if (membership.isKnown()) {
      ByteWriter nodes = new ByteWriter(32);
      membership.write(nodes);
      if (nodes.size() <= MEMBERSHIP_SIZE_MAX) {
        out.u8(MEMBERSHIP).bytes(nodes.take());
      }
    }
    if (!token.isEmpty()) {
      out.u8(TOKEN).bytes(Bytes.utf8(token));
    }
    if (instance != 0) {
      out.u8(INSTANCE).bytes(new ByteWriter(8).i64(instance).take());
    }
    if (roundTripNanos != 0) {
      out.u8(ROUND_TRIP).bytes(new ByteWriter(8).i64(roundTripNanos).take());
    }
    return out.take();
  }

  static HandshakeOptions decode(Bytes encoded) throws MalformedException {
    ByteReader in = new ByteReader(encoded);
    long clockNanos = FrameSendTime.UNKNOWN;
    ClusterMembership membership = ClusterMembership.UNKNOWN;
    String token = "";
    long instance = 0;
    long roundTripNanos = 0;
    while (in.remaining() > 0) {
      int code = in.u8();
      Bytes bytes = in.bytes();
      ByteReader option = new ByteReader(bytes);
      switch (code) {
        case CLOCK -> clockNanos = option.i64();
        case MEMBERSHIP -> {
          if (bytes.length() > MEMBERSHIP_SIZE_MAX) {
            throw new MalformedException("membership too long: " + bytes.length());
          }
          membership = ClusterMembership.read(option);
        }
        case TOKEN -> token = bytes.toUtf8();
        case INSTANCE -> instance = option.i64();
        case ROUND_TRIP -> roundTripNanos = option.i64();
        default -> {}
      }
    }
    return new HandshakeOptions(clockNanos, membership, token, instance, roundTripNanos);
  }
}
