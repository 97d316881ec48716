package dev.gamut.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.Key;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class QuorumNeedTest {
  @Test
  void withoutAMajorityARefusalSaysHowManyAnswerAndHowManyAreNeeded() throws Exception {
    try (EmbeddedCluster cluster =
        Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3).withHttp())) {
      cluster
          .client()
          .createTable(
              new TableSpec("carts", StrategyKind.CONSENSUS, PartitionBy.HASH, 2, 3, List.of()))
          .put("alice", "1");
      cluster.stop(2);
      cluster.stop(3);
      String address = cluster.httpAddresses().getFirst();
      assertNamesBoth("read", http(address, "GET", "/items/alice", ""));
      assertNamesBoth("read", http(address, "GET", "/items/alice?level=linearizable", ""));
      assertNamesBoth("read", http(address, "GET", "/items", ""));
      assertNamesBoth("write", http(address, "PUT", "/items/alice", "2"));
      assertNamesBoth("read", http(address, "POST", "/batch/get", "{\"keys\": [\"alice\"]}"));
      assertNamesBoth("read", grpc(address));
    }
  }

  @Test
  void aFlagIsInForceOnEveryNodeExceptThoseThatTheResponseNames() throws Exception {
    try (EmbeddedCluster cluster =
            Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3).withHttp());
        HttpClient client = HttpClient.newHttpClient()) {
      URI flag = URI.create("http://" + cluster.httpAddresses().getFirst() + "/v1/flags/f");
      URI evaluation =
          URI.create("http://" + cluster.httpAddresses().get(1) + "/ofrep/v1/evaluate/flags/f");
      cluster.stop(3);
      for (int percent : List.of(100, 0, 100, 0)) {
        var body = HttpRequest.BodyPublishers.ofString("{\"percent\": " + percent + "}");
        var set =
            client.send(
                HttpRequest.newBuilder(flag).PUT(body).build(),
                HttpResponse.BodyHandlers.ofString());
        assertEquals(List.of("n3"), set.headers().allValues("Gamut-Unreachable-Nodes"), set.body());
        var request = HttpRequest.newBuilder(evaluation).POST(HttpRequest.BodyPublishers.noBody());
        String value = client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        assertTrue(value.contains(percent == 0 ? "false" : "true"), value);
      }
    }
  }

  @Test
  void anErrorThatOnlyTheCommandLineCanOverrideNamesTheOption() throws Exception {
    try (EmbeddedCluster cluster =
        Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3).withHttp())) {
      Map<String, String> options =
          Map.of(
              "strategy", "leaderless", "partitions", "1", "readQuorum", "1", "writeQuorum", "3");
      var carts = cluster.client().createTable(TableOptions.create("carts", options));
      assertTrue(carts.put("alice", "1").isApplied());
      cluster.stop(3);
      String address = cluster.httpAddresses().getFirst();

      for (String error :
          List.of(
              http(address, "PATCH", "", "{\"writeQuorum\": 2}"),
              assertThrows(GamutException.class, () -> cluster.client().dropTable("carts"))
                  .toString(),
              http(address, "DELETE", "", ""))) {
        assertTrue(error.contains("[n3]") && error.contains("--force"), error);
      }
    }
  }

  private static void assertNamesBoth(String what, String answer) {
    assertTrue(answer.contains("1 of 3 nodes is reachable"), answer);
    String need = "a " + what + " of table carts needs 2 of 3 replicas";
    assertTrue(answer.contains(need), answer);
  }

  private static String http(String address, String method, String path, String body)
      throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/tables/carts" + path))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .header("gamut-timeout-millis", "2000")
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  private static String grpc(String address) {
    ManagedChannel channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    try {
      GetRequest get =
          GetRequest.newBuilder()
              .setTable("carts")
              .setKey(Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("alice")))
              .build();
      StatusRuntimeException refused =
          assertThrows(
              StatusRuntimeException.class, () -> GamutGrpc.newBlockingStub(channel).get(get));
      assertEquals(io.grpc.Status.Code.UNAVAILABLE, refused.getStatus().getCode());
      return String.valueOf(refused.getStatus().getDescription());
    } finally {
      channel.shutdownNow();
    }
  }
}
