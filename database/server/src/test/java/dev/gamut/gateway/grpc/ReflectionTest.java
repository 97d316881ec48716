package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A client that knows nothing of Gamut but its address, as grpcurl does.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class ReflectionTest {
  private static EmbeddedCluster cluster;
  private static ManagedChannel channel;

  @BeforeAll
  static void open() {
    cluster = Gamut.embedded(EmbeddedConfig.inMemory().withHttp());
    channel =
        NettyChannelBuilder.forTarget(cluster.httpAddresses().getFirst()).usePlaintext().build();
  }

  @AfterAll
  static void close() {
    channel.shutdownNow();
    cluster.close();
  }

  /// The first answer of a stream.
  private static final class First<T> extends CompletableFuture<T> implements StreamObserver<T> {
    @Override
    public void onNext(T value) {
      complete(value);
    }

    @Override
    public void onError(Throwable failure) {
      completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
      completeExceptionally(new IllegalStateException("ended without an answer"));
    }
  }

  private static ServerReflectionResponse ask(ServerReflectionRequest.Builder question) {
    First<ServerReflectionResponse> answer = new First<>();
    var questions = ServerReflectionGrpc.newStub(channel).serverReflectionInfo(answer);
    questions.onNext(question.build());
    ServerReflectionResponse first = answer.join();
    questions.onCompleted();
    return first;
  }

  @Test
  void servicesAreListed() {
    List<String> names =
        ask(ServerReflectionRequest.newBuilder().setListServices(""))
            .getListServicesResponse()
            .getServiceList()
            .stream()
            .map(service -> service.getName())
            .toList();
    assertTrue(names.contains("gamut.v1.Gamut"), names.toString());
    assertTrue(names.contains("grpc.health.v1.Health"), names.toString());
  }

  @Test
  void theOlderVersionAnswersToo() {
    var answer = new First<io.grpc.reflection.v1alpha.ServerReflectionResponse>();
    var questions =
        io.grpc.reflection.v1alpha.ServerReflectionGrpc.newStub(channel)
            .serverReflectionInfo(answer);
    questions.onNext(
        io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder()
            .setFileContainingSymbol("gamut.v1.Gamut")
            .build());
    assertEquals(1, answer.join().getFileDescriptorResponse().getFileDescriptorProtoCount());
    questions.onCompleted();
  }

  @Test
  void aCallIsMadeFromTheDescriptorAlone() throws Exception {
    ByteString file =
        ask(ServerReflectionRequest.newBuilder().setFileContainingSymbol("gamut.v1.Gamut"))
            .getFileDescriptorResponse()
            .getFileDescriptorProto(0);
    FileDescriptor described =
        FileDescriptor.buildFrom(FileDescriptorProto.parseFrom(file), new FileDescriptor[0]);
    MethodDescriptor create = described.findServiceByName("Gamut").findMethodByName("CreateTable");
    var field = create.getInputType().findFieldByName("table");
    DynamicMessage table =
        DynamicMessage.newBuilder(field.getMessageType())
            .setField(field.getMessageType().findFieldByName("name"), "found-by-reflection")
            .build();
    call(create, DynamicMessage.newBuilder(create.getInputType()).setField(field, table).build());
    assertEquals(
        List.of("found-by-reflection"),
        cluster.client().tables().stream().map(each -> each.name()).toList());
  }

  private static DynamicMessage call(MethodDescriptor method, DynamicMessage request) {
    var descriptor =
        io.grpc.MethodDescriptor.<DynamicMessage, DynamicMessage>newBuilder()
            .setType(io.grpc.MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(method.getService().getFullName() + "/" + method.getName())
            .setRequestMarshaller(
                ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())))
            .setResponseMarshaller(
                ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
            .build();
    return ClientCalls.blockingUnaryCall(channel, descriptor, CallOptions.DEFAULT, request);
  }

  @Test
  void healthIsToldOnceAndAsItChanges() {
    var health = HealthGrpc.newBlockingStub(channel);
    HealthCheckRequest node = HealthCheckRequest.getDefaultInstance();
    HealthCheckRequest gamut = HealthCheckRequest.newBuilder().setService("gamut.v1.Gamut").build();
    HealthCheckRequest other = HealthCheckRequest.newBuilder().setService("other").build();
    assertEquals(ServingStatus.SERVING, health.check(node).getStatus());
    assertEquals(ServingStatus.SERVING, health.check(gamut).getStatus());
    assertEquals(ServingStatus.SERVING, health.watch(node).next().getStatus());
    assertEquals(ServingStatus.SERVICE_UNKNOWN, health.watch(other).next().getStatus());
    StatusRuntimeException unknown =
        assertThrows(StatusRuntimeException.class, () -> health.check(other));
    assertEquals(Status.Code.NOT_FOUND, unknown.getStatus().getCode());
  }
}
