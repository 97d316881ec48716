package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.model.TableId;

/// A call that means one table alone. Once that is gone it fails with
/// [Failure.Reason#NO_SUCH_TABLE], even if another table has the name by then.
///
/// @param id of the table that the call names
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

  /// Returns a call that fetches the catalog from its leader. It then fails with
  /// [Failure.Reason#NO_SUCH_TABLE], because no table has the ID that it specifies.
  public static Call confirmingCatalog(String table, long timeoutNanos) {
    return new TableBoundCall(TableId.CATALOG, new Call.GetTable(table, timeoutNanos));
  }
}
