package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.SliceScan;
import dev.gamut.gateway.http.HttpGateway;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Names the places in the gateways that a new operation on items must change. The compiler cannot,
/// because a gateway creates calls and does not switch over them.
final class OperationCoverageTest {
  private record Operation(Class<? extends Call> call, String verb, String path, String rpc) {}

  private static final String TABLE = "/v1/tables/{table}";
  private static final String ITEM = TABLE + "/items/{key}";
  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation(Call.Get.class, "get", ITEM, "Get"),
          new Operation(Call.GetMany.class, "post", TABLE + "/batch/get", "BatchGet"),
          new Operation(Call.Scan.class, "get", TABLE + "/items", "Scan"),
          new Operation(Call.Query.class, "get", TABLE + "/indexes/{index}/items", "Query"),
          new Operation(Call.Put.class, "put", ITEM, "Put"),
          new Operation(Call.Delete.class, "delete", ITEM, "Delete"),
          new Operation(Call.Update.class, "patch", ITEM, "Update"),
          new Operation(Call.PutMany.class, "post", TABLE + "/batch/put", "BatchPut"),
          new Operation(Call.Transact.class, "post", "/v1/transactions", "Transact"));

  /// The calls that only the Java client sends.
  private static final List<Class<?>> NATIVE_ONLY = List.of(SliceScan.class);

  @Test
  void everyCallOnItemsIsListed() {
    for (Class<?> family : List.of(Call.ItemRead.class, Call.ItemWrite.class)) {
      for (Class<?> call : family.getPermittedSubclasses()) {
        assertTrue(
            NATIVE_ONLY.contains(call)
                || OPERATIONS.stream().anyMatch(each -> each.call().equals(call)),
            "translate "
                + call.getSimpleName()
                + " in ItemRoutes, TransactionJson, Conversions and cli.data,"
                + " and list it here");
      }
    }
  }

  @Test
  void everyOperationHasAnHttpRoute() throws IOException {
    try (InputStream in = HttpGateway.class.getResourceAsStream("openapi.json")) {
      JsonNode paths = new JsonMapper().readTree(Objects.requireNonNull(in)).path("paths");
      for (Operation operation : OPERATIONS) {
        assertTrue(
            paths.path(operation.path()).has(operation.verb()),
            "add to openapi.json: " + operation);
      }
    }
  }

  @Test
  void everyOperationHasAGrpcMethodThatAcceptsAnIdempotencyKey() {
    for (Operation operation : OPERATIONS) {
      assertTrue(
          Stream.of(GamutGrpcService.class.getDeclaredMethods())
              .anyMatch(method -> method.getName().equalsIgnoreCase(operation.rpc())),
          "add to gamut.proto and GamutGrpcService: " + operation);
      assertFalse(
          GrpcMethods.rejectsIdempotencyKey("/" + GamutGrpc.SERVICE_NAME + "/" + operation.rpc()),
          "add to GrpcMethods: " + operation);
    }
  }
}
