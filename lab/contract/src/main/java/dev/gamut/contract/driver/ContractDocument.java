package dev.gamut.contract.driver;

import dev.gamut.base.Text;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A document of the constraint test. Documents belong to *groups*, which share no keys, ranges or
/// indexed values, so the history of each group can be checked independently.
///
/// @param number identifies the write that last changed the document
/// @param slot the second field of the indexes that are not unique, or [#NO_SLOT]
/// @param isMarked what filters select
/// @param values the values of the unique index. Each is 100 times the group plus a small number
public record ContractDocument(
    int group, long number, int slot, boolean isMarked, List<Integer> values) {
  public static final String GROUP = "g";
  public static final String NUMBER = "v";
  public static final String SLOT = "s";
  public static final String MARK = "m";
  public static final String VALUES = "u";
  public static final int NO_SLOT = -1;

  private static final Pattern FIELD = Pattern.compile("\"(\\w)\": ?(?:(\\d+)|\\[([\\d, ]*)])");

  public ContractDocument {
    values = List.copyOf(values);
  }

  /// Returns the start of the partition keys of a group.
  public static String prefix(int group) {
    return Text.format("g%04d", group);
  }

  /// Returns one of the partition keys of a group, which ascend with `index`.
  public static String partitionKey(int group, int index) {
    return prefix(group) + (char) ('a' + index);
  }

  /// Returns the group of a key.
  public static int groupOf(String key) {
    return Integer.parseInt(key.substring(1, 5));
  }

  /// Parses the JSON that [#json] or a change of its fields produced.
  public static ContractDocument parse(String json) {
    Map<String, String> fields = new HashMap<>();
    for (Matcher field = FIELD.matcher(json); field.find(); ) {
      fields.put(field.group(1), Objects.requireNonNullElse(field.group(2), field.group(3)));
    }
    return new ContractDocument(
        Integer.parseInt(fields.getOrDefault(GROUP, "-1")),
        Long.parseLong(fields.getOrDefault(NUMBER, "-1")),
        Integer.parseInt(fields.getOrDefault(SLOT, "" + NO_SLOT)),
        "1".equals(fields.get(MARK)),
        Stream.of(fields.getOrDefault(VALUES, "").split(",", -1))
            .filter(value -> !value.isBlank())
            .map(value -> Integer.valueOf(value.strip()))
            .toList());
  }

  /// Returns the document as JSON. Several values are an array.
  public String json() {
    StringJoiner json = new StringJoiner(",", "{", "}");
    json.add(field(GROUP, group)).add(field(NUMBER, number)).add(field(MARK, isMarked ? 1 : 0));
    if (slot != NO_SLOT) {
      json.add(field(SLOT, slot));
    }
    if (!values.isEmpty()) {
      json.add(field(VALUES, values.size() == 1 ? values.getFirst() : values));
    }
    return json.toString();
  }

  private static String field(String name, Object value) {
    return "\"" + name + "\":" + value;
  }

  @Override
  public String toString() {
    return json().replace("\"", "");
  }
}
