package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import com.linecorp.armeria.server.ServiceConfig;
import dev.gamut.gateway.AllowedOrigins;
import dev.gamut.gateway.http.RealGateway.Sent;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class WebPageFilterTest {
  private static WebPageFilter filter(String host) {
    return new WebPageFilter(
        new AllowedOrigins(List.of("https://app.example.com", "http://my_app:3000")),
        List.of(host, "DB2"),
        new InetSocketAddress(host, 7401));
  }

  /// What a node on loopback takes, and one that others reach.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "localhost:7401        |                         |             | true  | true",
        "127.0.0.1:7401        |                         |             | true  | true",
        "[::1]:7401            |                         |             | true  | true",
        "LocalHost.            |                         |             | true  | true",
        "gamut.localhost:7401  |                         |             | true  | true",
        "host.docker.internal  |                         |             | true  | true",
        "this-machine          |                         |             | true  | true",
        "app.example.com       |                         |             | true  | true",
        "my_app                |                         |             | true  | true",
        "db2:7403              |                         |             | true  | true",
        "db1:7401              |                         |             | false | true",
        "evil.example:7401     |                         |             | false | true",
        "127.0.0.1.evil.example |                        |             | false | true",
        "localhost.evil.example |                        |             | false | true",
        "evil.example:7401     | http://evil.example:7401 | same-origin | false | true",
        "localhost:7401        | http://localhost:7401   |             | true  | true",
        "localhost:7401        | http://localhost:3000   |             | false | false",
        "localhost:7401        | http://localhost:3000   | same-site   | false | false",
        "localhost:7401        | http://localhost:3000   | same-origin | true  | true",
        "localhost:7401        | https://evil.example    |             | false | false",
        "localhost:7401        | https://evil.example    | cross-site  | false | false",
        "localhost:7401        | null                    |             | false | false",
        "localhost:7401        | http://evil-localhost:7401 |          | false | false",
        "localhost:7401        | https://app.example.com | cross-site  | true  | true",
        "localhost:7401        |                         | cross-site  | false | false",
        "localhost:7401        |                         | same-site   | true  | true",
        "localhost:7401        |                         | none        | true  | true",
      })
  void pagesOfOthersAreRefusedAndProgramsAreNot(
      String host, String origin, String site, boolean onLoopback, boolean beyond) {
    RequestHeadersBuilder headers =
        RequestHeaders.builder(HttpMethod.GET, "/v1/tables").authority(host);
    if (origin != null) {
      headers.add("origin", origin);
    }
    if (site != null) {
      headers.add("sec-fetch-site", site);
    }
    RequestHeaders sent = headers.build();
    assertEquals(onLoopback, filter("127.0.0.1").refusal(sent, "this-machine", false) == null);
    assertEquals(beyond, filter("192.0.2.1").refusal(sent, "this-machine", false) == null);
  }

  @Test
  void aLinkToTheConsoleHasToNameTheNodeToo() {
    RequestHeaders sent =
        RequestHeaders.builder(HttpMethod.GET, "/console/").authority("evil.example").build();
    assertNotNull(filter("127.0.0.1").refusal(sent, "this-machine", true));
  }

  @Test
  void nothingOfThePortIsForPagesOfOthers(@TempDir Path folder) throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      Map<String, String> foreign = Map.of("origin", "https://evil.example");
      for (ServiceConfig service : gateway.http().services()) {
        HttpMethod method = service.route().methods().iterator().next();
        String path = service.route().patternString().replaceAll("[:{}]", "");
        HttpResponse<String> answer =
            gateway.send(
                new Sent(method.name(), path, foreign, method == HttpMethod.GET ? "" : "{}"));
        assertEquals(403, answer.statusCode(), path);
        assertTrue(answer.body().contains("allowedOrigins"), answer.body());
      }
      assertEquals(200, gateway.send(new Sent("get", "/health", Map.of(), "")).statusCode());
      Map<String, String> grpc =
          Map.of("origin", "https://evil.example", "content-type", "application/grpc-web+proto");
      HttpResponse<String> refused =
          gateway.send(new Sent("post", "/gamut.v1.Gamut/ListTables", grpc, "x"));
      assertEquals("7", refused.headers().firstValue("grpc-status").orElse(""));
    }
  }
}
