package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import java.util.List;

/// The current state of a key that one replica hands to another.
///
/// @param item with everything that its sender had seen of the key in the context
/// @param dots that whoever has merged the item has seen: those of its siblings, and perhaps some
///   that are superseded there
public record TransferredItem(Bytes encodedKey, Item item, Frontier dots) {
  /// What is sent of an origin in a frontier, mostly, and of a sibling beside its value.
  private static final int ORIGIN_SIZE = 12;

  private static final int SIBLING_SIZE = 48;

  public TransferredItem {
    // Whoever holds what he does not say that he has seen drops other values for no reason that
    // others know of.
    for (Item.Sibling sibling : item.siblings()) {
      dots = dots.with(sibling.dot());
    }
  }

  /// Of an item as it is held: what is superseded there is known by its context alone.
  public static TransferredItem of(Bytes encodedKey, Item item) {
    return new TransferredItem(encodedKey, item, Frontier.EMPTY);
  }

  /// Returns the dots of all the items.
  public static Frontier dotsOf(List<TransferredItem> items) {
    if (items.size() <= 1) {
      return items.isEmpty() ? Frontier.EMPTY : items.getFirst().dots();
    }
    // Joining halves copies each range O(log n) times instead of O(n) times.
    int middle = items.size() / 2;
    return dotsOf(items.subList(0, middle)).join(dotsOf(items.subList(middle, items.size())));
  }

  /// About how many bytes it takes in a message.
  public int sizeBytes() {
    int size = 64 + encodedKey.length();
    size += ORIGIN_SIZE * (item.context().originCount() + dots.originCount());
    for (Item.Sibling sibling : item.siblings()) {
      size += SIBLING_SIZE + sibling.value().bytes().length();
    }
    return size;
  }

  void write(ByteWriter out) {
    item.write(out.bytes(encodedKey));
    dots.write(out);
  }

  static TransferredItem read(ByteReader in) throws MalformedException {
    Bytes encodedKey = in.bytes();
    Item item = Item.read(in);
    for (Item.Sibling sibling : item.siblings()) {
      if (sibling.dot().sequence() <= 0) {
        throw new MalformedException("no write has the dot " + sibling.dot());
      }
    }
    return new TransferredItem(encodedKey, item, Frontier.read(in));
  }
}
