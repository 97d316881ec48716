package dev.gamut.commands.verify.driver;

import static dev.gamut.commands.verify.driver.DriverItemConverter.text;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentRequest.Write;
import dev.gamut.contract.driver.DocumentResult;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/// Sends the batches and transactions of the constraint test over HTTP. A transaction with a range
/// first reads it, and then commits with the versions of the results and their positions.
record HttpDocuments(HttpExchange http) {
  private static final int ATTEMPTS_MAX = 10;

  DocumentResult call(DocumentRequest request) {
    if (!(request instanceof Operation operation) || !supports(operation)) {
      return DocumentResult.UNSUPPORTED;
    }
    if (operation.form() == Form.BATCH) {
      return batch(operation);
    }
    DocumentResult result = transact(operation);
    for (int i = 1; i < ATTEMPTS_MAX && result.status() == ContractStatus.CONFLICT; i++) {
      result = transact(operation);
    }
    return result;
  }

  private static boolean supports(Operation operation) {
    return switch (operation.form()) {
      case READ, WRITE -> false;
      case BATCH, COMMIT -> operation.attempt() == null;
      case TRANSACTION, BOOKING ->
          operation.deleted() == null
              && operation.reads().size() == 1
              && operation.reads().getFirst().kind() != DocumentRange.Kind.KEY;
    };
  }

  private DocumentResult batch(Operation operation) {
    Object items = operation.writes().stream().map(HttpDocuments::item).toList();
    try {
      JsonNode response =
          http.json(
              "POST",
              "/tables/" + operation.table() + "/batch/put",
              Json.write(Map.of("items", items)));
      return DocumentResult.ofBatch(
          response
              .path("results")
              .valueStream()
              .map(each -> each.has("code") ? failure(each) : DocumentResult.OK)
              .toList());
    } catch (CallFailure failure) {
      return failure.resultOf(true);
    }
  }

  private DocumentResult transact(Operation operation) {
    List<Map<String, Object>> items = new ArrayList<>();
    List<List<DocumentResult.Row>> reads = new ArrayList<>();
    try {
      operation.reads().forEach(range -> reads.add(read(operation.table(), range, items)));
    } catch (CallFailure failure) {
      return failure.resultOf(false);
    }
    DocumentRange deleted = operation.deleted();
    if (deleted != null) {
      items.add(bounds(deleted));
      items.getLast().put("delete", true);
    }
    if (operation.form() != Form.BOOKING || reads.getFirst().isEmpty()) {
      operation.writes().forEach(write -> merge(item(write), items));
    }
    items.forEach(item -> item.put("table", operation.table()));
    DocumentResult result = commit(items);
    boolean mayBeCommitted = result.isOk() || result.status() == ContractStatus.UNKNOWN;
    return result.having(mayBeCommitted ? reads : List.of(), DocumentResult.NO_COUNT);
  }

  /// A key that is read and written is one item.
  private static void merge(Map<String, Object> write, List<Map<String, Object>> items) {
    items.stream()
        .filter(item -> Objects.equals(item.get("key"), write.get("key")))
        .filter(item -> Objects.equals(item.get("sort"), write.get("sort")))
        .findFirst()
        .ifPresentOrElse(item -> item.putAll(write), () -> items.add(write));
  }

  /// The writes have no conditions, so a failed condition means that a read is outdated.
  private DocumentResult commit(List<Map<String, Object>> items) {
    try {
      HttpResponse<String> response =
          http.send("POST", "/transactions", Json.write(Map.of("items", items)));
      return switch (response.statusCode()) {
        case 200 -> DocumentResult.OK;
        case 412 -> DocumentResult.of(ContractStatus.CONFLICT, response.body());
        default -> failure(HttpExchange.json(response));
      };
    } catch (CallFailure failure) {
      return failure.resultOf(true);
    }
  }

  /// Reads a range, and adds the items that validate it.
  private List<DocumentResult.Row> read(
      String table, DocumentRange range, List<Map<String, Object>> items) {
    Map<String, Object> selection = bounds(range);
    if (range.isDescending()) {
      selection.put("descending", true);
    }
    List<DocumentResult.Row> rows = new ArrayList<>();
    List<Integer> positions = new ArrayList<>();
    int limit = range.limit() == 0 ? Integer.MAX_VALUE : range.limit();
    String token = "";
    do {
      JsonNode page = http.json("GET", path(table, selection, token), "");
      for (JsonNode each : page.path("items").valueStream().limit(limit - rows.size()).toList()) {
        String key = text(each, "key") + "/" + text(each, "sort");
        rows.add(
            new DocumentResult.Row(key, ContractDocument.parse(each.path("document").toString())));
        positions.add(items.size());
        items.add(key(key));
        items.getLast().put("ifVersion", text(each, "version"));
      }
      token = text(page, "token");
    } while (!token.isEmpty() && rows.size() < limit);
    if (range.limit() > 0) {
      selection.put("limit", range.limit());
    }
    selection.put("ifOnly", positions);
    items.add(selection);
    return rows;
  }

