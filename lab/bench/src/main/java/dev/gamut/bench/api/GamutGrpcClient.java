package dev.gamut.bench.api;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Calls Gamut's gRPC service. Field numbers are those of `gamut/v1/gamut.proto`.
public final class GamutGrpcClient implements ApiClient {
  /// table = 1, key = 2 with partition_key = 1, value = 3 with bytes = 1.
  private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> PUT =
      Protobuf.unary("gamut.v1.Gamut/Put");

  /// table = 1, key = 2. Returns item = 1 with value = 1.
  private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> GET =
      Protobuf.unary("gamut.v1.Gamut/Get");

  /// items = 1, repeated, each with put = 1. A key has sort_key = 2.
  private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> TRANSACT =
      Protobuf.unary("gamut.v1.Gamut/Transact");

  private final GrpcChannels channels = new GrpcChannels();
  private final byte[] table;

  /// @param ports one loopback port for each connection
  public GamutGrpcClient(List<Integer> ports, String table) {
    this.table = table.getBytes(StandardCharsets.UTF_8);
    ports.forEach(channels::connect);
  }

  @Override
  public CompletableFuture<@Nullable Void> put(int client, byte[] key, byte[] value) {
    UnknownFieldSet request = Protobuf.message(table, nested(key), nested(value));
    return channels.call(client, PUT, request).thenApply(_ -> null);
  }

  @Override
  public CompletableFuture<byte @Nullable []> get(int client, byte[] key) {
    return channels
        .call(client, GET, Protobuf.message(table, nested(key)))
        .thenApply(GamutGrpcClient::value);
  }

  @Override
  public CompletableFuture<@Nullable Void> transact(
      int client, List<Target> targets, byte[] key, byte[] value) {
    byte[] bytes = nested(value);
    UnknownFieldSet request = Protobuf.message();
    for (Target target : targets) {
      byte[] name = target.table().getBytes(StandardCharsets.UTF_8);
      byte[] sortKey = target.sortKey().getBytes(StandardCharsets.UTF_8);
      UnknownFieldSet put =
          Protobuf.message(name, Protobuf.message(key, sortKey).toByteArray(), bytes);
      request = Protobuf.with(request, 1, Protobuf.message(put.toByteArray()).toByteString());
    }
    return channels.call(client, TRANSACT, request).thenApply(_ -> null);
  }

  private static byte[] nested(byte[] firstField) {
    return Protobuf.message(firstField).toByteArray();
  }

  private static byte @Nullable [] value(UnknownFieldSet response) {
    return response.hasField(1)
        ? Protobuf.bytes(Protobuf.part(Protobuf.part(response, 1), 1), 1).toByteArray()
        : null;
  }

  @Override
  public void close() {
    channels.close();
  }
}
