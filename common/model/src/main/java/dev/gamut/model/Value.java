package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The value of an item: bytes, a JSON document in UTF-8, or a tombstone, which only replicas see.
/// Immutable.
///
/// Two values are equal if they have the same kind and bytes, regardless of their time to live
/// (TTL).
///
/// @param ttlMillis the TTL, measured from the timestamp of the write. In a stored value, 0 means
///   no expiration; in a value being written, 0 selects the table's default TTL
public record Value(Kind kind, Bytes bytes, long ttlMillis) {
  /// In the code of a kind: the time to live follows.
  private static final int EXPIRES = 0x40;

  /// The TTL of a written value that must not expire, even if the table has a default TTL.
  public static final long FOREVER = -1;

  /// The maximum TTL of a stored value, about 292 million years. Only Redis commands specify more
  /// than [Limits#TTL_MILLIS_MAX]. Adding a timestamp to it cannot overflow.
  public static final long STORED_TTL_MILLIS_MAX = Long.MAX_VALUE - (1L << 49);

  /// The type of a value. The codes are part of the item format.
  public enum Kind {
    BYTES(0),
    DOCUMENT(1),
    TOMBSTONE(255);

    private final int code;

    Kind(int code) {
      this.code = code;
    }
  }

  /// The marker that a delete leaves in tables where concurrent siblings may still arrive.
  public static final Value TOMBSTONE = new Value(Kind.TOMBSTONE, Bytes.EMPTY);

  /// Creates a value without a TTL of its own.
  public Value(Kind kind, Bytes bytes) {
    this(kind, bytes, 0);
  }

  /// Returns a copy of this value that expires the given time after it is written.
  ///
  /// @param ttl 1 ms to 10 years, or [Duration#ZERO] for no expiration regardless of the table's
  ///   default
  /// @throws IllegalArgumentException if `ttl` is out of range
  public Value expiringAfter(Duration ttl) {
    return withTtl(ttl.isZero() ? FOREVER : ttlMillis(ttl));
  }

  /// Returns a copy of this value with the given TTL in milliseconds. A put accepts up to
  /// [#STORED_TTL_MILLIS_MAX], so that any value that was read can be written again.
  public Value withTtl(long millis) {
    return millis == ttlMillis ? this : new Value(kind, bytes, millis);
  }

  /// Validates a TTL and returns it in milliseconds.
  ///
  /// @throws IllegalArgumentException if it is shorter than 1 ms or longer than 10 years
  public static long ttlMillis(Duration ttl) {
    Invariant.requireGiven(ttl, "ttl");
    Invariant.require(
        ttl.compareTo(Duration.ofMillis(1)) >= 0
            && ttl.compareTo(Duration.ofMillis(Limits.TTL_MILLIS_MAX)) <= 0,
        "a TTL of %s is out of range: specify 1 ms to 10 years",
        ttl.toDays() > 0 ? ttl.toDays() + " days" : ttl.toMillis() + " ms");
    return ttl.toMillis();
  }

  /// Returns whether this value has a TTL.
  public boolean expires() {
    return ttlMillis > 0;
  }

  /// Returns whether the TTL exceeds ten years, which releases up to 0.5.0 cannot read.
  public boolean hasLongTtl() {
    return ttlMillis > Limits.TTL_MILLIS_MAX;
  }

  /// Returns whether this value is a tombstone. Reads never return tombstones.
  public boolean isTombstone() {
    return kind == Kind.TOMBSTONE;
  }

  /// Returns a binary value. A value can have at most 1 MiB.
  public static Value bytes(Bytes bytes) {
    return new Value(Kind.BYTES, bytes);
  }

  /// Returns a value that contains the string encoded as UTF-8.
  ///
  /// @throws IllegalArgumentException if the string contains an unpaired surrogate
  public static Value text(String text) {
    return new Value(Kind.BYTES, Bytes.utf8(text));
  }

  /// Returns a JSON document, which is stored exactly as given. Invalid JSON is rejected when the
  /// value is written, not by this method.
  ///
  /// @throws IllegalArgumentException if the string contains an unpaired surrogate
  public static Value document(String json) {
    return new Value(Kind.DOCUMENT, Bytes.utf8(json));
  }

  /// Returns the bytes decoded as UTF-8. For a document, this is its JSON text.
  public String asText() {
    return bytes.toUtf8();
  }

  /// Returns the reason why this value cannot be written, or null if it is valid.
  public @Nullable String fault() {
    String fault = kind == Kind.DOCUMENT ? JsonSyntax.fault(bytes) : null;
    return fault == null ? null : "not a JSON document: " + fault;
  }

  /// Returns whether compare-and-set treats the two values as equal: they have the same bytes, or
  /// are the same JSON regardless of whitespace, field order and escapes, as [JsonEquivalence]
  /// defines. In contrast, [#equals] always compares bytes.
  public boolean isSameAs(Value other) {
    return kind == other.kind
        && (kind == Kind.DOCUMENT
            ? JsonEquivalence.isSame(bytes, other.bytes)
            : bytes.equals(other.bytes));
  }

  public void write(ByteWriter out) {
    if (expires()) {
      out.u8(kind.code | EXPIRES).varint(ttlMillis);
    } else {
      out.u8(kind.code);
    }
    out.bytes(bytes);
  }

  public static Value read(ByteReader in) throws MalformedException {
    return read(in, STORED_TTL_MILLIS_MAX);
  }

  static Value read(ByteReader in, long ttlMillisMax) throws MalformedException {
    int code = in.u8();
    long ttl = 0;
    if (code != Kind.TOMBSTONE.code && (code & EXPIRES) != 0) {
      code -= EXPIRES;
      ttl = in.varint();
      if (ttl < 1 || ttl > ttlMillisMax) {
        throw new MalformedException("invalid TTL: " + ttl + " ms");
      }
    }
    Kind kind =
        switch (code) {
          case 0 -> Kind.BYTES;
          case 1 -> Kind.DOCUMENT;
          case 255 -> Kind.TOMBSTONE;
          default -> throw new MalformedException("unknown kind of value");
        };
    return new Value(kind, in.bytes(), ttl);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Value value && kind == value.kind && bytes.equals(value.bytes);
  }

  @Override
  public int hashCode() {
    return 31 * kind.hashCode() + bytes.hashCode();
  }

  /// Returns a form for display, in which long values are truncated. Use [#asText] for the content.
  @Override
  public String toString() {
    return bytes.toString();
  }
}
