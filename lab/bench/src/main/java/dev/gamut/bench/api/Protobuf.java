package dev.gamut.bench.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.protobuf.lite.ProtoLiteUtils;
import java.util.List;

/// Builds and reads Protocol Buffers messages by field number. The clients of Gamut and etcd both
/// use it, so that neither benefits from generated code.
public final class Protobuf {
  private Protobuf() {}

  public static MethodDescriptor<UnknownFieldSet, UnknownFieldSet> unary(String name) {
    var messages = ProtoLiteUtils.marshaller(UnknownFieldSet.getDefaultInstance());
    return MethodDescriptor.newBuilder(messages, messages)
        .setType(MethodType.UNARY)
        .setFullMethodName(name)
        .build();
  }

  /// Of fields 1, 2 and so on. The bytes are not copied.
  public static UnknownFieldSet message(byte[]... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i++) {
      ByteString bytes = UnsafeByteOperations.unsafeWrap(fields[i]);
      message.addField(i + 1, Field.newBuilder().addLengthDelimited(bytes).build());
    }
    return message.build();
  }

  /// The same with a number.
  public static UnknownFieldSet with(UnknownFieldSet message, int field, long number) {
    return message.toBuilder()
        .addField(field, Field.newBuilder().addVarint(number).build())
        .build();
  }

  /// The same with one more part: bytes, or a message.
  public static UnknownFieldSet with(UnknownFieldSet message, int field, ByteString part) {
    return message.toBuilder()
        .mergeField(field, Field.newBuilder().addLengthDelimited(part).build())
        .build();
  }

  /// Empty for a field that is not there.
  public static ByteString bytes(UnknownFieldSet message, int field) {
    List<ByteString> all = message.getField(field).getLengthDelimitedList();
    return all.isEmpty() ? ByteString.EMPTY : all.getLast();
  }

  /// 0 for a field that is not there.
  public static long number(UnknownFieldSet message, int field) {
    List<Long> all = message.getField(field).getVarintList();
    return all.isEmpty() ? 0 : all.getLast();
  }

  /// A field that is a message itself.
  public static UnknownFieldSet part(UnknownFieldSet message, int field) {
    try {
      return UnknownFieldSet.parseFrom(bytes(message, field));
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalStateException("malformed response", malformed);
    }
  }
}
