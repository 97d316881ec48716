package dev.gamut.client.core.index;

import dev.gamut.base.MalformedException;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import org.jspecify.annotations.Nullable;

/// The bookkeeping rows that a query reads to learn how current a global index is:
/// [IndexRows#STATE] and [IndexRows#HORIZON]. Each is null if it does not exist.
///
/// @param build the number of the last completed build; see [IndexHorizon#build]
public record IndexHeader(@Nullable Item state, @Nullable Item horizon, long build) {
  /// Extracts the rows from the first page of [IndexRows#HEADER].
  public static IndexHeader of(Reply.Page page) throws MalformedException {
    Item horizon = find(page, IndexRows.HORIZON);
    return new IndexHeader(find(page, IndexRows.STATE), horizon, IndexHorizon.of(horizon).build());
  }

  private static @Nullable Item find(Reply.Page page, Key key) {
    return page.rows().stream()
        .filter(row -> row.key().equals(key))
        .map(Reply.Row::item)
        .findFirst()
        .orElse(null);
  }

  /// Returns whether a rebuild, which first deletes all rows, has started since an earlier header.
  public boolean isRebuiltSince(IndexHeader earlier) throws MalformedException {
    return IndexState.of(state).position() == null || build != earlier.build;
  }
}
