package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.StorageImage;
import org.junit.jupiter.api.Test;

/// A reverted disk has outdated users and settings, which must not govern any request.
final class OutdatedCatalogTest {
  private static final long SECOND = ThreeSites.SECOND;

  @Test
  void aNodeServesNothingWhileADistantPeerKnowsOfItsLaterState() {
    ThreeSites sites = new ThreeSites();
    NodeId reverted = new NodeId(3);
    StorageImage copy = requireNonNull(StorageImage.of(sites.machine(reverted)));
    sites.create(TableSpec.consensus("later").withReplicas(3).withPartitions(1));
    sites.world.runFor(5 * SECOND);
    sites.nodes().forEach(sites::stop);
    sites.setRoundTrip(SECOND * 8 / 10);
    sites.cluster.replaceDisk(sites.machine(reverted), copy);
    sites.machine(new NodeId(2)).restart();
    sites.machine(reverted).restart();

    for (int i = 0; i < 50; i++) {
      sites.world.runFor(SECOND / 5);
      assertEquals("recovering", requireNonNull(sites.cluster.node(reverted)).mode());
    }
  }
}
