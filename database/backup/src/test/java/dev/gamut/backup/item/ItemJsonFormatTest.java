package dev.gamut.backup.item;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class ItemJsonFormatTest {
  @Test
  void aLargeValueOfControlCharactersIsBase64InAResponse() {
    assertEquals(List.of("base64"), fields(ItemJsonFormat.API, "\0".repeat(1025)));
    assertEquals(List.of("base64"), fields(ItemJsonFormat.API, "abc\037".repeat(1000)));
  }

  @Test
  void aValueThatIsSmallOrMostlyPrintableRemainsText() {
    for (String text : List.of("\0".repeat(1024), "abcd\0".repeat(1000), "é\r\n\t".repeat(1000))) {
      assertEquals(List.of("text"), fields(ItemJsonFormat.API, text));
    }
  }

  @Test
  void anExportHasEveryUtf8ValueAsText() {
    assertEquals(List.of("value", "text"), fields(ItemJsonFormat.EXPORT, "\0".repeat(1025)));
  }

  private static List<String> fields(ItemJsonFormat format, String text) {
    List<String> names = new ArrayList<>();
    format.writeValue(
        new ItemJsonFormat.Sink() {
          @Override
          public void string(String name, String value) {
            names.add(name);
          }

          @Override
          public void json(String name, String json) {
            names.add(name);
          }

          @Override
          public <T> void objects(
              String name, List<T> elements, BiConsumer<ItemJsonFormat.Sink, T> fields) {
            names.add(name);
          }
        },
        Value.text(text));
    return names;
  }
}
