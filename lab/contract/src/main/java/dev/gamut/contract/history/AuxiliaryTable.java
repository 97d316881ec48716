package dev.gamut.contract.history;

/// A table that some calls need in addition to the table under test. Both share one history.
public enum AuxiliaryTable {
  /// The second table of transactions.
  WITNESSES("-witnesses"),
  GLOBAL_INDEX("." + TableCallHistory.GLOBAL_INDEX),
  LOCKS("gamut.locks");

  private final String suffix;

  AuxiliaryTable(String suffix) {
    this.suffix = suffix;
  }

  /// Returns the name of this table, given that of the table under test.
  public String nameFor(String table) {
    return this == LOCKS ? suffix : table + suffix;
  }

  /// Returns whether a call addresses this table.
  public boolean receives(ContractExchange call) {
    return call.table().endsWith(suffix);
  }
}
