package dev.gamut.backup.item;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Collects the JSON fields of keys, values and items in maps, in [ItemJsonFormat#EXPORT].
public final class ExportedItemFields {
  private ExportedItemFields() {}

  /// An item as programs get it, and as an import reads it back.
  ///
  /// @param expires see [#put(Map, Item, boolean)]
  public static Map<String, Object> of(Reply.Row row, boolean expires) {
    Map<String, Object> fields = new LinkedHashMap<>();
    put(fields, row.key());
    put(fields, row.item(), expires);
    return fields;
  }

  /// The same for a file: there a text stands once, under the name by which every release imports
  /// it.
  static Map<String, Object> kept(Reply.Row row, boolean expires) {
    Map<String, Object> fields = of(row, expires);
    keepOneName(fields);
    return fields;
  }

  private static void keepOneName(Map<?, ?> fields) {
    if (fields.containsKey("value")) {
      fields.remove("text");
    }
    if (fields.get("siblings") instanceof List<?> siblings) {
      siblings.forEach(sibling -> keepOneName((Map<?, ?>) sibling));
    }
  }

  /// Adds the fields of a key.
  public static void put(Map<String, Object> fields, Key key) {
    ItemJsonFormat.EXPORT.writeKey(new MapSink(fields), key);
  }

  /// Adds the fields of a value. A document is put on one line.
  public static void put(Map<String, Object> fields, Value value) {
    ItemJsonFormat.EXPORT.writeValue(new MapSink(fields), value);
  }

  /// Adds a value with its version and its expiration time.
  ///
  /// @param expires true for a file of a table with a default TTL, in which a value that does not
  ///   expire must be marked
  public static void put(Map<String, Object> fields, Item.Sibling sibling, boolean expires) {
    ItemJsonFormat.EXPORT.writeSibling(new MapSink(fields), sibling, expires);
  }

  /// Adds an item's only value or its siblings, and its context if it has one.
  ///
  /// @param expires see [#put(Map, Item.Sibling, boolean)]
  public static void put(Map<String, Object> fields, Item item, boolean expires) {
    ItemJsonFormat.EXPORT.writeItem(new MapSink(fields), item, expires);
  }

  /// Returns whether a value is shown as a document.
  public static boolean isDocument(Value value) {
    return ItemJsonFormat.EXPORT.isDocument(value);
  }

  /// Returns bytes as text if they are valid UTF-8, and otherwise as `base64:…`.
  public static String text(Bytes bytes) {
    String text = ItemJsonFormat.utf8(bytes);
    return text == null ? "base64:" + ItemJsonFormat.base64(bytes) : text;
  }

  /// Returns null if the bytes are not valid UTF-8.
  public static @Nullable String utf8(byte[] bytes) {
    return ItemJsonFormat.utf8(Bytes.wrap(bytes));
  }

  private record MapSink(Map<String, Object> map) implements ItemJsonFormat.Sink {
    @Override
    public void string(String name, String value) {
      map.put(name, value);
    }

    @Override
    public void json(String name, String json) {
      map.put(name, new Json.Raw(Json.oneLine(json)));
    }

    @Override
    public <T> void objects(
        String name, List<T> elements, BiConsumer<ItemJsonFormat.Sink, T> fields) {
      List<Map<String, Object>> objects = new ArrayList<>();
      for (T element : elements) {
        Map<String, Object> object = new LinkedHashMap<>();
        fields.accept(new MapSink(object), element);
        objects.add(object);
      }
      map.put(name, objects);
    }
  }
}
