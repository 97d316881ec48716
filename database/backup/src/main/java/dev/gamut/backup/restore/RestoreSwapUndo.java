package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.wire.RestoreStep;
import java.util.List;

/// Gives the tables of one replacement their previous names. It is safe to repeat.
///
/// @param number of the replacement, see [RestoredTableSwap#numbered]
public record RestoreSwapUndo(RestoreCalls calls, Catalog catalog, long number) {
  /// Undoes the replacement. Unless `skipsFences` is set, the previous tables first receive the
  /// fencing tokens of the restored ones.
  public void run(boolean skipsFences) throws InterruptedException {
    if (!skipsFences) {
      for (RestoredTableSwap swap : pending()) {
        transferFences(swap);
      }
    }
    List<String> names =
        RestoredTableSwap.numbered(catalog, number).stream().map(RestoredTableSwap::name).toList();
    // A repeat verifies that no unreachable site still serves the restored tables.
    calls.take(new RestoreStep.Undo(number, names));
  }

  /// Returns the swaps that are still in effect, or fails if one of them cannot be undone.
  public List<RestoredTableSwap> pending() {
    List<RestoredTableSwap> pending =
        RestoredTableSwap.numbered(catalog, number).stream()
            .filter(swap -> !swap.isUndone(catalog))
            .toList();
    for (RestoredTableSwap swap : pending) {
      String fault = swap.undoFault(catalog);
      if (fault != null) {
        throw BackupException.refused(fault, "No table was changed.");
      }
    }
    return pending;
  }

  private void transferFences(RestoredTableSwap swap) throws InterruptedException {
    Table previous = catalog.table(swap.kept());
    if (previous == null || catalog.table(swap.name()) == null) {
      return;
    }
    try {
      RestoredFences.transfer(calls, swap.name(), previous);
    } catch (BackupException failure) {
      throw failure.adding(
          "To undo the restore without the fencing tokens of "
              + swap.name()
              + ", add --skip-fences.");
    }
  }
}
