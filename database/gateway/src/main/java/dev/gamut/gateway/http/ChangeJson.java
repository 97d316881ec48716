package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Change;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Limits;
import java.math.BigDecimal;
import java.util.Iterator;
import java.util.List;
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
    String field = JsonRequests.text(step, kind);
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

  /// @param numbers what the change came to where it added
  static HttpResponse done(DocumentChange change, Version version, List<String> numbers) {
    return JsonResponses.written(
        version,
        json -> {
          if (change.isOfNumber()) {
            json.writeName("number").writeNumber(numbers.getLast());
            return;
          }
          json.writeName("numbers");
          json.writeStartObject();
          Iterator<String> each = numbers.iterator();
          change.added().forEach(field -> json.writeName(field).writeNumber(each.next()));
          json.writeEndObject();
        });
  }
}
