package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.model.PartitionBy;
import dev.gamut.wire.RequestShape;
import dev.gamut.wire.Selection;
import dev.gamut.wire.TableUse;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DescendingScanTest extends ScanFixture {
  private void split(String point, int epoch) {
    List<Bytes> points = List.of(Bytes.utf8(point));
    cluster.add(ToyCluster.spec("words", PartitionBy.RANGE, 2, points), 20, epoch);
  }

  private Reply scan(ClusterVersion version) {
    cluster.catalog = cluster.catalog.withClusterVersion(cluster.catalog.version() + 1, version);
    ReadTerms terms = ReadTerms.within(ToyCluster.SECOND);
    Call.Scan scan = new Call.Scan("words", new ScanRange.All(), PageRequest.first(1_000), terms);
    cluster.replies.clear();
    cluster.submit(new SelectiveRead(scan, Selection.ALL.descending()));
    cluster.world.runMillis(1_001);
    return cluster.onlyReply();
  }

  @Test
  void aScanIsRejectedUntilTheClusterIsUpgraded() {
    fill(PartitionBy.RANGE, 10);
    split("m", 1);
    Reply rejected = assertInstanceOf(Reply.Failed.class, scan(ClusterVersion.V0_5));
    assertTrue(rejected.toString().contains("cluster version 0.6.0"), rejected::toString);
    assertInstanceOf(Reply.Page.class, scan(ClusterVersion.V0_6));
  }

  /// The check before a migration to hash partitioning relies on this.
  @Test
  void aScanOfSeveralPartitionKeysReportsThatItNeedsRangePartitioning() {
    fill(PartitionBy.RANGE, 10);
    split("m", 1);
    Set<RequestShape.Kind> kinds = EnumSet.noneOf(RequestShape.Kind.class);
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              long use = received.request.envelope().use();
              kinds.add(requireNonNull(TableUse.decode(use)).shape().kind());
              received.answer(store.serve(received.request, cluster.catalog));
            }
          };
    }
    assertInstanceOf(Reply.Page.class, scan(ClusterVersion.V0_6));
    assertEquals(Set.of(RequestShape.Kind.RANGE_SCAN), kinds);
  }

  @Test
  void aTableThatIsSplitWithinAPageIsReadWholeAndOnce() {
    fill(PartitionBy.RANGE, 300);
    split("b", 1);
    store.pageCountMax = 10;
    int[] asked = new int[1];
    for (int i = 1; i <= 3; i++) {
      ToyNode node = cluster.node(i);
      node.script =
          received -> {
            if (!cluster.aboutCatalog(node, received)) {
              if (++asked[0] % 5 == 0) {
                split(asked[0] % 2 == 0 ? "b" : "n", 1 + asked[0]);
              }
              received.answer(store.serve(received.request, cluster.catalog));
            }
          };
    }
    Reply.Page page = assertInstanceOf(Reply.Page.class, scan(ClusterVersion.V0_6));
    assertEquals(keys.reversed(), page.rows().stream().map(Reply.Row::key).toList());
  }
}
