package dev.gamut.wire;

import dev.gamut.base.Bytes;
import dev.gamut.model.Item;
import java.util.Collection;
import java.util.List;

/// A page of the items that have changed since a position.
///
/// @param page has [Item#NOTHING] for a deleted item. If it has a next key, the request is repeated
///   from that key with the same position
/// @param position where the next request continues
/// @param isSettled as in [Result.ReplicaPage]
public record TrackedChanges(State state, Result.Page page, Bytes position, boolean isSettled)
    implements Result.Done {

  /// The order of the constants is part of the wire format.
  public enum State {
    /// More changes follow.
    MORE,
    /// All changes have been returned.
    END,
    /// The changes after the position are not retained. The returned position is the current one.
    GONE,
    /// The position belongs to a history that was rolled back. The returned position is the current
    /// one.
    DIVERGED,
    /// The replica does not track changes.
    UNTRACKED
  }

  /// Returns a response without items.
  public static TrackedChanges of(State state, Bytes position) {
    return new TrackedChanges(state, new Result.Page(List.of(), null), position, false);
  }

  /// Returns a response that only lists keys.
  public static TrackedChanges ofKeys(State state, Collection<Bytes> keys, Bytes position) {
    List<Result.EncodedItem> items =
        keys.stream().map(key -> new Result.EncodedItem(key, Item.NOTHING)).toList();
    return new TrackedChanges(state, new Result.Page(items, null), position, false);
  }
}
