package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.PageResponse;
import dev.gamut.api.v1.QueryRequest;
import dev.gamut.api.v1.ScanPageRequest;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.model.Filter;
import dev.gamut.model.Limits;
import dev.gamut.model.Projection;
import dev.gamut.wire.Selection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts the requests for one page of a scan or query, and their responses.
final class GrpcPages {
  private GrpcPages() {}

  static Call scan(ScanPageRequest request, ReadTerms terms) {
    ScanRequest scan = request.getScan();
    Selection selection = selection(request.getSelection());
    Bytes resume = GrpcConversions.resumeToken(scan.getResumeToken());
    PageRequest page = page(scan.getLimit(), resume, selection.isCount());
    return SelectiveRead.of(new Call.Scan(scan.getTable(), range(request), page, terms), selection);
  }

  static Call query(QueryRequest query, dev.gamut.api.v1.Selection given, ReadTerms terms) {
    Selection selection = selection(given);
    Bytes resume = GrpcConversions.resumeToken(query.getResumeToken());
    PageRequest page = page(Integer.toUnsignedLong(query.getLimit()), resume, selection.isCount());
    return SelectiveRead.of(
        new Call.Query(query.getTable(), GrpcConversions.range(query), page, terms), selection);
  }

  private static ScanRange range(ScanPageRequest request) {
    ScanRange range = GrpcConversions.range(request.getScan());
    Bytes from = GrpcConversions.bytes(request.getSortFrom());
    Bytes to = GrpcConversions.bytes(request.getSortTo());
    if (range instanceof ScanRange.Within(Bytes key, Bytes prefix)) {
      return GatewayCallRules.within(key, prefix, from, to);
    }
    if (!from.isEmpty() || !to.isEmpty()) {
      throw ApiException.invalid("sort_from and sort_to require the range within");
    }
    return range;
  }

  /// A limit that is too large remains so, and the client core rejects it.
  ///
  /// @param limit unsigned; 0 for the default
  static PageRequest page(long limit, @Nullable Bytes resume, boolean isCount) {
    int usual = isCount ? Limits.PAGE_COUNT_MAX : GatewayCallRules.PAGE_COUNT_DEFAULT;
    int given = limit < 0 ? Integer.MAX_VALUE : (int) Math.min(limit, Integer.MAX_VALUE);
    return new PageRequest(limit == 0 ? usual : given, Limits.PAGE_SIZE_MAX, resume);
  }

  private static Selection selection(dev.gamut.api.v1.Selection given) {
    Filter filter =
        given.getWhere().isEmpty()
            ? null
            : ApiException.reading("where: ", () -> Filter.parse(given.getWhere()));
    Projection fields =
        given.getSelect().isEmpty()
            ? null
            : ApiException.reading("select: ", () -> Projection.parse(given.getSelect()));
    return ApiException.reading(
        () -> new Selection(given.getDescending(), filter, fields, given.getCount()));
  }

  static PageResponse response(List<Reply.Row> rows, @Nullable Bytes resume, boolean isCount) {
    PageResponse.Builder response = PageResponse.newBuilder().setCount(rows.size());
    if (!isCount) {
      rows.forEach(row -> response.addRows(GrpcConversions.row(row)));
    }
    if (resume != null) {
      response.setResumeToken(GrpcConversions.bytes(resume));
    }
    return response.build();
  }
}
