package dev.gamut.gateway.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.grpc.GrpcJsonMarshaller;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.api.v1.Condition;
import dev.gamut.api.v1.Step;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.model.Limits;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/// Parses gRPC requests within a memory bound. An empty list element takes two bytes on the wire
/// and a hundred in memory, so the lists of a large message are counted before any object is
/// created. For the same reason, its unknown fields are discarded. Those of a condition are
/// rejected first, and in newer methods all of them; see [UnknownRequestFields].
final class RequestMarshaller<T extends Message> implements MethodDescriptor.Marshaller<T> {
  /// Messages below this size are parsed without first counting their list elements, because they
  /// cannot use much memory.
  static final int UNCOUNTED_SIZE_MAX = 16 << 10;

  /// The maximum number of values in a JSON message. It exceeds what the largest valid batch
  /// contains.
  private static final int VALUES_MAX = 64 + 16 * Limits.BATCH_COUNT_MAX;

  private static final JsonFactory JSON = new JsonFactory();

  private final PrototypeMarshaller<T> messages;
  private final GrpcJsonMarshaller json;
  private final Descriptor type;
  private final Parser<T> parser;
  private final Parser<T> discardingParser;
  private final boolean rejectsUnknownFields;

  @SuppressWarnings("unchecked") // A message's parser makes messages of its type.
  private RequestMarshaller(
      PrototypeMarshaller<T> messages, GrpcJsonMarshaller json, boolean rejectsUnknownFields) {
    this.rejectsUnknownFields = rejectsUnknownFields;
    this.messages = messages;
    this.json = json;
    T prototype = Objects.requireNonNull(messages.getMessagePrototype());
    type = prototype.getDescriptorForType();
    parser = (Parser<T>) prototype.getParserForType();
    discardingParser = DiscardUnknownFieldsParser.wrap(parser);
  }

  /// Returns a copy of a service definition that parses its requests with this class.
  ///
  /// @param json the marshaller for requests in JSON
  static ServerServiceDefinition readingFor(
      ServerServiceDefinition service, GrpcJsonMarshaller json) {
    ServiceDescriptor described = service.getServiceDescriptor();
    List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();
    service.getMethods().forEach(method -> methods.add(reading(method, json)));
    ServiceDescriptor.Builder descriptor =
        ServiceDescriptor.newBuilder(described.getName())
            .setSchemaDescriptor(described.getSchemaDescriptor());
    methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
    ServerServiceDefinition.Builder bounded = ServerServiceDefinition.builder(descriptor.build());
    methods.forEach(bounded::addMethod);
    return bounded.build();
  }

  @SuppressWarnings("unchecked") // All requests of the generated service are messages.
  private static <Q, A> ServerMethodDefinition<Q, A> reading(
      ServerMethodDefinition<Q, A> method, GrpcJsonMarshaller json) {
    MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
    var messages = (PrototypeMarshaller<Message>) descriptor.getRequestMarshaller();
    var marshaller =
        (MethodDescriptor.Marshaller<Q>)
            new RequestMarshaller<>(messages, json, UnknownRequestFields.areRejectedBy(descriptor));
    return ServerMethodDefinition.create(
        descriptor.toBuilder(marshaller, descriptor.getResponseMarshaller()).build(),
        method.getServerCallHandler());
  }

  @Override
  public InputStream stream(T message) {
    return messages.stream(message);
  }

  static boolean isJson(@Nullable MediaType type) {
    return type != null && type.subtype().contains("json");
  }

  @Override
  public T parse(InputStream stream) {
    try {
      byte[] message = whole(stream);
      if (message.length <= UNCOUNTED_SIZE_MAX && !rejectsUnknownFields) {
        return parser.parseFrom(message);
      }
      count(CodedInputStream.newInstance(message), type);
      return discardingParser.parseFrom(message);
    } catch (ApiException refused) {
      throw GrpcErrors.exception(refused.error());
    } catch (InvalidProtocolBufferException malformed) {
      throw GrpcErrors.unreadable(malformed).asRuntimeException();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Parses a request in JSON, after checking that its number of values is within the limit.
  T parseJson(InputStream stream) throws IOException {
    try {
      byte[] message = whole(stream);
      requireFew(message);
      if (rejectsUnknownFields) {
        try (JsonParser fields = JSON.createParser(ObjectReadContext.empty(), message)) {
          fields.nextToken();
          UnknownRequestFields.reject(fields, type);
        }
      }
      return json.deserializeMessage(messages, new ByteArrayInputStream(message));
    } catch (ApiException refused) {
      throw GrpcErrors.exception(refused.error());
    }
  }

  /// Reads an entire message. Reserves additional memory for a compressed one, which expands beyond
  /// the body size that the request has reserved.
  private static byte[] whole(InputStream stream) throws IOException {
    byte[] message = stream.readNBytes(stream.available());
    byte[] rest = stream.readAllBytes();
    if (rest.length == 0) {
      return message;
    }
    ServiceRequestContext context = ServiceRequestContext.currentOrNull();
    if (context != null) {
      RequestMemoryLimiter.placeOf(context).hold(3L * rest.length);
    }
    byte[] both = Arrays.copyOf(message, message.length + rest.length);
    System.arraycopy(rest, 0, both, message.length, rest.length);
    return both;
  }

  /// Scans an encoded message without building it, and rejects it if a list has too many elements
  /// or it has an unknown field that must not be ignored.
  private void count(CodedInputStream in, Descriptor type) throws IOException {
    int elements = 0;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
      if (field == null && type.equals(Condition.getDescriptor())) {
        throw GrpcConversions.unknownCondition();
      }
      if (field == null && rejectsUnknownFields) {
        throw UnknownRequestFields.error(Integer.toString(WireFormat.getTagFieldNumber(tag)), type);
      }
      if (field != null && field.isRepeated() && ++elements > most(field)) {
        throw ApiException.tooMuch(
            "more than %d %s in a %s", most(field), field.getName(), type.getName());
      }
      boolean isMessage =
          field != null
              && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
              && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
      if (isMessage) {
        int outer = in.pushLimit(in.readRawVarint32());
        count(in, field.getMessageType());
        in.popLimit(outer);
      } else if (!in.skipField(tag)) {
        return;
      }
    }
  }

  private static int most(FieldDescriptor field) {
    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
      return Limits.PARTITION_COUNT_MAX;
    }
    // These are lists within the list of a transaction.
    return field.getMessageType().equals(Step.getDescriptor())
        ? Limits.CHANGE_STEP_COUNT_MAX
        : Limits.BATCH_COUNT_MAX;
  }

  /// Rejects a JSON message with too many values before any object is built. An empty object takes
  /// two characters in JSON, but a hundred bytes in memory.
  private static void requireFew(byte[] message) {
    int values = 0;
    try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), message)) {
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        if (token != JsonToken.PROPERTY_NAME && !token.isStructEnd() && ++values > VALUES_MAX) {
          throw ApiException.tooMuch(
              "the message has more than %d values, which is the limit", VALUES_MAX);
        }
      }
    } catch (JacksonException e) {
      throw ApiException.invalid("the message is not valid JSON: " + e.getOriginalMessage());
    }
  }
}
