package dev.gamut.io;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One end of a stream of whole frames between a client and a node. In order and without doubles
/// while it lasts; may end at any moment, and then nothing is known of the frames under way.
public interface Connection {
  long UNKNOWN = Long.MIN_VALUE;

  /// Sends a frame, never blocking; from the owner's loop. Frames of a turn leave together.
  void send(Bytes frame);

  /// Bytes sent but not yet taken by the network: who answers faster than they are read must wait.
  long queuedBytes();

  void close();

  /// Who is at the other end, for logs.
  String remote();

  /// What the monotonic clock of the node at the other end showed when it accepted this connection;
  /// [#UNKNOWN] if it did not say, as nodes of earlier releases do not, nor do clients.
  default long acceptedAtNanos() {
    return UNKNOWN;
  }

  /// What the other end has proven of itself.
  default Caller caller() {
    return Caller.ANYBODY;
  }

  /// Returns the node that accepted this connection, or null if that is not known.
  default @Nullable NodeId node() {
    return null;
  }

  /// Returns whether another node passes on the frames of this connection.
  default boolean isRelayed() {
    return false;
  }

  /// Reports that the node does not know the token of this connection. If the credentials have
  /// another one by now, [Handler#tokenReplaced] follows.
  default void tokenRejected() {}

  /// The node that a client wants to reach at an address.
  ///
  /// @param relay returns the address of any node of the cluster, through which to connect if the
  ///   direct attempt fails or is slow, or null for none. It is queried before each such attempt
  /// @param instance the instance id of the cluster; 0 if unknown
  record Destination(UUID cluster, long instance, NodeId node, Supplier<@Nullable String> relay) {}

  /// Whoever owns an end; called on its loop.
  interface Handler {
    void opened(Connection connection);

    void receive(Connection connection, Bytes frame);

    void closed(Connection connection, String reason);

    /// Comes before `closed` when there can be nobody at the address, because it names no host.
    default void nobodyThere() {}

    /// The node, or the relay to it, is shutting down and asks its client to close the connection.
    default void draining() {}

    /// A new connection would present another token than this one did.
    default void tokenReplaced() {}

    /// Comes before `closed` if the attempt through a relay failed too.
    default void relayFailed(String reason) {}

    /// Comes before `closed` if the address, or the relay, led to a node of another cluster.
    default void otherCluster() {}
  }

  /// The interface through which a client reaches nodes.
  interface Dialer {
    /// Starts to connect; the handler hears `opened` or `closed` on the caller's loop.
    void dial(String address, Handler handler);

    /// Starts to connect to a specific node. A dialer that cannot relay just dials the address.
    default void dial(String address, Destination destination, Handler handler) {
      dial(address, handler);
    }

    /// Returns the round trip from a node to its most distant peer, as last reported, or 0.
    /// Thread-safe.
    default long clusterRoundTripNanos() {
      return 0;
    }

    /// Replaces the [#clusterRoundTripNanos] of a handshake with a later report.
    default void setClusterRoundTrip(long nanos) {}
  }
}
