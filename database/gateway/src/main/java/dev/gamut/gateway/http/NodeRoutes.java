package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.gamut.gateway.MetricsExporter;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Serves this node's Prometheus metrics and the OpenAPI description of the HTTP API.
final class NodeRoutes {
  /// More than the page of a node with a thousand tables.
  private static final long BYTES_HELD = 1 << 20;

  private final MetricsExporter metrics;

  NodeRoutes(MetricsExporter metrics) {
    this.metrics = metrics;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.of(HttpMethod.GET, "/metrics", this::scrape).withAnswer(BYTES_HELD),
        Endpoint.of(HttpMethod.GET, "/openapi.json", _ -> description()));
  }

  /// Read anew each time: it is rarely asked for.
  private static CompletableFuture<HttpResponse> description() {
    try (InputStream page = NodeRoutes.class.getResourceAsStream("openapi.json")) {
      byte[] json = complete(Objects.requireNonNull(page));
      return CompletableFuture.completedFuture(
          HttpResponse.of(HttpStatus.OK, MediaType.JSON, HttpData.wrap(json)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private CompletableFuture<HttpResponse> scrape(Exchange exchange) {
    return metrics
        .scrape(exchange.header("accept"), exchange.context().blockingTaskExecutor())
        .thenApply(
            page ->
                HttpResponse.of(
                    HttpStatus.OK,
                    MediaType.parse(page.contentType()),
                    HttpData.wrap(page.content().toByteArray())));
  }

  /// The page as it is kept lacks the options in the schemas of tables.
  private static byte[] complete(InputStream page) {
    JsonNode description = JsonResponses.JSON.readTree(page);
    JsonNode schemas = description.at("/components/schemas");
    for (TableOption<?> option : TableOptions.ALL) {
      properties(schemas, "NewTable").set(option.name(), schema(option, true));
      ObjectNode said = schema(option, false);
      if (option.isAlterable()) {
        properties(schemas, "TableSettings").set(option.name(), said);
      }
      ObjectNode shown = said.deepCopy();
      if (!option.shownName().equals(option.name())) {
        shown.put("type", "integer");
      }
      for (String schema : List.of("Table", "CreatedTable", "DescribedTable")) {
        properties(schemas, schema).set(option.shownName(), shown);
      }
    }
    return JsonResponses.JSON.writeValueAsBytes(description);
  }

  private static ObjectNode properties(JsonNode schemas, String schema) {
    return (ObjectNode) schemas.get(schema).get("properties");
  }

  private static ObjectNode schema(TableOption<?> option, boolean isNew) {
    ObjectNode schema = JsonResponses.JSON.createObjectNode();
    schema.put("type", option.type().json()).put("description", option.explanation(isNew));
    if (option.type().isCount()) {
      schema.put("minimum", 1).put("maximum", option.type().max());
    }
    if (option.type().json().equals("array")) {
      schema.putObject("items").put("type", "string");
    }
    if (option.values().contains("|")) {
      List.of(option.values().split("\\|")).forEach(schema.withArray("enum")::add);
    }
    return schema;
  }
}
