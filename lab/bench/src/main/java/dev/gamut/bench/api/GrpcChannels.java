package dev.gamut.bench.api;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Plaintext grpc-java connections to loopback ports, shared by the logical clients of a load.
public final class GrpcChannels implements AutoCloseable {
  private final List<ManagedChannel> channels = new ArrayList<>();

  /// Adds a connection. Must not be called concurrently with other methods.
  public void connect(int port) {
    channels.add(channel(port));
  }

  /// Returns a channel with the settings that every benchmark uses. The caller shuts it down.
  public static ManagedChannel channel(int port) {
    return NettyChannelBuilder.forAddress("127.0.0.1", port)
        .usePlaintext()
        .directExecutor()
        .build();
  }

  /// Starts a unary call on the connection of this logical client.
  public <Q, A> CompletableFuture<A> call(int client, MethodDescriptor<Q, A> method, Q request) {
    ManagedChannel channel = channels.get(client % channels.size());
    ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
    Answer<A> answer = new Answer<>();
    call.start(answer, new Metadata());
    call.request(2); // the answer and its end, in one go
    call.sendMessage(request);
    call.halfClose();
    return answer.future;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private static final class Answer<A> extends ClientCall.Listener<A> {
    private final CompletableFuture<A> future = new CompletableFuture<>();
    private @Nullable A message;

    @Override
    public void onMessage(A message) {
      this.message = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      A answer = message;
      if (status.isOk() && answer != null) {
        future.complete(answer);
      } else {
        future.completeExceptionally(status.asRuntimeException());
      }
    }
  }
}
