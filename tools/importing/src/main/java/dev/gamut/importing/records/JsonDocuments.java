package dev.gamut.importing.records;

import dev.gamut.backup.item.ExportedItem;
import dev.gamut.base.Bytes;
import dev.gamut.model.JsonSyntax;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/// Validates JSON documents and extracts their keys and field names, without building a tree.
public final class JsonDocuments {
  private static final String NO_FIELD = "missing field ";

  private JsonDocuments() {}

  /// What a document's fields say: its keys, or why there are none.
  ///
  /// @param key null when there is trouble
  /// @param sort null when none was asked for
  public record Keyed(@Nullable String key, @Nullable String sort, String error) {
    static Keyed wrong(String error) {
      return new Keyed(null, null, error);
    }

    /// Whether it is a document, and only has no field of that name.
    public boolean isWithoutField() {
      return error.startsWith(NO_FIELD);
    }
  }

  /// Why these bytes are not one JSON value and nothing else; null when they are.
  public static @Nullable String error(Bytes bytes) {
    return JsonSyntax.fault(bytes);
  }

  /// Returns the offset after the first object or array, or -1 if it is malformed or incomplete.
  static int endOfFirstValue(Bytes bytes) {
    try (JsonParser parser = ExportedItem.parser(bytes)) {
      parser.nextToken();
      parser.skipChildren();
      return (int) parser.currentLocation().getByteOffset();
    } catch (JacksonException _) {
      return -1;
    }
  }

