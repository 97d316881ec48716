package dev.gamut.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the forms of index bounds, including the arrays that the clients of release 0.5.0 send.
@Timeout(60)
final class IndexRangesTest {
  private static final String TABLE = "/v1/tables/things";
  private static final Pattern KEY = Pattern.compile("\"key\":\"(\\w)\"");

  @TempDir private static Path directory;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    gateway = RealGateway.start(directory);
    send("post", "/v1/tables", "{\"name\":\"things\",\"partitions\":2}");
    char key = 'a';
    for (String n : List.of("10", "20", "30", "\"15\"", "\"Z\"", "\"[15]\"", "\"z\"")) {
      send("put", TABLE + "/items/" + key++, "{\"kind\":\"x\",\"n\":" + n + "}");
    }
    send("post", TABLE + "/indexes", "{\"name\":\"by-n\",\"fields\":[\"kind\",\"n\"]}");
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  private static HttpResponse<String> send(String method, String path, String body)
      throws Exception {
    var headers = Map.of("content-type", "application/json", "gamut-timeout-millis", "30000");
    return gateway.send(new Sent(method, path, headers, body));
  }

  private static HttpResponse<String> query(String bounds) throws Exception {
    String encoded = URLEncoder.encode(bounds, UTF_8).replace("%3D", "=").replace("%26", "&");
    return send("get", TABLE + "/indexes/by-n/items?equal=x&" + encoded, "");
  }

  @ParameterizedTest
  @CsvSource({
    "from=15&to=30, b",
    "from=[15]&to=[30], b",
    "from=[20], bc",
    "from=[20]&to=20, ''",
    "to=[\"Z\"], d",
    "to=[\"\"], ''",
    "from=[\"15\"], defg",
    "from=\"[15]\", fg",
    "from=A&to=[, e",
  })
  void aBoundIsAValueOrAnArrayOfOneValue(String bounds, String keys) throws Exception {
    HttpResponse<String> page = query(bounds);
    assertEquals(200, page.statusCode(), page.body());
    String found = KEY.matcher(page.body()).results().map(it -> it.group(1)).collect(joining());
    assertEquals(keys, found);
  }

  @ParameterizedTest
  @CsvSource({
    "from=[], one field",
    "'to=[1,2]', one field",
    "to=[null], not a string",
    "from=[[1]], not a string",
  })
  void anyOtherArrayIsRejected(String bounds, String reason) throws Exception {
    HttpResponse<String> response = query(bounds);
    assertEquals(400, response.statusCode());
    assertTrue(response.body().contains(reason), response.body());
  }
}
