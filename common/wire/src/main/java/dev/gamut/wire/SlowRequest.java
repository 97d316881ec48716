package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// One of the slowest requests that a node has answered lately. Its status has a figure for each,
/// `slow/put/12/…`, with the microseconds that it took. Only those who may read the table see them.
///
/// @param encodedKey the key that was read or written; where a scan or query began
public record SlowRequest(OperationKind kind, PartitionId partition, Bytes encodedKey) {
  static final String KIND = "slow";

  public String figure() {
    return KeyStatusMetric.of(KIND, word(), partition, encodedKey);
  }

  String word() {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /// What a figure stands for; null for any other, and for those of a later release.
  public static @Nullable SlowRequest of(String figure) {
    String[] parts = figure.split("/", -1);
    if (!parts[0].equals(KIND) || parts.length != 4) {
      return null;
    }
    try {
      return new SlowRequest(
          OperationKind.valueOf(parts[1].toUpperCase(Locale.ROOT)),
          new PartitionId(Long.parseLong(parts[2])),
          KeyStatusMetric.encodedKey(parts[3]));
    } catch (IllegalArgumentException unused) {
      return null;
    }
  }
}
