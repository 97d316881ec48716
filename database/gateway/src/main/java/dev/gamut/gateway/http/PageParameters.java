package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Filter;
import dev.gamut.model.Limits;
import dev.gamut.model.Projection;
import dev.gamut.wire.Selection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The query parameters that scans and index queries share, and the response that they specify.
record PageParameters(PageRequest page, Selection selection) {
  static PageParameters of(ReceivedHttpRequest exchange) {
    // The parameters that release 0.5.0 had may be repeated in a scan; the first value counts.
    exchange.refuseRepeated("sort-from", "sort-to", "descending", "where", "select", "count");
    boolean isCount = isSet(exchange, "count");
    Filter filter =
        exchange.hasQuery("where")
            ? ApiException.reading("where: ", () -> Filter.parse(exchange.query("where")))
            : null;
    Projection fields =
        exchange.hasQuery("select")
            ? ApiException.reading("select: ", () -> Projection.parse(exchange.query("select")))
            : null;
    boolean isDescending = isSet(exchange, "descending");
    PageRequest page = ItemRoutes.page(exchange);
    if (isCount && exchange.given("limit") == null) {
      page = new PageRequest(Limits.PAGE_COUNT_MAX, page.sizeMax(), page.resume());
    }
    return new PageParameters(
        page, ApiException.reading(() -> new Selection(isDescending, filter, fields, isCount)));
  }

  private static boolean isSet(ReceivedHttpRequest exchange, String name) {
    return switch (exchange.hasQuery(name) ? exchange.query(name) : "false") {
      case "true" -> true;
      case "false" -> false;
      default -> throw ApiException.invalid(name + " must be true or false");
    };
  }

  HttpResponse response(List<Reply.Row> rows, @Nullable Bytes resume) {
    if (!selection.isCount()) {
      return JsonResponses.ok(json -> ItemRoutes.page(json, rows, resume));
    }
    return JsonResponses.ok(
        json -> {
          json.writeNumberProperty("count", rows.size());
          ItemRoutes.token(json, resume);
        });
  }
}
