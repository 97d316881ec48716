package dev.gamut.testing;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicLong;

/// Finds ports for servers that bind later, or restart. They are below the ephemeral range, from
/// which an outgoing connection could take a port in the meantime.
public final class FreePorts {
  private static final int FIRST = 30_000;
  private static final int COUNT = 2_700;

  /// Concurrent test processes start at different ports.
  private static final AtomicLong NEXT = new AtomicLong(ProcessHandle.current().pid() * 397);

  private FreePorts() {}

  /// Returns a loopback port that is free, and that no recent call has returned.
  public static int next() throws IOException {
    for (int tries = 0; tries < COUNT; tries++) {
      int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (BindException inUse) {
        // Try the next one.
      }
    }
    throw new IOException("no free port from " + FIRST);
  }
}
