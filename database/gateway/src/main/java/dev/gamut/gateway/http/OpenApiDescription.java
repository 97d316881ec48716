package dev.gamut.gateway.http;

import dev.gamut.base.Text;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The OpenAPI description of the HTTP API: the resource `openapi.json`, with [TableOptions] added
/// to the schemas of tables.
final class OpenApiDescription {
  private OpenApiDescription() {}

  /// Writes the description to the file that the argument names, for the manual's HTTP reference.
  public static void main(String[] arguments) throws IOException {
    Files.write(Path.of(arguments[0]), json());
  }

  static byte[] json() {
    try (InputStream page = OpenApiDescription.class.getResourceAsStream("openapi.json")) {
      return complete(Objects.requireNonNull(page));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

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
      if (shown.has("enum")) {
        shown.remove("enum");
        words(option).stream().map(TableOption::storedWord).forEach(shown.withArray("enum")::add);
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
    for (String word : words(option)) {
      schema.withArray("enum").add(word);
      String stored = TableOption.storedWord(word);
      if (!stored.equals(word)) {
        schema.withArray("enum").add(stored);
        String note = Text.format(" Responses contain %s as its alias %s.", word, stored);
        schema.put("description", schema.get("description").asString() + note);
      }
    }
    return schema;
  }

  /// Returns the values of an enumerated option, or an empty list.
  private static List<String> words(TableOption<?> option) {
    return option.values().contains("|") ? List.of(option.values().split("\\|")) : List.of();
  }
}
