package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.gateway.ApiException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class HttpRequestTargetTest {
  private static final String ITEMS = "/v1/tables/t/items/";

  private static String key(String sent) {
    return new HttpRequestTarget(ITEMS + sent).segment("the key", 4);
  }

  private static void assertRefused(String reason, Executable read) {
    String refused = assertThrows(ApiException.class, read).error().reason();
    assertTrue(refused.contains(reason), refused);
  }

  @Test
  void aKeyIsWhatWasPercentEncoded() {
    assertEquals("order;line=1", key("order;line=1?sort=x"));
    assertEquals("a/b+c d%", key("a%2Fb+c%20d%25"));
    assertEquals("Zürich", key("Z%C3%BCrich"));
    assertEquals("Zürich", key("Z\u00c3\u00bcrich"), "bytes that were not encoded");
    assertEquals(
        "k", new HttpRequestTarget("//v1//tables/t/items/k/compare-and-set").segment("the key", 4));
    assertEquals("k", new HttpRequestTarget("http://host:1" + ITEMS + "k").segment("the key", 4));
  }

  @Test
  void whatIsNotUtf8IsRefusedAndNotReplaced() {
    assertRefused("byte 1 is 0xfc", () -> key("Z%FCrich"));
    assertRefused("not valid UTF-8", () -> key("%ED%A0%BD"));
    HttpRequestTarget target = new HttpRequestTarget(ITEMS + "k?sort=%F6&other=1");
    assertRefused("sort is not valid UTF-8", () -> target.parameter("sort"));
    assertEquals("1", target.parameter("other"));
  }

  @Test
  void parametersKeepAllButAmpersandAndPlus() {
    HttpRequestTarget target = new HttpRequestTarget(ITEMS + "k?sort=a+b;c=%26%2B?&empty=&bare&");
    assertEquals("a b;c=&+?", target.parameter("sort"));
    assertEquals("", target.parameter("empty"));
    assertEquals("", target.parameter("bare"));
    assertNull(target.parameter("c"));
  }

  @Test
  void aWriteRefusesParametersThatItDoesNotKnowOrHasTwice() {
    List<String> known = List.of("sort", "encoding");
    new HttpRequestTarget(ITEMS + "k?sort=1&encoding=").allowOnly(known);
    assertRefused("ifAbsent", () -> new HttpRequestTarget("/k?ifAbsent=true").allowOnly(known));
    assertRefused("twice", () -> new HttpRequestTarget("/k?sort=1&sort=2").allowOnly(known));
  }
}
