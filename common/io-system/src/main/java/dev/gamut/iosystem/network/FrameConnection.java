package dev.gamut.iosystem.network;

import dev.gamut.io.Connection;
import dev.gamut.iosystem.loop.NettyLoop;
import dev.gamut.iosystem.tls.TlsEndpoint;

/// One end of a connection as the [ClientListener] controls it, over a socket or in the process.
/// All methods but [#loop] must be called on its loop.
interface FrameConnection extends Connection {
  NettyLoop loop();

  /// Returns the monotonic time at which a frame was last sent or received.
  long lastActiveNanos();

  /// Asks the client to finish its requests and close.
  void announceDrain();

  /// Closes after the frames that were sent, and reports the reason to the other end.
  void goodbye(String reason);

  /// Closes the connection if the caller's certificate is no longer trusted.
  void checkAgain(TlsEndpoint tls);
}
