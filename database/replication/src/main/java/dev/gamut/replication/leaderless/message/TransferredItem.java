package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import java.util.List;

/// The current state of a key, as one replica sends it to another for repair or catch-up.
///
/// @param item the item, whose context includes all dots that the sender had seen for the key
/// @param dots the dots that the receiver has seen once it merges the item: those of the siblings,
///   and possibly some that the item supersedes
public record TransferredItem(Bytes encodedKey, Item item, Frontier dots) {
  /// The typical encoded size of one origin in a frontier, and of a sibling without its value.
  private static final int ORIGIN_SIZE = 12;

  private static final int SIBLING_SIZE = 48;

  public TransferredItem {
    // Include every sibling's dot. A receiver that stored a write without reporting it as seen
    // would drop superseded values for a reason that no peer knows of.
    for (Item.Sibling sibling : item.siblings()) {
      dots = dots.with(sibling.dot());
    }
  }

  /// Wraps a stored item with only its siblings' dots. Superseded writes appear only in its
  /// context.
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

  /// Returns the approximate size of this item in a message.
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
