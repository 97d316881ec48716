package dev.gamut.conformance.model;

import dev.gamut.client.Query;
import dev.gamut.client.Row;

/// Index queries.
record QueryCalls(Request call, Client client) {
  Object run() {
    Query<Row> query = query();
    return switch (call.op()) {
      case "query_count" -> query.count();
      case "query_pages" -> RangeCalls.pages(query::page, query::page, call);
      default ->
          RangeCalls.rows(
              call.either(() -> query.stream().toList())
                  .or(() -> Responses.list(query.iterator()))
                  .run());
    };
  }

  private Query<Row> query() {
    Query<Row> query = client.table(call).query(call.text("index"));
    for (String name : call.shuffledNames()) {
      query =
          switch (name) {
            case "equal" -> query.equalTo(call.texts(name).stream().map(call::scalar).toArray());
            case "start" -> query.from(call.scalar(call.text(name)));
            case "end" -> query.to(call.scalar(call.text(name)));
            case "limit" ->
                call.op().equals("query_pages") ? query : query.limit(call.number(name));
            case "level" -> query.with(Options.read(call));
            case "descending" -> query.descending();
            case "where" -> query.where(Filters.filter(call, name));
            case "select" -> Filters.<Query<Row>>select(call, query::select, query::select);
            default -> query;
          };
    }
    return query;
  }
}
