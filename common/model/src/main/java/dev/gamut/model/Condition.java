package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import org.jspecify.annotations.Nullable;

/// The precondition of a conditional write. The write is applied only if the item satisfies it.
public sealed interface Condition {
  /// No condition: the write does not need to read the item.
  record Always() implements Condition {}

  /// Requires that the item does not exist.
  record Absent() implements Condition {}

  /// Requires that the item exists, with any value.
  record Present() implements Condition {}

  /// Requires that the item has the given version.
  record VersionIs(Version version) implements Condition {
    public VersionIs {
      Invariant.requireGiven(version, "version");
    }
  }

  /// Requires that the item has the given value (compare-and-set). Documents are compared with
  /// [Value#isSameAs].
  record ValueIs(Value value) implements Condition {
    public ValueIs {
      Invariant.requireGiven(value, "value");
    }
  }

  /// Replaces exactly the values that the writer has read. In a table with totally ordered writes,
  /// the write is applied only if the item has no other value. In a table with concurrent writes,
  /// any other value remains as a sibling.
  record Seen(Context context) implements Condition {
    public Seen {
      Invariant.requireGiven(context, "context");
    }
  }

  /// Attaches the fencing token of a lock holder. The write is applied only where no greater token
  /// of that lock has been seen. Otherwise it fails with a `fenced` error rather than as an unmet
  /// condition, and no retry can succeed.
  ///
  /// @param lock the name of the lock, see [#fault]
  /// @param token the fencing token, which is positive and increases with each grant of the lock
  /// @param and an additional condition, which must not be another fence
  record Fenced(String lock, long token, Condition and) implements Condition {
    public Fenced {
      Invariant.requireGiven(lock, "lock");
      Invariant.requireGiven(and, "and");
      String fault = fault(lock, token);
      if (fault != null) {
        throw new IllegalArgumentException(fault);
      }
      Invariant.require(
          !(and instanceof Fenced),
          "a condition fenced by '%s' cannot contain another fence",
          lock);
    }

    /// Returns the reason why a lock name or fencing token is invalid, or null if both are valid.
    public static @Nullable String fault(String lock, long token) {
      if (lock.isEmpty() || lock.length() > Limits.LOCK_NAME_LENGTH_MAX) {
        return Text.format(
            "a lock name must have 1 to %d characters, not %d",
            Limits.LOCK_NAME_LENGTH_MAX, lock.length());
      }
      if (lock.codePoints().anyMatch(Fenced::isForbidden)) {
        return "a lock name must not contain control characters";
      }
      return token > 0 ? null : "a fencing token must be positive, not " + token;
    }

    private static boolean isForbidden(int character) {
      return Character.isISOControl(character)
          || Character.getType(character) == Character.SURROGATE;
    }

    /// Parses `LOCK:TOKEN`, such as `backup:17`.
    ///
    /// @throws IllegalArgumentException if the string is invalid; the message gives the expected
    ///   form
    public static Fenced parse(String text, Condition and) {
      int colon = text.lastIndexOf(':');
      long token = tokenBehind(colon, text);
      if (colon < 1 || token < 0) {
        throw new IllegalArgumentException(
            Text.format(
                "'%s' is not a valid fence: expected a lock name, a colon and the holder's"
                    + " fencing token, as in backup:17",
                text));
      }
      return new Fenced(text.substring(0, colon), token, and);
    }

    private static long tokenBehind(int colon, String text) {
      try {
        return Long.parseLong(text, colon + 1, text.length(), 10);
      } catch (NumberFormatException unused) {
        return -1;
      }
    }
  }

  /// Returns the condition on the item itself, without any fence.
  default Condition ofItem() {
    return this instanceof Fenced fenced ? fenced.and() : this;
  }

  default void write(ByteWriter out) {
    switch (this) {
      case Always() -> out.u8(0);
      case Absent() -> out.u8(1);
      case Present() -> out.u8(2);
      case VersionIs(Version version) -> version.write(out.u8(3));
      case ValueIs(Value value) ->
          value.withTtl(Math.min(value.ttlMillis(), Limits.TTL_MILLIS_MAX)).write(out.u8(4));
      case Seen(Context context) -> context.write(out.u8(5));
      case Fenced(String lock, long token, Condition and) ->
          and.write(out.u8(6).text(lock).varint(token));
    }
  }

  static Condition read(ByteReader in) throws MalformedException {
    int code = in.u8();
    return code == 6 ? readFenced(in) : read(code, in);
  }

  private static Condition readFenced(ByteReader in) throws MalformedException {
    String lock = in.text();
    long token = in.varint();
    String fault = Fenced.fault(lock, token);
    if (fault != null) {
      throw new MalformedException(fault);
    }
    return new Fenced(lock, token, read(in.u8(), in));
  }

  private static Condition read(int code, ByteReader in) throws MalformedException {
    return switch (code) {
      case 0 -> new Always();
      case 1 -> new Absent();
      case 2 -> new Present();
      case 3 -> new VersionIs(Version.read(in));
      case 4 -> new ValueIs(Value.read(in, Limits.TTL_MILLIS_MAX));
      case 5 -> new Seen(Context.read(in));
      default -> throw new MalformedException("unknown condition");
    };
  }
}
