package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.Value;
import dev.gamut.api.v1.WriteItemRequest;
import dev.gamut.client.core.Call;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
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

  @ParameterizedTest
  @ValueSource(ints = {1, RequestMarshaller.UNCOUNTED_SIZE_MAX})
  void aNewerMethodRejectsAnUnknownFieldAtAnyDepth(int valueSize) {
    WriteItemRequest.Builder write = WriteItemRequest.newBuilder().setPut(put(valueSize));
    assertEquals(write.build(), parse("WriteItem", write.build()));
    assertUnknown(() -> parse("WriteItem", write.clone().setUnknownFields(UNKNOWN).build()));
    TransactRequest.Builder transaction = TransactRequest.newBuilder();
    transaction.addItemsBuilder().setPut(put(valueSize).setUnknownFields(UNKNOWN));
    assertUnknown(() -> parse("TransactItems", transaction.build()));
    assertInstanceOf(TransactRequest.class, parse("Transact", transaction.build()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"WriteItem", "ReadAll", "DeleteRange", "ScanPage", "QueryPage"})
  void aNewerMethodRejectsAnUnknownFieldInBothEncodings(String method) {
    assertUnknown(() -> parse(method, Key.newBuilder().setUnknownFields(UNKNOWN).build()));
    assertUnknown(() -> parseJson(method, "{\"other\":1}"));
  }

  @Test
  void jsonHasTwoNamesForAField() throws IOException {
    String part = "{\"delete\":{\"key\":{\"partition_key\":\"YQ==\"}},\"ifFields\":\"{}\"}";
    TransactRequest parsed =
        (TransactRequest) parseJson("TransactItems", "{\"items\":[" + part + "]}");
    assertEquals("{}", parsed.getItems(0).getIfFields());
    assertUnknown(
        () -> parseJson("TransactItems", "{\"items\":[" + part + ",{\"put\":{\"x\":1}}]}"));
  }

  private static void assertUnknown(Executable parse) {
    StatusRuntimeException error = assertThrows(StatusRuntimeException.class, parse);
    assertTrue(String.valueOf(error.getMessage()).contains("does not support"), error.toString());
  }

  private static PutRequest.Builder put(int valueSize) {
    return PutRequest.newBuilder()
        .setTable("orders")
        .setKey(Key.newBuilder().setPartitionKey(ByteString.copyFromUtf8("a")))
        .setValue(Value.newBuilder().setBytes(ByteString.copyFrom(new byte[valueSize])));
  }

  private static Call.Put receive(PutRequest request) {
    return GrpcConversions.put((PutRequest) parse("Put", request), 1_000_000_000);
  }

  private static Object parse(String method, Message request) {
    return marshaller(method).parse(request.toByteString().newInput());
  }

  private static Object parseJson(String method, String request) throws IOException {
    return marshaller(method).parseJson(ByteString.copyFromUtf8(request).newInput());
  }

  private static RequestMarshaller<?> marshaller(String name) {
    ServerServiceDefinition service = GamutGrpc.bindService(new GamutGrpc.AsyncService() {});
    var method =
        RequestMarshaller.readingFor(service, new GrpcJsonConverter(service.getServiceDescriptor()))
            .getMethod(GamutGrpc.SERVICE_NAME + "/" + name);
    return (RequestMarshaller<?>)
        Objects.requireNonNull(method).getMethodDescriptor().getRequestMarshaller();
  }
}
