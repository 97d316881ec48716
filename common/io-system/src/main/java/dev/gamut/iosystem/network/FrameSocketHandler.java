package dev.gamut.iosystem.network;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.wire.frame.FrameKind;
import io.netty.channel.Channel;

/// The owner to which a [FrameSocket] answers at the moment; called on its loop.
interface FrameSocketHandler {
  /// The socket is connected.
  default void connected(FrameSocket socket) {}

  /// The machine is there, and nobody listens: told before the socket ends.
  default void nobodyListens() {}

  /// Whether to let the remote end close first after its goodbye. A client must not, because it
  /// would count the requests that it sends meanwhile as lost.
  default boolean lingers() {
    return false;
  }

  /// See [FrameSocket#announceDrain].
  default void draining() {}

  /// See [FrameSocket#tokenRejected].
  default void tokenRejected() {}

  /// No host has this name: told before the socket ends.
  default void unknownHost() {}

  /// A frame of a kind that the socket does not see to itself.
  void receive(FrameSocket socket, FrameKind kind, Bytes payload) throws MalformedException;

  /// Whether so many bytes, with those of the next frame, may wait for the other end to read.
  ///
  /// @param limitedBytes see [FrameSocket#limitedBytesWith]
  default boolean mayWait(long bytes, long limitedBytes) {
    return true;
  }

  /// The other end has begun, or ceased, to read more slowly than this one sends.
  default void writabilityChanged(Channel channel) {}

  /// The socket has ended, or never connected; once, and the last call.
  void ended(FrameSocket socket, String reason);
}
