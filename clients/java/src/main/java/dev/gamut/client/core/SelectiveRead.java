package dev.gamut.client.core;

import dev.gamut.base.Invariant;
import dev.gamut.wire.Selection;

/// A scan or query in descending order, or with a filter, a projection or a count. The reply is
/// that of the scan or query; for a count, its rows have empty values. Requires cluster version
/// 0.6.
///
/// @param read a [Call.Scan] or [Call.Query]
public record SelectiveRead(Call.ItemRead read, Selection selection) implements Call.ItemRead {
  public SelectiveRead {
    Invariant.requireGiven(selection, "selection");
    Invariant.require(
        read instanceof Call.Scan || read instanceof Call.Query, "not a scan or query: %s", read);
  }

  /// Returns a scan or query with a selection, or unchanged if that is [Selection#ALL].
  public static Call.ItemRead of(Call.ItemRead read, Selection selection) {
    return selection.equals(Selection.ALL) ? read : new SelectiveRead(read, selection);
  }

  @Override
  public String table() {
    return read.table();
  }

  @Override
  public ReadTerms terms() {
    return read.terms();
  }
}
