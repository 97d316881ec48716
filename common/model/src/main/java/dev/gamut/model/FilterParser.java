package dev.gamut.model;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.model.FieldComparison.Operator;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Parses the JSON forms of a [Filter] and a [FieldPath]. Invalid input causes an
/// [IllegalArgumentException].
final class FilterParser {
  private static final String FIELD = "field";
  private static final String OPERATORS =
      Stream.of(Operator.values()).map(each -> each.label).collect(Collectors.joining(", "));

  private FilterParser() {}

  static List<FieldComparison> filter(String text) {
    Bytes json = valid(text, "filter");
    List<FieldComparison> all = new ArrayList<>();
    if (json.get(0) == '{') {
      for (Map.Entry<String, Bytes> member : members(json)) {
        FieldPath field = FieldPath.dotted(member.getKey());
        Bytes value = member.getValue();
        add(all, field, value.get(0) == '{' ? members(value) : List.of(Map.entry("eq", value)));
      }
      return all;
    }
    Invariant.require(json.get(0) == '[', "a filter must be a JSON %s", "object or array");
    for (Bytes element : FieldLocator.elements(json)) {
      List<Map.Entry<String, Bytes>> members =
          element.get(0) == '{' ? members(element) : new ArrayList<>();
      List<Map.Entry<String, Bytes>> fields =
          members.stream().filter(member -> member.getKey().equals(FIELD)).toList();
      Invariant.require(
          fields.size() == 1, "each element of a filter must be an object with one '%s'", FIELD);
      members.removeAll(fields);
      add(all, path(fields.getFirst().getValue()), members);
    }
    return all;
  }

  static FieldPath path(String text) {
    return path(valid(text, "field path"));
  }

  private static Bytes valid(String text, String subject) {
    Bytes json = Bytes.utf8(text);
    Invariant.require(
        json.length() <= Limits.FILTER_SIZE_MAX,
        "the %s has %d bytes; the limit is %d",
        subject,
        json.length(),
        Limits.FILTER_SIZE_MAX);
    String fault = JsonSyntax.fault(json);
    Invariant.require(
        fault == null, "the %s is not valid JSON: %s", subject, String.valueOf(fault));
    return FieldLocator.take(new JsonEquivalence(json), json);
  }

  private static FieldPath path(Bytes json) {
    if (json.get(0) == '"') {
      return FieldPath.dotted(string(json));
    }
    Invariant.require(
        json.get(0) == '[', "a field path must be a string or an array, not %s", json.toUtf8());
    return FieldPath.of(FieldLocator.elements(json).stream().map(FilterParser::segment).toArray());
  }

  private static Object segment(Bytes json) {
    if (json.get(0) == '"') {
      return string(json);
    }
    String text = json.toUtf8();
    Invariant.require(
        text.matches("[0-9]{1,9}"),
        "a segment of a field path must be a name, or an array index from 0, not %s",
        text);
    return Integer.valueOf(text);
  }

  private static void add(
      List<FieldComparison> all, FieldPath field, List<Map.Entry<String, Bytes>> comparisons) {
    Invariant.require(
        !comparisons.isEmpty(), "field %s has no operator: specify one of %s", field, OPERATORS);
    for (Map.Entry<String, Bytes> comparison : comparisons) {
      Operator operator = operator(field, comparison.getKey());
      Bytes operand = comparison.getValue();
      Invariant.require(
          !operator.takesList() || operand.get(0) == '[',
          "'%s' of field %s requires an array",
          operator.label,
          field);
      all.add(
          new FieldComparison(
              field,
              operator,
              operator.takesList() ? FieldLocator.elements(operand) : List.of(operand)));
    }
  }

  private static Operator operator(FieldPath field, String label) {
    for (Operator each : Operator.values()) {
      if (each.label.equals(label)) {
        return each;
      }
    }
    throw new IllegalArgumentException(
        "unknown operator '"
            + label
            + "' for field "
            + field
            + ": specify one of "
            + OPERATORS
            + ", or a dotted path for a nested field");
  }

  private static List<Map.Entry<String, Bytes>> members(Bytes object) {
    JsonEquivalence json = new JsonEquivalence(object);
    List<Map.Entry<String, Bytes>> members = new ArrayList<>();
    json.enter();
    while (json.next() != '}') {
      members.add(Map.entry(json.readText().toUtf8(), FieldLocator.take(json, object)));
    }
    return members;
  }

  private static String string(Bytes json) {
    return new JsonEquivalence(json).readText().toUtf8();
  }
}
