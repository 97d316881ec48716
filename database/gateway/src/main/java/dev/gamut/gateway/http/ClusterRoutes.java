package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Release;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.gateway.GatewayIndexes;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// Serves the routes for tables, node status and client ids.
final class ClusterRoutes {
  private static final long BODY_MAX = 256 << 10;
  private static final String TABLES = "/v1/tables";
  private static final String TABLE = "/v1/tables/{table}";

  private final HttpRoutePipeline routes;

  ClusterRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        operation(HttpMethod.GET, TABLES, this::list),
        operation(HttpMethod.POST, TABLES, this::create).withBody(BODY_MAX),
        operation(HttpMethod.GET, TABLE, this::describe),
        HttpEndpoint.operation(HttpMethod.PATCH, TABLE, this::alter),
        operation(HttpMethod.DELETE, TABLE, this::drop),
        operation(HttpMethod.GET, "/v1/status", this::status),
        operation(HttpMethod.POST, "/v1/clients", this::grant)
            .withQuery("lifetimeMillis")
            .withBody(BODY_MAX));
  }

  private static HttpEndpoint operation(
      HttpMethod method, String path, HttpRoutePipeline.Handler handler) {
    return HttpEndpoint.operation(method, path, handler).withAnswer(BODY_MAX);
  }

  private CompletableFuture<HttpResponse> list(ReceivedHttpRequest exchange) {
    return routes.answer(
        exchange,
        new Call.GetCatalog(exchange.changeTimeoutNanos()),
        Reply.CatalogIs.class,
        found -> {
          var specs = found.catalog().userTables().stream().map(Table::spec).toList();
          return JsonResponses.ok(
              json -> JsonResponses.list(json, "tables", specs, TableJson::write));
        });
  }

  private CompletableFuture<HttpResponse> describe(ReceivedHttpRequest exchange) {
    return HttpRoutePipeline.answer(
        exchange,
        routes.indexes(exchange).list(),
        found -> JsonResponses.ok(json -> write(json, found)));
  }

  private static void write(JsonGenerator json, GatewayIndexes.DescribedTable described) {
    Table table = described.table();
    TableJson.write(json, table.spec());
    if (!table.indexes().isEmpty()) {
      IndexRoutes.write(json, described.indexes());
    }
    JsonResponses.list(json, "parts", table.partitions(), ClusterRoutes::write);
  }

  private static void write(JsonGenerator json, PartitionDescriptor partition) {
    json.writeNumberProperty("id", partition.id().value());
    json.writeStringProperty("fromHex", partition.from().toHex());
    json.writePOJOProperty(
        "replicas", partition.replicas().stream().map(NodeId::toString).toList());
  }

  private CompletableFuture<HttpResponse> create(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    TableSpec wanted =
        TableJson.read(JsonRequests.object(exchange.body(), Limits.PARTITION_COUNT_MAX));
    return HttpRoutePipeline.answer(
        exchange,
        routes.client().createTable(wanted, exchange.changeTimeoutNanos()),
        made ->
            JsonResponses.ok(
                json -> {
                  json.writeStringProperty("outcome", "done");
                  TableJson.write(json, made);
                }));
  }

  private CompletableFuture<HttpResponse> alter(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    JsonNode body = JsonRequests.object(exchange.body(), Integer.MAX_VALUE);
    for (TableOption<?> option : TableOptions.ALL) {
      if (!option.isAlterable() && body.has(option.name())) {
        throw ApiException.invalid(
            Text.format(
                "changing %s requires an online migration: use `gamut table alter`",
                option.words()));
      }
    }
    Map<String, Object> said = TableJson.said(body, TableOption::isAlterable);
    if (said.isEmpty()) {
      throw ApiException.invalid("nothing to change: specify an option and its new value");
    }
    TableAlteration change = ApiException.reading(() -> TableAlteration.parse(said));
    return routes.change(exchange, new CatalogChange.AlterTable(exchange.table(), change));
  }

  private CompletableFuture<HttpResponse> drop(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    return routes.answer(
        exchange,
        new Call.DropTable(exchange.table(), exchange.changeTimeoutNanos()),
        Reply.class,
        _ -> JsonResponses.done());
  }

  private CompletableFuture<HttpResponse> status(ReceivedHttpRequest exchange) {
    return routes.answer(
        exchange,
        new Call.GetStatus(exchange.timeoutNanos()),
        Reply.Statuses.class,
        found ->
            JsonResponses.ok(
                json -> JsonResponses.list(json, "nodes", found.members(), ClusterRoutes::write)));
  }

  private static void write(JsonGenerator json, Reply.MemberStatus member) {
    json.writeStringProperty("node", member.member().id().toString());
    json.writeStringProperty("address", member.member().address());
    json.writeStringProperty("httpAddress", member.member().httpAddress());
    if (!member.member().site().isEmpty()) {
      json.writeStringProperty("site", member.member().site());
    }
    json.writeStringProperty("membership", member.member().state().label());
    NodeStatus status = member.status();
    if (status == null) {
      json.writeNullProperty("mode");
      json.writeStringProperty("trouble", member.trouble());
    } else {
      json.writeStringProperty("mode", status.mode());
      Release release = status.release();
      if (release != null) {
        json.writeStringProperty("release", release.toString());
      }
      json.writeNumberProperty("uptimeMillis", status.uptimeMillis());
      json.writeNumberProperty("replicas", status.replicas().size());
      json.writeNumberProperty(
          "leading", status.replicas().stream().filter(r -> r.role().equals("leader")).count());
      json.writePOJOProperty("figures", status.plainFigures());
    }
  }

  private CompletableFuture<HttpResponse> grant(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    String asked = exchange.given("lifetimeMillis");
    long lifetime =
        asked == null
            ? GatewayCallRules.CLIENT_LIFETIME_MILLIS_DEFAULT
            : ReceivedHttpRequest.number("lifetimeMillis", asked);
    GatewayCallRules.checkClientLifetime(lifetime, "lifetimeMillis is " + lifetime + ", but");
    return routes.answer(
        exchange,
        new Call.GrantClient(lifetime, exchange.changeTimeoutNanos()),
        Reply.Granted.class,
        granted ->
            JsonResponses.ok(
                json -> {
                  String client = ApiFormats.client(granted.client(), granted.expires());
                  json.writeStringProperty("client", client);
                  json.writeNumberProperty("lifetimeMillis", lifetime);
                }));
  }

  /// Options of tables, as requests say them and answers show them.
  static final class TableJson {
    private static final String NAME = "name";

    private TableJson() {}

    /// A table that is to be made.
    static TableSpec read(JsonNode body) {
      Map<String, Object> said = said(body, _ -> true, NAME);
      // An empty word is the usual one.
      said.entrySet()
          .removeIf(
              each ->
                  each.getValue().equals("")
                      && TableOptions.named(each.getKey()).values().contains("|"));
      return ApiException.reading(() -> TableOptions.create(JsonRequests.text(body, NAME), said));
    }

    /// What is said of the options that are possible there, by their names.
    static Map<String, Object> said(
        JsonNode body, Predicate<TableOption<?>> isPossible, String... others) {
      List<String> names = new ArrayList<>(List.of(others));
      TableOptions.ALL.stream().filter(isPossible).forEach(option -> names.add(option.name()));
      JsonRequests.allow(body, names);
      Map<String, Object> said = new LinkedHashMap<>();
      for (TableOption<?> option : TableOptions.ALL) {
        JsonNode value = body.get(option.name());
        if (value != null) {
          said.put(option.name(), value(option.name(), value));
        }
      }
      return said;
    }

    private static Object value(String name, JsonNode value) {
      if (value.isBoolean()) {
        return value.booleanValue();
      }
      if (value.isArray()) {
        return value.valueStream().map(element -> value("an element of " + name, element)).toList();
      }
      if (!value.isString() && !value.isNumber()) {
        throw ApiException.invalid(name + " is " + value + ": specify a value or omit it");
      }
      return value.asString();
    }

    static void write(JsonGenerator json, TableSpec spec) {
      json.writeStringProperty(NAME, spec.name());
      TableOptions.fields(spec)
          .forEach((name, value) -> json.writePOJOProperty(name, shown(value)));
    }

    private static Object shown(Object value) {
      return value instanceof List<?> keys
          ? keys.stream().map(key -> ((Bytes) key).toUtf8()).toList()
          : value;
    }
  }
}
