package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.DeleteRangeRequest;
import dev.gamut.api.v1.DeleteRangeResponse;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.range.RangeDelete;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.gateway.GatewayRangeDelete;
import java.util.Objects;

/// Converts the messages of the gRPC method `DeleteRange`.
final class GrpcRangeDelete {
  private GrpcRangeDelete() {}

  static GatewayRangeDelete of(DeleteRangeRequest request) {
    return GatewayRangeDelete.of(
        request.getTable(),
        range(request),
        request.getAll(),
        request.hasWhere() ? request.getWhere() : null);
  }

  static ScanRange range(DeleteRangeRequest request) {
    ScanRequest.Builder scan = ScanRequest.newBuilder();
    ScanRange range =
        switch (request.getRangeCase()) {
          case PREFIX -> GrpcConversions.range(scan.setPrefix(request.getPrefix()).build());
          case BETWEEN -> GrpcConversions.range(scan.setBetween(request.getBetween()).build());
          case WITHIN -> GrpcConversions.range(scan.setWithin(request.getWithin()).build());
          case ALL, RANGE_NOT_SET -> new ScanRange.All();
        };
    Bytes from = GrpcConversions.bytes(request.getSortFrom());
    Bytes to = GrpcConversions.bytes(request.getSortTo());
    if (request.hasSortTo() && to.isEmpty()) {
      throw ApiException.invalid("sort_to is empty: omit it to continue to the last sort key");
    }
    if (range instanceof ScanRange.Within(Bytes partitionKey, Bytes prefix)) {
      return ApiException.reading(() -> GatewayCallRules.within(partitionKey, prefix, from, to));
    }
    if (!from.isEmpty() || !to.isEmpty()) {
      throw ApiException.invalid("sort_from and sort_to require within");
    }
    return range;
  }

  static DeleteRangeResponse response(RangeDelete.Progress page) {
    ApiError error = GatewayRangeDelete.error(page);
    if (error != null) {
      throw new ApiException(error);
    }
    return DeleteRangeResponse.newBuilder()
        .setDeleted(page.deleted())
        .setToken(Objects.requireNonNullElse(page.token(), ""))
        .build();
  }
}
