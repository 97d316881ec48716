package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.base.Text;
import dev.gamut.server.config.NodeConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Waits until the name that a node listens on resolves to an address of its host. The DNS record
/// of a new container can appear, or replace a stale one, well after the process has started.
final class ListenAddress {
  private static final Logger LOG = LoggerFactory.getLogger(ListenAddress.class);
  private static final Duration WAIT_MAX = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(500);
  private static final String HELP =
      "correct the host name or its DNS record, or set a separate listen address, such as"
          + " --listen 0.0.0.0";

  private ListenAddress() {}

  /// @throws IOException if the name is not usable in time
  static void await(NodeConfig config) throws IOException {
    String host = config.listenHost();
    String problem = problem(host);
    if (problem != null && !isLiteral(host)) {
      LOG.warn(LogLine.of("address-waiting", "reason", problem, "help", HELP));
      long deadline = System.nanoTime() + WAIT_MAX.toNanos();
      while (problem != null && System.nanoTime() - deadline < 0) {
        LockSupport.parkNanos(POLL.toNanos());
        problem = problem(host);
      }
    }
    if (problem != null) {
      throw new IOException(problem + ": " + HELP);
    }
  }

  private static boolean isLiteral(String host) {
    return host.contains(":") || host.matches("[0-9.]+");
  }

  private static @Nullable String problem(String host) {
    InetAddress address;
    try {
      address = InetAddress.getByName(host);
    } catch (UnknownHostException _) {
      return "cannot resolve host " + host;
    }
    try (Socket socket = new Socket()) {
      socket.bind(new InetSocketAddress(address, 0));
      return null;
    } catch (IOException e) {
      return Text.format(
          "cannot listen on %s (%s): %s", host, address.getHostAddress(), e.getMessage());
    }
  }
}
