package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.wire.SendTime;

/// What hello and welcome have said since the first release, each `code u8 · bytes`:
///
///     0   clock        i64   the node's monotonic clock when it accepted the connection
///                            (welcome)
///     1   membership   served u8 · voters · others (hello of a peer), both
///                      `count LEB128 · number LEB128 …`
///     3   instance     i64   the instance id of the cluster that the dialer expects (hello)
///     4   round trip   i64   nanoseconds to the node's most distant peer (welcome)
///
/// Codes that are not known are skipped.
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

  /// What leaves room for the rest of a handshake frame. Clusters of hundreds of nodes say nothing.
  private static final int MEMBERSHIP_SIZE_MAX = Hello.HANDSHAKE_SIZE_MAX - 256;

  Bytes encode() {
    ByteWriter out = new ByteWriter(32);
    if (clockNanos != SendTime.UNKNOWN) {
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
    long clockNanos = SendTime.UNKNOWN;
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
