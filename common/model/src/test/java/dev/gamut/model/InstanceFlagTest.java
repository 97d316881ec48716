package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.model.internal.LegacyClusterIdFlag;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class InstanceFlagTest {
  private static final Catalog NEW = Catalog.first(new UUID(1, 2), List.of());
  private static final Flag FLAG = Flag.on("gamut.instance.fffffffffffffffe");

  @Test
  void theCatalogAdoptsTheIdOfExistingBackups() {
    assertEquals(-2, LegacyClusterIdFlag.adopt(NEW.with(1, FLAG), 7));
    assertEquals(7, LegacyClusterIdFlag.adopt(NEW, 7));
  }

  @Test
  void theIdOfTheCatalogNeedsNoFlag() {
    assertEquals("", LegacyClusterIdFlag.instanceOf(NEW));
    assertEquals("0000000000000007", LegacyClusterIdFlag.instanceOf(NEW.withInstance(7)));
  }

  @Test
  void anOlderClientReceivesTheIdOfTheCatalog() {
    assertEquals(FLAG, LegacyClusterIdFlag.aligned(NEW, FLAG));
    assertEquals(
        Flag.on("gamut.instance.0000000000000007"),
        LegacyClusterIdFlag.aligned(NEW.withInstance(7), FLAG));
  }
}
