package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.model.internal.OperationIdDots;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The facts from which a coordinator derives the [Marker]s of a write when it applies the write.
///
/// @param isRetry whether another attempt of the write may have been executed
/// @param isLeased whether another node may execute a retry without asking this one
/// @param past the dots that the write replaces because its session has seen them, and the
///   [OperationIdDots] of some of those puts
/// @param common dots that every replica has. Unless the write is a retry, the coordinator also has
///   all other attempts of their writes
/// @param inherited markers for what the write's read found on other replicas, and for the write
///   itself if the lookup of a retry can miss it
public record Marking(
    boolean isRetry, boolean isLeased, Frontier past, Frontier common, List<Marker> inherited) {
  public static final Marking PLAIN = new Marking(false, Frontier.EMPTY, Frontier.EMPTY, List.of());

  /// Markers accumulate while a node is unreachable. At this size, an item gains markers only for
  /// puts that may be retries or are under a lease, and for the puts that a context lists.
  private static final int PRECAUTION_BYTES_MAX = 8 << 10;

  /// Holds a week of one put per second at two bytes each, and still leaves room in a frame for the
  /// largest values. Without a fault, markers last for seconds.
  private static final int MARKER_BYTES_MAX = 1_536 << 10;

  /// Merging compares all pairs of the markers that cannot be archived.
  private static final int MARKER_COUNT_MAX = 5_000;

  /// Without a fault, only a key with hundreds of overwrites per second reaches this size.
  private static final Limit CROWDED_BYTES = new Limit("marker.crowded-bytes", 1_536, 30, 200);

  public Marking {
    inherited = List.copyOf(inherited);
  }

  public Marking(boolean isRetry, Frontier past, Frontier common, List<Marker> inherited) {
    this(isRetry, false, past, common, inherited);
  }

  /// Returns whether an item has so many markers that it could reach their limit during a lease.
  public static boolean isCrowded(Item item) {
    return CROWDED_BYTES.isReachedBy(Markers.sizeBytes(item));
  }

  /// Returns whether a put must not be applied without its marker.
  boolean isRequired() {
    return isRetry || isLeased;
  }

  /// Returns whether an item rejects the puts that require a marker.
  public static boolean isFull(Item item) {
    return Markers.sizeBytes(item) >= MARKER_BYTES_MAX
        || item.siblings().size() >= MARKER_COUNT_MAX;
  }

  private static boolean takesPrecautions(Item item) {
    return Markers.sizeBytes(item) < PRECAUTION_BYTES_MAX;
  }

  /// Returns the markers of a write that supersedes dots of an item.
  ///
  /// The write repeats the item's markers that it depends on. Otherwise a replica could apply the
  /// write before it receives them, or after it has collected them.
  public List<Marker> replacing(Item item, Frontier superseded, boolean isCounter) {
    Set<Marker> markers = new LinkedHashSet<>();
    Marker combined = Markers.combined(item);
    if (combined != null) {
      markers.add(combined);
    }
    Marker archived = Markers.archived(item);
    if (archived != null) {
      markers.add(archived);
    }
    for (Marker marker : Markers.of(item)) {
      if (marker instanceof Marker.Reset
          || (marker instanceof Marker.Attempt attempt
              && superseded.covers(attempt.version().dot())
              && !attempt.isSupersededIn(item))) {
        markers.add(marker);
      }
    }
    for (Item.Sibling value : item.live()) {
      if (!superseded.covers(value.dot())) {
        continue;
      }
      boolean mayHaveCopy = (isRetry || !common.covers(value.dot())) && takesPrecautions(item);
      if (isCounter) {
        markers.add(CounterTotal.reset(value));
      } else if (!value.name().isNone() && (mayHaveCopy || !copies(value, item).isEmpty())) {
        markers.add(Marker.Attempt.of(value));
      }
    }
    return List.copyOf(markers);
  }

  /// Adds the session's past and the markers to a put, delete or reset.
  ///
  /// @param names the [OperationIdDots] of the write's context
  Write mark(Write write, Frontier names, Item held, boolean isCounter) {
    Item.Sibling sibling = write.sibling();
    boolean isPut = !sibling.value().isTombstone() && !sibling.name().isNone();
    Frontier seen = held.seen();
    // A put that superseded its own earlier attempt would supersede itself.
    Frontier copies = copies(sibling, held);
    Frontier context = write.context().join(past.meet(seen)).minus(copies);
    Set<Marker> markers = new LinkedHashSet<>(inherited);
    markers.addAll(replacing(held, context.join(past).minus(copies), isCounter));
    Frontier unseenNames = seen.coversAll(write.context()) || isFull(held) ? Frontier.EMPTY : names;
    Frontier pastDots = past.minus(Marker.SessionPast.names(past));
    if (!seen.coversAll(pastDots)) {
      markers.add(
          isPut && isRetry
              ? new Marker.SessionPast(pastDots, sibling.name())
              : joinedPast(pastDots, held));
      unseenNames = takesPrecautions(held) ? unseenNames.join(past.minus(pastDots)) : unseenNames;
    }
    unseenNames =
        unseenNames.isEmpty() ? unseenNames : unseenNames.minus(OperationIdDots.of(sibling.name()));
    if (!unseenNames.isEmpty()) {
      markers.add(new Marker.Replaced(unseenNames));
    }
    if (isPut && isRequired()) {
      markers.add(Marker.Attempt.of(sibling));
    } else if (isPut && !takesPrecautions(held)) {
      markers.remove(Marker.Attempt.of(sibling));
    }
    return new Write(write.encodedKey(), sibling, context, List.copyOf(markers));
  }

  /// Returns a marker that implies the item's earlier ones, so that they do not accumulate.
  private static Marker joinedPast(Frontier past, Item held) {
    Frontier dots = past;
    for (Marker marker : Markers.of(held)) {
      if (marker instanceof Marker.SessionPast earlier && earlier.spared().isNone()) {
        dots = dots.join(earlier.dots());
      }
    }
    return new Marker.SessionPast(dots, WriteName.NONE);
  }

  /// Returns the dots of the other live attempts of a put.
  private static Frontier copies(Item.Sibling put, Item item) {
    Frontier dots = Frontier.EMPTY;
    for (Item.Sibling other : item.live()) {
      if (!other.dot().equals(put.dot()) && other.isRepetitionOf(put)) {
        dots = dots.with(other.dot());
      }
    }
    return dots;
  }

  /// Serializes these facts: `flags u8 · past · common · count varint · marker*`.
  void write(ByteWriter out) {
    past.write(out.u8((isRetry ? 1 : 0) | (isLeased ? 2 : 0)));
    common.write(out);
    out.list(inherited, marker -> marker.write(out));
  }

  static Marking read(ByteReader in) throws MalformedException {
    int flags = in.u8();
    if (flags > 3) {
      throw new MalformedException("unknown flags of a marking: " + flags);
    }
    return new Marking(
        (flags & 1) != 0,
        (flags & 2) != 0,
        Frontier.read(in),
        Frontier.read(in),
        in.list(3, Marker::read));
  }
}
