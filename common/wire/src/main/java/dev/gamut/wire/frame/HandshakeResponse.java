package dev.gamut.wire.frame;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.wire.FrameSendTime;
import java.util.UUID;

/// A node's response to a [Hello].
public sealed interface HandshakeResponse {
  /// The response that rejects a connection. Payload, format 1:
  ///
  ///     offset 0   reason      u8    see Reason
  ///            1   versionMin  u16   what the refusing end speaks
  ///            3   versionMax  u16
  ///            5   text        text  what happened and what to do, for people
  record Refused(Reason reason, ProtocolVersionRange versions, String text)
      implements HandshakeResponse {
    /// Why the connection was rejected. The ordinals are part of the format.
    public enum Reason {
      /// A reason that this release does not know. The text describes it.
      OTHER,
      /// The first frame was not a valid hello.
      MALFORMED,
      /// The hello was intended for another cluster.
      WRONG_CLUSTER,
      /// The hello was intended for another node of the cluster.
      WRONG_NODE,
      /// The two sides have no protocol version in common.
      WRONG_VERSION,
      /// Another process is connected under that node's number.
      IDENTITY_IN_USE,
      /// The connection limit is reached. Retry later, or on another node.
      TOO_MANY_CONNECTIONS,
      /// The node is stopping. Retry on another node.
      STOPPING,
      /// The two nodes disagree about the members of their cluster.
      OTHER_MEMBERS,
      /// The dialing node was removed from the cluster.
      REMOVED,
      /// The node has an empty data directory, and has not found or formed its cluster yet.
      UNINITIALIZED
    }

    public Bytes encode() {
      ByteWriter out = new ByteWriter(128).u8(reason.ordinal());
      versions.write(out);
      return out.text(text).take();
    }

    public static Refused decode(Bytes payload) throws MalformedException {
      ByteReader in = new ByteReader(payload);
      int code = in.u8();
      Reason reason = code < Reason.values().length ? Reason.values()[code] : Reason.OTHER;
      ProtocolVersionRange versions = ProtocolVersionRange.read(in);
      Refused refused = new Refused(reason, versions, in.text());
      in.finish();
      return refused;
    }
  }

  /// The response that accepts a connection, and identifies the node. Payload, format 1:
  ///
  ///     offset 0   version         u16   that both ends speak from now on
  ///            2   cluster         u64 × 2   high half first
  ///           18   node            u32
  ///           22   incarnation     u64   of the node's process
  ///           30   payloadSizeMax  u32   what the node accepts in a frame
  ///           34   software        text  for logs, at most 100 bytes
  ///            …   options         bytes see HandshakeOptions
  ///
  /// @param version the newest protocol version that both sides support
  /// @param payloadSizeMax the largest payload that the node accepts
  /// @param clockNanos see [FrameSendTime]; [FrameSendTime#UNKNOWN] if the node does not report it
  /// @param roundTripNanos the round trip to the node's most distant peer; 0 if negligible or
  ///     unknown
  record Welcome(
      int version,
      UUID cluster,
      int node,
      long incarnation,
      int payloadSizeMax,
      String software,
      long clockNanos,
      long roundTripNanos)
      implements HandshakeResponse {
    private static final long ROUND_TRIP_NANOS_MAX = 60_000_000_000L;

    public Welcome {
      Invariant.require(
          roundTripNanos >= 0 && roundTripNanos <= ROUND_TRIP_NANOS_MAX,
          "round trip out of range: %d",
          roundTripNanos);
      Invariant.require(version > 0 && version <= 0xffff, "version out of range: %d", version);
      Invariant.require(node > 0, "node number not positive: %d", node);
      Invariant.require(payloadSizeMax > 0, "payload limit not positive: %d", payloadSizeMax);
    }

    /// Creates a response without a clock reading.
    public Welcome(
        int version,
        UUID cluster,
        int node,
        long incarnation,
        int payloadSizeMax,
        String software) {
      this(version, cluster, node, incarnation, payloadSizeMax, software, FrameSendTime.UNKNOWN, 0);
    }

    /// Returns a copy with the node's clock reading at the time of sending.
    public Welcome at(long nodeNanos) {
      return new Welcome(
          version, cluster, node, incarnation, payloadSizeMax, software, nodeNanos, roundTripNanos);
    }

    public Welcome withRoundTrip(long nanos) {
      return new Welcome(
          version, cluster, node, incarnation, payloadSizeMax, software, clockNanos, nanos);
    }

    public Bytes encode() {
      HandshakeOptions options =
          new HandshakeOptions(clockNanos, ClusterMembership.UNKNOWN, "", 0, roundTripNanos);
      ByteWriter out = new ByteWriter(128).u16(version);
      Hello.writeCluster(cluster, out);
      out.i32(node).i64(incarnation).i32(payloadSizeMax);
      return out.bytes(Hello.softwareName(software)).bytes(options.encode()).take();
    }

    public static Welcome decode(Bytes payload) throws MalformedException {
      ByteReader in = new ByteReader(payload);
      int version = in.u16();
      UUID cluster = Hello.readCluster(in);
      int node = in.i32();
      long incarnation = in.i64();
      int payloadSizeMax = in.i32();
      String software = Hello.readSoftware(in);
      HandshakeOptions options = HandshakeOptions.decode(in.bytes());
      in.finish();
      try {
        return new Welcome(
            version,
            cluster,
            node,
            incarnation,
            payloadSizeMax,
            software,
            options.clockNanos(),
            options.roundTripNanos());
      } catch (IllegalArgumentException e) {
        throw new MalformedException("inconsistent handshake response: " + e.getMessage(), e);
      }
    }
  }
}
