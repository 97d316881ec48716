package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import java.util.ArrayList;
import java.util.List;

/// A write as its coordinator sends it to the other replicas: what it stores and what it
/// supersedes.
///
/// @param sibling a value or a tombstone; itself a marker if the write stores nothing else
public record Write(
    Bytes encodedKey, Item.Sibling sibling, Frontier context, List<Marker> markers) {
  public Write {
    markers = List.copyOf(markers);
  }

  public Write(Bytes encodedKey, Item.Sibling sibling, Frontier context) {
    this(encodedKey, sibling, context, List.of());
  }

  /// Returns whether the write needs item format 3.
  boolean isMarked() {
    return !markers.isEmpty() || Marker.isMarker(sibling);
  }

  /// Returns the dots that the write supersedes, now or when they arrive.
  public Frontier superseded() {
    Frontier all = context;
    for (Marker marker : markers) {
      all = marker instanceof Marker.SessionPast past ? all.join(past.dots()) : all;
    }
    return all;
  }

  public Dot dot() {
    return sibling.dot();
  }

  /// Returns the item that a key would have if this were its only write.
  public Item item() {
    if (markers.isEmpty()) {
      return new Item(List.of(sibling), context);
    }
    List<Item.Sibling> siblings = new ArrayList<>(List.of(sibling));
    markers.forEach(marker -> siblings.add(marker.carriedBy(sibling.version())));
    return new Item(siblings, context);
  }

  void write(ByteWriter out) {
    sibling.version().write(out.bytes(encodedKey));
    sibling.name().write(out);
    sibling.value().write(out);
    context.write(out);
    if (isMarked()) {
      out.list(markers, marker -> marker.write(out));
    }
  }

  static Write read(ByteReader in, boolean isMarked) throws MalformedException {
    Write write =
        new Write(
            in.bytes(),
            readSibling(in),
            Frontier.read(in),
            isMarked ? in.list(3, Marker::read) : List.of());
    if (write.isMarked() != isMarked) {
      throw new MalformedException("the markers of a write do not match its kind");
    }
    return write;
  }

  static Item.Sibling readSibling(ByteReader in) throws MalformedException {
    Version version = Version.read(in);
    WriteName name = WriteName.read(in);
    Item.Sibling sibling = new Item.Sibling(version, Value.read(in), name);
    if (Marker.isMarker(sibling)) {
      Marker.decode(sibling);
    }
    return sibling;
  }
}
