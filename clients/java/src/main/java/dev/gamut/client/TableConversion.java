package dev.gamut.client;

import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.KeySample;
import dev.gamut.model.Level;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RequestIntent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/// Starts the conversion of a table and waits for it, see [Table#convert].
final class TableConversion {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final Gamut gamut;
  private final Table table;

  TableConversion(Gamut gamut, Table table) {
    this.gamut = gamut;
    this.table = table;
  }

  boolean run(UnaryOperator<TableSpec> change, Duration wait) {
    long startNanos = gamut.scheduler().nanoTime();
    dev.gamut.model.Table before = table.described();
    TableSpec now = before.spec();
    TableSpec wanted = TableCopy.forNew(changed(now, change));
    TableAlteration alteration = TableAlteration.between(now, wanted);
    if (alteration.isNothing()) {
      return true;
    }
    Catalog catalog = gamut.catalog();
    var members = catalog.members();
    // An alteration encodes split keys as comma-separated text, so it cannot carry all of them.
    TableSpec copy =
        wanted.splitAt().isEmpty() ? alteration.ofCopy(now, members) : wanted.forMembers(members);
    TableSpec target = copy.isCutLater() ? split(copy) : copy;
    String conflict = CopyRules.changedSince(before, table.described());
    if (conflict != null) {
      throw new GamutException.BadRequestException(conflict);
    }
    gamut.change(new CatalogChange.MigrateTable(CopyRules.plannedFor(before, target, catalog)));
    // Saturates, so that a wait of any length works.
    long waitNanos = TimeUnit.NANOSECONDS.convert(wait);
    while (gamut.scheduler().nanoTime() - startNanos < waitNanos) {
      if (isFinished(before.id())) {
        return true;
      }
      pause();
    }
    return false;
  }

  /// The split points of a range table fix its number of partitions, so a change of that number is
  /// applied to the table without them.
  private static TableSpec changed(TableSpec now, UnaryOperator<TableSpec> change) {
    try {
      return change.apply(now);
    } catch (IllegalArgumentException e) {
      if (now.splitAt().isEmpty()) {
        throw e;
      }
      return change.apply(now.cutAt(List.of()).withPartitions(now.partitionCount()));
    }
  }

  private TableSpec split(TableSpec copy) {
    KeySample sample = new KeySample();
    table
        .withIntent(RequestIntent.INTERNAL, null)
        .scan(KeyRange.all(), row -> row.key())
        .with(ReadOptions.DEFAULT.at(Level.eventual()))
        .forEach(sample::add);
    return copy.cutAt(sample.splitPoints(copy.partitionCount()));
  }

  private boolean isFinished(TableId before) {
    dev.gamut.model.Table found;
    try {
      found = table.described();
    } catch (GamutException.UnavailableException | GamutException.OverloadedException unused) {
      // The conversion has started, so this must not be reported as "nothing changed".
      return false;
    }
    boolean isSame = found.id().equals(before);
    if (!isSame && TableState.of(found).cutoverMillis() != 0) {
      return true;
    }
    if (!isSame || !TableState.of(found).isMigrating()) {
      throw new GamutException.BadRequestException(
          "table "
              + table.name()
              + " was not converted: the migration was canceled or the table was dropped");
    }
    return false;
  }

  private void pause() {
    try {
      gamut.scheduler().sleep(POLL_INTERVAL.toNanos());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException(
          "interrupted while waiting for the table conversion, which continues in"
              + " the cluster");
    }
  }
}
