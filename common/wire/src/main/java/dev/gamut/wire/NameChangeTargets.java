package dev.gamut.wire;

import dev.gamut.base.Invariant;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.RestoredTableSwap;
import java.util.List;
import java.util.stream.Stream;

/// Finds the tables that a drop, rename or restore affects.
public final class NameChangeTargets {
  private NameChangeTargets() {}

  /// Returns the user tables that lose their names by a change that [CatalogChange#removesName].
  public static List<Table> losingNames(CatalogChange change, Catalog catalog) {
    Stream<String> names =
        switch (change) {
          case CatalogChange.DropTable(String name) -> Stream.of(name);
          case CatalogChange.RenameTable rename -> Stream.of(rename.from());
          case CatalogChange.OfRestore(RestoreStep.Publish step) -> targets(catalog, step.tables());
          case CatalogChange.OfRestore(RestoreStep.Swap step) -> targets(catalog, step.tables());
          case CatalogChange.OfRestore(RestoreStep.Undo step) ->
              RestoredTableSwap.numbered(catalog, step.number()).stream()
                  .filter(swap -> !swap.isUndone(catalog))
                  .flatMap(swap -> Stream.of(swap.name(), swap.kept()));
          default -> throw Invariant.unreachable("no table loses its name by " + change);
        };
    return names
        .flatMap(name -> Stream.ofNullable(catalog.table(name)))
        .filter(catalog.userTables()::contains)
        .toList();
  }

  /// Returns the user tables that have already lost their names by the same replacement or undo.
  public static List<Table> alreadyRenamed(CatalogChange change, Catalog catalog) {
    Stream<Table> tables =
        switch (change) {
          case CatalogChange.OfRestore(RestoreStep.Swap step) ->
              step.tables().stream()
                  .flatMap(id -> Stream.ofNullable(catalog.table(id)))
                  .flatMap(table -> Stream.ofNullable(RestoredTableSwap.thatPublished(table)))
                  .flatMap(swap -> Stream.ofNullable(catalog.table(swap.kept())));
          case CatalogChange.OfRestore(RestoreStep.Undo step) ->
              catalog.userTables().stream()
                  .filter(
                      table ->
                          RestoredTableSwap.of(table)
                              .anyMatch(
                                  swap ->
                                      swap.number() == step.number() && swap.isUndone(catalog)));
          default -> Stream.empty();
        };
    return tables.toList();
  }

  private static Stream<String> targets(Catalog catalog, List<TableId> staged) {
    return staged.stream()
        .flatMap(id -> Stream.ofNullable(catalog.table(id)))
        .map(Table::spec)
        .filter(TableRestore::isStaged)
        .map(TableRestore::target);
  }
}
