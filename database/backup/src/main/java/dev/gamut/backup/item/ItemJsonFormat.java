package dev.gamut.backup.item;

import dev.gamut.base.Bytes;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Writes keys and items as JSON fields. Both formats are released, so their differences must stay.
///
///                           API                   EXPORT
///     binary key            keyBase64             key as "base64:…", and keyBase64
///     text value            text                  value and text
///     document              if it is readable     if it would be accepted in a write
///     version and expires   before the value      after the value
///     empty context         with siblings         never
public enum ItemJsonFormat {
  /// The format of HTTP responses. gRPC has the same test for documents.
  API,
  /// The format of command output, exports and backups.
  EXPORT;

  /// Receives the fields of one JSON object, in order.
  public interface Sink {
    /// Adds a field whose value is a string.
    void string(String name, String value);

    /// Adds a field whose value is already valid JSON.
    void json(String name, String json);

    /// Adds an array with one object for each element.
    <T> void objects(String name, List<T> elements, BiConsumer<Sink, T> fields);
  }

  /// Returns whether a value is shown as a document. Earlier releases stored some documents that
  /// are not valid JSON. These are shown like other bytes, so that the output remains valid.
  public boolean isDocument(Value value) {
    return value.kind() == Value.Kind.DOCUMENT
        && (this == API
            ? JsonSyntax.isReadable(value.bytes())
            : JsonSyntax.fault(value.bytes()) == null);
  }

  /// Writes the partition key, and the sort key unless it is empty.
  public void writeKey(Sink out, Key key) {
    writeBytes(out, "key", key.partitionKey());
    if (!key.sortKey().isEmpty()) {
      writeBytes(out, "sort", key.sortKey());
    }
  }

  /// Writes bytes as the field `name` if they are valid UTF-8, and otherwise as `nameBase64`.
  private void writeBytes(Sink out, String name, Bytes bytes) {
    String text = utf8(bytes);
    if (text != null) {
      out.string(name, text);
      return;
    }
    if (this == EXPORT) {
      out.string(name, "base64:" + base64(bytes));
    }
    out.string(name + "Base64", base64(bytes));
  }

  /// Writes a value as `document`, `text` or `base64`.
  void writeValue(Sink out, Value value) {
    if (isDocument(value)) {
      out.json("document", value.bytes().toUtf8());
      return;
    }
    String text = utf8(value.bytes());
    if (text == null) {
      out.string("base64", base64(value.bytes()));
      return;
    }
    if (this == EXPORT) {
      out.string("value", text);
    }
    out.string("text", text);
  }

  /// Writes a value with its version and its expiration time.
  ///
  /// @param marksNever whether a value that does not expire gets an `expires` field that says so
  public void writeSibling(Sink out, Item.Sibling sibling, boolean marksNever) {
    if (this == EXPORT) {
      writeValue(out, sibling.value());
    }
    out.string("version", sibling.version().token());
    if (sibling.value().expires()) {
      out.string("expires", expires(sibling));
    } else if (marksNever) {
      out.string("expires", ExportedItem.NEVER);
    }
    if (this == API) {
      writeValue(out, sibling.value());
    }
  }

  /// Writes an item's only value or its `siblings`, and the context that a write needs to replace
  /// them.
  ///
  /// @param marksNever see [#writeSibling]
  public void writeItem(Sink out, Item item, boolean marksNever) {
    boolean isSingle = item.siblings().size() == 1;
    if (isSingle) {
      writeSibling(out, item.single(), marksNever);
    } else {
      out.objects(
          "siblings", item.siblings(), (each, sibling) -> writeSibling(each, sibling, marksNever));
    }
    if (!item.context().isEmpty() || (this == API && !isSingle)) {
      out.string("context", Context.of(item).token());
    }
  }

  /// Returns the expiration time of a value that has one, in ISO 8601.
  public static String expires(Item.Sibling sibling) {
    return Instant.ofEpochMilli(sibling.deadlineMillis()).toString();
  }

  /// Decodes bytes, or returns null if they are not valid UTF-8.
  public static @Nullable String utf8(Bytes bytes) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.array(), bytes.offset(), bytes.length()))
          .toString();
    } catch (CharacterCodingException _) {
      return null;
    }
  }

  static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }
}
