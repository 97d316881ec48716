package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.RandomSource;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Value;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class JsonRequestsTest {
  private static final String[] DOCUMENTS = {
    "1.0",
    "1e400",
    "-12345678901234567890",
    "9".repeat(2000),
    "\"a \\u00fc ü 🚲\"",
    "\"" + "long ".repeat(20_000) + "\"",
    "{ \"b\" : 1,\n \"a\": [ 1.50, {} ], \"document\": {\"document\": 2}, \"a\": 0 }",
    "[]",
    "null",
    "true",
    "\"\"",
  };

  private static JsonNode body(String text) {
    return JsonRequests.object(text.getBytes(StandardCharsets.UTF_8), 1_000);
  }

  private static String refused(String text) {
    var refused = assertThrows(ApiException.class, () -> body(text), text);
    return refused.error().reason();
  }

  @Test
  void wrongFieldsAreRefusedInWordsOfTheRequest() {
    JsonNode none = body("{\"partitions\": 0, \"keys\": [3]}");
    assertEquals(0, JsonRequests.count(none, "replicas"));
    var count = assertThrows(ApiException.class, () -> JsonRequests.count(none, "partitions"));
    assertEquals(
        "'partitions' is 0, but must be at least 1; omit it for the default",
        count.error().reason());
    JsonNode number = JsonRequests.list(none, "keys").getFirst();
    var key = assertThrows(ApiException.class, () -> JsonRequests.key(number));
    assertEquals(
        "a key is 3, but must be a string or an object with 'key' and 'sort'",
        key.error().reason());
    assertEquals(
        "the body cannot be parsed: Duplicate property \"a\"", refused("{\"a\": 1, \"a\": 2}"));
  }

  @Test
  void aDocumentInABodyIsKeptByteForByte() {
    StringBuilder items = new StringBuilder("{\"items\": [{}");
    for (String document : DOCUMENTS) {
      items
          .append(",\n{\"key\":\"ü\", \"document\" : ")
          .append(document)
          .append(" , \"sort\":\"1\"}");
      items.append(",{\"document\":").append(document).append("}");
    }
    int at = 1;
    for (JsonNode item : JsonRequests.list(body(items + "]}"), "items").subList(1, 23)) {
      assertEquals(Value.document(DOCUMENTS[(at - 1) / 2]), JsonRequests.value(item));
      assertEquals(
          at % 2 == 1 ? "1" : "", JsonRequests.textOr(item, "sort", ""), "what follows it");
      at++;
    }
  }

  @Test
  void aBodyHasEachNameOnceAndNoHugeNumbers() {
    assertTrue(refused("{\"key\":\"a\",\"key\":\"b\"}").contains("key"));
    assertTrue(refused("{\"partitions\":" + "9".repeat(100) + "}").contains("a number"));
    assertTrue(refused("{\"key\":\"a\\ud83d\"}").contains("unpaired surrogate"));
  }

  /// Jackson takes a few things that are not UTF-8, and nothing else that is refused here.
  @Test
  void whatIsJsonIsWhatJacksonReads() {
    JsonMapper jackson =
        JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();
    byte[] model =
        "{\"a\": [1.5e-7, -0, \"\\n\\u00fc\", true], \"b\": {\"c\": null}} "
            .getBytes(StandardCharsets.UTF_8);
    byte[] strange = "{}[]\",:.-+eE019tfnul\\ \t\n\u0001a".getBytes(StandardCharsets.UTF_8);
    RandomSource entropy = RandomSource.seeded(7);
    int documents = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] text = model.clone();
      for (int flips = 1 + entropy.below(2); flips > 0; flips--) {
        text[entropy.below(text.length)] = strange[entropy.below(strange.length)];
      }
      boolean isJson = JsonSyntax.fault(Bytes.wrap(text)) == null;
      documents += isJson ? 1 : 0;
      assertEquals(isRead(jackson, text), isJson, () -> new String(text, StandardCharsets.UTF_8));
    }
    assertTrue(documents > 200 && documents < 19_800, "both kinds, " + documents);
  }

  private static boolean isRead(JsonMapper jackson, byte[] text) {
    try {
      return !jackson.readTree(text).isMissingNode();
    } catch (JacksonException e) {
      return false;
    }
  }
}
