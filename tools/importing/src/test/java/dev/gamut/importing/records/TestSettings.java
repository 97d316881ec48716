package dev.gamut.importing.records;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds [ImportFileSettings] from options as error messages suggest them.
final class TestSettings {
  private TestSettings() {}

  /// @param options pairs of a name and a value, such as `--decimal` and `comma`
  static ImportFileSettings of(String... options) {
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < options.length; i += 2) {
      values.put(options[i], options[i + 1]);
    }
    String format = values.remove("--format");
    ImportFileSettings settings =
        new ImportFileSettings(
            format == null ? null : ImportFileSettings.Format.valueOf(format),
            values.remove("--encoding"),
            values.remove("--delimiter"),
            list(values.remove("--columns")),
            values.remove("--decimal"),
            list(values.remove("--text")),
            list(values.remove("--number")));
    if (!values.isEmpty()) {
      throw new IllegalArgumentException("unknown options: " + values.keySet());
    }
    return settings;
  }

  private static List<String> list(@Nullable String value) {
    return value == null ? List.of() : List.of(value.split(",", -1));
  }
}
