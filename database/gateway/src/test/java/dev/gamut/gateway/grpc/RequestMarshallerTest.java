package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.client.core.Call;
import io.grpc.ServerServiceDefinition;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RequestMarshallerTest {
  private static final UnknownFieldSet UNKNOWN =
      UnknownFieldSet.newBuilder()
          .addField(99, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
          .build();

  @ParameterizedTest
  @ValueSource(ints = {1, RequestMarshaller.UNCOUNTED_SIZE_MAX})
  void aWriteWithAnUnknownConditionIsRejected(int valueSize) {
    PutRequest request =
        put(valueSize).setCondition(Condition.newBuilder().setUnknownFields(UNKNOWN)).build();
    RuntimeException error = assertThrows(RuntimeException.class, () -> receive(request));
    assertTrue(String.valueOf(error.getMessage()).contains("does not support"), error.toString());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, RequestMarshaller.UNCOUNTED_SIZE_MAX})
  void otherUnknownFieldsAreIgnored(int valueSize) {
    PutRequest request = put(valueSize).setUnknownFields(UNKNOWN).build();
    assertEquals(valueSize, receive(request).value().bytes().length());
  }

  private static PutRequest.Builder put(int valueSize) {
    return PutRequest.newBuilder()
        .setTable("orders")
        .setKey(Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("a")))
        .setValue(Value.newBuilder().setBytes(ByteString.copyFrom(new byte[valueSize])));
  }

  private static Call.Put receive(PutRequest request) {
    ServerServiceDefinition service = GamutGrpc.bindService(new GamutGrpc.AsyncService() {});
    var method =
        RequestMarshaller.readingFor(service, new GrpcJsonConverter(service.getServiceDescriptor()))
            .getMethod(GamutGrpc.getPutMethod().getFullMethodName());
    Object parsed =
        Objects.requireNonNull(method)
            .getMethodDescriptor()
            .parseRequest(request.toByteString().newInput());
    return GrpcConversions.put((PutRequest) parsed, 1_000_000_000);
  }
}
