package dev.gamut.replication.leaderless.merkle;

import dev.gamut.base.Bytes;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Token;
import dev.gamut.model.WriteName;
import java.util.List;

/// Computes the item hashes by which replicas are compared. They cover each value with its key, dot
/// and timestamp. Tombstones, contexts and values with a TTL are excluded, because replicas remove
/// them at different times.
public final class ItemHashes {
  private static final long P1 = 0x9E3779B185EBCA87L;
  private static final long P2 = 0xC2B2AE3D27D4EB4FL;

  private ItemHashes() {}

  static long of(Bytes encodedKey) {
    return end(Token.of(encodedKey));
  }

  /// Returns the hash of an item's values; 0 if it has none.
  public static long of(Bytes encodedKey, Item item) {
    return item.siblings().isEmpty() ? 0 : of(Token.of(encodedKey), item);
  }

  /// @param at the hash of the item's encoded key
  static long of(long at, Item item) {
    long hash = 0;
    List<Item.Sibling> siblings = item.siblings();
    for (int i = 0; i < siblings.size(); i++) {
      Item.Sibling sibling = siblings.get(i);
      hash ^= isCompared(sibling) ? of(at, sibling) : 0;
    }
    return hash;
  }

  /// Returns whether a sibling is included in hashes. Tombstones and values with a TTL are not,
  /// because each replica removes them at a different time.
  static boolean isCompared(Item.Sibling sibling) {
    return !sibling.value().isTombstone() && !sibling.value().expires();
  }

  /// @param at the hash of the item's encoded key
  static long of(long at, Item.Sibling sibling) {
    Version version = sibling.version();
    WriteName name = sibling.name();
    long hash = mix(at, version.time().value());
    hash = mix(mix(hash, version.dot().origin()), version.dot().sequence());
    hash = mix(mix(hash, name.client()), name.sequence());
    hash = mix(hash, sibling.value().kind().ordinal());
    return end(mix(hash, Token.of(sibling.value().bytes())));
  }

  static long mix(long hash, long with) {
    return Long.rotateLeft((hash ^ with * P2) * P1, 29);
  }

  static long end(long hash) {
    long mixed = (hash ^ hash >>> 33) * P2;
    mixed = (mixed ^ mixed >>> 29) * P1;
    return mixed ^ mixed >>> 32;
  }
}
