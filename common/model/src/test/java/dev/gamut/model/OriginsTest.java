package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.internal.Origins;
import org.junit.jupiter.api.Test;

final class OriginsTest {
  @Test
  void aDerivedOriginIsInheritedIfItsOwnerIs() {
    TableSpec target = TableCopy.inheriting(TableSpec.consensus("t"), 10, null);
    assertTrue(TableCopy.mayHaveInherited(target, Origins.derive(9, Origins.VARIANTS - 1)));
    assertFalse(TableCopy.mayHaveInherited(target, Origins.derive(10, 0)));
  }
}
