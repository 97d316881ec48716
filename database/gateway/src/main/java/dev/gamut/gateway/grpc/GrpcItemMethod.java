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
record GrpcItemMethod<Q, A>(BiFunction<Q, Long, Call> call, Function<Reply, A> response) {
  static final GrpcItemMethod<GetRequest, GetResponse> GET =
      new GrpcItemMethod<>(
          (request, timeoutNanos) ->
              new Call.Get(
                  request.getTable(),
                  GrpcConversions.key(request.getKey()),
                  GatewayClient.terms(request.getLevel(), timeoutNanos)),
          reply -> found(((Reply.Read) reply).item()));

  static final GrpcItemMethod<PutRequest, WriteResponse> PUT =
      new GrpcItemMethod<>(
          (request, timeoutNanos) ->
              GrpcConversions.named(
                  GrpcConversions.put(request, timeoutNanos),
                  request.hasOperationId(),
                  request.getOperationId()),
          GrpcConversions::written);

  static final GrpcItemMethod<DeleteRequest, WriteResponse> DELETE =
      new GrpcItemMethod<>(
          (request, timeoutNanos) ->
              GrpcConversions.named(
                  GrpcConversions.delete(request, timeoutNanos),
                  request.hasOperationId(),
                  request.getOperationId()),
          GrpcConversions::written);

  private static GetResponse found(@Nullable Item item) {
    return item == null
        ? GetResponse.getDefaultInstance()
        : GetResponse.newBuilder().setItem(GrpcConversions.item(item)).build();
  }
}
