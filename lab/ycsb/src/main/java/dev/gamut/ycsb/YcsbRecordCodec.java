package dev.gamut.ycsb;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/// Converts between YCSB records and JSON documents with a string for each field. Each byte is one
/// character (ISO 8859-1), so any value can be stored.
final class YcsbRecordCodec {
  private static final JsonFactory JSON = new JsonFactory();

  private YcsbRecordCodec() {}

  /// Returns a field's value. YCSB passes the same iterators again when it retries an insert.
  static String text(ByteIterator field) {
    field.reset();
    return new String(field.toArray(), StandardCharsets.ISO_8859_1);
  }

  static Value encode(Map<String, ByteIterator> record) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(128 * record.size());
    try (JsonGenerator json = JSON.createGenerator(ObjectWriteContext.empty(), bytes)) {
      json.writeStartObject();
      record.forEach((name, field) -> json.writeStringProperty(name, text(field)));
      json.writeEndObject();
    }
    return new Value(Value.Kind.DOCUMENT, Bytes.wrap(bytes.toByteArray()));
  }

  /// Adds the fields of a document to a record.
  ///
  /// @param names the fields to add, or null for all
  static void decode(
      Value document, @Nullable Set<String> names, Map<String, ByteIterator> record) {
    byte[] bytes = document.bytes().toByteArray();
    try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), bytes)) {
      json.nextToken();
      for (String name = json.nextName(); name != null; name = json.nextName()) {
        json.nextToken();
        if (names == null || names.contains(name)) {
          byte[] field = json.getString().getBytes(StandardCharsets.ISO_8859_1);
          record.put(name, new ByteArrayByteIterator(field));
        }
      }
    }
  }
}
