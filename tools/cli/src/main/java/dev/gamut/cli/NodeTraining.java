package dev.gamut.cli;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.cli.certificate.CertificateFolder;
import dev.gamut.cli.certificate.Holder;
import dev.gamut.cli.certificate.NodeSockets;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.server.BootstrapFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Does what nodes do, for the launcher's cache of their loaded classes and of which code is hot:
/// three nodes on disk in this process serve a few seconds of each kind of load, and a fourth
/// starts as a process of its own would, with TLS and a Redis port. So a node that starts later
/// serves sooner, and compiles less while it does.
///
/// Takes the folder to work in, which must not exist. The last node still uses it when this ends.
final class NodeTraining {
  private static final PrintWriter NOWHERE = new PrintWriter(Writer.nullWriter());

  private static final int REQUESTS = 20;
  private static final int MILLIS_MAX = 20_000;

  private NodeTraining() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path folder = Path.of(arguments[0]);
    try (EmbeddedCluster cluster =
        Gamut.embedded(EmbeddedConfig.onDisk(folder).withNodes(3).withHttp())) {
      String server = cluster.addresses().getFirst();
      run(server, "table", "create", "load", "--partitions", "4");
      run(server, "table", "create", "range", "--partition-by", "range", "--split-at", "m");
      run(server, "put", "range", "a", "{\"n\":1}", "--if-absent");
      run(server, "scan", "range");
      run(server, "bench", "load", "--seconds", "5", "--mix", "put=50,get=45,delete=5");
      run(server, "table", "create", "carts", "--strategy", "leaderless", "--partitions", "4");
      run(server, "put", "carts", "a", "{\"n\":1}", "--if-absent");
      run(server, "bench", "carts", "--seconds", "3", "--mix", "put=40,get=40,delete=20");
      loadGateways(server, cluster.httpAddresses().getFirst());
      run(server, "status");
    } catch (SocketTimeoutException e) {
      reportTimeout(e);
    } finally {
      Folders.delete(folder);
    }
    try {
      startAlone(Files.createDirectories(folder));
    } catch (SocketTimeoutException e) {
      reportTimeout(e);
    }
    System.exit(0);
  }

  /// Requests can time out on a busy machine. Training runs only once, and an incomplete cache is
  /// much better than none.
  private static void reportTimeout(SocketTimeoutException timeout) {
    System.out.println("skipped the rest of a workload: " + timeout.getMessage());
  }

  private static void loadGateways(String server, String httpAddress) throws IOException {
    String root = "http://" + httpAddress;
    int port = URI.create(root).getPort();
    report("gRPC calls", GatewayTraining.grpc(port, "load", Duration.ofSeconds(3)));
    report("HTTP requests", GatewayTraining.http(port, "load", Duration.ofSeconds(2)));
    report("transactions", GatewayTraining.transactions(port, "load", Duration.ofSeconds(2)));
    run(server, "table", "create", "feed", "--partitions", "2", "--changes", "1h");
    run(server, "bench", "feed", "--seconds", "1", "--mix", "put=95,delete=5");
    for (int i = 0; i < REQUESTS; i++) {
      request("GET", root + "/v1/tables/feed/changes?from=start", "");
    }
  }

  /// Writes to the training log, where a count of zero reveals a workload that no longer works.
  private static void report(String workload, long succeeded) {
    System.out.println("trained with " + succeeded + " " + workload);
  }

  /// Starts a node by its configuration file, which takes encrypted connections too. It ends with
  /// this process.
  private static void startAlone(Path folder) throws IOException, InterruptedException {
    Path certificates = folder.resolve(CertificateFolder.NAME);
    Holder self = Holder.node(new NodeId(1), "127.0.0.1");
    var _ = CertificateFolder.create(certificates, List.of(self), 1);
    int port = Training.freePort();
    int redisPort = port + 2;
    Path config = folder.resolve("node.json");
    Path data = folder.resolve("alone");
    BootstrapFile.allow(data);
    Files.writeString(
        config,
        Text.format(
            """
            {"clusterId": "0000000000000001", "nodeId": 1,
             "nodes": [{"id": 1, "host": "127.0.0.1", "framePort": %d, "httpPort": %d}],
             "dataDirectory": "%s", "loops": 1, "memoryMebibytes": 512,
             "redis": {"port": %d},
             "log": {"file": "%s", "fileMebibytesMax": 1, "filesMax": 2},
             "tls": {"folder": "%s", "acceptPlain": true}}
            """,
            port,
            port + 1,
            data,
            redisPort,
            folder.resolve("node.log"),
            certificates.resolve("n1")),
        StandardCharsets.UTF_8);
    dev.gamut.server.Main.main(new String[] {"--config", config.toString()});
    String server = "http://127.0.0.1:" + (port + 1);
    request("POST", server + "/v1/tables", "{\"name\": \"t\", \"partitions\": 2}");
    String table = server + "/v1/tables/t";
    for (int i = 0; i < REQUESTS; i++) {
      request("PUT", table + "/items/" + i, "{\"n\": 1}");
      request("GET", table + "/items/" + i, "");
    }
    request("GET", table + "/items?limit=5", "");
    request("GET", server + "/health", "");
    request("GET", server + "/metrics", "");
    report("Redis commands", GatewayTraining.redis(redisPort, Duration.ofSeconds(2)));
    String own = certificates.resolve("admin").toString();
    for (int i = 0; i < REQUESTS; i++) {
      run("127.0.0.1:" + port, "get", "t", "" + i, "--credentials", own);
      var _ =
          NodeSockets.of(Path.of(own)).http("127.0.0.1:" + (port + 1), "/health").getResponseCode();
    }
  }

  private static void request(String method, String url, String body) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
    connection.setRequestMethod(method);
    connection.setReadTimeout(MILLIS_MAX);
    if (!body.isEmpty()) {
      connection.setDoOutput(true);
      connection.setRequestProperty("Content-Type", "application/json");
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body.getBytes(StandardCharsets.UTF_8));
      }
    }
    try (InputStream in =
        connection.getResponseCode() < 400
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      if (in != null) {
        in.readAllBytes();
      }
    }
  }

  private static void run(String server, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--server", server));
    String[] array = all.toArray(String[]::new);
    Main.commandLine(NOWHERE, NOWHERE, array).execute(array);
  }
}
