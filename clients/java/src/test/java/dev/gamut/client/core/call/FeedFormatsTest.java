package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.index.IndexHorizon;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Token;
import dev.gamut.model.Value;
import dev.gamut.model.internal.IndexOverflow;
import dev.gamut.model.internal.Marker;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Selection;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Golden samples of the formats that feeds and paged reads use across failovers and migrations.
final class FeedFormatsTest {
  @Test
  void aRedeliveryMarkerSurvivesLastWriterWinsWithoutWinning() throws MalformedException {
    Item.Sibling marker = new Marker.Redelivery().carriedBy(ToyCluster.version(3));
    assertEquals("04", marker.value().bytes().toHex());
    assertEquals(new Marker.Redelivery(), Marker.decode(marker));
    Item winner = Item.of(ToyCluster.version(2), Value.text("new"));
    Item all =
        Item.of(ToyCluster.version(1), Value.text("old"))
            .merge(new Item(List.of(marker), Frontier.EMPTY))
            .merge(winner);
    assertEquals(List.of(winner.single(), marker), all.latest().siblings());
  }

  @Test
  void anAnnouncementIsWrittenAsInItsSample() {
    ByteWriter out = new ByteWriter();
    new MigrationRequest.Announce(new MigrationRequest.Copier(1, 2, 3), List.of(Bytes.utf8("k")))
        .write(out);
    assertEquals("0c01020301016b", out.take().toHex());
  }

  @Test
  void aPageTokenIsWrittenAsInItsSampleAndRejectedByAnotherTable() throws MalformedException {
    Bytes inner = Bytes.utf8("i");
    Bytes other = Bytes.utf8("o");
    Bytes token = PageToken.wrap(inner, table(7), "", other);
    String scope = new ByteWriter().i64(Token.of(Bytes.utf8("7/"))).take().toHex();
    assertEquals("10" + scope + "0701016f69", token.toHex());
    assertEquals(
        new PageToken(new TableId(7), PartitionBy.HASH, other, inner),
        PageToken.read(token, table(7), ""));
    assertThrows(MalformedException.class, () -> PageToken.read(token, table(8), ""));
  }

  @Test
  void aWrappedScanTokenIsAlsoAValidTokenOfFormat2() throws MalformedException {
    Bytes next = Bytes.utf8("k");
    Bytes plain = ScanPlan.tokenAt(new TableId(7), next);
    Bytes token = PageToken.wrapScan(plain, table(7), "", Bytes.EMPTY);
    String fields = PageToken.wrap(Bytes.EMPTY, table(7), "", Bytes.EMPTY).toHex();
    assertEquals("02" + plain.slice(1, 10).toHex() + "010c" + fields + "01006b", token.toHex());
    ScanPlan.Position position =
        ScanPlan.read(token, new ScanRange.All(), Selection.ALL, Bytes.EMPTY);
    assertEquals(next, position.searched().nextUnread(position.next()));
    assertThrows(MalformedException.class, () -> PageToken.readScan(token, table(8), ""));
  }

  private static Table table(int number) {
    TableId id = new TableId(number);
    PartitionDescriptor partition =
        new PartitionDescriptor(
            new PartitionId(1), id, 1, 1, Bytes.EMPTY, null, List.of(new NodeId(1)));
    return new Table(
        id, TableSpec.consensus("t").withReplicas(1).withPartitions(1), List.of(partition));
  }

  @Test
  void theHeaderRowsOfAGlobalIndexMatchTheirSamples() throws MalformedException {
    Value sample = Value.bytes(Bytes.wrap(HexFormat.of().parseHex("010107ac02")));
    IndexHorizon horizon = IndexHorizon.of(Item.of(ToyCluster.VERSION, sample));
    assertEquals(300, horizon.indexOf(new PartitionId(7)));
    assertEquals(sample, horizon.encode());
    horizon.setBuild(5);
    assertEquals("010107ac0205", horizon.encode().bytes().toHex());

    assertEquals("000200", IndexRows.seals(table(7)).getFirst().partitionKey().toHex());

    Key marker =
        IndexRows.row(IndexOverflow.marker(IndexSpec.global("i", "a", "b")), Bytes.utf8("k"));
    assertEquals("00 f06b", marker.partitionKey().toHex() + " " + marker.sortKey().toHex());
  }
}
