package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class ConnectionLimitTest {
  @TempDir private Path folder = Path.of("replaced");

  private static Socket connect(RealGateway gateway) throws IOException {
    return new Socket(InetAddress.getLoopbackAddress(), gateway.node().config().self().httpPort());
  }

  /// Returns the head of the response, or the failure if the connection is dropped.
  private static String get(RealGateway gateway, String path) {
    try (Socket socket = connect(gateway)) {
      String request = "GET " + path + " HTTP/1.1\r\nhost: localhost\r\n\r\n";
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      var in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      return in.lines().takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n"));
    } catch (IOException | UncheckedIOException e) {
      return e.toString();
    }
  }

  @Test
  void healthChecksAndMetricsAreServedWhileClientsHoldAllConnections() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try (RealGateway gateway = RealGateway.start(folder)) {
      while (idle.size() < gateway.node().fileDescriptors().http() + 10) {
        idle.add(connect(gateway));
        if (idle.size() % 16 == 0) {
          // Paces the connections, so that the node has seen all of them afterwards.
          String _ = get(gateway, "/livez");
        }
      }
      // The checks have left some of the clients' share free.
      while (get(gateway, "/v1/tables").startsWith("HTTP/1.1 200")) {
        idle.add(connect(gateway));
      }
      for (String path : List.of("/livez", "/readyz", "/health", "/metrics")) {
        String response = get(gateway, path);
        assertTrue(response.startsWith("HTTP/1.1 200"), path + ": " + response);
      }
      String rejected = get(gateway, "/v1/tables/t/items/.%2Fk");
      assertTrue(rejected.startsWith("HTTP/1.1 503"), rejected);
      assertTrue(rejected.contains("connection: close"), rejected);

      idle.getFirst().close();
      while (!get(gateway, "/v1/tables").startsWith("HTTP/1.1 200")) {
        assertFalse(Thread.currentThread().isInterrupted(), "a closed connection still counts");
      }
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }
}
