package dev.gamut.gateway.grpc;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.gamut.gateway.ApiException;
import io.grpc.MethodDescriptor;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/// Rejects the fields of a request that this release does not know. Ignoring a later release's
/// option could make a write unconditional, or widen a range delete.
final class UnknownRequestFields {
  /// The methods of release 0.5.0, whose clients may rely on unknown fields being ignored.
  private static final Set<String> LENIENT_METHODS =
      Set.of(
          """
          Get Put Delete CompareAndSet Update BatchGet BatchPut Transact Scan WatchChanges Query
          CreateIndex DropIndex AcquireLock RenewLock ReleaseLock ListLocks CreateTable AlterTable
          DropTable ListTables DescribeTable Status GrantClient
          """
              .split("\\s+"));

  private UnknownRequestFields() {}

  static boolean areRejectedBy(MethodDescriptor<?, ?> method) {
    return !LENIENT_METHODS.contains(method.getBareMethodName());
  }

  /// @param field the name or number of the field
  static ApiException error(String field, Descriptor type) {
    return ApiException.invalid(
        "this node does not support the field "
            + (field.length() <= 40 ? field : field.substring(0, 40) + "…")
            + " of "
            + type.getName()
            + ": omit it, or upgrade the node");
  }

  /// Checks the JSON value at the parser's current token, which is a message or a list of them.
  static void reject(JsonParser json, Descriptor type) {
    if (json.currentToken() == JsonToken.START_ARRAY) {
      while (json.nextToken() != JsonToken.END_ARRAY) {
        reject(json, type);
      }
    } else if (json.currentToken() == JsonToken.START_OBJECT) {
      while (json.nextToken() == JsonToken.PROPERTY_NAME) {
        FieldDescriptor field = field(json.currentName(), type);
        json.nextToken();
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !field.isMapField()) {
          reject(json, field.getMessageType());
        } else {
          json.skipChildren();
        }
      }
    }
  }

  private static FieldDescriptor field(String name, Descriptor type) {
    return type.getFields().stream()
        .filter(field -> name.equals(field.getJsonName()) || name.equals(field.getName()))
        .findFirst()
        .orElseThrow(() -> error(name, type));
  }
}
