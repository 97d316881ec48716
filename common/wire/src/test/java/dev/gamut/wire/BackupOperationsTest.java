package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Golden samples of operations 54 to 58 and of results 17 and 18, one per line in hexadecimal.
final class BackupOperationsTest {
  private static final Path SAMPLES = Path.of("src/test/resources");
  private static final TableId TABLE = new TableId(300);
  private static final List<PartitionId> PARTITIONS =
      List.of(new PartitionId(7), new PartitionId(200));

  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation.SnapshotOperation(0x0102, SnapshotStep.OPEN, PARTITIONS),
          new Operation.ScanReplica(Bytes.utf8("k"), 1_000, 4_096, true),
          new CatalogChange.RenameTable("old", "new"),
          new CatalogChange.OfRestore(
              new RestoreStep.Stage(
                  TableSpec.consensus("t").forNodes(3),
                  TableSpec.leaderless("t").forNodes(3),
                  "id/t")),
          new CatalogChange.OfRestore(
              new RestoreStep.AddIndex(
                  TABLE, new IndexSpec("by-city", List.of("city")).with(IndexSpec.Scope.GLOBAL))),
          new CatalogChange.OfRestore(new RestoreStep.Publish(List.of(TABLE), true)),
          new CatalogChange.OfRestore(new RestoreStep.End(List.of(TABLE))),
          new CatalogChange.OfRestore(new RestoreStep.RaiseTokens(1_000)),
          new CatalogChange.OfRestore(new RestoreStep.Exclude(TABLE, new NodeId(3))),
          new Operation.Put(
              Bytes.utf8("k"), new Condition.Absent(), Value.text("v"), 1_800_000_000_000L));

  private static final List<Result> RESULTS =
      List.of(
          new Result.ViewResult(
              new NodeId(3),
              9,
              1_800_000_000_000L,
              new Result.ViewDetails(
                  41, PARTITIONS, new FencingTokens(5, new TreeMap<>(Map.of("job", 17L))))),
          new Result.ReplicaPage(
              new Result.Page(List.of(), Bytes.utf8("k")), Frontier.ofRange(3, 1, 8), true));

  private static ByteReader reader(String hex) {
    return new ByteReader(Bytes.wrap(HexFormat.of().parseHex(hex)));
  }

  @Test
  void operationsAreWrittenAndReadAsInTheirSamples() throws IOException, MalformedException {
    List<String> golden = Files.readAllLines(SAMPLES.resolve("operations-54-to-58.hex"));
    assertEquals(golden, OPERATIONS.stream().map(each -> hex(each::write)).toList());
    for (int i = 0; i < golden.size(); i++) {
      assertEquals(OPERATIONS.get(i), Operation.read(reader(golden.get(i))));
    }
  }

  @Test
  void resultsAreWrittenAndReadAsInTheirSamples() throws IOException, MalformedException {
    List<String> golden = Files.readAllLines(SAMPLES.resolve("results-17-and-18.hex"));
    assertEquals(golden, RESULTS.stream().map(each -> hex(each::write)).toList());
    for (int i = 0; i < golden.size(); i++) {
      assertEquals(RESULTS.get(i), Result.read(reader(golden.get(i))));
    }
  }

  @Test
  void theStepsOfOperation65AreWrittenAndReadAsInTheirSamples() throws MalformedException {
    Map<String, RestoreStep> golden =
        Map.of(
            "410701ac02",
            new RestoreStep.Swap(List.of(TABLE)),
            "410809010174",
            new RestoreStep.Undo(9, List.of("t")),
            "4109ac020100016901016101",
            new RestoreStep.SetSynchronousIndexes(
                TABLE,
                List.of(
                    new SynchronousIndex(
                        IndexSpec.global("i", "a"), true, SynchronousIndex.State.BUILDING))));
    for (var sample : golden.entrySet()) {
      Operation operation = new CatalogChange.OfRestore(sample.getValue());
      assertEquals(sample.getKey(), hex(operation::write));
      assertEquals(operation, Operation.read(reader(sample.getKey())));
    }
  }

  /// Release 0.4.0 reads this as a scan with a size limit above its maximum, which it caps.
  @Test
  void aScanOfKeysDiffersFromAPlainScanOnlyInItsSizeLimit() throws MalformedException {
    Operation keys = new Operation.Scan(Bytes.EMPTY, null, Bytes.EMPTY, 7, 100, true);
    Operation plain = new Operation.Scan(Bytes.EMPTY, null, Bytes.EMPTY, 7, 100);
    assertEquals("040000000764", hex(plain::write));
    assertEquals("0400000007e480808004", hex(keys::write));
    assertEquals(keys, Operation.read(reader(hex(keys::write))));
  }

  private static String hex(Consumer<ByteWriter> write) {
    ByteWriter out = new ByteWriter();
    write.accept(out);
    return out.take().toHex();
  }
}
