package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.GetResponse;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.WriteResponse;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.model.Item;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A gRPC method for one item: how its request becomes a call, and a successful reply its response.
/// Both [GamutGrpcService] and [FastGrpc] serve these methods.
///
/// @param call takes the request and its timeout in nanoseconds
record ItemMethod<Q, A>(BiFunction<Q, Long, Call> call, Function<Reply, A> response) {
  static final ItemMethod<GetRequest, GetResponse> GET =
      new ItemMethod<>(
          (request, timeoutNanos) ->
              new Call.Get(
                  request.getTable(),
                  Conversions.key(request.getKey()),
                  GatewayClient.terms(request.getLevel(), timeoutNanos)),
          reply -> found(((Reply.Read) reply).item()));

  static final ItemMethod<PutRequest, WriteResponse> PUT =
      new ItemMethod<>(
          (request, timeoutNanos) ->
              Conversions.named(
                  Conversions.put(request, timeoutNanos),
                  request.hasOperationId(),
                  request.getOperationId()),
          Conversions::written);

  static final ItemMethod<DeleteRequest, WriteResponse> DELETE =
      new ItemMethod<>(
          (request, timeoutNanos) ->
              Conversions.named(
                  Conversions.delete(request, timeoutNanos),
                  request.hasOperationId(),
                  request.getOperationId()),
          Conversions::written);

  private static GetResponse found(@Nullable Item item) {
    return item == null
        ? GetResponse.getDefaultInstance()
        : GetResponse.newBuilder().setItem(Conversions.item(item)).build();
  }
}
