package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.model.TableId;

/// A call that is bound to a table ID. Once that table is dropped or replaced, the call fails with
/// [Failure.Reason#NO_SUCH_TABLE], even if another table has its name.
///
/// @param id the ID of the table that the call addresses
public record TableBoundCall(TableId id, Call.OfTable call) implements Call {
  public TableBoundCall {
    requireGiven(id, "id");
    requireGiven(call, "call");
  }

  /// Returns the call that is bound, or the argument itself if it is not bound to a table.
  public static Call unbound(Call call) {
    requireGiven(call, "call");
    return call instanceof TableBoundCall bound ? bound.call() : call;
  }

  @Override
  public long timeoutNanos() {
    return call.timeoutNanos();
  }

  /// Returns a call whose only purpose is to make the client fetch the catalog from its leader. The
  /// call is bound to an ID that no table has, so it then fails with
  /// [Failure.Reason#NO_SUCH_TABLE].
  public static Call confirmingCatalog(String table, long timeoutNanos) {
    return new TableBoundCall(TableId.CATALOG, new Call.GetTable(table, timeoutNanos));
  }
}
