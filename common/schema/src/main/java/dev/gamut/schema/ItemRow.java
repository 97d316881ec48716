package dev.gamut.schema;

import dev.gamut.base.Bytes;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Key;
import dev.gamut.model.Value;
import dev.gamut.schema.JsonValue.FieldName;
import dev.gamut.schema.JsonValue.JsonObject;
import dev.gamut.schema.JsonValue.JsonString;
import dev.gamut.schema.JsonValue.Literal;
import dev.gamut.schema.JsonValue.Member;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// One value of an item as a table row.
///
/// @param added the columns that describe the key and the encoding
/// @param content the document, or a string for any other value
public record ItemRow(JsonObject added, JsonValue content) {
  /// The columns that Gamut adds, in their order. They take precedence over fields of these names.
  public static final List<String> ADDED =
      List.of("_key", "_sort", "_key_is_base64", "_sort_is_base64", "_value_is_base64");

  /// The deepest document that any release has accepted.
  private static final int DEPTH_MAX = 100;

  public static ItemRow of(Key key, Value value) {
    List<Member> added = new ArrayList<>();
    added.add(new Member("_key", text(key.partitionKey(), "_key_is_base64", added)));
    if (!key.sortKey().isEmpty()) {
      added.add(new Member("_sort", text(key.sortKey(), "_sort_is_base64", added)));
    }
    boolean isDocument =
        value.kind() == Value.Kind.DOCUMENT && JsonSyntax.fault(value.bytes(), DEPTH_MAX) == null;
    JsonValue content =
        isDocument
            ? JsonValue.parse(value.bytes())
            : text(value.bytes(), "_value_is_base64", added);
    return new ItemRow(new JsonObject(added), content);
  }

  /// Returns bytes as text or, if they are not UTF-8, in Base64 and sets the flag column.
  private static JsonString text(Bytes bytes, String flag, List<Member> added) {
    byte[] array = bytes.toByteArray();
    try {
      return new JsonString(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(array)).toString());
    } catch (CharacterCodingException e) {
      added.add(new Member(flag, Literal.TRUE));
      return new JsonString(Base64.getEncoder().encodeToString(array));
    }
  }

  /// Returns the values of all columns.
  public JsonObject fields() {
    List<Member> members = new ArrayList<>();
    added
        .members()
        .forEach(each -> members.add(new Member(addedName(each.name().text()), each.value())));
    if (content instanceof JsonObject(List<Member> fields)) {
      members.addAll(fields);
    } else {
      members.add(new Member("value", content));
    }
    return new JsonObject(members);
  }

  /// Returns the name of an added column, which no field of a document has.
  public static FieldName addedName(String column) {
    return new FieldName(column, -1);
  }

  public static boolean isAdded(FieldName name) {
    return name.repeats() < 0;
  }
}
