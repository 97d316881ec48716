package dev.gamut.backup.item;

import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON fields of keys, values and items, in command output, exports and backups.
public final class ItemFields {
  private ItemFields() {}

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

  /// Keys that are no text stand in Base64 too, as they are: a text may begin with `base64:`.
  public static void put(Map<String, Object> fields, Key key) {
    put(fields, "key", key.partitionKey());
    if (!key.sortKey().isEmpty()) {
      put(fields, "sort", key.sortKey());
    }
  }

  private static void put(Map<String, Object> fields, String name, Bytes key) {
    fields.put(name, text(key));
    if (utf8(key.toByteArray()) == null) {
      fields.put(name + "Base64", Base64.getEncoder().encodeToString(key.toByteArray()));
    }
  }

  /// A document as itself on one line, text as text, and other bytes as Base64 under another name.
  /// Text also stands under the name `value` that it had in earlier releases. What was stored as a
  /// document and is none is shown as the text that it is.
  public static void put(Map<String, Object> fields, Value value) {
    String text = utf8(value.bytes().toByteArray());
    if (isDocument(value) && text != null) {
      fields.put("document", new Json.Raw(Json.oneLine(text)));
    } else if (text != null) {
      fields.put("value", text);
      fields.put("text", text);
    } else {
      fields.put("base64", Base64.getEncoder().encodeToString(value.bytes().toByteArray()));
    }
  }

  public static boolean isDocument(Value value) {
    return value.kind() == Value.Kind.DOCUMENT && JsonSyntax.fault(value.bytes()) == null;
  }

  /// The value, its version and when it expires.
  ///
  /// @param expires whether those of the table do, and this is for a file: there one which does not
  ///   says so. What programs read line by line has a time in this field or no such field
  public static void put(Map<String, Object> fields, Item.Sibling sibling, boolean expires) {
    put(fields, sibling.value());
    fields.put("version", sibling.version().token());
    if (sibling.value().expires()) {
      fields.put("expires", Instant.ofEpochMilli(sibling.deadlineMillis()).toString());
    } else if (expires) {
      fields.put("expires", ExportedItem.NEVER);
    }
  }

  /// The value and its version; several values as siblings, each with its own. The context stands
  /// with what may be concurrent.
  public static void put(Map<String, Object> fields, Item item, boolean expires) {
    if (item.siblings().size() == 1) {
      put(fields, item.single(), expires);
    } else {
      List<Map<String, Object>> siblings = new ArrayList<>();
      for (Item.Sibling sibling : item.siblings()) {
        Map<String, Object> one = new LinkedHashMap<>();
        put(one, sibling, expires);
        siblings.add(one);
      }
      fields.put("siblings", siblings);
    }
    if (!item.context().isEmpty()) {
      fields.put("context", Context.of(item).token());
    }
  }

  /// Returns bytes as text if they are valid UTF-8, and otherwise as `base64:…`.
  public static String text(Bytes bytes) {
    String text = utf8(bytes.toByteArray());
    return text == null
        ? "base64:" + Base64.getEncoder().encodeToString(bytes.toByteArray())
        : text;
  }

  /// Returns null if the bytes are not valid UTF-8.
  public static @Nullable String utf8(byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      return null;
    }
  }
}
