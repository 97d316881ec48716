package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// The figures of a node's status that name keys, such as `slow/put/12/…` and `key/read/12/…`. A
/// slash tells them from all others. The third part is the partition, by which a node decides who
/// may see them, and the fourth the encoded key, in Base64.
final class KeyStatusMetric {
  private KeyStatusMetric() {}

  static boolean isOne(String figure) {
    return figure.indexOf('/') >= 0;
  }

  static String of(String kind, String word, PartitionId partition, Bytes encodedKey) {
    String key = Base64.getUrlEncoder().withoutPadding().encodeToString(encodedKey.toByteArray());
    return kind + "/" + word + "/" + partition.value() + "/" + key;
  }

  /// Null for a figure that names no key.
  static @Nullable PartitionId partition(String figure) {
    String[] parts = figure.split("/", 4);
    try {
      return parts.length < 4 ? null : new PartitionId(Long.parseLong(parts[2]));
    } catch (IllegalArgumentException unused) {
      return null;
    }
  }

  /// @throws IllegalArgumentException for a part that is not Base64
  static Bytes encodedKey(String part) {
    return Bytes.wrap(Base64.getUrlDecoder().decode(part));
  }
}
