package dev.gamut.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that the Kafka, Spark and Spring Boot guides list exactly the options of the code, with
/// their defaults. The rules read source files, because the default build omits those modules.
final class ConnectorOptionRules {
  private static final String KAFKA = "integrations/kafka/src/main/java/dev/gamut/kafka/";
  private static final String REQUIRED = "Required";

  @Test
  void theKafkaGuideListsEverySetting() throws IOException {
    Map<String, String> defaults = new TreeMap<>();
    for (String file : List.of("ConnectionConfig", "SourceConfig", "SinkConfig")) {
      String source = read(KAFKA + file + ".java");
      for (MatchResult setting : find("\\.define\\(\\s*(\\w+),[^,]+,\\s*([^,]+),", source)) {
        String name = find(" " + setting.group(1) + " = \"(.+)\";", source).getFirst().group(1);
        String value = setting.group(2);
        defaults.put(name, value.endsWith("NO_DEFAULT_VALUE") ? REQUIRED : unquoted(value));
      }
    }
    assertEquals(defaults, documented("kafka"));
  }

  @Test
  void theSparkGuideListsEveryOption() throws IOException {
    String source = read("integrations/spark/src/main/java/dev/gamut/spark/SourceOptions.java");
    Map<String, String> defaults = new TreeMap<>();
    String names = find("NAMES =([^;]+);", source).getFirst().group(1);
    find("\"(\\w+)\"", names).forEach(name -> defaults.put(name.group(1), ""));
    find("(?:getOrDefault\\(|count\\(options, )\"(\\w+)\", (\"\\w*\"|\\d+)\\)", source)
        .forEach(option -> defaults.put(option.group(1), unquoted(option.group(2))));
    // Spark passes the argument of load and save as this option.
    defaults.remove("path");
    // The code represents these two defaults by an empty string and by zero.
    defaults.replace("addresses", "", REQUIRED);
    defaults.replace("minSplits", "0", "Spark's parallelism");
    assertEquals(defaults, documented("spark"));
  }

  @Test
  void theSpringBootGuideListsEveryProperty() throws IOException {
    String metadata =
        read(
            "integrations/spring-boot/src/main/resources/META-INF/"
                + "spring-configuration-metadata.json");
    Map<String, String> defaults = new TreeMap<>();
    String property = "\"name\": \"([\\w.]+)\"(?:[^}]*\"defaultValue\": ([^,}\\s]+))?";
    for (MatchResult match : find(property, metadata)) {
      defaults.put(match.group(1), unquoted(Objects.requireNonNullElse(match.group(2), "")));
    }
    assertEquals(defaults, documented("spring-boot"));
  }

  /// Returns the names and defaults in the first two columns of a guide's tables.
  private static Map<String, String> documented(String guide) throws IOException {
    Map<String, String> defaults = new TreeMap<>();
    find("(?m)^\\| `([\\w.]+)` \\|([^|]*)\\|", read("docs/how-to/integrate/" + guide + ".md"))
        .forEach(row -> defaults.put(row.group(1), row.group(2).strip().replace("`", "")));
    return defaults;
  }

  private static List<MatchResult> find(String regex, String text) {
    List<MatchResult> matches = Pattern.compile(regex).matcher(text).results().toList();
    assertFalse(matches.isEmpty(), "no match for " + regex);
    return matches;
  }

  private static String unquoted(String literal) {
    return literal.replace("\"", "");
  }

  private static String read(String path) throws IOException {
    return Files.readString(Sources.ROOT.resolve(path));
  }
}
