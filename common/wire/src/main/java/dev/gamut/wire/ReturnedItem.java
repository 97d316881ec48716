package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response to an applied write that returns its item; see [Returning].
///
/// [Outcome] is a released sealed type, so this response travels as an [Outcome.Changed] with one
/// more string after its numbers: the encoded item in base64, or an empty string for no item. All
/// code between the state machine and the caller thus handles it like any other applied write.
///
/// @param outcome the outcome of the write, without the item
/// @param item null if the item did not exist before the write, or does not exist after it
public record ReturnedItem(Outcome.Changed outcome, @Nullable Item item) {
  /// Returns the outcome to send.
  ///
  /// @param item the result of [Item#encode], or empty for no item
  public static Outcome attach(Version version, Outcome applied, Bytes item) {
    List<String> strings =
        new ArrayList<>(applied instanceof Outcome.Changed changed ? changed.numbers() : List.of());
    strings.add(Base64.getEncoder().encodeToString(item.toByteArray()));
    return new Outcome.Changed(version, strings);
  }

  /// Decodes the outcome of an applied write, which has an item unless it requested nothing.
  public static ReturnedItem of(Outcome.Changed sent, Returning requested) {
    if (requested == Returning.NOTHING) {
      return new ReturnedItem(sent, null);
    }
    List<String> strings = sent.numbers();
    Bytes item = Bytes.wrap(Base64.getDecoder().decode(strings.getLast()));
    try {
      return new ReturnedItem(
          new Outcome.Changed(sent.version(), strings.subList(0, strings.size() - 1)),
          item.isEmpty() ? null : Item.decode(item));
    } catch (MalformedException e) {
      throw new IllegalStateException("the item that a write returned cannot be read", e);
    }
  }
}
