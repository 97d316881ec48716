package dev.gamut.iosystem.network;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.io.Connection;
import dev.gamut.wire.frame.HandshakeResponse.Welcome;
import dev.gamut.wire.frame.Hello;
import dev.gamut.wire.frame.Hello.ConnectionRole;
import dev.gamut.wire.frame.NodeIdentity;
import dev.gamut.wire.frame.ProtocolVersionRange;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The identity of a client, and which node it expects.
///
/// @param cluster the one that is meant, or [Hello#ANY_CLUSTER]
/// @param payloadSizeMax what the client accepts in a frame
/// @param outputBytesMax of requests that the node has not read: beyond it the connection is closed
public record ClientIdentity(
    UUID cluster,
    ProtocolVersionRange versions,
    int payloadSizeMax,
    long outputBytesMax,
    long handshakeNanosMax,
    String software) {
  private static final long OUTPUT_BYTES_MAX = 64 << 20;

  public ClientIdentity {
    Invariant.require(
        payloadSizeMax >= Hello.HANDSHAKE_SIZE_MAX, "payload limit too small: %d", payloadSizeMax);
    Invariant.require(outputBytesMax > 0, "output bound not positive: %d", outputBytesMax);
    Invariant.require(handshakeNanosMax > 0, "handshake time not positive: %d", handshakeNanosMax);
  }

  public static ClientIdentity of(UUID cluster, String software) {
    return new ClientIdentity(
        cluster,
        ProtocolVersionRange.OURS,
        NodeIdentity.NODE_PAYLOAD_SIZE_MAX,
        OUTPUT_BYTES_MAX,
        Hello.HANDSHAKE_NANOS_MAX,
        software);
  }

  Hello hello() {
    return new Hello(versions, ConnectionRole.CLIENT, cluster, 0, 0, 0, payloadSizeMax, software);
  }

  /// Returns the handshake for a specific node, which any other node of the cluster relays.
  Hello hello(Connection.Destination to) {
    return new Hello(
            versions,
            ConnectionRole.CLIENT,
            to.cluster(),
            0,
            0,
            to.node().value(),
            payloadSizeMax,
            software)
        .withInstance(to.instance());
  }

  /// What is wrong with a node's welcome, or null.
  @Nullable String objection(Welcome welcome) {
    if (welcome.version() < versions.min() || welcome.version() > versions.max()) {
      return Text.format(
          "the node chose protocol version %d, but this client supports %s",
          welcome.version(), versions);
    }
    if (!cluster.equals(Hello.ANY_CLUSTER) && !cluster.equals(welcome.cluster())) {
      return Text.format("the node belongs to cluster %s, not to %s", welcome.cluster(), cluster);
    }
    return null;
  }
}
