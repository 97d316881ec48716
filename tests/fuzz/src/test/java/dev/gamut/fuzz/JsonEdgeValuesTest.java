package dev.gamut.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Text;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replaces each field of the JSON seeds with values at the limits of their types. Mutations of
/// single bytes rarely produce such a value without breaking the syntax around it.
@Tag("slow")
final class JsonEdgeValuesTest {
  /// A scalar, with the name of its field unless it is in an array.
  private static final Pattern SCALAR =
      Pattern.compile("(\"\\w+\":\\[?|[\\[,])(\"[^\"\\\\]*\"(?!:)|-?\\d[\\d.eE+-]*|true|false)");

  private static final List<String> VALUES =
      List.of(
          "null",
          "[]",
          "[[null]]",
          "{}",
          "true",
          "0",
          "-1",
          "0.5",
          "2147483648",
          "9223372036854775808",
          "100e2147483647",
          "1e-2147483647",
          "1e99999999999",
          "\"\"",
          "\"\\ud800\"",
          "\"\\u0000\"",
          "\"999999999999d\"",
          "\"+999999999-12-31T23:59:59Z\"",
          "\"a~~1\"",
          "10~~1");

  @ParameterizedTest
  @ValueSource(strings = {"http-body", "json-import", "backup-manifest", "backup-pieces"})
  void anEdgeValueIsAcceptedOrRejectedAsDocumented(String name) throws IOException {
    FuzzTarget target = FuzzTargets.named(name);
    Set<String> fields = new HashSet<>();
    List<String> failures = new ArrayList<>();
    for (Bytes seed : target.seeds(RandomSource.seeded(1))) {
      String json = seed.toUtf8();
      for (MatchResult scalar : SCALAR.matcher(json).results().toList()) {
        if (fields.add(Inputs.tag(seed) + scalar.group(1))) {
          for (String value : VALUES) {
            String input =
                json.substring(0, scalar.start(2)) + value + json.substring(scalar.end());
            try {
              FuzzTargets.check(target, Bytes.utf8(input));
            } catch (Exception | AssertionError e) {
              failures.add(
                  Text.format(
                      "%c %s%s: %.150s at %s%n",
                      Inputs.tag(seed), scalar.group(1), value, e, origin(e)));
            }
          }
        }
      }
    }
    assertFalse(fields.isEmpty());
    assertEquals(List.of(), failures);
  }

  private static List<StackTraceElement> origin(Throwable failure) {
    return Stream.of(failure.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith("dev.gamut."))
        .limit(3)
        .toList();
  }
}
