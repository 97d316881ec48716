package dev.gamut.redis.data;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;

/// Names the key of a large collection, so that its elements can be deleted once that key has
/// expired or has another value.
///
/// @param origin of the partition in which an executor wrote the entry
/// @param writtenMillis when it did, on the time scale of version stamps
public record CollectionRegistryEntry(Bytes key, long origin, long writtenMillis) {
  private static final int FORMAT = 1;
  private static final long COMMIT_MILLIS_MAX = 15_000;

  /// Returns the put of this entry.
  public ItemWrite toWrite(long collection) {
    return ItemWrite.put(RedisInternalKeys.registryOf(collection), encode());
  }

  Bytes encode() {
    return new ByteWriter().u8(FORMAT).i64(origin).i64(writtenMillis).bytes(key).take();
  }

  /// Decodes an entry.
  public static CollectionRegistryEntry read(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    if (in.u8() != FORMAT) {
      throw new MalformedException("unsupported format of a registry entry");
    }
    long origin = in.i64();
    long millis = in.i64();
    return new CollectionRegistryEntry(in.bytes(), origin, millis);
  }

  /// Returns whether the item with this version is a copy, made by an import for example.
  public boolean isCopy(Version version) {
    return version.dot().origin() != origin
        || version.time().millis() - writtenMillis > COMMIT_MILLIS_MAX;
  }
}
