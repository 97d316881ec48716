package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.testing.TestCertificates;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The console's files, of a node that knows its callers, for somebody without a token. The folder
/// `test` is in the resources of the tests.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ConsoleFilesTest {
  private static final String PAGE = "/console/test/page.html";

  @TempDir private static Path folder;
  private static RealGateway gateway;

  @BeforeAll
  static void start() throws Exception {
    TestCertificates authority = new TestCertificates(folder.resolve("certificates"));
    gateway =
        RealGateway.start(folder.resolve("data"), new TlsConfig(authority.node(1), false))
            .encrypted(authority.none().resolve("ca.crt"));
  }

  @AfterAll
  static void stop() throws IOException {
    gateway.close();
  }

  private static HttpResponse<String> get(String path, Map<String, String> headers)
      throws Exception {
    return gateway.send(new Sent("get", path, headers, ""));
  }

  private static String header(HttpResponse<String> answer, String name) {
    return answer.headers().firstValue(name).orElse("");
  }

  @ParameterizedTest
  @CsvSource({
    "page.html, text/html; charset=utf-8",
    "code.js,   text/javascript; charset=utf-8",
    "look.css,  text/css; charset=utf-8",
    "sign.svg,  image/svg+xml; charset=utf-8",
  })
  void filesAreForEverybodyAndNoPageOfOthersGetsAtThem(String name, String type) throws Exception {
    HttpResponse<String> answer = get("/console/test/" + name, Map.of());
    assertEquals(200, answer.statusCode(), answer.body());
    assertEquals(type, header(answer, "content-type"));
    assertEquals("no-cache", header(answer, "cache-control"));
    assertEquals("nosniff", header(answer, "x-content-type-options"));
    assertEquals("no-referrer", header(answer, "referrer-policy"));
    assertEquals("same-origin", header(answer, "cross-origin-opener-policy"));
    String policy = header(answer, "content-security-policy");
    assertTrue(policy.startsWith("default-src 'none'; script-src 'self';"), policy);
    assertTrue(policy.endsWith("frame-ancestors 'none'"), policy);
  }

  @Test
  void pagesOfTheManualAreServedWithoutAToken() throws Exception {
    HttpResponse<String> answer = get("/console/manual/test/deep/page.md", Map.of());
    assertEquals("# A page of the manual\n", answer.body());
    assertEquals("text/markdown; charset=utf-8", header(answer, "content-type"));
  }

  @Test
  void theDataStaysForUsers() throws Exception {
    for (String path : new String[] {"/v1/tables", "/v1/status", "/metrics", "/consoles", "/"}) {
      assertEquals(401, get(path, Map.of()).statusCode(), path);
    }
  }

  @Test
  void theShortAddressLeadsToThePage() throws Exception {
    HttpResponse<String> answer = get("/console", Map.of());
    assertEquals(307, answer.statusCode());
    assertEquals("/console/", header(answer, "location"));
  }

  /// None of them is a file of the console, though some lead to one of the resources.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/console/none.html",
        "/console/test",
        "/console/test/",
        "/console/test/secret.txt",
        "/console/test/deep/page.html",
        "/console/manual/..%2ftest%2fpage.html",
        "/console/../http/openapi.json",
        "/console/%2e%2e/http/openapi.json",
        "/console/..%2fhttp%2fopenapi.json",
        "/console/test/..%2f..%2fConsoleFiles.class",
        "/console/test%5cpage.html",
        "/console/test/page.html%00.js",
        "/console/%2fetc/passwd",
      })
  void nothingElseIsServed(String path) throws Exception {
    HttpResponse<String> answer = get(path, Map.of());
    assertTrue(answer.statusCode() >= 400 && answer.statusCode() < 500, path + answer);
  }

  @Test
  void aBrowserThatHasTheFileIsToldSo() throws Exception {
    String tag = header(get(PAGE, Map.of()), "etag");
    HttpResponse<String> known = get(PAGE, Map.of("if-none-match", "\"other\", " + tag));
    assertEquals(304, known.statusCode());
    assertEquals(tag, header(known, "etag"));
    assertEquals("", known.body());
    assertEquals(200, get(PAGE, Map.of("if-none-match", "W/\"other\"")).statusCode());
  }

  @Test
  void filesArePackedForThoseWhoUnpackThem() throws Exception {
    HttpResponse<String> packed = get(PAGE, Map.of("accept-encoding", "gzip"));
    assertEquals("gzip", header(packed, "content-encoding"));
    HttpResponse<String> plain = get(PAGE, Map.of());
    assertEquals("", header(plain, "content-encoding"));
    assertTrue(plain.body().contains("<title>é</title>"), plain.body());
    assertTrue(packed.body().length() < plain.body().length() / 2);
  }

  @Test
  void headHasNoBodyAndWritesAreRefused() throws Exception {
    HttpResponse<String> head = gateway.send(new Sent("head", PAGE, Map.of(), ""));
    assertEquals(200, head.statusCode());
    assertEquals("", head.body());
    assertEquals(401, gateway.send(new Sent("post", PAGE, Map.of(), "x")).statusCode());
  }

  /// What browsers say when a user follows a link of another site, and when a page there does
  /// something else.
  @ParameterizedTest
  @CsvSource({
    "get,  /console,   navigate, document, 307",
    "get,  PAGE,       navigate, document, 200",
    "head, PAGE,       navigate, document, 403",
    "get,  PAGE,       navigate, iframe,   403",
    "get,  PAGE,       navigate, object,   403",
    "get,  PAGE,       no-cors,  script,   403",
    "get,  PAGE,       no-cors,  document, 403",
    "get,  PAGE,       cors,     empty,    403",
    "get,  /v1/tables, navigate, document, 403",
    "get,  /health,    navigate, document, 403",
  })
  void otherSitesMayLinkToTheConsoleAndDoNothingElse(
      String method, String path, String mode, String destination, int status) throws Exception {
    Map<String, String> headers = new HashMap<>();
    headers.put("sec-fetch-site", "cross-site");
    headers.put("sec-fetch-mode", mode);
    headers.put("sec-fetch-dest", destination);
    Sent sent = new Sent(method, path.replace("PAGE", PAGE), headers, "");
    assertEquals(status, gateway.send(sent).statusCode());
    headers.put("origin", "https://evil.example");
    assertEquals(403, gateway.send(sent).statusCode());
  }
}
