package dev.gamut.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.server.config.TlsConfig;
import dev.gamut.testing.TestCertificates;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConnectionCloseTest {
  /// Less than the three seconds after which Armeria closes the connection itself.
  private static final int CLOSE_MILLIS_MAX = 2_500;

  private static final String CLOSE = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n";
  private static final List<String> REQUESTS =
      List.of(
          "GET /health" + CLOSE + "\r\n",
          "HEAD /health" + CLOSE + "\r\n",
          "GET /health HTTP/1.0\r\n\r\n",
          "GET /v1/tables/missing/items/k" + CLOSE + "\r\n",
          "GET /%zz" + CLOSE + "\r\n",
          "PUT /missing" + CLOSE + "Content-Length: 999999999\r\n\r\n",
          "PUT /missing" + CLOSE + "Content-Length: many\r\n\r\n",
          "PUT /missing" + CLOSE + "Content-Length: 500000\r\n\r\n" + "x".repeat(500_000));

  @Test
  void theStreamEndsWithTheLastResponse(@TempDir Path directory) throws IOException {
    TestCertificates authority = new TestCertificates(directory.resolve("certificates"));
    try (RealGateway gateway =
        RealGateway.start(directory.resolve("data"), new TlsConfig(authority.node(1), true))) {
      SocketFactory tls =
          gateway
              .encrypted(authority.none().resolve("ca.crt"))
              .client()
              .sslContext()
              .getSocketFactory();
      int port = gateway.node().config().self().httpPort();
      for (SocketFactory sockets : List.of(SocketFactory.getDefault(), tls)) {
        for (String request : REQUESTS) {
          try (Socket socket = sockets.createSocket("127.0.0.1", port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            assertEquals('H', socket.getInputStream().read());
            socket.setSoTimeout(CLOSE_MILLIS_MAX);
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            assertTrue(response.contains("\r\n\r\n"), response);
          }
        }
      }
    }
  }
}
