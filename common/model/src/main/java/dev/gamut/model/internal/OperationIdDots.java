package dev.gamut.model.internal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;

/// Represents operation IDs as dots of reserved origins, so that a [dev.gamut.model.Context] can
/// list them without a change to the format that clients read. Internal.
///
/// A put that is retried across a network partition has a different dot on each side. A context
/// from one side identifies it on the other only by its operation ID.
public final class OperationIdDots {
  /// Exceeds every client ID and every origin of a replica.
  private static final long FIRST_ORIGIN = 1L << 56;

  /// Limits the markers that a context repeats, because it must fit into an HTTP header.
  private static final Limit MARKER_BYTES_MAX = new Limit("marker.context-bytes", 256, 0, 60);

  /// Shows that a context omits some replaced puts. No client has the ID 0.
  static final Dot OMITTED = new Dot(FIRST_ORIGIN, 1);

  /// The dots that identify the key from which a context was read. They are never stored.
  public static final Frontier KEY_HASHES = Frontier.ofRange(FIRST_ORIGIN, 2, 2 + 0xFFFF_FFFFL);

  private OperationIdDots() {}

  /// Returns the dot among [#KEY_HASHES] for the hash of a key.
  public static Frontier ofKeyHash(int hash) {
    return Frontier.of(new Dot(FIRST_ORIGIN, 2 + Integer.toUnsignedLong(hash)));
  }

  /// Returns whether an origin represents a client.
  public static boolean isReserved(long origin) {
    return origin >= FIRST_ORIGIN;
  }

  /// Returns the dots for the operation IDs of an item's values and of the puts that it has
  /// replaced most recently, except those that every replica knows according to `common`.
  public static Frontier of(Item item, Frontier common) {
    Frontier names = Frontier.EMPTY;
    int markerBytes = 0;
    for (int i = item.siblings().size() - 1; i >= 0; i--) {
      Item.Sibling sibling = item.siblings().get(i);
      if (common.covers(sibling.dot())) {
        continue;
      }
      if (!sibling.value().isTombstone()) {
        names = names.join(of(sibling.name()));
      } else if (Marker.isMarker(sibling)) {
        markerBytes += sibling.value().bytes().length();
        names =
            MARKER_BYTES_MAX.isExceededBy(markerBytes)
                ? names.with(OMITTED)
                : names.join(replacedBy(sibling, item));
      }
    }
    return names;
  }

  /// Returns the dot for an operation ID, if it has one.
  public static Frontier of(WriteName name) {
    return isRepresentable(name)
        ? Frontier.of(new Dot(FIRST_ORIGIN + name.client(), name.sequence()))
        : Frontier.EMPTY;
  }

  private static Frontier replacedBy(Item.Sibling stored, Item item) {
    Marker marker = Markers.decoded(stored);
    if (marker instanceof Marker.Attempt attempt && attempt.isSupersededIn(item)) {
      return of(attempt.name());
    }
    if (marker instanceof Marker.Archived) {
      return Frontier.of(OMITTED);
    }
    return marker instanceof Marker.Replaced puts ? puts.names() : Frontier.EMPTY;
  }

  /// Returns those of the given dots that represent operation IDs.
  public static Frontier among(Frontier dots) {
    Frontier names = Frontier.EMPTY;
    for (int i = dots.originCount() - 1; i >= 0 && isReserved(dots.origin(i)); i--) {
      long origin = dots.origin(i);
      names = names.join(dots.meet(Frontier.ofRange(origin, 1, dots.last(origin))));
    }
    return names;
  }

  /// Returns whether the dots include an operation ID.
  public static boolean covers(Frontier dots, WriteName name) {
    return isRepresentable(name) && dots.covers(FIRST_ORIGIN + name.client(), name.sequence());
  }

  private static boolean isRepresentable(WriteName name) {
    return name.client() > 0
        && name.client() < FIRST_ORIGIN
        && name.sequence() > 0
        && name.sequence() < Long.MAX_VALUE;
  }
}
