package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.model.internal.InstanceFlag;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class InstanceFlagTest {
  private static final Catalog NEW = Catalog.first(new UUID(1, 2), List.of());
  private static final Flag FLAG = Flag.on("gamut.instance.fffffffffffffffe");

  @Test
  void theCatalogAdoptsTheIdOfExistingBackups() {
    assertEquals(-2, InstanceFlag.adopt(NEW.with(1, FLAG), 7));
    assertEquals(7, InstanceFlag.adopt(NEW, 7));
  }

  @Test
  void theIdOfTheCatalogNeedsNoFlag() {
    assertEquals("", InstanceFlag.instanceOf(NEW));
    assertEquals("0000000000000007", InstanceFlag.instanceOf(NEW.withInstance(7)));
  }

  @Test
  void anOlderClientReceivesTheIdOfTheCatalog() {
    assertEquals(FLAG, InstanceFlag.aligned(NEW, FLAG));
    assertEquals(
        Flag.on("gamut.instance.0000000000000007"),
        InstanceFlag.aligned(NEW.withInstance(7), FLAG));
  }
}
