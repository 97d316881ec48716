package dev.gamut.commands.faults.client;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.Addition;
import dev.gamut.api.v1.GamutGrpc.GamutBlockingStub;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.GetResponse;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.OperationId;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.base.Json;
import dev.gamut.commands.faults.client.FaultTestResponse.Outcome;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// gRPC through the generated stubs, with the `operation_id` field.
final class GrpcApi implements FaultTestApi, AutoCloseable {
  private static final Metadata.Key<String> OUTCOME = GrpcStubs.metadata("gamut-outcome");
  private static final Metadata.Key<String> CODE = GrpcStubs.metadata("gamut-code");

  private final Supplier<NodeClientPorts> nodes;
  private final @Nullable FaultTestCredentials login;
  private final GrpcStubs stubs;

  /// @param nodes chooses the node for each attempt
  GrpcApi(Supplier<NodeClientPorts> nodes, @Nullable FaultTestCredentials login) {
    this.nodes = nodes;
    this.login = login;
    stubs = new GrpcStubs(login);
  }

  @Override
  public String name() {
    return "grpc";
  }

  @Override
  public FaultTestResponse write(Request request) throws InterruptedException {
    OperationId.Builder id =
        OperationId.newBuilder().setClient(request.client()).setSequence(request.sequence());
    FaultTestWrite.Put put = request.plainPut();
    TransactRequest.Builder transaction = TransactRequest.newBuilder().setOperationId(id);
    request.steps().forEach(step -> transaction.addItems(part(step)));
    return call(
        stub ->
            FaultTestResponse.found(
                put == null
                    ? stub.transact(transaction.build()).getVersion()
                    : stub.put(put(put).setOperationId(id).build()).getVersion()));
  }

  private static TransactRequest.Part.Builder part(FaultTestWrite step) {
    TransactRequest.Part.Builder part = TransactRequest.Part.newBuilder();
    UpdateRequest.Builder update =
        UpdateRequest.newBuilder().setTable(step.table()).setKey(key(step.key()));
    return switch (step) {
      case FaultTestWrite.Add add -> {
        String amount = Long.toString(add.amount());
        update.addStepsBuilder().setAdd(Addition.newBuilder().setAmount(amount).setAtLeast("0"));
        yield part.setUpdate(update);
      }
      case FaultTestWrite.Append append -> {
        update.addStepsBuilder().setField("ids").setAppend(Json.write(append.element()));
        yield part.setUpdate(update.setInitial("{}"));
      }
      case FaultTestWrite.Put put -> part.setPut(put(put));
    };
  }

  private static PutRequest.Builder put(FaultTestWrite.Put put) {
    return PutRequest.newBuilder()
        .setTable(put.table())
        .setKey(key(put.key()))
        .setValue(Value.newBuilder().setBytes(ByteString.copyFromUtf8(put.text())));
  }

  private static Key.Builder key(String key) {
    return Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8(key));
  }

  @Override
  public boolean isIdempotent(Request request) {
    return true;
  }

  @Override
  public FaultTestResponse read(String table, String key) throws InterruptedException {
    GetRequest request =
        GetRequest.newBuilder().setTable(table).setKey(key(key)).setLevel("linearizable").build();
    return call(stub -> found(stub.get(request)));
  }

  private static FaultTestResponse found(GetResponse response) {
    if (!response.hasItem()) {
      return FaultTestResponse.found(null);
    }
    Value value = response.getItem().getValue();
    return FaultTestResponse.found(
        value.hasDocument() ? value.getDocument() : value.getBytes().toStringUtf8());
  }

  /// Only the trailers prove that a call had no effect; the library creates statuses without them.
  private FaultTestResponse call(Function<GamutBlockingStub, FaultTestResponse> call)
      throws InterruptedException {
    try {
      return call.apply(stubs.to(nodes.get().httpUrl(login), TIMEOUT));
    } catch (StatusRuntimeException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException(e.getMessage());
      }
      Metadata trailers = e.getTrailers();
      String code = trailers == null ? null : trailers.get(CODE);
      if (trailers == null || code == null) {
        return FaultTestResponse.unknown(e.getMessage());
      }
      boolean isRejected = "refused".equals(trailers.get(OUTCOME));
      return new FaultTestResponse(
          isRejected ? Outcome.REJECTED : Outcome.UNKNOWN, code, e.getMessage());
    }
  }

  @Override
  public void close() {
    stubs.close();
  }
}
