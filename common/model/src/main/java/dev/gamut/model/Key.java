package dev.gamut.model;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.MalformedException;

/// The key of an item: a partition key and an optional sort key, which is empty if absent. Items
/// with the same partition key are stored together, ordered by sort key. Immutable.
///
/// ```java
/// Key cart = Key.of("alice");
/// Key order = Key.of("alice", "2026-12-20");
/// ```
///
/// The *encoded key*, which method names call its *place*, determines the order of items in a table
/// and in the store:
///
///     range:                escaped partition key · 00 01 · sort key
///     hash:   token u64 BE · escaped partition key · 00 01 · sort key
///
/// Escaping replaces 00 with 00 FF, so that encoded keys sort in the same order as the key pairs.
public record Key(Bytes partitionKey, Bytes sortKey) {
  private static final int TOKEN_SIZE = 8;

  /// The maximum number of bytes that encoding adds to a key that contains no zero bytes.
  public static final int PLACE_OVERHEAD = TOKEN_SIZE + 2;

  /// Returns a key with the given partition key, encoded as UTF-8, and no sort key.
  ///
  /// @throws IllegalArgumentException if the string contains an unpaired surrogate
  public static Key of(String partitionKey) {
    return new Key(Bytes.utf8(partitionKey), Bytes.EMPTY);
  }

  /// Returns a key with the given partition key and sort key, both encoded as UTF-8.
  ///
  /// @throws IllegalArgumentException if a string contains an unpaired surrogate
  public static Key of(String partitionKey, String sortKey) {
    return new Key(Bytes.utf8(partitionKey), Bytes.utf8(sortKey));
  }

  /// Returns a key with the given binary partition key and no sort key.
  public static Key of(Bytes partitionKey) {
    return new Key(partitionKey, Bytes.EMPTY);
  }

  /// Returns a key whose partition key is an integer, date, instant, UUID or tuple, encoded as
  /// [KeyEncoding] describes. Strings and bytes are used unchanged.
  ///
  /// @throws IllegalArgumentException if the value cannot be encoded
  public static Key typed(Object partitionKey) {
    return typed(partitionKey, Bytes.EMPTY);
  }

  /// Returns a key with the given partition key and sort key. See [#typed(Object)].
  public static Key typed(Object partitionKey, Object sortKey) {
    return new Key(
        KeyEncoding.bytes(Invariant.requireGiven(partitionKey, "partitionKey")),
        KeyEncoding.bytes(Invariant.requireGiven(sortKey, "sortKey")));
  }

  /// Returns the combined size of the partition key and the sort key in bytes. The limit is 4,096.
  public int size() {
    return partitionKey.length() + sortKey.length();
  }

  /// Returns the encoded form of this key in a table with the given partitioning scheme.
  public Bytes encodedKey(PartitionBy order) {
    ByteWriter out = new ByteWriter(partitionKey.length() + sortKey.length() + TOKEN_SIZE + 4);
    if (order == PartitionBy.HASH) {
      bigEndian(out, Token.of(partitionKey));
    }
    escape(partitionKey, out);
    return out.u8(0).u8(1).raw(sortKey).take();
  }

  /// Returns the lowest encoded key that a partition key greater than or equal to the prefix can
  /// have in a range-partitioned table.
  public static Bytes encodedPrefix(Bytes partitionKeyPrefix) {
    ByteWriter out = new ByteWriter(partitionKeyPrefix.length() + 4);
    escape(partitionKeyPrefix, out);
    return out.take();
  }

  /// Returns whether an encoded key of a hash-partitioned table has a partition key that starts
  /// with a prefix. The key is not decoded, because a scan calls this method for every item.
  ///
  /// @param escapedPrefix the prefix as returned by [#encodedPrefix]
  public static boolean hasPartitionKeyPrefix(Bytes escapedPrefix, Bytes encodedKey) {
    return encodedKey.startsWith(escapedPrefix, TOKEN_SIZE);
  }

  /// Returns the lower bound, as an encoded key, of a partition that starts at the given token.
  public static Bytes encodedToken(long token) {
    ByteWriter out = new ByteWriter(TOKEN_SIZE);
    bigEndian(out, token);
    return out.take();
  }

