package dev.gamut.redis.data;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.model.Value;
import dev.gamut.redis.protocol.RedisError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/// The document that the key of a large collection holds. A Redis client cannot write one, because
/// its strings are never stored as JSON objects.
///
///     {"@redis":{"format":1,"type":"list","id":"9f…","count":5000,"next":5162}}
///
/// `type` is `hash`, `set`, `zset`, `list` or `stream`, and `id` is a random 64-bit number. A
/// stream adds `last`, `added` and `deleted` and, from cluster version 1, `revision`, which is 0 if
/// absent.
///
/// @param next see [CollectionElements#takeNumber]
/// @param counters null unless it is a stream
/// @param revision counts the commits that have changed a stream for `WATCH`, so that its
///   [RedisItemFormat#streamDigest] never recurs; 0 for other types
record CollectionHeader(
    String type,
    long id,
    long count,
    long next,
    StreamValue.@Nullable Counters counters,
    long revision) {
  private static final Bytes START = Bytes.utf8("\"@redis\"");
  private static final int START_OFFSET_MAX = 16;
  private static final List<String> TYPES = List.of("hash", "set", "zset", "list", "stream");

  static CollectionHeader of(RedisValue value, CollectionElements elements) {
    return new CollectionHeader(
        value.type(),
        elements.id(),
        value.size(),
        elements.nextNumber(),
        value instanceof StreamValue stream ? stream.counters() : null,
        value instanceof StreamValue stream ? stream.revision() : 0);
  }

  CollectionHeader revised() {
    return new CollectionHeader(type, id, count, next, counters, revision + 1);
  }

  RedisValue open(RedisKeyspace keys, Bytes key) {
    CollectionElements elements = new CollectionElements(keys, id, key, next);
    return switch (type) {
      case "hash" -> new RedisValue.Hash(new StoredDictionary(elements, count));
      case "set" -> new RedisValue.Members(new StoredDictionary(elements, count));
      case "zset" -> new StoredSortedSet(elements, count);
      case "list" -> new StoredList(elements, count);
      default -> new StreamValue(elements, count, requireNonNull(counters), revision);
    };
  }

  Value write() {
    String ofStream =
        counters == null
            ? ""
            : ",\"last\":\""
                + counters.last()
                + "\",\"added\":"
                + counters.added()
                + ",\"deleted\":\""
                + counters.maxDeleted()
                + "\"";
    return Value.document(
        "{\"@redis\":{\"format\":1,\"type\":\""
            + type
            + "\",\"id\":\""
            + RedisInternalKeys.hex(id)
            + "\",\"count\":"
            + count
            + ",\"next\":"
            + next
            + ofStream
            + (revision == 0 ? "" : ",\"revision\":" + revision)
            + "}}");
  }

  /// Returns null for an item that is not a header.
  static @Nullable CollectionHeader read(Value stored) {
    Bytes bytes = stored.bytes();
    if (stored.kind() != Value.Kind.DOCUMENT || !hasStart(bytes)) {
      return null;
    }
    try (JsonParser in =
        RedisItemFormat.JSON.createParser(
            ObjectReadContext.empty(), bytes.array(), bytes.offset(), bytes.length())) {
      if (in.nextToken() != JsonToken.START_OBJECT
          || !"@redis".equals(in.nextName())
          || in.nextToken() != JsonToken.START_OBJECT) {
        return null;
      }
      Map<String, String> fields = new HashMap<>();
      for (String name = in.nextName(); name != null; name = in.nextName()) {
        in.nextToken();
        fields.put(name, in.getString());
      }
      return of(name -> fields.getOrDefault(name, ""));
    } catch (JacksonException | IllegalArgumentException | RedisError _) {
      return null;
    }
  }

  private static boolean hasStart(Bytes json) {
    for (int i = 1; i < Math.min(START_OFFSET_MAX, json.length()); i++) {
      if (json.get(i) == '"') {
        return json.startsWith(START, i);
      }
    }
    return false;
  }

  private static @Nullable CollectionHeader of(UnaryOperator<String> field) {
    String type = field.apply("type");
    if (!field.apply("format").equals("1") || !TYPES.contains(type)) {
      return null;
    }
    String revision = field.apply("revision");
    return new CollectionHeader(
        type,
        Long.parseUnsignedLong(field.apply("id"), 16),
        Long.parseLong(field.apply("count")),
        Long.parseLong(field.apply("next")),
        type.equals("stream")
            ? new StreamValue.Counters(
                StreamId.parse(field.apply("last"), 0),
                Long.parseLong(field.apply("added")),
                StreamId.parse(field.apply("deleted"), 0))
            : null,
        revision.isEmpty() ? 0 : Long.parseLong(revision));
  }
}
