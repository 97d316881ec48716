package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// What earlier releases stored as documents though they were none.
final class JsonResponsesTest {
  private static final Version VERSION = new Version(HybridTime.ofMillis(1), new Dot(1, 1));

  private static JsonNode shown(byte[] document) {
    Item item = Item.of(VERSION, new Value(Value.Kind.DOCUMENT, Bytes.wrap(document)));
    byte[] page = JsonResponses.json(json -> JsonResponses.write(json, item)).array();
    return JsonResponses.JSON.readTree(page);
  }

  @Test
  void aStoredValueThatIsNoJsonIsShownAsTextOrBytesAndThePageStaysJson() {
    assertEquals(
        "hello {", shown("hello {".getBytes(StandardCharsets.UTF_8)).get("text").stringValue());
    byte[] marked = "\ufeff{\"a\":1}".getBytes(StandardCharsets.UTF_8);
    assertEquals("\ufeff{\"a\":1}", shown(marked).get("text").stringValue());
    JsonNode latin1 = shown("{\"a\":\"ü\"}".getBytes(StandardCharsets.ISO_8859_1));
    assertEquals("eyJhIjoi/CJ9", latin1.get("base64").stringValue());
  }

  @Test
  void whatOnlyIsRefusedNowIsStillShownAsADocument() {
    String deep = "[".repeat(36) + "]".repeat(36);
    assertEquals(deep, shown(deep.getBytes(StandardCharsets.UTF_8)).get("document").toString());
    assertEquals(
        "\ud83d",
        shown("\"\\ud83d\"".getBytes(StandardCharsets.UTF_8)).get("document").stringValue());
  }
}