  /// Decodes an encoded key.
  ///
  /// @throws MalformedException if [#encodedKey] cannot have produced it, including if its token is
  ///   wrong
  public static Key fromEncodedKey(PartitionBy order, Bytes encodedKey) throws MalformedException {
    int start = order == PartitionBy.HASH ? TOKEN_SIZE : 0;
    if (encodedKey.length() < start + 2) {
      throw new MalformedException("an encoded key is too short: " + encodedKey.length());
    }
    int end = endOfPartitionKey(encodedKey, start);
    Bytes partitionKey = unescape(encodedKey.slice(start, end));
    if (order == PartitionBy.HASH && token(encodedKey) != Token.of(partitionKey)) {
      throw new MalformedException("the token of an encoded key does not match its partition key");
    }
    return new Key(partitionKey, encodedKey.slice(end + 2, encodedKey.length()));
  }

  /// Delegates to [#encodedKey].
  ///
  /// @deprecated use [#encodedKey]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public Bytes place(PartitionBy order) {
    return encodedKey(order);
  }

  /// Delegates to [#encodedPrefix].
  ///
  /// @deprecated use [#encodedPrefix]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public static Bytes placePrefix(Bytes partitionKeyPrefix) {
    return encodedPrefix(partitionKeyPrefix);
  }

  /// Delegates to [#hasPartitionKeyPrefix].
  ///
  /// @deprecated use [#hasPartitionKeyPrefix]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public static boolean isAtHashPlace(Bytes escapedPrefix, Bytes encodedKey) {
    return hasPartitionKeyPrefix(escapedPrefix, encodedKey);
  }

  /// Delegates to [#encodedToken].
  ///
  /// @deprecated use [#encodedToken]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public static Bytes placeOfToken(long token) {
    return encodedToken(token);
  }

  /// Delegates to [#fromEncodedKey].
  ///
  /// @deprecated use [#fromEncodedKey]
  @Deprecated
  @SuppressWarnings("InlineMeSuggester")
  public static Key atPlace(PartitionBy order, Bytes encodedKey) throws MalformedException {
    return fromEncodedKey(order, encodedKey);
  }

  private static int endOfPartitionKey(Bytes encodedKey, int start) throws MalformedException {
    for (int i = start; i + 1 < encodedKey.length(); i++) {
      if (encodedKey.get(i) == 0) {
        if (encodedKey.get(i + 1) == 1) {
          return i;
        }
        if (encodedKey.get(i + 1) != (byte) 0xff) {
          throw new MalformedException("an encoded key contains an invalid escape sequence");
        }
        i++;
      }
    }
    throw new MalformedException("an encoded key has an unterminated partition key");
  }

  private static void escape(Bytes key, ByteWriter out) {
    for (int i = 0; i < key.length(); i++) {
      byte b = key.get(i);
      out.u8(b);
      if (b == 0) {
        out.u8(0xff);
      }
    }
  }

  private static Bytes unescape(Bytes escaped) {
    boolean plain = true;
    for (int i = 0; plain && i < escaped.length(); i++) {
      plain = escaped.get(i) != 0;
    }
    if (plain) {
      return escaped;
    }
    ByteWriter out = new ByteWriter(escaped.length());
    for (int i = 0; i < escaped.length(); i++) {
      out.u8(escaped.get(i));
      if (escaped.get(i) == 0) {
        i++;
      }
    }
    return out.take();
  }

  private static long token(Bytes encodedKey) {
    long token = 0;
    for (int i = 0; i < TOKEN_SIZE; i++) {
      token = token << 8 | (encodedKey.get(i) & 0xff);
    }
    return token;
  }

  private static void bigEndian(ByteWriter out, long value) {
    out.i64(Long.reverseBytes(value));
  }

  /// Returns a form for display. Long keys are truncated, tuples are shown as `(a, b)`, and other
  /// keys that are not printable text are shown in hexadecimal.
  @Override
  public String toString() {
    String partition = KeyEncoding.display(partitionKey);
    return sortKey.isEmpty() ? partition : partition + "/" + KeyEncoding.display(sortKey);
  }
}
