package dev.gamut.model.internal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.CounterTotal;
import dev.gamut.model.Item;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds, merges and applies the [Marker]s of items. Internal.
///
/// Merging takes the union of the markers, drops those that another one implies, and removes the
/// values that they supersede. Each step is monotonic, so the order of merges does not matter.
public final class Markers {
  private static final Comparator<Item.Sibling> ORDER =
      Comparator.comparing(Item.Sibling::version).thenComparing(each -> each.value().bytes());

  /// The number of markers of replaced puts at which a write combines them.
  private static final Limit COMBINED_COUNT = new Limit("marker.combined-count", 8, 2, 4);

  /// A [Marker.Replaced] of this size is not combined further, so that it can be collected even if
  /// its key is written continuously.
  private static final Limit SEALED_BYTES = new Limit("marker.sealed-bytes", 512, 10, 60);

  /// The number of sealed markers at which a write archives them.
  private static final Limit ARCHIVED_COUNT = new Limit("marker.archived-count", 8, 1, 2);

  private Markers() {}

  /// Returns whether an item has markers. They follow its other siblings.
  public static boolean areIn(Item item) {
    return !item.siblings().isEmpty() && Marker.isMarker(item.siblings().getLast());
  }

  /// Returns the markers of an item.
  public static List<Marker> of(Item item) {
    return areIn(item)
        ? item.siblings().stream().filter(Marker::isMarker).map(Markers::decoded).toList()
        : List.of();
  }

  /// Returns the versions of the writes that carry an item's [Marker.Redelivery] markers.
  public static List<Version> redeliveries(Item item) {
    return areIn(item)
        ? item.siblings().stream()
            .filter(each -> Marker.isMarker(each) && decoded(each) instanceof Marker.Redelivery)
            .map(Item.Sibling::version)
            .toList()
        : List.of();
  }

  /// Returns the dots of the [Marker.SessionPast] markers that an item has gained since a time.
  public static Frontier sessionPastsSince(Item item, long millis) {
    Frontier dots = Frontier.EMPTY;
    for (Item.Sibling each : item.siblings()) {
      if (Marker.isMarker(each)
          && each.version().time().millis() >= millis
          && decoded(each) instanceof Marker.SessionPast past) {
        dots = dots.join(past.dots());
      }
    }
    return dots;
  }

  /// Returns whether a context that omits the IDs of replaced puts has been applied since a time.
  public static boolean omitsPutsSince(Item item, long millis) {
    return item.siblings().stream()
        .anyMatch(
            each ->
                Marker.isMarker(each)
                    && each.version().time().millis() >= millis
                    && decoded(each).lists(Frontier.of(OperationIdDots.OMITTED)));
  }

  /// Returns the latest write of an item, with all of the item's markers.
  public static Item latest(Item item) {
    Item latest = removeAll(item).latest();
    List<Item.Sibling> siblings = new ArrayList<>(latest.siblings());
    item.siblings().stream().filter(Marker::isMarker).forEach(siblings::add);
    return new Item(siblings, latest.context());
  }

  /// Returns the approximate stored size of an item's markers.
  public static int sizeBytes(Item item) {
    int size = 0;
    for (int i = item.siblings().size() - 1;
        i >= 0 && Marker.isMarker(item.siblings().get(i));
        i--) {
      size += Version.SIZE + item.siblings().get(i).value().bytes().length();
    }
    return size;
  }

  /// Returns one marker that implies the small markers of replaced puts, or null if they are few.
  ///
  /// @param item with its full context
  public static @Nullable Marker combined(Item item) {
    if (!COMBINED_COUNT.isReachedBy(item.siblings().size())) {
      return null;
    }
    List<Frontier> parts = new ArrayList<>();
    for (Item.Sibling sibling : item.siblings()) {
      Marker marker = Marker.isMarker(sibling) ? decoded(sibling) : null;
      if (marker instanceof Marker.Replaced(Frontier names) && !isSealed(sibling)) {
        parts.add(names);
      } else if (marker instanceof Marker.Attempt attempt
          && attempt.isSupersededIn(item)
          && item.live().stream().noneMatch(value -> value.name().equals(attempt.name()))) {
        parts.add(OperationIdDots.of(attempt.name()));
      }
    }
    return !COMBINED_COUNT.isReachedBy(parts.size())
        ? null
        : new Marker.Replaced(parts.stream().reduce(Frontier.EMPTY, Frontier::join));
  }

  /// Returns one marker that implies the sealed markers of replaced puts, or null if they are few.
  public static @Nullable Marker archived(Item item) {
    if (!areIn(item)) {
      return null;
    }
    List<Frontier> parts = new ArrayList<>();
    for (Item.Sibling sibling : item.siblings()) {
      if (Marker.isMarker(sibling)
          && decoded(sibling) instanceof Marker.Replaced(Frontier names)
          && isSealed(sibling)) {
        parts.add(names);
      }
      if (ARCHIVED_COUNT.isReachedBy(parts.size())) {
        return new Marker.Archived(
            PackedDots.of(parts.stream().reduce(Frontier.EMPTY, Frontier::join)));
      }
    }
    return null;
  }

  private static boolean isSealed(Item.Sibling marker) {
    return SEALED_BYTES.isReachedBy(marker.value().bytes().length());
  }

  /// Returns the marker to which a value loses by its timestamp, or null.
  public static Item.@Nullable Sibling outdating(Item item, Item.Sibling value) {
    for (Item.Sibling each : item.siblings()) {
      if (Marker.isMarker(each)
          && decoded(each) instanceof Marker.SessionPast past
          && past.outdates(value)) {
        return each;
      }
    }
    return null;
  }

