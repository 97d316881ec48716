package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;

import dev.gamut.base.Text;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Builds the filters and field paths of a call.
final class Filters {
  private Filters() {}

  static FieldPath path(Request call, JsonNode path) {
    Object[] segments =
        path.valueStream().map(it -> it.isString() ? it.asString() : (Object) it.asInt()).toArray();
    return call.either(() -> FieldPath.parse(path.toString()))
        .or(path.isString(), () -> FieldPath.dotted(path.asString()))
        .or(path.isArray(), () -> FieldPath.of(segments))
        .run();
  }

  /// Passes the paths in `select` to the method that takes names if all are dotted.
  static <T> T select(Request call, Function<String[], T> byName, Function<FieldPath[], T> byPath) {
    List<JsonNode> paths = call.json().path("select").valueStream().toList();
    return paths.stream().allMatch(JsonNode::isString)
        ? byName.apply(call.texts("select").toArray(String[]::new))
        : byPath.apply(paths.stream().map(each -> path(call, each)).toArray(FieldPath[]::new));
  }

  static Filter filter(Request call, String name) {
    List<Request> comparisons = call.parts(name);
    Filter built =
        comparisons.stream()
            .map(Filters::comparison)
            .reduce(Filter::and)
            .orElseGet(() -> Filter.parse("[]"));
    agree(built, Filter.parse(built.toString()));
    String json =
        comparisons.stream().map(Filters::json).collect(Collectors.joining(",", "[", "]"));
    return call.random().nextInt(4) == 0 ? Filter.parse(json) : built;
  }

  private static String json(Request comparison) {
    return Text.format(
        "{\"field\":%s,\"%s\":%s}",
        comparison.json().path("field"), comparison.op(), comparison.text("value"));
  }

  private static Filter comparison(Request call) {
    String text = call.text("value");
    return switch (call.op()) {
      case "eq" -> compare(call, operand(call, text), Filter::eq, Filter::eq);
      case "ne" -> compare(call, operand(call, text), Filter::ne, Filter::ne);
      case "lt" -> compare(call, call.scalar(text), Filter::lt, Filter::lt);
      case "lte" -> compare(call, call.scalar(text), Filter::lte, Filter::lte);
      case "gt" -> compare(call, call.scalar(text), Filter::gt, Filter::gt);
      case "gte" -> compare(call, call.scalar(text), Filter::gte, Filter::gte);
      case "in" -> compare(call, operands(call, text), Filter::in, Filter::in);
      case "notIn" -> compare(call, operands(call, text), Filter::notIn, Filter::notIn);
      default ->
          compare(
              call,
              Boolean.parseBoolean(text),
              (field, exists) -> exists ? Filter.exists(field) : Filter.missing(field),
              (path, exists) -> exists ? Filter.exists(path) : Filter.missing(path));
    };
  }

  private static <T extends @Nullable Object> Filter compare(
      Request call,
      T operand,
      BiFunction<String, T, Filter> byName,
      BiFunction<FieldPath, T, Filter> byPath) {
    JsonNode field = call.json().path("field");
    Filter filter = byPath.apply(path(call, field), operand);
    if (field.isString()) {
      agree(filter, byName.apply(field.asString(), operand));
    }
    return filter;
  }

  private static @Nullable Object operand(Request call, String json) {
    return json.equals("null") ? null : call.scalar(json);
  }

  private static List<@Nullable Object> operands(Request call, String array) {
    List<@Nullable Object> operands = new ArrayList<>();
    for (JsonNode each : ModelDriver.JSON.readTree(array)) {
      operands.add(operand(call, each.toString()));
    }
    return operands;
  }
}
