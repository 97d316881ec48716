package dev.gamut.model.internal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.util.List;

/// Stores the value of a put once if a large item has several of its attempts, so that the item
/// still fits into a frame. Internal.
///
/// Only markers prove that all nodes read this format, so such an item retains a [Marker.Attempt].
public final class RetriedPutValueSharing {
  private RetriedPutValueSharing() {}

  /// Returns the markers that an item needs for this format; none unless it exceeds the size limit.
  public static List<Marker> markers(Item item) {
    if (item.sizeBytes() <= Item.SIBLING_BYTES_MAX) {
      return List.of();
    }
    return item.live().stream()
        .filter(each -> reference(each, item.siblings()) > 0)
        .<Marker>map(Marker.Attempt::of)
        .toList();
  }

  /// Returns whether a marker must not be collected.
  static boolean needs(Item item, Marker.Attempt marker) {
    return item.sizeBytes() > Item.SIBLING_BYTES_MAX
        && item.live().stream().filter(marker::matches).count() > 1;
  }

  /// Returns the position, from 1, of an earlier attempt among the siblings; 0 if there is none.
  private static int reference(Item.Sibling sibling, List<Item.Sibling> all) {
    for (int i = 0; !all.get(i).dot().equals(sibling.dot()); i++) {
      if (all.get(i).isRepetitionOf(sibling)) {
        return i + 1;
      }
    }
    return 0;
  }

  /// Writes `0 · value`, or `position varint · TTL varint` for a repeated value.
  public static void write(Item.Sibling sibling, List<Item.Sibling> all, ByteWriter out) {
    int reference = reference(sibling, all);
    out.varint(reference);
    if (reference == 0) {
      sibling.value().write(out);
    } else {
      out.varint(Math.max(0, sibling.value().ttlMillis()));
    }
  }

  public static Value read(List<Item.Sibling> earlier, ByteReader in) throws MalformedException {
    int reference = in.natural();
    if (reference == 0) {
      return Value.read(in);
    }
    if (reference > earlier.size()) {
      throw new MalformedException("a value refers to a later sibling");
    }
    long ttl = in.varint();
    if (ttl < 0 || ttl > Value.STORED_TTL_MILLIS_MAX) {
      throw new MalformedException("invalid TTL: " + ttl + " ms");
    }
    return earlier.get(reference - 1).value().withTtl(ttl);
  }
}
