package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The pages show the examples of [ExamplesTest] and [CartsTest] as they are, so that what a reader
/// copies compiles and runs. Traces have theirs in their own module.
final class ExamplesInPagesTest {
  private static final Path TRACING =
      Path.of(
          "../../integrations/opentelemetry/src/test/java",
          "dev/gamut/opentelemetry/GamutTracingTest.java");

  @Test
  void thePagesShowThem() throws IOException {
    Path here = Path.of("src/test/java/dev/gamut/integration");
    String source =
        words(Files.readString(here.resolve("ExamplesTest.java")))
            + words(Files.readString(here.resolve("CartsTest.java")))
            + words(Files.readString(TRACING));
    for (String page :
        List.of(
            "how-to/develop/java-client.md",
            "how-to/develop/read-write.md",
            "how-to/develop/scan.md",
            "how-to/develop/transactions.md",
            "how-to/develop/embedded.md",
            "how-to/develop/secondary-indexes.md",
            "how-to/develop/ttl.md",
            "concepts/overload.md")) {
      String text = Files.readString(Path.of("../../docs", page));
      String[] parts = text.split("```java\n", -1);
      assertTrue(parts.length > 1, page + " has no examples");
      for (int i = 1; i < parts.length; i++) {
        String example = parts[i].substring(0, parts[i].indexOf("```"));
        assertTrue(source.contains(words(example)), page + ": not compiled here:\n" + example);
      }
    }
  }

  /// However the lines are broken.
  private static String words(String code) {
    return code.lines()
        .map(String::strip)
        .collect(Collectors.joining(" "))
        .replaceAll("\\s+", " ")
        .strip();
  }
}
