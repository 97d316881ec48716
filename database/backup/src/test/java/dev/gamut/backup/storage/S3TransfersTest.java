package dev.gamut.backup.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// Transfers through the AWS SDK to a server on loopback that delays its first request.
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class S3TransfersTest {
  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final String CHUNK = RepositoryLayout.chunk("0".repeat(64));
  private static final byte[] BODY =
      ("<ListBucketResult><IsTruncated>false</IsTruncated>"
              + " ".repeat(1_000)
              + "</ListBucketResult>")
          .getBytes(UTF_8);

  /// Larger than the socket buffers.
  private static final int UPLOAD_BYTES = 24 << 20;

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger requests = new AtomicInteger();
  private final List<String> messages = new CopyOnWriteArrayList<>();

  private interface Handler {
    void handle(HttpExchange exchange) throws IOException, InterruptedException;
  }

  S3TransfersTest() throws IOException {
    server.setExecutor(threads);
    server.start();
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    server.stop(0);
  }

  private S3Storage open(Handler first) {
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            (requests.incrementAndGet() == 1 ? first : paced(UPLOAD_BYTES, 0)).handle(exchange);
          } catch (InterruptedException _) {
            // The test has ended.
          }
        });
    S3Client client =
        S3Client.builder()
            .endpointOverride(URI.create("http://127.0.0.1:" + server.getAddress().getPort()))
            .region(Region.US_EAST_1)
            .credentialsProvider(AnonymousCredentialsProvider.create())
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .httpClient(
                new StallLimitedHttpClient(
                    UrlConnectionHttpClient.builder().socketTimeout(LIMIT).build(),
                    LIMIT,
                    messages::add))
            .build();
    S3Requests retries = new S3Requests("s3://bucket", true, S3Requests.Timer.SYSTEM, _ -> {});
    return new S3Storage(client, retries, "s3://bucket", "bucket", "");
  }

  /// Returns a handler that pauses after each step of an upload or download.
  private static Handler paced(int stepBytes, long pauseMillis) {
    return exchange -> {
      while (exchange.getRequestBody().readNBytes(stepBytes).length > 0) {
        Thread.sleep(pauseMillis);
      }
      exchange.sendResponseHeaders(200, BODY.length);
      for (int at = 0; at < BODY.length; at += stepBytes) {
        exchange.getResponseBody().write(BODY, at, Math.min(stepBytes, BODY.length - at));
        exchange.getResponseBody().flush();
        Thread.sleep(pauseMillis);
      }
    };
  }

  private void transfer(String action, Handler first) throws IOException {
    try (S3Storage storage = open(first)) {
      switch (action) {
        case "write" -> storage.write(CHUNK, new byte[UPLOAD_BYTES]);
        case "read" -> assertArrayEquals(BODY, storage.read(CHUNK));
        case "list" -> assertEquals(List.of(), storage.list(RepositoryLayout.CHUNKS));
        default -> storage.delete(CHUNK);
      }
    }
  }

  @Test
  void anEmptyResponseIsNotTheLastPageOfAListing() {
    Handler empty = exchange -> exchange.sendResponseHeaders(200, -1);
    String error = assertThrows(IOException.class, () -> transfer("list", empty)).toString();
    assertTrue(error.contains("not a listing"), error);
  }

  @ParameterizedTest
  @CsvSource({"write, 600000", "read, 600000", "read, 500", "list, 600000", "delete, 500"})
  void aStalledTransferIsReportedAndRetried(String action, long millisPerByte) throws IOException {
    transfer(action, paced(1, millisPerByte));
    assertEquals(2, requests.get());
    assertTrue(messages.toString().contains("without progress"), messages::toString);
  }

  @ParameterizedTest
  @CsvSource({"write, 600000, 100", "read, 100, 400"})
  void aSlowTransferMayOutlastTheLimit(String action, int stepBytes, long pauseMillis)
      throws IOException {
    transfer(action, paced(stepBytes, pauseMillis));
    assertEquals(1, requests.get(), messages::toString);
  }

  @Test
  void aTruncatedObjectIsReadAgain() throws IOException {
    transfer(
        "read",
        exchange -> {
          exchange.sendResponseHeaders(200, BODY.length);
          exchange.getResponseBody().flush();
        });
    assertEquals(2, requests.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOversizedObjectIsNotDownloaded(boolean hasLength) throws IOException {
    AtomicInteger mebibytes = new AtomicInteger();
    Handler oversized =
        exchange -> {
          exchange.sendResponseHeaders(200, hasLength ? 100 << 20 : 0);
          while (mebibytes.getAndIncrement() < 100) {
            exchange.getResponseBody().write(new byte[1 << 20]);
          }
        };
    try (S3Storage storage = open(oversized)) {
      assertEquals(0, storage.read(RepositoryLayout.key(new UUID(1, 1))).length);
    }
    assertTrue(mebibytes.get() < 100, mebibytes::toString);
  }
}
