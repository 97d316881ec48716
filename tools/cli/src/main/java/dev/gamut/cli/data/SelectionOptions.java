package dev.gamut.cli.data;

import dev.gamut.cli.CommandException;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.Projection;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `scan` and `query` that specify the order, the items and their fields.
final class SelectionOptions {
  static final String WHERE =
      "Include only documents that match a filter, such as"
          + " '{\"status\":\"open\",\"total\":{\"gte\":10}}'. Operators: eq, ne, lt, lte, gt, gte,"
          + " in, notIn, exists.";

  @Option(names = "--descending", description = "Read in reverse order.")
  private boolean descending;

  @Option(names = "--where", paramLabel = "JSON", description = WHERE)
  private @Nullable String where;

  @Option(
      names = "--select",
      paramLabel = "FIELD",
      description =
          "Print only this field of each document: a dotted path, or a JSON array of names and"
              + " indexes. Can be repeated.")
  private List<String> fields = new ArrayList<>();

  Selection selection() {
    Selection filtered = where(where);
    Selection ordered = descending ? filtered.descending() : filtered;
    if (fields.isEmpty()) {
      return ordered;
    }
    try {
      return ordered.select(new Projection(fields.stream().map(SelectionOptions::path).toList()));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(
          "--select: " + e.getMessage(),
          "Specify a field such as address.city or '[\"lines\",0]'.");
    }
  }

  private static FieldPath path(String field) {
    return field.startsWith("[") ? FieldPath.parse(field) : FieldPath.dotted(field);
  }

  /// Returns the selection that the value of `--where` specifies.
  static Selection where(@Nullable String json) {
    try {
      return json == null ? Selection.ALL : Selection.ALL.where(Filter.parse(json));
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(
          "--where: " + e.getMessage(), "Specify a filter such as '{\"status\":\"open\"}'.");
    }
  }
}
