package dev.gamut.gateway;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;

/// Copies calls that write items.
final class WriteCalls {
  private WriteCalls() {}

  /// Returns the same write with other terms.
  static Call.ItemWrite withTerms(Call.ItemWrite write, WriteTerms terms) {
    return switch (write) {
      case Call.Put put ->
          new Call.Put(put.table(), put.key(), put.value(), put.condition(), terms);
      case Call.Delete delete ->
          new Call.Delete(delete.table(), delete.key(), delete.condition(), terms);
      case Call.Update update ->
          new Call.Update(update.table(), update.key(), update.change(), update.condition(), terms);
      case Call.PutMany many -> new Call.PutMany(many.table(), many.entries(), terms);
      case Call.Transact transact -> new Call.Transact(transact.parts(), terms);
    };
  }
}
