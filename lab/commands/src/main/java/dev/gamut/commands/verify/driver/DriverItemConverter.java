package dev.gamut.commands.verify.driver;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractResult.Item;
import dev.gamut.contract.driver.ContractResult.Value;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Form;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Mutation;
import dev.gamut.contract.driver.Request.Returns;
import dev.gamut.contract.driver.Request.Write;
import dev.gamut.simulation.contract.JavaDriver;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Builds the items of results, and converts the JSON that HTTP and the command line share.
final class DriverItemConverter {
  /// Small enough that scans and queries of the test's tables need several pages.
  static final int PAGE_SIZE = 50;

  /// Limits a poll, because the feed of a busy table may never catch up.
  static final int FEED_PAGES_MAX = 10;

  static final ContractResult BUSY_FEED =
      ContractResult.of(ContractStatus.OVERLOADED, "concurrent writes kept the feed busy");

  private static final Pattern RECEIPT = Pattern.compile("(\\w+);node=(\\w+);replicas=(\\d+)");

  private DriverItemConverter() {}

  static Item withoutValues(String key, ContractStatus status) {
    return new Item(key, status, List.of(), "", null);
  }

  /// @param sum the result of an increment, or empty
  static Item written(String key, String sum, String version) {
    return new Item(key, ContractStatus.OK, List.of(new Value(sum, version)), "", null);
  }

  static Item written(String key, JsonNode json) {
    Value value = new Value(text(json, "number"), text(json, "version"));
    List<Value> returned = json.has("item") ? read(key, json.path("item")).values() : null;
    return new Item(key, ContractStatus.OK, List.of(value), "", receipt(json), returned);
  }

  /// Returns an entry of the list of losses or the conflict log. A delete has only a version.
  static Item lost(JsonNode json) {
    Item row = row(json);
    return row.values().isEmpty() ? written(row.key(), "", text(json, "version")) : row;
  }

  /// Adds the `Gamut-Receipt` header of a response to its item, if it has exactly one.
  static ContractResult withReceipt(ContractResult result, String header) {
    Matcher fields = RECEIPT.matcher(header);
    if (result.items().size() != 1 || !fields.matches()) {
      return result;
    }
    Item item = result.items().getFirst();
    ContractResult.Receipt receipt =
        new ContractResult.Receipt(
            fields.group(1), fields.group(2), Integer.parseInt(fields.group(3)));
    return ContractResult.ok(
        List.of(
            new Item(
                item.key(), item.status(), item.values(), item.context(), receipt, item.before())),
        result.token());
  }

  /// Returns the success of a command, given its `Gamut-Unreachable-Nodes` header.
  static ContractResult confirmed(String header) {
    return ContractResult.confirmed(header.isEmpty() ? List.of() : List.of(header.split(",", -1)));
  }

  static Item row(JsonNode json) {
    return read(text(json, "key"), json);
  }

  static Item read(String key, JsonNode json) {
    List<Value> values = new ArrayList<>();
    for (JsonNode each : json.has("siblings") ? json.path("siblings").values() : List.of(json)) {
      if (each.has("document")) {
        values.add(new Value(each.path("document").toString(), text(each, "version")));
      } else if (each.has("text") || each.has("base64")) {
        values.add(new Value(text(each, "text") + text(each, "base64"), text(each, "version")));
      }
    }
    return new Item(key, ContractStatus.OK, values, text(json, "context"), receipt(json));
  }

  private static ContractResult.@Nullable Receipt receipt(JsonNode json) {
    JsonNode receipt = json.path("receipt");
    return receipt.isObject()
        ? new ContractResult.Receipt(
            text(receipt, "level"), text(receipt, "servedBy"), receipt.path("answered").size())
        : null;
  }

  /// Returns a scalar field as text, which is empty if the field is missing or null.
  static String text(JsonNode json, String field) {
    return json.hasNonNull(field) ? json.path(field).asString() : "";
  }

  /// Returns the field condition of a write in JSON, or an empty string.
  static String filter(Mutation mutation) {
    return Objects.toString(JavaDriver.fields(mutation), "");
  }

  /// Returns `old` or `new`, or an empty string if the write returns no item.
  static String returning(Mutation mutation) {
    return mutation.returns() == Returns.NOTHING ? "" : Text.label(mutation.returns());
  }

  /// Returns the JSON object of a field change.
  static Map<String, Object> change(Mutation mutation) {
    Object step =
        JsonFields.of(
            "set",
            new Json.Raw(JavaDriver.changedField(mutation).toJson()),
            "value",
            JavaDriver.number(mutation.value()));
    Object ttl = mutation.ttlMillis() == 0 ? JsonFields.NONE : mutation.ttlMillis() + "ms";
    return JsonFields.of("steps", List.of(step), "ttl", ttl);
  }

  /// Returns the body of a batch or transaction.
  static String body(Write write) {
    return Json.write(
        Map.of("items", write.mutations().stream().map(each -> entry(write, each)).toList()));
  }

  private static Map<String, Object> entry(Write write, Mutation mutation) {
    Map<String, Object> entry = JsonFields.of("key", mutation.key());
    if (write.form() == Form.TRANSACTION) {
      CallFailure.requireSupported(mutation.guard() != Guard.CONTEXT);
      entry.put("table", write.table());
    }
    switch (mutation.action()) {
      case PUT -> entry.put("document", new Json.Raw(mutation.value()));
      case DELETE -> entry.put("delete", true);
      case CHECK -> {}
      case CHANGE -> entry.put("change", change(mutation));
      case INCREMENT, RESTORE -> throw CallFailure.unsupported();
    }
    switch (mutation.guard()) {
      case NONE -> {}
      case CONTEXT -> entry.put("context", mutation.token());
      case ABSENT -> entry.put("ifAbsent", true);
      case PRESENT -> entry.put("ifPresent", true);
      case VERSION -> entry.put("ifVersion", mutation.token());
      case FIELDS -> entry.put("ifFields", new Json.Raw(filter(mutation)));
      case VALUE, FENCE -> throw CallFailure.unsupported();
    }
    if (mutation.ttlMillis() != 0 && mutation.action() != Action.CHANGE) {
      entry.put("ttl", mutation.ttlMillis() + "ms");
    }
    return entry;
  }
}
