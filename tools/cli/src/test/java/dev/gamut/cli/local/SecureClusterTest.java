package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.certificate.NodeSockets;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A real node that was plain and is made secure while it has data, and what its users can do then.
@Timeout(value = 240, unit = TimeUnit.SECONDS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class SecureClusterTest {
  @TempDir private static Path folder = Path.of("replaced");
  private int port;

  private Run run(String line) {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
    arguments.addAll(List.of("--data", folder.resolve("cluster").toString()));
    return Run.gamut(arguments.toArray(String[]::new));
  }

  private String done(String line) {
    Run run = run(line);
    assertEquals(0, run.exit(), run.err());
    return run.out();
  }

  private void refused(String message, String line) {
    Run run = run(line);
    assertEquals(ExitCode.REFUSED.code(), run.exit(), run.out());
    assertTrue(run.err().startsWith("gamut: " + message), run.err());
  }

  @BeforeAll
  void makeAPlainClusterSecure() throws IOException {
    port = ScratchCluster.freePorts(2);
    done("up --nodes 1 --memory 256 --port " + port);
    done("table create stock --replicas 1");
    done("put stock apples 3");
    String up = done("up --secure");
    assertTrue(up.contains("Console: https://127.0.0.1:" + (port + 1) + "/console/\n"), up);
    assertTrue(up.contains("certificates/admin/ca.crt. Sign in with a user's token"), up);
    Files.createDirectories(folder.resolve("ann"));
    Files.writeString(folder.resolve("ann/ca.crt"), "of another cluster");
    done("user create ann --read stock --save " + folder.resolve("ann"));
  }

  @AfterAll
  void end() {
    done("down --wipe --yes");
    assertFalse(Files.exists(folder.resolve("cluster/certificates")));
  }

  @Test
  void aUserDoesWhatItMayAndNoMore() {
    String ann = " --credentials " + folder.resolve("ann");
    assertEquals("3\n", done("get stock apples" + ann));
    refused("user 'ann' may not write table stock", "put stock apples 4" + ann);
    refused("user 'ann' may not administer", "table drop stock" + ann);
    refused("user 'ann' may not administer", "user list" + ann);
    assertEquals("3\n", done("get stock apples"));
  }

  @Test
  void whoShowsNothingIsToldWhatIsMissing() {
    Run run = Run.gamut("get", "stock", "apples", "--server", "127.0.0.1:" + port);
    assertEquals(ExitCode.UNAVAILABLE.code(), run.exit());
    assertTrue(run.err().contains("this node accepts only TLS connections"), run.err());
    Run nowhere = run("get stock apples --credentials " + folder.resolve("nowhere"));
    assertEquals(ExitCode.USAGE.code(), nowhere.exit());
    assertTrue(nowhere.err().startsWith("gamut: certificate directory "), nowhere.err());
  }

  private int status(String method, String path, String token) throws IOException {
    HttpURLConnection request =
        NodeSockets.of(folder.resolve("ann")).http("127.0.0.1:" + (port + 1), path);
    request.setReadTimeout(30_000);
    request.setRequestMethod(method);
    if (!token.isEmpty()) {
      request.setRequestProperty("Authorization", "Bearer " + token);
    }
    if (method.equals("PUT")) {
      request.setDoOutput(true);
      try (OutputStream body = request.getOutputStream()) {
        body.write("4".getBytes(StandardCharsets.US_ASCII));
      }
    }
    return request.getResponseCode();
  }

  @Test
  void theSameHoldsOverHttp() throws IOException {
    String token = Files.readString(folder.resolve("ann/token")).strip();
    String item = "/v1/tables/stock/items/apples";
    assertEquals(200, status("GET", "/health", ""));
    assertEquals(404, status("GET", "/console/none.html", ""));
    assertEquals(401, status("GET", item, ""));
    assertEquals(401, status("GET", item, token + "x"));
    assertEquals(200, status("GET", item, token));
    assertEquals(403, status("PUT", item, token));
    assertThrows(
        IOException.class,
        () -> NodeSockets.of(folder.resolve("nowhere")).http("127.0.0.1:" + port, "/health"));
  }

  @Test
  void certificatesAndTheirAuthorityAreReplacedWhileTheNodeServes() throws IOException {
    Path before = Files.createDirectories(folder.resolve("before"));
    for (String file : List.of("ca.crt", "tls.crt", "tls.key")) {
      Files.copy(folder.resolve("cluster/certificates/admin/" + file), before.resolve(file));
    }
    done("cert renew --authority --days 20");
    assertEquals("3\n", done("get stock apples"));
    assertEquals("3\n", done("get stock apples --credentials " + before));
    String status = done("status");
    assertTrue(
        status.contains("the certificate of n1 expires in 20 days: gamut cert renew"), status);
  }
}
