package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// HTTP and gRPC callers that disconnect, cancel or time out before they have a response.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class GoneCallerTest {
  private static final String ITEMS = "/v1/tables/carts/items/";

  /// One may have been a busy leader; so many after each other take longer than it leads on.
  private static final int FAILURES_WITHOUT_LEADER = 5;

  private final HttpClient client = HttpClient.newHttpClient();

  @Test
  void aWriteWhoseCallerHasGoneIsNotRepeatedWhenItCouldBeDone() throws Exception {
    EmbeddedConfig three = EmbeddedConfig.inMemory().withNodes(3).withHttp();
    try (EmbeddedCluster cluster = Gamut.embedded(three)) {
      cluster.client().createTable(TableSpec.consensus("carts").withPartitions(1));
      cluster.client().table("carts").put("alice", "new");
      String gateway = cluster.httpAddresses().getFirst();
      ManagedChannel channel = NettyChannelBuilder.forTarget(gateway).usePlaintext().build();
      var grpc = GamutGrpc.newFutureStub(channel);
      grpc.put(grpcPut("first")).get();
      cluster.stop(2);
      cluster.stop(3);
      awaitNoLeader(cluster.client());
      Future<?> cancelled = grpc.withDeadlineAfter(60, TimeUnit.SECONDS).put(grpcPut("alice"));
      try (Socket _ = sendOnly(gateway, "PUT " + ITEMS + "alice", "old")) {
        // By the time this one is refused, the other has been tried as well.
        awaitRejectedPut(gateway);
      }
      cancelled.cancel(true);
      Future<?> late = grpc.withDeadlineAfter(200, TimeUnit.MILLISECONDS).put(grpcPut("alice"));
      assertThrows(ExecutionException.class, late::get);
      cluster.start(2);
      // Writes that search for the same leader go on as soon as one has found it.
      assertEquals(200, put(gateway, "carol", 60_000));
      assertEquals("new", cluster.client().table("carts").get("alice").text().orElseThrow());
      channel.shutdownNow();
    }
  }

  @Test
  void stoppingANodeEndsTheRequestsThatWaitOnIt() throws Exception {
    EmbeddedConfig three = EmbeddedConfig.inMemory().withNodes(3).withHttp();
    try (EmbeddedCluster cluster = Gamut.embedded(three)) {
      cluster.client().createTable(TableSpec.consensus("carts").withPartitions(1));
      String gateway = cluster.httpAddresses().getFirst();
      ManagedChannel channel = NettyChannelBuilder.forTarget(gateway).usePlaintext().build();
      var grpc = GamutGrpc.newFutureStub(channel).withDeadlineAfter(90, TimeUnit.SECONDS);
      grpc.put(grpcPut("first")).get();
      cluster.stop(2);
      cluster.stop(3);
      awaitNoLeader(cluster.client());
      Future<?> waiting = grpc.put(grpcPut("alice"));
      try (Socket socket = sendOnly(gateway, "PUT " + ITEMS + "alice", "old")) {
        awaitRejectedPut(gateway);
        cluster.stop(1);
        assertEquals(-1, socket.getInputStream().read());
      }
      Throwable failure = assertThrows(ExecutionException.class, waiting::get);
      assertNotEquals(Status.Code.DEADLINE_EXCEEDED, Status.fromThrowable(failure).getCode());
      channel.shutdownNow();
    }
  }

  private static PutRequest grpcPut(String key) {
    PutRequest.Builder request = PutRequest.newBuilder().setTable("carts");
    request.getKeyBuilder().setPartitionKey(ByteString.copyFromUtf8(key));
    request.getValueBuilder().setBytes(ByteString.copyFromUtf8("old"));
    return request.build();
  }

  /// Whoever leads on may take a write into its log, which is then part of the next leader's.
  private static void awaitNoLeader(Gamut gamut) {
    Call put =
        new Call.Put(
            "carts",
            Key.of("probe"),
            Value.bytes(Bytes.utf8("1")),
            new Condition.Always(),
            TimeUnit.MILLISECONDS.toNanos(500));
    int failures = 0;
    while (failures < FAILURES_WITHOUT_LEADER) {
      failures = gamut.call(put) instanceof Reply.Failed ? failures + 1 : 0;
    }
  }

  private static Socket sendOnly(String address, String line, String body) throws IOException {
    URI uri = URI.create("http://" + address);
    Socket socket = new Socket(uri.getHost(), uri.getPort());
    String head =
        Text.format(
                """
                %s HTTP/1.1
                host: %s
                content-type: text/plain
                content-length: %d
                gamut-timeout-millis: 60000

                """,
                line, address, body.length())
            .replace("\n", "\r\n");
    socket.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  /// Repeats a put whose short deadline ended during an attempt, which leaves its outcome unknown.
  private void awaitRejectedPut(String address) throws Exception {
    int status;
    do {
      status = put(address, "bob", 200);
    } while (status == 504);
    assertEquals(503, status);
  }

  private int put(String address, String key, long timeoutMillis) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + ITEMS + key))
            .header("gamut-timeout-millis", Long.toString(timeoutMillis))
            .PUT(BodyPublishers.ofString("1"))
            .build();
    return client.send(request, BodyHandlers.discarding()).statusCode();
  }
}
