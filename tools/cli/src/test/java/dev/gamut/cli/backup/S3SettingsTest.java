package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.gamut.base.Text;
import dev.gamut.cli.Main;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `gamut backup prune` in a process of its own, because the settings are environment
/// variables. One server on loopback stands in for S3, STS and SSO; `.ci/s3` uses a real S3 server.
@Tag("slow")
final class S3SettingsTest {
  private static final String MANIFEST = "backups/2026-12-26T04-10-42.937Z-68204255740f.json";
  private static final String CREDENTIALS =
      "<Credentials><AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>"
          + "<SessionToken>t</SessionToken><Expiration>2099-01-01T00:00:00Z</Expiration>"
          + "</Credentials><AssumedRoleUser><Arn>arn:aws:sts::1:assumed-role/r/s</Arn>"
          + "</AssumedRoleUser>";

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final List<Upload> uploads = new CopyOnWriteArrayList<>();

  @TempDir private Path home = Path.of("replaced");

  private record Upload(Headers headers, String body) {}

  S3SettingsTest() throws IOException {
    server.createContext("/", this::serve);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
      byte[] response = respond(exchange, body).getBytes(StandardCharsets.UTF_8);
      exchange.sendResponseHeaders(200, response.length == 0 ? -1 : response.length);
      exchange.getResponseBody().write(response);
    }
  }

  private String respond(HttpExchange exchange, String body) throws IOException {
    String target = exchange.getRequestURI().toString();
    if (String.valueOf(exchange.getRequestHeaders().getFirst("Host")).startsWith("bucket.")) {
      target = "/bucket" + target.replace("/?", "?");
    }
    String request = exchange.getRequestMethod() + " " + target;
    if (request.startsWith("PUT /bucket/leases/")) {
      uploads.add(new Upload(exchange.getRequestHeaders(), body));
    } else if (body.startsWith("Action=AssumeRole")) {
      String action = body.substring("Action=".length(), body.indexOf('&'));
      return Text.format(
          "<%1$sResponse><%1$sResult>%2$s</%1$sResult></%1$sResponse>", action, CREDENTIALS);
    } else if (request.startsWith("GET /federation/credentials")) {
      return "{\"roleCredentials\":{\"accessKeyId\":\"SSO\",\"secretAccessKey\":\"s\","
          + "\"sessionToken\":\"t\",\"expiration\":4070908800000}}";
    } else if (request.equals("GET /bucket/" + MANIFEST)) {
      return Files.readString(
          Path.of("../../database/backup/src/test/resources/backup/format-1", MANIFEST));
    } else if (request.startsWith("GET /bucket?")) {
      String manifest =
          "<Contents><Key>"
              + MANIFEST
              + "</Key><LastModified>2026-01-01T00:00:00Z</LastModified><Size>1</Size></Contents>";
      return "<ListBucketResult><IsTruncated>false</IsTruncated>"
          + (request.contains("prefix=backups") ? manifest : "")
          + "</ListBucketResult>";
    }
    return "";
  }

  private String endpoint() {
    return "http://localhost:" + server.getAddress().getPort();
  }

  /// Returns the `Authorization` header of the first upload.
  private String prune(String config, Map<String, String> variables) throws Exception {
    Files.writeString(Files.createDirectories(home.resolve(".aws")).resolve("config"), config);
    // No other host name resolves, so no request can leave this machine.
    Path hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost bucket.localhost\n");
    Path output = home.resolve("output");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-Djdk.net.hosts.file=" + hosts, "-Duser.home=" + home));
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.addAll(List.of("backup", "prune", "s3://bucket", "--keep", "1"));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().clear();
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    builder.environment().putAll(variables);
    assertEquals(0, builder.start().waitFor(), Files.readString(output));
    return String.valueOf(uploads.getFirst().headers().getFirst("Authorization"));
  }

  private static void assertSigned(String key, String region, String authorization) {
    assertTrue(
        authorization.matches(".*Credential=" + key + "/\\d+/" + region + "/s3/.*"), authorization);
  }

  @Test
  void uploadsCarryContentMd5AndAreNotChunked() throws Exception {
    String config =
        "[default]\naws_access_key_id = KEY\naws_secret_access_key = s\nendpoint_url = "
            + endpoint();
    assertSigned("KEY", "us-east-1", prune(config, Map.of()));
    for (Upload upload : uploads) {
      byte[] md5 =
          MessageDigest.getInstance("MD5").digest(upload.body().getBytes(StandardCharsets.UTF_8));
      assertEquals(
          Base64.getEncoder().encodeToString(md5), upload.headers().getFirst("Content-MD5"));
      assertNull(upload.headers().getFirst("Content-Encoding"));
    }
  }

  @Test
  void aProfileCanPutTheBucketIntoTheHostName() throws Exception {
    String config =
        """
        [default]
        aws_access_key_id = KEY
        aws_secret_access_key = s
        s3 =
          addressing_style = virtual
        """;
    assertSigned("KEY", "us-east-1", prune(config, Map.of("AWS_ENDPOINT_URL", endpoint())));
    assertEquals(
        "bucket.localhost:" + server.getAddress().getPort(),
        uploads.getFirst().headers().getFirst("Host"));
  }

  @Test
  void aProfileCanAssumeARole() throws Exception {
    String config =
        """
        [profile base]
        aws_access_key_id = KEY
        aws_secret_access_key = s
        [profile backup]
        role_arn = arn:aws:iam::1:role/r
        source_profile = base
        region = eu-west-1
        """;
    Map<String, String> variables =
        Map.of(
            "AWS_ENDPOINT_URL", endpoint(),
            "AWS_PROFILE", "backup",
            "AWS_DEFAULT_REGION", "eu-north-1");
    assertSigned("ROLE", "eu-north-1", prune(config, variables));
  }

  @Test
  void aWebIdentityCanAssumeARole() throws Exception {
    Path token = Files.writeString(home.resolve("token"), "jwt");
    Map<String, String> variables =
        Map.of(
            "AWS_ENDPOINT_URL_S3",
            endpoint(),
            "AWS_ENDPOINT_URL_STS",
            endpoint(),
            "AWS_ROLE_ARN",
            "arn:aws:iam::1:role/r",
            "AWS_WEB_IDENTITY_TOKEN_FILE",
            token.toString(),
            "AWS_REGION",
            "eu-west-2",
            "AWS_DEFAULT_REGION",
            "eu-north-1");
    assertSigned("ROLE", "eu-west-2", prune("", variables));
  }

  @Test
  void aSingleSignOnSessionProvidesCredentials() throws Exception {
    byte[] session = MessageDigest.getInstance("SHA-1").digest(new byte[] {'s'});
    Path cache = Files.createDirectories(home.resolve(".aws/sso/cache"));
    Files.writeString(
        cache.resolve(HexFormat.of().formatHex(session) + ".json"),
        "{\"accessToken\":\"a\",\"expiresAt\":\"2099-01-01T00:00:00Z\"}");
    String config =
        """
        [default]
        sso_session = s
        sso_account_id = 1
        sso_role_name = r
        region = eu-west-1
        [sso-session s]
        sso_region = eu-west-1
        sso_start_url = http://localhost/start
        """;
    assertSigned("SSO", "eu-west-1", prune(config, Map.of("AWS_ENDPOINT_URL", endpoint())));
  }
}
