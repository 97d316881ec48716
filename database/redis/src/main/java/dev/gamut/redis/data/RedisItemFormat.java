package dev.gamut.redis.data;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.model.Change;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Item;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import dev.gamut.redis.protocol.RedisError;
import dev.gamut.redis.protocol.RedisNumbers;
import dev.gamut.wire.RedisItems;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/// How the values of Redis clients are stored. A small collection is a document with one field:
///
///     {"@hash":{"name":"Ann"}}   {"@set":["a"]}   {"@zset":{"a":1.5,"b":"inf"}}   {"@list":["a"]}
///
/// A string in it that is not UTF-8, or starts with `base64:`, is `base64:` followed by its bytes
/// in that encoding. A large collection has a [CollectionHeader]. Every other item is a string.
public final class RedisItemFormat {
  private static final String LIST = "@list";
  private static final String HASH = "@hash";
  private static final String SET = "@set";
  private static final String SORTED_SET = "@zset";
  private static final String BINARY = "base64:";
  private static final int ELEMENT_OVERHEAD = 100;

  static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNameLength(Limits.VALUE_SIZE_MAX).build())
          .build();

  private RedisItemFormat() {}

  /// Returns the type of an item, as `TYPE` reports it.
  public static String typeOf(Value stored) {
    CollectionHeader header = CollectionHeader.read(stored);
    return header == null ? readInline(stored).type() : header.type();
  }

  /// Returns the ID of the large collection whose header an item is, or null.
  public static @Nullable Long collectionOf(Value stored) {
    CollectionHeader header = CollectionHeader.read(stored);
    return header == null ? null : header.id();
  }

  /// Returns a digest of a stream's state without its consumer groups; empty for any other item.
  public static Bytes streamDigest(Item.@Nullable Sibling item) {
    CollectionHeader header = item == null ? null : CollectionHeader.read(item.value());
    if (item == null || header == null || header.counters() == null) {
      return Bytes.EMPTY;
    }
    return RedisItems.streamDigest(item);
  }

  /// Returns the bytes of the item that stores a value, without the elements of a large collection.
  public static int sizeOf(RedisValue value) {
    return write(value).bytes().length();
  }

  /// Returns about the memory of a decoded value, without the elements of a large collection.
  static long memoryOf(RedisValue value) {
    boolean isDocument = !(value instanceof RedisValue.Scalar) && value.elements() == null;
    return value.inlineBytes() + (isDocument ? ELEMENT_OVERHEAD * value.size() : 0);
  }

  static RedisValue read(Value stored, RedisKeyspace keys, Bytes key) {
    CollectionHeader header = CollectionHeader.read(stored);
    if (header != null) {
      return header.open(keys, key);
    }
    RedisValue value = readInline(stored);
    if (!(value instanceof RedisValue.Scalar)) {
      keys.charge(memoryOf(value));
    }
    return value;
  }

  private static RedisValue readInline(Value stored) {
    Bytes bytes = stored.bytes();
    if (stored.kind() != Value.Kind.DOCUMENT || RedisNumbers.integerOrNull(bytes) != null) {
      return new RedisValue.Scalar(stored);
    }
    try (JsonParser in =
        JSON.createParser(
            ObjectReadContext.empty(), bytes.array(), bytes.offset(), bytes.length())) {
      RedisValue found = in.nextToken() == JsonToken.START_OBJECT ? collection(in) : null;
      boolean isAll = found != null && in.nextToken() == JsonToken.END_OBJECT;
      return found != null && isAll ? found : new RedisValue.Scalar(stored);
    } catch (JacksonException | IllegalArgumentException | RedisError _) {
      return new RedisValue.Scalar(stored);
    }
  }

  private static @Nullable RedisValue collection(JsonParser in) {
    String type = in.nextName();
    JsonToken first = in.nextToken();
    if ((SET.equals(type) || LIST.equals(type)) && first == JsonToken.START_ARRAY) {
      List<Bytes> members = new ArrayList<>();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        members.add(scalar(in));
      }
      return SET.equals(type) ? RedisValue.Members.of(members) : ListValue.of(members);
    }
    if (first != JsonToken.START_OBJECT) {
      return null;
    }
    if (SORTED_SET.equals(type)) {
      SortedSetValue set = new InlineSortedSet();
      readFields(in, member -> set.put(new ScoredMember(member, score(in))));
      return set;
    }
    if (!HASH.equals(type)) {
      return null;
    }
    RedisDictionary fields = new InlineDictionary();
    readFields(in, field -> fields.put(field, scalar(in)));
    return new RedisValue.Hash(fields);
  }

  /// Calls `reader` with each name, while the parser is at its value.
  private static void readFields(JsonParser in, Consumer<Bytes> reader) {
    for (String name = in.nextName(); name != null; name = in.nextName()) {
      in.nextToken();
      reader.accept(bytes(name));
    }
  }

  private static double score(JsonParser in) {
    return in.currentToken().isNumeric() ? in.getDoubleValue() : RedisNumbers.real(scalar(in), "");
  }

  private static Bytes scalar(JsonParser in) {
    Invariant.require(in.currentToken().isScalarValue(), "a nested value%s", "");
    return bytes(in.getString());
  }

  private static Bytes bytes(String text) {
    return text.startsWith(BINARY)
        ? Bytes.wrap(Base64.getDecoder().decode(text.substring(BINARY.length())))
        : Bytes.utf8(text);
  }

  static Value write(RedisValue value) {
    CollectionElements elements = value.elements();
    if (elements != null) {
      return CollectionHeader.of(value, elements).write();
    }
    return value instanceof RedisValue.Scalar(Value stored)
        ? stored
        : Value.document("{\"@" + value.type() + "\":" + elements(value) + "}");
  }

  /// The same as a change of the item, which leaves its end exactly where it is. A put says a time
  /// to live instead, which counts from a moment later. Null where there is no such change.
  ///
  /// @param type of what is stored
  static @Nullable DocumentChange change(Value stored, String type, RedisValue value) {
    if (value.elements() != null
        || CollectionHeader.read(stored) != null
        || !type.equals(value.type())
        || stored.kind() != Value.Kind.DOCUMENT) {
      return null;
    }
    if (!(value instanceof RedisValue.Scalar(Value after))) {
      return Change.none().setJson("@" + type, elements(value));
    }
    Long from = RedisNumbers.integerOrNull(stored.bytes());
    Long to = RedisNumbers.integerOrNull(after.bytes());
    return from == null || to == null
        ? null
        : Change.add(BigDecimal.valueOf(to).subtract(BigDecimal.valueOf(from)));
  }

  private static String elements(RedisValue value) {
    boolean isList = value instanceof RedisValue.Members || value instanceof ListValue;
    StringJoiner json = isList ? new StringJoiner(",", "[", "]") : new StringJoiner(",", "{", "}");
    switch (value) {
      case RedisValue.Members(RedisDictionary members) ->
          members.fields().forEach(each -> json.add(quoted(each)));
      case ListValue list -> list.range(0, list.size()).forEach(each -> json.add(quoted(each)));
      case RedisValue.Hash(RedisDictionary fields) ->
          fields
              .entries()
              .forEach(each -> json.add(quoted(each.getKey()) + ":" + quoted(each.getValue())));
      case SortedSetValue set ->
          set.all().forEach(each -> json.add(quoted(each.member()) + ":" + json(each.score())));
      case RedisValue.Scalar _, StreamValue _ ->
          throw Invariant.unreachable("not a small collection");
    }
    return json.toString();
  }

  private static String json(double score) {
    if (Double.isInfinite(score)) {
      return JsonSyntax.quoted(RedisNumbers.text(score));
    }
    return score == (long) score ? Long.toString((long) score) : Double.toString(score);
  }

  private static String quoted(Bytes bytes) {
    String text = new String(bytes.array(), bytes.offset(), bytes.length(), StandardCharsets.UTF_8);
    // What is no UTF-8 has become the replacement character.
    boolean isText = text.indexOf(0xfffd) < 0 && !text.startsWith(BINARY);
    return JsonSyntax.quoted(
        isText ? text : BINARY + Base64.getEncoder().encodeToString(bytes.toByteArray()));
  }
}
