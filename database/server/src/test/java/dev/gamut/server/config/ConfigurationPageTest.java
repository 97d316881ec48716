package dev.gamut.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the configuration reference lists exactly the keys that [NodeConfigFile] accepts.
final class ConfigurationPageTest {
  private static final Path PAGE = Path.of("../../docs/reference/configuration.md");

  /// A key in the first column, or after an option and its variable.
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| (?:`--[\\w-]+` \\| `\\w+` \\| )?`([\\w.]+)` \\|");

  private static final Pattern WORD = Pattern.compile("\\w+");

  @TempDir private Path directory = Path.of("replaced");

  @Test
  void listsEveryKey() throws IOException {
    Set<String> accepted = new TreeSet<>();
    accepted.addAll(acceptedKeys("", "{\"?\": 0}"));
    accepted.addAll(acceptedKeys("nodes.", "{\"nodes\": [{\"?\": 0}]}"));
    for (String object : new String[] {"log", "tls", "redis"}) {
      String json =
          """
          {"clusterId": "00c0ffee00c0ffee", "nodeId": 1, "nodes": [], "dataDirectory": "data",
           "loops": 1, "memoryMebibytes": 768, "OBJECT": {"?": 0}}
          """;
      accepted.addAll(acceptedKeys(object + ".", json.replace("OBJECT", object)));
    }

    String page = Files.readString(PAGE);
    String table = page.substring(page.indexOf("## Options"), page.indexOf("## Ports"));
    Set<String> listed = new TreeSet<>();
    for (Matcher row = ROW.matcher(table); row.find(); ) {
      String key = row.group(1);
      listed.add(key);
      listed.add(key.replaceFirst("\\..*", "")); // The object that contains it.
    }
    assertEquals(accepted, listed);
  }

  /// Returns the keys that the error for an unknown key offers instead.
  private Set<String> acceptedKeys(String prefix, String json) throws IOException {
    Path file = Files.writeString(directory.resolve("node.json"), json);
    String error =
        String.valueOf(
            assertThrows(ConfigException.class, () -> NodeConfigFile.read(file)).getMessage());
    Set<String> keys = new TreeSet<>();
    String list = error.substring(error.lastIndexOf(" are ") + " are ".length());
    WORD.matcher(list).results().forEach(key -> keys.add(prefix + key.group()));
    return keys;
  }
}
