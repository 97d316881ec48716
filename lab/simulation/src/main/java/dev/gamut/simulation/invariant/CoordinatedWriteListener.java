package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.model.Item;

/// Hears of every write of a leaderless table in the turn in which its coordinator has made it,
/// before anybody else can know of it.
@FunctionalInterface
public interface CoordinatedWriteListener {
  /// @param superseded dots of this key that the write takes the place of
  void made(Bytes encodedKey, Item.Sibling sibling, Frontier superseded);
}
