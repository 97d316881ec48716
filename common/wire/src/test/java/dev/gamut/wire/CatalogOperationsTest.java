package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.OperationId;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.wire.CatalogChange.ReportSequences;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Golden samples of the operations that need cluster version 1.
final class CatalogOperationsTest {
  private static void assertEncoding(String hex, Operation operation) throws MalformedException {
    ByteWriter out = new ByteWriter();
    operation.write(out);
    Bytes encoded = out.take();
    assertEquals(hex, encoded.toHex());
    assertEquals(operation, Operation.read(new ByteReader(encoded)));
  }

  @Test
  void theStepsOfAQuorumChangeKeepTheirEncoding() throws MalformedException {
    assertEncoding("4409000702", new CatalogChange.Synchronized(new PartitionId(7), 2, 9));
    assertEncoding("4409010174", new CatalogChange.ForceWriteQuorum("t", 9));
  }

  @Test
  void theStepsOfANameChangeKeepTheirEncoding() throws MalformedException {
    assertEncoding(
        "4305060174", new CatalogChange.PrepareNameChange(new CatalogChange.DropTable("t"), 5));
    assertEncoding(
        "4501740205090807000000000000000401",
        new FindFormerWrite(
            "t", new TableId(2), new OperationId(5, 9, 1, new HybridTime(7)), 4, true));
    SequenceWindow used = SequenceWindow.of(7).union(SequenceWindow.of(9));
    assertEncoding(
        "46030201" + "01050000" + "01000207000100",
        new ReportSequences(
            3, new NodeId(2), ReportSequences.Page.LAST, new TreeMap<>(Map.of(5L, used))));
  }

  @Test
  void theChangesOfASynchronousIndexKeepTheirEncoding() throws MalformedException {
    assertEncoding(
        "4b0174" + "000169010161" + "01",
        new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("i", "a"), true));
    assertEncoding(
        "4c0302", new CatalogChange.SetIndexState(new TableId(3), SynchronousIndex.State.READY));
  }

  @Test
  void theLookupOfALatestWriteKeepsItsEncoding() throws MalformedException {
    assertEncoding("4707016b", new FindLatestWrite(new PartitionId(7), Bytes.utf8("k")));
  }
}