  private static String path(String table, Map<String, Object> selection, String token) {
    List<String> parameters = new ArrayList<>(List.of("level", "linearizable", "token", token));
    selection.forEach(
        (name, value) -> {
          if (!name.equals("index") && !name.equals("all")) {
            parameters.addAll(
                List.of(parameter(name), value instanceof String text ? text : Json.write(value)));
          }
        });
    String index = selection.containsKey("index") ? "/indexes/" + selection.get("index") : "";
    return "/tables/"
        + table
        + index
        + "/items"
        + HttpExchange.query(parameters.toArray(String[]::new));
  }

  /// Returns the query parameter that corresponds to a field of a transaction's range.
  private static String parameter(String field) {
    return field.replace("sortFrom", "sort-from").replace("sortTo", "sort-to");
  }

  private static Map<String, Object> bounds(DocumentRange range) {
    String index = Text.label(range.kind());
    Map<String, Object> bounds =
        switch (range.kind()) {
          case KEY -> throw CallFailure.unsupported();
          case WITHIN ->
              JsonFields.of(
                  "within", range.key(), "sortFrom", "" + range.from(), "sortTo", "" + range.to());
          case BETWEEN ->
              JsonFields.of(
                  "from", range.partitionKey(range.from()), "to", range.partitionKey(range.to()));
          case PREFIX -> JsonFields.of("prefix", ContractDocument.prefix(range.group()));
          case TABLE -> JsonFields.of("all", true);
          case LOCAL, SYNCHRONOUS ->
              JsonFields.of(
                  "index",
                  index,
                  "equal",
                  List.of(range.group()),
                  "from",
                  range.from(),
                  "to",
                  range.to());
          case UNIQUE -> JsonFields.of("index", index, "equal", List.of(range.from()));
        };
    Map<String, Object> filter = new TreeMap<>();
    if (range.isMarkedOnly()) {
      filter.put(ContractDocument.MARK, 1);
    }
    if (range.kind() == DocumentRange.Kind.TABLE) {
      filter.put(ContractDocument.GROUP, range.group());
    }
    if (!filter.isEmpty()) {
      bounds.put("where", filter);
    }
    return bounds;
  }

  private static Map<String, Object> key(String key) {
    String[] parts = key.split("/", 2);
    return JsonFields.of("key", parts[0], "sort", parts[1]);
  }

  private static Map<String, Object> item(Write write) {
    Map<String, Object> item = key(write.key());
    ContractDocument document = write.document();

    switch (write.action()) {
      case PUT -> item.put("document", new Json.Raw(document.json()));
      case DELETE -> item.put("delete", true);
      case SET_SLOT ->
          item.put("change", change(document, set(ContractDocument.SLOT, document.slot())));
      case SET_MARK ->
          item.put(
              "change", change(document, set(ContractDocument.MARK, document.isMarked() ? 1 : 0)));
      case SET_VALUES -> {
        Object step =
            document.values().isEmpty()
                ? Map.of("remove", ContractDocument.VALUES)
                : set(ContractDocument.VALUES, document.values().getFirst());
        item.put("change", change(document, step));
      }
    }
    if (write.ttlMillis() > 0) {
      item.put("ttl", write.ttlMillis() + "ms");
    }
    return item;
  }

  private static Object change(ContractDocument document, Object step) {
    Object group = set(ContractDocument.GROUP, document.group());
    Object number = set(ContractDocument.NUMBER, document.number());
    return Map.of("steps", List.of(group, number, step), "initial", Map.of());
  }

  private static Map<String, Object> set(String field, long value) {
    return JsonFields.of("set", field, "value", value);
  }

  private static DocumentResult failure(JsonNode error) {
    return error.has("existingKey")
        ? DocumentResult.duplicate(text(error, "existingKey") + "/" + text(error, "existingSort"))
        : DocumentResult.of(HttpExchange.status(error), text(error, "reason"));
  }
}
