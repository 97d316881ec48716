package dev.gamut.gateway.grpc;

import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GamutOuterClass;
import java.util.Set;
import java.util.stream.Collectors;

/// Classifies the methods of the gRPC service by what a retry of them does.
public final class GrpcMethods {
  private static final String PREFIX = "/" + GamutGrpc.SERVICE_NAME + "/";

  private static final Set<String> READS =
      Set.of(
          "Get",
          "BatchGet",
          "ReadAll",
          "Scan",
          "WatchChanges",
          "Query",
          "ScanPage",
          "QueryPage",
          "ListLocks",
          "ListTables",
          "DescribeTable",
          "DescribeIndex",
          "ListIndexDuplicates",
          "Status");

  /// The methods whose request has an operation id, which an idempotency key can stand in for.
  private static final Set<String> DEDUPLICATED_WRITES =
      GamutOuterClass.getDescriptor().getServices().getFirst().getMethods().stream()
          .filter(method -> method.getInputType().findFieldByName("operation_id") != null)
          .map(MethodDescriptor::getName)
          .collect(Collectors.toUnmodifiableSet());

  private GrpcMethods() {}

  /// Returns whether the method at this path writes and cannot deduplicate a retry.
  public static boolean rejectsIdempotencyKey(String path) {
    if (!path.startsWith(PREFIX)) {
      return false;
    }
    String method = path.substring(PREFIX.length());
    return !READS.contains(method) && !DEDUPLICATED_WRITES.contains(method);
  }
}
