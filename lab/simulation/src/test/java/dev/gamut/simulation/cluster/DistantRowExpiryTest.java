package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.internal.SynchronousRows;
import org.junit.jupiter.api.Test;

/// Expired documents lose their index rows even if the index's leaders are far away.
final class DistantRowExpiryTest {
  private final IndexedCluster cluster = new IndexedCluster();

  private long rowCount() {
    Call scan =
        new Call.Scan(
            "t.i", new ScanRange.All(), PageRequest.first(500), ReadTerms.within(30 * SECOND));
    return ThreeSites.expect(Reply.Page.class, cluster.client, scan).rows().stream()
        .filter(row -> SynchronousRows.isRow(row.key(), 1))
        .count();
  }

  @Test
  void theRowsOfExpiredDocumentsAreDeleted() {
    cluster.build(true, "n");
    for (int n = 0; n < 12; n++) {
      ThreeSites.write(
          cluster.client,
          IndexedCluster.put("k" + n, IndexedCluster.document("{'n':" + n + "}").withTtl(20_000)));
    }
    assertEquals(12, rowCount());
    cluster.setRoundTrip(SECOND);
    cluster.world.runFor(120 * SECOND);
    assertEquals(0, rowCount());
  }
}
