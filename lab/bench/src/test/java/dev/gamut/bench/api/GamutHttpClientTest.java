package dev.gamut.bench.api;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GamutHttpClientTest {
  private static final String PREFACE = "PRI * HTTP/2.0";

  @Test
  void reconnectsAfterTheNodeClosesAnIdleConnection() throws Exception {
    try (ServerSocket node = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
        GamutHttpClient client = new GamutHttpClient(List.of(node.getLocalPort()), "t")) {
      node.setSoTimeout(20_000);
      try (Socket first = node.accept()) {
        first.shutdownOutput();
        // Returns when the client has closed its end as well.
        var _ = first.getInputStream().readAllBytes();
      }
      var _ = client.get(0, new byte[] {'k'});
      try (Socket second = node.accept()) {
        byte[] received = second.getInputStream().readNBytes(PREFACE.length());
        assertEquals(PREFACE, new String(received, US_ASCII));
      }
    }
  }
}
