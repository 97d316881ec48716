package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.internal.ReplicaOrigins;
import org.junit.jupiter.api.Test;

final class OriginsTest {
  @Test
  void aDerivedOriginIsInheritedIfItsOwnerIs() {
    TableSpec target = TableCopy.inheriting(TableSpec.consensus("t"), 10, null);
    assertTrue(
        TableCopy.mayHaveInherited(target, ReplicaOrigins.derive(9, ReplicaOrigins.VARIANTS - 1)));
    assertFalse(TableCopy.mayHaveInherited(target, ReplicaOrigins.derive(10, 0)));
  }
}
