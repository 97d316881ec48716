package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.GamutGrpc;
import java.util.Set;

/// Classifies the methods of the gRPC service by what a retry of them does.
public final class GrpcMethods {
  private static final String PREFIX = "/" + GamutGrpc.SERVICE_NAME + "/";

  private static final Set<String> READS =
      Set.of(
          "Get",
          "BatchGet",
          "Scan",
          "WatchChanges",
          "Query",
          "ListLocks",
          "ListTables",
          "DescribeTable",
          "Status");

  private static final Set<String> DEDUPLICATED_WRITES =
      Set.of("Put", "Delete", "CompareAndSet", "Update", "BatchPut", "Transact");

  private GrpcMethods() {}

  /// Returns whether the method at this path writes and cannot deduplicate a retry. A new method
  /// does until it is listed here.
  public static boolean rejectsIdempotencyKey(String path) {
    if (!path.startsWith(PREFIX)) {
      return false;
    }
    String method = path.substring(PREFIX.length());
    return !READS.contains(method) && !DEDUPLICATED_WRITES.contains(method);
  }
}
