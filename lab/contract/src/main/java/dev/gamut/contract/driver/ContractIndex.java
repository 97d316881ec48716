package dev.gamut.contract.driver;

import dev.gamut.base.Text;

/// The indexes of the constraint test.
public enum ContractIndex {
  /// A local index of the group and the slot.
  LOCAL,
  /// A synchronous global index of the group and the slot.
  SYNCHRONOUS,
  /// A unique index of the values, which can have the group as a second field.
  UNIQUE;

  /// Returns the name of the index.
  public String label() {
    return Text.label(this);
  }
}