  /// Removes the values that lose to a marker by their timestamps. Merging retains them, because
  /// they may be concurrent writes, which a replica must first record as conflicts.
  public static Item withoutOutdated(Item item) {
    Item left = item;
    for (Marker marker : of(item)) {
      left = marker instanceof Marker.SessionPast past ? supersede(left, past::outdates) : left;
    }
    // The merge removes their other attempts.
    return left.siblings().size() == item.siblings().size() ? item : merge(left, Item.NOTHING);
  }

  /// Returns an item without its markers.
  public static Item removeAll(Item item) {
    return areIn(item) ? retain(item, each -> !Marker.isMarker(each)) : item;
  }

  /// Returns an item without markers whose context supersedes what its sessions had seen, for a
  /// client that merges replicas but cannot read markers.
  public static Item foldIntoContext(Item item) {
    Item folded = removeAll(item);
    for (Marker marker : of(item)) {
      if (marker instanceof Marker.SessionPast past && past.spared().isNone()) {
        folded = folded.fill(past.dots().minus(OperationIdDots.among(past.dots())));
      }
    }
    return folded;
  }

  /// Returns an item without the collected markers, except those that it depends on.
  public static Item collect(Item item, Predicate<Item.Sibling> isCollected) {
    return areIn(item)
        ? retain(
            item, each -> !Marker.isMarker(each) || !isCollected.test(each) || isInUse(each, item))
        : item;
  }

  private static Item retain(Item item, Predicate<Item.Sibling> isRetained) {
    List<Item.Sibling> retained = item.siblings().stream().filter(isRetained).toList();
    return retained.size() == item.siblings().size() ? item : new Item(retained, item.context());
  }

  /// Returns whether a sibling is a marker that an item's sum or its [RetriedPutValueSharing] need.
  public static boolean isInUse(Item.Sibling sibling, Item item) {
    Marker marker = Marker.isMarker(sibling) ? decoded(sibling) : null;
    return marker instanceof Marker.Reset reset
        ? item.live().stream().anyMatch(total -> CounterTotal.continues(total, reset))
        : marker instanceof Marker.Attempt attempt && RetriedPutValueSharing.needs(item, attempt);
  }

  static Marker decoded(Item.Sibling sibling) {
    try {
      return Marker.decodeTrusted(sibling);
    } catch (MalformedException e) {
      throw new IllegalStateException("a marker was not validated when it was read", e);
    }
  }

  public static Item merge(Item one, Item other) {
    NavigableMap<Item.Sibling, Marker> markers = new TreeMap<>(ORDER);
    for (Item item : List.of(one, other)) {
      for (Item.Sibling sibling : item.siblings()) {
        if (Marker.isMarker(sibling)) {
          markers.computeIfAbsent(sibling, Markers::decoded);
        }
      }
    }
    Item merged = removeAll(one).merge(removeAll(other));
    for (Marker marker : markers.values()) {
      if (marker instanceof Marker.SessionPast past) {
        merged = supersede(merged, past::supersedes);
      } else if (!Defect.IGNORE_TWINS.isPlanted()) {
        merged = supersede(merged, value -> marker.lists(value.name()));
      }
    }
    for (Marker marker : markers.values()) {
      if (marker instanceof Marker.Attempt attempt
          && attempt.isSupersededIn(merged)
          && !Defect.IGNORE_TWINS.isPlanted()) {
        merged = supersede(merged, attempt::matches);
      }
    }
    List<Item.Sibling> siblings = new ArrayList<>(merged.siblings());
    for (Map.Entry<Item.Sibling, Marker> marker : markers.entrySet()) {
      if (!isImplied(marker.getKey(), marker.getValue(), markers)) {
        siblings.add(marker.getKey());
      }
    }
    return new Item(siblings, merged.context());
  }

  private static Item supersede(Item item, Predicate<Item.Sibling> isSuperseded) {
    Frontier dots = Frontier.EMPTY;
    for (Item.Sibling sibling : item.live()) {
      dots = isSuperseded.test(sibling) ? dots.with(sibling.dot()) : dots;
    }
    return dots.isEmpty() ? item : item.without(dots).fill(dots);
  }

  /// Defines a strict partial order, so that all replicas retain the same markers.
  private static boolean isImplied(
      Item.Sibling stored, Marker marker, NavigableMap<Item.Sibling, Marker> all) {
    Collection<Marker> later = all.tailMap(stored, false).values();
    return switch (marker) {
      case Marker.Reset reset ->
          later.stream()
                  .anyMatch(
                      each -> each instanceof Marker.Reset other && other.dot().equals(reset.dot()))
              || all.values().stream()
                  .anyMatch(
                      each ->
                          each instanceof Marker.Reset other
                              && other.dot().origin() == reset.dot().origin()
                              && other.dot().compareTo(reset.dot()) > 0);
      case Marker.SessionPast implied ->
          later.stream()
              .anyMatch(
                  each ->
                      each instanceof Marker.SessionPast past
                          && past.spared().isNone()
                          && past.dots().coversAll(implied.dots()));
      case Marker.Redelivery() ->
          all.tailMap(stored, false).entrySet().stream()
              .anyMatch(
                  each ->
                      each.getValue() instanceof Marker.Redelivery
                          && each.getKey().dot().origin() == stored.dot().origin());
      case Marker.Attempt attempt ->
          later.stream().anyMatch(each -> each.equals(attempt) || each.lists(attempt.name()));
      case Marker.Replaced(Frontier names) ->
          later.stream()
              .anyMatch(
                  each ->
                      (each instanceof Marker.Archived || !isSealed(stored)) && each.lists(names));
      case Marker.Archived unused -> false;
    };
  }
}
