package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.DeleteRangeRequest;
import dev.gamut.api.v1.QueryRequest;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ScanRange;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayRangeDelete;
import dev.gamut.gateway.TransactionRanges;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.Limit;

/// Converts the items of a gRPC transaction that check or delete a range.
final class GrpcRanges {
  private GrpcRanges() {}

  static Call.Part check(TransactRequest.RangeCheck check, TransactionRanges ranges) {
    String where = check.getWhere();
    var results =
        new TransactionRanges.Results(
            where.isEmpty() ? null : ApiException.reading("where: ", () -> Filter.parse(where)),
            check.getDescending(),
            Integer.toUnsignedLong(check.getLimit()),
            check.getIfOnlyList());
    ApiException.require(Limit.TRANSACTION_COUNT, check.getIfOnlyCount());
    return switch (check.getRangeCase()) {
      case KEYS -> ranges.scan(check.getTable(), range(check.getKeys()), results);
      case QUERY -> ranges.query(check.getTable(), range(check.getQuery()), results);
      case RANGE_NOT_SET -> throw ApiException.invalid("a range_check requires keys or a query");
    };
  }

  static Call.Part delete(TransactRequest.RangeDelete delete, TransactionRanges ranges) {
    return ranges.delete(
        GatewayRangeDelete.of(
            delete.getTable(),
            range(delete.getKeys()),
            delete.getKeys().getAll(),
            delete.hasWhere() ? delete.getWhere() : null));
  }

  private static ScanRange range(TransactRequest.KeyRange keys) {
    DeleteRangeRequest.Builder same =
        DeleteRangeRequest.newBuilder().setSortFrom(keys.getSortFrom());
    if (keys.hasSortTo()) {
      same.setSortTo(keys.getSortTo());
    }
    return GrpcRangeDelete.range(
        switch (keys.getRangeCase()) {
          case PREFIX -> same.setPrefix(keys.getPrefix()).build();
          case BETWEEN -> same.setBetween(keys.getBetween()).build();
          case WITHIN -> same.setWithin(keys.getWithin()).build();
          case ALL, RANGE_NOT_SET -> {
            if (!keys.getAll()) {
              throw ApiException.invalid(
                  "the keys of a range require prefix, between, within, or all set to true");
            }
            yield same.build();
          }
        });
  }

  private static IndexRange range(TransactRequest.IndexRange query) {
    QueryRequest.Builder same =
        QueryRequest.newBuilder().setIndex(query.getIndex()).addAllEqual(query.getEqualList());
    if (query.hasFrom()) {
      same.setFrom(query.getFrom());
    }
    if (query.hasTo()) {
      same.setTo(query.getTo());
    }
    return GrpcConversions.range(same.build());
  }
}
