package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Right;
import dev.gamut.model.User;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.core.JsonGenerator;

/// Who may do what with which tables, for administrators.
final class UserRoutes {
  /// More than the rights of a thousand users mostly take.
  private static final long ANSWER_BYTES = 256 << 10;

  private final HttpRoutePipeline routes;

  UserRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.operation(HttpMethod.GET, "/v1/users", this::list).withAnswer(ANSWER_BYTES));
  }

  private CompletableFuture<HttpResponse> list(ReceivedHttpRequest exchange) {
    return routes.answer(
        exchange,
        new Call.GetUsers(exchange.changeTimeoutNanos()),
        Reply.CatalogIs.class,
        found ->
            JsonResponses.ok(
                json ->
                    JsonResponses.list(
                        json, "users", found.catalog().users().values(), UserRoutes::write)));
  }

  /// Nothing of its token.
  private static void write(JsonGenerator json, User user) {
    json.writeStringProperty("user", user.name());
    json.writePOJOProperty("read", tables(user, Right.READ));
    json.writePOJOProperty("write", tables(user, Right.WRITE));
    json.writePOJOProperty("admin", tables(user, Right.ADMINISTER));
    if (user.changedMillis() != 0) {
      json.writeStringProperty("changed", Instant.ofEpochMilli(user.changedMillis()).toString());
    }
  }

  /// Each table is under the highest right that the user has.
  private static List<String> tables(User user, Right right) {
    return user.rights().entrySet().stream()
        .filter(given -> given.getValue() == right)
        .map(Map.Entry::getKey)
        .toList();
  }
}
