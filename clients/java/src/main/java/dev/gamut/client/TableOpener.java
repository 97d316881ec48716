package dev.gamut.client;

import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;

/// Opens a table: creates it if it does not exist, and otherwise compares it with the requested
/// definition.
final class TableOpener {
  private static final System.Logger LOG = System.getLogger(Gamut.class.getName());
  private static final int TRIES = 3;

  private final Gamut gamut;
  private final TableSpec wanted;

  TableOpener(Gamut gamut, TableSpec wanted) {
    this.gamut = gamut;
    this.wanted = wanted;
  }

  /// Looks the table up and creates it if necessary. The lookup is repeated if another client
  /// created it first, or if the outcome of the creation is unknown. Without a catalog leader, a
  /// table that the nodes do not know may still exist, so creation waits for the next leader.
  Table open() {
    Table table = gamut.table(wanted.name());
    GamutException failure = null;
    for (int i = 0; i < TRIES; i++) {
      long endNanos = gamut.scheduler().nanoTime() + Gamut.CHANGE_DEADLINE.toNanos();
      try {
        requireSame(table.within(Gamut.CHANGE_DEADLINE).spec());
        return table;
      } catch (GamutException.NoSuchTableException e) {
        if (failure instanceof GamutException.UnknownOutcomeException) {
          throw failure;
        }
      } catch (GamutException.UnavailableException e) {
        if (gamut.scheduler().nanoTime() - endNanos >= 0) {
          throw e;
        }
      }
      try {
        return gamut.createTable(wanted);
      } catch (GamutException.TableExistsException | GamutException.UnknownOutcomeException e) {
        failure = e;
      }
    }
    throw failure == null ? new IllegalStateException("not tried") : failure;
  }

  /// Checks that an existing table matches the requested definition. A difference that an
  /// alteration could remove without moving data is tolerated, so that an application with a new
  /// setting can start; the command that alters the table is logged.
  private void requireSame(TableSpec found) {
    TableAlteration missing = TableAlteration.towards(wanted, found);
    if (missing.isNothing()) {
      return;
    }
    try {
      missing.of(found);
    } catch (IllegalArgumentException e) {
      if (TableState.of(found).wasMigrated()) {
        // The table was migrated deliberately, and applications with its old definition must start.
        return;
      }
      throw new GamutException.TableExistsException(
          "table "
              + found.name()
              + " already exists with a different definition: "
              + missing.differences(found)
              + "; use another name, or open it as it is with Gamut.table");
    }
    LOG.log(
        System.Logger.Level.WARNING,
        "table {0} differs from the definition in the application: {1}. Change"
            + " it with: gamut table alter {0} {2}",
        found.name(),
        missing.differences(found),
        missing.flags());
  }
}
