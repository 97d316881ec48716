package dev.gamut.fuzz;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.RandomSource;
import dev.gamut.model.ModelSamples;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Generates JSON documents for seeds.
public final class JsonSamples {
  private static final List<String> NAMES = List.of("a", "b", "id", "é");
  private static final List<String> SCALARS =
      List.of(
          "null",
          "true",
          "false",
          "0",
          "-12",
          "1.50",
          "10e-1",
          "2E+30",
          "\"\"",
          "\"text\"",
          "\"\\n\\\"\\u00e9\\ud83d\\ude00\"",
          "\"€😀\"");

  private JsonSamples() {}

  /// Returns tokens of JSON, and values at the limits of number and time types.
  public static List<Bytes> dictionary() {
    return Inputs.words(
        "null true false {} [] \"\" \"a\": {\"a\": \\u0000 \\ud800 \\udc00 -0 e999 e-999999999"
            + " e2147483647 e99999999999999999999 2147483648 9223372036854775807"
            + " \"+1000000000-12-31T23:59:59Z\" +999999999");
  }

  /// Returns an object with the field `id`.
  public static String document(RandomSource random) {
    return Json.write(
        JsonFields.of("id", "k" + random.below(100), "a", value(random, 3), "b", value(random, 1)));
  }

  private static Object value(RandomSource random, int depth) {
    return switch (depth == 0 ? 0 : random.below(3)) {
      case 0 -> new Json.Raw(SCALARS.get(random.below(SCALARS.size())));
      case 1 -> ModelSamples.list(random.below(4), () -> value(random, depth - 1));
      default -> {
        Map<String, Object> fields = new LinkedHashMap<>();
        NAMES
            .subList(0, random.below(5))
            .forEach(name -> fields.put(name, value(random, depth - 1)));
        yield fields;
      }
    };
  }

  /// Returns items in the format of `gamut export`, which backups also use.
  public static List<String> exportedItems(RandomSource random) {
    String version = ModelSamples.version(random).token();
    String document = document(random);
    String exact = Base64.getEncoder().encodeToString(Bytes.utf8(document + "\n").toByteArray());
    return Stream.of(
            JsonFields.of(
                "key",
                "a",
                "document",
                new Json.Raw(document),
                "documentBase64",
                exact,
                "version",
                version),
            JsonFields.of(
                "key",
                "b",
                "sort",
                "s",
                "text",
                "t",
                "version",
                version,
                "expires",
                "2027-01-01T00:00:00Z"),
            JsonFields.of(
                "keyBase64",
                "/w==",
                "siblings",
                List.of(JsonFields.of("base64", "AA==", "version", version, "expires", "never"))))
        .map(Json::write)
        .toList();
  }
}
