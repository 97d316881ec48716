package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.testkit.GamutCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Two sites of one node each, which is enough for them to write without each other.
@GamutCluster(
    nodes = 2,
    sites = {"eu", "us"})
@Timeout(120)
@Tag("slow")
final class SitesTest {
  private static Gamut client(EmbeddedCluster cluster, String site) {
    return Gamut.connect(ClientOptions.of(cluster.addresses().toArray(String[]::new)).inSite(site));
  }

  @Test
  void sitesThatAreCutOffGoOnAndAgreeAgainLater(EmbeddedCluster cluster) {
    TableSpec spec =
        TableSpec.multiLeader("profiles")
            .withPartitions(1)
            .with(new Quorums(1, 1, false, ConflictPolicy.LAST_WRITER_WINS))
            .withReplicas(1);
    try (Gamut eu = client(cluster, "eu");
        Gamut us = client(cluster, "us")) {
      assertEquals(
          List.of("eu", "us"), eu.catalog().members().stream().map(each -> each.site()).toList());
      Table inEu = eu.createTable(spec);
      Table inUs = us.table("profiles");
      inEu.put("ann", "Lyon");
      Await.catalogOnAllNodes(cluster);
      Await.equal("Lyon", () -> inUs.get("ann").text().orElse(""));
      cluster.cut("eu", "us");
      inUs.put("ann", "Boston");
      assertEquals("Boston", inUs.get("ann").text().orElseThrow());
      assertEquals("Lyon", inEu.get("ann").text().orElseThrow());
      cluster.heal("eu", "us");
      Await.equal("Boston", () -> inEu.get("ann").text().orElseThrow());
    }
  }

  /// No majority decides there: what others write at the same moment is merged when it is met.
  @Test
  void documentsOfSitesAreChangedBeforeTheOthersHearOfIt(EmbeddedCluster cluster) {
    TableSpec spec = TableSpec.multiLeader("carts").withPartitions(1).withReplicas(1);
    try (Gamut eu = client(cluster, "eu")) {
      Documents<Cart> carts = eu.createTable(spec).as(Cart.class).merging(Cart::and);
      Await.catalogOnAllNodes(cluster);
      cluster.cut("eu", "us");
      carts.update("ann", new Cart(0), cart -> new Cart(cart.apples + 1));
      assertEquals(2, carts.update("ann", new Cart(0), cart -> new Cart(cart.apples + 1)).apples);
      cluster.heal("eu", "us");
    }
  }

  record Cart(int apples) {
    Cart and(Cart other) {
      return new Cart(Math.max(apples, other.apples));
    }
  }

  @Test
  void aSiteThatIsNotThereCannotBeCutOff(EmbeddedCluster cluster) {
    assertThrows(IllegalArgumentException.class, () -> cluster.cut("eu", "asia"));
  }
}
