package dev.gamut.model;

import dev.gamut.base.Defect;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Finds, merges and applies the [Marker]s of items. Internal.
///
/// Merging takes the union of the markers, drops those that another one implies, and removes the
/// values that they supersede. Each step is monotonic, so the order of merges does not matter.
public final class Markers {
  private static final Comparator<Item.Sibling> ORDER =
      Comparator.comparing(Item.Sibling::version).thenComparing(each -> each.value().bytes());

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

  /// Returns the latest write of an item, with all of the item's markers.
  static Item latest(Item item) {
    Item latest = removeAll(item).latest();
    List<Item.Sibling> siblings = new ArrayList<>(latest.siblings());
    item.siblings().stream().filter(Marker::isMarker).forEach(siblings::add);
    return new Item(siblings, latest.context());
  }

  /// Returns an item without its markers.
  public static Item removeAll(Item item) {
    return areIn(item) ? item.with(each -> !Marker.isMarker(each)) : item;
  }

  /// Returns an item without markers whose context supersedes what its sessions had seen, for a
  /// client that merges replicas but cannot read markers.
  public static Item foldIntoContext(Item item) {
    Item folded = removeAll(item);
    for (Marker marker : of(item)) {
      if (marker instanceof Marker.SessionPast past && past.spared().isNone()) {
        folded = folded.fill(past.dots());
      }
    }
    return folded;
  }

  /// Returns an item without the collected markers, except those that its sum depends on.
  public static Item collect(Item item, Predicate<Item.Sibling> isCollected) {
    return areIn(item)
        ? item.with(
            each -> !Marker.isMarker(each) || !isCollected.test(each) || isInUse(each, item))
        : item;
  }

  /// Returns whether a sibling is the marker of a reset whose total the item continues.
  static boolean isInUse(Item.Sibling sibling, Item item) {
    return Marker.isMarker(sibling)
        && decoded(sibling) instanceof Marker.Reset reset
        && item.live().stream().anyMatch(total -> CounterTotal.continues(total, reset));
  }

  static Marker decoded(Item.Sibling sibling) {
    try {
      return Marker.decode(sibling);
    } catch (MalformedException e) {
      throw new IllegalStateException("a marker was not validated when it was read", e);
    }
  }

  static Item merge(Item one, Item other) {
    Map<Item.Sibling, Marker> markers = new TreeMap<>(ORDER);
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
      if (marker.getValue() instanceof Marker.Attempt
          || markers.entrySet().stream().noneMatch(each -> implies(each, marker))) {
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
  private static boolean implies(
      Map.Entry<Item.Sibling, Marker> one, Map.Entry<Item.Sibling, Marker> other) {
    boolean isLater = ORDER.compare(one.getKey(), other.getKey()) > 0;
    if (one.getValue() instanceof Marker.Redelivery
        && other.getValue() instanceof Marker.Redelivery) {
      return isLater && one.getKey().dot().origin() == other.getKey().dot().origin();
    }
    if (one.getValue() instanceof Marker.Reset reset
        && other.getValue() instanceof Marker.Reset implied) {
      int order = reset.dot().compareTo(implied.dot());
      return reset.dot().origin() == implied.dot().origin()
          && (order > 0 || (order == 0 && isLater));
    }
    return isLater
        && one.getValue() instanceof Marker.SessionPast past
        && other.getValue() instanceof Marker.SessionPast implied
        && past.spared().isNone()
        && past.dots().coversAll(implied.dots());
  }
}
