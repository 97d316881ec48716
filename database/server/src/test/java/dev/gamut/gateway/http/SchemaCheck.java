package dev.gamut.gateway.http;

import dev.gamut.base.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// Compares JSON with a schema of `openapi.json`. Knows the keywords that are used there and no
/// others, so that none is passed over.
record SchemaCheck(JsonNode page) {
  /// What does not fit, each with its place in the value; nothing when all does.
  List<String> faults(JsonNode schema, JsonNode value) {
    List<String> faults = new ArrayList<>();
    check(schema, value, "", faults);
    return faults;
  }

  JsonNode resolved(JsonNode node) {
    return node.has("$ref") ? page.at(node.get("$ref").stringValue().substring(1)) : node;
  }

  private void check(JsonNode schema, JsonNode value, String place, List<String> faults) {
    for (Map.Entry<String, JsonNode> keyword : schema.properties()) {
      JsonNode wanted = keyword.getValue();
      boolean fits =
          switch (keyword.getKey()) {
            case "$ref" -> faults(resolved(schema), value).isEmpty();
            case "type" -> isOfType(wanted, value);
            case "const" -> value.equals(wanted);
            case "enum" -> wanted.valueStream().anyMatch(value::equals);
            case "pattern" ->
                !value.isString() || value.stringValue().matches(wanted.stringValue());
            case "minimum" -> value.asDouble() >= wanted.asDouble();
            case "maximum" -> value.asDouble() <= wanted.asDouble();
            case "minLength" -> !value.isString() || value.stringValue().length() >= wanted.asInt();
            case "maxLength" -> !value.isString() || value.stringValue().length() <= wanted.asInt();
            case "minItems" -> value.size() >= wanted.asInt();
            case "maxItems" -> value.size() <= wanted.asInt();
            case "required" -> wanted.valueStream().allMatch(name -> value.has(name.stringValue()));
            case "anyOf" -> fitting(wanted, value) > 0;
            case "oneOf" -> fitting(wanted, value) == 1;
            case "items" -> {
              value.forEach(element -> check(wanted, element, place + "[]", faults));
              yield true;
            }
            case "properties" -> {
              wanted
                  .propertyStream()
                  .filter(property -> value.has(property.getKey()))
                  .forEach(
                      property ->
                          check(
                              property.getValue(),
                              value.get(property.getKey()),
                              place + "." + property.getKey(),
                              faults));
              yield true;
            }
            case "additionalProperties" ->
                wanted.isObject()
                    || value.propertyNames().stream().allMatch(schema.get("properties")::has);
            case "description", "default" -> true;
            default -> throw new AssertionError("unknown keyword " + keyword.getKey());
          };
      if (!fits) {
        faults.add(Text.format("%s: %s does not fit %s", place, value, keyword));
      }
    }
  }

  private long fitting(JsonNode schemas, JsonNode value) {
    return schemas.valueStream().filter(schema -> faults(schema, value).isEmpty()).count();
  }

  private static boolean isOfType(JsonNode wanted, JsonNode value) {
    if (wanted.isArray()) {
      return wanted.valueStream().anyMatch(one -> isOfType(one, value));
    }
    return switch (wanted.stringValue()) {
      case "object" -> value.isObject();
      case "array" -> value.isArray();
      case "string" -> value.isString();
      case "integer" -> value.isIntegralNumber();
      case "number" -> value.isNumber();
      case "boolean" -> value.isBoolean();
      case "null" -> value.isNull();
      default -> throw new AssertionError("unknown type " + wanted);
    };
  }
}
