package dev.gamut.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.Key;
import dev.gamut.base.HybridTime;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Refusal;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class PriorityClientsTest {
  private static final Metadata.Key<String> PRIORITY =
      Metadata.Key.of("gamut-priority", Metadata.ASCII_STRING_MARSHALLER);

  @Test
  void callersSayHowImportantTheirCallsAreByHttpAndGrpc() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withHttp())) {
      cluster.client().createTable(TableSpec.consensus("carts"));
      String address = cluster.httpAddresses().getFirst();
      for (String known : List.of("interactive", "batch", "Background")) {
        assertEquals(200, http(address, "PUT", known));
        assertEquals(200, http(address, "GET", known));
        assertEquals(Status.Code.OK, grpc(address, known));
      }
      assertEquals(400, http(address, "PUT", "urgent"));
      assertEquals(400, http(address, "GET", "urgent"));
      assertEquals(Status.Code.INVALID_ARGUMENT, grpc(address, "urgent"));
    }
  }

  @Test
  void largeWritesHaveAClientOfTheirOwnSoThatNobodyWaitsForThem() {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory());
        PriorityClients clients =
            new PriorityClients(_ -> Gamut.connect(cluster.addresses().getFirst()))) {
      assertSame(clients.current(), clients.current(false));
      assertNotSame(clients.current(), clients.current(true));
      assertSame(clients.current(true), clients.current(true));
    }
    Value half = Value.text("x".repeat(40_000));
    Call.Entry entry = new Call.Entry(dev.gamut.model.Key.of("a"), half, new Condition.Always());
    assertFalse(CallPayloadSizes.isLarge(new Call.PutMany("carts", List.of(entry), 1)));
    Call both = new Call.PutMany("carts", List.of(entry, entry), 1);
    assertTrue(
        CallPayloadSizes.isLarge(new Call.Named(both, new OperationId(1, 1, 1, HybridTime.ZERO))));
  }

  @Test
  void aClientThatCannotBeOpenedMakesOnlyThatCallUnavailable() {
    AtomicBoolean isExhausted = new AtomicBoolean();
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory());
        PriorityClients clients =
            new PriorityClients(
                _ -> {
                  if (isExhausted.get()) {
                    throw new IllegalStateException("Too many open files");
                  }
                  return Gamut.connect(cluster.addresses().getFirst());
                })) {
      isExhausted.set(true);
      ApiException failure = assertThrows(ApiException.class, () -> clients.current(true));
      assertEquals(Refusal.UNAVAILABLE, failure.error().code());
      isExhausted.set(false);
      assertNotSame(clients.current(), clients.current(true));
    }
  }

  private static int http(String address, String method, String priority)
      throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/tables/carts/items/alice"))
            .method(method, HttpRequest.BodyPublishers.ofString(method.equals("PUT") ? "1" : ""))
            .header("Gamut-Priority", priority)
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, HttpResponse.BodyHandlers.ofString()).statusCode();
    }
  }

  private static Status.Code grpc(String address, String priority) {
    ManagedChannel channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    Metadata headers = new Metadata();
    headers.put(PRIORITY, priority);
    try {
      GetRequest get =
          GetRequest.newBuilder()
              .setTable("carts")
              .setKey(Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("alice")))
              .build();
      var _ =
          GamutGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
              .get(get);
      return Status.Code.OK;
    } catch (StatusRuntimeException refused) {
      return refused.getStatus().getCode();
    } finally {
      channel.shutdownNow();
    }
  }
}
