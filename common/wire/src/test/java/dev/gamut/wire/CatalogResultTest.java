package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PendingReplicas;
import dev.gamut.wire.Result.CatalogResult;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class CatalogResultTest {
  /// Clients of release 0.4.0 cannot decode the catalog format that contains them.
  @Test
  void noClientReceivesPendingReplicas() {
    Catalog plain = Catalog.first(new UUID(1, 2), List.of(new Member(new NodeId(1), "a:1", "")));
    Catalog tracked = plain.withPending(new PendingReplicas(true, new TreeMap<>()));
    CatalogResult expected = new CatalogResult(plain.encode());
    assertEquals(expected, CatalogResult.of(tracked, 0));
    assertEquals(expected, CatalogResult.withUsers(tracked, 0));
    assertEquals(
        expected, CatalogResult.withUsers(tracked, Operation.NewestCatalog.WITH_TOKENS), "backup");
  }
}