  /// The fields of an object that are to be its keys: text, or a number as it is written.
  ///
  /// @param keyField its name, or its path, `user.id`
  public static Keyed keyOf(Bytes line, String keyField, @Nullable String sortField) {
    if (!FileEncodingDetector.isUtf8(line.array(), line.offset(), line.offset() + line.length())) {
      return Keyed.wrong("invalid UTF-8; use --encoding to specify another encoding");
    }
    KeyPaths paths = new KeyPaths();
    KeyPaths.Found key = paths.add(keyField);
    KeyPaths.Found sort = sortField == null ? null : paths.add(sortField);
    try (JsonParser parser = ExportedItem.parser(line)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return Keyed.wrong("not a JSON object");
      }
      paths.read(parser);
      if (parser.nextToken() != null) {
        return Keyed.wrong("unexpected content after the JSON object");
      }
    } catch (JacksonException wrong) {
      return Keyed.wrong("invalid JSON: " + firstLine(wrong));
    }
    String error = error(key, keyField);
    if (error.isEmpty() && "".equals(key.text())) {
      error = "field " + keyField + " is empty";
    }
    if (error.isEmpty() && sort != null) {
      error = error(sort, String.valueOf(sortField));
    }
    return error.isEmpty()
        ? new Keyed(key.text(), sort == null ? null : sort.text(), "")
        : Keyed.wrong(error);
  }

  private static String error(KeyPaths.Found found, String field) {
    if (!found.isThere()) {
      return NO_FIELD + field;
    }
    String text = found.text();
    if (text == null) {
      return "field " + field + " is neither a string nor a number";
    }
    return text.codePoints().anyMatch(each -> Character.getType(each) == Character.SURROGATE)
        ? "field " + field + " contains an unpaired surrogate"
        : "";
  }

  /// The fields of an object that can be keys, in their order: `user.id` for one within another.
  public static List<String> fields(Bytes document) {
    List<String> names = new ArrayList<>();
    try (JsonParser parser = ExportedItem.parser(document)) {
      parser.nextToken();
      addFields(parser, "", names);
      return names;
    } catch (JacksonException _) {
      return names;
    }
  }

  private static void addFields(JsonParser parser, String above, List<String> names) {
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      String name = parser.currentName();
      boolean isExtended = name.startsWith("$") && !above.isEmpty();
      String path = isExtended ? above.substring(0, above.length() - 1) : above + name;
      if (parser.nextToken() == JsonToken.START_OBJECT && !isExtended) {
        addFields(parser, path + ".", names);
      } else {
        names.add(path);
        parser.skipChildren();
      }
    }
  }

  private static String firstLine(JacksonException wrong) {
    String message = wrong.getOriginalMessage();
    String first = message == null ? "" : message.lines().findFirst().orElse("");
    // What follows are settings of the parser, which nobody here can change.
    String cause =
        first.replaceFirst(
            "(: enable `.*| \\((not recognized as|start marker|for \\w+ starting) .*)$", "");
    return cause.isEmpty() ? "unreadable" : cause;
  }

  /// Looks for fields of a document by their paths, `user.id`, in one pass. A field that is itself
  /// named so wins over one within an object, and of two fields of one name the last.
  static final class KeyPaths {
    /// What is known of one path.
    static final class Found {
      private final String path;
      private int depth = Integer.MAX_VALUE;
      private @Nullable String text;

      private Found(String path) {
        this.path = path;
      }

      boolean isThere() {
        return depth < Integer.MAX_VALUE;
      }

      /// Text, or a number as it is written; null for anything else.
      @Nullable String text() {
        return text;
      }
    }

    private final List<Found> wanted = new ArrayList<>();

    Found add(String path) {
      Found found = new Found(path);
      wanted.add(found);
      return found;
    }

    /// Reads the fields of an object, to its end.
    void read(JsonParser parser) {
      read(parser, "", 0);
    }

    private void read(JsonParser parser, String above, int depth) {
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String path = depth == 0 ? parser.currentName() : above + parser.currentName();
        JsonToken value = parser.nextToken();
        List<Found> exact = wanted.stream().filter(each -> each.path.equals(path)).toList();
        if (!exact.isEmpty()) {
          String text = text(parser, value);
          for (Found each : exact) {
            if (depth <= each.depth) {
              each.depth = depth;
              each.text = text;
            }
          }
        } else if (value == JsonToken.START_OBJECT
            && wanted.stream().anyMatch(each -> each.path.startsWith(path + "."))) {
          read(parser, path + ".", depth + 1);
        } else {
          parser.skipChildren();
        }
      }
    }

    private static @Nullable String text(JsonParser parser, JsonToken value) {
      if (value == JsonToken.START_OBJECT) {
        return ExtendedJson.text(parser);
      }
      if (value.isNumeric() || value == JsonToken.VALUE_STRING) {
        return parser.getString();
      }
      parser.skipChildren();
      return null;
    }
  }

  /// Values that `mongoexport` writes as objects, `{"$oid": "64b0…"}`, as the text of a key:
  /// MongoDB Extended JSON v2, canonical and relaxed, and the dates of v1.
  static final class ExtendedJson {
    /// All of one length, so that they sort by time.
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final String UUID_TYPE = "04";

    private ExtendedJson() {}

    /// Reads an object to its end.
    ///
    /// @return null for any other object
    static @Nullable String text(JsonParser parser) {
      Map<String, @Nullable String> fields = new LinkedHashMap<>();
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = parser.currentName();
        JsonToken value = parser.nextToken();
        if (value == JsonToken.START_OBJECT && name.equals("$binary")) {
          fields.put(name, binary(parser));
        } else if (value == JsonToken.START_OBJECT) {
          fields.put(name, text(parser));
        } else if (value.isNumeric() || value == JsonToken.VALUE_STRING) {
          fields.put(name, parser.getString());
        } else {
          parser.skipChildren();
          fields.put(name, null);
        }
      }
      if (fields.size() != 1) {
        return null;
      }
      String name = fields.keySet().iterator().next();
      String value = fields.get(name);
      return switch (name) {
        case "$oid",
            "$numberLong",
            "$numberInt",
            "$numberDouble",
            "$numberDecimal",
            "$uuid",
            "$symbol",
            "$binary" ->
            value;
        case "$date" -> value == null ? null : date(value);
        default -> null;
      };
    }

    /// Milliseconds since 1970, or a time as ISO 8601 has it.
    private static String date(String value) {
      try {
        return TIME.format(
            value.matches("-?\\d{1,18}")
                ? Instant.ofEpochMilli(Long.parseLong(value))
                : OffsetDateTime.parse(value));
      } catch (DateTimeException _) {
        return value;
      }
    }

    /// A UUID as people write it, other bytes in Base64.
    private static @Nullable String binary(JsonParser parser) {
      String base64 = null;
      String type = "";
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = parser.currentName();
        parser.nextToken();
        base64 = name.equals("base64") ? parser.getString() : base64;
        type = name.equals("subType") ? parser.getString() : type;
        parser.skipChildren();
      }
      if (base64 == null || !type.equals(UUID_TYPE)) {
        return base64;
      }
      try {
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(base64));
        return bytes.remaining() == 16
            ? new UUID(bytes.getLong(), bytes.getLong()).toString()
            : base64;
      } catch (IllegalArgumentException _) {
        return base64;
      }
    }
  }
}
