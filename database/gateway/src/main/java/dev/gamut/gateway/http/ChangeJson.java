package dev.gamut.gateway.http;

import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Change;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Limits;
import dev.gamut.model.internal.StepFields;
import java.math.BigDecimal;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// Changes of documents, as HTTP has them: `{"steps": [{"add": "count", "amount": -1, "atLeast":
/// 0}], "initial": {"count": 10}}`; and of items that are numbers: `{"add": 1}`.
final class ChangeJson {
  private static final List<String> STEPS = List.of("add", "set", "remove", "append");

  private ChangeJson() {}

  static DocumentChange read(byte[] json) {
    JsonNode body = JsonRequests.object(json, Limits.CHANGE_STEP_COUNT_MAX, "value", "initial");
    if (body.has("add")) {
      return ofNumber(body);
    }
    JsonRequests.allow(body, List.of("steps", "initial", "ttl"));
    List<JsonNode> steps = body.has("steps") ? JsonRequests.list(body, "steps") : List.of();
    if (steps.isEmpty() && !body.has("ttl")) {
      throw ApiException.invalid("nothing to change: specify 'steps', 'ttl' or 'add'");
    }
    return ApiException.reading(
        () -> {
          DocumentChange change = Change.none();
          for (JsonNode step : steps) {
            change = with(change, step);
          }
          Bytes initial = JsonRequests.document(body, "initial");
          change = initial == null ? change : change.orCreate(initial.toUtf8());
          return body.has("ttl")
              ? change.expiringAfter(JsonRequests.ttl(JsonRequests.text(body, "ttl")))
              : change;
        });
  }

  private static DocumentChange ofNumber(JsonNode body) {
    JsonRequests.allow(body, List.of("add", "atLeast", "atMost", "ttl"));
    return ApiException.reading(
        () -> {
          DocumentChange change = bounded(Change.add(number(body, "add")), body);
          return body.has("ttl")
              ? change.expiringAfter(JsonRequests.ttl(JsonRequests.text(body, "ttl")))
              : change;
        });
  }

  private static DocumentChange bounded(DocumentChange added, JsonNode step) {
    DocumentChange bounded = step.has("atLeast") ? added.atLeast(number(step, "atLeast")) : added;
    return step.has("atMost") ? bounded.atMost(number(step, "atMost")) : bounded;
  }

  private static DocumentChange with(DocumentChange change, JsonNode step) {
    List<String> named = STEPS.stream().filter(step::has).toList();
    if (named.size() != 1) {
      throw ApiException.invalid(
          "a step must have exactly one of " + String.join(", ", STEPS) + ": " + step);
    }
    String kind = named.getFirst();
    if (kind.equals("add") && step.get(kind).isString() && step.get(kind).stringValue().isEmpty()) {
      JsonRequests.allow(step, List.of(kind, "amount", "atLeast", "atMost"));
      return bounded(change.add(number(step, "amount")), step);
    }
    FieldPath field =
        step.get(kind).isArray()
            ? FieldPath.parse(step.get(kind).toString())
            : FieldPath.dotted(JsonRequests.text(step, kind));
    return switch (kind) {
      case "add" -> {
        JsonRequests.allow(step, List.of(kind, "amount", "atLeast", "atMost"));
        yield bounded(change.add(field, number(step, "amount")), step);
      }
      case "remove" -> {
        JsonRequests.allow(step, List.of(kind));
        yield change.remove(field);
      }
      default -> {
        JsonRequests.allow(step, List.of(kind, "value"));
        Bytes value = JsonRequests.document(step, "value");
        if (value == null) {
          throw ApiException.invalid("'" + kind + "' requires 'value'");
        }
        yield kind.equals("set")
            ? change.setJson(field, value.toUtf8())
            : change.appendJson(field, value.toUtf8());
      }
    };
  }

  private static BigDecimal number(JsonNode step, String name) {
    JsonNode number = step.get(name);
    if (number == null || !number.isNumber()) {
      throw ApiException.invalid("'" + name + "' is missing or not a number");
    }
    return number.decimalValue();
  }

  /// Writes the results of a change's add steps. `numbers` has those with a dotted path. If any has
  /// a path of segments, `sums` lists all of them with their fields.
  ///
  /// @param numbers the sum of each add step, in order
  static void writeSums(JsonGenerator json, DocumentChange change, List<String> numbers) {
    if (change.isOfNumber()) {
      json.writeName("number").writeNumber(numbers.getLast());
      return;
    }
    List<String> fields = change.added();
    json.writeName("numbers").writeStartObject();
    for (int i = 0; i < fields.size(); i++) {
      if (!StepFields.isSegmented(fields.get(i))) {
        json.writeName(fields.get(i)).writeNumber(numbers.get(i));
      }
    }
    json.writeEndObject();
    if (fields.stream().anyMatch(StepFields::isSegmented)) {
      json.writeName("sums").writeStartArray();
      for (int i = 0; i < fields.size(); i++) {
        json.writeStartObject()
            .writeName("field")
            .writeRawValue(StepFields.path(fields.get(i)).toJson());
        json.writeName("number").writeNumber(numbers.get(i)).writeEndObject();
      }
      json.writeEndArray();
    }
  }
}
