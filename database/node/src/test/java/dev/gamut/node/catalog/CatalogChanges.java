package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.model.Catalog;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;

/// Builds catalogs for the tests of other packages.
public final class CatalogChanges {
  private CatalogChanges() {}

  /// Returns the catalog after a change, which must be accepted.
  public static Catalog apply(Catalog catalog, CatalogChange change) {
    LogEntry entry = new LogEntry(catalog.version() + 1, 1, HybridTime.ofMillis(1), Bytes.EMPTY);
    CatalogChangeResult result = CatalogChangeResult.of(catalog, entry, change);
    assertNull(result.refused());
    return requireNonNull(result.catalog());
  }
}
