package dev.gamut.redis.protocol;

import dev.gamut.base.Bytes;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An answer in the Redis protocol. RESP3 has all of these; RESP2 writes those that it lacks as
/// arrays and strings. Immutable.
@SuppressWarnings("ClassInitializationDeadlock")
public sealed interface Resp {
  Resp OK = new Status("OK");
  Resp NIL = new Nil(false);
  Resp NIL_ARRAY = new Nil(true);

  record Status(String text) implements Resp {}

  /// @param text begins with a word in capitals, by which clients tell errors apart
  record Fault(String text) implements Resp {}

  record Int(long value) implements Resp {}

  record Real(double value) implements Resp {}

  record Bool(boolean value) implements Resp {}

  record Bulk(Bytes bytes) implements Resp {}

  record Nil(boolean isArray) implements Resp {}

  record Aggregate(Shape shape, List<Resp> parts) implements Resp {}

  /// The parts of a map and of pairs alternate. RESP3 has an array for each pair.
  enum Shape {
    ARRAY,
    SET,
    MAP,
    PAIRS,
    /// A map in RESP3, and an array for each pair in RESP2.
    KEYED,
    /// An out-of-band message in RESP3.
    PUSH,
    /// Several replies to one command.
    REPLIES
  }

  /// Estimates the memory that this reply occupies, in bytes.
  default long weight() {
    long weight = 32;
    switch (this) {
      case Bulk(Bytes bytes) -> weight += 32 + bytes.length();
      case Status(String text) -> weight += text.length();
      case Fault(String text) -> weight += text.length();
      case Aggregate(_, List<Resp> parts) -> {
        for (Resp part : parts) {
          weight += part.weight();
        }
      }
      case Int _, Real _, Bool _, Nil _ -> {}
    }
    return weight;
  }

  static Resp of(long value) {
    return new Int(value);
  }

  static Resp of(boolean value) {
    return new Int(value ? 1 : 0);
  }

  static Resp of(@Nullable Bytes bytes) {
    return bytes == null ? NIL : new Bulk(bytes);
  }

  static Resp text(String text) {
    return new Bulk(Bytes.utf8(text));
  }

  static Resp array(Resp... parts) {
    return array(List.of(parts));
  }

  static Resp array(List<Resp> parts) {
    return new Aggregate(Shape.ARRAY, parts);
  }

  static Resp map(List<Resp> parts) {
    return new Aggregate(Shape.MAP, parts);
  }

  static Resp strings(Shape shape, Collection<Bytes> strings) {
    return new Aggregate(shape, strings.stream().map(Resp::of).toList());
  }
}
