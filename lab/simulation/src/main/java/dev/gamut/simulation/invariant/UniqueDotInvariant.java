package dev.gamut.simulation.invariant;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.model.Item;
import java.util.HashMap;
import java.util.Map;

/// Checks that no coordinator assigns the same dot to two writes, even across restarts.
public final class UniqueDotInvariant implements CoordinatedWriteListener {
  private record Write(Bytes key, Item.Sibling sibling, Frontier superseded) {}

  private final Map<Dot, Write> writes = new HashMap<>();

  @Override
  public void made(Bytes encodedKey, Item.Sibling sibling, Frontier superseded) {
    Write write = new Write(encodedKey, sibling, superseded);
    Write first = writes.computeIfAbsent(sibling.dot(), _ -> write);
    Invariant.check(first.equals(write), "a dot is one write: %s and %s", first, write);
  }

  /// Returns the number of writes that were checked.
  public int count() {
    return writes.size();
  }
}
