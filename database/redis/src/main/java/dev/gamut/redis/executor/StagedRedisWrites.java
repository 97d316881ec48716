package dev.gamut.redis.executor;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import dev.gamut.redis.data.ItemWrite;
import dev.gamut.redis.data.RedisInternalKeys;

/// The encoding of a staged commit's writes, and a reader that holds one chunk at a time. The node
/// that finishes a commit may have less memory than the one that has accepted it.
final class StagedRedisWrites {
  static final int FORMAT = 1;

  /// The format of a marker whose commit has locked its keys.
  static final int FORMAT_WITH_LOCKS = 2;

  /// No valid write is longer.
  private static final int WRITE_BYTES_MAX = 2 * Limits.VALUE_SIZE_MAX;

  private final ExecutorTableAccess access;
  private final int chunks;
  private int nextChunk;
  private Bytes unread;

  StagedRedisWrites(ExecutorTableAccess access, int chunks) throws MalformedException {
    this.access = access;
    this.chunks = chunks;
    this.unread = versioned(readChunk()).rest();
  }

  static Key chunk(int number) {
    return RedisInternalKeys.of(RedisInternalKeys.STAGED + RedisInternalKeys.hex(number));
  }

  static ByteReader versioned(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    int format = in.u8();
    if (format != FORMAT && format != FORMAT_WITH_LOCKS) {
      throw new MalformedException("unsupported format of a large commit");
    }
    return in;
  }

  private Bytes readChunk() throws MalformedException {
    Bytes chunk = access.readValue(chunk(nextChunk));
    if (chunk == null) {
      throw new MalformedException("chunk " + nextChunk + " of a large commit is missing");
    }
    nextChunk++;
    return chunk;
  }

  boolean hasNext() {
    return !unread.isEmpty() || nextChunk < chunks;
  }

  ItemWrite next() throws MalformedException {
    while (true) {
      ByteReader in = new ByteReader(unread);
      try {
        ItemWrite write = read(in);
        unread = in.rest();
        return write;
      } catch (MalformedException e) {
        if (nextChunk >= chunks || unread.length() > WRITE_BYTES_MAX) {
          throw e;
        }
        // The write continues in the next chunk.
        unread = Bytes.concat(unread, readChunk());
      }
    }
  }

  static void write(ItemWrite write, ByteWriter out) {
    out.bytes(write.key().partitionKey())
        .bytes(write.key().sortKey())
        .varint(write.expiresAtMillis());
    out.optional(write.value(), value -> value.write(out));
  }

  private static ItemWrite read(ByteReader in) throws MalformedException {
    Key key = new Key(in.bytes().copy(), in.bytes().copy());
    long expiresAtMillis = in.varint();
    Value value = in.bool() ? Value.read(in) : null;
    return new ItemWrite(
        key,
        value == null
            ? null
            : new Value(
                value.kind(),
                value.bytes().copy(),
                value.expires() ? value.ttlMillis() : Value.FOREVER),
        expiresAtMillis);
  }
}
